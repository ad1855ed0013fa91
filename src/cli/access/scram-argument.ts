/** Parses `--add-scram 'SCRAM-SHA-256=[name=alice,password=secret]'`, following Kafka's ScramParser. */
import { pbkdf2Sync, randomBytes } from 'node:crypto';
import { UserError } from '../../base/user-error.ts';
import { credentialRecord } from '../../broker/core/controller/security/scram-credentials.ts';
import type { MetadataRecord } from '../../broker/core/metadata/metadata-record.ts';
import {
  findScramMechanism,
  SCRAM_ITERATIONS_MAX,
  SCRAM_ITERATIONS_MIN,
  type ScramMechanism,
} from '../../protocol/sasl/scram-mechanism.ts';

const KEYS: readonly string[] = ['name', 'salt', 'iterations', 'password', 'saltedpassword'];

export function parseScramArgument(argument: string): MetadataRecord {
  const text = argument.trim();
  const at = text.indexOf('=');
  if (at < 0) throw new UserError(`Failed to find equals sign in SCRAM argument '${text}'`);
  const name = text.slice(0, at);
  const mechanism = findScramMechanism(name);
  if (mechanism === undefined) {
    throw new UserError(`The add-scram mechanism ${name} is not supported.`);
  }
  const list = text.slice(at + 1);
  if (!list.startsWith('[')) throw new UserError('Expected configuration string to start with [');
  if (!list.endsWith(']')) throw new UserError('Expected configuration string to end with ]');
  const parts = new Map(list.slice(1, -1).split(',').map(parsePart));
  const unknown = [...parts.keys()].filter((key) => !KEYS.includes(key));
  if (unknown.length > 0)
    throw new UserError(`Unknown SCRAM configurations: ${unknown.join(', ')}`);
  const user = parts.get('name');
  if (user === undefined) throw new UserError("You must supply 'name' to add-scram");
  return credential(user, mechanism, parts);
}

function parsePart(part: string): [key: string, value: string] {
  const at = part.indexOf('=');
  if (at < 0) throw new UserError(`No equals sign found in SCRAM component: ${part}`);
  const value = part.slice(at + 1);
  const isQuoted = value.length >= 2 && value.startsWith('"') && value.endsWith('"');
  return [part.slice(0, at), isQuoted ? value.slice(1, -1) : value];
}

function credential(
  user: string,
  { name, type, hash, keyBytes }: ScramMechanism,
  parts: ReadonlyMap<string, string>,
): MetadataRecord {
  const iterations = Number(parts.get('iterations') ?? SCRAM_ITERATIONS_MIN);
  if (!Number.isInteger(iterations)) {
    throw new UserError(`Failed to parse iterations count: ${parts.get('iterations')}`);
  }
  const which = `for add-scram using ${name.replaceAll('-', '_')}`;
  if (iterations < SCRAM_ITERATIONS_MIN) {
    throw new UserError(`The 'iterations' value must be >= ${SCRAM_ITERATIONS_MIN} ${which}`);
  }
  if (iterations > SCRAM_ITERATIONS_MAX) {
    throw new UserError(`The 'iterations' value must be <= ${SCRAM_ITERATIONS_MAX} ${which}`);
  }
  const givenSalt = parts.get('salt');
  const salt = givenSalt === undefined ? randomBytes(keyBytes) : Buffer.from(givenSalt, 'base64');
  const password = parts.get('password');
  const salted = parts.get('saltedpassword');
  if (password === undefined && salted === undefined) {
    throw new UserError("You must supply one of 'password' or 'saltedpassword' to add-scram");
  }
  if (password === undefined && givenSalt === undefined) {
    throw new UserError("You must supply 'salt' with 'saltedpassword' to add-scram");
  }
  const saltedPassword =
    password === undefined
      ? Buffer.from(salted!, 'base64')
      : pbkdf2Sync(password, salt, iterations, keyBytes, hash);
  return credentialRecord({ name: user, mechanism: type, iterations, salt, saltedPassword });
}

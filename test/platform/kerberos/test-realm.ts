/** Issues tickets and writes files as a KDC and its tools do, with any content that a test needs. */
import { createHash, randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as asn1 from '../../../src/platform/kerberos/protocol/asn1.ts';
import {
  type Credential,
  MessageType,
} from '../../../src/platform/kerberos/protocol/credential.ts';
import { encrypt, type Key, KeyUsage } from '../../../src/platform/kerberos/protocol/encryption.ts';
import type { KeytabEntry } from '../../../src/platform/kerberos/protocol/keytab.ts';
import {
  type Principal,
  parsePrincipal,
} from '../../../src/platform/kerberos/protocol/principal.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

export const REALM = 'ODRADEK.TEST';
export const HOUR_MS = 3_600_000;

export function principal(text: string): Principal {
  return parsePrincipal(text, REALM);
}

export function keyOf(label: string): Key {
  return { type: 18, bytes: createHash('sha256').update(label).digest() };
}

export function keytabEntry(name = 'kafka/localhost', version = 1): KeytabEntry {
  return { principal: principal(name), version, key: keyOf(`${name} ${version}`) };
}

export type TicketOptions = {
  readonly client?: Principal;
  readonly service?: KeytabEntry;
  readonly startMs?: number;
  readonly endMs?: number;
  readonly flags?: number;
  readonly transited?: string;
  /** The size of the authorization data, in which Active Directory lists a user's groups. */
  readonly groupBytes?: number;
};

export function issueTicket(
  wallMs: number,
  options: TicketOptions = {},
  random: (size: number) => Buffer = randomBytes,
): Credential {
  const {
    client = principal('alice'),
    service = keytabEntry(),
    flags = 0,
    transited = '',
  } = options;
  const { startMs = wallMs, endMs = wallMs + HOUR_MS, groupBytes = 0 } = options;
  const sessionKey = { type: 18, bytes: random(32) };
  const typed = (bytes: Buffer): Buffer =>
    asn1.sequence({ 0: asn1.integer(1), 1: asn1.octets(bytes) });
  const content = asn1.message(MessageType.TICKET_CONTENT, {
    0: asn1.flags(flags),
    1: asn1.key(sessionKey),
    2: asn1.text(client.realm),
    3: asn1.name(client),
    4: typed(Buffer.from(transited)),
    5: asn1.time(startMs),
    7: asn1.time(endMs),
    10: asn1.list([typed(Buffer.alloc(groupBytes))]),
  });
  const ticket = sealTicket(content, service, random);
  return {
    client,
    service: service.principal,
    sessionKey,
    ticket,
    startMs,
    endMs,
    renewUntilMs: 0,
  };
}

export function sealTicket(
  content: Buffer,
  service: KeytabEntry,
  random: (size: number) => Buffer,
): Buffer {
  const cipher = encrypt({ ...service.key, type: 18 }, KeyUsage.TICKET, content, random);
  return asn1.message(MessageType.TICKET, {
    0: asn1.integer(5),
    1: asn1.text(service.principal.realm),
    2: asn1.name(service.principal),
    3: asn1.sequence({
      0: asn1.integer(service.key.type),
      1: asn1.integer(service.version),
      2: asn1.octets(cipher),
    }),
  });
}

export function keytabBytes(...entries: readonly KeytabEntry[]): Buffer {
  const short = (value: number): Buffer => Buffer.of(value >> 8, value);
  const counted = (value: string | Buffer): Buffer =>
    Buffer.concat([short(value.length), Buffer.from(value)]);
  const encoded = entries.flatMap(({ principal: { components, realm }, version, key }) => {
    const name = [short(components.length), ...[realm, ...components].map(counted)];
    const entry = Buffer.concat([
      ...name,
      Buffer.alloc(8),
      Buffer.of(version),
      short(key.type),
      counted(key.bytes),
    ]);
    return [short(0), counted(entry)];
  });
  return Buffer.concat([Buffer.of(5, 2), ...encoded]);
}

/** Returns a function that writes a file into a temporary directory, and returns its path. */
export function fileWriter(): (name: string, content: string | Buffer) => string {
  const directory = temporaryDirectory();
  return (name, content) => {
    writeFileSync(join(directory, name), content);
    return join(directory, name);
  };
}

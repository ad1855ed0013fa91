/** Reads a keytab file in MIT's format, version 2, which Heimdal, Active Directory's `ktpass` and Java also write. */
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import { WireReader } from '../../../protocol/wire-reader.ts';
import { ENCRYPTION_TYPES, encryptionName, type Key } from './encryption.ts';
import { KerberosError, parsing } from './kerberos-error.ts';
import { isSamePrincipal, type Principal, principalText } from './principal.ts';

export type KeytabEntry = {
  readonly principal: Principal;
  readonly version: number;
  readonly key: Key;
};

const MAGIC = 0x0502;
const NAME_TYPE_AND_TIME_BYTES = 8;

/** Returns the entries in file order. `path` names the file in errors. */
export function parseKeytab(bytes: Buffer, path: string): KeytabEntry[] {
  if (bytes.length < 2 || bytes.readUInt16BE() !== MAGIC) {
    throw new KerberosError(`${path} is not a keytab`);
  }
  return parsing(`the keytab ${path}`, () => {
    const reader = new WireReader(bytes, 2);
    const entries: KeytabEntry[] = [];
    while (reader.remaining > 0) {
      const size = reader.int32();
      if (size === 0) break;
      const entry = take(reader, Math.abs(size));
      // A negative size marks the hole that a removed entry has left.
      if (size > 0) entries.push(readEntry(new WireReader(entry)));
    }
    return entries;
  });
}

/** Returns the principal's AES keys, newest first. Throws a `KerberosError` that lists the alternatives if it has none. */
export function keysOf(
  entries: readonly KeytabEntry[],
  principal: Principal,
  path: string,
): KeytabEntry[] {
  const own = entries.filter((entry) => isSamePrincipal(entry.principal, principal));
  const usable = own.filter(({ key }) => ENCRYPTION_TYPES.includes(key.type));
  if (usable.length > 0) return usable.sort((a, b) => b.version - a.version);
  const others =
    own.length > 0
      ? own.map(({ key }) => encryptionName(key.type))
      : entries.map((entry) => principalText(entry.principal));
  const found = others.length === 0 ? 'it is empty' : `it has ${[...new Set(others)].join(', ')}`;
  const name = principalText(principal);
  throw new KerberosError(`the keytab ${path} has no AES key for ${name}: ${found}`);
}

function readEntry(reader: WireReader): KeytabEntry {
  const counted = (): Buffer => take(reader, reader.uint16());
  const componentCount = reader.uint16();
  const realm = counted().toString();
  const components: string[] = [];
  while (components.length < componentCount) components.push(counted().toString());
  take(reader, NAME_TYPE_AND_TIME_BYTES);
  const shortVersion = reader.int8() & 0xff;
  const key = { type: reader.uint16(), bytes: counted() };
  const longVersion = reader.remaining >= 4 ? reader.uint32() : 0;
  return { principal: { components, realm }, version: longVersion || shortVersion, key };
}

function take(reader: WireReader, sizeBytes: number): Buffer {
  if (sizeBytes > reader.remaining) throw new ProtocolError('an entry is truncated');
  reader.position += sizeBytes;
  return reader.buffer.subarray(reader.position - sizeBytes, reader.position);
}

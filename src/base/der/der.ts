/**
 * Reads DER (X.690), as far as key stores, names in certificates and Kerberos messages need it.
 *
 * `asn1js` would replace only this file, because the libraries built on it do not fit (see `pkcs12.ts`). Node's
 * `X509Certificate.subject` is a display text without the raw values that Java's principal names contain.
 */

/** The bytes are truncated or do not have the expected DER structure. */
export class DerError extends Error {}

export const DerTag = {
  INTEGER: 0x02,
  OCTET_STRING: 0x04,
  OBJECT_IDENTIFIER: 0x06,
  SEQUENCE: 0x30,
  SET: 0x31,
} as const;

export class DerValue {
  readonly tag: number;
  /** The content bytes, without tag and length. */
  readonly content: Buffer;
  /** The complete encoding, including tag and length. */
  readonly bytes: Buffer;

  constructor(tag: number, content: Buffer, bytes: Buffer) {
    this.tag = tag;
    this.content = content;
    this.bytes = bytes;
  }

  /** Returns the elements of a sequence, a set or a tagged value. */
  children(): DerValue[] {
    const children: DerValue[] = [];
    for (let position = 0; position < this.content.length; ) {
      const child = readDer(this.content, position);
      children.push(child);
      position += child.bytes.length;
    }
    return children;
  }

  /** Returns the element at `index`. Throws a `DerError` if it is missing. */
  child(index: number): DerValue {
    const child = this.children()[index];
    if (child === undefined) throw new DerError('a DER element is missing');
    return child;
  }

  /** Decodes an object identifier to dotted form, such as `1.2.840.113549.1.7.1`. */
  objectIdentifier(): string {
    if (this.tag !== DerTag.OBJECT_IDENTIFIER)
      throw new DerError('expected a DER object identifier');
    const arcs: number[] = [];
    let arc = 0;
    for (const byte of this.content) {
      arc = arc * 128 + (byte & 0x7f);
      if ((byte & 0x80) !== 0) continue;
      arcs.push(arc);
      arc = 0;
    }
    const [first = 0, ...rest] = arcs;
    const top = Math.min(2, Math.floor(first / 40));
    return [top, first - 40 * top, ...rest].join('.');
  }

  /** Decodes a small non-negative integer, such as an iteration count. */
  integer(): number {
    if (this.tag !== DerTag.INTEGER || this.content.length > 6)
      throw new DerError('expected a DER integer of at most 6 bytes');
    return this.content.length === 0 ? 0 : this.content.readUIntBE(0, this.content.length);
  }
}

/** Reads the value that begins at `position`. Throws a `DerError`. */
export function readDer(buffer: Buffer, position = 0): DerValue {
  const tag = buffer[position];
  const first = buffer[position + 1];
  if (tag === undefined || first === undefined) throw new DerError('the data is truncated');
  const lengthBytes = first < 0x80 ? 0 : first & 0x7f;
  if (lengthBytes > 4 || first === 0x80) throw new DerError('invalid DER length');
  const start = position + 2 + lengthBytes;
  if (start > buffer.length) throw new DerError('the data is truncated');
  const size = lengthBytes === 0 ? first : buffer.readUIntBE(position + 2, lengthBytes);
  const end = start + size;
  if (end > buffer.length) throw new DerError('the data is truncated');
  return new DerValue(tag, buffer.subarray(start, end), buffer.subarray(position, end));
}

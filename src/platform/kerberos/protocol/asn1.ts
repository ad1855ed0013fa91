/** The ASN.1 types that all Kerberos messages are made of (RFC 4120, section 5.2), in DER. */
import { isUtf8 } from 'node:buffer';
import { DerError, DerTag, type DerValue, readDer } from '../../../base/der/der.ts';
import { DerWriterTag, encodeDer } from '../../../base/der/der-writer.ts';
import type { Key } from './encryption.ts';
import type { Principal } from './principal.ts';

const APPLICATION = 0x60;
const CONTEXT = 0xa0;
const GENERALIZED_TIME = 0x18;
const GENERAL_STRING = 0x1b;
const TIME = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/;
const NameType = { PRINCIPAL: 1, SERVICE_INSTANCE: 2 } as const;

export const PROTOCOL_VERSION = 5;

export type EncryptedData = {
  readonly type: number;
  readonly keyVersion: number | null;
  readonly cipher: Buffer;
};

/** Returns the mask of a bit in a set of Kerberos flags, whose bit 0 is the most significant. */
export function flag(bit: number): number {
  return 2 ** (31 - bit);
}

/** The numbered fields of a SEQUENCE. Each method throws a `DerError` if its field is missing or has another type. */
export class Fields {
  private readonly byTag: Map<number, DerValue> = new Map();

  constructor(value: DerValue) {
    for (const child of expectTag(value, DerTag.SEQUENCE).children()) {
      if (this.byTag.has(child.tag)) throw new DerError('a field is repeated');
      this.byTag.set(child.tag, child);
    }
  }

  has(field: number): boolean {
    return this.byTag.has(CONTEXT | field);
  }

  value(field: number): DerValue {
    const tagged = this.byTag.get(CONTEXT | field);
    if (tagged === undefined) throw new DerError(`field ${field} is missing`);
    return readDer(tagged.content);
  }

  fields(field: number): Fields {
    return new Fields(this.value(field));
  }

  list(field: number): DerValue[] {
    return expectTag(this.value(field), DerTag.SEQUENCE).children();
  }

  integer(field: number): number {
    const { content } = expectTag(this.value(field), DerTag.INTEGER);
    if (content.length === 0 || content.length > 5) throw new DerError('invalid 32-bit integer');
    return content.readIntBE(0, content.length);
  }

  /** Reads an unsigned 32-bit integer. Some implementations encode the upper half of the range as negative numbers. */
  unsigned(field: number): number {
    return this.integer(field) >>> 0;
  }

  bytes(field: number): Buffer {
    return expectTag(this.value(field), DerTag.OCTET_STRING).content;
  }

  text(field: number): string {
    return textOf(this.value(field));
  }

  timeMs(field: number): number {
    const text = expectTag(this.value(field), GENERALIZED_TIME).content.toString('latin1');
    const timeMs = TIME.test(text) ? Date.parse(text.replace(TIME, '$1-$2-$3T$4:$5:$6Z')) : NaN;
    if (Number.isNaN(timeMs)) throw new DerError('invalid time');
    return timeMs;
  }

  flags(field: number): number {
    const { content } = expectTag(this.value(field), DerWriterTag.BIT_STRING);
    return Buffer.concat([content.subarray(1)], 4).readUInt32BE();
  }

  /** Reads a principal whose realm is in `realmField`, and whose name is in the field after it. */
  principal(realmField: number): Principal {
    const components = this.fields(realmField + 1)
      .list(1)
      .map(textOf);
    return { components, realm: this.text(realmField) };
  }

  key(field: number): Key {
    const key = this.fields(field);
    return { type: key.integer(0), bytes: key.bytes(1) };
  }

  encrypted(field: number): EncryptedData {
    const data = this.fields(field);
    const keyVersion = data.has(1) ? data.unsigned(1) : null;
    return { type: data.integer(0), keyVersion, cipher: data.bytes(2) };
  }
}

/** Returns the number of a message's APPLICATION tag, which is its message type. */
export function messageTypeOf(bytes: Buffer): number {
  return readDer(bytes).tag ^ APPLICATION;
}

export function readMessage(bytes: Buffer, messageType: number): Fields {
  return new Fields(readDer(expectTag(readDer(bytes), APPLICATION | messageType).content));
}

/** Reads the SEQUENCE in one alternative of a CHOICE. */
export function readChoice(bytes: Buffer, alternative: number): Fields {
  return new Fields(readDer(expectTag(readDer(bytes), CONTEXT | alternative).content));
}

function expectTag(value: DerValue, tag: number): DerValue {
  if (value.tag === tag) return value;
  throw new DerError(`expected tag 0x${tag.toString(16)}, found 0x${value.tag.toString(16)}`);
}

/** Rejects invalid UTF-8, because replacement characters would give different principals the same name. */
function textOf(value: DerValue): string {
  const { content } = expectTag(value, GENERAL_STRING);
  if (!isUtf8(content)) throw new DerError('a name is not valid UTF-8');
  return content.toString();
}

/** Encoded values by field number. A null value is an absent optional field. */
type FieldValues = { readonly [field: number]: Buffer | null };

export function tagged(field: number, value: Buffer): Buffer {
  return encodeDer(CONTEXT | field, value);
}

export function sequence(values: FieldValues): Buffer {
  const present = Object.entries(values).filter(([, value]) => value !== null);
  return list(present.map(([field, value]) => tagged(Number(field), value!)));
}

export function message(messageType: number, values: FieldValues): Buffer {
  return encodeDer(APPLICATION | messageType, sequence(values));
}

export function list(values: readonly Buffer[]): Buffer {
  return encodeDer(DerTag.SEQUENCE, ...values);
}

/** Encodes an integer from 0 to 2^32 - 1. */
export function integer(value: number): Buffer {
  const content = Buffer.alloc(Math.floor((32 - Math.clz32(value)) / 8) + 1);
  content.writeUIntBE(value, 0, content.length);
  return encodeDer(DerTag.INTEGER, content);
}

export function octets(value: Buffer): Buffer {
  return encodeDer(DerTag.OCTET_STRING, value);
}

export function text(value: string): Buffer {
  return encodeDer(GENERAL_STRING, Buffer.from(value));
}

/** Encodes a time, without its fraction of a second. */
export function time(timeMs: number): Buffer {
  const digits = new Date(timeMs).toISOString().replace(/[-:T]|\.\d+/g, '');
  return encodeDer(GENERALIZED_TIME, Buffer.from(digits));
}

export function flags(value: number): Buffer {
  const content = Buffer.alloc(5);
  content.writeUInt32BE(value >>> 0, 1);
  return encodeDer(DerWriterTag.BIT_STRING, content);
}

/** Encodes a principal's name, without its realm. */
export function name({ components }: Principal): Buffer {
  const type = components[0] === 'krbtgt' ? NameType.SERVICE_INSTANCE : NameType.PRINCIPAL;
  return sequence({ 0: integer(type), 1: list(components.map(text)) });
}

export function key({ type, bytes }: Key): Buffer {
  return sequence({ 0: integer(type), 1: octets(bytes) });
}

export function encrypted(type: number, cipher: Buffer): Buffer {
  return sequence({ 0: integer(type), 2: octets(cipher) });
}

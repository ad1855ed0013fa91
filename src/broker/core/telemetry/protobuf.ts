/**
 * Iterates over the fields of a Protobuf message, for callers that know the field numbers they need. The wire reader of
 * `@bufbuild/protobuf` is loaded on first use. The library's message decoder does not fit: it builds a whole message
 * before the caller can apply a limit.
 */
import type * as Wire from '@bufbuild/protobuf/wire';
import { loadPackage } from '../../../base/load-package.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';

let wire: typeof Wire;

/** One field of a message. Reading it as the wrong wire type throws a `ProtocolError`. */
export class Field {
  readonly number: number;
  private readonly wireType: Wire.WireType;
  private readonly value: number | Uint8Array;

  constructor(reader: Wire.BinaryReader) {
    try {
      [this.number, this.wireType] = reader.tag();
      this.value = readValue(reader, this.wireType);
    } catch (error) {
      throw new ProtocolError(`invalid protobuf at ${reader.pos}: ${(error as Error).message}`);
    }
  }

  /** Returns the bytes of an embedded message or a string. */
  message(): Buffer {
    return this.valueOfType(wire.WireType.LengthDelimited) as Buffer;
  }

  /** Reads an int64, bool or enum. Values above 2^53 are rounded. */
  integer(): number {
    return this.valueOfType(wire.WireType.Varint) as number;
  }

  /** Reads an sfixed64. Values above 2^53 are rounded. */
  fixedInteger(): number {
    return Number((this.valueOfType(wire.WireType.Bit64) as Buffer).readBigInt64LE());
  }

  double(): number {
    return (this.valueOfType(wire.WireType.Bit64) as Buffer).readDoubleLE();
  }

  private valueOfType(wireType: Wire.WireType): number | Uint8Array {
    if (this.wireType === wireType) return this.value;
    throw new ProtocolError(`protobuf field ${this.number} has wire type ${this.wireType}`);
  }
}

/** Yields the fields of a message. Throws a `ProtocolError` if it is malformed. */
export function* fieldsOf(buffer: Buffer): Generator<Field> {
  wire ??= loadPackage('@bufbuild/protobuf/wire') as typeof Wire;
  const reader = new wire.BinaryReader(buffer);
  while (reader.pos < reader.len) yield new Field(reader);
}

/** Bytes are returned as a view of the reader's `Buffer`. */
function readValue(reader: Wire.BinaryReader, wireType: Wire.WireType): number | Uint8Array {
  if (wireType === wire.WireType.Varint) return Number(reader.int64());
  // OTLP has no groups, and skipping one would recurse.
  if (wireType === wire.WireType.StartGroup) throw new Error('groups are not supported');
  if (wireType !== wire.WireType.LengthDelimited) return reader.skip(wireType);
  // `bytes` alone would drop the bits of a length above 2^32.
  const start = reader.pos;
  if (Number(reader.uint64()) > reader.len) throw new Error('premature EOF');
  reader.pos = start;
  return reader.bytes();
}

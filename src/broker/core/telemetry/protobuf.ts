/** A minimal reader of the Protobuf wire format, for callers that know the field numbers they need. */
import { ProtocolError } from '../../../protocol/protocol-error.ts';

const VARINT = 0;
const FIXED_64 = 1;
const LENGTH_DELIMITED = 2;
const FIXED_32 = 5;

/** One field of a message. Reading it as the wrong wire type throws a `ProtocolError`. */
export class Field {
  readonly number: number;
  private readonly wireType: number;
  private readonly buffer: Buffer;
  private readonly start: number;
  private readonly end: number;

  constructor(number: number, wireType: number, buffer: Buffer, start: number, end: number) {
    this.number = number;
    this.wireType = wireType;
    this.buffer = buffer;
    this.start = start;
    this.end = end;
  }

  /** Returns the bytes of an embedded message or a string. */
  message(): Buffer {
    this.check(LENGTH_DELIMITED);
    return this.buffer.subarray(this.start, this.end);
  }

  /** Reads an int64, bool or enum. Values above 2^53 are rounded. */
  integer(): number {
    this.check(VARINT);
    let value = 0n;
    for (let at = this.start; at < this.end; at++) {
      value |= BigInt(this.buffer[at]! & 0x7f) << BigInt(7 * (at - this.start));
    }
    return Number(BigInt.asIntN(64, value));
  }

  /** Reads an sfixed64. Values above 2^53 are rounded. */
  fixedInteger(): number {
    this.check(FIXED_64);
    return Number(this.buffer.readBigInt64LE(this.start));
  }

  double(): number {
    this.check(FIXED_64);
    return this.buffer.readDoubleLE(this.start);
  }

  private check(wireType: number): void {
    if (this.wireType === wireType) return;
    throw new ProtocolError(`protobuf field ${this.number} has wire type ${this.wireType}`);
  }
}

/** Yields the fields of a message. Throws a `ProtocolError` if it is malformed. */
export function* fieldsOf(buffer: Buffer): Generator<Field> {
  for (let position = 0; position < buffer.length; ) {
    const tag = readVarint(buffer, position);
    const number = Math.floor(tag.value / 8);
    const wireType = tag.value % 8;
    let start = tag.end;
    let end: number;
    if (wireType === VARINT) end = readVarint(buffer, start).end;
    else if (wireType === FIXED_64) end = start + 8;
    else if (wireType === FIXED_32) end = start + 4;
    else if (wireType === LENGTH_DELIMITED) {
      const length = readVarint(buffer, start);
      start = length.end;
      end = start + length.value;
    } else throw new ProtocolError(`unsupported protobuf wire type ${wireType} at ${position}`);
    if (end > buffer.length)
      throw new ProtocolError(`a protobuf field ends at ${end} of ${buffer.length}`);
    yield new Field(number, wireType, buffer, start, end);
    position = end;
  }
}

/** Reads a varint of at most ten bytes. `value` is exact for lengths and tags; `Field.integer` decodes other values. */
function readVarint(buffer: Buffer, start: number): { value: number; end: number } {
  let value = 0;
  for (let at = start; at < Math.min(buffer.length, start + 10); at++) {
    value += (buffer[at]! & 0x7f) * 2 ** (7 * (at - start));
    if (buffer[at]! < 0x80) return { value, end: at + 1 };
  }
  throw new ProtocolError(`invalid protobuf varint at ${start}`);
}

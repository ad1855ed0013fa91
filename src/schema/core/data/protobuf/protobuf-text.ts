/**
 * Prints binary Protobuf as ProtoJSON, with the fields that have no presence even if they are zero. Fields may come in any
 * order and more than once, so a message is indexed first, and then printed in the order of its field numbers.
 */
import { InvalidRecordError } from '../../parsed-schema.ts';
import { type JsonValue, loadProtobuf } from '../../protobuf/protobuf-runtime.ts';
import { formatDateTime } from '../avro-logical-types.ts';
import { schemaMismatchError } from '../codec.ts';
import { DataReader } from '../data-reader.ts';
import { type JsonWriter, Mark, printedJson } from '../json-writer.ts';
import {
  DEPTH_MAX,
  type FieldList,
  type FieldPlan,
  type MessagePlan,
  TIMESTAMP_SECONDS,
  type ValuePlan,
  Wire,
} from './protobuf-plan.ts';

/** An occurrence of a field is three numbers in `Printer.index`: the start and end of its bytes, and the next occurrence. */
type Occurrence = number;
const [END, NEXT, NONE] = [1, 2, -1];
const ZEROS = { integer: '0', float: '0', bool: 'false', string: '""', bytes: '""' };
const TAG_MAX = 2 ** 32 - 1;

/** Prints the rest of `from`. */
export function printProtobuf(plan: MessagePlan, from: DataReader): Buffer {
  try {
    return printedJson((out) =>
      new Printer(from, out, 0).message(plan, from.position, from.bytes.length),
    );
  } catch (error) {
    throw withTypeName(plan, error);
  }
}

/** Returns the rest of `from` as the JavaScript value of its ProtoJSON. */
export function readProtobuf(plan: MessagePlan, from: DataReader): JsonValue {
  try {
    return toProtoJson(plan, from.rest());
  } catch (error) {
    throw withTypeName(plan, error);
  }
}

function withTypeName({ type }: MessagePlan, error: unknown): unknown {
  if (!(error instanceof InvalidRecordError)) return error;
  return new InvalidRecordError(`not a valid ${type.typeName}: ${error.message}`);
}

class Printer {
  private readonly from: DataReader;
  private readonly out: JsonWriter;
  /** A stack that has, for each open message, the first and last occurrence of each field, and then the occurrences. */
  private readonly index: number[] = [];
  private top = 0;
  private depth: number;

  constructor(from: DataReader, out: JsonWriter, depth: number) {
    this.from = from;
    this.out = out;
    this.depth = depth;
  }

  message(plan: MessagePlan, start: number, end: number): void {
    const { form, fields } = plan;
    const base = this.top;
    if (++this.depth > DEPTH_MAX) throw tooDeep();
    if (form === 'object') this.fields(fields, this.scan(plan, start, end));
    else if (form === 'Timestamp') this.timestamp(fields, this.scan(plan, start, end));
    else if (form === 'wrapper') this.field(fields[0]!, this.index[this.scan(plan, start, end)]!);
    else this.out.value(toProtoJson(plan, this.from.bytes.subarray(start, end)));
    this.depth--;
    this.top = base;
  }

  /** Indexes the occurrences that count, and returns where the index starts. */
  private scan({ fields, indexes }: FieldList, start: number, end: number): number {
    const { from, index } = this;
    const base = this.top;
    let top = base;
    while (top < base + 2 * fields.length) index[top++] = NONE;
    from.position = start;
    for (let at = NONE; from.position < end; ) {
      const tag = this.tag();
      const wire = tag & 7;
      const sizeBytes = wire === Wire.LEN ? Number(from.varint()) : 0;
      const valueStart = from.position;
      const valueEnd = this.skip(tag, sizeBytes, this.depth);
      if (from.position > end) throw schemaMismatchError('a message ends too early');
      const isNext = at + 1 < fields.length && fields[at + 1]!.number === tag >>> 3;
      at = isNext ? at + 1 : (indexes.get(tag >>> 3) ?? NONE);
      if (at === NONE || !this.counts(fields[at]!, wire, valueStart)) continue;
      const { oneof, shape, value } = fields[at]!;
      const first = base + 2 * at;
      if (oneof !== null)
        for (const other of oneof) if (other !== at) index[base + 2 * other] = NONE;
      // The last value of a single scalar counts, and the parts of a single message are merged.
      if (index[first] === NONE || (shape === 'single' && value.kind !== 'message'))
        index[first] = top;
      else index[index[first + 1]! + NEXT] = top;
      index[first + 1] = top;
      index[top++] = valueStart;
      index[top++] = valueEnd;
      index[top++] = NONE;
    }
    this.top = top;
    return base;
  }

  /** Returns false for a number that a closed enum lacks, which is an unknown field. */
  private counts(
    { name, shape, presence, value }: FieldPlan,
    wire: number,
    start: number,
  ): boolean {
    const isPacked = wire === Wire.LEN && shape !== 'single' && value.kind !== 'message';
    if (wire !== (shape === 'map' ? Wire.LEN : value.wire) && !isPacked)
      throw schemaMismatchError(`the field ${name} has the wire type ${wire}`);
    // The value of a map's entry has implicit presence, which a field with a closed enum cannot have.
    if (value.enum?.type.open !== false || shape !== 'single' || presence === 'implicit')
      return true;
    this.from.position = start;
    return value.enum.labels.has(Number(this.integer(value)));
  }

  private tag(): number {
    const tag = this.from.varint();
    if (typeof tag === 'number' && tag >= 8 && tag <= TAG_MAX) return tag;
    throw schemaMismatchError(`invalid tag ${tag}`);
  }

  /** Skips a value, and returns its end, which for a group is before the closing tag. */
  private skip(tag: number, sizeBytes: number, depth: number): number {
    const { from } = this;
    const wire = tag & 7;
    if (wire === Wire.VARINT) from.varint();
    else if (wire === Wire.LEN) from.skip(sizeBytes);
    else if (wire === Wire.I64 || wire === Wire.I32) from.skip(wire === Wire.I64 ? 8 : 4);
    else if (wire !== Wire.START_GROUP) throw schemaMismatchError(`invalid tag ${tag}`);
    else if (depth === DEPTH_MAX) throw tooDeep();
    else {
      for (;;) {
        const end = from.position;
        const inner = this.tag();
        if (inner === tag - Wire.START_GROUP + Wire.END_GROUP) return end;
        this.skip(inner, (inner & 7) === Wire.LEN ? Number(from.varint()) : 0, depth + 1);
      }
    }
    return from.position;
  }

  private fields(fields: readonly FieldPlan[], base: number): void {
    const { out } = this;
    out.byte(Mark.OPEN_BRACE);
    for (let at = 0, count = 0; at < fields.length; at++) {
      const field = fields[at]!;
      const first = this.index[base + 2 * at]!;
      if (first === NONE && field.presence !== 'implicit') {
        if (field.presence === 'explicit') continue;
        throw new InvalidRecordError(`the required field ${field.name} is missing`);
      }
      if (count++ > 0) out.byte(Mark.COMMA);
      out.bytes(field.label);
      this.field(field, first);
    }
    out.byte(Mark.CLOSE_BRACE);
  }

  private field({ shape, value, entry }: FieldPlan, first: Occurrence): void {
    const { index } = this;
    if (shape === 'map') this.map(entry!, first);
    else if (shape !== 'single') this.list(value, first);
    else if (first === NONE) this.zero(value);
    else if (index[first + NEXT] === NONE) this.value(value, index[first]!, index[first + END]!);
    else {
      const parts: Buffer[] = [];
      for (let at = first; at !== NONE; at = index[at + NEXT]!)
        parts.push(this.from.bytes.subarray(index[at], index[at + END]));
      const merged = new DataReader(Buffer.concat(parts));
      new Printer(merged, this.out, this.depth).message(value.message, 0, merged.remaining);
    }
  }

  private list(plan: ValuePlan, first: Occurrence): void {
    const { from, out, index } = this;
    const mayBePacked = plan.wire !== Wire.LEN && plan.wire !== Wire.START_GROUP;
    out.byte(Mark.OPEN_BRACKET);
    for (let at = first, count = 0; at !== NONE; at = index[at + NEXT]!) {
      const end = index[at + END]!;
      for (let start = index[at]!; start < end || !mayBePacked; start = from.position) {
        if (count++ > 0) out.byte(Mark.COMMA);
        this.value(plan, start, end);
        if (!mayBePacked) break;
        if (from.position > end) throw schemaMismatchError('a packed field ends too early');
      }
    }
    out.byte(Mark.CLOSE_BRACKET);
  }

  private map(entry: FieldList, first: Occurrence): void {
    const { out, index } = this;
    // The last entry with a key counts.
    const values: Record<string, Occurrence> = Object.create(null);
    for (let at = first; at !== NONE; at = index[at + NEXT]!) {
      const base = this.scan(entry, index[at]!, index[at + END]!);
      values[this.key(entry.fields[0]!.value, index[base]!)] = index[base + 2]!;
    }
    out.byte(Mark.OPEN_BRACE);
    let count = 0;
    for (const key of Object.keys(values)) {
      if (count++ > 0) out.byte(Mark.COMMA);
      out.value(key);
      out.byte(Mark.COLON);
      this.field(entry.fields[1]!, values[key]!);
    }
    out.byte(Mark.CLOSE_BRACE);
  }

  private key(plan: ValuePlan, at: Occurrence): string {
    if (plan.kind !== 'string') {
      const value = this.integerAt(plan, at);
      return String(plan.kind === 'bool' ? value !== 0 : value);
    }
    if (at === NONE) return '';
    const [start, end] = [this.index[at]!, this.index[at + END]!];
    const text = this.from.bytes.toString('utf8', start, end);
    if (text.includes('\ufffd')) {
      // Printing the key tells a malformed sequence from a replacement character.
      const { sizeBytes } = this.out;
      this.value(plan, start, end);
      this.out.truncate(sizeBytes);
    }
    return text;
  }

  private zero(plan: ValuePlan): void {
    if (plan.kind === 'message') this.message(plan.message, 0, 0);
    else if (plan.kind === 'enum') this.symbol(plan, plan.enum!.numbers[0]!);
    else this.out.text(plan.kind === 'integer' && plan.bits === 64 ? '"0"' : ZEROS[plan.kind]);
  }

  private value(plan: ValuePlan, start: number, end: number): void {
    const { from, out } = this;
    from.position = start;
    switch (plan.kind) {
      case 'string':
        if (!out.string(from.bytes, start, end) && plan.checksUtf8)
          throw new InvalidRecordError('a string is not valid UTF-8');
        return;
      case 'integer':
        if (plan.bits === 64) out.byte(Mark.QUOTE);
        out.integer(this.integer(plan));
        if (plan.bits === 64) out.byte(Mark.QUOTE);
        return;
      case 'float':
        out.number(plan.bits === 32 ? from.floatLE() : from.doubleLE(), false);
        return;
      case 'bool':
        out.text(from.varint() === 0 ? 'false' : 'true');
        return;
      case 'enum':
        this.symbol(plan, Number(this.integer(plan)));
        return;
      case 'bytes':
        out.text(`"${from.bytes.toString('base64', start, end)}"`);
        return;
      case 'message':
        this.message(plan.message, start, end);
    }
  }

  private symbol(plan: ValuePlan, number: number): void {
    const label = plan.enum!.labels.get(number);
    if (plan.takesNull) this.out.text('null');
    else if (label === undefined) this.out.integer(number);
    else this.out.bytes(label);
  }

  /** A varint that is too long for its type is cut, as in every implementation. */
  private integer({ wire, bits, isSigned, isZigzag }: ValuePlan): number | bigint {
    const { from } = this;
    if (bits === 64) {
      if (isZigzag) return from.zigzag();
      const value = wire === Wire.I64 ? from.bytes.readBigUInt64LE(from.skip(8)) : from.varint();
      return isSigned && typeof value === 'bigint' ? BigInt.asIntN(64, value) : value;
    }
    const value = wire === Wire.I32 ? from.uintLE(4) : from.varint();
    const low = typeof value === 'bigint' ? Number(BigInt.asIntN(32, value)) : value | 0;
    if (isZigzag) return (low >>> 1) ^ -(low & 1);
    return isSigned ? low : low >>> 0;
  }

  private integerAt(plan: ValuePlan, at: Occurrence): number | bigint {
    if (at === NONE) return 0;
    this.from.position = this.index[at]!;
    return this.integer(plan);
  }

  private timestamp(fields: readonly FieldPlan[], base: number): void {
    const seconds = Number(this.integerAt(fields[0]!.value, this.index[base]!));
    const nanos = Number(this.integerAt(fields[1]!.value, this.index[base + 2]!));
    const { first, last } = TIMESTAMP_SECONDS;
    if (seconds < first || seconds > last || nanos < 0 || nanos >= 1e9)
      throw new InvalidRecordError(`a Timestamp has ${seconds} seconds and ${nanos} nanoseconds`);
    const length = nanos === 0 ? 0 : nanos % 1e6 === 0 ? 4 : nanos % 1e3 === 0 ? 7 : 10;
    const fraction = `.${String(nanos).padStart(9, '0')}`.slice(0, length);
    this.out.text(`"${formatDateTime(seconds * 1000, 3)!.slice(0, -4)}${fraction}Z"`);
  }
}

/** Returns ProtoJSON as a JavaScript value, which the runtime builds faster than `JSON.parse` would from the text. */
function toProtoJson({ type, registry }: MessagePlan, bytes: Buffer): JsonValue {
  const { fromBinary, toJson } = loadProtobuf();
  try {
    return toJson(type, fromBinary(type, bytes), { registry, alwaysEmitImplicit: true });
  } catch (error) {
    throw new InvalidRecordError((error as Error).message);
  }
}

function tooDeep(): InvalidRecordError {
  return new InvalidRecordError(`it is nested more than ${DEPTH_MAX} messages deep`);
}

/** Encodes ProtoJSON, as text or as a JavaScript value, in one pass. It refuses what would change a value silently. */
import { isPrintedDouble } from '../../../../base/json/exact-json.ts';
import { JsonNumber } from '../../../../base/json/lossless-json.ts';
import { toBuffer } from '../../../../base/to-buffer.ts';
import { InvalidRecordError } from '../../parsed-schema.ts';
import { loadProtobuf } from '../../protobuf/protobuf-runtime.ts';
import { parseDateTime } from '../avro-logical-types.ts';
import type { ByteWriter } from '../byte-writer.ts';
import type { Input } from '../input/input.ts';
import { checkExact, errorAt, fieldPath, InputDate, unexpected } from '../input/input-node.ts';
import { Kind, NONE, type Token } from '../input/json-scanner.ts';
import {
  DEPTH_MAX,
  type FieldPlan,
  type MessagePlan,
  planOf,
  TIMESTAMP_SECONDS,
  type ValuePlan,
  Wire,
} from './protobuf-plan.ts';

const DURATION = /^-?\d+(?:\.\d{1,9})?s$/;
/** Either alphabet, with optional padding, which may be followed by more. */
const BASE64 = /^[\w+/=\t\n\r -]*$/;
const NANOS_PER_SECOND = 1_000_000_000n;
/** The index of the field of `google.protobuf.Value` for each kind of token. */
const VALUE_FIELDS = [0, 3, 3, 2, 1, 5, 4, 2];

export class ProtobufEncoder {
  private readonly input: Input;
  private readonly out: ByteWriter;
  /** The used part of `input.members`. */
  private memberCount = 0;
  private depth = 0;

  constructor(input: Input, out: ByteWriter) {
    this.input = input;
    this.out = out;
  }

  message(plan: MessagePlan, token: Token): void {
    const { form, fields } = plan;
    const kind = this.input.kind(token);
    const levels = form === 'Struct' || form === 'ListValue' ? 0 : 1;
    this.depth += levels;
    if (this.depth > DEPTH_MAX)
      throw new InvalidRecordError(`the value is nested more than ${DEPTH_MAX} messages deep`);
    if (form === 'object') this.fields(plan, token, NONE);
    else if (form === 'Timestamp') this.timestamp(token);
    else if (form === 'Any') this.any(plan, token);
    else if (form === 'Duration' || form === 'FieldMask') this.textual(plan, token);
    else if (form === 'Value') {
      if (kind === Kind.NUMBER) this.checkDouble(token);
      this.field(fields[VALUE_FIELDS[kind]!]!, token);
    } else if (form !== 'wrapper' || kind !== Kind.NULL) this.field(fields[0]!, token);
    this.depth -= levels;
  }

  /** `ignored` is a member that is no field. */
  private fields(plan: MessagePlan, token: Token, ignored: Token): void {
    const { input, memberCount: base } = this;
    const { members } = input;
    const { fields, names, targets } = plan;
    this.expect(token, Kind.OBJECT, 'an object');
    for (let at = 0; at < fields.length; at++) members[base + at] = NONE;
    for (let member = input.first(token), at = NONE; member !== NONE; member = input.next(member)) {
      if (member === ignored || input.isUndefined(member)) continue;
      at = input.indexIn(names, input.nameOf(member), at + 1);
      if (at === NONE) {
        const key = JSON.stringify(input.text(input.nameOf(member)));
        throw errorAt(input, `not a valid ${plan.type.typeName}: key ${key} is unknown`);
      }
      if (members[base + targets[at]!] !== NONE) throw this.memberError(member, 'is set twice');
      members[base + targets[at]!] = member;
    }
    this.memberCount += fields.length;
    for (let at = 0; at < fields.length; at++) {
      const field = fields[at]!;
      const member = members[base + at]!;
      if (member !== NONE) {
        input.enterKey(member);
        const isSet =
          input.kind(member) !== Kind.NULL || (field.value.takesNull && field.shape === 'single');
        if (isSet) this.field(field, member);
        else members[base + at] = NONE;
        input.depth--;
        const rival = isSet
          ? field.oneof?.find((it) => it < at && members[base + it] !== NONE)
          : undefined;
        if (rival !== undefined)
          throw this.memberError(member, `and ${fields[rival]!.name} are in the same oneof`);
        if (isSet) continue;
      }
      if (field.presence === 'required')
        throw new InvalidRecordError(`${fieldPath(input.path, field.name)} is missing`);
    }
    this.memberCount = base;
  }

  private field(field: FieldPlan, token: Token): void {
    const { input, out } = this;
    const { shape, value } = field;
    if (shape === 'single') {
      const { sizeBytes } = out;
      if (this.tagged(value, token) && field.presence === 'implicit') out.truncate(sizeBytes);
    } else if (shape === 'map') this.map(field, token);
    else {
      this.expect(token, Kind.ARRAY, 'an array');
      const start = shape === 'packed' && input.size(token) > 0 ? this.open(field.number) : NONE;
      for (let item = input.first(token), at = 0; item !== NONE; item = input.next(item)) {
        input.enter(at++);
        if (start === NONE) this.tagged(value, item);
        else this.value(value, item);
        input.depth--;
      }
      if (start !== NONE) out.endLength(start);
    }
  }

  private map({ number, entry, value }: FieldPlan, token: Token): void {
    const { input } = this;
    const key = entry!.fields[0]!.value;
    this.expect(token, Kind.OBJECT, 'an object');
    // An object sorts integer keys, so that a map has the same bytes as text and as a JavaScript value.
    const members: Record<string, Token> = Object.create(null);
    for (let member = input.first(token); member !== NONE; member = input.next(member)) {
      if (input.isUndefined(member)) continue;
      const name = input.nameOf(member);
      const text = key.kind === 'integer' ? String(this.integerOf(key, name)) : input.text(name);
      if (members[text] !== undefined) throw this.memberError(member, 'is set twice');
      members[text] = member;
    }
    for (const text of Object.keys(members)) {
      const member = members[text]!;
      const start = this.open(number);
      const isBoolean = key.kind === 'bool' && (text === 'true' || text === 'false');
      this.tagged(key, isBoolean ? input.add(text === 'true') : input.nameOf(member));
      input.enterKey(member);
      this.tagged(value, member);
      input.depth--;
      this.out.endLength(start);
    }
  }

  /** Starts a field whose length `endLength` fills in. */
  private open(number: number): number {
    this.out.varint(number * 8 + Wire.LEN);
    return this.out.startLength();
  }

  private tagged(plan: ValuePlan, token: Token): boolean {
    this.out.varint(plan.number * 8 + plan.wire);
    return this.value(plan, token);
  }

  /** Returns whether the value is zero or empty. */
  private value(plan: ValuePlan, token: Token): boolean {
    const { input, out } = this;
    const kind = input.kind(token);
    switch (plan.kind) {
      case 'string': {
        const text = kind === Kind.TEXT ? token : input.add(this.textOf(token, 'a string'));
        const sizeBytes = input.textBytes(text);
        out.varint(sizeBytes);
        input.copyText(text, sizeBytes, out);
        return sizeBytes === 0;
      }
      case 'integer':
      case 'enum': {
        const value = plan.enum === null ? this.integerOf(plan, token) : this.enumOf(plan, token);
        if (plan.wire !== Wire.VARINT) out.fixed(value, plan.bits / 8);
        else if (plan.isZigzag) out.zigzag(value);
        else out.varint(value);
        return Number(value) === 0;
      }
      case 'float': {
        const value = this.floatOf(plan, token);
        if (plan.bits === 32) out.float(value);
        else out.double(value);
        return Object.is(value, 0);
      }
      case 'bool':
        if (kind !== Kind.TRUE) this.expect(token, Kind.FALSE, 'true or false');
        out.byte(kind === Kind.TRUE ? 1 : 0);
        return kind === Kind.FALSE;
      case 'bytes': {
        const bytes = this.bytesOf(token);
        out.varint(bytes.length);
        out.bytes(bytes);
        return bytes.length === 0;
      }
      case 'message': {
        if (kind === Kind.NULL && !plan.takesNull) throw this.mismatch('a value', token);
        const start = plan.wire === Wire.LEN ? out.startLength() : NONE;
        this.message(plan.message, token);
        if (start === NONE) out.varint(plan.number * 8 + Wire.END_GROUP);
        else out.endLength(start);
        return false;
      }
    }
  }

  /** ProtoJSON takes any number as a string too. */
  private integerOf({ bits, isSigned }: ValuePlan, token: Token): number | bigint {
    const kind = this.input.kind(token);
    const plain =
      kind === Kind.NUMBER || kind === Kind.TEXT ? this.input.integer(token) : Number.NaN;
    const value = Number.isNaN(plain) ? this.exactInteger(token) : plain;
    const fits =
      typeof value === 'bigint'
        ? (isSigned ? BigInt.asIntN(bits, value) : BigInt.asUintN(bits, value)) === value
        : (isSigned || value >= 0) &&
          (bits === 64 || (isSigned ? value | 0 : value >>> 0) === value);
    if (fits) return value;
    throw this.mismatch(`${isSigned ? 'a' : 'an unsigned'} whole number of ${bits} bits`, token);
  }

  private exactInteger(token: Token): number | bigint {
    const node = this.input.node(token);
    checkExact(node, this.input);
    const number = typeof node === 'string' && /^-?\d\S*$/.test(node) ? new JsonNumber(node) : node;
    if (number instanceof JsonNumber) {
      if (/^(?:-?\d{1,40}|0x[\da-f]{1,16})$/i.test(number.text)) return BigInt(number.text);
      // The double of 1.0000000000000001 is a whole number.
      if (Number.isSafeInteger(number.value) && isPrintedDouble(number)) return number.value;
    }
    throw this.mismatch('a whole number', token);
  }

  private enumOf(plan: ValuePlan, token: Token): number {
    const { input } = this;
    const { type, names, numbers, labels } = plan.enum!;
    const kind = input.kind(token);
    if (kind === Kind.NULL && plan.takesNull) return 0;
    const index = kind === Kind.TEXT ? input.indexIn(names, token, 0) : NONE;
    if (index !== NONE) return numbers[index]!;
    const number = kind === Kind.NUMBER ? Number(this.integerOf(plan, token)) : null;
    if (number !== null && (type.open || labels.has(number))) return number;
    throw this.mismatch(`one of ${[...new Set(names.texts)].join(', ')}`, token);
  }

  private floatOf({ bits }: ValuePlan, token: Token): number {
    const { input } = this;
    const kind = input.kind(token);
    const isText = kind === Kind.TEXT && /^\S+$/.test(input.text(token));
    if (kind !== Kind.NUMBER && !isText) throw this.mismatch('a number', token);
    const value = isText ? Number(input.text(token)) : input.double(token);
    if (Number.isFinite(bits === 32 ? Math.fround(value) : value)) return value;
    const text = isText ? input.text(token) : (input.node(token) as JsonNumber).text;
    if (/^(?:NaN|-?Infinity)$/.test(text)) return value;
    throw this.mismatch(
      Number.isNaN(value) ? 'a number' : 'a number in the range of the type',
      token,
    );
  }

  private bytesOf(token: Token): Uint8Array {
    const node = this.input.node(token);
    if (ArrayBuffer.isView(node)) return node;
    if (typeof node !== 'string' || !BASE64.test(node)) throw this.mismatch('base64', token);
    // Node stops at the first padding, and drops a last character that makes no byte.
    const runs = node.replace(/\s/g, '').match(/[^=]+/g) ?? [];
    if (runs.some((it) => it.length % 4 === 1)) throw this.mismatch('base64', token);
    const parts = runs.map((it) => Buffer.from(it, 'base64'));
    return parts.length === 1 ? parts[0]! : Buffer.concat(parts);
  }

  private textOf(token: Token, expected: string): string {
    const node = this.input.node(token);
    if (typeof node === 'string') return node;
    if (node instanceof InputDate) return node.text;
    if (ArrayBuffer.isView(node)) return toBuffer(node).toString('base64');
    throw this.mismatch(expected, token);
  }

  /** `google.protobuf.Value` holds any JSON, with doubles as its numbers. */
  private checkDouble(token: Token): void {
    const value = this.input.double(token);
    if (Math.abs(value) <= Number.MAX_SAFE_INTEGER) return;
    if (Number.isFinite(value) && isPrintedDouble(this.input.node(token) as JsonNumber)) return;
    throw this.mismatch('a number that a double can hold', token);
  }

  private timestamp(token: Token): void {
    const expected = 'a timestamp such as "2026-01-31T23:59:00Z"';
    const total = parseDateTime(this.textOf(token, expected), 9, true);
    if (total === undefined) throw this.mismatch(expected, token);
    const rest = Number(total % NANOS_PER_SECOND);
    const seconds = Number(total / NANOS_PER_SECOND) - (rest < 0 ? 1 : 0);
    if (seconds < TIMESTAMP_SECONDS.first || seconds > TIMESTAMP_SECONDS.last)
      throw this.mismatch('a timestamp from the year 1 to 9999', token);
    this.unlessZero(1, seconds);
    this.unlessZero(2, rest < 0 ? rest + 1e9 : rest);
  }

  private unlessZero(number: number, value: number): void {
    if (value === 0) return;
    this.out.varint(number * 8 + Wire.VARINT);
    this.out.varint(value);
  }

  /** Leaves a `Duration` or a `FieldMask` to the runtime. */
  private textual({ form, type }: MessagePlan, token: Token): void {
    const { fromJson, toBinary } = loadProtobuf();
    const expected = form === 'Duration' ? 'a duration such as "1.5s"' : 'a string';
    const text = this.textOf(token, expected);
    // The runtime would read "1s500ms" as one second, and would replace a lone surrogate.
    if (form === 'Duration' && !DURATION.test(text)) throw this.mismatch(expected, token);
    this.input.textBytes(this.input.add(text));
    try {
      this.out.bytes(toBinary(type, fromJson(type, text)));
    } catch (error) {
      throw errorAt(this.input, (error as Error).message);
    }
  }

  /** An `Any` has the fields of its message. A well-known type with a JSON form of its own is in the member `value`. */
  private any({ fields, registry }: MessagePlan, token: Token): void {
    const { input, out } = this;
    this.expect(token, Kind.OBJECT, 'an object');
    const members = new Map<string, Token>();
    for (let member = input.first(token); member !== NONE; member = input.next(member))
      if (!input.isUndefined(member)) members.set(input.text(input.nameOf(member)), member);
    if (members.size === 0) return;
    const url = members.has('@type') ? input.node(members.get('@type')!) : null;
    const type = typeof url === 'string' && registry.getMessage(url.split('/').at(-1)!);
    if (!type) throw unexpected('a message of the schema as "@type"', url, input);
    const plan = planOf(type, registry);
    this.field(fields[0]!, input.add(`type.googleapis.com/${type.typeName}`));
    const { sizeBytes } = out;
    const start = this.open(2);
    if (plan.form === 'object') this.fields(plan, token, members.get('@type')!);
    else {
      input.enter('value');
      if (!members.has('value')) throw new InvalidRecordError(`${input.path} is missing`);
      this.message(plan, members.get('value')!);
      input.depth--;
    }
    if (out.sizeBytes === start) out.truncate(sizeBytes);
    else out.endLength(start);
  }

  private expect(token: Token, kind: number, expected: string): void {
    if (this.input.kind(token) !== kind) throw this.mismatch(expected, token);
  }

  private mismatch(expected: string, token: Token): InvalidRecordError {
    return unexpected(expected, this.input.node(token), this.input);
  }

  private memberError(member: Token, problem: string): InvalidRecordError {
    const { input } = this;
    return new InvalidRecordError(
      `${fieldPath(input.path, input.text(input.nameOf(member)))} ${problem}`,
    );
  }
}

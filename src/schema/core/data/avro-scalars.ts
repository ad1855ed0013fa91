/** Encodes the values of Avro's types that contain no others, including the logical types. */
import { JsonNumber } from '../../../base/json/lossless-json.ts';
import { branchName } from '../avro/avro-type.ts';
import { InvalidRecordError } from '../parsed-schema.ts';
import { isInstant, type LogicalType } from './avro-logical-types.ts';
import type { AvroPlan } from './avro-plan.ts';
import type { ByteWriter } from './byte-writer.ts';
import type { Warn } from './codec.ts';
import { type Input, Names } from './input/input.ts';
import {
  checkExact,
  errorAt,
  InputDate,
  type InputNode,
  isInputObject,
  unexpected,
} from './input/input-node.ts';
import { Kind, NONE, type Token } from './input/json-scanner.ts';
import type { NaturalView, View } from './view.ts';

export const NON_FINITE: Names = new Names(['NaN', 'Infinity', '-Infinity']);
/** Matches a control character other than white space. No text that people write has one. */
const BINARY = /[^\P{Cc}\t\n\r]/u;

/** A value in Avro's JSON encoding, or the integer or bytes that a natural value stands for. */
type Physical = InputNode | bigint;

export class ScalarEncoder {
  private readonly input: Input;
  private readonly out: ByteWriter;
  private readonly view: View;
  private readonly warn: Warn | undefined;

  constructor(input: Input, out: ByteWriter, view: View, warn: Warn | undefined) {
    this.input = input;
    this.out = out;
    this.view = view;
    this.warn = warn;
  }

  /** It also reports a value of the wrong kind for a record, array or map. */
  write(plan: AvroPlan, token: Token, kind: number, isDefault: boolean): void {
    const { input, out } = this;
    switch (plan.kind) {
      case 'string':
        if (kind === Kind.TEXT) this.string(token);
        else this.string(input.add(this.text(this.physical(plan, token, isDefault))));
        return;
      case 'int':
      case 'long': {
        const value = kind === Kind.NUMBER ? input.integer(token) : Number.NaN;
        const fits = plan.kind === 'int' ? (value | 0) === value : !Number.isNaN(value);
        out.zigzag(fits ? value : this.integer(plan, token));
        return;
      }
      case 'double':
        out.double(this.number(plan, token, kind));
        return;
      case 'float':
        out.float(this.number(plan, token, kind));
        return;
      case 'null':
        if (kind !== Kind.NULL) throw this.mismatch('null', plan, token);
        return;
      case 'boolean':
        if (kind !== Kind.TRUE && kind !== Kind.FALSE)
          throw this.mismatch('true or false', plan, token);
        out.byte(kind === Kind.TRUE ? 1 : 0);
        return;
      case 'enum': {
        if (kind !== Kind.TEXT) throw this.mismatch('a string', plan, token);
        const index = input.indexIn(plan.names, token, 0);
        if (index === NONE)
          throw this.mismatch(`one of ${plan.names.texts.join(', ')}`, plan, token);
        out.zigzag(index);
        return;
      }
      case 'bytes':
        out.sized(this.binary(plan, token, isDefault));
        return;
      case 'fixed':
        out.bytes(this.binary(plan, token, isDefault));
        return;
      default:
        throw this.mismatch(plan.kind === 'array' ? 'an array' : 'an object', plan, token);
    }
  }

  string(token: Token): void {
    const sizeBytes = this.input.textBytes(token);
    this.out.zigzag(sizeBytes);
    this.input.copyText(token, sizeBytes, this.out);
  }

  /** Returns the bytes of a `bytes` or `fixed` value. */
  binary(plan: AvroPlan, token: Token, isDefault: boolean): Uint8Array {
    const { type } = plan;
    const value = this.physical(plan, token, isDefault);
    const bytes = ArrayBuffer.isView(value) ? value : this.bytesOfText(plan, value as InputNode);
    if (type.kind !== 'fixed' || bytes.length === type.sizeBytes) return bytes;
    throw unexpected(`${type.sizeBytes} bytes`, value, this.input);
  }

  /** Converts a string with one character per byte, which is Avro's JSON encoding of bytes. */
  private bytesOfText({ logical }: AvroPlan, value: InputNode): Buffer {
    const { input, warn } = this;
    const form = "as a string of its bytes, which is Avro's JSON encoding";
    if (logical !== null && (typeof value !== 'string' || logical.isMistakenText?.(value)))
      throw unexpected(`${logical.expected} ${form}`, value, input);
    const text = this.text(value);
    if (!/^[\0-\xff]*$/.test(text))
      throw unexpected('a character from \\u0000 to \\u00ff for each byte', text, input);
    const bytes = Buffer.from(text, 'latin1');
    if (warn !== undefined && this.view === 'encoded' && logical?.spellsValue?.(text)) {
      const result = `"${text}" is encoded as ${logical.format(bytes)}`;
      warn(errorAt(input, `${result}, because a decimal is read ${form}`).message);
    }
    return bytes;
  }

  private integer(plan: AvroPlan, token: Token): bigint {
    const bits = plan.kind === 'int' ? 32 : 64;
    const given = this.physical(plan, token, false);
    if (typeof given === 'bigint') {
      if (BigInt.asIntN(bits, given) === given) return given;
      // Of the dates and times with four digits in the year, only nanoseconds can overflow.
      throw unexpected('a timestamp from 1677 to 2262', this.input.node(token), this.input);
    }
    const text = given instanceof JsonNumber ? given.text.replace(/\.0+$/, '') : '';
    const value = /^-?\d+$/.test(text) && text.length <= 20 ? BigInt(text) : null;
    if (value !== null && BigInt.asIntN(bits, value) === value) return value;
    throw unexpected(`a whole number of ${bits} bits`, given, this.input);
  }

  /** A finite number must not become infinite when it is rounded to the precision of the type. */
  private number(plan: AvroPlan, token: Token, kind: number): number {
    const value = kind === Kind.NUMBER ? this.input.double(token) : Number.NaN;
    if (Number.isFinite(plan.kind === 'float' ? Math.fround(value) : value)) return value;
    const given = this.physical(plan, token, false);
    const text = given instanceof JsonNumber ? given.text : given;
    if (NON_FINITE.byText.has(text as string)) return Number(text);
    const expected = kind === Kind.NUMBER ? 'a number in the range of the type' : 'a number';
    throw unexpected(expected, given, this.input);
  }

  private text(value: Physical): string {
    if (typeof value === 'string') return value;
    throw unexpected('a string', value, this.input);
  }

  private mismatch(expected: string, plan: AvroPlan, token: Token): InvalidRecordError {
    return unexpected(expected, this.physical(plan, token, false), this.input);
  }

  /** Converts from the natural view. Throws if the kind of the value does not fit, such as an array for an `int`. */
  private physical(plan: AvroPlan, token: Token, isDefault: boolean): Physical {
    const { input, view } = this;
    const { kind, logical } = plan;
    const node = input.node(token);
    if (view === 'encoded') return node;
    const isBinary = kind === 'bytes' || kind === 'fixed';
    if (isBinary && ArrayBuffer.isView(node)) return node;
    if (isBinary || kind === 'long') checkExact(node, input);
    const isList = Array.isArray(node) || ArrayBuffer.isView(node);
    if (logical === null || isList) {
      if (node instanceof InputDate && (kind === 'string' || kind === 'bytes')) return node.text;
      if (!isList && !(node instanceof InputDate) && !isInputObject(node)) return node;
      throw unexpected(logical?.expected ?? `the type ${branchName(plan.type)}`, node, input);
    }
    // A schema states its defaults in Avro's JSON encoding.
    if (isBinary && typeof node === 'string' && (isDefault || this.holdsBytes(logical, node, view)))
      return node;
    const parsed = logical.parse(node);
    if (parsed !== undefined) return parsed;
    throw unexpected(logical.expected, node, input, instantProblem([plan], node));
  }

  /** Returns whether a string is the bytes of a logical type, and not its text. */
  private holdsBytes(logical: LogicalType, text: string, view: NaturalView): boolean {
    if (view.acceptsBinaryStrings === true && BINARY.test(text)) return true;
    if (view.refusesQuotedDecimals !== true || logical.type.kind !== 'decimal') return false;
    const problem = unexpected(logical.expected, text, this.input).message;
    throw new InvalidRecordError(`${problem}: omit the quotes, or say what they mean with --view`);
  }
}

/** Returns the end of the error message for an instant that one of the types refuses, and otherwise an empty string. */
export function instantProblem(plans: readonly AvroPlan[], node: InputNode): string {
  const problems = plans.flatMap((it) => it.logical?.instantProblem ?? []);
  return isInstant(node) ? (problems[0] ?? '') : '';
}

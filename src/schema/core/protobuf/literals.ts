/** The values of literals in a .proto file, and the form in which a descriptor stores a field's default. */
import { typeNameOf } from './descriptor.ts';
import type { Token } from './lexer.ts';
import type { FieldDescriptorProto } from './protobuf-runtime.ts';

const ESCAPED_BYTES = new Map(
  Object.entries({ a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' }),
);
/**
 * Matches an escape in a string literal: hexadecimal, octal, UTF-16 (a surrogate pair is one match), a code point, or
 * one character.
 */
const ESCAPE = new RegExp(
  String.raw`\\(?:[xX]([\da-fA-F]{1,2})|([0-7]{1,3})|(u[dD][89abAB][\da-fA-F]{2}\\u[\da-fA-F]{4}|u[\da-fA-F]{4})` +
    String.raw`|U(00(?:0[\da-fA-F]|10)[\da-fA-F]{4})|([\s\S]))`,
  'g',
);
/** The maximum length of an integer literal. It is enough for any 64-bit integer, even in octal. */
const INTEGER_CHARS_MAX = 30;

/** Returns the bytes of adjacent string literals. */
export function bytesOf(strings: readonly Token[]): Buffer {
  const asBytes = (text: string): string => Buffer.from(text).toString('latin1');
  const decode = (_: string, ...[hex, octal, units, point, letter]: (string | undefined)[]) => {
    if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16));
    if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal, 8) & 0xff);
    if (units !== undefined) return asBytes(JSON.parse(`"\\${units}"`) as string);
    if (point !== undefined) return asBytes(String.fromCodePoint(Number.parseInt(point, 16)));
    return ESCAPED_BYTES.get(letter!) ?? letter!;
  };
  const parts = strings.map(({ text }) => asBytes(text.slice(1, -1)).replace(ESCAPE, decode));
  return Buffer.from(parts.join(''), 'latin1');
}

/** Returns the value of a decimal, octal or hexadecimal integer, or null for any other text. */
export function integerOf(text: string): bigint | null {
  if (text.length > INTEGER_CHARS_MAX) return null;
  if (/^0[0-7]+$/.test(text)) return BigInt(`0o${text}`);
  return /^(?:0|[1-9]\d*|0x[\da-f]+)$/i.test(text) ? BigInt(text) : null;
}

/** Returns the text as a double-quoted .proto string literal, with escapes where needed. */
export function quote(text: string): string {
  const escaped = text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n');
  return `"${escaped.replaceAll('\0', '\\000')}"`;
}

/** Escapes bytes as C does, which is how a descriptor stores the default of a `bytes` field. */
export function escapeBytes(bytes: Uint8Array): string {
  return Buffer.from(bytes)
    .toString('latin1')
    .replace(/[^ -~]|["'\\]/g, (byte) => {
      const letter = 'nrt"\'\\'['\n\r\t"\'\\'.indexOf(byte)];
      return `\\${letter ?? byte.charCodeAt(0).toString(8).padStart(3, '0')}`;
    });
}

/** Returns `default_value` as protoc writes it, or null if the value does not fit the field's scalar type. */
export function scalarDefault(field: FieldDescriptorProto, value: readonly Token[]): string | null {
  const type = typeNameOf(field);
  if (type === 'string' || type === 'bytes') {
    if (value[0]!.kind !== 'string') return null;
    return type === 'string' ? bytesOf(value).toString() : escapeBytes(bytesOf(value));
  }
  const isNegative = value[0]!.text === '-';
  if (value.length !== (isNegative ? 2 : 1)) return null;
  const { text } = value.at(-1)!;
  if (type === 'bool') return !isNegative && (text === 'true' || text === 'false') ? text : null;
  if (type === 'float' || type === 'double') {
    const size = text === 'inf' ? Number.POSITIVE_INFINITY : Number(integerOf(text) ?? text);
    if (Number.isNaN(size)) return text === 'nan' ? text : null;
    return floatText(isNegative ? -size : size, type === 'float');
  }
  const size = integerOf(text);
  const isUnsigned = /^(?:uint|fixed)/.test(type);
  if (size === null || (isNegative && isUnsigned)) return null;
  const integer = isNegative ? -size : size;
  const wrap = isUnsigned ? BigInt.asUintN : BigInt.asIntN;
  return wrap(Number(type.slice(-2)), integer) === integer ? String(integer) : null;
}

/** Formats a float as protoc does: with a short precision, or with the full precision if the short one loses bits. */
function floatText(exact: number, isSingle: boolean): string {
  const round = isSingle ? Math.fround : Number;
  const value = round(exact);
  if (!Number.isFinite(value)) return value < 0 ? '-inf' : 'inf';
  if (value === 0) return Object.is(value, -0) ? '-0' : '0';
  const short = formatG(value, isSingle ? 6 : 15);
  return round(Number(short)) === value ? short : formatG(value, isSingle ? 9 : 17);
}

/** Formats a number as C's `%.{digits}g` does. */
function formatG(value: number, digits: number): string {
  const trim = (text: string): string => (text.includes('.') ? text.replace(/\.?0*$/, '') : text);
  const [mantissa, power] = value.toExponential(digits - 1).split('e') as [string, string];
  const exponent = Number(power);
  if (exponent >= -4 && exponent < digits) return trim(value.toFixed(digits - 1 - exponent));
  return `${trim(mantissa)}e${power[0]}${power.slice(1).padStart(2, '0')}`;
}

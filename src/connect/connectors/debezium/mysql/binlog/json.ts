/** Converts MySQL's binary JSON to the compact text that Debezium gives it. */
import { javaNumberText } from '../../../../../base/text/java-number.ts';
import { Decimal } from '../../../../data/decimal.ts';
import { decimalReader, TypeCode } from './column-codes.ts';
import { Reader } from './reader.ts';

const [LARGE_ARRAY, LITERAL, INT16, UINT16, INT32, UINT32, INT64, UINT64, DOUBLE, STRING, OPAQUE] =
  [3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 15];
const LITERALS = ['null', 'true', 'false'];

/** The server reads an empty value, which a NOT NULL column can get without strict mode, as JSON's null. */
export function jsonText(bytes: Buffer): string {
  return bytes.length === 0 ? 'null' : valueText(bytes, bytes[0]!, 1);
}

function valueText(bytes: Buffer, type: number, at: number): string {
  if (type <= LARGE_ARRAY) return containerText(bytes, type, at);
  switch (type) {
    case LITERAL:
      return LITERALS[bytes[at]!]!;
    case INT16:
    case INT32:
      return String(bytes.readIntLE(at, type === INT16 ? 2 : 4));
    case UINT16:
    case UINT32:
      return String(bytes.readUIntLE(at, type === UINT16 ? 2 : 4));
    case INT64:
      return String(bytes.readBigInt64LE(at));
    case UINT64:
      return String(bytes.readBigUInt64LE(at));
    case DOUBLE:
      return doubleText(bytes, at);
    case STRING:
      return JSON.stringify(withLength(bytes, at).toString());
    case OPAQUE:
      return opaqueText(bytes[at]!, withLength(bytes, at + 1));
    default:
      throw new RangeError(`a JSON value has the unknown type ${type}`);
  }
}

/** An object or an array: its count and size, the places of its keys, and the types and places of its values. */
function containerText(bytes: Buffer, type: number, start: number): string {
  const isObject = type < 2;
  const width = type % 2 === 0 ? 2 : 4;
  const count = bytes.readUIntLE(start, width);
  const keysAt = start + 2 * width;
  const valuesAt = keysAt + (isObject ? count * (width + 2) : 0);
  let text = '';
  for (let index = 0; index < count; index++) {
    if (index > 0) text += ',';
    if (isObject) {
      const entry = keysAt + index * (width + 2);
      const keyAt = start + bytes.readUIntLE(entry, width);
      text += `${JSON.stringify(bytes.toString('utf8', keyAt, keyAt + bytes.readUInt16LE(entry + width)))}:`;
    }
    const entry = valuesAt + index * (width + 1);
    const itemType = bytes[entry]!;
    const isInline = itemType >= LITERAL && itemType <= (width === 2 ? UINT16 : UINT32);
    text += valueText(
      bytes,
      itemType,
      isInline ? entry + 1 : start + bytes.readUIntLE(entry + 1, width),
    );
  }
  return isObject ? `{${text}}` : `[${text}]`;
}

function withLength(bytes: Buffer, start: number): Buffer {
  let length = 0;
  let at = start;
  for (let factor = 1, byte = 0x80; byte >= 0x80; factor *= 0x80) {
    byte = bytes.readUInt8(at++);
    length += (byte & 0x7f) * factor;
  }
  return bytes.subarray(at, at + length);
}

/** Where Java would print an exponent, Debezium prints all digits of the binary fraction. */
function doubleText(bytes: Buffer, at: number): string {
  const text = javaNumberText(bytes.readDoubleLE(at));
  if (!text.includes('E')) return text;
  const bits = bytes.readBigUInt64LE(at);
  const biased = Number((bits >> 52n) & 0x7ffn);
  let mantissa = BigInt.asUintN(52, bits) | (biased === 0 ? 0n : 1n << 52n);
  let exponent = Math.max(biased, 1) - 1075;
  for (; exponent < 0 && mantissa % 2n === 0n; exponent++) mantissa /= 2n;
  const unscaled = mantissa * (exponent < 0 ? 5n : 2n) ** BigInt(Math.abs(exponent));
  return new Decimal(bits >> 63n ? -unscaled : unscaled, Math.max(-exponent, 0)).toPlainString();
}

/** A value of a SQL type that JSON lacks. */
function opaqueText(type: number, bytes: Buffer): string {
  if (type === TypeCode.DECIMAL) return decimalReader(bytes[0]!, bytes[1]!)(new Reader(bytes, 2));
  const temporal: readonly number[] = [
    TypeCode.DATE,
    TypeCode.OLD_TIME,
    TypeCode.OLD_DATETIME,
    TypeCode.OLD_TIMESTAMP,
  ];
  if (!temporal.includes(type)) return `"${bytes.toString('base64')}"`;
  const signed = bytes.readBigInt64LE();
  const packed = signed < 0n ? -signed : signed;
  const bits = (shift: number, width: number): number =>
    Number(BigInt.asUintN(width, packed >> BigInt(shift)));
  const pad = (value: number, width: number = 2): string => String(value).padStart(width, '0');
  const fraction = bits(0, 24) === 0 ? '' : `.${pad(bits(0, 24), 6).replace(/0+$/, '')}`;
  const minutes = `${pad(bits(30, 6))}:${pad(bits(24, 6))}${fraction}`;
  if (type === TypeCode.OLD_TIME)
    return `"${signed < 0n ? '-' : ''}${pad(bits(36, 10))}:${minutes}"`;
  const date = `${pad(Math.floor(bits(46, 17) / 13), 4)}-${pad(bits(46, 17) % 13)}-${pad(bits(41, 5))}`;
  return type === TypeCode.DATE ? `"${date}"` : `"${date} ${pad(bits(36, 5))}:${minutes}"`;
}

/**
 * Characters, as the locale `C.UTF-8` or `C` defines them. A byte that is not part of a Unicode character is decoded to a
 * lone surrogate, which belongs to no class and is encoded to that byte again.
 */
import { isUtf8 } from 'node:buffer';
import { RefusalError } from '../errors.ts';
import { bytesOf } from './tool.ts';

/** Decodes a text with one character for each byte. */
export type Decoder = (bytes: string) => string;

/** The bytes that are invalid in UTF-8 start here. Not even `.` matches them. */
const INVALID_BYTES = 0xdc00;
/** The bytes above ASCII start here in the locale `C`, where each is a character. */
const SINGLE_BYTES = 0xdd00;
/** Binary data is decoded slowly, and without yielding. */
const BINARY_BYTES_MAX = 2 ** 19;
const HIGH_BYTE = /[\x80-\xff]/;
const SEQUENCE =
  /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[\x80-\xff]/g;
const ALNUM = '[\\p{Alphabetic}\\p{Nd}]';
const SPACE = '(?![\\xa0\\u2007\\u202f])[\\t-\\r\\p{Z}]';
const PRINT = '[^\\p{Cc}\\p{Cs}\\p{Cn}\\p{Zl}\\p{Zp}]';

/** The classes such as `[:digit:]`. Each expression tests one character. */
export const CLASSES: ReadonlyMap<string, RegExp> = new Map(
  Object.entries({
    alnum: ALNUM,
    alpha: `(?!\\d)${ALNUM}`,
    blank: `(?=${SPACE})[\\t\\p{Zs}]`,
    cntrl: '[\\p{Cc}\\p{Zl}\\p{Zp}]',
    digit: '\\d',
    graph: `(?!${SPACE})${PRINT}`,
    lower: '\\p{Lowercase}',
    print: PRINT,
    punct: `(?!${SPACE}|${ALNUM})${PRINT}`,
    space: SPACE,
    upper: '\\p{Uppercase}',
    xdigit: '[\\dA-Fa-f]',
  }).map(([name, source]) => [name, new RegExp(source, 'u')]),
);

/** The imitated images set a UTF-8 locale, so only a variable of the script selects `C`. */
export function decoderFor(environment: ReadonlyMap<string, string>): Decoder {
  const locale = ['LC_ALL', 'LC_CTYPE', 'LANG'].map((it) => environment.get(it)).find(Boolean);
  return locale === 'C' || locale === 'POSIX' ? decodeSingleBytes : decodeUtf8;
}

export function isMultibyte(decode: Decoder): boolean {
  return decode === decodeUtf8;
}

export function decodeSingleBytes(bytes: string): string {
  return HIGH_BYTE.test(bytes) ? escaped(checkedSize(bytes), SINGLE_BYTES) : bytes;
}

function decodeUtf8(bytes: string): string {
  if (!HIGH_BYTE.test(bytes)) return bytes;
  const decode = (part: string): string | undefined => {
    const data = Buffer.from(part, 'latin1');
    return isUtf8(data) ? data.toString() : undefined;
  };
  return (
    decode(bytes) ??
    checkedSize(bytes).replace(SEQUENCE, (it) => decode(it) ?? escaped(it, INVALID_BYTES))
  );
}

function checkedSize(bytes: string): string {
  if (bytes.length <= BINARY_BYTES_MAX) return bytes;
  throw new RefusalError(`it filters a binary line of more than ${BINARY_BYTES_MAX / 1024} KiB`);
}

function escaped(bytes: string, base: number): string {
  return bytes.replace(/[\x80-\xff]/g, (it) => String.fromCharCode(base + it.charCodeAt(0)));
}

/** Reverses a `Decoder`. */
export function encode(text: string): string {
  if (!/\p{Cs}/u.test(text)) return bytesOf(text);
  return checkedSize(text)
    .split(/(\p{Cs})/u)
    .map((part, at) => (at % 2 ? String.fromCharCode(part.charCodeAt(0) & 0xff) : bytesOf(part)))
    .join('');
}

/** Returns the number of UTF-16 units of the character at a position, or 1 at the end. */
export function widthAt(text: string, position: number): number {
  return (text.codePointAt(position) ?? 0) > 0xffff ? 2 : 1;
}

export function characterAt(text: string, position: number): string {
  return text.slice(position, position + widthAt(text, position));
}

export function characterBefore(text: string, position: number): string {
  return text.slice(Math.max(position - widthAt(text, position - 2), 0), position);
}

export function hasInvalidBytes(text: string): boolean {
  return /[\udc80-\udcff]/u.test(text);
}

export function isWordCharacter(character: string): boolean {
  return character === '_' || CLASSES.get('alnum')!.test(character);
}

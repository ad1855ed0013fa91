/** The six charsets that every JVM has, with Java's replacement of invalid input. */

export type Charset = {
  encode(text: string): Uint8Array;
  decode(bytes: Buffer): string;
};

const LONE_SURROGATE = /\p{Surrogate}/gu;

function singleByte(unmappable: RegExp): Charset {
  return {
    encode: (text) => Buffer.from(text.replace(unmappable, '?'), 'latin1'),
    decode: (bytes) => bytes.toString('latin1').replace(unmappable, '\ufffd'),
  };
}

function utf16(isLittleEndian: boolean): Charset {
  return {
    encode(text) {
      const bytes = Buffer.from(text.replace(LONE_SURROGATE, '\ufffd'), 'utf16le');
      return isLittleEndian ? bytes : bytes.swap16();
    },
    decode(bytes) {
      const units = Buffer.from(bytes.subarray(0, bytes.length & ~1));
      const text = (isLittleEndian ? units : units.swap16()).toString('utf16le');
      // Java replaces an unpaired high surrogate together with the unit after it.
      const withRest = bytes.length % 2 === 0 ? text : `${text}\ufffd`;
      return withRest.replace(/[\ud800-\udbff].?|[\udc00-\udfff]/gs, (pair) => {
        return pair.codePointAt(0)! > 0xffff ? pair : '\ufffd';
      });
    },
  };
}

const UTF_16BE = utf16(false);
const UTF_16LE = utf16(true);
const UTF_16: Charset = {
  encode: (text) => UTF_16BE.encode(text === '' ? '' : `\ufeff${text}`),
  decode(bytes) {
    const mark = bytes.length >= 2 ? bytes.readUInt16BE(0) : 0;
    if (mark === 0xfffe) return UTF_16LE.decode(bytes.subarray(2));
    return UTF_16BE.decode(mark === 0xfeff ? bytes.subarray(2) : bytes);
  },
};
const UTF_8: Charset = {
  encode: (text) => Buffer.from(text.replace(LONE_SURROGATE, '?')),
  decode: (bytes) => bytes.toString(),
};
const LATIN_1 = singleByte(/[\u0100-\u{10ffff}]/gu);
const ASCII = singleByte(/[\u0080-\u{10ffff}]/gu);

const BY_NAME: ReadonlyMap<string, Charset> = new Map([
  ['UTF8', UTF_8],
  ['UTF16', UTF_16],
  ['UTF16BE', UTF_16BE],
  ['UTF16LE', UTF_16LE],
  ['ISO88591', LATIN_1],
  ['LATIN1', LATIN_1],
  ['USASCII', ASCII],
  ['ASCII', ASCII],
]);

export const CHARSET_NAMES = 'UTF-8, UTF-16, UTF-16BE, UTF-16LE, ISO-8859-1, US-ASCII';

export function findCharset(name: string): Charset | undefined {
  return BY_NAME.get(name.toUpperCase().replace(/[-_]/g, ''));
}

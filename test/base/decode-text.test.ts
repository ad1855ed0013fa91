import { expect, it } from 'vitest';
import { decodeText, storedText } from '../../src/base/text/decode-text.ts';
import { decodeProperties } from '../../src/base/text/properties.ts';

const TEXT = 'Łódź € 😀 \ufffd\r\n';
const utf16 = (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le');
const latin1 = (text: string) => Buffer.from(text, 'latin1');

it('a byte order mark decides the encoding, and text without one is UTF-8', () => {
  const marked = Buffer.from(`\ufeff${TEXT}`);
  for (const bytes of [Buffer.from(TEXT), marked, utf16(TEXT), utf16(TEXT).swap16()])
    expect([decodeText(bytes), decodeProperties(bytes)]).toEqual([TEXT, TEXT]);
});

it.each([
  ['line 1 is not valid UTF-8', latin1('caf\xe9')],
  ['line 4 is not valid UTF-8', latin1('a\nb\r\nc\r\xe9\n')],
  [
    'line 20001 is not valid UTF-8',
    Buffer.concat([Buffer.from(TEXT.repeat(20_000)), latin1('\xff')]),
  ],
  // The CRLF is split between two chunks.
  ['line 2 is not valid UTF-8', latin1(`${'a'.repeat(65_535)}\r\n\xff`)],
  ['line 2 is not valid UTF-16LE', utf16('a\n\ud800b')],
  ['line 3 is not valid UTF-16BE', utf16('\n\nab').swap16().subarray(0, -1)],
])('invalid bytes are an error: %s', (message, bytes) => {
  expect(() => decodeText(bytes)).toThrow(`${message}: save the text as UTF-8`);
});

it('properties and stored files fall back to Latin-1, but properties not against their mark', () => {
  expect(decodeProperties(latin1('a=\xe9\x80'))).toBe('a=é\x80');
  expect(storedText(latin1('# \xe9\r\n'))).toBe('# é\n');
  expect(() => decodeProperties(latin1('\xef\xbb\xbfa=\xe9'))).toThrow('line 1 is not valid UTF-8');
});

import { describe, expect, it } from 'vitest';
import { LineSplitter } from '../../../src/cli/records/input-lines.ts';

/** Returns the lines of an input that arrives in chunks of `pieceBytes`. */
function linesOf(input: Buffer, pieceBytes: number): string[] {
  const splitter = new LineSplitter();
  const lines: Buffer[] = [];
  for (let at = 0; at < input.length; at += pieceBytes) {
    lines.push(...splitter.push(input.subarray(at, at + pieceBytes)));
  }
  return [...lines, ...splitter.end()].map((line) => line.toString('latin1'));
}

function utf16be(text: string): Buffer {
  return Buffer.from(text, 'utf16le').swap16();
}

describe('lines of standard input', () => {
  const cases: readonly (readonly [string, Buffer, readonly string[]])[] = [
    ['nothing', Buffer.from(''), []],
    ['a line feed at the end or none', Buffer.from('a\nb'), ['a', 'b']],
    ['blank lines', Buffer.from('\na\n\n'), ['', 'a', '']],
    ['CRLF', Buffer.from('a\r\nb\rc\r\n'), ['a', 'b\rc']],
    ['a byte-order mark', Buffer.from('\ufeffa\n\ufeffb\n'), ['a', '\u00ef\u00bb\u00bfb']],
    ['a byte-order mark alone', Buffer.from('\ufeff'), []],
    ['invalid UTF-8', Buffer.from('caf\u00e9\n\u00ff\n', 'latin1'), ['caf\u00e9', '\u00ff']],
    ['UTF-16, little-endian', Buffer.from('\ufeffa\r\n\u00e9', 'utf16le'), ['a', '\u00c3\u00a9']],
    ['UTF-16, big-endian', utf16be('\ufeffa\r\n\u00e9\r\n'), ['a', '\u00c3\u00a9']],
    ['two bytes that look like the start of a mark', Buffer.from([0xef, 0xbb]), ['\u00ef\u00bb']],
  ];
  for (const [name, input, expected] of cases) {
    it(name, () => {
      for (const pieceBytes of [1, 2, 3, 1000]) {
        expect(linesOf(input, pieceBytes)).toEqual(expected);
      }
    });
  }

  it('rejects invalid UTF-16 after a byte-order mark', () => {
    const input = Buffer.from([0xff, 0xfe, 0x61, 0x00, 0x0a, 0x00, 0x00, 0xdc, 0x00, 0xdc]);
    expect(() => linesOf(input, 1000)).toThrow('has a UTF-16LE byte-order mark but is invalid');
  });

  it('rejects an unterminated line before it exhausts memory', () => {
    const splitter = new LineSplitter(1024 * 1024);
    splitter.push(Buffer.from('first\n'));
    const piece = Buffer.alloc(512 * 1024, 'x');
    splitter.push(piece);
    splitter.push(piece);
    expect(() => splitter.push(piece)).toThrow('line 2 is longer than 1 MiB');
  });
});

it('a first line that is shorter than a byte-order mark does not wait for more input', () => {
  expect(new LineSplitter().push(Buffer.from('a\n')).map(String)).toEqual(['a']);
});

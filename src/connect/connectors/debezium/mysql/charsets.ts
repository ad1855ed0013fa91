/**
 * Decodes text in the server's character sets, because the binlog has a column's bytes as they are stored.
 *
 * Except for Unicode's encodings, the characters come from the server, so that the binlog and a snapshot agree.
 * `TextDecoder` lacks several of these sets, and differs from the server in thousands of Japanese and Korean characters.
 */

import assert from 'node:assert';
import { isAscii } from 'node:buffer';
import { TextDecoder } from 'node:util';

export type Decoder = (bytes: Buffer, start: number, end: number) => string;

/** The characters of a set, by their one to three bytes as a big-endian number. */
export type CodeTable = ReadonlyMap<number, string>;

const utf8: Decoder = (bytes, start, end) => bytes.toString('utf8', start, end);

const utf32: Decoder = (bytes, start, end) => {
  let text = '';
  for (let at = start; at < end; at += 4) text += String.fromCodePoint(bytes.readUInt32BE(at));
  return text;
};

function standard(encoding: string): Decoder {
  // The decoder is created on first use, because a Node without full ICU lacks some encodings.
  let decoder: TextDecoder | undefined;
  return (bytes, start, end) => {
    decoder ??= new TextDecoder(encoding, { ignoreBOM: true });
    return decoder.decode(bytes.subarray(start, end));
  };
}

export class Charsets {
  private readonly byCollation: ReadonlyMap<number, string>;
  private readonly decoders = new Map<string, Decoder>([
    ...['utf8', 'utf8mb3', 'utf8mb4', 'ascii', 'binary'].map((name) => [name, utf8] as const),
    ...['ucs2', 'utf16'].map((name) => [name, standard('utf-16be')] as const),
    ['utf16le', standard('utf-16le')],
    ['utf32', utf32],
    ['gb18030', standard('gb18030')],
  ]);

  constructor(byCollation: ReadonlyMap<number, string>) {
    this.byCollation = byCollation;
  }

  ofCollation(id: number | null): string | undefined {
    return id === null ? undefined : this.byCollation.get(id);
  }

  has(charset: string): boolean {
    return this.decoders.has(charset);
  }

  add(charset: string, codes: CodeTable): void {
    const extendsAscii = Array.from({ length: 128 }).every(
      (_, code) => codes.get(code) === String.fromCharCode(code),
    );
    this.decoders.set(charset, (bytes, start, end) => {
      if (extendsAscii && isAscii(bytes.subarray(start, end)))
        return bytes.toString('latin1', start, end);
      const characters: string[] = [];
      for (let at = start, code = 0; at < end; at++) {
        code = code * 256 + bytes[at]!;
        const character = codes.get(code) ?? (code > 0xffff || at === end - 1 ? '?' : null);
        if (character === null) continue;
        characters.push(character);
        code = 0;
      }
      return characters.join('');
    });
  }

  decoder(charset: string): Decoder {
    const decoder = this.decoders.get(charset);
    assert(decoder !== undefined, `the character set ${charset} has not been added`);
    return decoder;
  }
}

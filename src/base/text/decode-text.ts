/**
 * Turns bytes into text. A byte order mark decides the encoding, and is no part of the text. Without one, text is UTF-8
 * unless the user names a charset. No encoding is guessed.
 */
import { orElse } from '../or-else.ts';
import { UserError } from '../user-error.ts';

const CHUNK_BYTES = 64 * 1024;

/** Bytes that are not valid in their charset. A caller adds the source's name, and a remedy if it has a better one. */
export class InvalidTextError extends UserError {
  /** Says where the bytes are, without a remedy. */
  readonly problem: string;

  constructor(lineNumber: number, charset: string) {
    const problem = `line ${lineNumber} is not valid ${charset.toUpperCase()}`;
    super(`${problem}: save the text as UTF-8`);
    this.problem = problem;
  }
}

/** Returns the charset that a leading byte order mark names, or null. Windows PowerShell's `>` writes UTF-16. */
export function markedCharset(head: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' | null {
  if (head[0] === 0xff && head[1] === 0xfe) return 'utf-16le';
  if (head[0] === 0xfe && head[1] === 0xff) return 'utf-16be';
  return head[0] === 0xef && head[1] === 0xbb && head[2] === 0xbf ? 'utf-8' : null;
}

/** Returns the standard name of a charset, or null if it is not supported. */
export function standardCharset(name: string): string | null {
  return orElse(() => new TextDecoder(name).encoding, null);
}

/** Decodes text that a user has written. Throws an `InvalidTextError`. */
export function decodeText(bytes: Uint8Array): string {
  const charset = markedCharset(bytes) ?? 'utf-8';
  try {
    return new TextDecoder(charset, { fatal: true }).decode(bytes);
  } catch (error) {
    const check = textChecker(charset);
    for (let at = 0; at < bytes.length; at += CHUNK_BYTES)
      check(bytes.subarray(at, at + CHUNK_BYTES));
    check(null);
    throw error;
  }
}

/** Decodes the next chunk of a stream. Null ends the stream. */
export type ChunkDecoder = (chunk: Uint8Array | null) => string;

/** Returns a decoder that throws a `TypeError` at invalid bytes. */
export function chunkDecoder(charset: string): ChunkDecoder {
  const decoder = new TextDecoder(charset, { fatal: true });
  return (chunk) => (chunk === null ? decoder.decode() : decoder.decode(chunk, { stream: true }));
}

/** Like `chunkDecoder`, but slower, because it throws an `InvalidTextError` that has the line. */
export function textChecker(charset: string): ChunkDecoder {
  // A decoder does not say where it failed. A second one, a chunk behind, repeats the failed chunk byte by byte.
  const [decode, repeat] = [chunkDecoder(charset), chunkDecoder(charset)];
  let lineNumber = 1;
  let endsWithCr = false;
  const count = (text: string): void => {
    lineNumber += text.match(/\r\n?|\n/g)?.length ?? 0;
    if (endsWithCr && text.startsWith('\n')) lineNumber--;
    if (text !== '') endsWithCr = text.endsWith('\r');
  };
  return (chunk) => {
    try {
      const text = decode(chunk);
      count(repeat(chunk));
      return text;
    } catch {
      try {
        for (const byte of chunk ?? []) count(repeat(Uint8Array.of(byte)));
      } catch {
        // `lineNumber` is now the line of the invalid byte.
      }
      throw new InvalidTextError(lineNumber, charset);
    }
  };
}

/** Returns a decoder for single lines, which keeps a leading mark. Invalid bytes throw a `TypeError`, or become U+FFFD. */
export function lineDecoder(charset: string, fatal: boolean): (line: Buffer) => string {
  const decoder = new TextDecoder(charset, { fatal, ignoreBOM: true });
  if (charset === 'utf-8') {
    return (line) => {
      // `toString` is faster, but its U+FFFD may stand for invalid bytes.
      const text = line.toString();
      return text.includes('\ufffd') ? decoder.decode(line) : text;
    };
  }
  // Without `stream`, some Node releases decode Windows-1252 as Latin-1.
  return (line) => decoder.decode(line, { stream: true }) + decoder.decode();
}

/**
 * Never fails: bytes that are not UTF-8 and have no UTF-16 mark are Latin-1. This is for formats whose content is ASCII,
 * such as PEM and stored files, and for Java's properties.
 */
export function decodeUtf8OrLatin1(bytes: Buffer): string {
  const charset = markedCharset(bytes) ?? 'utf-8';
  try {
    return new TextDecoder(charset, { fatal: charset === 'utf-8' }).decode(bytes);
  } catch {
    return bytes.toString('latin1');
  }
}

/**
 * Returns the text of a file that Odradek or Apache Kafka wrote, with LF line endings and no byte order mark. Git, an
 * editor or Kafka on Windows may have chosen otherwise, which is no damage. A missing file has the empty text.
 */
export function storedText(bytes: Buffer | null): string {
  return bytes === null ? '' : decodeUtf8OrLatin1(bytes).replaceAll('\r\n', '\n');
}

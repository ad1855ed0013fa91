/**
 * Splits standard input into lines of bytes. A byte-order mark is removed, and UTF-16 input (which `>` writes in
 * Windows PowerShell 5) is converted to UTF-8. All other bytes pass through unchanged.
 */
import { type ChunkDecoder, chunkDecoder, markedCharset } from '../../base/text/decode-text.ts';
import { UserError } from '../../base/user-error.ts';

const LINE_FEED = 10;
const CARRIAGE_RETURN = 13;
const UTF8_MARK_BYTES = 3;
/**
 * The maximum size of an input line, which bounds memory. A line holds one record, and brokers accept 1 MiB by default.
 */
const LINE_BYTES_MAX = 256 * 1024 * 1024;

/** An error in the input. The lines before it are valid and are still produced. */
export class InputError extends UserError {}

export class LineSplitter {
  private readonly lineBytesMax: number;
  /** The chunks of the current, incomplete line. */
  private pieces: Buffer[];
  private piecesBytes: number;
  private hasBegun: boolean;
  private charset = '';
  private decoder: ChunkDecoder | null;
  private lineCount: number;

  constructor(lineBytesMax: number = LINE_BYTES_MAX) {
    this.lineBytesMax = lineBytesMax;
    this.pieces = [];
    this.piecesBytes = 0;
    this.hasBegun = false;
    this.decoder = null;
    this.lineCount = 0;
  }

  /** Adds a chunk of input, and returns the lines that it completes, without their line terminators. */
  push(chunk: Buffer): Buffer[] {
    if (this.hasBegun) return this.split(this.decode(chunk));
    const start = this.pieces.length === 0 ? chunk : Buffer.concat([...this.pieces, chunk]);
    this.pieces = [start];
    // Wait for enough bytes to detect a byte-order mark, which may be split across chunks.
    return start.length < UTF8_MARK_BYTES && !start.includes(LINE_FEED) ? [] : this.begin();
  }

  /** Ends the input, and returns the remaining lines, including a last line that has no terminator. */
  end(): Buffer[] {
    const lines = this.hasBegun ? [] : this.begin();
    if (this.decoder !== null) lines.push(...this.split(this.decode(null)));
    if (this.piecesBytes > 0) lines.push(this.takeLine(Buffer.alloc(0)));
    return lines;
  }

  private begin(): Buffer[] {
    const start = Buffer.concat(this.pieces);
    this.pieces = [];
    this.hasBegun = true;
    const charset = markedCharset(start);
    if (charset === 'utf-8') return this.split(start.subarray(UTF8_MARK_BYTES));
    if (charset === null) return this.split(start);
    this.charset = charset.toUpperCase();
    this.decoder = chunkDecoder(charset);
    return this.split(this.decode(start));
  }

  /** Converts a UTF-16 chunk to UTF-8, and returns other input unchanged. A null chunk flushes the decoder. */
  private decode(chunk: Buffer | null): Buffer {
    if (this.decoder === null) return chunk!;
    try {
      return Buffer.from(this.decoder(chunk));
    } catch {
      throw new InputError(
        `the input has a ${this.charset} byte-order mark but is invalid after line ` +
          `${this.lineCount}: use --file for binary data`,
      );
    }
  }

  private split(bytes: Buffer): Buffer[] {
    const lines: Buffer[] = [];
    let start = 0;
    for (let end = bytes.indexOf(LINE_FEED); end >= 0; end = bytes.indexOf(LINE_FEED, start)) {
      lines.push(this.takeLine(bytes.subarray(start, end)));
      start = end + 1;
    }
    if (start < bytes.length) this.pieces.push(bytes.subarray(start));
    this.piecesBytes += bytes.length - start;
    if (this.piecesBytes > this.lineBytesMax) {
      const sizeMib = this.lineBytesMax / 1024 / 1024;
      throw new InputError(`line ${this.lineCount + 1} is longer than ${sizeMib} MiB`);
    }
    return lines;
  }

  private takeLine(last: Buffer): Buffer {
    const line = this.pieces.length === 0 ? last : Buffer.concat([...this.pieces, last]);
    this.pieces = [];
    this.piecesBytes = 0;
    this.lineCount++;
    return line.at(-1) === CARRIAGE_RETURN ? line.subarray(0, -1) : line;
  }
}

/** Splits JSON input at carriage returns, which old files use as line ends. JSON strings cannot contain a raw one. */
export function splitAtCarriageReturns(line: Buffer): Buffer[] {
  if (!line.includes(CARRIAGE_RETURN)) return [line];
  return line
    .toString('latin1')
    .split('\r')
    .map((part) => Buffer.from(part, 'latin1'));
}

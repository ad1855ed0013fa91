/** Checks that a stream is text that can be a CSV file. It fails at the first sign of a wrong or endless input. */
import {
  type ChunkDecoder,
  InvalidTextError,
  markedCharset,
  standardCharset,
  textChecker,
} from '../base/text/decode-text.ts';
import { UserError } from '../base/user-error.ts';

/** The maximum size of a row. It bounds memory when a quote is never closed. */
export const ROW_BYTES_MAX: number = 16 * 1024 * 1024;
/** The first bytes of .xlsx and .ods files, and of .xls files. */
const WORKBOOK_MARKS = ['PK\x03\x04', '\xd0\xcf\x11\xe0'];
const HEAD_BYTES = 8;

export class TextCheck {
  private charset: string;
  private isMarked = false;
  private head: Buffer = Buffer.alloc(0);
  /** Null until the head is complete. */
  private decode: ChunkDecoder | null = null;
  private lineChars = 0;

  /** `wanted` is the value of `--charset`. A byte-order mark overrides it. */
  constructor(wanted: string = 'utf-8') {
    const charset = standardCharset(wanted);
    if (charset === null) {
      throw new UserError(
        `unknown --charset ${wanted}: expected a name such as windows-1250, shift_jis or utf-16le`,
      );
    }
    this.charset = charset;
  }

  add(bytes: Buffer): void {
    if (this.decode !== null) this.check(bytes);
    else {
      this.head = Buffer.concat([this.head, bytes]);
      if (this.head.length >= HEAD_BYTES) this.begin();
    }
  }

  /** Ends the stream, and returns its charset. */
  end(): string {
    if (this.decode === null) this.begin();
    this.check(null);
    return this.charset;
  }

  private begin(): void {
    const { head } = this;
    if (WORKBOOK_MARKS.includes(head.toString('latin1', 0, 4)))
      throw new UserError('the file is a workbook or an archive: save the sheet as CSV');
    this.isMarked = markedCharset(head) !== null;
    this.charset = markedCharset(head) ?? this.charset;
    if (!this.charset.startsWith('utf-16') && head.subarray(0, HEAD_BYTES).includes(0)) {
      throw new UserError(
        'the file is binary, or UTF-16 without a byte-order mark: save it as UTF-8, or use --charset utf-16le',
      );
    }
    this.decode = textChecker(this.charset);
    this.check(head);
  }

  private check(bytes: Buffer | null): void {
    let text: string;
    try {
      text = this.decode!(bytes);
    } catch (error) {
      if (!(error instanceof InvalidTextError) || this.isMarked) throw error;
      throw new UserError(
        `${error.problem}: save the file as UTF-8, or name its encoding with --charset, ` +
          'such as windows-1252 for Western Europe or windows-1250 for Central Europe',
      );
    }
    const lastBreak = Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r'));
    this.lineChars = (lastBreak < 0 ? this.lineChars : 0) + text.length - 1 - lastBreak;
    if (this.lineChars > ROW_BYTES_MAX) throw new UserError('a row exceeds the limit of 16 MiB');
  }
}

/** Keeps the end of the output of a run that the user does not see, for the report of a failure. */
import { stripVTControlCharacters } from 'node:util';

const BYTES_MAX = 16 * 1024;
const LINES_MAX = 40;

export class OutputTail {
  private bytes: Buffer = Buffer.alloc(0);

  readonly write = (chunk: Buffer): void => {
    this.bytes = Buffer.concat([this.bytes, chunk]).subarray(-BYTES_MAX);
  };

  /** Returns the last lines that are not blank, without colours. */
  lines(): string[] {
    return stripVTControlCharacters(this.bytes.toString())
      .split(/[\r\n]+/)
      .filter((line) => line.trim() !== '')
      .slice(-LINES_MAX)
      .map((line) => line.replaceAll('\t', '  ').trimEnd());
  }
}

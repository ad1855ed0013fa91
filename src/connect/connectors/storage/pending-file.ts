/** A file from its first record until its upload. Its bytes depend only on its records, whether or not they were spilled. */
import type { Data, Schema } from '../../data/data.ts';
import type { SinkRecord } from '../../data/record.ts';
import type { FileEncoder } from './file-format.ts';
import { type SpillArea, SpillBuffer } from './spill-buffer.ts';

export class PendingFile {
  /** The directory below `topics.dir`. */
  readonly directory: string;
  readonly schema: Schema | null;
  readonly firstOffset: number;
  /** The timestamp of the first record. It tells that record from another one at the same offset. */
  readonly firstTimestamp: number | null;
  lastOffset: number;
  /** The bytes of the file that have not been uploaded. */
  readonly output: SpillBuffer;
  readonly #encoder: FileEncoder;
  /** The encoded records of the next block. */
  readonly #records: SpillBuffer;
  #recordCount = 0;
  #hasEnded = false;

  constructor(
    directory: string,
    schema: Schema | null,
    { origin, timestamp }: SinkRecord,
    encoder: FileEncoder,
    area: SpillArea,
  ) {
    this.directory = directory;
    this.schema = schema;
    this.firstOffset = origin.offset;
    this.firstTimestamp = timestamp;
    this.lastOffset = origin.offset;
    this.output = new SpillBuffer(area);
    this.#encoder = encoder;
    this.#records = new SpillBuffer(area);
  }

  /** Whether `endBlock` must be called before the next record. */
  get hasFullBlock(): boolean {
    return this.#records.sizeBytes >= this.#encoder.blockBytes;
  }

  /** Throws `DataError` for a record that the format cannot hold, and then leaves the file unchanged. */
  write(data: Data): void {
    this.#records.append(this.#encoder.record(data));
    this.#recordCount++;
  }

  async endBlock(): Promise<void> {
    if (this.#recordCount === 0) return;
    this.output.append(this.#encoder.block(await this.#records.read(), this.#recordCount));
    this.#records.clear();
    this.#recordCount = 0;
  }

  /** Completes `output`. A repeated call does nothing. */
  async end(): Promise<void> {
    if (this.#hasEnded) return;
    await this.endBlock();
    if (this.#encoder.footer !== undefined) this.output.append(this.#encoder.footer());
    this.#hasEnded = true;
  }

  discard(): void {
    this.#records.clear();
    this.output.clear();
  }
}

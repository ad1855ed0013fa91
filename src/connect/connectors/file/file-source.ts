/** `FileStreamSourceConnector`: writes each line of a growing file, or of standard input, to a topic. */

import { crc32c } from '../../../base/crc32c.ts';
import type { BrokerLogger } from '../../../base/logger.ts';
import { markedCharset, standardCharset } from '../../../base/text/decode-text.ts';
import { type ConfigOf, defineConfig, nonEmpty, rangeReason, setting } from '../../data/config.ts';
import { NULL_DATA } from '../../data/data.ts';
import { ConnectError } from '../../data/errors.ts';
import { KAFKA_PLUGIN_VERSIONS, type SourcePlugin, type SourceTask } from '../../data/plugin.ts';
import type { Flat, Header, Position, SourceRecord } from '../../data/record.ts';
import { primitiveSchema } from '../../data/schemas.ts';
import { FileInput, type LineInput, StandardInput } from './line-input.ts';
import { type Line, LineSplitter } from './line-splitter.ts';

const definition = defineConfig({
  file: setting.string({
    default: null,
    importance: 'HIGH',
    doc: 'The file to read. Default: standard input.',
  }),
  topic: setting.string({ check: nonEmpty, importance: 'HIGH', doc: 'The topic to write to.' }),
  'batch.size': setting.int({
    default: 2000,
    check: (size) => rangeReason(size, 1),
    importance: 'LOW',
    doc: 'The maximum number of lines in one poll.',
  }),
  charset: setting.string({
    default: 'UTF-8',
    check: (name) =>
      standardCharset(name) === null
        ? 'Expected a charset such as UTF-8 or windows-1252'
        : undefined,
    importance: 'LOW',
    doc: 'The encoding of a file that has no byte order mark.',
  }),
  'behavior.on.invalid.bytes': setting.choice(['fail', 'replace'], {
    default: 'fail',
    importance: 'LOW',
    doc: 'Whether bytes that are not valid in the charset fail the task, or are replaced by U+FFFD.',
  }),
});
type Config = ConfigOf<typeof definition>;

const STRING_SCHEMA = primitiveSchema('string');
const NO_HEADERS: readonly Header[] = [];
const CHUNK_BYTES = 256 * 1024;
/** An offset has the checksum of this many bytes before its position, which shows whether the file still has them. */
const CHECKED_BYTES = 128;
const MARK_BYTES_MAX = 3;
const NO_BYTES = Buffer.alloc(0);

const plugin: SourcePlugin<Config> = {
  kind: 'source',
  className: 'org.apache.kafka.connect.file.FileStreamSourceConnector',
  taskClassName: 'org.apache.kafka.connect.file.FileStreamSourceTask',
  ...KAFKA_PLUGIN_VERSIONS,
  config: definition,
  files: ({ file }) => (file ? [{ key: 'file', path: file }] : []),
  exactlyOnce: ({ file }) => Boolean(file),
  async alterOffsets({ file }, positions) {
    if (!file)
      throw new ConnectError(
        'Offsets cannot be modified for a connector that reads standard input',
      );
    for (const position of positions) checkPosition(position);
  },
  async create(config, context) {
    const partition = { filename: config.file || null };
    const offset = config.file ? await context.offset(partition) : null;
    // The offset of a named pipe has no position.
    if (offset?.['position'] !== null) checkPosition({ partition, offset });
    const input = config.file ? new FileInput(config.file, context.log) : new StandardInput();
    return new FileSourceTask(config, input, { partition, offset }, context.log);
  },
};

export const fileSource: SourcePlugin = plugin;

function checkPosition({ partition, offset }: Position): void {
  // A tombstone is always allowed, so that a malformed entry can be removed.
  if (offset === null) return;
  if (!('filename' in partition))
    throw new ConnectError("Partition objects should contain the key 'filename'");
  const { position } = offset;
  if (position === undefined) {
    throw new ConnectError("Offset objects should either be null or contain the key 'position'");
  }
  const subject = "The value for the 'position' key in the offset";
  if (typeof position !== 'bigint' && !Number.isInteger(position)) {
    throw new ConnectError(`${subject} is expected to be a Long value`);
  }
  if (Number(position) < 0) throw new ConnectError(`${subject} should be a non-negative value`);
}

class FileSourceTask implements SourceTask {
  private readonly config: Config;
  private readonly input: LineInput;
  private readonly partition: Flat;
  private readonly log: BrokerLogger;
  /** Null until the input's first bytes have shown its encoding. */
  private lines: LineSplitter | null = null;
  private readPosition: number;
  /** The bytes of a file that end at `readPosition`: the last chunk, and some bytes before it. */
  private recent: Buffer = NO_BYTES;
  /** The checksum of the stored offset. Java's offsets have none. */
  private readonly storedChecksum: Flat[string];

  constructor(
    config: Config,
    input: LineInput,
    { partition, offset }: Position,
    log: BrokerLogger,
  ) {
    this.config = config;
    this.input = input;
    this.partition = partition;
    this.log = log;
    this.readPosition = Number(offset?.['position'] ?? 0);
    this.storedChecksum = offset?.['checksum'] ?? null;
  }

  async poll(): Promise<SourceRecord[]> {
    this.lines ??= await this.newSplitter();
    if (this.lines === null) return this.atEnd();
    if (!(await this.matchesStoredOffset())) return this.onOtherContent();
    let records = this.takeLines(this.lines);
    while (records.length === 0) {
      // Read the last bytes again, because a file can be truncated and grow past the position between two reads.
      const known = this.recent.subarray(-2 * CHECKED_BYTES);
      const bytes = await this.input.read(
        this.readPosition - known.length,
        known.length + CHUNK_BYTES,
      );
      const chunk = bytes.subarray(known.length);
      if (chunk.length === 0) return this.atEnd();
      if (!known.equals(bytes.subarray(0, known.length))) return this.onOtherContent();
      if (this.input.isSeekable) this.recent = bytes;
      this.readPosition += chunk.length;
      this.lines.push(chunk);
      records = this.takeLines(this.lines);
    }
    return records;
  }

  close(): Promise<void> {
    return this.input.close();
  }

  private async atEnd(): Promise<SourceRecord[]> {
    return (await this.input.startsOver(this.readPosition)) ? this.startOver() : [];
  }

  private onOtherContent(): SourceRecord[] {
    this.log.warn(
      `${this.config.file} has other content before the offset ${this.readPosition}: reading it from the start`,
    );
    return this.startOver();
  }

  /** Loads the bytes before the stored position once. `atEnd` deals with a file that is too short. */
  private async matchesStoredOffset(): Promise<boolean> {
    const { readPosition, storedChecksum } = this;
    if (readPosition === 0 || this.recent.length > 0 || !this.input.isSeekable) return true;
    const sizeBytes = Math.min(readPosition, CHECKED_BYTES);
    const bytes = await this.input.read(readPosition - sizeBytes, sizeBytes);
    if (bytes.length < sizeBytes) return true;
    this.recent = bytes;
    // An operator who edits the position leaves the checksum of the former one.
    const isChecked = String(storedChecksum).startsWith(`${readPosition}:`);
    return !isChecked || storedChecksum === this.checksumAt(readPosition);
  }

  private checksumAt(position: number): string {
    const end = this.recent.length - Math.max(0, this.readPosition - position);
    return `${position}:${crc32c(this.recent, Math.max(0, end - CHECKED_BYTES), end)}`;
  }

  private startOver(): SourceRecord[] {
    // The content that has ended cannot complete its last line any more.
    const records = this.lines?.end() ? this.takeLines(this.lines) : [];
    [this.lines, this.readPosition, this.recent] = [null, 0, NO_BYTES];
    const position = { partition: this.partition, offset: { position: 0 } };
    return records.map((record) => ({ ...record, position }));
  }

  private async newSplitter(): Promise<LineSplitter | null> {
    const head = await this.input.read(0, MARK_BYTES_MAX);
    if (!this.input.isSeekable) this.readPosition = 0;
    const mayBeginMark = head.length < MARK_BYTES_MAX && head.every((byte) => byte >= 0x80);
    if (mayBeginMark) return null;
    const charset = markedCharset(head) ?? standardCharset(this.config.charset)!;
    const replacesInvalid = this.config['behavior.on.invalid.bytes'] === 'replace';
    return new LineSplitter(charset, this.readPosition, replacesInvalid);
  }

  private takeLines(lines: LineSplitter): SourceRecord[] {
    const { topic, 'batch.size': batchSize } = this.config;
    const records: SourceRecord[] = [];
    while (records.length < batchSize) {
      let line: Line | null = null;
      try {
        line = lines.next();
      } catch (error) {
        // The lines before an invalid one are delivered. The next poll meets it again.
        if (records.length === 0) throw error;
      }
      if (line === null) break;
      records.push({
        topic,
        partition: null,
        timestamp: null,
        key: NULL_DATA,
        value: { schema: STRING_SCHEMA, value: line.text },
        headers: NO_HEADERS,
        position: {
          partition: this.partition,
          offset: this.input.isSeekable
            ? { position: line.endPosition, checksum: this.checksumAt(line.endPosition) }
            : { position: null },
        },
      });
    }
    return records;
  }
}

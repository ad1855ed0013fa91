/** `FileStreamSourceConnector`: writes each line of a growing file, or of standard input, to a topic. */
import { type ConfigOf, defineConfig, nonEmpty, rangeReason, setting } from '../../data/config.ts';
import { NULL_DATA } from '../../data/data.ts';
import { ConnectError } from '../../data/errors.ts';
import { CONNECT_VERSION, type SourcePlugin, type SourceTask } from '../../data/plugin.ts';
import type { Flat, Header, Position, SourceRecord } from '../../data/record.ts';
import { primitiveSchema } from '../../data/schemas.ts';
import { FileInput, type LineInput, StandardInput } from './line-input.ts';
import { detectEncoding, LineSplitter } from './line-splitter.ts';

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
});
type Config = ConfigOf<typeof definition>;

const STRING_SCHEMA = primitiveSchema('string');
const NO_HEADERS: readonly Header[] = [];
const CHUNK_BYTES = 256 * 1024;

const plugin: SourcePlugin<Config> = {
  kind: 'source',
  className: 'org.apache.kafka.connect.file.FileStreamSourceConnector',
  taskClassName: 'org.apache.kafka.connect.file.FileStreamSourceTask',
  version: CONNECT_VERSION,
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
    return new FileSourceTask(config, input, partition, Number(offset?.['position'] ?? 0));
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
  /** Null until the input's first bytes have shown its encoding. */
  private lines: LineSplitter | null = null;
  private readPosition: number;

  constructor(config: Config, input: LineInput, partition: Flat, position: number) {
    this.config = config;
    this.input = input;
    this.partition = partition;
    this.readPosition = position;
  }

  async poll(): Promise<SourceRecord[]> {
    this.lines ??= await this.newSplitter();
    if (this.lines === null) return this.atEnd();
    let records = this.takeLines(this.lines);
    while (records.length === 0) {
      const chunk = await this.input.read(this.readPosition, CHUNK_BYTES);
      if (chunk.length === 0) return this.atEnd();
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
    if (!(await this.input.startsOver(this.readPosition))) return [];
    // The content that has ended cannot complete its last line any more.
    const records = this.lines?.end() ? this.takeLines(this.lines) : [];
    [this.lines, this.readPosition] = [null, 0];
    const position = { partition: this.partition, offset: { position: 0 } };
    return records.map((record) => ({ ...record, position }));
  }

  private async newSplitter(): Promise<LineSplitter | null> {
    const head = await this.input.read(0, 2);
    if (!this.input.isSeekable) this.readPosition = 0;
    const mayBeginMark = head.length === 0 || (head.length === 1 && head[0]! >= 0xfe);
    return mayBeginMark ? null : new LineSplitter(detectEncoding(head), this.readPosition);
  }

  private takeLines(lines: LineSplitter): SourceRecord[] {
    const { topic, 'batch.size': batchSize } = this.config;
    const records: SourceRecord[] = [];
    while (records.length < batchSize) {
      const line = lines.next();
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
          offset: { position: this.input.isSeekable ? line.endPosition : null },
        },
      });
    }
    return records;
  }
}

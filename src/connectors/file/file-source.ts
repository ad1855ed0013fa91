/** `FileStreamSourceConnector`: writes each line of a growing file, or of standard input, to a topic. */
import { read } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { promisify } from 'node:util';
import { type ConfigOf, defineConfig, nonEmpty, setting } from '../../core/connect-data/config.ts';
import { NULL_DATA } from '../../core/connect-data/data.ts';
import { ConnectError, DataError } from '../../core/connect-data/errors.ts';
import {
  CONNECT_VERSION,
  type SourceContext,
  type SourcePlugin,
  type SourceTask,
} from '../../core/connect-data/plugin.ts';
import type { Flat, Header, Position, SourceRecord } from '../../core/connect-data/record.ts';
import { primitiveSchema } from '../../core/connect-data/schemas.ts';
import { LineSplitter } from './line-splitter.ts';

const definition = defineConfig({
  file: setting.string({
    default: null,
    importance: 'HIGH',
    doc: 'The file to read. Default: standard input.',
  }),
  topic: setting.string({ check: nonEmpty, importance: 'HIGH', doc: 'The topic to write to.' }),
  'batch.size': setting.int({
    default: 2000,
    check: (size) => (size < 1 ? 'Value must be at least 1' : undefined),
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
    checkPosition({ partition, offset });
    return new FileSourceTask(config, context, partition, Number(offset?.['position'] ?? 0));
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
  private readonly context: SourceContext;
  private readonly partition: Flat;
  private readonly lines: LineSplitter;
  private readonly chunk: Buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  private file: FileHandle | null = null;
  private readPosition: number;
  private hasWarned = false;

  constructor(config: Config, context: SourceContext, partition: Flat, position: number) {
    this.config = config;
    this.context = context;
    this.partition = partition;
    this.lines = new LineSplitter(position);
    this.readPosition = position;
  }

  async poll(): Promise<SourceRecord[]> {
    let records = this.takeLines();
    while (records.length === 0) {
      const length = await this.read();
      if (length === 0) break;
      this.checkEncoding(length);
      this.readPosition += length;
      this.lines.push(Buffer.from(this.chunk.subarray(0, length)));
      records = this.takeLines();
    }
    return records;
  }

  async close(): Promise<void> {
    await this.file?.close();
  }

  private takeLines(): SourceRecord[] {
    const { topic, file, 'batch.size': batchSize } = this.config;
    const records: SourceRecord[] = [];
    while (records.length < batchSize) {
      const line = this.lines.next();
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
          offset: { position: file ? line.endPosition : null },
        },
      });
    }
    return records;
  }

  /** Reads into `chunk`, and returns the number of bytes: 0 at the current end, and while the file does not exist. */
  private async read(): Promise<number> {
    const path = this.config.file;
    try {
      if (!path) return (await promisify(read)(0, this.chunk, 0, CHUNK_BYTES, null)).bytesRead;
      this.file ??= await open(path, 'r');
      return (await this.file.read(this.chunk, 0, CHUNK_BYTES, this.readPosition)).bytesRead;
    } catch (cause) {
      const { code, message } = cause as NodeJS.ErrnoException;
      if (code === 'EAGAIN') return 0;
      if (code !== 'ENOENT')
        throw new ConnectError(`cannot read ${path || 'standard input'}: ${message}`, { cause });
      if (!this.hasWarned)
        this.context.log.warn(`${path} does not exist: waiting for it to be created`);
      this.hasWarned = true;
      return 0;
    }
  }

  private checkEncoding(length: number): void {
    if (
      this.readPosition > 0 ||
      length < 2 ||
      ![0xfffe, 0xfeff].includes(this.chunk.readUInt16BE())
    )
      return;
    throw new DataError(`${this.config.file || 'standard input'} is UTF-16: convert it to UTF-8`);
  }
}

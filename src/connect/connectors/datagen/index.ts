/** A source of random records, with the class name and settings of Confluent's Datagen connector. */
import { randomInt } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import { Prng } from '../../../base/prng.ts';
import { decodeText } from '../../../base/text/decode-text.ts';
import { sleep } from '../../../platform/timers.ts';
import { type ConfigOf, defineConfig, nonEmpty, setting } from '../../data/config.ts';
import { type Data, fieldIndex, type Struct } from '../../data/data.ts';
import { ConnectConfigError } from '../../data/errors.ts';
import type { Plugin, SourceContext, SourcePlugin, SourceTask } from '../../data/plugin.ts';
import type { Flat, Header, SourceRecord } from '../../data/record.ts';
import { primitiveSchema } from '../../data/schemas.ts';
import { compileGenerator, type Generator } from './generator.ts';
import { QUICKSTARTS } from './quickstarts.ts';

const definition = defineConfig(
  {
    'kafka.topic': setting.string({
      check: nonEmpty,
      importance: 'HIGH',
      doc: 'The topic to write to.',
    }),
    'max.interval': setting.long({
      default: 500,
      doc: 'The longest random pause before a record, in ms. 0: no pause.',
    }),
    iterations: setting.int({
      default: -1,
      doc: 'The number of records that each task writes. Below 1: no limit.',
    }),
    'schema.string': setting.string({ default: '', doc: 'An Avro schema with arg.properties.' }),
    'schema.filename': setting.string({
      default: '',
      doc: 'A file with an Avro schema with arg.properties.',
    }),
    'schema.keyfield': setting.string({ default: '', doc: 'The field that becomes the key.' }),
    quickstart: setting.string({
      default: '',
      doc: 'A built-in schema.',
      recommended: Object.keys(QUICKSTARTS),
    }),
    'random.seed': setting.long({ default: null, doc: 'Makes the records the same in every run.' }),
  },
  { foreign: ['format', 'maxInterval', 'topics', 'task.class', 'producer.interceptor.classes'] },
);
type Config = ConfigOf<typeof definition>;

type RecordGenerator = Generator & { readonly keyOf: (value: Struct) => Data };

const SCHEMA_SETTINGS = ['quickstart', 'schema.string', 'schema.filename'] as const;
const NO_KEY: Data = { schema: primitiveSchema('string', { optional: true }), value: null };
const INT64 = primitiveSchema('int64');
/** The limits of one poll if there is no pause between records. */
const BATCH_RECORDS = 500;
const BATCH_BYTES = 4 << 20;
const SCHEMA_BYTES_MAX = 16 << 20;

const datagen: SourcePlugin<Config> = {
  kind: 'source',
  className: 'io.confluent.kafka.connect.datagen.DatagenConnector',
  taskClassName: 'io.confluent.kafka.connect.datagen.DatagenTask',
  // Stored connectors may pin this in `connector.plugin.version`, so it does not follow Odradek's version.
  version: '0.1.0',
  config: definition,
  files: ({ 'schema.filename': path }) => (path ? [{ key: 'schema.filename', path }] : []),
  exactlyOnce: () => true,
  validate: (config) =>
    openGenerator(config).then(
      () => [],
      ({ key, message }: ConnectConfigError) => [{ key: key ?? 'quickstart', message }],
    ),
  taskConfigs: async (_config, count) =>
    Array.from({ length: count }, (_, id) => ({ 'task.id': id })),
  async create(config, context) {
    const partition = { 'task.id': context.taskId };
    return new DatagenTask(
      config,
      context,
      await openGenerator(config),
      partition,
      await context.offset(partition),
    );
  },
};

const plugins: readonly Plugin[] = [datagen];
export default plugins;

async function openGenerator(config: Config): Promise<RecordGenerator> {
  const [key, other] = SCHEMA_SETTINGS.filter((name) => config[name] !== '');
  if (key === undefined || other !== undefined) {
    throw new ConnectConfigError(
      `Set exactly one of ${SCHEMA_SETTINGS.join(', ')}`,
      other ?? 'quickstart',
    );
  }
  const name = config.quickstart.toLowerCase();
  const quickstart = Object.hasOwn(QUICKSTARTS, name) ? QUICKSTARTS[name] : undefined;
  if (key === 'quickstart' && quickstart === undefined) {
    const known = Object.keys(QUICKSTARTS).join(', ');
    throw new ConnectConfigError(
      `Odradek has no quickstart ${name}. Use one of ${known}, or set schema.filename`,
      key,
    );
  }
  let generator: Generator;
  try {
    const text = key === 'schema.filename' ? await readSchemaFile(config[key]) : config[key];
    generator = compileGenerator(
      quickstart === undefined ? text : JSON.stringify(quickstart.schema),
    );
  } catch (error) {
    throw new ConnectConfigError(`Invalid schema: ${(error as Error).message}`, key);
  }
  const { schema } = generator;
  if (schema.type !== 'struct' || schema.optional)
    throw new ConnectConfigError('The schema must be a record', key);
  const keyField = config['schema.keyfield'] || quickstart?.keyField;
  if (keyField === undefined) return { ...generator, keyOf: () => NO_KEY };
  const index = fieldIndex(schema, keyField);
  if (index < 0)
    throw new ConnectConfigError(`The schema has no field ${keyField}`, 'schema.keyfield');
  return {
    ...generator,
    keyOf: (value) => ({ schema: schema.fields[index]!.schema, value: value.at(index) }),
  };
}

/** A named pipe would block a thread of libuv's pool, and a device may never end. */
async function readSchemaFile(path: string): Promise<string> {
  const stats = await stat(path);
  if (!stats.isFile() || stats.size > SCHEMA_BYTES_MAX)
    throw new Error(`${path} is not a regular file of at most 16 MiB`);
  return decodeText(await readFile(path));
}

/** Each record's offset holds the seed of the next record, so a restarted task continues the same sequence. */
class DatagenTask implements SourceTask {
  private readonly config: Config;
  private readonly context: SourceContext;
  private readonly generator: RecordGenerator;
  private readonly partition: Flat;
  /** How often the task has been started before. */
  private readonly generation: number;
  private iteration: number;
  private seed: number;

  constructor(
    config: Config,
    context: SourceContext,
    generator: RecordGenerator,
    partition: Flat,
    offset: Flat | null,
  ) {
    this.config = config;
    this.context = context;
    this.generator = generator;
    this.partition = partition;
    this.generation = Number(offset?.['task.generation'] ?? 0);
    this.iteration = Number(offset?.['current.iteration'] ?? 0);
    const firstSeed =
      new Prng(config['random.seed'] ?? randomInt(2 ** 32)).uint32() + context.taskId;
    this.seed = Number(offset?.['random.seed'] ?? firstSeed) >>> 0;
  }

  async poll(): Promise<SourceRecord[]> {
    const { iterations, 'max.interval': intervalMs } = this.config;
    const left = iterations > 0 ? iterations - this.iteration : Infinity;
    if (left <= 0) return [];
    if (intervalMs <= 0) {
      const length = Math.min(
        left,
        BATCH_RECORDS,
        Math.ceil(BATCH_BYTES / this.generator.bytesMax),
      );
      return Array.from({ length }, () => this.next());
    }
    await sleep(Math.random() * intervalMs, this.context.signal);
    this.context.signal.throwIfAborted();
    return [this.next()];
  }

  async close(): Promise<void> {}

  private next(): SourceRecord {
    const { generator, generation, iteration, partition } = this;
    const random = new Prng(this.seed);
    const value = generator.generate(random, iteration) as Struct;
    // Mix in the iteration, so that a repeated 32-bit seed cannot start a cycle.
    this.seed = (random.uint32() + iteration) >>> 0;
    if (++this.iteration === this.config.iterations)
      this.context.log.info(`generated all ${this.iteration} records`);
    const header = (name: string, count: number): Header => [
      name,
      { schema: INT64, value: BigInt(count) },
    ];
    return {
      topic: this.config['kafka.topic'],
      partition: null,
      timestamp: null,
      key: generator.keyOf(value),
      value: { schema: generator.schema, value },
      headers: [
        header('task.generation', generation),
        header('task.id', this.context.taskId),
        header('current.iteration', iteration),
      ],
      position: {
        partition,
        offset: {
          'task.generation': generation + 1,
          'current.iteration': this.iteration,
          'random.seed': this.seed,
        },
      },
    };
  }
}

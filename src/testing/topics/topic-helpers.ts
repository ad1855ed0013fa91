/** Creates topics, and writes and reads their records. The JavaScript API and the HTTP API share these operations. */

import { plural } from '../../base/text/plural.ts';
import type { Client } from '../../client/client.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { SCHEMAS_TOPIC_NAME } from '../../schema/core/registry/registry-record.ts';
import { framedPart, type RecordPart } from '../../schema/core/schema-id.ts';
import { checkOptions, type OptionTypes } from '../../start/option-validation.ts';
import type { Deadline } from '../deadline.ts';
import type { GroupInspector } from '../groups/group-inspector.ts';
import { type AwaitChange, SEED_TIMEOUT_MS, withinTimeout } from '../wait.ts';
import { checkSchemaIds, type OwnRecords, PlainRecordError } from './plain-records.ts';
import { type ReadResult, readRecords } from './read-records.ts';
import type { NewRecord, ReadOptions } from './record-types.ts';
import { checkRecord, type ReadRecord } from './records.ts';
import type { RegistryAddress, RegistryRecords, SchemaSettings } from './registry-records.ts';
import { retainSeed } from './seed-retention.ts';
import type { TestSchema, TestTopic } from './topic-types.ts';
import {
  createTopics,
  produceInto,
  produceRecords,
  type RoundRobinState,
  type WriteOptions,
} from './topics.ts';

/** What the helpers remember between calls. */
export class TopicState {
  readonly turns: RoundRobinState = new Map();
  /** The topics that were created with a schema. Their records are encoded and decoded by default. */
  readonly withSchema: Map<string, SchemaSettings> = new Map();
  readonly own: OwnRecords = new Map();
  /** The schemas that earlier calls have loaded. `key` changes with the registry's content and with the caller. */
  schemas: { readonly key: string; readonly loaded: RegistryRecords } | null = null;
}

export type SeedContext = {
  readonly client: Client;
  readonly state: TopicState;
  /** The built-in schema registry, or null if it is not running. */
  readonly registry: RegistryAddress | null;
  /** Returns the broker's time. */
  readonly wallMs: () => number;
};

export type TopicContext = SeedContext & { readonly awaitChange: AwaitChange };

const TOPIC_TYPES: OptionTypes<TestTopic> = {
  partitions: 'number',
  config: 'object',
  records: 'any',
  keySchema: 'object',
  valueSchema: 'object',
  replicationFactor: 'number',
};
const SCHEMA_TYPES: OptionTypes<TestSchema> = {
  type: ['AVRO', 'JSON', 'PROTOBUF'],
  schema: 'any',
  references: 'any',
  message: 'string',
  view: ['natural', 'branches'],
};

/**
 * Creates topics, registers their schemas and produces their initial records. The records are validated before a topic
 * is created, so that a corrected retry does not fail because the topic exists.
 *
 * Callers can turn `isIdempotent` off, because obtaining the first producer id takes longer than producing the records.
 */
export async function seed(
  context: SeedContext,
  topics: Readonly<Record<string, TestTopic>>,
  isIdempotent: boolean,
  timeoutMs: number = SEED_TIMEOUT_MS,
): Promise<void> {
  const { client, state } = context;
  const entries = Object.entries(topics);
  if (entries.length === 0) return;
  for (const [name, topic] of entries) checkTopic(name, topic);
  const wanted = `${plural(entries.length, 'topic')} ${Object.keys(topics).join(', ')}`;
  await withinTimeout(`${wanted} to be created`, timeoutMs, async (deadline) => {
    const recordsByTopic = new Map<string, readonly NewRecord[]>();
    for (const [name, topic] of entries) {
      recordsByTopic.set(name, await prepareRecords(context, name, topic));
    }
    for (const created of await createTopics(client, topics, deadline)) {
      const name = created.name!;
      const settings = schemaSettingsOf(topics[name]!);
      if (settings === null) state.withSchema.delete(name);
      else state.withSchema.set(name, settings);
      const records = recordsByTopic.get(name)!;
      if (records.length === 0) continue;
      const writing = writeOptions(context, deadline);
      const warning = await retainSeed(client, { name, records, isCreated: true }, writing.wallMs);
      if (warning !== null) process.emitWarning(warning, 'OdradekWarning');
      await produceInto(client, created, records, writing, { isIdempotent });
    }
  });
}

/** Produces records, creating the topic if needed, and resolves when all are acknowledged. */
export function produce(
  context: TopicContext,
  topic: string,
  records: readonly NewRecord[],
  schema: boolean | undefined,
  timeoutMs: number,
): Promise<void> {
  const { client, state } = context;
  return withinTimeout('records to be acknowledged', timeoutMs, async (deadline) => {
    const settings = state.withSchema.get(topic);
    const registry = (schema ?? settings !== undefined) ? await currentSchemas(context) : null;
    const encoded = await registry?.encode(topic, records, settings ?? {}, schema === true);
    await produceRecords(client, topic, encoded ?? records, writeOptions(context, deadline));
  });
}

function writeOptions({ state, registry, wallMs }: SeedContext, deadline: Deadline): WriteOptions {
  const own = registry === null ? undefined : state.own;
  return { turns: state.turns, wallMs: wallMs(), deadline, own };
}

export type ReadRequest = ReadOptions & {
  readonly timeoutMs: number;
  /** Whether the caller decodes the values itself. Default: true if `decode` is set. */
  readonly rawValues?: boolean;
};

/** Reads a topic. Throws a `RangeError` if the keys and values exceed `bytesMax`. */
export async function read(
  context: TopicContext,
  topic: string,
  options: ReadRequest,
  findProducers: GroupInspector['producers'],
  bytesMax: number = Infinity,
): Promise<ReadResult> {
  const { view, rawValues = options.decode !== undefined } = options;
  const settings = context.state.withSchema.get(topic);
  const usesSchema = options.schema ?? (settings ?? view) !== undefined;
  const registry = usesSchema ? await currentSchemas(context) : null;
  const decode = async (records: readonly FetchedRecord[]): Promise<ReadRecord[]> => {
    if (usesSchema && !rawValues)
      checkSchemaIds(records, context.state.own.get(topic), (it) => partsWithSchema(it, settings));
    const decoded: ReadRecord[] = [];
    for (const stored of records) {
      const key = registry && framedPart(stored, 'key');
      const value = rawValues ? null : registry && framedPart(stored, 'value');
      decoded.push({
        stored,
        key: key && (await registry!.decode(stored, 'key', key, view ?? settings?.key?.view)),
        value:
          value && (await registry!.decode(stored, 'value', value, view ?? settings?.value?.view)),
      });
    }
    return decoded;
  };
  try {
    return await readRecords(context, topic, options, decode, bytesMax);
  } catch (error) {
    if (!(error instanceof PlainRecordError)) throw error;
    const { record, part } = error;
    const producers = await findProducers(topic, record.partition).catch(() => []);
    throw new PlainRecordError(record, part, producers);
  }
}

/** If the test has not declared the topic's schemas, it expects one for the value, unless the key has one. */
function partsWithSchema(
  record: FetchedRecord,
  settings: SchemaSettings | undefined,
): RecordPart[] {
  if (settings === undefined) return framedPart(record, 'key') === null ? ['value'] : [];
  return (['value', 'key'] as const).filter((part) => settings[part] !== undefined);
}

/** Registers a topic's schemas, and returns its initial records, encoded and validated. */
export async function prepareRecords(
  context: SeedContext,
  name: string,
  topic: TestTopic,
): Promise<readonly NewRecord[]> {
  let records = (topic.records ?? []) as readonly NewRecord[];
  const settings = schemaSettingsOf(topic);
  if (settings !== null) {
    const registry = await openRegistry(context);
    if (topic.keySchema !== undefined) await registry.register(name, 'key', topic.keySchema);
    if (topic.valueSchema !== undefined) await registry.register(name, 'value', topic.valueSchema);
    // Only encoding finds a `message` that the schema lacks.
    const isProtobuf = [topic.keySchema, topic.valueSchema].some((it) => it?.type === 'PROTOBUF');
    if (records.length > 0 || isProtobuf)
      records = await registry.encode(name, records, settings, true);
  }
  for (const record of records) checkRecord(record);
  return records;
}

/** Returns null if the topic has no schema. */
function schemaSettingsOf({ keySchema, valueSchema }: TestTopic): SchemaSettings | null {
  if (keySchema === undefined && valueSchema === undefined) return null;
  return { key: keySchema, value: valueSchema };
}

/** Keeps the loaded schemas until the registry's topic changes, which a restore does too. */
async function currentSchemas(context: TopicContext): Promise<RegistryRecords> {
  const { state, registry, awaitChange } = context;
  const version = await awaitChange({ topic: registry?.topic ?? SCHEMAS_TOPIC_NAME }).catch(
    () => null,
  );
  if (version === null) return openRegistry(context);
  const key = JSON.stringify([registry, version]);
  if (state.schemas?.key === key) return state.schemas.loaded;
  const loaded = await openRegistry(context);
  state.schemas = { key, loaded };
  return loaded;
}

async function openRegistry({ registry }: SeedContext): Promise<RegistryRecords> {
  if (registry === null) {
    throw new TypeError(
      'schemas require the built-in schema registry: start the broker with schemaRegistry: true, ' +
        'or with --schema-registry on the command line',
    );
  }
  return new (await import('./registry-records.ts')).RegistryRecords(registry);
}

/** Validates a topic from JavaScript or JSON. Throws a `TypeError` for fields that would otherwise be ignored. */
export function checkTopic(name: string, topic: TestTopic): void {
  if (typeof topic !== 'object' || topic === null) {
    throw new TypeError(
      `topic ${name} must be an object: use {} for an empty topic with the defaults`,
    );
  }
  checkOptions(`topic ${name}`, topic, TOPIC_TYPES);
  const { partitions = 1, replicationFactor: replicas = -1, keySchema, valueSchema } = topic;
  if (!Number.isInteger(partitions)) {
    throw new TypeError(`topic ${name}: partitions must be an integer, not ${partitions}`);
  }
  if (replicas !== -1 && !(Number.isInteger(replicas) && replicas >= 1 && replicas <= 32_767)) {
    throw new TypeError(
      `topic ${name}: replicationFactor must be an integer from 1 to 32767, not ${replicas}`,
    );
  }
  if (keySchema !== undefined) checkSchema(`keySchema of topic ${name}`, keySchema);
  if (valueSchema !== undefined) checkSchema(`valueSchema of topic ${name}`, valueSchema);
  if (topic.records === undefined || Array.isArray(topic.records)) return;
  throw new TypeError(`topic ${name}: records must be an array`);
}

function checkSchema(what: string, given: TestSchema): void {
  if (given?.schema === undefined) {
    throw new TypeError(`${what} requires the field schema, as in { type: 'AVRO', schema: … }`);
  }
  checkOptions(what, given, SCHEMA_TYPES);
  if (given.message === undefined || given.type === 'PROTOBUF') return;
  throw new TypeError(`${what}: message requires the type PROTOBUF`);
}

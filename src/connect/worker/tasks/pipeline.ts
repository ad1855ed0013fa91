/**
 * The converters and transforms of a task. A record passes through them synchronously, and a promise is allocated only
 * when a converter has to wait, for example for a schema that is not cached yet.
 */
import type { BrokerLogger } from '../../../base/logger.ts';
import type { FetchedRecord } from '../../../client/consumer/fetched-batch.ts';
import type { ProducerRecord } from '../../../client/producer/producer-types.ts';
import type { RecordHeader } from '../../../protocol/records/record-cursor.ts';
import type { RawConfig } from '../../data/config.ts';
import type { Data } from '../../data/data.ts';
import { ConnectConfigError, DataError } from '../../data/errors.ts';
import {
  type Converter,
  type ConverterContext,
  type ConverterRole,
  createConverter,
  type Predicate,
  type Transform,
} from '../../data/plugin.ts';
import type { ConnectRecord, Header, SinkRecord, TopicPartitionOffset } from '../../data/record.ts';
import type { PluginCatalog } from '../plugins/catalog.ts';
import { type Properties, propertiesWithPrefix } from '../settings/worker-settings.ts';

/** Where an error occurred. `name` is a value of Java's `Stage`. */
export type Stage = { readonly name: string; readonly className: string };

export type OutgoingRecord = ProducerRecord & { readonly topic: string };

type MaybePromise<Result> = Result | Promise<Result>;
type ConverterStage = Stage & { readonly converter: Converter };
type TransformStage = Stage & {
  readonly transform: Transform;
  readonly appliesTo: Predicate | null;
};
type Converters = { readonly [role in ConverterRole]: ConverterStage };

const NO_HEADERS: readonly never[] = [];

export class Pipeline {
  /** The stage that ran last. After an error, this is the stage that threw it. */
  stage: Stage;
  private readonly converters: Converters;
  private readonly transforms: readonly TransformStage[];

  private constructor(converters: Converters, transforms: readonly TransformStage[]) {
    this.stage = converters.key;
    this.converters = converters;
    this.transforms = transforms;
  }

  static async open(
    plugins: PluginCatalog,
    config: Properties,
    workerConverters: Properties,
    log: BrokerLogger,
  ): Promise<Pipeline> {
    const warn = (message: string): void => log.warn(message);
    const open = (role: ConverterRole): Promise<ConverterStage> => {
      const name = `${role}.converter`;
      if (config.get(name)?.trim()) return openConverter(plugins, config, role, warn);
      const [ignored] = propertiesWithPrefix(config, `${name}.`).keys();
      if (ignored !== undefined)
        warn(`${name}.${ignored} has no effect unless the connector also sets ${name}`);
      return openConverter(plugins, workerConverters, role, warn);
    };
    const converters = {
      key: await open('key'),
      value: await open('value'),
      header: await open('header'),
    };
    const aliases = (config.get('transforms') ?? '').split(',').map((alias) => alias.trim());
    const transforms = aliases
      .filter(Boolean)
      .map((alias) => openTransform(plugins, config, alias));
    return new Pipeline(converters, await Promise.all(transforms));
  }

  /** Transforms and serializes a source's record. Returns null if a transform drops it. */
  encode(original: ConnectRecord, nowMs: number): MaybePromise<OutgoingRecord | null> {
    const record = this.transform(original);
    if (record === null) return null;
    const key = this.enter('key').encode(record.topic, record.key);
    if (key instanceof Promise) return key.then((bytes) => this.encodeValue(record, nowMs, bytes));
    return this.encodeValue(record, nowMs, key);
  }

  /** Deserializes and transforms a sink's record. Returns null if a transform drops it. */
  decode(fetched: FetchedRecord, origin: TopicPartitionOffset): MaybePromise<SinkRecord | null> {
    const key = this.enter('key').decode(fetched.topic, fetched.key, fetched.headers);
    if (key instanceof Promise) return key.then((data) => this.decodeValue(fetched, origin, data));
    return this.decodeValue(fetched, origin, key);
  }

  private encodeValue(
    record: ConnectRecord,
    nowMs: number,
    key: Uint8Array | null,
  ): MaybePromise<OutgoingRecord> {
    const value = this.enter('value').encode(record.topic, record.value);
    if (value instanceof Promise || record.headers.length > 0)
      return this.encodeRest(record, nowMs, key, value);
    return outgoingRecord(record, nowMs, key, value, NO_HEADERS);
  }

  private encodeRest(
    record: ConnectRecord,
    nowMs: number,
    key: Uint8Array | null,
    value: MaybePromise<Uint8Array | null>,
  ): MaybePromise<OutgoingRecord> {
    if (value instanceof Promise)
      return value.then((bytes) => this.encodeRest(record, nowMs, key, bytes));
    const converter = this.enter('header');
    const encoded = record.headers.map(([, data]) => converter.encode(record.topic, data));
    return whenAll(encoded, (values) => {
      const headers = record.headers.map(([name], at) => ({
        key: name,
        value: asBuffer(values[at] ?? null),
      }));
      return outgoingRecord(record, nowMs, key, value, headers);
    });
  }

  private decodeValue(
    fetched: FetchedRecord,
    origin: TopicPartitionOffset,
    key: Data,
  ): MaybePromise<SinkRecord | null> {
    const value = this.enter('value').decode(fetched.topic, fetched.value, fetched.headers);
    if (value instanceof Promise || fetched.headers.length > 0)
      return this.decodeRest(fetched, origin, key, value);
    return this.transform(sinkRecord(fetched, origin, key, value, NO_HEADERS));
  }

  private decodeRest(
    fetched: FetchedRecord,
    origin: TopicPartitionOffset,
    key: Data,
    value: MaybePromise<Data>,
  ): MaybePromise<SinkRecord | null> {
    if (value instanceof Promise)
      return value.then((data) => this.decodeRest(fetched, origin, key, data));
    const converter = this.enter('header');
    const decoded = fetched.headers.map((header) => converter.decode(fetched.topic, header.value));
    return whenAll(decoded, (values) => {
      const headers = fetched.headers.map((header, at): Header => [header.key, values[at]!]);
      return this.transform(sinkRecord(fetched, origin, key, value, headers));
    });
  }

  private transform<R extends ConnectRecord>(original: R): R | null {
    let record: R | null = original;
    for (const stage of this.transforms) {
      this.stage = stage;
      if (stage.appliesTo === null || stage.appliesTo(record)) record = stage.transform<R>(record);
      if (record === null) break;
    }
    return record;
  }

  private enter(role: ConverterRole): Converter {
    const stage = this.converters[role];
    this.stage = stage;
    return stage.converter;
  }
}

/** Creates the converter that `config` names for a role. Throws if the class or its settings are invalid. */
export async function openConverter(
  plugins: PluginCatalog,
  config: Properties,
  role: ConverterRole,
  warn?: ConverterContext['warn'],
): Promise<ConverterStage> {
  const name = `${role}.converter`;
  const plugin = await plugins.find('converter', config.get(name)!);
  if (!(plugin.roles ?? ['key', 'value']).includes(role)) {
    throw new ConnectConfigError(`${plugin.className} cannot be used as ${name}`, name);
  }
  const converter = createConverter(plugin, settingsOf(config, name), role, warn);
  return { name: `${role.toUpperCase()}_CONVERTER`, className: plugin.className, converter };
}

async function openTransform(
  plugins: PluginCatalog,
  config: Properties,
  alias: string,
): Promise<TransformStage> {
  const { type, predicate, negate, ...settings } = settingsOf(config, `transforms.${alias}`);
  const plugin = await plugins.find('transformation', type ?? '');
  const test = predicate?.trim() ? await openPredicate(plugins, config, predicate.trim()) : null;
  const isNegated = negate?.trim().toLowerCase() === 'true';
  return {
    name: 'TRANSFORMATION',
    className: plugin.className,
    transform: plugin.create(plugin.config.parse(settings)),
    appliesTo: test !== null && isNegated ? (record) => !test(record) : test,
  };
}

async function openPredicate(
  plugins: PluginCatalog,
  config: Properties,
  alias: string,
): Promise<Predicate> {
  const { type, ...settings } = settingsOf(config, `predicates.${alias}`);
  const plugin = await plugins.find('predicate', type ?? '');
  return plugin.create(plugin.config.parse(settings));
}

function settingsOf(config: Properties, name: string): RawConfig {
  return Object.fromEntries(propertiesWithPrefix(config, `${name}.`));
}

function whenAll<Item, Result>(
  items: readonly MaybePromise<Item>[],
  next: (items: readonly Item[]) => Result,
): MaybePromise<Result> {
  if (!items.some((item) => item instanceof Promise)) return next(items as readonly Item[]);
  return (Promise.all(items) as Promise<Item[]>).then(next);
}

function outgoingRecord(
  { topic, partition, timestamp }: ConnectRecord,
  nowMs: number,
  key: Uint8Array | null,
  value: Uint8Array | null,
  headers: readonly RecordHeader[],
): OutgoingRecord {
  const timestampMs = timestamp == null || timestamp === -1 ? nowMs : timestamp;
  if (!Number.isSafeInteger(timestampMs) || timestampMs < 0)
    throw new DataError(`Invalid record timestamp ${timestamp}`);
  return {
    topic,
    partition: partition ?? null,
    timestampMs,
    key: asBuffer(key),
    value: asBuffer(value),
    headers,
  };
}

function sinkRecord(
  { topic, partition, timestamp }: FetchedRecord,
  origin: TopicPartitionOffset,
  key: Data,
  value: Data,
  headers: readonly Header[],
): SinkRecord {
  return {
    topic,
    partition,
    timestamp: timestamp < 0 ? null : timestamp,
    key,
    value,
    headers,
    origin,
  };
}

function asBuffer(bytes: Uint8Array | null): Buffer | null {
  if (bytes === null || Buffer.isBuffer(bytes)) return bytes;
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

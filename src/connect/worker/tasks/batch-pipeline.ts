/**
 * The pipeline of a task with a Java transform, predicate or converter. A whole batch passes through one stage after the
 * other, so that each Java stage costs one round trip. The task then collects the results in order. A record's error is
 * thrown when its turn comes, and a retry continues at the stage that threw it.
 */
import type { FetchedRecord } from '../../../client/consumer/fetched-batch.ts';
import { NULL_DATA } from '../../data/data.ts';
import { RetriableError } from '../../data/errors.ts';
import type { BatchCall, BatchStage, RawHeaders } from '../../data/hosted-plugin.ts';
import type { Converter } from '../../data/plugin.ts';
import type { ConnectRecord, SinkRecord, TopicPartitionOffset } from '../../data/record.ts';
import {
  decodeHeaders,
  encodeHeaders,
  type MaybePromise,
  type OutgoingRecord,
  outgoingRecord,
  type Pipeline,
  type Stage,
  type Stages,
  sinkRecord,
  type TransformStage,
} from './pipeline.ts';

/** A record on its way, in both its forms: as Connect data, and as the bytes of `key`, `value` and `headers`. */
type Item = {
  record: ConnectRecord;
  key: Uint8Array | null;
  value: Uint8Array | null;
  headers: RawHeaders;
  /** The index of the next step. */
  next: number;
  isDropped: boolean;
  failure: { readonly error: unknown } | null;
};

type Step = { readonly stage: Stage; run(items: readonly Item[]): Promise<void> };
type Role = 'key' | 'value';

export class BatchPipeline implements Pipeline {
  stage: Stage;
  private readonly stages: Stages<BatchStage>;
  private readonly hosted: readonly BatchStage[];
  private steps: readonly Step[] | null = null;
  private items: readonly Item[] = [];

  constructor(stages: Stages<BatchStage>, hosted: readonly BatchStage[]) {
    this.stage = stages.converters.key;
    this.stages = stages;
    this.hosted = hosted;
  }

  prepareEncoding(records: readonly ConnectRecord[]): Promise<void> {
    // As in Kafka, the headers are converted first, so that the other converters can add to them.
    this.steps ??= [
      ...this.stages.transforms.flatMap(transformSteps),
      this.headerEncoder(),
      this.encoder('key'),
      this.encoder('value'),
    ];
    return this.prepare(
      records.map((record) => newItem(record, { key: null, value: null, headers: [] })),
    );
  }

  prepareDecoding(
    records: readonly FetchedRecord[],
    originOf: (record: FetchedRecord) => TopicPartitionOffset,
  ): Promise<void> {
    this.steps ??= [
      this.decoder('key'),
      this.decoder('value'),
      this.headerDecoder(),
      ...this.stages.transforms.flatMap(transformSteps),
    ];
    return this.prepare(
      records.map((it) => newItem(sinkRecord(it, originOf(it), NULL_DATA, NULL_DATA, []), it)),
    );
  }

  encode(
    _original: ConnectRecord,
    nowMs: number,
    index: number,
  ): MaybePromise<OutgoingRecord | null> {
    return this.collect(this.items[index]!, ({ record, key, value, headers }) =>
      outgoingRecord(record, nowMs, key, value, headers),
    );
  }

  decode(
    _fetched: FetchedRecord,
    _origin: TopicPartitionOffset,
    index: number,
  ): MaybePromise<SinkRecord | null> {
    return this.collect(this.items[index]!, ({ record }) => record as SinkRecord);
  }

  private prepare(items: readonly Item[]): Promise<void> {
    for (const stage of this.hosted) stage.releaseResults();
    this.items = items;
    return this.advance(items);
  }

  private async advance(items: readonly Item[]): Promise<void> {
    for (const [at, { run }] of this.steps!.entries())
      await run(items.filter((it) => it.next === at && !it.isDropped));
  }

  private collect<Result>(item: Item, finish: (item: Item) => Result): MaybePromise<Result | null> {
    const { failure, next } = item;
    const steps = this.steps!;
    this.stage = steps[Math.min(next, steps.length - 1)]!.stage;
    item.failure = null;
    if (failure !== null) throw failure.error;
    if (item.isDropped) return null;
    return next === steps.length
      ? finish(item)
      : this.advance([item]).then(() => this.collect(item, finish));
  }

  private isHosted(converter: Converter | BatchStage): converter is BatchStage {
    return this.hosted.includes(converter as BatchStage);
  }

  private encoder(role: Role): Step {
    const stage = this.stages.converters[role];
    const { converter } = stage;
    if (!this.isHosted(converter))
      return localStep(
        stage,
        ({ record }) => converter.encode(record.topic, record[role]),
        (item, bytes) => {
          item[role] = bytes;
        },
      );
    return hostedStep(
      stage,
      (items) =>
        converter.encode(
          items.map(({ record, headers }) => ({
            topic: record.topic,
            headers,
            content: record[role],
          })),
        ),
      (item, { content, headers }) => {
        item[role] = content;
        item.headers = headers;
      },
    );
  }

  private decoder(role: Role): Step {
    const stage = this.stages.converters[role];
    const { converter } = stage;
    if (!this.isHosted(converter))
      return localStep(
        stage,
        (it) => converter.decode(it.record.topic, it[role], it.headers),
        (item, data) => fill(item, role, data),
      );
    return hostedStep(
      stage,
      (items) =>
        converter.decode(
          items.map((it) => ({ topic: it.record.topic, headers: it.headers, content: it[role] })),
        ),
      (item, { content, headers }) => {
        fill(item, role, content);
        item.headers = headers;
      },
    );
  }

  private headerEncoder(): Step {
    const stage = this.stages.converters.header;
    const { converter } = stage;
    const store = (item: Item, headers: RawHeaders): void => {
      item.headers = headers;
    };
    return this.isHosted(converter)
      ? hostedStep(stage, (items) => converter.encodeHeaders(recordsOf(items)), store)
      : localStep(stage, ({ record }) => encodeHeaders(converter, record, (it) => it), store);
  }

  private headerDecoder(): Step {
    const stage = this.stages.converters.header;
    const { converter } = stage;
    const rawOf = ({ record, headers }: Item): { topic: string; headers: RawHeaders } => ({
      topic: record.topic,
      headers,
    });
    const store = (item: Item, headers: ConnectRecord['headers']): void =>
      fill(item, 'headers', headers);
    return this.isHosted(converter)
      ? hostedStep(stage, (items) => converter.decodeHeaders(items.map(rawOf)), store)
      : localStep(stage, (item) => decodeHeaders(converter, rawOf(item), (it) => it), store);
  }
}

function transformSteps(stage: TransformStage<BatchStage>): Step[] {
  const { transform, predicate, isNegated } = stage;
  const replace = (item: Item, record: ConnectRecord | null): void => {
    if (record === null) item.isDropped = true;
    else item.record = record;
  };
  const applying =
    typeof transform === 'function'
      ? localStep(stage, ({ record }) => transform(record), replace)
      : hostedStep(stage, (items) => transform.apply(recordsOf(items)), replace);
  if (predicate === null) return [applying];
  const skipUnlessSelected = (item: Item, matches: boolean): void => {
    if (Boolean(matches) === isNegated) item.next++;
  };
  const testing =
    typeof predicate === 'function'
      ? localStep(stage, ({ record }) => predicate(record), skipUnlessSelected)
      : hostedStep(stage, (items) => predicate.test(recordsOf(items)), skipUnlessSelected);
  return [testing, applying];
}

function localStep<Result>(
  stage: Stage,
  call: (item: Item) => MaybePromise<Result>,
  store: (item: Item, result: Result) => void,
): Step {
  const run = async (items: readonly Item[]): Promise<void> => {
    for (const item of items) {
      try {
        const result = call(item);
        store(item, result instanceof Promise ? await result : result);
        item.next++;
      } catch (error) {
        item.failure = { error };
        // A converter's registry is down, and each further record would wait for it. They continue when they are collected.
        if (error instanceof RetriableError) return;
      }
    }
  };
  return { stage, run };
}

function hostedStep<Result>(
  stage: Stage,
  call: BatchCall<Item, Result>,
  store: (item: Item, result: Result) => void,
): Step {
  const run = async (items: readonly Item[]): Promise<void> => {
    for (const [at, result] of (await call(items)).entries()) {
      const item = items[at]!;
      if (result instanceof Error) item.failure = { error: result };
      else {
        store(item, result);
        item.next++;
      }
    }
  };
  return { stage, run };
}

function newItem(
  record: ConnectRecord,
  { key, value, headers }: Pick<Item, Role | 'headers'>,
): Item {
  return { record, key, value, headers, next: 0, isDropped: false, failure: null };
}

/** Sets a part of a sink's record, which no plug-in has seen yet. */
function fill<Part extends Role | 'headers'>(
  { record }: Item,
  part: Part,
  value: ConnectRecord[Part],
): void {
  record[part] = value;
}

function recordsOf(items: readonly Item[]): ConnectRecord[] {
  return items.map(({ record }) => record);
}

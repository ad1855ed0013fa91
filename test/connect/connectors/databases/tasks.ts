/** Runs a connector's task directly, as a worker would, without Kafka. */
import { onTestFinished } from 'vitest';
import { JSON_CONVERTER } from '../../../../src/connect/data/converters/json-converter.ts';
import type { Data } from '../../../../src/connect/data/data.ts';
import { RetriableError } from '../../../../src/connect/data/errors.ts';
import {
  createConverter,
  type SinkPlugin,
  type SinkTask,
  type SourcePlugin,
  type SourceTask,
  type TaskContext,
} from '../../../../src/connect/data/plugin.ts';
import type { Flat, SinkRecord, SourceRecord } from '../../../../src/connect/data/record.ts';

type Config = Readonly<Record<string, string>>;

export type RunningSource = {
  readonly task: SourceTask;
  readonly warnings: readonly string[];
  /** Polls until it has `count` more records, and retries as a worker does. It keeps the surplus for the next call. */
  take(count: number): Promise<SourceRecord[]>;
  stop(): Promise<void>;
};

export type RunningSink = {
  readonly task: SinkTask;
  readonly warnings: readonly string[];
  put(...records: readonly Partial<SinkRecord>[]): Promise<void>;
  /** The offsets and error messages of the rejected records. */
  readonly rejected: readonly (readonly [number, string])[];
  /** The offsets and reasons of the omitted records. */
  readonly omitted: readonly (readonly [number, string])[];
};

function contextOf(controller: AbortController, warnings: string[]): TaskContext {
  const log = {
    debug() {},
    info() {},
    error() {},
    warn: (message: string) => void warnings.push(message),
  };
  return { connector: 'test', taskId: 0, signal: controller.signal, log, reconfigure() {} };
}

export async function startSource(
  plugin: SourcePlugin,
  config: Config,
  offset: (partition: Flat) => Flat | null = () => null,
  taskId: number = 0,
): Promise<RunningSource> {
  const controller = new AbortController();
  const warnings: string[] = [];
  const context = {
    ...contextOf(controller, warnings),
    taskId,
    offset: async (partition: Flat) => offset(partition),
  };
  const task = await plugin.create(plugin.config.parse(config), context);
  const pending: SourceRecord[] = [];
  const stop = async (): Promise<void> => {
    if (controller.signal.aborted) return;
    controller.abort();
    await task.close();
  };
  onTestFinished(stop);
  async function take(count: number): Promise<SourceRecord[]> {
    const deadline = Date.now() + 60_000;
    while (pending.length < count) {
      if (Date.now() > deadline) throw new Error(`got ${pending.length} of ${count} records`);
      try {
        pending.push(...(await task.poll()));
      } catch (error) {
        if (!(error instanceof RetriableError)) throw error;
        warnings.push(error.message);
      }
    }
    return pending.splice(0, count);
  }
  return { task, warnings, take, stop };
}

/** Records get consecutive offsets, the topic `items` and no key, unless they say otherwise. */
export async function startSink(
  plugin: SinkPlugin,
  config: Config,
  tolerates: boolean | 'with a queue' = false,
): Promise<RunningSink> {
  const rejected: [number, string][] = [];
  const omitted: [number, string][] = [];
  const warnings: string[] = [];
  const task = await plugin.create(plugin.config.parse(config), {
    ...contextOf(new AbortController(), warnings),
    hasDeadLetterQueue: tolerates === 'with a queue',
    seek() {},
    omit(records, reason) {
      for (const { origin } of records) omitted.push([origin.offset, reason]);
    },
    skip: async (record, error) => void rejected.push([record.origin.offset, error.message]),
    async reject(record, error) {
      if (!tolerates) throw error;
      rejected.push([record.origin.offset, error.message]);
    },
  });
  onTestFinished(() => task.close());
  let offset = 0;
  const none = { schema: null, value: null };
  const complete = ({ topic = 'items', ...record }: Partial<SinkRecord>): SinkRecord => {
    const origin = { topic, partition: 0, offset: offset++ };
    return {
      topic,
      partition: 0,
      timestamp: null,
      key: none,
      value: none,
      headers: [],
      origin,
      ...record,
    };
  };
  return {
    task,
    warnings,
    rejected,
    omitted,
    put: (...records) => task.put(records.map(complete)),
  };
}

const converter = createConverter(
  JSON_CONVERTER,
  { 'replace.null.with.default': 'false' },
  'value',
);

/** Returns what `JsonConverter` writes, with schemas. */
export function jsonText(data: Data): string | null {
  const bytes = converter.encode('topic', data) as Uint8Array | null;
  return bytes === null ? null : Buffer.from(bytes).toString();
}

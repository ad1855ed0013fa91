/** Runs single tasks against a test broker, without a herder, and provides plug-ins that a test controls. */
import { expect, onTestFinished } from 'vitest';
import type { Plugin, SinkContext, SinkTask } from '../../../../src/connect/data/plugin.ts';
import type { SourceRecord } from '../../../../src/connect/data/record.ts';
import {
  defineSink,
  defineSource,
  NULL_DATA,
  primitiveSchema,
} from '../../../../src/connect/index.ts';
import { PluginCatalog } from '../../../../src/connect/worker/plugins/catalog.ts';
import {
  defaultWorkerSettings,
  type WorkerSettings,
} from '../../../../src/connect/worker/settings/worker-settings.ts';
import { openTaskRuntime } from '../../../../src/connect/worker/tasks/open-runtime.ts';
import type {
  ConnectorSpec,
  TaskHandle,
  TaskRuntime,
  TaskSpec,
} from '../../../../src/connect/worker/tasks/task-runtime.ts';
import {
  startTestBroker,
  type TestBroker,
  type TestBrokerOptions,
} from '../../../../src/testing/index.ts';
import { STALL_TIMEOUT_MS, unlessFailed, watchForFailure } from '../../../support/progress.ts';
import { until } from '../../../support/until.js';

/** Only a test that fails waits this long. */
export const POLL_OPTIONS: { timeout: number; interval: number } = {
  timeout: STALL_TIMEOUT_MS,
  interval: 10,
};

export type Config = Record<string, string>;
export type RunningTask = TaskHandle & {
  states: string[];
  topics: string[];
  /** Waits for the task to fail. Without this call, its failure ends the waits of support/progress.ts. */
  trace(): Promise<string>;
};
export type Worker = {
  runtime: TaskRuntime;
  log: string[];
  start(config: Config, spec?: Partial<TaskSpec>): RunningTask;
};

/** Starts a broker for a test that takes records away from its readers on purpose. */
export async function lossyBroker(options: TestBrokerOptions = {}): Promise<TestBroker> {
  const kafka = await startTestBroker({ timeoutMs: POLL_OPTIONS.timeout, ...options });
  onTestFinished(() => kafka.stop());
  return kafka;
}

/** Starts a broker whose audit must have found no loss when the test ends. */
export async function broker(options: TestBrokerOptions = {}): Promise<TestBroker> {
  const kafka = await lossyBroker(options);
  onTestFinished(() => expect(kafka.audit().losses).toEqual([]));
  return kafka;
}

export function connectorOf(config: Config): ConnectorSpec {
  return { name: config['name'] ?? 'test', config: new Map(Object.entries(config)) };
}

/** The worker's converters are StringConverter. */
export async function worker(
  { bootstrapServers }: { bootstrapServers: string },
  plugins: Plugin[] = [],
  overrides: Partial<WorkerSettings> = {},
): Promise<Worker> {
  const defaults = defaultWorkerSettings({ bootstrapServers });
  const converters = new Map(defaults.converters)
    .set('key.converter', 'StringConverter')
    .set('value.converter', 'StringConverter');
  const timeouts = {
    offsetFlushIntervalMs: 20,
    offsetFlushTimeoutMs: POLL_OPTIONS.timeout,
    taskShutdownTimeoutMs: POLL_OPTIONS.timeout,
  };
  const log: string[] = [];
  const write = (message: string, fields?: object) =>
    void log.push(fields ? `${message} ${JSON.stringify(fields)}` : message);
  const logger = { debug() {}, info() {}, warn: write, error: write };
  const settings = { ...defaults, converters, ...timeouts, ...overrides };
  const runtime = await openTaskRuntime(settings, logger, new PluginCatalog(plugins));
  const handles: TaskHandle[] = [];
  onTestFinished(async () => {
    await Promise.all(handles.map((handle) => handle.stop()));
    await runtime.close();
  });
  const start = (config: Config, spec: Partial<TaskSpec> = {}): RunningTask => {
    const connector = connectorOf(config);
    const states: string[] = [];
    const topics: string[] = [];
    let trace = '';
    const handle = runtime.startTask(
      { connector, task: 0, taskConfig: connector.config, isPaused: false, ...spec },
      {
        onState(state) {
          states.push(state.state);
          if (state.state === 'FAILED') trace = state.trace;
        },
        onTopic: (topic) => void topics.push(topic),
        onReconfigure() {},
      },
    );
    handles.push(handle);
    let isFailureExpected = false;
    watchForFailure(() =>
      trace === '' || isFailureExpected ? null : `a task has failed: ${trace}`,
    );
    const failure = async (): Promise<string> => {
      isFailureExpected = true;
      await until('the task to fail', STALL_TIMEOUT_MS, () => states.at(-1) === 'FAILED', 10);
      return trace;
    };
    return Object.assign(handle, { states, topics, trace: failure });
  };
  return { runtime, log, start };
}

export type ListSource = {
  plugin: Plugin;
  /** The source's records. A string is a value for the topic `out`. A record's offset is its index plus one. */
  items: (string | Partial<SourceRecord>)[];
  /** The number of items that the running task has returned. */
  polled: number;
  committed: number[];
  closed: number;
};

export function listSource(items: ListSource['items'], batchSize: number = 100): ListSource {
  const partition = { list: 'a' };
  const recordAt = (at: number): SourceRecord => {
    const item = items[at]!;
    const fields =
      typeof item === 'string'
        ? { value: { schema: primitiveSchema('string'), value: item } }
        : item;
    const empty = {
      partition: null,
      timestamp: null,
      key: NULL_DATA,
      value: NULL_DATA,
      headers: [],
    };
    return { ...empty, topic: 'out', position: { partition, offset: { next: at + 1 } }, ...fields };
  };
  const plugin = defineSource({
    className: 'ListSource',
    async create(_config, context) {
      let next = Number((await context.offset(partition))?.['next'] ?? 0);
      return {
        async poll() {
          const records = items.slice(next, next + batchSize).map((_, at) => recordAt(next + at));
          next += records.length;
          source.polled = next;
          return records;
        },
        committed: async (positions) =>
          void source.committed.push(Number(positions[0]!.offset!['next'])),
        close: async () => void source.closed++,
      };
    },
  });
  const source: ListSource = { plugin, items, polled: 0, committed: [], closed: 0 };
  return source;
}

export type ListSink = { plugin: Plugin; values: unknown[]; closed: number };

/** A sink that collects values. `hooks` run first, and a `put` hook that throws keeps the records from being collected. */
export function listSink(
  hooks: (context: SinkContext) => Partial<SinkTask> = () => ({}),
): ListSink {
  const plugin = defineSink({
    className: 'ListSink',
    async create(_config, context) {
      const own = hooks(context);
      return {
        ...own,
        async put(records) {
          await own.put?.(records);
          for (const record of records) sink.values.push(record.value.value);
        },
        close: async () => void sink.closed++,
      };
    },
  });
  const sink: ListSink = { plugin, values: [], closed: 0 };
  return sink;
}

export function numbered(count: number): string[] {
  return Array.from({ length: count }, (_, at) => `r${at}`);
}

/** Returns the values of a topic as text, once it has at least `count` committed records. */
export async function valuesIn(
  kafka: TestBroker,
  topic: string,
  count?: number,
): Promise<unknown[]> {
  if (count !== undefined) await unlessFailed(kafka.records(topic, { count }));
  return (await kafka.records(topic)).map(({ value }) => value);
}

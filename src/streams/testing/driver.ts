/**
 * Implements `app.test()`. Of all tasks, the one with the oldest waiting record goes next, which is the
 * order of Java's `TopologyTestDriver`.
 */

import { toBuffer } from '../../base/to-buffer.ts';
import { wallMs } from '../../platform/real-time.ts';
import type { StoreReader } from '../api/stores.ts';
import type { TestInput, TestOutput } from '../api/test-driver.ts';
import { type RecordError, StreamsError, TopologyError } from '../core/errors.ts';
import { BY_KEY, NO_HEADERS, type OutputRecord } from '../core/message.ts';
import { type Layout, planLayout, type TaskSpec } from '../core/plan/partition-counts.ts';
import { changelogByStore, changelogsOf, type Topology } from '../core/plan/topology.ts';
import { MemoryEngine } from '../core/storage/memory-engine.ts';
import { applyGlobalRecord, GLOBAL_TASK_ID, openGlobalState } from '../core/task/global-tables.ts';
import { type CommittedOffset, Task } from '../core/task/task.ts';
import { TaskState } from '../core/task/task-state.ts';
import { invalid, Options, requireInteger, toMs } from '../dsl/check-options.ts';
import { requireStore } from '../dsl/queryable-store.ts';
import { requireTopic, type TopicCodecs } from '../dsl/step-options.ts';
import { localReader } from '../queries/store-reader.ts';
import { AsyncCalls } from '../runtime/async-calls.ts';
import { prepareCodecs } from '../runtime/prepare-codecs.ts';
import { MemoryTopics, type StoredRecord } from './memory-topics.ts';

type HostedTask = { readonly task: Task; readonly calls: AsyncCalls };

const PARTITIONS_MAX = 10_000;
/** The maximum number of records that one input may cause. It stops a topology that feeds its own input endlessly. */
const RECORDS_PER_INPUT_MAX = 1_000_000;

export class Driver {
  wallTime: number;
  readonly skipped: RecordError[] = [];
  private readonly topology: Topology;
  private readonly layout: Layout;
  private readonly hasCache: boolean;
  private readonly topics: MemoryTopics;
  private readonly offsetsByTask: Map<string, ReadonlyMap<string, CommittedOffset>> = new Map();
  private hosted: HostedTask[] = [];
  private globals!: TaskState;
  /**
   * The promise of the most recent driver call. Calls are chained on it, so they run in order and none runs after a
   * failure.
   */
  private previous: Promise<void> = Promise.resolve();
  private onSettled: () => void = () => {};
  private sentCount = 0;

  constructor(topology: Topology, settings: unknown) {
    const options = new Options('test()', settings, ['partitions', 'cache', 'wallTime']);
    this.topology = topology;
    this.layout = planLayout(topology, partitionCounts(topology, options));
    this.hasCache = options.flag('cache') ?? false;
    this.wallTime = options.integer('wallTime', 0) ?? wallMs();
    const { nodeByName, options: defaults } = topology.graph;
    const choosesTopics = [{ isDynamicSink: false, ...defaults }, ...nodeByName.values()].some(
      (it) =>
        it.isDynamicSink || typeof it.onError === 'function' || typeof it.onLate === 'function',
    );
    const given = options.raw('partitions');
    const newPartitions = typeof given === 'number' ? given : 1;
    this.topics = new MemoryTopics(
      this.layout.partitionCounts,
      choosesTopics ? newPartitions : null,
    );
    this.restore();
  }

  async send(topic: unknown, records: readonly TestInput<unknown, unknown>[]): Promise<void> {
    const codecs = requireTopic('send()', topic);
    const inputTopics = [...this.topology.inputTopics, ...this.layout.matchedTopics];
    if (!inputTopics.includes(codecs.topic)) {
      const known = inputTopics.join(', ');
      throw new TopologyError(
        `the application does not read topic "${codecs.topic}"; it reads ${known}`,
      );
    }
    if (!Array.isArray(records)) throw invalid('the records of send()', 'an array', records);
    const encoded = records.map((record) => this.encode(codecs, record));
    const { globalTables } = this.topology;
    const sources = [
      ...new Set(
        this.layout.tasks
          .filter((it) => it.partition === 0)
          .flatMap((it) => it.subtopology.nodes.flatMap(it.sourcesOf)),
      ),
      ...globalTables.map((it) => it.source),
    ];
    return this.inOrder(async () => {
      for (const source of sources.filter((it) => it.topic === codecs.topic))
        await prepareCodecs(source, encoded);
      for (const record of encoded) {
        const timestamp = record.timestamp < 0 ? this.wallTime : record.timestamp;
        this.produce({ ...record, timestamp }, this.sentCount++);
        await this.processInputs();
      }
    });
  }

  read(topic: unknown): TestOutput<unknown, unknown>[] {
    const { topic: name, keyCodec, valueCodec } = requireTopic('read()', topic);
    return this.topics.records(name).map(({ key, value, ...rest }) => ({
      key: key && keyCodec.decode(key),
      value: value && valueCodec.decode(value),
      ...rest,
    }));
  }

  store(table: unknown): StoreReader<unknown, unknown> {
    const plan = requireStore('store()', table);
    const states = (): TaskState[] => [this.globals, ...this.hosted.map(({ task }) => task.state)];
    if (!states().some((state) => state.storeByPlan.has(plan))) {
      throw new TopologyError(`the application does not use store "${plan.name}"`);
    }
    return localReader(plan, () => states().flatMap((state) => state.storeByPlan.get(plan) ?? []));
  }

  async advance(duration: unknown): Promise<void> {
    const ms = toMs('the argument of advance()', duration);
    return this.inOrder(() => {
      this.wallTime += ms;
    });
  }

  crash(): Promise<void> {
    return this.inOrder(() => this.restore());
  }

  /** Runs the action, and then all tasks until nothing is left to process or to commit. */
  private inOrder(action: () => void | Promise<void>): Promise<void> {
    this.previous = this.previous.then(async () => {
      try {
        await action();
        await this.commitAll();
      } catch (error) {
        for (const { calls } of this.hosted) calls.abort();
        throw error;
      }
    });
    return this.previous;
  }

  private encode(codecs: TopicCodecs, record: TestInput<unknown, unknown>): OutputRecord {
    const { topic, keyCodec, valueCodec } = codecs;
    const options = new Options('a record of send()', record, [
      'key',
      'value',
      'timestamp',
      'headers',
      'partition',
    ]);
    const { key = null, value = null, headers = NO_HEADERS } = record;
    return {
      topic,
      partition:
        options.integer('partition', 0, this.layout.partitionCounts.get(topic)! - 1) ?? BY_KEY,
      windowBytes: keyCodec.windowBytes ?? 0,
      key: key === null ? null : toBuffer(keyCodec.encode(key as object)),
      value: value === null ? null : toBuffer(valueCodec.encode(value as object)),
      timestamp: options.integer('timestamp', 0) ?? -1,
      headers,
    };
  }

  private restore(): void {
    const { topology } = this;
    const engine = new MemoryEngine();
    this.globals = openGlobalState(topology, engine.open(GLOBAL_TASK_ID));
    for (const { source } of topology.globalTables) {
      for (const record of this.topics.records(source.topic))
        this.updateGlobalTables(source.topic, record);
    }
    this.hosted = this.layout.tasks.map((spec) => {
      const changelogs = changelogsOf(topology, spec.subtopology);
      const state = new TaskState(
        engine.open(spec.id),
        changelogByStore(topology, spec.subtopology),
        spec.partition,
      );
      for (const [plan, topic] of changelogs) {
        for (const record of this.topics.records(topic)) {
          if (record.partition === spec.partition) state.restore(plan, record);
        }
      }
      state.commit();
      return this.host(spec, state);
    });
  }

  private host(spec: TaskSpec, state: TaskState): HostedTask {
    const settings = {
      ...this.topology.graph.options,
      partitionCounts: this.layout.partitionCounts,
      globalStores: this.globals.storeByPlan,
      hasCache: this.hasCache,
      maxIdleMs: -1,
    };
    const task = new Task(
      spec,
      state,
      this.offsetsByTask.get(spec.id) ?? new Map(),
      settings,
      this.wallTime,
    );
    return { task, calls: new AsyncCalls(task, () => this.onSettled()) };
  }

  private produce(output: OutputRecord, turn: number): void {
    const record = this.topics.append(output, turn);
    this.skipped.push(...this.updateGlobalTables(output.topic, record));
    for (const { task } of this.hosted) {
      if (task.partition !== record.partition) continue;
      const chunk = { records: [record].values(), nextOffset: record.offset + 1, sizeBytes: 0 };
      task.queueByTopic.get(output.topic)?.add(chunk);
    }
  }

  private updateGlobalTables(topic: string, record: StoredRecord): RecordError[] {
    return this.topology.globalTables
      .filter((table) => table.source.topic === topic)
      .flatMap(
        (table) =>
          applyGlobalRecord(this.topology, this.globals, table, record.partition, record) ?? [],
      );
  }

  /** Runs the tasks until all their input queues are empty. Async calls may still be pending when it returns. */
  private async processInputs(): Promise<void> {
    for (let count = 0; count < RECORDS_PER_INPUT_MAX; count++) {
      const hosted = this.nextTask();
      if (hosted === undefined) return;
      const isBlocked = hosted.task.process(this.wallTime, 1) === 0 && hosted.task.hasOpenCalls;
      // Without caches, Java's test driver commits after each record.
      if (!this.hasCache) hosted.task.flush(this.wallTime);
      this.collect(hosted);
      if (isBlocked) await this.nextSettlement();
    }
    throw new StreamsError(
      `one input caused over ${RECORDS_PER_INPUT_MAX} records: does the topology have a cycle?`,
    );
  }

  private nextTask(): HostedTask | undefined {
    let next: HostedTask | undefined;
    let oldestMs = Infinity;
    for (const hosted of this.hosted) {
      const timestamp = hosted.task.nextTimestamp() ?? Infinity;
      if (timestamp < oldestMs) [next, oldestMs] = [hosted, timestamp];
    }
    return next;
  }

  private async commitAll(): Promise<void> {
    for (let round = 0, hasProduced = true; hasProduced; round++) {
      if (round === RECORDS_PER_INPUT_MAX)
        throw new StreamsError('the topology has a cycle without end');
      hasProduced = false;
      for (const hosted of this.hosted) {
        for (let isFlushed = false; !isFlushed; ) {
          isFlushed = hosted.task.flush(this.wallTime);
          hasProduced = this.collect(hosted) || hasProduced;
          if (!isFlushed) await this.nextSettlement();
        }
        if (this.nextTask() !== undefined) hasProduced = true;
        await this.processInputs();
      }
    }
    for (const { task } of this.hosted) {
      this.offsetsByTask.set(task.taskId, task.offsets());
      task.state.commit();
    }
  }

  /**
   * Produces a task's output records, collects its skipped errors and starts its async calls. Returns true if it had
   * output records.
   */
  private collect({ task, calls }: HostedTask): boolean {
    const records = task.state.outbox.splice(0);
    for (const record of records) this.produce(record, task.partition);
    this.skipped.push(...task.skipped.splice(0));
    calls.startNew();
    return records.length > 0;
  }

  private nextSettlement(): Promise<void> {
    return new Promise((resolve) => {
      this.onSettled = resolve;
    });
  }
}

function partitionCounts(
  { inputTopics, outputTopics, patterns }: Topology,
  options: Options,
): Map<string, number> {
  const given = options.raw('partitions') ?? 1;
  const topics = [
    ...inputTopics,
    ...outputTopics,
    ...(patterns.length > 0 ? Object.keys(given) : []),
  ];
  const byTopic =
    typeof given === 'object' ? new Options('the option "partitions"', given, topics) : null;
  const countOf = (topic: string): number =>
    byTopic === null
      ? requireInteger('the option "partitions" of test()', given, 1, PARTITIONS_MAX)
      : (byTopic.integer(topic, 1, PARTITIONS_MAX) ?? 1);
  return new Map(topics.map((topic) => [topic, countOf(topic)]));
}

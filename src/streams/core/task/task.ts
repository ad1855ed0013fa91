/**
 * A stream task, which processes one partition of a sub-topology without doing any I/O. Its host, the runtime or the
 * driver of `app.test()`, passes in fetched records and the wall time, and takes out records to produce, async calls
 * and offsets to commit.
 *
 * To commit, the host calls `flush` until it returns true, produces the records in `state.outbox`, commits `offsets()`
 * to Kafka, and then commits the task's state. After an error the task and its state must be discarded.
 */
import { utf8Bytes } from '../byte-string.ts';
import {
  LateRecordError,
  RecordError,
  RefusedRecordError,
  StreamsError,
  TopologyError,
} from '../errors.ts';
import {
  type Header,
  type Message,
  NO_HEADERS,
  NO_TIME,
  type Origin,
  type OutputRecord,
  type Receiver,
} from '../message.ts';
import { murmur3 } from '../operators/murmur3.ts';
import type { Clock, DropReason, DurableTime, TaskContext } from '../operators/operator.ts';
import type { Node, OnError } from '../plan/graph.ts';
import type { TaskSpec } from '../plan/partition-counts.ts';
import type { Store } from '../stores/store.ts';
import type { StorePlan } from '../stores/store-plan.ts';
import { type AsyncCall, AsyncStages, type CallOutcome } from './async-stages.ts';
import { connect } from './dataflow.ts';
import { deadLetters } from './dead-letter.ts';
import { InputQueue } from './input-queue.ts';
import { decodeOffsetMetadata, encodeOffsetMetadata } from './offset-metadata.ts';
import { Punctuations } from './punctuations.ts';
import type { TaskState } from './task-state.ts';

export type CommittedOffset = { readonly offset: number; readonly metadata: string };

export type TaskSettings = {
  readonly onError: OnError;
  readonly onLate: OnError;
  readonly partitionCounts: ReadonlyMap<string, number>;
  readonly globalStores: ReadonlyMap<StorePlan, Store>;
  readonly hasCache: boolean;
  /** Java's `max.task.idle.ms`. -1 never waits for an input that has no buffered records. */
  readonly maxIdleMs: number;
};

/** The records that one step has dropped as late, and the last of them. */
export type LateRecords = {
  readonly count: number;
  readonly origin: Pick<Origin, 'topic' | 'partition' | 'offset'>;
  readonly timestamp: number;
  /** The step's stream time. */
  readonly timeMs: number;
};

type Input = { readonly queue: InputQueue; readonly receive: Receiver };

export class Task implements TaskContext {
  readonly taskId: string;
  readonly partition: number;
  readonly spec: TaskSpec;
  readonly state: TaskState;
  readonly queueByTopic: Map<string, InputQueue> = new Map();
  /** The errors of records that were skipped or sent to a dead letter topic. The runtime removes and logs them. */
  readonly skipped: RecordError[] = [];
  readonly dropCounts: Map<DropReason, number> = new Map();
  /** The late records by step. The runtime removes and logs them. */
  readonly lateByStep: Map<string, LateRecords> = new Map();
  /** The time from the timestamp of an input record until its processing: for the last record, and for all. */
  readonly latency: { lastMs: number; totalMs: number } = { lastMs: NaN, totalMs: 0 };
  /** What the host must run when it closes the task. */
  readonly closeHooks: (() => void)[] = [];
  wallMs: number;
  streamTimeMs: number = NO_TIME;
  origin: Origin;
  /** An estimate of the memory that the record caches take. */
  cachedBytes = 0;
  isCommitRequested = false;
  /** The input topic whose next record must arrive before the task can continue. */
  awaitedTopic: string | null = null;
  private readonly settings: TaskSettings;
  private readonly inputs: Input[] = [];
  private readonly stages: AsyncStages = new AsyncStages(this);
  private readonly punctuations: Record<Clock, Punctuations> = {
    stream: new Punctuations(),
    wall: new Punctuations(),
  };
  private readonly committedTimes: Map<string, number> = new Map();
  private readonly timeByName: Map<string, DurableTime> = new Map();
  private readonly sharedByOwner: Map<object, unknown> = new Map();
  private readonly commitHooks: (() => void)[] = [];
  /**
   * The wall-clock punctuations that are due by this time run before the next record. It does not advance while they
   * wait for async calls, so that frequent punctuations cannot starve the input.
   */
  private wallCutoffMs: number = NO_TIME;

  constructor(
    spec: TaskSpec,
    state: TaskState,
    committed: ReadonlyMap<string, CommittedOffset>,
    settings: TaskSettings,
    wallMs: number,
  ) {
    this.taskId = spec.id;
    this.partition = spec.partition;
    this.spec = spec;
    this.state = state;
    this.settings = settings;
    this.wallMs = wallMs;
    this.origin = this.punctuationOrigin();
    for (const node of spec.subtopology.nodes) this.openInputs(node, committed);
    for (const [plan, store] of state.storeByPlan) {
      if (plan.isCached && (plan.settings?.cache ?? settings.hasCache)) store.enableCache(this);
    }
    const receiverByNode = connect(spec.subtopology, this, this.stages, (node, message, error) =>
      this.fail('process', node, this.origin, message, error),
    );
    for (const [node, receive] of receiverByNode) {
      for (const { topic } of spec.sourcesOf(node))
        this.inputs.push({ queue: this.queueByTopic.get(topic)!, receive });
    }
    this.inputs.reverse().sort((a, b) => +b.queue.source.isTable - +a.queue.source.isTable);
  }

  /** The async calls that are ready to start. The runtime removes them from this array and runs them. */
  get calls(): AsyncCall[] {
    return this.stages.calls;
  }

  get hasOpenCalls(): boolean {
    return !this.stages.isEmpty;
  }

  /** The wall time of the next punctuation. */
  get wallDeadlineMs(): number {
    return this.punctuations.wall.dueMs;
  }

  /** Records the outcome of an async call. The next `process` or `flush` forwards the result downstream. */
  settle(call: AsyncCall, outcome: CallOutcome): void {
    this.stages.settle(call, outcome);
  }

  /** Returns the timestamp of the record that `process` would take next. */
  nextTimestamp(): number | undefined {
    return this.nextInput()?.queue.peek()?.message.timestamp;
  }

  /** Processes up to `countMax` input records and runs due punctuations. Returns the number of records. */
  process(wallMs: number, countMax: number): number {
    this.wallMs = wallMs;
    if (this.punctuations.wall.dueMs > this.wallCutoffMs) this.wallCutoffMs = wallMs;
    this.stages.release();
    let count = 0;
    for (; this.punctuate() && count < countMax && !this.stages.isFull; count++) {
      const input = this.nextInput();
      if (input === undefined) break;
      const { message, origin } = input.queue.take();
      if (message.timestamp > this.streamTimeMs) this.streamTimeMs = message.timestamp;
      this.latency.lastMs = Math.max(0, wallMs - message.timestamp);
      this.latency.totalMs += this.latency.lastMs;
      this.origin = origin;
      input.receive(message);
    }
    return count;
  }

  /**
   * Flushes the record caches before a commit. Returns false if async calls are still pending; call it again after they
   * finish.
   */
  flush(wallMs: number): boolean {
    this.process(wallMs, 0);
    for (const store of this.state.storeByPlan.values()) {
      if (this.hasOpenCalls) return false;
      store.flush();
    }
    if (this.hasOpenCalls) return false;
    for (const hook of this.commitHooks) hook();
    this.cachedBytes = 0;
    this.isCommitRequested = false;
    return true;
  }

  /** Returns the offset to commit for each input topic. */
  offsets(): Map<string, CommittedOffset> {
    const timeByName = new Map<string, number>();
    for (const [name, { ms }] of this.timeByName) if (ms !== NO_TIME) timeByName.set(name, ms);
    const offsets = new Map<string, CommittedOffset>();
    for (const [topic, { position: offset, timeMs: partitionTimeMs }] of this.queueByTopic) {
      if (offset < 0) continue;
      offsets.set(topic, {
        offset,
        metadata: encodeOffsetMetadata({ partitionTimeMs, timeByName }),
      });
    }
    return offsets;
  }

  store<Instance extends Store>(plan: StorePlan<Instance>): Instance {
    const store = this.state.storeByPlan.get(plan) ?? this.settings.globalStores.get(plan);
    if (store === undefined) throw new TopologyError(`this task has no store "${plan.name}"`);
    return store as Instance;
  }

  /**
   * Returns the highest timestamp that the named operator has seen. It is stored in offset metadata under a hash of the
   * name, because that metadata is limited to 4 KiB by default.
   */
  observedTime(name: string): DurableTime {
    const hash = Buffer.from(murmur3(utf8Bytes(name)).slice(0, 6), 'latin1').toString('base64');
    return this.emittedTime(`@${hash}`);
  }

  emittedTime(name: string): DurableTime {
    const time = this.timeByName.get(name) ?? { ms: this.committedTimes.get(name) ?? NO_TIME };
    this.timeByName.set(name, time);
    return time;
  }

  shared<Value>(owner: object, create: () => Value): Value {
    if (!this.sharedByOwner.has(owner)) this.sharedByOwner.set(owner, create());
    return this.sharedByOwner.get(owner) as Value;
  }

  /**
   * Schedules a periodic punctuation, and returns a function that cancels it. Stream-time punctuations run at multiples
   * of the interval, so a restart does not repeat one.
   */
  schedule(step: string, clock: Clock, intervalMs: number, run: (ms: number) => void): () => void {
    const dueMs =
      clock === 'wall'
        ? this.wallMs + intervalMs
        : (Math.floor(this.streamTimeMs / intervalMs) + 1) * intervalMs;
    return this.punctuations[clock].add({ step, intervalMs, run, dueMs });
  }

  beforeCommit(run: () => void): void {
    this.commitHooks.push(run);
  }

  onClose(run: () => void): void {
    this.closeHooks.push(run);
  }

  requestCommit(): void {
    this.isCommitRequested = true;
  }

  partitionCount(topic: string): number {
    return this.settings.partitionCounts.get(topic)!;
  }

  send(record: OutputRecord): void {
    const { topic, timestamp, key, value, headers } = record;
    this.state.output.check(topic, timestamp, key, value, headers);
    this.state.emit(record);
  }

  drop(reason: DropReason): void {
    this.dropCounts.set(reason, (this.dropCounts.get(reason) ?? 0) + 1);
  }

  dropLate(step: string, message: Message, timeMs: number, isLost = true): void {
    const { origin } = this;
    const { timestamp } = message;
    const count = 1 + (this.lateByStep.get(step)?.count ?? 0);
    const { topic, partition, offset } = origin;
    this.lateByStep.set(step, { count, origin: { topic, partition, offset }, timestamp, timeMs });
    this.drop('late');
    const policy = this.nodeOf(step).onLate ?? this.settings.onLate;
    if (!isLost || policy === 'skip') return;
    const cause = new LateRecordError(
      `its time ${timestamp} is too far behind the stream time ${timeMs}`,
    );
    this.apply(policy, new RecordError('process', step, origin, cause), origin, message);
  }

  private nodeOf(step: string): Node {
    return this.spec.subtopology.nodes.find(({ name }) => name === step)!;
  }

  private openInputs(node: Node, committed: ReadonlyMap<string, CommittedOffset>): void {
    for (const source of this.spec.sourcesOf(node)) {
      const { offset = -1, metadata = '' } = committed.get(source.topic) ?? {};
      const queue = new InputQueue(source, this, offset, (origin, record, error) =>
        this.fail('decode', node, origin, record, error),
      );
      const { partitionTimeMs, timeByName } = decodeOffsetMetadata(metadata);
      queue.timeMs = partitionTimeMs;
      this.streamTimeMs = Math.max(this.streamTimeMs, partitionTimeMs);
      for (const [name, ms] of timeByName) {
        this.committedTimes.set(name, Math.max(ms, this.committedTimes.get(name) ?? ms));
      }
      this.queueByTopic.set(source.topic, queue);
    }
  }

  /**
   * Returns the input whose next record has the lowest timestamp. Returns undefined if no input has a record, or if the
   * task must wait for an empty input that may still deliver an older record (`max.task.idle.ms`).
   */
  private nextInput(): Input | undefined {
    const { maxIdleMs } = this.settings;
    let oldest: Input | undefined;
    let oldestMs = Infinity;
    let awaitedTopic: string | null = null;
    for (const input of this.inputs) {
      const { queue } = input;
      const head = queue.peek();
      if (head === null) {
        const hasLag = queue.position < queue.endOffset;
        queue.idleSinceMs = hasLag ? null : (queue.idleSinceMs ?? this.wallMs);
        if (maxIdleMs >= 0 && (hasLag || this.wallMs < queue.idleSinceMs! + maxIdleMs)) {
          awaitedTopic = queue.source.topic;
        }
      } else if (head.message.timestamp < oldestMs) {
        oldest = input;
        oldestMs = head.message.timestamp;
      }
    }
    this.awaitedTopic = oldest === undefined ? null : awaitedTopic;
    return awaitedTopic === null ? oldest : undefined;
  }

  /** Runs the punctuations that are due. Returns false if one must wait for the async calls of earlier records. */
  private punctuate(): boolean {
    const { stream, wall } = this.punctuations;
    const { streamTimeMs, wallCutoffMs, wallMs } = this;
    if (streamTimeMs < stream.dueMs && wallCutoffMs < wall.dueMs) return true;
    return (
      this.runDue(stream, streamTimeMs, streamTimeMs) && this.runDue(wall, wallCutoffMs, wallMs)
    );
  }

  private runDue(punctuations: Punctuations, cutoffMs: number, timestamp: number): boolean {
    while (cutoffMs >= punctuations.dueMs) {
      if (this.hasOpenCalls) return false;
      const due = punctuations.takeDue(timestamp);
      if (due === undefined) break;
      this.origin = this.punctuationOrigin();
      try {
        due.run(timestamp);
      } catch (error) {
        const node = this.nodeOf(due.step);
        this.fail('process', node, this.origin, { timestamp, headers: NO_HEADERS }, error);
      }
    }
    return true;
  }

  private punctuationOrigin(): Origin {
    return { topic: '', partition: this.partition, offset: -1, key: null, value: null };
  }

  /**
   * Applies the `onError` policy to a failed record: throws, skips it, or sends it to the dead letter topic. A
   * `StreamsError` is always rethrown, because it is a fatal error from a step downstream or from a store.
   */
  private fail(
    action: 'decode' | 'process',
    node: Node,
    origin: Origin,
    record: { readonly timestamp: number; readonly headers: readonly Header[] },
    cause: unknown,
  ): void {
    if (cause instanceof StreamsError) throw cause;
    const error = new RecordError(action, node.name, origin, cause);
    this.apply(node.onError ?? this.settings.onError, error, origin, record);
    this.drop('error');
    this.skipped.push(error);
  }

  private apply(
    policy: OnError,
    error: RecordError,
    origin: Origin,
    { timestamp, headers }: Pick<Message, 'timestamp' | 'headers'>,
  ): void {
    const record = { key: origin.key, value: origin.value, timestamp, headers };
    const action = typeof policy === 'function' ? policy(error, record) : policy;
    if (action === 'fail') throw error;
    if (action === 'skip') return;
    let refusal = '';
    for (const letter of deadLetters(action.deadLetter, origin, record, error.cause, this.wallMs)) {
      try {
        this.send(letter);
        return;
      } catch (cause) {
        if (!(cause instanceof RefusedRecordError)) throw cause;
        refusal ||= cause.message;
      }
    }
    error.message += `. Its dead letter cannot be written either: ${refusal}`;
    throw error;
  }
}

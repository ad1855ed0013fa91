/**
 * Keeps the order of records around async steps.
 *
 * Async steps divide a sub-topology into stages, and there is one queue after each stage. Async calls wait in it for
 * their results, and every other record that crosses into a later stage waits behind them. Each stage therefore
 * receives its records in the same order as if the calls were blocking.
 *
 * With exactly-once, records wait in the task until the commit, so no transaction is open during async calls.
 */
import { RingQueue } from '../../../base/collections/ring-queue.ts';
import type { Message, Origin } from '../message.ts';
import type { AsyncStep } from '../plan/graph.ts';

export type CallOutcome = { readonly value: unknown } | { readonly error: unknown };

/** One call of an async step's callback. The runtime runs it, and passes the outcome to `Task.settle`. */
export type AsyncCall = {
  readonly step: AsyncStep;
  readonly message: Message;
  outcome: CallOutcome | null;
};

/** The task state that is saved when a record is queued, and restored when the record's processing resumes. */
export type StageContext = { origin: Origin; streamTimeMs: number };

type Waiting = StageContext & { readonly call: AsyncCall | null; readonly resume: () => void };

type Slots = { running: number; readonly waiting: RingQueue<AsyncCall> };

/**
 * The base limit for records queued behind async calls, which bounds their memory. Each async step raises it in
 * proportion to its concurrency.
 */
const QUEUED_RECORDS_MIN = 1024;

export class AsyncStages {
  /** The async calls that are ready to start. The runtime removes them from this array and runs them. */
  readonly calls: AsyncCall[] = [];
  private readonly context: StageContext;
  private readonly queues: RingQueue<Waiting>[] = [];
  private readonly slotsByStep: Map<AsyncStep, Slots> = new Map();
  private queuedCount = 0;
  private queuedCountMax = QUEUED_RECORDS_MIN;
  /** The number of async steps that are at their concurrency limit. */
  private saturatedCount = 0;

  constructor(context: StageContext) {
    this.context = context;
  }

  get isEmpty(): boolean {
    return this.queuedCount === 0;
  }

  /**
   * Whether the task must stop taking input records, because an async step is at its concurrency limit or too many
   * records are queued.
   */
  get isFull(): boolean {
    return this.saturatedCount > 0 || this.queuedCount >= this.queuedCountMax;
  }

  /**
   * Queues `resume` behind the records that are waiting at the end of `stage`, and behind `call` if one is given. With
   * nothing to wait for, it runs at once.
   */
  pass(stage: number, resume: () => void, call: AsyncCall | null = null): void {
    this.queues[stage] ??= new RingQueue();
    const queue = this.queues[stage];
    if (call === null && queue.size === 0) {
      resume();
      return;
    }
    const { origin, streamTimeMs } = this.context;
    queue.push({ origin, streamTimeMs, call, resume });
    this.queuedCount++;
    if (call !== null) this.start(call);
  }

  settle(call: AsyncCall, outcome: CallOutcome): void {
    call.outcome = outcome;
    const slots = this.slotsByStep.get(call.step)!;
    if (slots.running-- === call.step.concurrency) this.saturatedCount--;
    const next = slots.waiting.shift();
    if (next !== undefined) this.start(next);
  }

  /** Resumes the records at the front of each queue whose calls have ended. */
  release(): void {
    if (this.queuedCount === 0) return;
    const { context } = this;
    const { streamTimeMs } = context;
    for (const queue of this.queues) {
      while (queue?.size > 0 && queue.peek()!.call?.outcome !== null) {
        const waiting = queue.shift()!;
        this.queuedCount--;
        context.origin = waiting.origin;
        context.streamTimeMs = waiting.streamTimeMs;
        waiting.resume();
      }
    }
    context.streamTimeMs = streamTimeMs;
  }

  private start(call: AsyncCall): void {
    const { step } = call;
    let slots = this.slotsByStep.get(step);
    if (slots === undefined) {
      slots = { running: 0, waiting: new RingQueue() };
      this.slotsByStep.set(step, slots);
      this.queuedCountMax += 4 * step.concurrency;
    }
    if (slots.running === step.concurrency) {
      slots.waiting.push(call);
      return;
    }
    if (++slots.running === step.concurrency) this.saturatedCount++;
    this.calls.push(call);
  }
}

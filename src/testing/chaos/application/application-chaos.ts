/** What the opt-in kinds of chaos share: one fault for each stream of requests, and the rules that carry it out. */

import { setMaxListeners } from 'node:events';
import type { QueuedResponse } from '../../../broker/node/response-queue.ts';
import { sleep } from '../../../platform/timers.ts';
import { isApplication } from '../../../protocol/client-kind.ts';
import { endOfTick } from '../../faults/events/cluster-events.ts';
import type { Trigger } from '../../faults/events/trigger.ts';
import { FaultRule } from '../../faults/fault-rule.ts';
import type { TestFaults } from '../../faults/faults.ts';
import {
  type FetchedPartition,
  type RecordFilter,
  type SeenRequest,
  withoutRecords,
} from '../../faults/seen-request.ts';
import type { FaultOptions } from '../../faults/types.ts';
import type { Aim } from '../../verdict/faults/aim.ts';
import {
  APPLICATION_STREAMS_MAX,
  type ApplicationKind,
  type ApplicationPlan,
  planApplicationFault,
} from '../../verdict/faults/chaos-kinds.ts';
import type { Fault } from '../../verdict/faults/fault.ts';
import type { ChaosFault } from '../../verdict/faults/fault-text.ts';

export type ChaosContext = {
  readonly faults: TestFaults;
  readonly seed: number;
  /** The ids of the only faults to inject, or null for all. */
  readonly only: readonly string[] | null;
  /** Replaces the seed. */
  readonly aim: Aim | null;
  readonly fault: Fault;
};

/** Keeps a consumer without records from polling in a tight loop. */
const WITHHELD_FETCH_MS = 50;

type Stream = { readonly plan: ApplicationPlan; requestCount: number };

export abstract class ApplicationChaos implements Trigger {
  protected abstract readonly kind: ApplicationKind;
  protected abstract readonly apiKeys: readonly number[];
  protected readonly faults: TestFaults;
  protected isStopped: boolean = false;
  private readonly stopping: AbortController = new AbortController();
  protected readonly context: ChaosContext;
  private readonly streams: Map<string, Stream> = new Map();
  protected readonly injected: Map<string, ChaosFault> = new Map();
  private readonly removals: Set<() => void> = new Set();

  constructor(context: ChaosContext) {
    this.context = context;
    this.faults = context.faults;
    setMaxListeners(0, this.stopping.signal);
  }

  start(): void {
    this.faults.triggers.add(this);
  }

  stop(): void {
    this.isStopped = true;
    this.stopping.abort();
    this.faults.triggers.remove(this);
    for (const remove of this.removals) remove();
  }

  list(): ChaosFault[] {
    return [...this.injected.values()];
  }

  watches(apiKey: number): boolean {
    return this.apiKeys.includes(apiKey);
  }

  beforeRequest(seen: SeenRequest): Promise<unknown>[] {
    const event = isApplication(seen) ? this.onRequest(seen) : undefined;
    return event === undefined ? [] : [event];
  }

  beforeResponse(
    _seen: SeenRequest,
    _fetched: readonly FetchedPartition[],
    _answer: QueuedResponse,
  ): void {}

  /** Returns the event that the request must wait for, if any. */
  protected abstract onRequest(seen: SeenRequest): Promise<unknown> | undefined;

  /** Counts a request of the stream that `key` names. Returns the fault that hits it, or null. */
  protected next(key: string): ApplicationPlan | null {
    const plan = this.planOf(key);
    return plan !== null && ++this.streams.get(key)!.requestCount === plan.position ? plan : null;
  }

  /** Returns the fault of the stream that `key` names, or null if it has none. */
  protected planOf(key: string): ApplicationPlan | null {
    const { seed, only, aim } = this.context;
    if (!this.streams.has(key) && this.streams.size < APPLICATION_STREAMS_MAX) {
      const plan =
        aim === null
          ? planApplicationFault(seed, this.kind, this.streams.size + 1)
          : aim.planOf(key);
      if (plan !== null) this.streams.set(key, { plan, requestCount: 0 });
    }
    const plan = this.streams.get(key)?.plan ?? null;
    return plan !== null && (only === null || only.includes(plan.id)) ? plan : null;
  }

  /** Lists a fault, or replaces its entry. */
  protected note(
    { id }: ApplicationPlan,
    seen: SeenRequest,
    entry: Pick<ChaosFault, 'moment' | 'text'> & Partial<ChaosFault>,
  ): void {
    this.injected.set(id, {
      id,
      action: this.kind,
      clientId: seen.clientId ?? '',
      isLastWrite: false,
      ...entry,
    });
  }

  protected amend({ id }: Pick<ApplicationPlan, 'id'>, fields: Partial<ChaosFault>): void {
    this.injected.set(id, { ...this.injected.get(id)!, ...fields });
  }

  /** Resolves after the delay, or when chaos stops. */
  protected wait(delayMs: number): Promise<void> {
    return sleep(delayMs, this.stopping.signal);
  }

  /** Withholds records of a topic for a time, or until the returned function is called. */
  protected withhold(
    topic: string,
    durationMs: number,
    filter: RecordFilter = withoutRecords,
    selector: Pick<FaultOptions, 'clientId'> = {},
  ): () => void {
    const rule = new FaultRule({
      ...selector,
      api: 'Fetch',
      topic,
      hasRecords: true,
      delayMs: WITHHELD_FETCH_MS,
    });
    rule.recordFilter = filter;
    const resume = this.insert(rule);
    void this.wait(durationMs).then(resume);
    return resume;
  }

  protected delayAck(seen: SeenRequest, delayMs: number): void {
    if (delayMs > 0 && seen.request['acks'] !== 0) this.hitNow(seen, { delayMs });
  }

  /** Applies a rule until the returned function is called, or chaos stops. */
  protected insert(rule: FaultRule): () => void {
    const drop = this.faults.insert(rule);
    const remove = (): void => {
      drop();
      this.removals.delete(remove);
    };
    this.removals.add(remove);
    return remove;
  }

  /** Applies a fault to the request that the broker is about to take. */
  protected hitNow(seen: SeenRequest, effect: FaultOptions): FaultRule {
    const rule = new FaultRule({ api: seen.api.name, times: 1, ...effect });
    void endOfTick().then(this.insert(rule));
    return rule;
  }
}

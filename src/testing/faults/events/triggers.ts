/** Shows the traffic of all brokers to the triggers, and holds a request until the events that it caused have happened. */
import type { Requester } from '../../../broker/connections/request-context.ts';
import type { QueuedResponse } from '../../../broker/node/response-queue.ts';
import type { WaitingRequest } from '../../../broker/server/fault-port.ts';
import { decodeWaiting, type FetchedPartition, type SeenRequest } from '../seen-request.ts';
import type { ClusterEvents } from './cluster-events.ts';
import { EventFaults } from './event-faults.ts';
import type { Trigger } from './trigger.ts';

export class Triggers {
  private readonly events: ClusterEvents;
  private all: readonly Trigger[] = [];
  /** The connections whose next request has been held, and so has been seen. */
  private readonly held: WeakSet<Requester> = new WeakSet();

  constructor(events: ClusterEvents) {
    this.events = events;
  }

  add(trigger: Trigger): void {
    this.all = [...this.all, trigger];
  }

  remove(trigger: Trigger): void {
    this.all = this.all.filter((it) => it !== trigger);
  }

  /** Whether chaos or a traffic log is watching. Their choices depend on the number and timing of requests. */
  get followsTraffic(): boolean {
    return this.all.some((it) => !(it instanceof EventFaults));
  }

  /** Implements `FaultPort.holds`. */
  holds(waiting: WaitingRequest): boolean {
    if (this.held.delete(waiting.requester)) return false;
    const watching = this.all.filter((it) => it.watches(waiting.api.key));
    const seen = watching.length === 0 ? null : decodeWaiting(waiting);
    if (seen === null || waiting.isRepeat(seen.request)) return false;
    const awaited = watching.flatMap((it) => it.beforeRequest(seen));
    if (awaited.length === 0) return false;
    this.held.add(seen.requester);
    void Promise.all(awaited).then(() => this.events.release(seen));
    return true;
  }

  beforeResponse(
    seen: SeenRequest,
    fetched: readonly FetchedPartition[],
    answer: QueuedResponse,
  ): void {
    for (const trigger of this.all) trigger.beforeResponse(seen, fetched, answer);
  }
}

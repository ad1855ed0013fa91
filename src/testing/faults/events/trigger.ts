/** The interface through which the traffic of clients causes events. */
import type { QueuedResponse } from '../../../broker/node/response-queue.ts';
import type { FetchedPartition, SeenRequest } from '../seen-request.ts';

/** Both methods run inside a broker's tick, where they may read the brokers but not change them. */
export interface Trigger {
  /** Returns whether `beforeRequest` needs the requests of an API. Only those are decoded for it. */
  watches(apiKey: number): boolean;
  /**
   * Sees a request once, before the broker takes it. Returns the events that the request must wait for, which never
   * reject. If there are none, the broker takes the request before any other.
   */
  beforeRequest(seen: SeenRequest): readonly Promise<unknown>[];
  /** Sees a request when its response is ready, before any fault changes that response. */
  beforeResponse(
    seen: SeenRequest,
    fetched: readonly FetchedPartition[],
    answer: QueuedResponse,
  ): void;
}

/**
 * A Fetch request resolved to partitions. It is built once (`fetch-planner.ts`), and read again whenever the request is
 * woken.
 */
import type { Requester } from '../connections/request-context.ts';
import type { FetchItem } from './fetch-item.ts';
import type { FetchSession } from './fetch-session.ts';
import type { Partition } from './partition.ts';

export type FetchPlan = {
  /** The partitions to read. They do not change while the fetch is in the purgatory. */
  items: readonly FetchItem[];
  /** The items of the session's last complete plan if `items` omits idle partitions, and otherwise null. */
  readonly completeItems: readonly FetchItem[] | null;
  readonly requester: Requester;
  readonly apiVersion: number;
  readonly listenerName: string;
  readonly replicaId: number;
  /** The follower's broker epoch (KIP-903), or -1 if it is unknown. */
  readonly replicaEpoch: number;
  readonly minBytes: number;
  readonly maxBytes: number;
  /** The response size above which no further disk read is started for this fetch. */
  readonly fromDiskBytes: number;
  /** The response size above which no further file range is added. 0 if the connection needs the bytes in memory. */
  readonly asRangesBytes: number;
  readonly isReadCommitted: boolean;
  /** Whether a follower replica may serve the request (KIP-392). */
  readonly readsFollowers: boolean;
  /** The consumer's rack if a nearby replica should be selected, else ''. */
  readonly rackId: string;
  /** The session of an incremental fetch. Null for a full fetch. */
  readonly session: FetchSession | null;
  /** The session's next epoch after this request. If the session's value differs, another request has used it since. */
  readonly nextSessionEpoch: number;
  /** Whether this is a full fetch that asks for a new session, which is created with the response. */
  readonly wantsSession: boolean;
};

/** Returns all partitions that the fetcher asks for, including the idle ones. */
export function requestedItems({ items, completeItems }: FetchPlan): readonly FetchItem[] {
  return completeItems?.map((item) => item.asked.item ?? item) ?? items;
}

/** Returns those of the requested partitions that this broker has. */
export function requestedPartitions(plan: FetchPlan): Partition[] {
  return requestedItems(plan).flatMap(({ partition }) => partition ?? []);
}

/**
 * What the rest of the broker knows of tiered storage (KIP-405). This file has only types: the code of this folder is
 * loaded only by a broker that has a remote tier. `RemoteLogManager` implements the interface.
 */
import type { Prng } from '../../base/prng.ts';
import type { ErrorCode } from '../../protocol/error-codes.ts';
import type { ControllerChannel } from '../controller/controller-channel.ts';
import type { Coordinator } from '../coordinators/shards/coordinator.ts';
import type { IsHeld } from '../log/log-directory.ts';
import type { AbortedTransaction } from '../log/segments/transaction-index.ts';
import type { NodeView } from '../node/node-view.ts';
import type { ResponseQueue } from '../node/response-queue.ts';
import type { PeerOutcome, PeerSender } from '../peers/peers.ts';
import type { QuorumHost } from '../quorum/quorum-host.ts';
import type { FollowerFetcher } from '../replication/follower-fetcher.ts';
import type { LossReports } from '../replication/loss-reports.ts';
import type { RemoteSearcher } from '../replication/offset-searches.ts';
import type { Partition } from '../replication/partition.ts';
import type { PartitionTable } from '../replication/partition-table.ts';
import type { ProduceFetchPurgatory } from '../replication/produce-fetch-purgatory.ts';
import type { Replication } from '../replication/replication.ts';

export type TierTag = {
  readonly kind: 'tier';
  readonly purpose: 'readEvents' | 'findFirstEvent' | 'findEnd' | 'publish' | 'bootstrap';
  /** Identifies the request among those with its purpose. */
  readonly id: number;
};

/** The parts of the broker that tiering uses. */
export type TierHost = {
  readonly node: NodeView;
  readonly partitions: PartitionTable;
  readonly waiting: ProduceFetchPurgatory;
  readonly follower: FollowerFetcher;
  readonly replication: Replication;
  readonly losses: LossReports;
  readonly quorum: QuorumHost;
  readonly peers: PeerSender<TierTag>;
  readonly channel: ControllerChannel;
  readonly responses: ResponseQueue;
  readonly isHeld: IsHeld;
  readonly prng: Prng;
};

export type RemoteReadRequest = {
  /** An offset between the log start offset and the local log start offset. */
  readonly offset: number;
  readonly endOffset: number;
  readonly sizeBytesMax: number;
  readonly atLeastOne: boolean;
  readonly isReadCommitted: boolean;
  /** Whether the broker itself parses the batches. Their checksums are then verified, and they are copied into one chunk. */
  readonly isParsed: boolean;
};

export type RemoteRead =
  | {
      readonly kind: 'data';
      /**
       * Whole batches, which may span chunks. Unless the read `isParsed`, their memory is reused after this tick, as soon as no
       * unsent response holds it.
       */
      readonly chunks: Buffer[];
      readonly sizeBytes: number;
      readonly nextOffset: number;
      /** Empty unless the read is `read_committed`. */
      readonly aborted: AbortedTransaction[];
    }
  /** The records are not in memory yet. The partition's parked fetches are woken when they may be. */
  | { readonly kind: 'pending' }
  | { readonly kind: 'failed'; readonly errorCode: ErrorCode }
  /** Compaction removed the rest of the remote records before the topic was tiered: read from the local log start. */
  | { readonly kind: 'local' };

/** A metric of Kafka's BrokerTopicMetrics. It is a counter if its name ends in `_total`. */
export type TierMetric = {
  readonly name: string;
  readonly help: string;
  readonly total: number;
  readonly byTopic: ReadonlyMap<string, number>;
};

export interface RemoteTier extends Coordinator, RemoteSearcher {
  /** Whether the broker has yet to find out if it can read the existing remote segments, and if its logs reach them. */
  readonly isVerifying: boolean;
  /** Whether requests should stay queued for a moment, because tiered partitions would have to reject them. */
  readonly holdsRequests: boolean;
  /** Whether this broker has a replica of a tiered partition. */
  readonly hasLogs: boolean;
  /** Whether uploads or deletions are running or queued. */
  readonly hasDueJobs: boolean;
  /** The uploads and deletions that have succeeded. */
  readonly doneJobCount: number;
  /** Handles the object store's completions, and returns whether there were any. */
  takeCompletions(): boolean;
  onOutcome(tag: TierTag, outcome: PeerOutcome<unknown>): void;
  /** Runs uploads and remote retention now, because the wall clock has jumped. */
  onClockSet(): void;
  /** Reads from memory. It never waits for the store, but starts loading what is missing. */
  read(partition: Partition, request: RemoteReadRequest): RemoteRead;
  metrics(): TierMetric[];
}

export type NewRemoteTier = (host: TierHost) => RemoteTier;

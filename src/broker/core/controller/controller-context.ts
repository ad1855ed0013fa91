/**
 * The state that the active controller reads when it processes a command. `image` is the hard state: the contents of
 * the metadata log, including records that are not committed yet. `soft` is in-memory state that may be lost on a
 * controller failover, and holds nothing that was acknowledged to a client.
 */

import type { NamesByCase } from '../../../base/collections/names-by-case.ts';
import type { Prng } from '../../../base/prng.ts';
import type { KafkaConfig } from '../config/kafka-config.ts';
import type { MetadataImageView } from '../metadata/image.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import { newOutbox, type Outbox } from '../outbox.ts';
import type { Disconnects } from './brokers/disconnects.ts';
import type { Heartbeats } from './brokers/heartbeats.ts';
import type { LogEnds } from './partitions/log-ends.ts';

export type ControllerSoft = {
  /** The source of randomness for ids and replica placement. */
  readonly prng: Prng;
  /**
   * Topic names by `collisionKey`, which is equal for names that differ only in `.` and `_`. Without this index,
   * checking new topics for such collisions would take quadratic time.
   */
  readonly namesByCollisionKey: Map<string, Set<string>>;
  readonly namesByCase: NamesByCase;
  /** The `aclKey` of every ACL, used to detect duplicates. */
  readonly aclKeys: Set<string>;
  /** Delegation token ids by their base64 HMAC; null until the index is first needed. */
  tokenIdBySecret: Map<string, string> | null;
  readonly heartbeats: Heartbeats;
  readonly disconnects: Disconnects;
  readonly logEnds: LogEnds;
  /** The time of the next check for partitions that are not led by their preferred replica. */
  nextBalanceAtMs: number;
  nextUncleanElectionAtMs: number;
  /** The time of the next removal of expired delegation tokens. */
  nextTokenExpiryAtMs: number;
  /** The time at which the next NoOpRecord is appended to an idle log. */
  nextNoOpAtMs: number;
};

export type ControllerOutbox = Outbox<MetadataRecord> & {
  /**
   * The `kraft.version` to upgrade the quorum to, or null for no change. The upgrade is written as a control record
   * before `records`.
   */
  kraftVersion: number | null;
  /** Messages for the node's log. */
  readonly warnings: string[];
};

export function newControllerOutbox(): ControllerOutbox {
  return { ...newOutbox(), kraftVersion: null, warnings: [] };
}

export type ControllerContext = {
  readonly image: MetadataImageView;
  readonly soft: ControllerSoft;
  /** This node's config, including the dynamic configs in `image`. */
  readonly config: KafkaConfig;
  readonly clusterId: string;
  /** The `kraft.version` according to the quorum's control records. */
  readonly kraftVersion: number;
  /** The reason why the quorum cannot upgrade to the latest `kraft.version`; null if it can or already has. */
  readonly kraftUpgradeRefusal: string | null;
  /**
   * The node ids of the quorum's voters. A feature level can change only after every voter has registered as a
   * controller.
   */
  readonly voterIds: readonly number[];
  /** Returns when a node last fetched the metadata log from this leader, or -1 if it has not. */
  readonly lastFetchAtMs: (nodeId: number) => number;
  /** Describes the user's file or folder that has a partition's name in this node's log directories, or returns null. */
  readonly describeForeignEntry: (topic: string, partitionIndex: number) => string | null;
  /** The metadata log offset that the first record produced by the current command will get. */
  readonly nextMetadataOffset: number;
  /** Monotonic time, for sessions and other deadlines. */
  readonly nowMs: number;
  /** Wall-clock time, for timestamps. */
  readonly wallMs: number;
};

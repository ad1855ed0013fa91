/**
 * The read-only view of a node that every part may use: its id, the time, its config and the committed metadata.
 * `Broker` implements it. A part receives all other dependencies through its constructor.
 */
import type { BrokerLogger } from '../../base/logger.ts';
import type { KafkaConfig } from '../core/config/kafka-config.ts';
import type { MetadataImageView } from '../core/metadata/image.ts';
import type { TickBudget } from '../log/tasks/tick-budget.ts';
import type { NodeFindings } from './node-findings.ts';

export interface NodeView {
  readonly nodeId: number;
  /** The epoch of this broker's registration, or -1 if it is not registered. */
  readonly brokerEpoch: number;
  /** Whether the node started with an empty metadata log, and so is new to the cluster. */
  readonly isNewToCluster: boolean;
  /** Whether this member of a cluster has started on log directories without a partition or a sign of an earlier run. */
  readonly hasStartedBlank: boolean;
  /** Whether the last run may have ended in a power failure, rather than in a graceful shutdown or a kill. */
  readonly mayHaveLostWrites: boolean;
  /**
   * Which of this broker's runs has left the log directories, by the epoch in their clean shutdown marker. A copy of a
   * stopped broker is from the `last` run, and a backup from an `earlier` one. Valid once the image has the registration.
   */
  readonly resumedRun: 'last' | 'earlier' | 'unknown';
  /** The monotonic time and the wall-clock time of the current tick. */
  readonly nowMs: number;
  readonly wallMs: number;
  /** The current config. The object is replaced when a dynamic broker config changes. */
  readonly config: KafkaConfig;
  /** The committed metadata. The object is replaced when the quorum leader sends a snapshot. */
  readonly image: MetadataImageView;
  /** The budget for work whose size follows the data. */
  readonly budget: TickBudget;
  readonly logger: BrokerLogger;
  readonly findings: NodeFindings;
  /** Whether shutdown has begun. Parked requests then complete without further waiting. */
  readonly isStopping: boolean;
}

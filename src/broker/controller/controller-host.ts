/**
 * Runs core/controller on the metadata log. For each command it calls `decide`, replays the records into the working
 * image so that the next command sees them, proposes them, and parks the response. A response is released when this
 * node has applied every record proposed before it, so what it reports is already true here: a topic's partitions have
 * their leaders and logs before CreateTopics returns.
 *
 * There are two images: the committed one, which every node has (MetadataLoader), and the working copy here, which also
 * contains the proposed but uncommitted records. Only the active controller has a working copy.
 */
import { assert } from '../../base/assert.ts';
import { RingQueue } from '../../base/collections/ring-queue.ts';
import type { Prng } from '../../base/prng.ts';
import { ConfigError } from '../../protocol/config/config-value.ts';
import { ConfigResourceType } from '../../protocol/config/resource-type.ts';
import type { LogEndReport } from '../../protocol/log-end-reports.ts';
import type { KafkaConfig } from '../core/config/kafka-config.ts';
import type { StateSeenByClients } from '../core/controller/bump-after-restore.ts';
import { decide, newControllerSoft } from '../core/controller/controller.ts';
import type { ControllerCommand } from '../core/controller/controller-command.ts';
import {
  type ControllerOutbox,
  type ControllerSoft,
  newControllerOutbox,
} from '../core/controller/controller-context.ts';
import { replayDecided } from '../core/controller/invariants.ts';
import { nextDeadlineMs } from '../core/controller/periodic-tasks.ts';
import { RECORDS_MAX } from '../core/controller/record-limits.ts';
import { newMetadataDelta } from '../core/metadata/delta.ts';
import {
  configsOf,
  LeaderRecoveryState,
  type MetadataImage,
  type MetadataImageView,
} from '../core/metadata/image.ts';
import type { MetadataRecord } from '../core/metadata/metadata-record.ts';
import type { LogManager } from '../log/manager/log-manager.ts';
import type { NodeView } from '../node/node-view.ts';
import type { ResponseQueue } from '../node/response-queue.ts';
import type { NotePlace } from '../node/ticket-place.ts';

/** The part of the quorum that the controller uses. */
export type ControllerQuorum = {
  /** The offset that the next proposed record gets. */
  readonly nextOffset: number;
  readonly clusterId: string;
  /** The epoch in which this node leads the quorum, or -1 if it is not the leader. */
  readonly leadingEpoch: number;
  readonly kraftVersion: number;
  readonly kraftUpgradeRefusal: string | null;
  readonly voterIds: readonly number[];
  /** Returns when a node last fetched the metadata log from this leader, or -1 if it has not. */
  lastFetchAtMs(nodeId: number): number;
  /** Appends the records atomically, as one batch. */
  propose(records: readonly MetadataRecord[]): void;
  /** Upgrades `kraft.version`. Call it only if `kraftUpgradeRefusal` is null. */
  upgradeKraftVersion(kraftVersion: number): void;
};

type LocalLogs = Pick<LogManager, 'describeForeignEntry'>;

type ParkedReply = {
  readonly ticket: number;
  readonly response: object;
  /** The metadata offset that this node must have applied before the response is sent. */
  readonly requiredOffset: number;
  /** Whether a broker's session or an ISR depends on the response, which therefore waits for no local partitions. */
  readonly isUrgent: boolean;
};

export class ControllerHost {
  private readonly node: NodeView;
  private readonly responses: ResponseQueue;
  private readonly quorum: ControllerQuorum;
  /** The records that initialize an empty metadata log, if this controller is the first leader. */
  private readonly bootstrapRecords: readonly MetadataRecord[];
  /** This node's partitions, or null if it is not a broker. */
  private readonly logs: LocalLogs | null;
  /** The users' files and folders that the log has named already, because clients repeat automatic creation. */
  private readonly reportedEntries: Set<string> = new Set();
  private readonly soft: ControllerSoft;
  private readonly out: ControllerOutbox;
  private readonly parked: RingQueue<ParkedReply>;
  private working: MetadataImage | null;
  /** The quorum epoch in which the controller became active, or -1 while it is inactive. */
  activeEpoch: number;
  /** This node's config with the dynamic configs of the working image. */
  private config: KafkaConfig;
  private appliedOffset: number;
  /** The number of unclean elections that this node has decided as the active controller. */
  uncleanElectionCount = 0;
  /** The connection on which each broker sent its last heartbeat, by broker id. */
  private readonly heartbeatConnections: Map<number, number> = new Map();

  constructor(
    node: NodeView,
    responses: ResponseQueue,
    quorum: ControllerQuorum,
    prng: Prng,
    bootstrapRecords: readonly MetadataRecord[],
    logs: LocalLogs | null = null,
  ) {
    this.logs = node.config.isBroker ? logs : null;
    this.node = node;
    this.responses = responses;
    this.quorum = quorum;
    this.bootstrapRecords = bootstrapRecords;
    this.soft = newControllerSoft(prng);
    this.out = newControllerOutbox();
    this.parked = new RingQueue();
    this.working = null;
    this.activeEpoch = -1;
    this.config = node.config;
    this.appliedOffset = -1;
  }

  /** Whether this node is the active controller. It becomes false as soon as this node loses the quorum leadership. */
  get isActive(): boolean {
    return this.working !== null && this.quorum.leadingEpoch === this.activeEpoch;
  }

  get parkedCount(): number {
    return this.parked.size;
  }

  /** Makes this the active controller. `image` must reflect the entire log, and becomes the working copy. */
  activate(image: MetadataImage, leaderEpoch: number): void {
    assert(this.working === null, 'the controller is already active');
    this.working = image;
    this.activeEpoch = leaderEpoch;
    this.appliedOffset = image.metadataOffset;
    this.refreshConfig();
    this.run({ kind: 'activated', bootstrap: this.bootstrapRecords });
  }

  /**
   * Deactivates the controller and drops its working image. Pending requests get no result and must be retried, because
   * their uncommitted records may or may not commit later.
   */
  deactivate(): void {
    this.working = null;
    this.activeEpoch = -1;
    this.out.records.length = 0;
    this.out.replies.length = 0;
    for (let reply = this.parked.shift(); reply !== undefined; reply = this.parked.shift()) {
      this.responses.refuse(reply.ticket);
    }
  }

  /** Runs a command. The response goes to the command's ticket. */
  submit(command: ControllerCommand & { readonly ticket: number }): void {
    if (this.isActive) this.run(command);
    else this.responses.refuse(command.ticket);
  }

  /** Remembers the connection of a broker's heartbeat, so that `onConnectionClosed` can tell whose it was. */
  noteHeartbeat(brokerId: number, connectionId: number): void {
    if (this.getWorking().brokers.has(brokerId))
      this.heartbeatConnections.set(brokerId, connectionId);
  }

  /** Takes the reports of a heartbeat that has just been submitted, so that an election sees the heartbeat's effects. */
  onLogEnds(senderId: number, reports: readonly LogEndReport[]): void {
    if (this.isActive) this.run({ kind: 'logEnds', senderId, reports });
  }

  onConnectionClosed(connectionId: number): void {
    for (const [brokerId, id] of this.heartbeatConnections) {
      if (id !== connectionId) continue;
      this.heartbeatConnections.delete(brokerId);
      this.onDisconnected(brokerId);
    }
  }

  /** Reports that a connection to or from a node has failed. If that node is a broker, its process may have died. */
  onDisconnected(nodeId: number): void {
    if (this.isActive && nodeId !== this.node.nodeId)
      this.run({ kind: 'brokerDisconnected', brokerId: nodeId });
  }

  /**
   * Raises leader epochs and the next producer id above the values that connected clients have already seen
   * (`remembered`). This method is called after a test has restored a snapshot, which resets those values.
   */
  bumpAfterRestore(remembered: StateSeenByClients): void {
    this.run({ kind: 'outdated', ...remembered });
  }

  /** Returns when `runDeadlines` is next due, or Infinity if this is not the active controller. */
  nextDeadlineMs(): number {
    return this.isActive ? nextDeadlineMs(this.soft) : Number.POSITIVE_INFINITY;
  }

  runDeadlines(): void {
    while (this.nextDeadlineMs() <= this.node.nowMs) this.run({ kind: 'deadline' });
  }

  /** Releases the responses that waited for this node to apply the log up to `metadataOffset`, inclusive. */
  onApplied(metadataOffset: number): void {
    if (metadataOffset > this.appliedOffset) this.appliedOffset = metadataOffset;
    this.release();
  }

  /** Like `onApplied`, but only for urgent responses, while this node still creates or deletes partitions. */
  onPartlyApplied(metadataOffset: number): void {
    for (let left = this.parked.size; left > 0; left--) {
      const reply = this.parked.shift()!;
      if (reply.isUrgent && reply.requiredOffset <= metadataOffset)
        this.responses.put(reply.ticket, reply.response);
      else this.parked.push(reply);
    }
  }

  notePlaces(note: NotePlace): void {
    for (let i = 0; i < this.parked.size; i++) {
      const { ticket, requiredOffset } = this.parked.at(i)!;
      note(ticket, { kind: 'controller', requiredOffset });
    }
  }

  private release(): void {
    for (;;) {
      const reply = this.parked.peek();
      if (reply === undefined || reply.requiredOffset > this.appliedOffset) return;
      this.parked.shift();
      this.responses.put(reply.ticket, reply.response);
    }
  }

  private run(command: ControllerCommand): void {
    const working = this.getWorking();
    const { out } = this;
    const { nowMs, wallMs } = this.node;
    const { nextOffset, clusterId, kraftVersion, kraftUpgradeRefusal, voterIds } = this.quorum;
    const context = {
      image: working,
      soft: this.soft,
      config: this.config,
      clusterId,
      kraftVersion,
      kraftUpgradeRefusal,
      voterIds,
      lastFetchAtMs: (nodeId: number) => this.quorum.lastFetchAtMs(nodeId),
      describeForeignEntry: this.describeForeignEntry,
      nextMetadataOffset: nextOffset,
      nowMs,
      wallMs,
    };
    decide(context, command, out);
    for (const warning of out.warnings.splice(0)) this.node.logger.warn(warning);
    if (out.kraftVersion !== null) {
      this.quorum.upgradeKraftVersion(out.kraftVersion);
      out.kraftVersion = null;
    }
    if (out.records.length > 0) {
      this.replayAll(working, out.records);
      // Propose at most `RECORDS_MAX` records per batch. This splits no atomic change, because the controller rejects
      // changes that exceed one batch (record-limits).
      while (out.records.length > 0) this.quorum.propose(out.records.splice(0, RECORDS_MAX));
    }
    const requiredOffset = this.quorum.nextOffset - 1;
    const isUrgent = command.kind === 'brokerHeartbeat' || command.kind === 'alterPartition';
    for (const { ticket, response } of out.replies) {
      this.parked.push({ ticket, response, requiredOffset, isUrgent });
    }
    out.replies.length = 0;
    // Release responses now: if the command wrote no records, no `onApplied` call would follow.
    this.release();
  }

  /** Also logs the entry, because no client sees the error of an internal topic, or of automatic creation in strict mode. */
  private readonly describeForeignEntry = (topic: string, index: number): string | null => {
    const foreign = this.logs?.describeForeignEntry(topic, index) ?? null;
    if (foreign !== null && !this.reportedEntries.has(foreign)) {
      this.reportedEntries.add(foreign);
      this.node.logger.warn(`Cannot create partition ${topic}-${index}: ${foreign}.`);
    }
    return foreign;
  };

  private replayAll(working: MetadataImage, records: readonly MetadataRecord[]): void {
    const delta = newMetadataDelta();
    for (const record of records) {
      if (isUncleanElection(working, record)) this.uncleanElectionCount++;
      replayDecided(working, record, delta);
    }
    const hasBrokerConfig = delta.changedConfigs.some(
      ({ resourceType }) => resourceType === ConfigResourceType.BROKER,
    );
    if (hasBrokerConfig) this.refreshConfig();
  }

  private refreshConfig(): void {
    const image: MetadataImageView = this.getWorking();
    const defaults = configsOf(image, ConfigResourceType.BROKER, '');
    const own = configsOf(image, ConfigResourceType.BROKER, String(this.config.nodeId));
    try {
      // Invalid configs are skipped silently here, because `publish-metadata.ts` already logs them.
      this.config = this.config.withUsableDynamic(defaults, own, () => {});
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      this.node.logger.warn('ignoring dynamic broker configs that are invalid on this controller', {
        error: error.message,
      });
    }
  }

  private getWorking(): MetadataImage {
    assert(this.working !== null, 'the controller is not active');
    return this.working;
  }
}

/**
 * Whether the record elects a leader that may lack acknowledged records. Such a leader must recover its log, so the
 * record says so, unless the partition is still recovering from an earlier unclean election.
 */
function isUncleanElection(image: MetadataImageView, record: MetadataRecord): boolean {
  if (record.kind !== 'PartitionChangeRecord' || record.leader < 0) return false;
  const { RECOVERING } = LeaderRecoveryState;
  if (record.leaderRecoveryState === RECOVERING) return true;
  const before = image.topicsById.get(record.topicId)?.partitions[record.partitionId];
  return (
    before?.leaderRecoveryState === RECOVERING &&
    ![...before.isr, ...before.elr].includes(record.leader)
  );
}

/**
 * Runs the Raft state machine (core/raft) on the metadata log. The host passes it one command at a time and performs
 * its effects in order (`raft-command.ts` explains why the order matters). Decoded batches wait in `MetadataLogTail` until
 * the high watermark passes them, and only then reach the metadata loader and the controller.
 *
 * Invariant: core/raft learns that data is durable only through `flushed`, after the disk has confirmed the fsync.
 */

import { assert, unreachable } from '../../base/assert.ts';
import { HaltError } from '../../base/halt.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import type { Prng } from '../../base/prng.ts';
import { METADATA_TOPIC_ID } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KRAFT_VERSION_LATEST } from '../core/metadata/features.ts';
import type { MetadataImageView } from '../core/metadata/image.ts';
import type { MetadataRecord } from '../core/metadata/metadata-record.ts';
import {
  describeQuorum,
  lastFetchAtMsOf,
  leaderEpochOf,
  leaderOf,
  type QuorumDescription,
  type QuorumStatus,
  quorumStatusOf,
  votersBefore,
} from '../core/raft/describe-quorum.ts';
import { NO_ELECTION } from '../core/raft/election-state.ts';
import { decide, newRaft } from '../core/raft/raft.ts';
import type {
  RaftCommand,
  RaftEffect,
  RaftOptions,
  RaftStart,
  SnapshotVoters,
} from '../core/raft/raft-command.ts';
import type { RaftRequest, SnapshotId } from '../core/raft/raft-message.ts';
import type { Raft } from '../core/raft/raft-state.ts';
import { checkKraftVersionUpgrade } from '../core/raft/voters/kraft-version.ts';
import { endpointNamed, type VoterSet } from '../core/raft/voters/voter-set.ts';
import type { Disk } from '../log/disk.ts';
import type { Log } from '../log/log.ts';
import type { NodeView } from '../node/node-view.ts';
import type { NotePlace } from '../node/ticket-place.ts';
import type { PeerAddress } from '../peers/peer-connection.ts';
import { readQuorumState, writeQuorumState } from '../storage/quorum-state.ts';
import { StorageError } from '../storage/storage-format.ts';
import { CommittedOffsetFile } from './committed-offset-file.ts';
import { FlushedEnd } from './flushed-end.ts';
import { metadataLogFailed, writeOrHalt } from './metadata-log.ts';
import { findEpochDamage, type MetadataDamage } from './metadata-log-reader.ts';
import { type CommittedBatch, MetadataLogTail } from './metadata-log-tail.ts';
import { type LoadedSnapshot, MetadataSnapshots } from './metadata-snapshots.ts';
import { QuorumLatencies } from './quorum-latencies.ts';
import { QuorumLogView } from './quorum-log-view.ts';
import { QuorumReplies, type ReplyPort } from './quorum-replies.ts';
import {
  describeMissingVote,
  foreignHistoryError,
  QuorumReporter,
  type ReportingNode,
} from './quorum-reporter.ts';
import { type SnapshotPolicy, SnapshotSchedule } from './snapshot-schedule.ts';

export type QuorumOptions = SnapshotPolicy & { readonly raft: RaftOptions };

/** Sends requests to other replicas, and responses to their requests. */
export type QuorumPorts = ReplyPort & {
  send(address: PeerAddress, request: RaftRequest, correlationId: number): void;
};

export type Leadership = {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  /** The start offset of the current epoch if this node is its leader, else -1. */
  readonly epochStartOffset: number;
};

export class QuorumHost {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly snapshots: MetadataSnapshots;
  /** The offset before which all records are committed. */
  committedEndOffset: number;
  leadership: Leadership;
  /** Whether the quorum no longer needs this node, so that it can exit. */
  hasShutDown: boolean;
  /** The number of leader changes that this node has seen since startup. */
  newLeaderCount: number;
  /** The number of batches and snapshots from the leader that could not be decoded. */
  loadErrorCount: number;
  readonly latencies: QuorumLatencies;
  /** The records for an empty log that Apache Kafka 4.4's storage tool puts into snapshot 0 (KIP-1170), or null. */
  bootstrapRecords: readonly MetadataRecord[] | null = null;

  private readonly disk: Disk;
  private readonly log: Log;
  private readonly schedule: SnapshotSchedule;
  private readonly ports: QuorumPorts;
  private readonly logger: BrokerLogger;
  private readonly view: QuorumLogView;
  private readonly raft: Raft;
  private readonly out: RaftEffect[];
  /**
   * The queue of Raft commands to run. A command that an effect triggers waits here until the current one has finished.
   */
  private readonly commands: RaftCommand[];
  private isDeciding: boolean;
  private readonly tail: MetadataLogTail;
  /** Null on a node without other controllers, which never follows a leader. */
  private readonly committedFile: CommittedOffsetFile | null;
  private readonly flushedEnd: FlushedEnd;
  private readonly replies: QuorumReplies;
  private readonly reporter: QuorumReporter;
  private installedSnapshot: LoadedSnapshot | null;
  private reportedFlushedEndOffset: number;
  private nowMs: number;
  private wallMs: number;

  /**
   * Loads the quorum state and the latest snapshot. `log` is partition 0 of `__cluster_metadata`, already loaded and
   * recovered.
   */
  constructor(
    node: ReportingNode & Pick<NodeView, 'nowMs' | 'wallMs'>,
    disk: Disk,
    log: Log,
    options: QuorumOptions,
    ports: QuorumPorts,
    prng: Prng,
  ) {
    const { logger, nowMs, wallMs } = node;
    assert(log.topicId === METADATA_TOPIC_ID, 'the metadata log has the wrong topic id');
    this.clusterId = options.raft.clusterId;
    this.nodeId = options.raft.nodeId;
    this.snapshots = new MetadataSnapshots(disk, log.directory);
    this.leadership = { leaderId: -1, leaderEpoch: 0, epochStartOffset: -1 };
    this.hasShutDown = false;
    this.newLeaderCount = 0;
    this.loadErrorCount = 0;
    this.latencies = new QuorumLatencies(nowMs);
    this.disk = disk;
    this.log = log;
    this.schedule = new SnapshotSchedule(this.snapshots, options, logger, nowMs);
    this.ports = ports;
    this.logger = logger;
    this.out = [];
    this.commands = [];
    this.isDeciding = false;
    this.tail = new MetadataLogTail(log);
    this.committedFile = options.raft.isAlone
      ? null
      : new CommittedOffsetFile(disk, log.directory, this.tail.marks, node.logger);
    this.flushedEnd = new FlushedEnd(log);
    this.replies = new QuorumReplies(log, this.snapshots);
    this.nowMs = nowMs;
    this.wallMs = wallMs;
    this.installedSnapshot = this.loadSnapshot();
    this.committedEndOffset = this.installedSnapshot?.endOffset ?? log.logStartOffset;
    const controls = this.tail.loadFrom(this.committedEndOffset, disk);
    this.separateBootstrapRecords();
    this.view = new QuorumLogView(log, this.tail, this.snapshots);
    this.reportedFlushedEndOffset = this.view.flushedEndOffset;
    const start = this.loadStart(controls);
    this.raft = newRaft(options.raft, { log: this.view, prng }, start, nowMs, this.out);
    this.reporter = new QuorumReporter(node, this.raft, this.tail, nowMs);
    this.onDamage(findEpochDamage(log, this.committedEndOffset));
    this.performAll();
    if (this.voterIds.length > 1) this.run({ kind: 'electEarly' });
    // A single voter becomes leader immediately, and everything that it had fsynced is committed.
    const { epochStartOffset } = this.leadership;
    if (epochStartOffset > this.committedEndOffset) this.committedEndOffset = epochStartOffset;
  }

  // --- queries ---

  get quorumEpoch(): number {
    return this.leadership.leaderEpoch;
  }

  get leaderId(): number {
    return this.leadership.leaderId;
  }

  /** Whether this node leads, or has fetched from the leader in time. `leaderId` outlasts a lost majority; this does not. */
  get hasLiveLeader(): boolean {
    const { role } = this.raft;
    return role.kind === 'leader' || (role.kind === 'follower' && role.hasFetched);
  }

  /** Why this controller does not count as a voter yet, or null. Unlike the logged finding, it has no quiet period. */
  get missingVote(): string | null {
    return describeMissingVote(this.raft);
  }

  /** The epoch in which this node may propose records, or -1 if it is not the leader. */
  get leadingEpoch(): number {
    return leaderEpochOf(this.raft);
  }

  get kraftVersion(): number {
    return this.votersBefore(Number.MAX_SAFE_INTEGER).kraftVersion;
  }

  /** The reason why `upgradeKraftVersion` would fail, or null if it would succeed. */
  get kraftUpgradeRefusal(): string | null {
    return checkKraftVersionUpgrade(this.raft, KRAFT_VERSION_LATEST);
  }

  get voterIds(): readonly number[] {
    return this.votersBefore(Number.MAX_SAFE_INTEGER).voters.map(({ voterId }) => voterId);
  }

  /** Returns the voter set according to the records before `endOffset`. */
  votersBefore(endOffset: number): VoterSet {
    return votersBefore(this.raft, endOffset);
  }

  /** Whether the snapshot or the log that startup has loaded contains metadata records. */
  get hasMetadata(): boolean {
    return (this.snapshots.latest?.endOffset ?? 0) > 0 || this.tail.records().next().done !== true;
  }

  /** The offset of the next proposal's first record. */
  get nextOffset(): number {
    return this.log.logEndOffset;
  }

  /** Returns the active controller's address, or null while no leader is known. */
  findLeaderAddress(): PeerAddress | null {
    const { listenerName } = this.raft.options;
    const endpoint = endpointNamed(leaderOf(this.raft).endpoints, listenerName);
    return endpoint === undefined ? null : { host: endpoint.host, port: endpoint.port };
  }

  get lastSnapshotAtMs(): number {
    return this.schedule.lastSnapshotAtMs;
  }

  status(): QuorumStatus {
    return quorumStatusOf(this.raft);
  }

  lastFetchAtMs(nodeId: number): number {
    return lastFetchAtMsOf(this.raft, nodeId);
  }

  describe(): QuorumDescription {
    return describeQuorum(this.raft, this.nowMs, this.wallMs);
  }

  // --- events ---

  beginTick(nowMs: number, wallMs: number): void {
    this.nowMs = nowMs;
    this.wallMs = wallMs;
  }

  /** Handles disk completions: reports fsyncs to the core, and resumes requests whose reads have finished. */
  onCompletions(completedReads: readonly { readonly readId: number }[]): void {
    const { logDirectory } = this.log;
    if (logDirectory.error !== null) throw metadataLogFailed(logDirectory.error);
    const { flushedEndOffset } = this.view;
    if (flushedEndOffset > this.reportedFlushedEndOffset) {
      this.reportedFlushedEndOffset = flushedEndOffset;
      this.flushedEnd.onFlushed();
      this.run({ kind: 'flushed' });
    }
    for (const { ticket, listenerName, request } of this.replies.takeRead(completedReads)) {
      this.onRequest(ticket, listenerName, request);
    }
  }

  onRequest(ticket: number, listenerName: string, request: RaftRequest): void {
    this.replies.begin({ ticket, listenerName, request });
    this.run({ kind: 'request', ticket, listenerName, request });
  }

  notePlaces(note: NotePlace): void {
    for (const ticket of this.replies.tickets()) note(ticket, { kind: 'quorum' });
  }

  onRequestGone(ticket: number): void {
    if (this.replies.forget(ticket)) this.run({ kind: 'requestGone', ticket });
  }

  /** Handles the response to, or the failure of, a request that was passed to `ports.send`. */
  onOutcome(command: RaftCommand): void {
    if (command.kind === 'requestFailed' && command.reason === 'malformed') {
      this.loadErrorCount++;
      this.reporter.onMalformedResponse(this.nowMs);
    }
    this.run(command);
  }

  /** Sets the `metadata.version` that determines the record versions that `propose` writes. */
  set metadataVersion(metadataVersion: number) {
    this.tail.metadataVersion = metadataVersion;
  }

  /** Appends the records atomically, as one batch. Returns the offset of the last record. */
  propose(records: readonly MetadataRecord[]): number {
    assert(records.length > 0, 'a proposal must contain records');
    const leaderEpoch = leaderEpochOf(this.raft);
    assert(leaderEpoch >= 0, 'only the leader may propose records');
    const recordCount = records.length;
    this.run({ kind: 'propose', leaderEpoch, recordCount, payload: records });
    return this.nextOffset - 1;
  }

  /** Upgrades `kraft.version`, which moves the voter set from the static config into the log. */
  upgradeKraftVersion(kraftVersion: number): void {
    const leaderEpoch = leaderEpochOf(this.raft);
    this.run({
      kind: 'upgradeKraftVersion',
      ticket: 0,
      leaderEpoch,
      kraftVersion,
      validateOnly: false,
    });
  }

  /** Resigns leadership and waits for a successor until `deadlineMs`. `hasShutDown` reports completion. */
  shutDown(deadlineMs: number): void {
    this.run({ kind: 'shutDown', deadlineMs });
  }

  /**
   * Returns and clears the snapshot from which the metadata image must be rebuilt: the one loaded at startup, or one
   * fetched from the leader. Returns null if there is none.
   */
  takeSnapshot(): LoadedSnapshot | null {
    const snapshot = this.installedSnapshot;
    this.installedSnapshot = null;
    return snapshot;
  }

  /**
   * Returns the metadata records that `takeCommitted` has not returned yet: the uncommitted ones, which may still be
   * truncated, and any that were committed since its last call.
   */
  uncommittedRecords(): Iterable<MetadataRecord> {
    return this.tail.records();
  }

  /** Returns the batches committed since the last call, in order. Call it after `onCompletions`. */
  takeCommitted(): CommittedBatch[] {
    const batches = this.tail.takeBefore(this.committedEndOffset);
    if (batches.length > 0) this.committedFile?.write(batches.at(-1)!.lastOffset);
    for (const { sizeBytes, quorumEpoch, timestampMs } of batches) {
      this.schedule.onCommitted(sizeBytes);
      if (quorumEpoch !== this.leadingEpoch) continue;
      this.latencies.onCommitted(Math.max(0, this.wallMs - timestampMs), this.nowMs);
    }
    return batches;
  }

  /**
   * Runs election and retry timers, writes a snapshot of the committed image if one is due, and deletes old snapshots.
   */
  runDeadlines(image: MetadataImageView): void {
    if (this.deadlineMs <= this.nowMs) this.run({ kind: 'deadline' });
    const { schedule, nowMs, wallMs } = this;
    if (schedule.isDue(image, nowMs)) {
      const votersBefore = (endOffset: number): VoterSet => this.votersBefore(endOffset);
      const isDone = schedule.write(image, votersBefore, nowMs, wallMs);
      if (isDone && schedule.isReplacement) this.dropBeforeSnapshot();
      if (isDone) this.run({ kind: 'snapshotsChanged' });
    }
    const startOffset = schedule.deleteOld(this.log.sizeBytes, nowMs, wallMs);
    if (startOffset < 0) return;
    this.log.moveLogStartOffset(startOffset);
    this.run({ kind: 'snapshotsChanged' });
  }

  nextDeadlineMs(image: MetadataImageView): number {
    return Math.min(this.deadlineMs, this.schedule.nextDeadlineMs(image, this.nowMs));
  }

  private get deadlineMs(): number {
    return Math.min(this.raft.deadlineMs, this.reporter.deadlineMs);
  }

  // --- startup ---

  private loadStart(controls: RaftStart['controls']): RaftStart {
    const election = readQuorumState(this.disk, this.log.directory);
    const isLost = typeof election === 'string';
    return {
      election: isLost ? NO_ELECTION : election,
      hasLostVotes: isLost,
      snapshot: this.installedSnapshot === null ? null : votersOf(this.installedSnapshot),
      controls,
      hasCommitted: this.tail.provesCommit,
      committedEndOffset: Math.max(
        this.tail.provenEndOffset,
        this.committedFile?.readEndOffset() ?? 0,
      ),
      formerEnd: this.flushedEnd.saved,
    };
  }

  private loadSnapshot(): LoadedSnapshot | null {
    const { directory, logStartOffset, logEndOffset, latestEpoch } = this.log;
    const latestEndOffset = this.snapshots.latest?.endOffset ?? 0;
    if (latestEndOffset < logStartOffset) {
      // Fail startup: the metadata records between the snapshot's end and the log start are missing.
      const snapshot = `its latest snapshot ends at offset ${latestEndOffset}`;
      throw new StorageError(`${directory}: ${snapshot}, but the log begins at ${logStartOffset}`);
    }
    this.snapshots.deleteBefore(logStartOffset);
    const snapshot = this.snapshots.loadLatest();
    if (snapshot === null) return null;
    const isOfLaterEpoch = latestEpoch >= 0 && snapshot.quorumEpoch > latestEpoch;
    const endsDifferently =
      snapshot.endOffset === logEndOffset && snapshot.quorumEpoch < latestEpoch;
    if (snapshot.endOffset > logEndOffset || isOfLaterEpoch || endsDifferently) {
      // The node fetched a snapshot but stopped before it emptied its log, so empty the log now (KafkaRaftLog). If the
      // snapshot has a later epoch than the log, or another one at the same end offset, the log has diverged.
      this.log.truncateFullyAndStartAt(snapshot.endOffset, 0);
      this.snapshots.deleteAllButLatest();
    }
    return snapshot;
  }

  /**
   * The records of snapshot 0 are not committed: the first leader appends them. A stored metadata log may
   * begin without them, and rely on the snapshot. Apache Kafka cannot read such a log, so a snapshot replaces it.
   */
  private separateBootstrapRecords(): void {
    const snapshot = this.installedSnapshot;
    if (snapshot?.endOffset !== 0 || snapshot.records.length === 0) return;
    if (this.tail.lacksBootstrapRecords) {
      this.schedule.requestReplacement(this.log.logEndOffset - 1);
    } else {
      this.bootstrapRecords = snapshot.records;
      this.installedSnapshot = { ...snapshot, records: [] };
    }
  }

  // --- core/raft's effects ---

  private run(command: RaftCommand): void {
    this.commands.push(command);
    if (this.isDeciding) return;
    this.isDeciding = true;
    for (let next = this.commands.shift(); next !== undefined; next = this.commands.shift()) {
      decide(this.raft, next, this.nowMs, this.out);
      this.performAll();
      this.latencies.onRole(this.raft.role, this.nowMs);
    }
    this.isDeciding = false;
    this.reporter.update(this.nowMs);
  }

  private performAll(): void {
    for (const effect of this.out) this.perform(effect);
    this.out.length = 0;
  }

  private perform(effect: RaftEffect): void {
    switch (effect.kind) {
      case 'persistElection': {
        const { election, kraftVersion, voterIds } = effect;
        writeOrHalt('the quorum-state', () => {
          writeQuorumState(this.disk, this.log.directory, election, kraftVersion, voterIds);
        });
        return;
      }
      case 'appendAsLeader':
        this.tail.appendAsLeader(effect, this.wallMs);
        return;
      case 'appendAsFollower':
        this.tail.appendAsFollower(effect.batches, this.wallMs);
        return;
      case 'truncate':
        this.truncate(effect.endOffset);
        return;
      case 'send': {
        const { host, port, request, correlationId } = effect;
        this.ports.send({ host, port }, request, correlationId);
        return;
      }
      case 'reply':
        this.onDamage(this.replies.reply(effect, this.ports));
        return;
      case 'writeSnapshotChunk':
        writeOrHalt('the snapshot fetched from the leader', () => {
          this.snapshots.writeChunk(effect.snapshotId, effect.position, effect.payload as Buffer);
        });
        return;
      case 'installSnapshot':
        this.installSnapshot(effect.snapshotId);
        return;
      case 'highWatermark':
        this.committedEndOffset = effect.offset;
        this.log.updateHighWatermark(effect.offset);
        return;
      case 'leaderChanged':
        this.onLeaderChanged(effect);
        return;
      case 'featureUpgraded':
        assert(
          effect.errorCode === ErrorCode.NONE,
          'the kraft.version upgrade was not validated first',
        );
        return;
      case 'shutDown':
        this.hasShutDown = true;
        return;
      case 'halt':
        throw foreignHistoryError(this.raft, effect.reason);
      case 'note':
        this.logger.info(effect.message);
        return;
      default:
        unreachable(effect);
    }
  }

  private truncate(endOffset: number): void {
    assert(endOffset >= this.committedEndOffset, 'committed records must not be truncated');
    this.flushedEnd.beforeTruncation(endOffset, this.view.end);
    this.tail.truncate(endOffset, this.wallMs);
    this.view.onTruncated(endOffset);
    this.reportedFlushedEndOffset = Math.min(this.reportedFlushedEndOffset, endOffset);
  }

  private onLeaderChanged(effect: RaftEffect & { kind: 'leaderChanged' }): void {
    const { leaderId, leaderEpoch, epochStartOffset } = effect;
    this.leadership = { leaderId, leaderEpoch, epochStartOffset };
    if (leaderId >= 0) this.newLeaderCount++;
  }

  // --- snapshots ---

  /** The image has all committed records, so a new snapshot can replace a damaged file that another replica needs. */
  private onDamage(damage: MetadataDamage | null): void {
    if (damage === null) return;
    if (damage.offset >= this.committedEndOffset)
      throw new HaltError(`${damage.text}, which is not committed yet. Start the node again.`);
    if (this.schedule.requestReplacement(damage.offset))
      this.logger.error(`${damage.text}; replacing it with a new snapshot`);
  }

  private dropBeforeSnapshot(): void {
    this.snapshots.deleteAllButLatest();
    this.log.roll(this.wallMs);
    this.log.moveLogStartOffset(this.snapshots.latest!.endOffset);
  }

  private installSnapshot(snapshotId: SnapshotId): void {
    // Abandon any local snapshot in progress, because it is older than the one fetched from the leader.
    this.snapshots.abortWrite();
    this.flushedEnd.beforeTruncation(
      Math.min(this.committedEndOffset, snapshotId.endOffset),
      this.view.end,
    );
    const snapshot = this.snapshots.install(snapshotId);
    if (snapshot === null) {
      this.logger.warn(
        `the metadata snapshot with end offset ${snapshotId.endOffset} from node ${this.leaderId} is damaged; fetching it again`,
      );
      this.loadErrorCount++;
      this.run({ kind: 'snapshotRefused', snapshotId });
      return;
    }
    this.tail.startAt(snapshotId.endOffset, this.wallMs);
    this.snapshots.deleteAllButLatest();
    this.view.onTruncated(0);
    this.reportedFlushedEndOffset = snapshotId.endOffset;
    this.installedSnapshot = snapshot;
    this.committedEndOffset = Math.max(this.committedEndOffset, snapshotId.endOffset);
    this.schedule.onInstalled();
    this.run({ kind: 'snapshotInstalled', voters: votersOf(snapshot) });
  }
}

function votersOf(snapshot: LoadedSnapshot): SnapshotVoters {
  const { endOffset, quorumEpoch, kraftVersion, voters } = snapshot;
  return { snapshotId: { endOffset, epoch: quorumEpoch }, kraftVersion, voters };
}

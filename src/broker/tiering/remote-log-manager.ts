/**
 * Tiered storage (KIP-405), named after its counterpart in Apache Kafka. It tracks this broker's tiered replicas, and
 * drives the parts of this folder in each tick.
 *
 * Invariant: a log deletes a local segment only below its `uploadedEndOffset`, which is derived solely from committed
 * COPY_FINISHED events of segments in that log's own history.
 */
import { assert, unreachable } from '../../base/assert.ts';
import { REMOTE_LOG_METADATA_TOPIC_NAME } from '../../base/internal-topics.ts';
import { RateLimitedWarnings } from '../../base/rate-limited-warnings.ts';
import type { Uuid } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { InternalTopic } from '../coordinators/shards/internal-topic.ts';
import type { MetadataDeltaView } from '../core/metadata/delta.ts';
import type { MetadataImageView } from '../core/metadata/image.ts';
import { WindowedRate } from '../core/quota/windowed-rate.ts';
import { survivingStartOffset } from '../core/tiering/remote-retention.ts';
import type { TierSettings } from '../core/tiering/tier-settings.ts';
import type { NodeView } from '../node/node-view.ts';
import type { NotePlace } from '../node/ticket-place.ts';
import type { PeerOutcome } from '../peers/peers.ts';
import type { Partition } from '../replication/partition.ts';
import { CLAIM_PUBLISH_ID, ClaimKeeper } from './claim-keeper.ts';
import { FollowerBootstraps } from './follower-bootstrap.ts';
import { ImageFreshness } from './image-freshness.ts';
import { JobScheduler, updateUploadedEnd } from './job-scheduler.ts';
import { LeaderRecovery } from './leader-recovery.ts';
import { MetadataReader } from './metadata-reader.ts';
import { ObjectCache, Unavailable } from './object-cache.ts';
import type { ObjectStore } from './object-store.ts';
import { type RemoteLog, viewOf } from './remote-log.ts';
import { RemoteReader } from './remote-reader.ts';
import type {
  RemoteRead,
  RemoteReadRequest,
  RemoteTier,
  TierHost,
  TierMetric,
  TierTag,
} from './remote-tier.ts';
import { StartSnapshots } from './start-snapshots.ts';
import { StoreVerifier } from './store-verifier.ts';
import { TierJobs } from './tier-jobs.ts';
import { TierCounters } from './tier-metrics.ts';
import { TimestampSearches } from './timestamp-searches.ts';
import { UploadChecks } from './upload-checks.ts';

const READ_AHEAD_BYTES_MAX = 8 * 1024 * 1024;
/** A partition shares the memory for reading ahead until this long after its last remote read. */
const READER_IDLE_MS = 5000;
const CREATE_RETRY_MS = 1000;

export class RemoteLogManager implements RemoteTier {
  doneJobCount = 0;
  /** Always false: requests for remote records wait for their metadata. */
  readonly isLoading: boolean = false;
  private readonly host: TierHost;
  private readonly store: ObjectStore;
  private readonly topic: InternalTopic;
  private readonly counters: TierCounters = new TierCounters();
  private readonly metadata: MetadataReader;
  private readonly cache: ObjectCache;
  private readonly reader: RemoteReader;
  private readonly searches: TimestampSearches;
  private readonly bootstraps: FollowerBootstraps;
  private readonly recovery: LeaderRecovery;
  private readonly startSnapshots: StartSnapshots;
  private readonly claim: ClaimKeeper;
  private readonly checks: UploadChecks;
  private readonly image: ImageFreshness;
  private readonly jobs: TierJobs;
  private readonly scheduler: JobScheduler;
  private readonly copyQuota: WindowedRate;
  private readonly fetchQuota: WindowedRate;
  private readonly replicas: Map<Partition, RemoteLog> = new Map();
  /** When each partition was last read, least recently first. */
  private readonly readAtMs: Map<Partition, number> = new Map();
  /** Null until the broker has its partitions. */
  private verifier: StoreVerifier | null = null;
  /** Whether something has happened that the parts must look at. Most ticks of a busy broker have no such event. */
  private isDue = false;
  private dueAtMs = Infinity;

  /** `claimTokens` is shared by the broker instances of one process. */
  constructor(
    host: TierHost,
    settings: TierSettings,
    store: ObjectStore,
    claimTokens: Set<Uuid> = new Set(),
  ) {
    const { node } = host;
    const { keyScheme } = settings;
    const { counters } = this;
    const warnings = new RateLimitedWarnings(node.logger);
    this.host = host;
    this.store = store;
    this.topic = new InternalTopic(
      node,
      host.channel,
      host.responses,
      REMOTE_LOG_METADATA_TOPIC_NAME,
    );
    this.metadata = new MetadataReader(host, warnings);
    this.cache = new ObjectCache(host, store, settings.cacheBytes, counters, warnings);
    const { metadata, cache } = this;
    this.reader = new RemoteReader({ cache, keyScheme }, metadata);
    this.searches = new TimestampSearches(host, this.reader);
    this.bootstraps = new FollowerBootstraps(host, this.reader.access, counters);
    this.recovery = new LeaderRecovery(host, this.reader.access, metadata);
    this.startSnapshots = new StartSnapshots(host, this.reader, warnings);
    const context = { host, store, metadata, warnings, keyScheme };
    this.claim = new ClaimKeeper(context, claimTokens);
    this.checks = new UploadChecks(context, this.claim);
    this.image = new ImageFreshness(host);
    this.jobs = new TierJobs({ ...context, counters, claim: this.claim });
    this.copyQuota = newQuota(node, 'copy');
    this.fetchQuota = newQuota(node, 'fetch');
    this.scheduler = new JobScheduler(host, settings, metadata, this.jobs, this.copyQuota);
  }

  get isVerifying(): boolean {
    return (
      this.topic.partitionCount > 0 && (this.verifier?.isDone === false || !this.recovery.isDone)
    );
  }

  get hasLogs(): boolean {
    return this.replicas.size > 0;
  }

  get hasDueJobs(): boolean {
    const { jobs, scheduler } = this;
    if (!this.hasLogs) return false;
    const isWaiting = [...this.replicas.values()].some((it) => this.isHeldUp(it));
    return isWaiting || scheduler.hasQueued || jobs.count('upload') + jobs.count('deletion') > 0;
  }

  get holdsRequests(): boolean {
    return this.recovery.isLoadingAlone;
  }

  read(partition: Partition, request: RemoteReadRequest): RemoteRead {
    const { nowMs } = this.host.node;
    const remote = this.replicas.get(partition);
    assert(remote?.log != null, 'only a tiered log has remote records');
    // As in Kafka, a consumer above the quota gets no records, and no throttle time.
    if (this.fetchQuota.throttleTimeMs(nowMs) > 0) return { kind: 'pending' };
    const read = this.reader.read(
      remote,
      remote.log,
      request,
      this.readAheadBytes(partition, nowMs),
    );
    if (this.startSnapshots.review(remote)) this.isDue = true;
    if (read === null) return { kind: 'local' };
    if (read instanceof Unavailable) {
      return read.error === null
        ? { kind: 'pending' }
        : { kind: 'failed', errorCode: ErrorCode.UNKNOWN_SERVER_ERROR };
    }
    this.fetchQuota.record(read.sizeBytes, nowMs);
    return read;
  }

  search(ticket: number, partition: Partition, timestamp: number, timeoutMs: number): void {
    this.searches.start(ticket, this.replicas.get(partition)!, timestamp, timeoutMs);
    this.isDue = true;
  }

  metrics(): TierMetric[] {
    return this.counters.metrics(
      [...this.replicas.values()].filter((it) => this.scheduler.ledLog(it) !== null),
    );
  }

  takeCompletions(): boolean {
    const completions = this.store.takeCompletions();
    const { cache, claim, checks } = this;
    const wasOwner = claim.isOwner;
    for (const completion of completions) {
      if (![cache, claim, checks].some((it) => it.onCompleted(completion)))
        this.jobs.onCompleted(completion);
      this.isDue = true;
    }
    if (claim.isOwner !== wasOwner)
      for (const remote of this.replicas.values()) this.onSegmentsChanged(remote);
    return completions.length > 0;
  }

  onOutcome({ purpose, id }: TierTag, outcome: PeerOutcome<unknown>): void {
    this.isDue = true;
    if (purpose === 'readEvents') this.metadata.onFetched(id, outcome);
    else if (purpose === 'findFirstEvent') this.metadata.onFirstEventFound(id, outcome);
    else if (purpose === 'findEnd') this.metadata.onEndFound(id, outcome);
    else if (purpose === 'publish' && id === CLAIM_PUBLISH_ID) this.claim.onPublished(outcome);
    else if (purpose === 'publish') this.jobs.onPublished(id, outcome);
    else if (purpose === 'bootstrap') this.bootstraps.onOutcome(id, outcome);
    else unreachable(purpose);
  }

  onClockSet(): void {
    this.scheduler.passNow();
    this.isDue = true;
  }

  onMetadataDelta(
    _: MetadataImageView,
    { deletedTopics, changedConfigs }: MetadataDeltaView,
  ): void {
    const { node, partitions } = this.host;
    this.topic.onImage();
    for (const [partition, remote] of this.replicas)
      if (!isTiered(partition)) this.untrack(partition, remote);
    for (const topic of partitions.topicNames()) {
      const all = partitions.findTopic(topic)!;
      if (all[0]?.config.remoteStorageEnable !== true) continue;
      for (const partition of all)
        if (isTiered(partition) && !this.replicas.has(partition)) this.track(partition);
    }
    for (const { name } of deletedTopics) this.counters.forgetTopic(name);
    this.metadata.follow(this.replicas.values());
    for (const [partition, remote] of this.replicas)
      this.recovery.onImage(remote, partition, this.verifier === null);
    if (changedConfigs.length > 0) this.claim.outdate();
    this.copyQuota.limit = node.config.long('remote.log.manager.copy.max.bytes.per.second');
    this.fetchQuota.limit = node.config.long('remote.log.manager.fetch.max.bytes.per.second');
    const unverified = node.config.boolean('odradek.tier.verify') ? this.replicas.values() : [];
    this.verifier ??= new StoreVerifier(this.reader.access, this.metadata, unverified);
    this.isDue = true;
  }

  onConnectionClosed(): void {
    // A search of the closed connection ends as usual, and its response is dropped.
  }

  onDeadlines(nowMs: number): void {
    this.topic.onDeadlines(nowMs);
    if (this.lacksTopic) this.topic.createIfMissing();
  }

  advance(nowMs: number): boolean {
    const { metadata, host } = this;
    if (host.node.isStopping) return this.searches.advance();
    metadata.advance(nowMs);
    this.claim.advance(nowMs);
    this.image.onTick(nowMs);
    for (const following of host.follower.takeBootstraps()) {
      const remote = this.replicas.get(following.partition);
      if (remote === undefined) host.follower.resume(following, null);
      else this.bootstraps.start(following, remote);
    }
    this.isDue ||=
      this.scheduler.hasEndedChecks || this.jobs.hasEndedChecks || this.searches.hasEndedChecks;
    const woken = this.cache.takeWoken();
    for (const { partition } of woken)
      if (partition !== null) host.waiting.wakeConsumers(partition);
    if (!this.isDue && nowMs < this.dueAtMs && metadata.changed.size + woken.length === 0)
      return false;
    this.isDue = false;
    this.recovery.advance(nowMs);
    this.runJobs(nowMs);
    this.startSnapshots.advance();
    this.bootstraps.advance();
    if (this.verifier?.isDone === false) this.verifier.advance();
    const hasResponded = this.searches.advance();
    this.dueAtMs = Math.min(
      this.scheduler.nextDeadlineMs(nowMs),
      this.recovery.nextDeadlineMs(nowMs),
      this.jobs.nextDeadlineMs(),
      this.bootstraps.nextDeadlineMs(),
      this.searches.nextDeadlineMs(),
    );
    return hasResponded;
  }

  nextDeadlineMs(nowMs: number): number {
    if (this.host.node.isStopping) return Infinity;
    if (this.isDue) return nowMs;
    const createAtMs = this.lacksTopic ? nowMs + CREATE_RETRY_MS : this.topic.nextDeadlineMs();
    return Math.min(
      this.dueAtMs,
      createAtMs,
      this.metadata.nextDeadlineMs(),
      this.claim.nextDeadlineMs(),
      this.cache.nextDeadlineMs(),
    );
  }

  dropAll(): void {
    // `advance` ends the searches. The next leader cleans up after an interrupted job.
  }

  notePlaces(note: NotePlace): void {
    this.searches.notePlaces(note);
  }

  /** The metadata topic is created with the first tiered topic. */
  private get lacksTopic(): boolean {
    return this.replicas.size > 0 && this.topic.partitionCount === 0 && !this.host.node.isStopping;
  }

  /** Returns whether a leader's next job waits for its metadata, or for the flush of a closed segment. */
  private isHeldUp(remote: RemoteLog): boolean {
    const { log, partition } = remote;
    if (log === null || partition?.leaderId !== this.host.node.nodeId) return false;
    if (partition.awaitsTier || !this.metadata.isLoaded(remote)) return true;
    return !log.flush.isIdle && log.flushedEndOffset < log.segments.active.baseOffset;
  }

  private runJobs(nowMs: number): void {
    const { jobs, metadata, scheduler, claim } = this;
    jobs.advance();
    for (const { kind, remote, isSuccessful } of jobs.takeEnded()) {
      if (isSuccessful) {
        scheduler.enqueue(kind, remote);
        this.doneJobCount++;
      }
      metadata.changed.add(remote);
    }
    for (const remote of metadata.changed) this.onSegmentsChanged(remote);
    metadata.changed.clear();
    this.checks.advance(nowMs);
    // While the store fails, jobs start only to report that.
    const isDecided = claim.hasLease || claim.failure !== null;
    scheduler.advance(nowMs, {
      upload: isDecided,
      deletion: isDecided && claim.isOwner && this.image.isFresh,
    });
  }

  private onSegmentsChanged(remote: RemoteLog): void {
    const { jobs, metadata } = this;
    const { log, partition } = remote;
    if (!metadata.isLoaded(remote)) return;
    if (log === null || partition === null) {
      if (remote.isPurging && remote.segments.count > 0) return;
      if (!jobs.has('upload', remote) && !jobs.has('deletion', remote)) metadata.release(remote);
      return;
    }
    if (partition.awaitsTier) return;
    this.checks.review(remote, log.localLogStartOffset);
    log.moveLogStartOffset(survivingStartOffset(remote.segments, viewOf(log)));
    updateUploadedEnd(remote, log);
    this.startSnapshots.review(remote);
    this.host.waiting.wakeConsumers(partition);
  }

  private track(partition: Partition): void {
    const remote = this.metadata.open({
      name: partition.topic,
      id: partition.topicId,
      partition: partition.partitionIndex,
    });
    remote.partition = partition;
    this.replicas.set(partition, remote);
    this.metadata.changed.add(remote);
  }

  /** The leader deletes the remote segments of a topic that was deleted, or whose tiering was turned off. */
  private untrack(partition: Partition, remote: RemoteLog): void {
    const { isDeleted, config, leaderId } = partition;
    const isUnwanted =
      isDeleted || (!config.remoteStorageEnable && config.remoteLogDeleteOnDisable);
    this.recovery.forget(remote, partition);
    remote.partition = null;
    const { nodeId, wallMs } = this.host.node;
    remote.purgesUpToMs = isUnwanted && leaderId === nodeId ? wallMs : null;
    this.replicas.delete(partition);
    this.readAtMs.delete(partition);
    this.metadata.changed.add(remote);
    if (remote.isPurging) this.scheduler.enqueue('deletion', remote);
  }

  /** Divides a quarter of the cache among the partitions that are being read, so that no block is evicted unread. */
  private readAheadBytes(partition: Partition, nowMs: number): number {
    const { readAtMs } = this;
    readAtMs.delete(partition);
    readAtMs.set(partition, nowMs);
    for (const [other, atMs] of readAtMs) {
      if (nowMs - atMs < READER_IDLE_MS) break;
      readAtMs.delete(other);
    }
    return Math.min(
      READ_AHEAD_BYTES_MAX,
      Math.floor(this.cache.recordBytesMax / 4 / readAtMs.size),
    );
  }
}

function isTiered({ log, config }: Partition): boolean {
  return log !== null && config.remoteStorageEnable;
}

function newQuota({ config, nowMs }: NodeView, kind: 'copy' | 'fetch'): WindowedRate {
  const prefix = `remote.log.manager.${kind}.quota.window`;
  const windows = {
    count: config.int(`${prefix}.num`),
    sizeMs: config.int(`${prefix}.size.seconds`) * 1000,
  };
  return new WindowedRate(windows, Infinity, nowMs, 'elapsed');
}

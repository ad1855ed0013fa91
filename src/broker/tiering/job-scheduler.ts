/**
 * Decides which uploads and deletions start (Kafka's RLMCopyTask and RLMExpirationTask). Every
 * `remote.log.manager.task.interval.ms`, each log joins a queue for either kind of job. After a successful job it joins
 * again at the end, so partitions take turns, and a backlog does not wait for the next interval.
 *
 * Every replica deletes its copy of an uploaded segment, so the leader checks its batches and indexes just before the
 * upload. A damaged segment waits for its repair.
 */
import { ageMs } from '../../base/data-age.ts';
import { ConfigResourceType } from '../../protocol/config/resource-type.ts';
import { parseTopicConfig } from '../core/config/topic-config.ts';
import { configsOf } from '../core/metadata/image.ts';
import type { WindowedRate } from '../core/quota/windowed-rate.ts';
import { findObsoleteSegments, retainedStartOffset } from '../core/tiering/remote-retention.ts';
import type { RemoteSegment } from '../core/tiering/segment-event.ts';
import type { TierSettings } from '../core/tiering/tier-settings.ts';
import type { Log } from '../log/log.ts';
import {
  findUploadSource,
  isBeingChecked,
  isUnchanged,
  planUpload,
  type Upload,
  type UploadSource,
} from './job-steps.ts';
import type { MetadataReader } from './metadata-reader.ts';
import { type RemoteLog, viewOf } from './remote-log.ts';
import type { TierHost } from './remote-tier.ts';
import type { JobKind, TierJobs } from './tier-jobs.ts';
import { localOnlySegments } from './tier-metrics.ts';

const SEGMENTS_PER_DELETION_MAX = 50;
/** Spreads the retention checks of many long logs over several ticks. */
const SEGMENTS_PER_CALL_MAX = 5000;
/**
 * The age from which the segments of a topic that is missing from the image count as orphans. A younger one could belong
 * to a topic that this broker has not heard of yet.
 */
const ORPHANED_AFTER_MS = 3_600_000;
/** The topic must also have been missing for this long on the monotonic clock, because the wall clock can be wrong. */
const UNWANTED_MS_MIN = 60_000;

export class JobScheduler {
  private readonly host: TierHost;
  private readonly settings: TierSettings;
  private readonly metadata: MetadataReader;
  private readonly jobs: TierJobs;
  private readonly quota: WindowedRate;
  private readonly queues: Record<JobKind, Set<RemoteLog>> = {
    upload: new Set(),
    deletion: new Set(),
  };
  /** The segments whose check was requested. Each takes the place of an upload. */
  private readonly checking: Map<RemoteLog, UploadSource> = new Map();
  private nextPassAtMs = 0;
  /** Whether logs wait for their retention check only because the last call had used up its budget. */
  private hasBacklog = false;
  private throttledUntilMs = 0;

  constructor(
    host: TierHost,
    settings: TierSettings,
    metadata: MetadataReader,
    jobs: TierJobs,
    quota: WindowedRate,
  ) {
    this.host = host;
    this.settings = settings;
    this.metadata = metadata;
    this.jobs = jobs;
    this.quota = quota;
  }

  enqueue(kind: JobKind, remote: RemoteLog): void {
    this.queues[kind].add(remote);
  }

  get hasEndedChecks(): boolean {
    for (const source of this.checking.values()) if (!isBeingChecked(source)) return true;
    return false;
  }

  /** Whether a pass is due, or logs wait for their job to start. */
  get hasQueued(): boolean {
    const { queues, checking, nextPassAtMs } = this;
    return nextPassAtMs === 0 || queues.upload.size + queues.deletion.size + checking.size > 0;
  }

  passNow(): void {
    this.nextPassAtMs = 0;
  }

  nextDeadlineMs(nowMs: number): number {
    if (this.hasBacklog) return nowMs;
    return Math.min(
      this.nextPassAtMs,
      this.throttledUntilMs > nowMs ? this.throttledUntilMs : Infinity,
    );
  }

  /** The logs stay queued for a kind of job that is not allowed. */
  advance(nowMs: number, isAllowed: Readonly<Record<JobKind, boolean>>): void {
    const { jobs, queues } = this;
    const { config } = this.host.node;
    if (nowMs >= this.nextPassAtMs) {
      this.nextPassAtMs = nowMs + config.long('remote.log.manager.task.interval.ms');
      for (const remote of this.metadata.logs()) this.visit(remote);
    }
    let examinedCount = 0;
    this.hasBacklog = false;
    for (const remote of isAllowed.deletion ? queues.deletion : []) {
      if (jobs.count('deletion') >= config.int('remote.log.manager.expiration.thread.pool.size'))
        break;
      this.hasBacklog = examinedCount > SEGMENTS_PER_CALL_MAX;
      if (this.hasBacklog) break;
      examinedCount += remote.segments.count + 1;
      queues.deletion.delete(remote);
      if (this.mayStart('deletion', remote)) this.startDeletion(remote);
    }
    for (const [remote, source] of this.checking) {
      if (isBeingChecked(source)) continue;
      this.checking.delete(remote);
      if (!isAllowed.upload) queues.upload.add(remote);
      else if (this.mayStart('upload', remote)) this.startUpload(remote, nowMs, source);
    }
    for (const remote of isAllowed.upload ? queues.upload : []) {
      const uploadCount = jobs.count('upload') + this.checking.size;
      if (uploadCount >= config.int('remote.log.manager.copier.thread.pool.size')) break;
      this.throttledUntilMs = nowMs + this.quota.throttleTimeMs(nowMs);
      if (this.throttledUntilMs > nowMs) break;
      queues.upload.delete(remote);
      if (this.mayStart('upload', remote) && !this.checking.has(remote))
        this.startUpload(remote, nowMs, null);
    }
  }

  /** Returns the log if this broker leads the partition. */
  ledLog(remote: RemoteLog): Log | null {
    const { partition } = remote;
    return partition?.leaderId === this.host.node.nodeId && !partition.awaitsTier
      ? remote.log
      : null;
  }

  private visit(remote: RemoteLog): void {
    const { nodeId, nowMs, wallMs } = this.host.node;
    const { log, partition } = remote;
    // The leader of the metadata partition deletes what a purge has left behind, for example because of a crash.
    const isOrphan = this.metadata.sourceOf(remote)?.leaderId === nodeId && this.isUnwanted(remote);
    remote.unwantedSinceMs = isOrphan ? (remote.unwantedSinceMs ?? nowMs) : null;
    if (nowMs - (remote.unwantedSinceMs ?? nowMs) >= UNWANTED_MS_MIN) {
      remote.purgesUpToMs = Math.max(remote.purgesUpToMs ?? 0, wallMs - ORPHANED_AFTER_MS);
    }
    // A segment counts for a follower only once it has replicated all of its records, which causes no event.
    if (log !== null && this.metadata.isLoaded(remote)) updateUploadedEnd(remote, log);
    if (log?.lacksStartSnapshot === true) this.metadata.changed.add(remote);
    if (partition !== null) this.queues.upload.add(remote);
    if (partition !== null || remote.isPurging) this.queues.deletion.add(remote);
  }

  private mayStart(kind: JobKind, remote: RemoteLog): boolean {
    return this.metadata.isLoaded(remote) && !this.jobs.has(kind, remote);
  }

  /** Starts the upload if its segment is the one that was just `checked`, and otherwise starts the check. */
  private startUpload(remote: RemoteLog, nowMs: number, checked: UploadSource | null): void {
    const log = this.ledLog(remote);
    if (log === null || log.config.remoteLogCopyDisable || remote.isPurging) return;
    updateUploadedEnd(remote, log);
    const source = findUploadSource(log, this.host.node.wallMs);
    if (source === null || !isUnchanged(source)) return;
    const { local } = source;
    if (checked === null) this.quota.record(local.sizeBytes, nowMs);
    const isChecked = checked?.local === local && isUnchanged(checked) && local.soundness.isChecked;
    if (log.isVerified && !isChecked) {
      log.requestCheck(local, false);
      this.checking.set(remote, source);
      return;
    }
    let upload: Upload | undefined;
    log.store.attempt(log.logDirectory, `reading ${source.local.file.path}`, () => {
      upload = planUpload(this.host, this.settings, remote, source);
    });
    if (upload !== undefined) this.jobs.startUpload(remote, upload);
  }

  private startDeletion(remote: RemoteLog): void {
    // If tiering was turned on again, the purge ends here, and the segments that are left stay in use.
    if (remote.isPurging && !this.isUnwanted(remote)) remote.purgesUpToMs = null;
    const { purgesUpToMs } = remote;
    const segments =
      purgesUpToMs === null
        ? this.applyRetention(remote)
        : [...remote.segments.all()].filter(({ startedAtMs }) => startedAtMs <= purgesUpToMs);
    if (segments.length > 0)
      this.jobs.startDeletion(remote, segments.slice(0, SEGMENTS_PER_DELETION_MAX));
  }

  /** Advances the log start offset, and returns the segments to delete. */
  private applyRetention(remote: RemoteLog): RemoteSegment[] {
    const log = this.ledLog(remote);
    if (log === null) return [];
    const { wallMs, logger } = this.host.node;
    const { cleanupDelete, retentionMs, retentionBytes } = log.config;
    updateUploadedEnd(remote, log);
    const startOffset = retainedStartOffset(remote.segments, viewOf(log), {
      bytesMax: retentionBytes,
      localOnlyBytes: localOnlySegments(log)
        .filter(({ baseOffset }) => baseOffset >= log.uploadedEndOffset)
        .reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
      isExpired: (timestamp, segment) => {
        const { skippedTime, snapshotPeriods } = log.store;
        const newestMs = skippedTime.newestMs(
          log,
          segment.startOffset,
          segment.endOffset,
          timestamp,
        );
        return retentionMs >= 0 && ageMs(newestMs, wallMs, snapshotPeriods) > retentionMs;
      },
    });
    if (cleanupDelete && startOffset > log.logStartOffset) {
      logger.info('deleting remote segments due to retention', {
        partition: remote.name,
        logStartOffset: startOffset,
      });
      log.moveLogStartOffset(startOffset);
    }
    return findObsoleteSegments(remote.segments, viewOf(log), wallMs);
  }

  /** Returns whether the image says that the topic was deleted, or that its remote segments are to be. */
  private isUnwanted({ owner, partition }: RemoteLog): boolean {
    const { image, config } = this.host.node;
    const topic = image.topicsById.get(owner.id);
    if (partition !== null || topic === undefined) return partition === null;
    const overrides = configsOf(image, ConfigResourceType.TOPIC, topic.name);
    if (!overrides.has('remote.log.delete.on.disable')) return false;
    const { remoteStorageEnable, remoteLogDeleteOnDisable } = parseTopicConfig(overrides, config);
    return !remoteStorageEnable && remoteLogDeleteOnDisable;
  }
}

/** Tells the log how far local retention may delete. Nothing counts as uploaded while a purge may still delete it. */
export function updateUploadedEnd(remote: RemoteLog, log: Log): void {
  const end = remote.segments.uploadedEndOffset(log.localLogStartOffset, viewOf(log));
  const uploadedEndOffset = remote.isPurging || end === log.logStartOffset ? -1 : end;
  const { unchecked } = remote;
  log.onUploaded(
    uploadedEndOffset,
    unchecked === null ? 0 : (unchecked[0]?.startOffset ?? Infinity),
  );
}

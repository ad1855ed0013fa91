/**
 * Runs uploads and deletions step by step. A failed step is repeated after a backoff. A job that keeps failing is given
 * up, so that it does not block other partitions; the next periodic pass plans it again.
 *
 * An upload that cannot finish turns into the deletion of its own objects. Once it has sent COPY_FINISHED it never does,
 * because a replica may have seen that event and deleted its local copy.
 *
 * Invariant: no step is sent without a lease from the claim on the tier.
 */

import { assert } from '../../base/assert.ts';
import { backoffMs } from '../../base/backoff.ts';
import { takeAll } from '../../base/collections/take-all.ts';
import {
  type RemoteSegment,
  type SegmentEvent,
  SegmentState,
} from '../core/tiering/segment-event.ts';
import type { PeerOutcome } from '../peers/peers.ts';
import type { ClaimContext, ClaimKeeper } from './claim-keeper.ts';
import {
  isBeingChecked,
  isUnchanged,
  type JobStep,
  planDeletion,
  type Upload,
} from './job-steps.ts';
import { PUBLISH_TIMEOUT_MS, publish, publishErrorOf } from './metadata-writer.ts';
import type { ObjectCompletion } from './object-store.ts';
import type { RemoteLog } from './remote-log.ts';
import type { TierCounters } from './tier-metrics.ts';

export type JobKind = 'upload' | 'deletion';

type Job = {
  readonly kind: JobKind;
  readonly remote: RemoteLog;
  /** Null for a deletion, and for an upload that has turned into one. */
  upload: Upload | null;
  steps: JobStep[];
  /** The id of the current step's request, or null if the step waits for `dueAtMs` before it is sent. */
  requestId: number | null;
  /** The metadata partition's leader epoch, if the current request was an append to this broker's own log. */
  appendedEpoch: number | null;
  /** Whether the current step was sent at least once. */
  wasSent: boolean;
  /** The end of the backoff, or the time by which published events must have been read back. */
  dueAtMs: number;
  failures: number;
  isSuccessful: boolean;
};

export type EndedJob = Pick<Job, 'kind' | 'remote' | 'isSuccessful'>;

export type JobContext = ClaimContext & {
  readonly counters: TierCounters;
  readonly claim: ClaimKeeper;
};

/** With the default backoff, a job is given up after about two minutes. */
const FAILURES_MAX = 10;

export class TierJobs {
  private readonly context: JobContext;
  private readonly running: Record<JobKind, Map<RemoteLog, Job>> = {
    upload: new Map(),
    deletion: new Map(),
  };
  private readonly ended: EndedJob[] = [];
  /** Publications count down, so that their ids differ from those of the store. */
  private lastPublishId = 0;

  constructor(context: JobContext) {
    this.context = context;
  }

  count(kind: JobKind): number {
    return this.running[kind].size;
  }

  has(kind: JobKind, remote: RemoteLog): boolean {
    return this.running[kind].has(remote);
  }

  startUpload(remote: RemoteLog, upload: Upload): void {
    this.context.counters.add('copyRequests', remote, 1);
    this.start('upload', remote, upload, upload.steps);
  }

  startDeletion(remote: RemoteLog, segments: readonly RemoteSegment[]): void {
    this.context.counters.add('deleteRequests', remote, segments.length);
    this.start('deletion', remote, null, planDeletion(segments, this.context.keyScheme));
  }

  get hasEndedChecks(): boolean {
    for (const { steps, upload } of this.running.upload.values())
      if (steps[0]?.kind === 'verify' && !isBeingChecked(upload!.source)) return true;
    return false;
  }

  takeEnded(): readonly EndedJob[] {
    return takeAll(this.ended);
  }

  nextDeadlineMs(): number {
    let deadlineMs = Infinity;
    const { nowMs } = this.context.host.node;
    // An overdue job waits for the lease, which only a completion can bring.
    for (const { dueAtMs } of this.jobs())
      if (dueAtMs > nowMs) deadlineMs = Math.min(deadlineMs, dueAtMs);
    return deadlineMs;
  }

  advance(): void {
    for (const job of this.jobs()) this.run(job);
  }

  onCompleted({ requestId, result }: ObjectCompletion): void {
    const job = this.jobs().find((it) => it.requestId === requestId);
    if (job === undefined) return;
    if (Buffer.isBuffer(result)) this.endStep(job);
    // The deletion of a topic removes the file that its upload is about to read.
    else if (this.mustAbandon(job)) this.abandon(job);
    else this.fail(job, result.message);
  }

  onPublished(id: number, outcome: PeerOutcome<unknown>): void {
    const job = this.jobs().find((it) => it.requestId === id);
    const error = publishErrorOf(outcome);
    if (job !== undefined && error !== null) this.fail(job, `writing its metadata: ${error}`);
  }

  private jobs(): Job[] {
    return [...this.running.upload.values(), ...this.running.deletion.values()];
  }

  private start(kind: JobKind, remote: RemoteLog, upload: Upload | null, steps: JobStep[]): void {
    assert(!this.has(kind, remote), 'a partition has one job of each kind at a time');
    const job = {
      kind,
      remote,
      upload,
      steps,
      requestId: null,
      appendedEpoch: null,
      wasSent: false,
      dueAtMs: 0,
      failures: 0,
      isSuccessful: true,
    };
    this.running[kind].set(remote, job);
    this.run(job);
  }

  private run(job: Job): void {
    const { claim, host } = this.context;
    const { nowMs } = host.node;
    for (let step = job.steps[0]; step !== undefined; step = job.steps[0]) {
      if (
        step.kind === 'publish' &&
        step.events.every((it) => job.remote.segments.hasReached(it))
      ) {
        this.endStep(job);
      } else if (job.requestId === null && this.mustAbandon(job)) {
        this.abandon(job);
      } else if (step.kind === 'verify') {
        if (isBeingChecked(job.upload!.source)) return;
        this.verify(job);
      } else if (this.mayBeTruncated(job)) {
        this.backOff(job);
      } else if (job.dueAtMs > nowMs) {
        return;
      } else if (job.requestId !== null) {
        this.fail(job, 'its metadata was not read back in time');
      } else if (job.failures >= FAILURES_MAX) {
        job.isSuccessful = false;
        break;
      } else if (claim.hasLease) {
        this.send(job, step);
      } else if (claim.failure !== null) {
        this.fail(job, claim.failure.message);
      } else {
        return;
      }
    }
    this.running[job.kind].delete(job.remote);
    this.ended.push(job);
  }

  /** Requests the check, or ends the step after it. `mustAbandon` has then seen any damage. */
  private verify(job: Job): void {
    if (job.wasSent) {
      this.endStep(job);
      return;
    }
    const { log, local } = job.upload!.source;
    log.requestCheck(local, false);
    job.wasSent = true;
  }

  private send(job: Job, step: Exclude<JobStep, { kind: 'verify' }>): void {
    const { host, store, metadata } = this.context;
    job.wasSent = true;
    if (step.kind !== 'publish') {
      job.requestId = store.start(step);
      job.dueAtMs = Infinity;
      return;
    }
    job.requestId = --this.lastPublishId;
    job.dueAtMs = host.node.nowMs + PUBLISH_TIMEOUT_MS;
    const source = metadata.sourceOf(job.remote);
    if (source?.leaderId === host.node.nodeId) job.appendedEpoch = source.leaderEpoch;
    const error = publish(host, source, withSkippedStarts(step.events, job.remote), job.requestId);
    if (error !== null) this.fail(job, `writing its metadata: ${error}`);
  }

  /** A local append has no response that would report a change of leader. Such a change is no error. */
  private mayBeTruncated({ appendedEpoch, remote }: Job): boolean {
    return (
      appendedEpoch !== null &&
      appendedEpoch !== this.context.metadata.sourceOf(remote)?.leaderEpoch
    );
  }

  private endStep(job: Job): void {
    job.steps.shift();
    this.resetStep(job);
    const { upload, remote, steps } = job;
    if (upload === null || steps.length > 0) return;
    const { id, startOffset, endOffset, sizeBytes } = upload.segment;
    // Retention may have deleted the segment while its objects were still being written.
    if (remote.segments.stateOf(id) !== SegmentState.COPY_FINISHED) {
      this.abandon(job);
      return;
    }
    this.context.claim.outdate();
    this.context.counters.add('copyBytes', remote, sizeBytes);
    const fields = { partition: remote.name, startOffset, endOffset, sizeBytes };
    this.context.host.node.logger.info('uploaded a segment to the remote tier', fields);
  }

  private resetStep(job: Job): void {
    job.requestId = null;
    job.appendedEpoch = null;
    job.wasSent = false;
    job.dueAtMs = 0;
    job.failures = 0;
  }

  private mustAbandon({ upload, remote, steps, wasSent, failures }: Job): boolean {
    if (upload === null || (steps.length === 1 && wasSent)) return false;
    const { log, partition } = remote;
    const isLeader = partition?.leaderId === this.context.host.node.nodeId;
    const isWanted = isLeader && log === upload.source.log && !log.config.remoteLogCopyDisable;
    return !isWanted || !isUnchanged(upload.source) || failures >= FAILURES_MAX;
  }

  private abandon(job: Job): void {
    job.steps = planDeletion([job.upload!.segment], this.context.keyScheme);
    job.upload = null;
    job.isSuccessful = false;
    this.resetStep(job);
  }

  private backOff(job: Job): void {
    const { config, nowMs } = this.context.host.node;
    const initialMs = config.long('remote.log.manager.task.retry.backoff.ms');
    const maxMs = config.long('remote.log.manager.task.retry.backoff.max.ms');
    job.requestId = null;
    job.appendedEpoch = null;
    job.dueAtMs = nowMs + backoffMs({ initialMs, maxMs }, ++job.failures);
  }

  private fail(job: Job, error: string): void {
    const { host, counters, warnings } = this.context;
    this.backOff(job);
    const isUpload = job.upload !== null;
    counters.add(isUpload ? 'copyErrors' : 'deleteErrors', job.remote, 1);
    const message = isUpload
      ? 'cannot upload a segment to the remote tier'
      : 'cannot delete a remote segment';
    warnings.warn(host.node.nowMs, message, { partition: job.remote.name, error });
  }
}

/**
 * Inserts the DELETE_STARTED that a job has skipped, because it abandoned an upload whose first event was still unread.
 * Readers ignore a DELETE_FINISHED for a known segment that is in an earlier state.
 */
function withSkippedStarts(
  events: readonly SegmentEvent[],
  { segments }: RemoteLog,
): SegmentEvent[] {
  return events.flatMap((event): SegmentEvent[] => {
    if (event.state !== SegmentState.DELETE_FINISHED) return [event];
    const isSkipped = (segments.stateOf(event.id) ?? Infinity) < SegmentState.DELETE_STARTED;
    return isSkipped ? [{ ...event, state: SegmentState.DELETE_STARTED }, event] : [event];
  });
}

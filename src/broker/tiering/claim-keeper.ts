/** Runs `Ownership`: it polls the claim in the store, commits and writes new tokens, and reports an excluded cluster. */
import type { RateLimitedWarnings } from '../../base/rate-limited-warnings.ts';
import type { Uuid } from '../../base/uuid.ts';
import { claimKeyOf, formatClaim, parseClaim } from '../core/tiering/claim.ts';
import type { KeyScheme } from '../core/tiering/object-layout.ts';
import { Ownership } from '../core/tiering/ownership.ts';
import type { ClaimEvent } from '../core/tiering/segment-event.ts';
import type { PeerOutcome } from '../peers/peers.ts';
import type { MetadataReader } from './metadata-reader.ts';
import { PUBLISH_TIMEOUT_MS, publish, publishErrorOf } from './metadata-writer.ts';
import type { ObjectCompletion, ObjectStore, StoreFailure } from './object-store.ts';
import type { TierHost } from './remote-tier.ts';

export type ClaimContext = {
  readonly host: TierHost;
  readonly store: ObjectStore;
  readonly metadata: MetadataReader;
  readonly warnings: RateLimitedWarnings;
  readonly keyScheme: KeyScheme;
};

/** The id of a token's Produce request. Those of jobs are negative. */
export const CLAIM_PUBLISH_ID = 0;
/** The store has the last token that was written, or after a late write one of those before it. */
const WRITTEN_MAX = 100;

export class ClaimKeeper {
  /** Why the claim cannot be read or written, or null. */
  failure: StoreFailure | null = null;
  private readonly context: ClaimContext;
  private readonly written: Set<Uuid>;
  private ownership: Ownership;
  private topicId: Uuid | undefined;
  private request: { readonly id: number; readonly isRead: boolean } | null = null;
  private failedToken: Uuid | undefined;
  private readAtMs = 0;
  private nextReadAtMs = 0;
  private published: { readonly token: Uuid; readonly deadlineMs: number } | null = null;

  /** `written` collects the latest tokens that the broker instances of this process write to the store. */
  constructor(context: ClaimContext, written: Set<Uuid>) {
    this.context = context;
    this.written = written;
    this.ownership = this.newOwnership();
  }

  /** Whether this cluster owned the tier when the broker last found out. */
  get isOwner(): boolean {
    return this.ownership.isOwner;
  }

  /** Whether the broker has found that out so recently that it may change the tier now. */
  get hasLease(): boolean {
    return this.context.host.node.nowMs < this.ownership.leaseEndMs;
  }

  outdate(): void {
    this.ownership.outdate();
  }

  nextDeadlineMs(): number {
    const isReady = this.request === null && this.context.metadata.hasLoadedClaims;
    return isReady ? this.nextReadAtMs : Infinity;
  }

  advance(nowMs: number): void {
    const { metadata, store } = this.context;
    if (metadata.claimSource?.topicId !== this.topicId) {
      this.topicId = metadata.claimSource?.topicId;
      this.ownership = this.newOwnership();
      this.request = null;
      this.failure = null;
      this.report();
    }
    for (const { event, offset } of metadata.takeClaims())
      if (this.ownership.replay(event, offset)) this.nextReadAtMs = nowMs;
    if (nowMs < this.nextDeadlineMs()) return;
    this.readAtMs = nowMs;
    this.nextReadAtMs = nowMs + this.ownership.pollMs;
    this.request = { id: store.start({ kind: 'find', key: this.key }), isRead: true };
  }

  /** Returns whether the completion belonged to the claim. */
  onCompleted({ requestId, result }: ObjectCompletion): boolean {
    if (this.request?.id !== requestId) return false;
    const { isRead } = this.request;
    this.request = null;
    if (!Buffer.isBuffer(result)) {
      if (this.failure === null) this.warn(result.message);
      this.failure = result;
    } else if (isRead) {
      this.onRead(result);
    } else {
      this.failure = null;
      this.ownership.onWritten();
      this.nextReadAtMs = this.context.host.node.nowMs;
    }
    this.report();
    return true;
  }

  onPublished(outcome: PeerOutcome<unknown>): void {
    this.onPublishResult(publishErrorOf(outcome));
  }

  private get key(): string {
    return claimKeyOf(this.context.keyScheme, this.topicId!);
  }

  private newOwnership(): Ownership {
    const { node, prng } = this.context.host;
    const intervalMs = node.config.long('remote.log.manager.task.interval.ms');
    return new Ownership(prng, intervalMs, new Set(this.written));
  }

  private onRead(bytes: Buffer): void {
    const { ownership, isOwner: wasOwner } = this;
    const { host, metadata, store } = this.context;
    const { config, nowMs, logger, isStopping } = host.node;
    if (isStopping) return;
    const step = ownership.decide({
      stored: parseClaim(bytes),
      startMs: this.readAtMs,
      endMs: nowMs,
      takeover: config.int('odradek.tier.takeover'),
      firstOffset: metadata.firstClaimOffset,
    });
    if (ownership.isOwner && !wasOwner)
      logger.info('this cluster owns the remote tier', { generation: ownership.generation });
    if (step.kind === 'write') {
      this.written.add(step.claim.token);
      if (this.written.size > WRITTEN_MAX) this.written.delete(this.written.values().next().value!);
      const id = store.start({ kind: 'replace', key: this.key, content: formatClaim(step.claim) });
      this.request = { id, isRead: false };
      return;
    }
    this.failure = null;
    if (step.kind === 'publish') this.publish(step.event);
  }

  private publish(event: ClaimEvent): void {
    const { host, metadata } = this.context;
    const { nowMs } = host.node;
    if (this.published?.token === event.token && nowMs < this.published.deadlineMs) return;
    this.published = { token: event.token, deadlineMs: nowMs + PUBLISH_TIMEOUT_MS };
    this.onPublishResult(publish(host, metadata.claimSource, [event], CLAIM_PUBLISH_ID));
  }

  private onPublishResult(error: string | null): void {
    if (error === null) return;
    const token = this.published?.token;
    this.published = null;
    // One attempt can fail whenever the metadata topic changes its leader.
    if (token === this.failedToken) this.warn(`writing its metadata: ${error}`);
    this.failedToken = token;
  }

  private warn(error: string): void {
    const { host, warnings } = this.context;
    warnings.warn(host.node.nowMs, 'cannot renew the claim on the remote tier', { error });
  }

  private report(): void {
    const { findings, nodeId } = this.context.host.node;
    const reason = this.findProblem();
    if (reason === null) {
      findings.clear('', 'tierNotOwned');
      return;
    }
    const sentence = `Node ${nodeId} neither uploads to the remote tier nor deletes from it, because ${reason}`;
    findings.raise('', { cause: 'tierNotOwned', sentence });
  }

  private findProblem(): string | null {
    const { rival } = this.ownership;
    if (rival !== null) {
      return (
        `another copy of this cluster has written the claim ${this.key}. To make this cluster the owner, stop the other ` +
        `one and run: odradek configs alter --broker-defaults --set odradek.tier.takeover=${rival.generation + 1}`
      );
    }
    if (this.isOwner || this.failure?.isTemporary !== false) return null;
    return `it cannot read or write the claim ${this.key}. Check the tier's location and permissions.`;
  }
}

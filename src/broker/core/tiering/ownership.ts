/**
 * Decides whether this broker's cluster owns the remote tier. A restored copy has all the ids of its original, so only
 * their histories tell them apart. Every broker runs these rules, and none needs a conditional write or a wall clock.
 *
 * - A broker advances the claim by committing a random token to the metadata topic, and then writing it to the store.
 *   A cluster whose topic lacks the stored token is a copy.
 * - A fresh snapshot of a running cluster has that token. A starting broker therefore writes a bid, and waits. A running
 *   owner replaces the bid with a new token, which admits a broker of its own cluster and excludes one of a copy.
 * - A takeover raises the generation, and the higher generation always wins.
 *
 * Invariant: a token is committed before it is written to the store. A crash, a lost response or a late write therefore
 * never leaves a token there that its own cluster lacks.
 *
 * A tier without a claim is adopted. The owner advances the claim at startup, after uploads and config changes, and
 * periodically. By default, a broker reads it every 3 s, and a bid waits up to 15 s. A smaller
 * `remote.log.manager.task.interval.ms` shortens these times.
 */
import { assert } from '../../../base/assert.ts';
import type { Prng } from '../../../base/prng.ts';
import { randomUuid, type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import type { Claim, StoredClaim } from './claim.ts';
import type { ClaimEvent } from './segment-event.ts';

export type ClaimStep =
  | { readonly kind: 'wait' }
  /** Commit the event, and then read the claim again. */
  | { readonly kind: 'publish'; readonly event: ClaimEvent }
  | { readonly kind: 'write'; readonly claim: Claim };

export type ClaimReading = {
  readonly stored: StoredClaim;
  /** The monotonic times at which the read began and ended. */
  readonly startMs: number;
  readonly endMs: number;
  /** `odradek.tier.takeover`. */
  readonly takeover: number;
  /** The offset of the oldest record that retention has left in the tokens' partition. */
  readonly firstOffset: number;
};

const WAIT: ClaimStep = { kind: 'wait' };
const POLL_MS_MIN = 250;
const POLL_MS_MAX = 3000;
/** A bid outlasts a lease, so that a former owner has stopped when the next one starts. */
const POLLS_PER_LEASE = 2;
const POLLS_PER_BID = 4;
/** Each token stays in the metadata topic, so an idle cluster adds few: by default one in ten minutes. */
const TASK_INTERVALS_PER_TOKEN = 20;
const SUPERSEDED_MAX = 16;
/**
 * A broker remembers at least this many of the latest tokens. An older one gets into the store only if the store is
 * rolled back, and the cluster then needs a takeover.
 */
export const TOKENS_MIN = 10_000;

export class Ownership {
  readonly pollMs: number;
  isOwner = false;
  /** The broker may change the tier until this monotonic time. */
  leaseEndMs: number = -Infinity;
  /** The claim that excludes this cluster, or null. */
  rival: Claim | null = null;
  /** The highest generation in the metadata topic. */
  generation = 1;
  private readonly prng: Prng;
  private readonly advanceMs: number;
  private readonly inherited: ReadonlySet<Uuid>;
  private readonly offsets: Map<Uuid, number> = new Map();
  /** The tokens from this broker's first write on. A snapshot from which it has started cannot contain them. */
  private readonly fresh: Set<Uuid> = new Set();
  /** The last claim of this cluster that the broker has read or written. */
  private own: Claim | null = null;
  /** The token for the next write. */
  private next: ClaimEvent | null = null;
  /** A stored token that is unknown, perhaps only because this broker lags behind the metadata topic. */
  private suspect: Uuid | null = null;
  private bidEndMs: number | null = null;
  private advanceAtMs = Infinity;
  private isOutdated = false;
  private isAdvancing = false;

  /** `inherited` has the tokens that earlier broker instances of this process wrote, before a test restored a snapshot. */
  constructor(prng: Prng, taskIntervalMs: number, inherited: ReadonlySet<Uuid>) {
    this.prng = prng;
    this.pollMs = Math.min(Math.max(taskIntervalMs, POLL_MS_MIN), POLL_MS_MAX);
    this.advanceMs = TASK_INTERVALS_PER_TOKEN * Math.max(taskIntervalMs, POLL_MS_MIN);
    this.inherited = inherited;
  }

  /** Applies a committed event. Returns whether `decide` has waited for it. */
  replay({ token, generation }: ClaimEvent, offset: number): boolean {
    if (this.offsets.has(token)) return false;
    this.offsets.set(token, offset);
    this.generation = Math.max(this.generation, generation);
    if (this.fresh.size > 0) this.fresh.add(token);
    if (this.offsets.size >= 2 * TOKENS_MIN) this.forgetOldTokens();
    return token === this.next?.token;
  }

  /** Advances the claim after the next read, because the cluster has changed in a way that an older copy must not undo. */
  outdate(): void {
    this.isOutdated = true;
  }

  onWritten(): void {
    this.next = null;
    this.isAdvancing = false;
  }

  decide(reading: ClaimReading): ClaimStep {
    const claim = this.effectiveClaim(reading.stored);
    if (claim !== null && claim.token === this.next?.token) this.onWritten();
    this.leaseEndMs = -Infinity;
    const step = this.stepFor(claim, reading);
    if (step.kind === 'wait') this.next = null;
    assert(!this.isOwner || this.rival === null, 'an excluded cluster does not own the tier');
    assert(this.isOwner || this.leaseEndMs === -Infinity, 'only an owner has a lease');
    return step;
  }

  private forgetOldTokens(): void {
    for (const token of [...this.offsets.keys()].slice(0, -TOKENS_MIN)) {
      this.offsets.delete(token);
      this.fresh.delete(token);
    }
  }

  /** Neither the loss of the claim nor a late write of an earlier generation readmits an excluded cluster. */
  private effectiveClaim(stored: StoredClaim): Claim | null {
    if (typeof stored !== 'string')
      return stored.generation < (this.rival?.generation ?? 0) ? this.rival : stored;
    if (stored === 'damaged' && this.fresh.size === 0) {
      const { generation, pollMs } = this;
      const unknown = { token: ZERO_UUID, offset: Infinity, isBid: false, supersedes: [] };
      this.rival ??= { ...unknown, generation, pollMs };
    }
    return this.rival;
  }

  private stepFor(claim: Claim | null, reading: ClaimReading): ClaimStep {
    const generation = Math.max(this.generation, claim?.generation ?? 0);
    // An owner also uses the setting up, so that a later copy of its configuration takes nothing over.
    if (reading.takeover === generation + 1) return this.write(claim, generation + 1);
    if (claim === null) {
      const isFirst = this.offsets.size === Number(this.offsets.has(this.next?.token ?? ''));
      return this.write(null, generation, !this.isOwner && !isFirst);
    }
    if (claim.generation < generation) return this.write(claim, generation);
    const { token, offset } = claim;
    const isOwn = this.offsets.has(token) || this.inherited.has(token);
    const isExpired = offset < reading.firstOffset && generation === this.generation;
    return isOwn || isExpired ? this.onOwn(claim, reading) : this.onUnknown(claim);
  }

  private onOwn(claim: Claim, { startMs, endMs }: ClaimReading): ClaimStep {
    const { token, generation, isBid } = claim;
    if (token !== this.own?.token || this.advanceAtMs === Infinity)
      this.advanceAtMs = endMs + this.advanceMs;
    this.own = claim;
    this.rival = null;
    this.suspect = null;
    if (!this.isOwner && !this.fresh.has(token))
      return this.write(claim, generation, isBid || !this.inherited.has(token));
    if (!this.isOwner && isBid) {
      this.bidEndMs ??= endMs + POLLS_PER_BID * this.slowestPollMs(claim);
      return startMs < this.bidEndMs ? WAIT : this.write(claim, generation, false);
    }
    this.isOwner = true;
    this.leaseEndMs = endMs + POLLS_PER_LEASE * this.pollMs;
    this.isAdvancing ||= this.isOutdated || endMs >= this.advanceAtMs;
    return isBid || this.isAdvancing ? this.write(claim, generation) : WAIT;
  }

  private onUnknown(claim: Claim): ClaimStep {
    // The writer has started from a snapshot of this running cluster, and has taken it for dead.
    const isUsurped =
      (this.isOwner && claim.isBid) || claim.supersedes.some((it) => this.fresh.has(it));
    if (isUsurped && claim.generation === this.generation)
      return this.write(claim, this.generation);
    if (this.rival === null) {
      if (this.suspect === null || this.offsets.has(this.suspect)) {
        this.suspect = claim.token;
        this.next = null;
      }
      // Once the broker has read a newer event back, it has seen every token that was committed before.
      const event = this.nextEvent(this.generation);
      if (!this.offsets.has(event.token)) return { kind: 'publish', event };
    }
    this.rival = claim;
    this.isOwner = false;
    this.fresh.clear();
    return WAIT;
  }

  private write(replaced: Claim | null, generation: number, isBid = !this.isOwner): ClaimStep {
    const event = this.nextEvent(generation);
    const offset = this.offsets.get(event.token);
    if (offset === undefined) return { kind: 'publish', event };
    const { own } = this;
    const added = isBid && own !== null ? [own.token] : [];
    const supersedes = [...new Set([...added, ...(own?.supersedes ?? [])])].slice(
      0,
      SUPERSEDED_MAX,
    );
    const pollMs = isBid ? this.slowestPollMs(replaced) : this.pollMs;
    if (isBid) this.bidEndMs = null;
    this.fresh.add(event.token);
    this.own = { ...event, offset, isBid, supersedes, pollMs };
    this.advanceAtMs = Infinity;
    return { kind: 'write', claim: this.own };
  }

  private nextEvent(generation: number): ClaimEvent {
    if (this.next?.generation === generation) return this.next;
    this.next = { token: randomUuid(this.prng), generation };
    this.isOutdated = false;
    return this.next;
  }

  private slowestPollMs(claim: Claim | null): number {
    return Math.min(Math.max(this.pollMs, claim?.pollMs ?? 0), POLL_MS_MAX);
  }
}

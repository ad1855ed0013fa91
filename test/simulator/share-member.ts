/**
 * A share group member that reads one partition. It acquires records, acknowledges or ignores them, and may leave at
 * any time. It looks up the partition leader as clients do, and may get a stale one.
 */
import type { Prng } from '../../src/base/prng.ts';
import { AcknowledgeType } from '../../src/protocol/acknowledge-type.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import type { ShareAcknowledgeResponse } from '../../src/protocol/generated/share-acknowledge.ts';
import type { ShareFetchResponse } from '../../src/protocol/generated/share-fetch.ts';
import { GROUP } from './share-groups.ts';
import type { ShareHistory, Term } from './share-history.ts';
import type { SimConnection } from './sim-net.ts';

const API_VERSION = 2;
const REQUEST_TIMEOUT_MS = 5000;
const PAUSE_MS_MAX = 500;
const { ACCEPT, RELEASE, REJECT, RENEW } = AcknowledgeType;
const SOME_TYPES = [ACCEPT, ACCEPT, ACCEPT, ACCEPT, RELEASE, RELEASE, REJECT];

export type ShareWorld = {
  readonly prng: Prng;
  readonly history: ShareHistory;
  readonly topicId: string;
  readonly nowMs: () => number;
  /** Connects to the leader according to a random node. Returns null if there is no leader or it is down. */
  readonly connect: () => { readonly connection: SimConnection; readonly term: () => Term } | null;
  /** Once this is set, members accept every record and no longer leave. */
  isEnding: boolean;
};

type Said = { readonly firstOffset: number; readonly acknowledgeTypes: number[] };
type Asked = { readonly atMs: number; readonly isFetch: boolean; readonly said: Said | null };

export class ShareMember {
  private readonly world: ShareWorld;
  private readonly memberId: string;
  private link: ReturnType<ShareWorld['connect']> = null;
  private epoch = 0;
  private asked: Asked | null = null;
  private held: number[] = [];
  private nextActAtMs = 0;

  constructor(world: ShareWorld, memberId: string) {
    this.world = world;
    this.memberId = memberId;
  }

  step(): void {
    const { world, link, asked } = this;
    if (link === null) {
      this.link = world.connect();
    } else if (link.connection.isClosed) {
      this.leave();
    } else if (asked === null) {
      if (world.nowMs() < this.nextActAtMs) return;
      this.nextActAtMs = world.nowMs() + world.prng.below(PAUSE_MS_MAX);
      if (!world.isEnding && world.prng.chance(0.03)) this.leave();
      // The member never acknowledges some records. Other members get them when the lock expires.
      else if (!world.isEnding && world.prng.chance(0.05)) this.held = [];
      else this.ask(link.connection);
    } else if (link.connection.replies.length > 0) {
      this.asked = null;
      this.hear(asked, link.connection.replies.shift()!.body, link.term());
    } else if (world.nowMs() - asked.atMs > REQUEST_TIMEOUT_MS) {
      this.leave();
    }
  }

  /** Closes the connection, which releases the member's records. */
  leave(): void {
    const { asked, link, world } = this;
    link?.connection.cut();
    if (asked !== null) {
      if (asked.isFetch) world.history.noteLostResponse(world.nowMs());
      this.settle(asked, null, null);
    }
    world.history.noteLeft(this.memberId);
    this.held = [];
    this.asked = null;
    this.link = null;
    this.epoch = 0;
  }

  private ask(connection: SimConnection): void {
    const { world, epoch, memberId } = this;
    const { prng, topicId } = world;
    const said = epoch === 0 ? null : this.choose();
    const isRenewal = said?.acknowledgeTypes[0] === RENEW;
    const isFetch = !isRenewal && (said === null || prng.chance(0.6));
    const acknowledgementBatches =
      said === null
        ? []
        : [{ ...said, lastOffset: said.firstOffset + said.acknowledgeTypes.length - 1 }];
    const partitions = [{ partitionIndex: 0, acknowledgementBatches }];
    const request = {
      groupId: GROUP,
      memberId,
      shareSessionEpoch: epoch,
      topics: epoch === 0 || said !== null ? [{ topicId, partitions }] : [],
    };
    this.epoch++;
    this.asked = { atMs: world.nowMs(), isFetch, said };
    if (isFetch) {
      const limits = { maxWaitMs: 50, minBytes: 1, maxBytes: 100_000, batchSize: 10 };
      const maxRecords = 1 + prng.below(10);
      const shareAcquireMode = prng.below(2);
      const fetch = { ...request, ...limits, maxRecords, shareAcquireMode };
      connection.send('ShareFetch', API_VERSION, fetch);
    } else {
      connection.send('ShareAcknowledge', API_VERSION, { ...request, isRenewAck: isRenewal });
    }
  }

  /**
   * Picks consecutive held records to acknowledge. The member no longer holds them afterwards, unless it renews the
   * lock.
   */
  private choose(): Said | null {
    const { prng, history, isEnding } = this.world;
    const { held } = this;
    if (held.length === 0 || (!isEnding && prng.chance(0.2))) return null;
    const from = prng.below(held.length);
    const firstOffset = held[from]!;
    let count = 1;
    const countMax = 1 + prng.below(10);
    while (count < countMax && held[from + count] === firstOffset + count) count++;
    const isRenewal = !isEnding && prng.chance(0.1);
    const acknowledgeTypes = Array.from({ length: count }, () => {
      if (isRenewal) return RENEW;
      return isEnding ? ACCEPT : SOME_TYPES[prng.below(SOME_TYPES.length)]!;
    });
    if (!isRenewal) {
      for (const offset of held.splice(from, count)) history.noteLockLost(this.memberId, offset);
    }
    return { firstOffset, acknowledgeTypes };
  }

  private hear(asked: Asked, body: unknown, term: Term): void {
    const response = body as ShareFetchResponse | ShareAcknowledgeResponse;
    const data = response.responses[0]?.partitions[0];
    const saidError =
      data === undefined || 'acknowledgeErrorCode' in data
        ? data?.acknowledgeErrorCode
        : data.errorCode;
    this.settle(asked, response.errorCode === ErrorCode.NONE ? (saidError ?? null) : null, term);
    if (data !== undefined && 'acquiredRecords' in data) this.take(asked, data, term);
    const isLost = response.errorCode !== ErrorCode.NONE || (data?.errorCode ?? 0) !== 0;
    if (isLost) this.leave();
  }

  private take(
    { atMs: askedAtMs }: Asked,
    { acquiredRecords }: ShareFetchResponse['responses'][number]['partitions'][number],
    term: Term,
  ): void {
    const { world, memberId, held } = this;
    const nowMs = world.nowMs();
    for (const { firstOffset, lastOffset, deliveryCount } of acquiredRecords) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        const given = { memberId, term, offset, deliveryCount, askedAtMs, nowMs };
        world.history.noteDelivered(given);
        if (!held.includes(offset)) held.push(offset);
      }
    }
    held.sort((a, b) => a - b);
  }

  /** Records the result of an acknowledgement. `errorCode` is null if the result is unknown. */
  private settle({ said, atMs }: Asked, errorCode: number | null, term: Term | null): void {
    const { history, nowMs } = this.world;
    said?.acknowledgeTypes.forEach((type, at) => {
      const offset = said.firstOffset + at;
      const isStored = errorCode === ErrorCode.NONE;
      const isRefused = errorCode === ErrorCode.INVALID_RECORD_STATE;
      if (type === RENEW && isStored) history.noteRenewed(this.memberId, offset, atMs);
      if (type === ACCEPT && !isRefused) history.noteMaybeAccepted(offset);
      if ((type === ACCEPT || type === REJECT) && !isRefused) {
        history.noteDone(offset, isStored ? term : null, nowMs());
      }
    });
  }
}

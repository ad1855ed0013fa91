/**
 * Tracks the requests of other replicas that are in flight here, and builds their responses. A request that needs a
 * disk read waits for it, and is then submitted to the core again, because this node may no longer be the leader.
 */
import type { RaftEffect } from '../core/raft/raft-command.ts';
import type { RaftRequest, RaftResponse } from '../core/raft/raft-message.ts';
import type { Log } from '../log/log.ts';
import { findReadDamage, type MetadataDamage } from './metadata-log-reader.ts';
import type { MetadataSnapshots } from './metadata-snapshots.ts';

export type InboundRequest = {
  readonly ticket: number;
  readonly listenerName: string;
  readonly request: RaftRequest;
};

type ParkedRead = InboundRequest & { readonly readId: number };

export type ReplyPort = {
  /** Sends a response. `data` is the records of a Fetch response, or the bytes of a FetchSnapshot response. */
  reply(ticket: number, response: RaftResponse, data: Buffer | readonly Buffer[] | null): void;
};

/** A shared empty result, because `takeRead` is called in every tick. */
const NONE: readonly InboundRequest[] = [];

export class QuorumReplies {
  private readonly log: Log;
  private readonly snapshots: MetadataSnapshots;
  private readonly parkedReads: ParkedRead[];
  private readonly askedByTicket: Map<number, InboundRequest>;

  constructor(log: Log, snapshots: MetadataSnapshots) {
    this.log = log;
    this.snapshots = snapshots;
    this.parkedReads = [];
    this.askedByTicket = new Map();
  }

  begin(asked: InboundRequest): void {
    this.askedByTicket.set(asked.ticket, asked);
  }

  /** Drops a request. Returns false if it was not pending. */
  forget(ticket: number): boolean {
    return this.askedByTicket.delete(ticket);
  }

  *tickets(): Generator<number> {
    yield* this.askedByTicket.keys();
    for (const { ticket } of this.parkedReads) yield ticket;
  }

  /** Removes and returns the requests whose reads have completed, so that they can be resubmitted. */
  takeRead(completedReads: readonly { readonly readId: number }[]): readonly InboundRequest[] {
    if (completedReads.length === 0 || this.parkedReads.length === 0) return NONE;
    const isRead = (parked: ParkedRead): boolean =>
      completedReads.some(({ readId }) => readId === parked.readId);
    const parked = this.parkedReads.splice(0);
    this.parkedReads.push(...parked.filter((it) => !isRead(it)));
    return parked.filter(isRead);
  }

  /** Sends the response. If its data is damaged, sends it without data and returns the damage. */
  reply(effect: RaftEffect & { kind: 'reply' }, port: ReplyPort): MetadataDamage | null {
    const { ticket, response, read } = effect;
    const { log } = this;
    const asked = this.askedByTicket.get(ticket);
    this.askedByTicket.delete(ticket);
    if (read === null) {
      port.reply(ticket, response, null);
      return null;
    }
    if (read.kind === 'snapshot') {
      const { snapshotId, position, maxBytes } = read;
      const bytes = this.snapshots.readChunk(snapshotId, position, maxBytes);
      // A follower checks the whole snapshot, and starts again at position 0 if it is damaged.
      const isChecked = position === 0 || bytes.length === 0;
      const path = isChecked ? this.snapshots.findDamage(snapshotId) : null;
      port.reply(ticket, response, path === null ? bytes : Buffer.alloc(0));
      return path === null
        ? null
        : { offset: snapshotId.endOffset - 1, text: `${path} is damaged` };
    }
    const found = log.read(read.offset, read.maxBytes, log.logEndOffset, true);
    if (found.kind === 'pending' && asked !== undefined) {
      this.parkedReads.push({ ...asked, readId: found.readId });
      return null;
    }
    const chunks = found.kind === 'data' ? found.chunks : null;
    const isJudged = found.kind === 'data' || (found.kind === 'failed' && !log.isOffline);
    const damage = isJudged ? findReadDamage(log, read.offset, chunks ?? []) : null;
    port.reply(ticket, response, damage === null ? chunks : null);
    return damage;
  }
}

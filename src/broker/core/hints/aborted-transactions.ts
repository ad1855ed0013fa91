/** Keeps the last abort of each transactional id, with the error that has led to it. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import type { ErrorEvent, SuccessEvent, TransactionEndEvent } from './client-events.ts';
import { isFollowUp, type LastErrors } from './last-errors.ts';

const IDS_MAX = 200;
const TOPICS_MAX = 1000;
/** The first write of a transaction may be refused just before the transaction begins on its coordinator. */
const BEFORE_START_MS = 1000;

/** `topics` has those to which the producer has committed nothing since. */
export type Abort = TransactionEndEvent & { readonly error: ErrorEvent | null };

export class AbortedTransactions {
  private readonly lastErrors: LastErrors;
  /** By transactional id, the last error that no retry has overcome and that is no follow-up of another. */
  private readonly errors: RecentItems<ErrorEvent> = new RecentItems(IDS_MAX);
  private readonly aborts: RecentItems<Abort> = new RecentItems(IDS_MAX);

  constructor(lastErrors: LastErrors) {
    this.lastErrors = lastErrors;
  }

  onError(error: ErrorEvent): void {
    const id = error.transactionalId;
    if (id === undefined || isFollowUp(error)) return;
    this.errors.put(id, error);
  }

  onSuccess({ transactionalId: id, apiKey, topics }: SuccessEvent): void {
    const error = id === undefined ? undefined : this.errors.find(id);
    if (error?.apiKey === apiKey && (error.topic === null || topics.includes(error.topic)))
      this.errors.delete(id!);
  }

  onEnd(end: TransactionEndEvent): void {
    const { transactionalId: id, topics } = end;
    const [own, earlier] = [this.errors.find(id), this.aborts.find(id)];
    this.errors.delete(id);
    if (end.isCommit) {
      if (earlier !== undefined) this.onCommit(earlier, topics);
      return;
    }
    const sinceMs = end.startedAtMs - BEFORE_START_MS;
    // A Metadata request names no transactional id.
    const found = own && own.wallMs >= sinceMs ? own : this.lastErrors.findLookup(end, sinceMs);
    const error = found ?? earlier?.error ?? null;
    if (error === null && topics.length === 0) return;
    // The topic of a refused offset is an input.
    const refused = error?.apiKey === ApiKey.TxnOffsetCommit ? null : error?.topic;
    // The error that has aborted an output can abort its dead letter too.
    const before =
      error !== null && earlier?.error?.errorCode === error.errorCode ? earlier.topics : [];
    const affected = refused
      ? [refused]
      : [...new Set([...before, ...topics])].slice(0, TOPICS_MAX);
    this.aborts.put(id, { ...end, error, topics: affected });
  }

  clear(): void {
    this.errors.clear();
    this.aborts.clear();
  }

  list(): Abort[] {
    return [...this.aborts.values()];
  }

  /** A commit to other topics, such as that of a dead letter, does not make up for an abort. */
  private onCommit(abort: Abort, committed: readonly string[]): void {
    const topics = abort.topics.filter((it) => !committed.includes(it));
    if (topics.length === 0) this.aborts.delete(abort.transactionalId);
    else this.aborts.put(abort.transactionalId, { ...abort, topics });
  }
}

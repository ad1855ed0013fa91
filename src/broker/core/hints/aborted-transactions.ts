/** Keeps the last abort of each transactional id that an error has led to, and a later one without an error. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import {
  type ErrorEvent,
  keyOf,
  type SuccessEvent,
  type TransactionEndEvent,
} from './client-events.ts';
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
    const [failedKey, plainKey] = [keyOf(id, 'failed'), keyOf(id, 'plain')];
    const [own, earlier] = [this.errors.find(id), this.aborts.find(failedKey)];
    this.errors.delete(id);
    if (end.isCommit) {
      for (const key of [failedKey, plainKey]) this.onCommit(key, topics);
      return;
    }
    const sinceMs = end.startedAtMs - BEFORE_START_MS;
    // A Metadata request names no transactional id.
    const error = own && own.wallMs >= sinceMs ? own : this.lastErrors.findLookup(end, sinceMs);
    if (error === undefined) {
      if (topics.length > 0) this.aborts.put(plainKey, { ...end, error: null });
      return;
    }
    // The topic of a refused offset is an input.
    const refused = error.apiKey === ApiKey.TxnOffsetCommit ? null : error.topic;
    // The error that has aborted an output can abort its dead letter too.
    const before = earlier?.error?.errorCode === error.errorCode ? earlier.topics : [];
    const affected = refused
      ? [refused]
      : [...new Set([...before, ...topics])].slice(0, TOPICS_MAX);
    this.aborts.delete(plainKey);
    this.aborts.put(failedKey, { ...end, error, topics: affected });
  }

  clear(): void {
    this.errors.clear();
    this.aborts.clear();
  }

  list(): Abort[] {
    return [...this.aborts.values()];
  }

  /** A commit to other topics, such as that of a dead letter, does not make up for an abort. */
  private onCommit(key: string, committed: readonly string[]): void {
    const abort = this.aborts.find(key);
    if (abort === undefined) return;
    const topics = abort.topics.filter((it) => !committed.includes(it));
    if (topics.length === 0) this.aborts.delete(key);
    else this.aborts.put(key, { ...abort, topics });
  }
}

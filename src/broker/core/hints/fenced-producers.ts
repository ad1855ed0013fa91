/** Keeps what has last fenced the producers of each transactional id, and the transactions that have timed out. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { clientText, durationText, formatName } from '../why/formatting.ts';
import type {
  ErrorEvent,
  ProducerReplacedEvent,
  TransactionEndEvent,
  TransactionTimeoutEvent,
} from './client-events.ts';

const IDS_MAX = 200;

type Fencing = TransactionTimeoutEvent | ProducerReplacedEvent;

export function isFenced({ errorCode }: ErrorEvent): boolean {
  return errorCode === ErrorCode.PRODUCER_FENCED || errorCode === ErrorCode.INVALID_PRODUCER_EPOCH;
}

export class FencedProducers {
  private readonly latest: RecentItems<Fencing> = new RecentItems(IDS_MAX);
  /** `topics` has those to which the transactional id has committed nothing since. */
  private readonly timeouts: RecentItems<TransactionTimeoutEvent> = new RecentItems(IDS_MAX);

  onFenced(event: Fencing): void {
    this.latest.put(event.transactionalId, event);
    if (event.kind === 'transactionTimeout') this.timeouts.put(event.transactionalId, event);
  }

  onEnd({ transactionalId: id, isCommit, topics: committed }: TransactionEndEvent): void {
    const timeout = this.timeouts.find(id);
    if (timeout === undefined || !isCommit) return;
    const topics = timeout.topics.filter((it) => !committed.includes(it));
    if (topics.length === 0) this.timeouts.delete(id);
    else this.timeouts.put(id, { ...timeout, topics });
  }

  /** Adds the reason to the error of a fenced producer. InitProducerId has the same error for an id that was never valid. */
  explained(error: ErrorEvent): ErrorEvent {
    if (!isFenced(error) || error.apiKey === ApiKey.InitProducerId) return error;
    const fencing = this.latest.find(error.transactionalId ?? '');
    if (fencing === undefined) return error;
    return { ...error, explanation: `the producer was fenced, because ${reasonText(fencing)}` };
  }

  clear(): void {
    this.timeouts.clear();
  }

  listTimeouts(): TransactionTimeoutEvent[] {
    return [...this.timeouts.values()];
  }
}

function reasonText(fencing: Fencing): string {
  const id = formatName(fencing.transactionalId);
  return fencing.kind === 'producerReplaced'
    ? `another producer (${clientText(fencing.clientId)}) started with its transactional id ${id}`
    : `the transaction of ${id} was not committed within its timeout of ${durationText(fencing.timeoutMs)}`;
}

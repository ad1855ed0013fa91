/** Reports aborts, fencing, and the commits that may make up for an abort. A producer that only commits yields no event. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { isInternalTopic } from '../../../base/internal-topics.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { EndTxnRequest, EndTxnResponse } from '../../../protocol/generated/end-txn.ts';
import type {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from '../../../protocol/generated/init-producer-id.ts';
import type { TransactionHost } from '../../coordinators/transactions/transaction-host.ts';
import { type ClientEventListener, ENTRIES_MAX } from '../../core/hints/client-events.ts';
import type { TimedOut } from '../../core/transaction/transaction-command.ts';
import { TransactionStatus } from '../../core/transaction/transaction-hard.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { WatchedConnection } from './watched-connection.ts';

/** The number of commits that are reported after an abort. */
const COMMITS_MAX = 100;

type Ports = NodeView & { readonly transactions: TransactionHost };

export class TransactionWatch {
  private readonly broker: Ports;
  private readonly emit: ClientEventListener;
  private readonly commitsLeft: RecentItems<number> = new RecentItems(ENTRIES_MAX);

  constructor(broker: Ports, emit: ClientEventListener) {
    this.broker = broker;
    this.emit = emit;
  }

  onEndTxn(from: WatchedConnection, { transactionalId, committed }: EndTxnRequest): void {
    const left = committed ? (this.commitsLeft.find(transactionalId) ?? 0) : Infinity;
    if (left === 0) return;
    const { wallMs, transactions } = this.broker;
    const metadata = transactions.findMetadata(transactionalId);
    const open = metadata?.status === TransactionStatus.ONGOING ? metadata : undefined;
    const topics = open?.topics.map(({ topic }) => topic).filter((it) => !isInternalTopic(it));
    from.onResponse = ({ errorCode }: EndTxnResponse) => {
      const hasEnded = errorCode === ErrorCode.NONE;
      // A transaction whose first write has failed has not begun, so its abort is refused.
      if (!hasEnded && (committed || errorCode !== ErrorCode.INVALID_TXN_STATE)) return;
      this.commitsLeft.put(transactionalId, Math.min(left - 1, COMMITS_MAX));
      this.emit({
        kind: 'transactionEnd',
        ...from.sender,
        transactionalId,
        isCommit: committed,
        topics: topics ?? [],
        startedAtMs: open?.startTimestampMs ?? wallMs,
        wallMs,
      });
    };
  }

  onTimeout({ transactionalId, metadata }: TimedOut): void {
    const topics = metadata.topics.map(({ topic }) => topic);
    this.commitsLeft.put(transactionalId, COMMITS_MAX);
    this.emit({
      kind: 'transactionTimeout',
      transactionalId,
      topics: topics.filter((it) => !isInternalTopic(it)),
      hasOffsets: topics.some(isInternalTopic),
      startedAtMs: metadata.startTimestampMs,
      timeoutMs: metadata.transactionTimeoutMs,
    });
  }

  /** Epoch 0 of producer id 0 is what a client sends that has left both fields at zero. */
  onInitProducerId(from: WatchedConnection, request: InitProducerIdRequest): void {
    from.hasZeroProducerId = request.producerId === 0 && request.producerEpoch === 0;
    const { transactionalId, producerId } = request;
    if (!transactionalId || producerId >= 0) return;
    const status = this.broker.transactions.findMetadata(transactionalId)?.status;
    if (status === undefined) return;
    from.onResponse = ({ errorCode }: InitProducerIdResponse) => {
      // An open transaction is aborted first, and the new producer has to retry.
      const hasAborted =
        status === TransactionStatus.ONGOING && errorCode === ErrorCode.CONCURRENT_TRANSACTIONS;
      if (errorCode === ErrorCode.NONE || hasAborted)
        this.emit({ kind: 'producerReplaced', ...from.sender, transactionalId });
    };
  }
}

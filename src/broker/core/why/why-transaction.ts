/** Explains why a transaction has not completed. */
import { isInternalTopic } from '../../../base/internal-topics.ts';
import { type Explanation, explanation, type Reason } from './explanation.ts';
import { formatCount, formatList, formatName, formatPartition } from './formatting.ts';
import { offlineReason, transactionTimesText } from './partition-reasons.ts';
import type { TransactionFacts, WhyView } from './why-view.ts';

const STATE_NAMES: ReadonlyMap<string, string> = new Map([
  ['Empty', 'has not begun a transaction'],
  ['CompleteCommit', 'has no open transaction: the last one was committed'],
  ['CompleteAbort', 'has no open transaction: the last one was aborted'],
]);

export function whyTransaction(view: WhyView, transaction: TransactionFacts): Explanation {
  const { transactionalId, state, partitions } = transaction;
  const standing = `${formatName(transactionalId)} ${STATE_NAMES.get(state) ?? `is in state ${state}`}`;
  const topics = partitions.map(({ topic }) => topic);
  const reason = transactionReason(view, transaction);
  return explanation('transaction', transactionalId, [reason], standing, topics);
}

export function openTransactionReason(transaction: TransactionFacts): Reason {
  const { transactionalId, openMs, endsInMs, partitions } = transaction;
  const names = partitions
    .filter(({ topic }) => !isInternalTopic(topic))
    .map(({ topic, partition }) => formatPartition(topic, partition));
  const where = names.length === 0 ? '' : ` in ${formatList(names)}`;
  const sentence =
    `${formatName(transactionalId)} has a transaction${where}${transactionTimesText(openMs, endsInMs)}: ` +
    'consumers with read_committed wait until its producer commits or aborts it';
  return { cause: 'openTransaction', sentence, transactionalId, lastedMs: openMs ?? 0 };
}

function transactionReason(view: WhyView, transaction: TransactionFacts): Reason | null {
  const { transactionalId, state, openMs, partitions } = transaction;
  const who = formatName(transactionalId);
  if (state === 'Ongoing') return openTransactionReason(transaction);
  if (!state.startsWith('Prepare')) return null;
  const outcome = state === 'PrepareCommit' ? 'is committing' : 'is aborting';
  const out = partitions.flatMap(({ topic, partition }) => {
    const facts = view.findPartition(topic, partition);
    return facts === undefined ? [] : (offlineReason(facts) ?? []);
  });
  const why = out[0] === undefined ? '' : `: ${out[0].sentence}`;
  const sentence =
    `the transaction of ${who} ${outcome} and is waiting for markers to be written to ` +
    `${formatCount(partitions.length, 'partition')}${why}`;
  return { cause: 'markersUnderWay', sentence, lastedMs: openMs ?? 0 };
}

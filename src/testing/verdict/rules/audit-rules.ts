/**
 * The findings of the audit, as queries that change nothing. A later event can withdraw each of them. The findings that
 * are final, because they concern one request or something that the model has had to forget, are in `Model.log`.
 */
import type { Evidence } from '../findings/finding-kinds.ts';
import type { Model } from '../model/model.ts';
import { abandoned, findTimeout } from '../model/transactions.ts';
import { findDroppedWrites } from './output-rules.ts';

/** One commit that is one behind proves little. */
const BEHIND_SIGNS_MIN = 2;

export function findAll(model: Model, wallMs: number): Evidence[] {
  return [
    ...model.writes.unconfirmedEvidence(),
    ...findInLogs(model),
    ...findAbandonedTransactions(model, wallMs),
  ];
}

/** Returns the findings that rest on what the logs contain, and on where the groups are. */
export function findInLogs(model: Model): Evidence[] {
  return [
    ...model.reads.skipped(),
    ...model.keys.splits(),
    ...findWrongCommits(model),
    ...findDroppedWrites(model),
  ];
}

function* findWrongCommits({ commits }: Model): Generator<Evidence> {
  const signsByGroup = new Map<string, number>();
  for (const { groupId, countsCorrectly, behindSignCount } of commits.progresses()) {
    const signCount = countsCorrectly ? -Infinity : behindSignCount;
    signsByGroup.set(groupId, (signsByGroup.get(groupId) ?? 0) + signCount);
  }
  for (const progress of commits.progresses()) {
    yield* progress.findings();
    if (signsByGroup.get(progress.groupId)! >= BEHIND_SIGNS_MIN) yield* progress.behindFinding();
  }
}

function findAbandonedTransactions({ transactions }: Model, wallMs: number): Evidence[] {
  return transactions.unfinished().flatMap((producer) => {
    const isConnected = producer.connections.some(({ isOpen }) => isOpen);
    return abandoned(producer, isConnected ? findTimeout(producer, wallMs) : 'it has disconnected');
  });
}

/** A broker forgets the clients, topics, groups, producers and transactions that are gone. */
import { expect, it } from 'vitest';
import { takeCensus } from './census.ts';
import { Churn, HOUR_MS } from './churn.ts';

const DAY_MS = 24 * HOUR_MS;

/** Caches that a few weeks do not fill, with their limits. */
const BOUNDED_CACHES: ReadonlySet<string> = new Set([
  // `odradek.tail.bytes`
  'LogTail.entries',
  // `SPARE_STALE_NAMES`
  'LogStore.staleNames',
  // `countMax`
  'RecentItems.byKey',
  // 4,096 batches
  'RecordMarks.batches',
]);

/** A compacted log keeps an entry for each election, as in Apache Kafka. Each jump of the clock causes one, and no client does. */
const LEADER_EPOCHS = 'LeaderEpochs.entries';

/** Runs the clients over a week, and then waits until everything of theirs has expired. */
function runWeeks(churn: Churn, clientCount: number): void {
  const perDay = Math.ceil(clientCount / 7);
  for (let i = 1; i <= clientCount; i++) {
    churn.runClient();
    if (i % perDay === 0) churn.skip(DAY_MS);
  }
  for (let day = 0; day < 16; day += 2) churn.skip(2 * DAY_MS);
  // The meters of quotas expire when the next client comes.
  churn.visit();
}

function censusOf({ sims }: Churn): Map<string, number> {
  const outside = sims.flatMap(({ disk, net }) => [disk, net]);
  return takeCensus(
    sims.map(({ broker }) => broker),
    outside,
  );
}

/** Returns the fields that have gained an entry for at least every third client. */
function findGrowth(churn: Churn, clientCount: number): Record<string, number> {
  const before = censusOf(churn);
  runWeeks(churn, clientCount);
  const growth = [...censusOf(churn)].map(
    ([it, count]) => [it, count - (before.get(it) ?? 0)] as const,
  );
  return Object.fromEntries(
    growth.filter(
      ([it, count]) => count >= clientCount / 3 && !BOUNDED_CACHES.has(it) && it !== LEADER_EPOCHS,
    ),
  );
}

it('no collection of a broker grows with clients that come and go for weeks', () => {
  const churn = new Churn(1);
  runWeeks(churn, 1100);
  expect(findGrowth(churn, 1000)).toEqual({});
});

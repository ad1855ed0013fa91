/** A broker forgets the clients, topics, groups, producers and transactions that are gone. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writeHeapSnapshot } from 'node:v8';
import { expect, it, onTestFinished } from 'vitest';
import { RecentItems } from '../../../src/base/collections/recent-items.ts';
import { Connection } from '../../../src/broker/connections/connection.ts';
import { LogTail } from '../../../src/broker/log/cache/log-tail.ts';
import { LeaderEpochs } from '../../../src/broker/log/leader-epochs.ts';
import { LogStore } from '../../../src/broker/log/state/log-store.ts';
import { PeerConnection } from '../../../src/broker/peers/peer-connection.ts';
import { RecordMarks } from '../../../src/broker/quorum/record-marks.ts';
import { fieldOf, takeCensus, totalOf } from './census.ts';
import { Churn, HOUR_MS } from './churn.ts';
import { measureHeap } from './heap-size.ts';

const DAY_MS = 24 * HOUR_MS;

/** Caches that a few weeks do not fill, with their limits. */
const BOUNDED_CACHES: readonly string[] = [
  // `odradek.tail.bytes`
  LogTail.name,
  // `SPARE_STALE_NAMES`
  fieldOf(LogStore, (it) => it.staleNames),
  // `countMax`
  RecentItems.name,
  // 4,096 batches
  RecordMarks.name,
];

/** A compacted log keeps an entry for each election, as in Apache Kafka. Each jump of the clock causes one, and no client does. */
const LEADER_EPOCHS = LeaderEpochs.name;

/**
 * Each connection has these, in a fixed size. A node connects to another on first use, so the number of connections depends
 * on who has led the quorum. The collections that hold the connections are still checked.
 */
const PARTS_OF_CONNECTIONS: readonly string[] = [
  fieldOf(Connection, (it) => it.requester),
  fieldOf(PeerConnection, (it) => it.peerVersions),
];

/** Classes that are nothing but a collection, and public fields. */
const EXCLUDED: ReadonlySet<string> = new Set([
  ...BOUNDED_CACHES,
  LEADER_EPOCHS,
  ...PARTS_OF_CONNECTIONS,
]);

function isExcluded(field: string): boolean {
  return EXCLUDED.has(field) || EXCLUDED.has(field.split('.')[0]!);
}

/** Room for hash tables that have doubled, and for a few connections between nodes. */
const HEAP_GROWTH_BYTES_MAX = 32 * 1024;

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
  emptyReadCaches(churn);
}

function censusOf({ sims }: Churn): Map<string, number> {
  const outside = sims.flatMap(({ disk, net }) => [disk, net]);
  return takeCensus(
    sims.map(({ broker }) => broker),
    outside,
  );
}

/** Returns the fields that have gained at least `growthMin`. */
function findGrowth(
  before: ReadonlyMap<string, number>,
  after: ReadonlyMap<string, number>,
  growthMin: number,
): Record<string, number> {
  const growth = [...after].map(([it, size]) => [it, size - (before.get(it) ?? 0)] as const);
  return Object.fromEntries(growth.filter(([it, size]) => size >= growthMin && !isExcluded(it)));
}

/** The read cache is emptied instead of excluded, so that a cached read of a deleted log shows as a leak. */
function emptyReadCaches({ sims }: Churn): void {
  for (const { broker } of sims) {
    for (const log of broker.logs.logs()) log.store.coldReads.forget(log);
  }
}

it.each([
  { nodes: 1, warmUpCount: 250, clientCount: 1000 },
  { nodes: 3, warmUpCount: 14, clientCount: 70 },
])(
  'the collections and the heap of $nodes node(s) return to their size after $clientCount clients',
  ({ nodes, warmUpCount, clientCount }) => {
    const directory = mkdtempSync(join(tmpdir(), 'odradek-churn-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const churn = new Churn(nodes);
    runWeeks(churn, warmUpCount);
    const censusBefore = censusOf(churn);
    const pathBefore = writeHeapSnapshot(join(directory, 'before.heapsnapshot'));
    runWeeks(churn, clientCount);
    const pathAfter = writeHeapSnapshot(join(directory, 'after.heapsnapshot'));

    expect.soft(findGrowth(censusBefore, censusOf(churn), clientCount / 3)).toEqual({});
    const before = measureHeap(pathBefore, Churn.name, isExcluded);
    const after = measureHeap(pathAfter, Churn.name, isExcluded);
    expect(totalOf(before)).toBeGreaterThan(10 * HEAP_GROWTH_BYTES_MAX);
    const grown = JSON.stringify(findGrowth(before, after, 1024));
    expect(totalOf(after) - totalOf(before), grown).toBeLessThan(HEAP_GROWTH_BYTES_MAX);
  },
);

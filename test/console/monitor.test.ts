/** Samples, the detection of lag that does not move, the banner's text, and the drafts of the connector form. */
import { expect, it } from 'vitest';
import { sum } from '../../src/base/collections/sums.ts';
import { causesRootFirst } from '../../src/base/text/stack-trace.ts';
import { Admin } from '../../src/client/admin/admin.ts';
import { Client } from '../../src/client/client.ts';
import type { GroupPositions } from '../../src/console/group-list.ts';
import { takeSample } from '../../src/console/monitor/sample.ts';
import { StallWatch } from '../../src/console/monitor/stall-watch.ts';
import { brokersOf } from '../../src/console/monitor/summary.ts';
import { configOfJson } from '../../src/console/page/connect/config-draft.ts';
import { splitAtGaps } from '../../src/console/page/groups/lag-history.ts';
import { noticesOf } from '../../src/console/page/health/notices.ts';
import { isInternal } from '../../src/console/topics.ts';
import { startBroker } from '../../src/index.ts';
import type { MetadataResponseTopic } from '../../src/protocol/generated/metadata.ts';
import { runCommand } from '../cli/run-command.ts';

const PLACE = { topic: 'orders', partition: 0 };

/** Feeds samples to a new watch, one every 30 s, and returns whether each reported a stall. */
function stalls(
  ...samples: readonly (readonly [committed: number, end: number, state?: string])[]
): boolean[] {
  const watch = new StallWatch();
  return samples.map(([offset, end, groupState = 'Stable'], i) => {
    const group: GroupPositions = {
      ...{
        groupId: 'billing',
        groupState,
        groupType: 'classic',
        protocolType: 'consumer',
        coordinatorId: 1,
      },
      positions: [{ ...PLACE, offset }],
      assigned: groupState === 'Stable' ? [PLACE] : [],
    };
    return watch.note([group], new Map([['orders-0', end]]), i * 30_000).length > 0;
  });
}

it('reports a committed offset that stands still for a minute with lag, until it moves', () => {
  expect(stalls([5, 9], [5, 9], [5, 12], [6, 12])).toEqual([false, false, true, false]);
});

it('counts the minute from the first lag, and not from the last commit', () => {
  expect(stalls([5, 5], [5, 5], [5, 9], [5, 9], [5, 9])).toEqual([
    false,
    false,
    false,
    false,
    true,
  ]);
});

it('ignores the lag that a transaction marker leaves, and a group that stays empty', () => {
  expect(stalls([5, 6], [5, 6], [5, 6])).not.toContain(true);
  expect(
    stalls([5, 9], [5, 9, 'Empty'], [5, 9, 'Empty'], [5, 9, 'Empty'], [5, 9]).slice(3),
  ).toEqual([false, false]);
});

it('keeps counting while a crashing consumer leaves and rejoins its group', () => {
  expect(stalls([5, 9], [5, 9, 'PreparingRebalance'], [5, 9]).at(-1)).toBe(true);
  expect(stalls([5, 9], [5, 9, 'Empty'], [5, 9]).at(-1)).toBe(true);
});

it('calls the data stale if the server or the cluster fails, or if no new sample arrives', () => {
  const health = { ageMs: 2000, error: null, problems: [], findingCount: 0, stuckGroups: [] };
  const staleOf = (changes: object, problem: string | null = null) =>
    noticesOf({ health: { ...health, ...changes }, problem, receivedAtMs: 1e12 }).stale?.text;
  expect(staleOf({})).toBeUndefined();
  expect(staleOf({}, 'no server')).toBe('No server.');
  expect(staleOf({ error: 'no broker' })).toBe('No broker.');
  expect(staleOf({ ageMs: 60_000 })).toBe('The cluster is slow to respond.');
});

it('draws no line across an outage', () => {
  const times = [0, 15, 30, 45, 60, 75, 90, 105, 900, 915];
  const runs = splitAtGaps(times.map((it) => ({ atMs: it * 1000, value: 1 })));
  expect(runs.map((it) => it.length)).toEqual([8, 2]);
});

it("treats the registry's and Connect's topics as internal, and not topics with similar names", () => {
  const internal = [
    '_schemas',
    'connect-configs',
    'docker-connect-status',
    '_connect-offsets',
    'connect-cluster-status',
  ];
  const regular = ['schemas', '_orders', 'disconnect-status', 'connect-events', 'order-status'];
  const found = [...internal, ...regular].filter((name) =>
    isInternal({ name, isInternal: false } as MetadataResponseTopic),
  );
  expect(found).toEqual(internal);
});

it("puts the root cause first, in Java's traces and in those of Odradek's worker", () => {
  const java = [
    'ConnectException: Tolerance exceeded in error handler',
    '\tat a.B.c(B.java:1)',
    '\tSuppressed: IOException: closing',
    '\tCaused by: IOException: of the suppressed one',
    'Caused by: DataException: cannot convert',
    '\t... 14 more',
    'Caused by: JsonParseException: unrecognized token',
    ' at [Source: REDACTED; line: 1]',
    '\tat d.E.f(E.java:2)',
  ];
  const expected = [
    'JsonParseException: unrecognized token',
    'DataException: cannot convert',
    java[0],
  ];
  expect(causesRootFirst(java.join('\r\n'))).toEqual(expected);
  expect(causesRootFirst(expected.join('\n    at f (file.js:1:1)\nWrapped by: '))).toEqual(
    expected,
  );
  expect(causesRootFirst('')).toEqual([]);
});

it('accepts a pasted connector as a config or as a request body, and keeps the digits of its numbers', () => {
  const config = { name: 'a', start: '9007199254740993', on: 'true' };
  expect(configOfJson('{"name":"a","start":9007199254740993,"on":true}')).toEqual(config);
  expect(configOfJson('{"name":"a","config":{"start":9007199254740993,"on":true}}')).toEqual(
    config,
  );
  expect(configOfJson('{"topics":["a"]}')).toBe(
    'the value of topics must be a string, a number or a boolean',
  );
});

it('adds up the sizes and end offsets of a broker with more partitions than one request holds', async () => {
  await using broker = await startBroker({ port: 0 });
  const run = (words: string) => runCommand([...words.split(' '), '-b', broker.bootstrapServers]);
  await run('topics create wide -p 1001');
  for (const partition of [0, 1000]) await run(`produce wide a -p ${partition}`);
  const client = new Client(broker);
  const admin = new Admin(client);
  const sample = await takeSample({
    client,
    admin,
    quorumAdmin: admin,
    listConnectors: async () => [],
  });
  const [whole] = await admin.cluster.logDirs(sample.brokers[0]!.nodeId);
  await client.close();
  expect([sample.ends.size, sample.ends.get('wide-0'), sample.ends.get('wide-1000')]).toEqual([
    1001, 1, 1,
  ]);
  const sizes = whole!.topics.flatMap(({ partitions }) => partitions.map((it) => it.partitionSize));
  expect(sizes.filter((it) => it > 0)).toHaveLength(2);
  expect(brokersOf(sample)).toMatchObject([{ replicas: 1001, sizeBytes: sum(sizes) }]);
});

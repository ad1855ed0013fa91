/** Instances in a streams group (KIP-1071). The simulation and `suite/` also run them with crashes and zombies. */
import { expect, it, onTestFinished } from 'vitest';
import { Admin } from '../../src/client/admin/admin.ts';
import { Client } from '../../src/client/client.ts';
import { startTestBroker } from '../../src/testing/index.ts';
import { waitUntil } from '../support/progress.ts';
import {
  finalCounts,
  lines,
  metric,
  start,
  startKafka,
  tasksOf,
  WAIT_OPTIONS,
  wordCount,
} from './instances.ts';

const groupProtocol = 'streams';

it.each([false, true])(
  "shares the tasks that the broker assigns, and queries the other instance's stores, with exactlyOnce: %s",
  async (exactlyOnce) => {
    const kafka = await startTestBroker({
      timeoutMs: WAIT_OPTIONS.timeout,
      topics: { input: { partitions: 4 }, output: { partitions: 2 } },
      config: { 'group.streams.num.standby.replicas': '1' },
    });
    onTestFinished(() => kafka.stop());
    const { app, words } = wordCount();
    const queries = { host: '127.0.0.1', port: 0, token: 'secret' };
    const options = { groupProtocol, exactlyOnce, queries } as const;
    await kafka.produce('input', lines('a b c d e f g h', 'a'));
    const first = await start(app, kafka, options);
    expect(await finalCounts(kafka)).toMatchObject({ a: '2', h: '1' });
    const second = await start(app, kafka, options);
    const counts = (role: string) => [first, second].map((it) => tasksOf(it, role).length);
    await expect.poll(() => counts('active'), WAIT_OPTIONS).toEqual([4, 4]);
    await waitUntil(() => counts('standby').reduce((a, b) => a + b) === 4);
    for (const running of [first, second])
      expect((await running.query(words).entries()).map((it) => it.key).join('')).toBe('abcdefgh');

    const client = new Client({ bootstrapServers: kafka.bootstrapServers });
    onTestFinished(() => client.close());
    expect(await new Admin(client).groups.list()).toMatchObject([
      { groupId: 'app', groupType: 'streams' },
    ]);

    await first.close();
    await kafka.produce('input', lines('a h'));
    expect(await finalCounts(kafka)).toMatchObject({ a: '3', h: '2' });
    expect(metric(second, 'recoveries_total')).toBe(0);
  },
);

it('rejoins after a lost heartbeat response, and duplicates no record', async () => {
  const kafka = await startKafka();
  const { app } = wordCount();
  const running = await start(app, kafka, { groupProtocol });
  await kafka.produce('input', lines('a a'));
  expect(await finalCounts(kafka)).toEqual({ a: '2' });
  const rebalances = metric(running, 'rebalances_total');
  kafka.faults.add({ api: 'StreamsGroupHeartbeat', connection: 'close', when: 'after', times: 1 });
  await waitUntil(() => metric(running, 'rebalances_total') > rebalances);
  await kafka.produce('input', lines('a'));
  expect(await finalCounts(kafka)).toEqual({ a: '3' });
});

it('keeps offsets and state when the protocol changes, which also allows a new topology', async () => {
  const kafka = await startKafka();
  const { app } = wordCount();
  const { app: changed, words } = wordCount();
  words.toStream().mapValues(String).toTable({ name: 'copy' });
  let count = 0;
  const countOnce = async (...args: Parameters<typeof start>) => {
    const running = await start(...args);
    await kafka.produce('input', lines('a'));
    expect(await finalCounts(kafka)).toEqual({ a: String(++count) });
    return running;
  };

  const classic = await countOnce(app, kafka);
  await expect(start(app, kafka, { groupProtocol })).rejects.toThrow(
    /not a streams group.*Stop the members that use another group protocol/,
  );
  await classic.close();
  const assigned = await countOnce(app, kafka, { groupProtocol });
  await expect(start(app, kafka)).rejects.toThrow(/instances with another "groupProtocol"/);
  await assigned.close();

  await expect(start(changed, kafka, { groupProtocol })).rejects.toThrow(
    /Topology updates are not supported.*start one once with the classic group protocol/,
  );
  await (await countOnce(changed, kafka)).close();
  await (await countOnce(changed, kafka, { groupProtocol })).close();
  expect(
    (await changed.reset({ bootstrapServers: kafka.bootstrapServers })).deletedTopics,
  ).toHaveLength(3);
});

it('rejects the options that only a classic group has, and a cluster without streams groups', async () => {
  const kafka = await startKafka();
  const { app } = wordCount();
  for (const [options, message] of [
    [{ standbyReplicas: 1 }, /set the group config streams.num.standby.replicas/],
    [{ sessionTimeout: '6s' }, /set the group config streams.session.timeout.ms/],
    [{ instanceId: 'a' }, /static membership needs the classic group protocol/],
  ] as const)
    await expect(start(app, kafka, { groupProtocol, ...options })).rejects.toThrow(message);
  kafka.faults.add({ api: 'StreamsGroupHeartbeat', error: 'UNSUPPORTED_VERSION' });
  await expect(start(app, kafka, { groupProtocol })).rejects.toThrow(
    /omit the option "groupProtocol"/,
  );
});

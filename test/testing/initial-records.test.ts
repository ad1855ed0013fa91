/** The timestamps and the replication factor in the `topics` option. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { startTestBroker, startTestCluster } from '../../src/testing/index.ts';

const records = [{ value: 'a', timestamp: Date.UTC(2024, 0, 1) }];

function captureWarnings(): string[] {
  const warnings: string[] = [];
  const spy = vi.spyOn(process, 'emitWarning');
  spy.mockImplementation((text) => void warnings.push(String(text)));
  onTestFinished(() => spy.mockRestore());
  return warnings;
}

it('old initial records stay, unless their topic sets a retention time', async () => {
  const warnings = captureWarnings();
  await using kafka = await startTestBroker({
    topics: {
      old: { records },
      limited: { records, config: { 'retention.ms': 604_800_000 } },
      compacted: {
        records: [{ ...records[0]!, key: 'k' }],
        config: { 'retention.ms': 1, 'cleanup.policy': 'compact' },
      },
      recent: { records: [{ value: 'a', timestamp: Date.now() - 86_400_000 }] },
    },
  });
  await kafka.time.advance('8d');
  expect(await kafka.records('old')).toMatchObject(records);
  expect(await kafka.records('limited')).toEqual([]);
  expect(await kafka.records('recent')).toEqual([]);
  expect(warnings).toEqual([expect.stringMatching(/topic limited .*2024-01-01.*=604800000/)]);
});

it("the broker's own retention time applies to old initial records, with a warning", async () => {
  const warnings = captureWarnings();
  const config = { 'log.retention.hours': 24 };
  await using kafka = await startTestBroker({ config, topics: { old: { records } } });
  await kafka.time.advance('10m');
  expect(await kafka.records('old')).toEqual([]);
  expect(warnings).toEqual([expect.stringContaining('retention.ms=86400000')]);
});

it('a timestamp can be an ISO 8601 date, or a time with a zone', async () => {
  const texts = ['2024-01-01', '2024-01-01T00:00:00.000Z', '2024-01-01T02:00+02:00'];
  const given = texts.map((timestamp) => ({ value: 'a', timestamp }));
  await using kafka = await startTestBroker({ topics: { a: { records: given } } });
  expect(await kafka.records('a')).toMatchObject([...records, ...records, ...records]);
  for (const timestamp of ['2024-01-01T00:00:00', '01/02/2024'])
    await expect(kafka.produce('a', { value: 'a', timestamp })).rejects.toThrow('with a zone');
  await expect(
    kafka.produce('a', { value: 'a', timestamp: '2024-02-30T00:00:00Z' }),
  ).rejects.toThrow('a date that does not exist');
});

it('each topic can have its own replication factor', async () => {
  await using kafka = await startTestCluster({
    topics: { one: { replicationFactor: 1, records }, usual: { records } },
  });
  const client = new Client({ bootstrapServers: kafka.bootstrapServers });
  onTestFinished(() => client.close());
  const replicasOf = async (name: string) =>
    (await client.getTopic(name, false)).partitions[0]!.replicaNodes.length;
  await expect.poll(() => Promise.all(['one', 'usual'].map(replicasOf))).toEqual([1, 3]);
  await expect(startTestBroker({ topics: { a: { replicationFactor: 3 } } })).rejects.toThrow(
    /creating topic a.*replication factor of 3/,
  );
});

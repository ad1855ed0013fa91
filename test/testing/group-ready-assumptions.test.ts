/** `group().ready()` with a member that has not fetched, which may be paused or merely slow. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { GroupMember } from '../../src/client/group/group-member.ts';
import { LATEST_TIMESTAMP } from '../../src/protocol/list-offsets-timestamps.ts';
import { startTestBroker } from '../../src/testing/index.ts';
import { TcpClient } from '../support/tcp-client.ts';

/** Returns a member of the group `g` that has listed its offsets, as Kafka Streams does to measure its lag. */
async function memberWithoutPosition() {
  const kafka = await startTestBroker({ topics: { t: { partitions: 2 } }, timeoutMs: 60_000 });
  const raw = await TcpClient.open(kafka.listeners[0]!.port);
  await raw.request('Metadata', 1, {});
  const { clientId } = kafka.requests().at(-1)!;
  const client = new Client({ bootstrapServers: kafka.bootstrapServers, clientId: clientId! });
  onTestFinished(async () => {
    await Promise.all([client.close(), raw.close()]);
    await kafka.stop();
  });
  await new GroupMember(client, 'g', ['t']).join();
  const partitions = [0, 1].map((partitionIndex) => ({
    partitionIndex,
    timestamp: LATEST_TIMESTAMP,
  }));
  const listOffsets = () =>
    raw.request('ListOffsets', 1, { replicaId: -1, topics: [{ name: 't', partitions }] });
  await listOffsets();
  return { kafka, raw, listOffsets, group: kafka.group('g') };
}

it('ready waits for a member whose lookup of its position fails', async () => {
  const { kafka, raw, listOffsets, group } = await memberWithoutPosition();
  await raw.request('OffsetFetch', 5, {
    groupId: 'g',
    topics: [{ name: 't', partitionIndexes: [0, 1] }],
  });
  kafka.faults.add({ api: 'ListOffsets', error: 'LEADER_NOT_AVAILABLE', times: 1 });
  await listOffsets();
  await expect(group.ready({ timeoutMs: 2500 })).rejects.toThrow('no position in t-0, t-1');
  await listOffsets();
  expect(await group.ready()).toHaveLength(1);
});

it('a warning names the records that a member has skipped after ready took it for paused', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const { kafka, raw, group } = await memberWithoutPosition();
  const records = [0, 1].map((partition) => ({ partition, value: 'v' }));
  await kafka.produce('t', records);
  await group.ready();
  await kafka.produce('t', [...records, ...records]);
  for (const offsets of [
    [1, 3],
    [3, 3],
  ]) {
    const partitions = offsets.map((fetchOffset, partition) => ({ partition, fetchOffset }));
    await raw.request('Fetch', 4, { replicaId: -1, topics: [{ topic: 't', partitions }] });
  }
  expect(warn.mock.calls).toEqual([
    [expect.stringContaining('group g has skipped offsets 1 to 2 of t-1'), 'OdradekWarning'],
  ]);
});

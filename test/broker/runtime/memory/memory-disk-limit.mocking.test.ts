/** A broker in memory without `odradek.memory.bytes`, in a container of 256 MiB. */
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { KafkaConfig } from '../../../../src/broker/core/config/kafka-config.ts';
import { Replay } from '../../../../src/broker/recorder/replay.ts';
import { startBroker } from '../../../../src/index.ts';
import { batchOf, produceRequest } from '../../../simulator/topics.ts';
import { createTopicOverTcp } from '../../../support/create-topic.ts';
import { TcpClient } from '../../../support/tcp-client.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.js';

const MIB = 1024 * 1024;
const container = vi.hoisted(() => ({ totalBytes: 2 ** 28, availableBytes: 0 }));
vi.mock('../../../../src/broker/runtime/memory/system-memory.ts', () => ({
  measureSystemMemory: () => [container],
}));

it('refuses records only when memory is short, and a replay refuses the same ones', async () => {
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(container.totalBytes);
  container.availableBytes = 125 * MIB;
  const path = join(temporaryDirectory(), 'recording');
  const broker = await startBroker({ port: 0, record: path });
  onTestFinished(() => broker.stop());
  const client = await TcpClient.open(broker.listeners[0]!.port);
  await createTopicOverTcp(client, 't');
  const request = produceRequest('t', 0, batchOf(['x'.repeat(1_000_000)]));
  const produce = async () =>
    (await client.request('Produce', 9, request)).responses[0]!.partitionResponses[0]!.errorMessage;
  let count = 0;
  for (; count < 125 && (await produce()) === null; count++) container.availableBytes -= MIB;
  expect(count).toBeGreaterThan(80);
  expect(container.availableBytes).toBeGreaterThan(32 * MIB);
  expect(await produce()).toContain('almost no memory left');

  container.availableBytes = 200 * MIB;
  await expect.poll(produce).toBeNull();
  await client.close();
  await broker.stop();

  const replay = new Replay(path);
  let endOffset: number | undefined;
  while (replay.step())
    endOffset = replay.broker?.partitions.find('t', 0)?.log?.logEndOffset ?? endOffset;
  expect(endOffset).toBe(count + 1);
});

async function newLimit() {
  vi.resetModules();
  const { memoryDiskLimit } = await import(
    '../../../../src/broker/runtime/memory/memory-disk-limit.ts'
  );
  return memoryDiskLimit({ long: () => -1 } as unknown as KafkaConfig) as (
    usedBytes: number,
  ) => number;
}

it('the memory of deleted data counts as free only while the process still has it', async () => {
  const limitAt = await newLimit();
  const usage = process.memoryUsage();
  const spy = vi.spyOn(process, 'memoryUsage');
  onTestFinished(() => spy.mockRestore());
  const hasRoom = (dataMib: number, residentMib: number, availableMib: number): boolean => {
    spy.mockReturnValue({ ...usage, arrayBuffers: dataMib * MIB, rss: residentMib * MIB });
    container.availableBytes = availableMib * MIB;
    return limitAt(dataMib * MIB) > dataMib * MIB;
  };
  expect(hasRoom(120, 180, 40)).toBe(false);
  expect(hasRoom(20, 180, 15)).toBe(true);
  expect(hasRoom(30, 90, 30)).toBe(false);
  expect(hasRoom(40, 180, 5)).toBe(false);
});

it('a large machine with 300 MiB left still has room', async () => {
  const before = { ...container };
  onTestFinished(() => void Object.assign(container, before));
  Object.assign(container, { totalBytes: 8192 * MIB, availableBytes: 300 * MIB });
  expect((await newLimit())(100 * MIB)).toBeGreaterThan(200 * MIB);
});

it('a broker with little data forces no garbage collection', async () => {
  const limitAt = await newLimit();
  const gc = vi.fn();
  const spy = vi.spyOn(process.getBuiltinModule('node:vm'), 'runInNewContext').mockReturnValue(gc);
  onTestFinished(() => spy.mockRestore());
  container.availableBytes = MIB;
  for (const mib of [0, 15]) expect(limitAt(mib * MIB)).toBe(16 * MIB);
  expect(gc).not.toHaveBeenCalled();
  limitAt(16 * MIB);
  expect(gc).toHaveBeenCalled();
});

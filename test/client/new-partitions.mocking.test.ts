/** A long-running producer, such as one that reads a pipe, whose topic gains partitions. */
import { expect, it, vi } from 'vitest';
import type { Client } from '../../src/client/client.ts';
import { Producer } from '../../src/client/producer/producer.ts';
import type { MetadataResponseTopic } from '../../src/protocol/generated/metadata.ts';
import type { ProduceRequest } from '../../src/protocol/generated/produce.ts';

const clock = vi.hoisted(() => ({ nowMs: 0 }));
vi.mock('../../src/platform/real-time.ts', async (importOriginal) => {
  return { ...(await importOriginal<object>()), nowMs: () => clock.nowMs };
});

function topicOf(partitionCount: number): MetadataResponseTopic {
  const partitions = Array.from({ length: partitionCount }, (_, partitionIndex) => {
    return { partitionIndex, leaderId: 1 };
  });
  return { name: 'orders', partitions } as unknown as MetadataResponseTopic;
}

it('writes to partitions that were added after it started', async () => {
  const written: number[] = [];
  const connection = {
    request: async (_: unknown, { topicData }: ProduceRequest) => {
      const { index } = topicData[0]!.partitionData[0]!;
      written.push(index);
      return {
        responses: [
          { name: 'orders', partitionResponses: [{ index, errorCode: 0, baseOffset: 0 }] },
        ],
      };
    },
  };
  const lookUpTopics = vi.fn(async () => [topicOf(2)]);
  const client = { isOpen: true, lookUpTopics, connectionTo: async () => connection };
  const producer = new Producer(client as unknown as Client, { acks: 1 });
  producer.setTopic(topicOf(1));
  for (let minute = 0; minute < 8; minute++) {
    clock.nowMs = minute * 60_000;
    const record = { key: null, value: null, headers: [], timestampMs: 0, partition: null };
    producer.append('orders', record);
    await producer.flush();
  }
  expect(new Set(written)).toEqual(new Set([0, 1]));
  expect(lookUpTopics).toHaveBeenCalledTimes(1);
});

import { expect, it } from 'vitest';
import { crc32c } from '../../src/base/crc32c.ts';
import type { Client } from '../../src/client/client.ts';
import { Fetcher } from '../../src/client/consumer/fetcher.ts';
import type { Position } from '../../src/client/partition-offsets.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import type { FetchRequest, FetchResponse } from '../../src/protocol/generated/fetch.ts';
import type { MetadataResponseTopic } from '../../src/protocol/generated/metadata.ts';
import { CRC_START, setCrc, setRecordCount } from '../../src/protocol/records/record-batch.ts';
import { RecordBatchBuilder } from '../../src/protocol/records/record-batch-builder.ts';

const TOPIC_ID = '00000000-0000-0000-0000-000000000001';

/** Returns one batch per value, starting at offset 0. */
function batchesOf(...values: readonly string[]): Buffer {
  const batches = values.map((value, baseOffset) => {
    const builder = new RecordBatchBuilder({ baseOffset });
    builder.append(0, null, Buffer.from(value));
    return builder.build();
  });
  return Buffer.concat(batches);
}

function topicLedBy(...leaderIds: readonly number[]): MetadataResponseTopic {
  const partitions = leaderIds.map((leaderId, partitionIndex) => {
    return { partitionIndex, leaderId, leaderEpoch: 0 };
  });
  return { name: 'orders', topicId: TOPIC_ID, partitions } as unknown as MetadataResponseTopic;
}

function answer(partitionIndex: number, errorCode: number, records: Buffer | null): FetchResponse {
  const partitions = [
    {
      partitionIndex,
      errorCode,
      records,
      abortedTransactions: null,
      divergingEpoch: { epoch: -1 },
    },
  ];
  const responses = [{ topic: '', topicId: TOPIC_ID, partitions }];
  return { errorCode: ErrorCode.NONE, responses } as unknown as FetchResponse;
}

function assign(fetcher: Fetcher, positions: readonly Position[]): void {
  for (const position of positions) fetcher.setPosition(position);
}

async function pollRecords(fetcher: Fetcher) {
  return fetcher.decode(await fetcher.poll());
}

it('returns each record once when both the old and the new leader respond', async () => {
  const asked: { readonly leaderId: number; readonly give: (response: FetchResponse) => void }[] =
    [];
  const client = {
    fetchFrom: (leaderId: number, _: unknown, _request: FetchRequest) => {
      return new Promise<FetchResponse>((give) => asked.push({ leaderId, give }));
    },
    lookUpTopics: async () => [topicLedBy(3, 3)],
  };
  const fetcher = new Fetcher(client as unknown as Client, {
    isCommittedOnly: false,
    maxWaitMs: 0,
    usesFetchSessions: false,
  });
  fetcher.setTopic(topicLedBy(1, 2));
  assign(
    fetcher,
    [0, 1].map((partition) => ({ topic: 'orders', partition, nextOffset: 0 })),
  );
  const values: string[] = [];
  const poll = async (): Promise<void> => {
    for (const { value } of await pollRecords(fetcher)) values.push(`${value}`);
  };
  const first = poll();
  asked[1]!.give(answer(1, ErrorCode.NOT_LEADER_OR_FOLLOWER, null));
  await first;
  const second = poll();
  expect(asked.map(({ leaderId }) => leaderId)).toEqual([1, 2, 3]);
  asked[0]!.give(answer(0, ErrorCode.NONE, batchesOf('a', 'b')));
  await second;
  const third = poll();
  asked[2]!.give(answer(0, ErrorCode.NONE, batchesOf('a')));
  await third;
  expect(values).toEqual(['a', 'b']);
  expect([...fetcher.positions]).toEqual([
    { topic: 'orders', partition: 1, nextOffset: 0 },
    { topic: 'orders', partition: 0, nextOffset: 2, topicId: TOPIC_ID },
  ]);
});

/** Returns a fetcher for all partitions of the topic, whose leader always sends `response`. */
function fetcherOf(response: FetchResponse, partitionCount: number): Fetcher {
  const client = { fetchFrom: async () => response } as unknown as Client;
  const fetcher = new Fetcher(client, {
    isCommittedOnly: false,
    maxWaitMs: 0,
    usesFetchSessions: false,
  });
  const partitions = Array.from({ length: partitionCount }, (_, partition) => partition);
  fetcher.setTopic(topicLedBy(...partitions.map(() => 1)));
  assign(
    fetcher,
    partitions.map((partition) => ({ topic: 'orders', partition, nextOffset: 0 })),
  );
  return fetcher;
}

it('fetches the partitions that were not served last time first, across topics', async () => {
  const client = {
    // One partition fills each response, and a-1 is empty.
    fetchFrom: async (_leaderId: number, _: unknown, { topics }: FetchRequest) => {
      const [first] = topics.flatMap(({ topic, partitions }) =>
        partitions
          .filter(({ partition }) => topic !== 'a' || partition === 0)
          .map(({ partition }) => ({
            ...answer(partition, 0, batchesOf('x')).responses[0],
            topic,
          })),
      );
      return { errorCode: ErrorCode.NONE, responses: [first] };
    },
  };
  const options = { isCommittedOnly: false, maxWaitMs: 0, usesFetchSessions: false };
  const fetcher = new Fetcher(client as unknown as Client, options);
  for (const name of ['a', 'b']) fetcher.setTopic({ ...topicLedBy(1, 1), name });
  const places = [
    { topic: 'a', partition: 0 },
    { topic: 'a', partition: 1 },
    { topic: 'b', partition: 0 },
  ];
  assign(
    fetcher,
    places.map((place) => ({ ...place, nextOffset: 0 })),
  );
  const from = [await pollRecords(fetcher), await pollRecords(fetcher)];
  expect(from.map((records) => records.map(({ topic }) => topic))).toEqual([['a'], ['b']]);
});

it('returns intact batches before it reports a corrupt one', async () => {
  const damaged = batchesOf('b', 'c');
  damaged.writeUInt8(0xff, damaged.length - 2);
  const response = answer(0, ErrorCode.NONE, batchesOf('a'));
  const [second] = answer(1, ErrorCode.NONE, damaged).responses;
  const fetcher = fetcherOf({ ...response, responses: [...response.responses, second!] }, 2);
  expect((await pollRecords(fetcher)).map(({ value }) => `${value}`)).toEqual(['a', 'b']);
  const text = 'fetching orders-1 at offset 1: the batch at offset 1 is corrupt';
  await expect(fetcher.poll()).rejects.toThrow(text);
});

it('decodes a poll in slices up to a malformed batch, and then reports that batch', async () => {
  const bytes = batchesOf('a', 'b', 'c', 'd', 'e', 'f');
  const size = bytes.length / 6;
  setRecordCount(bytes, 4 * size, 2);
  setCrc(bytes, 4 * size, crc32c(bytes, 4 * size + CRC_START, 5 * size));
  const fetcher = fetcherOf(answer(0, ErrorCode.NONE, bytes), 1);
  const slices = [...fetcher.decodeSlices(await fetcher.poll(), 2)];
  expect(slices.map((records) => records.map(({ value }) => value).join(''))).toEqual([
    'ab',
    'cd',
    '',
  ]);
  await expect(fetcher.poll()).rejects.toMatchObject({ code: ErrorCode.CORRUPT_MESSAGE });
});

it('throws on CORRUPT_MESSAGE instead of retrying forever', async () => {
  const fetcher = fetcherOf(answer(0, ErrorCode.CORRUPT_MESSAGE, null), 1);
  await expect(fetcher.poll()).rejects.toMatchObject({
    code: ErrorCode.CORRUPT_MESSAGE,
    message: 'fetching orders-0 at offset 0: CORRUPT_MESSAGE',
  });
});

it('throws on a batch with a corrupt length instead of retrying forever', async () => {
  const damaged = batchesOf('a');
  damaged.writeInt32BE(damaged.length, 8);
  const fetcher = fetcherOf(answer(0, ErrorCode.NONE, damaged), 1);
  await expect(fetcher.poll()).rejects.toThrow(
    'fetching orders-0 at offset 0: the response contains no complete batch',
  );
});

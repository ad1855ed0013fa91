import { expect, it } from 'vitest';
import { ResponseQueue } from '../../../src/broker/node/response-queue.ts';

it.each([
  ['one buffer', (chunk: Buffer) => chunk],
  ['several chunks', (chunk: Buffer) => [Buffer.alloc(1), chunk]],
])('a queued response holds only the memory of its records, given as %s', (_, recordsOf) => {
  const [used, unused] = [Buffer.alloc(10), Buffer.alloc(10)];
  const queue = new ResponseQueue();
  queue.putNone(1);
  queue.put(2, { responses: [{ partitionResponses: [] }] });
  const partitions = [{ records: null }, { records: recordsOf(used.subarray(5)) }];
  queue.put(3, { responses: [{ partitions: [] }, { partitions }] });
  expect([queue.holds(used.buffer), queue.holds(unused.buffer)]).toEqual([true, false]);
  while (queue.take() !== undefined);
  expect(queue.holds(used.buffer)).toBe(false);
});

it('a long queue counts as holding all memory', () => {
  const queue = new ResponseQueue();
  for (let ticket = 1; ticket <= 100; ticket++) queue.putNone(ticket);
  expect(queue.holds(new ArrayBuffer(1))).toBe(true);
});

/** A bug that occurs once in 200 runs is captured in a recording and can be reproduced at will. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { openRequests } from '../../../src/broker/inspect/open-requests.ts';
import { Replay } from '../../../src/broker/recorder/replay.ts';
import { ProduceFetchPurgatory } from '../../../src/broker/replication/produce-fetch-purgatory.ts';
import { replace, type Undo } from '../../simulator/mutation.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import type { SimConnection } from '../../simulator/sim-net.ts';
import {
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
} from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';

const RUNS_MAX = 1000;
const WAIT_MS = 5000;

let directory: string;
let undo: Undo[];

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'odradek-lost-'));
  undo = [];
});

afterEach(() => {
  for (const each of undo) each();
  rmSync(directory, { recursive: true });
});

/** Plants a lost wake-up: a fetch that is parked in the same tick in which its data arrives is not completed. */
function plantBug(): Undo[] {
  const parkedNow = new Set<number>();
  const { prototype } = ProduceFetchPurgatory;
  return [
    replace<'parkFetch', ProduceFetchPurgatory['parkFetch']>(
      prototype,
      'parkFetch',
      (original) =>
        function (this: ProduceFetchPurgatory, fetch, readIds) {
          parkedNow.add(fetch.ticket);
          original.call(this, fetch, readIds);
        },
    ),
    replace<'onHighWatermark', ProduceFetchPurgatory['onHighWatermark']>(
      prototype,
      'onHighWatermark',
      (original) =>
        function (this: ProduceFetchPurgatory, partition, highWatermark) {
          const { fetchTickets } = partition;
          const missed = [...fetchTickets].filter((ticket) => parkedNow.has(ticket));
          for (const ticket of missed) fetchTickets.delete(ticket);
          original.call(this, partition, highWatermark);
          for (const ticket of missed) fetchTickets.add(ticket);
        },
    ),
    replace<'onDeadlines', ProduceFetchPurgatory['onDeadlines']>(
      prototype,
      'onDeadlines',
      (original) =>
        function (this: ProduceFetchPurgatory, nowMs) {
          parkedNow.clear();
          original.call(this, nowMs);
        },
    ),
  ];
}

/** A consumer waits, and a producer sends up to 200 ms later. Returns how long the consumer waited after that. */
function run(
  sim: SimBroker,
  clients: readonly SimConnection[],
  offset: number,
  prng: Prng,
): number {
  const [consumer, producer] = clients as [SimConnection, SimConnection];
  const asked = fetchRequest('orders', 0, offset, { maxWaitMs: WAIT_MS });
  consumer.send('Fetch', FETCH_BY_NAME, asked);
  const lateMs = prng.below(200);
  if (lateMs > 0) sim.runFor(lateMs);
  const producedAtMs = sim.clock.nowMs;
  producer.send('Produce', PRODUCE_BY_NAME, produceRequest('orders', 0, batchOf(['a'])));
  sim.runUntil(() => consumer.replies.length > 0 && producer.replies.length > 0);
  consumer.takeReply('Fetch');
  producer.takeReply('Produce');
  return sim.clock.nowMs - producedAtMs;
}

it('a replay reproduces a consumer that hangs once in 200 runs', async () => {
  undo = plantBug();
  const path = join(directory, 'run');
  const sim = new SimBroker({ record: path });
  const clients = [sim.connect(), sim.connect()];
  createSimTopic(sim, clients[0]!, 'orders');
  const prng = new Prng(1);
  let runs = 1;
  while (run(sim, clients, runs - 1, prng) < WAIT_MS / 2) {
    runs++;
    expect(runs).toBeLessThan(RUNS_MAX);
  }
  expect(runs).toBeGreaterThan(10);
  await sim.endRecording();

  // Pause the replay during the hang: the records are there, but the fetch is still parked.
  const replay = new Replay(path);
  const partition = () => replay.broker?.partitions.find('orders', 0);
  while (partition()?.log?.highWatermark !== runs) expect(replay.step()).toBe(true);
  const middleMs = replay.nowMs + WAIT_MS / 2;
  while (replay.nowMs < middleMs && replay.step());
  expect(openRequests(replay.broker!)).toMatchObject([
    { api: 'Fetch', place: { kind: 'parkedFetch', partitions: [{ fetchOffset: runs - 1 }] } },
  ]);
  while (replay.step());
  expect(replay.ending).toEqual({ kind: 'end' });

  // With the bug fixed, the replay diverges in the tick that was wrong.
  for (const each of undo.splice(0)) each();
  const mended = new Replay(path);
  while (mended.step());
  expect(mended.ending).toMatchObject({
    kind: 'diverged',
    error: {
      message: expect.stringMatching(/^the response to Fetch v12 with correlation id \d+/),
    },
  });
  expect(mended.broker!.partitions.find('orders', 0)!.log!.highWatermark).toBe(runs);
});

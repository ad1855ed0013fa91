/** Tests that replaying a recording reproduces the same bytes, and that a damaged recording is detected. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { openRequests } from '../../../src/broker/inspect/open-requests.ts';
import { Replay } from '../../../src/broker/recorder/replay.ts';
import type { ReplayEnding } from '../../../src/broker/recorder/replay-ending.ts';
import type { ProduceRequest } from '../../../src/protocol/generated/produce.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { batchOf, fetch, fetchRequest, produce, valuesOf } from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';

let directory: string;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'odradek-recording-'));
});

afterAll(() => {
  rmSync(directory, { recursive: true });
});

function endingOf(path: string): ReplayEnding | null {
  const replay = new Replay(path);
  while (replay.step());
  return replay.ending;
}

/** Records a short client session. Returns the bytes sent to each connection. */
async function recordSim(record: string): Promise<Map<number, Buffer[]>> {
  const sim = new SimBroker({ record });
  const sent = new Map<number, Buffer[]>();
  sim.net.onDelivered = (connectionId, bytes) => {
    sent.set(connectionId, [...(sent.get(connectionId) ?? []), bytes]);
  };
  const client = sim.connect();
  createSimTopic(sim, client, 'orders', 2);
  for (const value of ['first', 'b', 'c']) produce(sim, client, 'orders', 0, batchOf([value]));
  expect(valuesOf(fetch(sim, client, 'orders', 0, 0))).toEqual(['first', 'b', 'c']);
  sim.restart('clean');
  expect(valuesOf(fetch(sim, sim.connect(), 'orders', 0, 1))).toEqual(['b', 'c']);
  sim.stop();
  await sim.endRecording();
  return sent;
}

describe('a recording', () => {
  it('a recording reproduces the same bytes on replay', async () => {
    const path = join(directory, 'sim');
    const sent = await recordSim(path);
    const again = new Map<number, Buffer[]>();
    const replay = new Replay(path, {
      onSent: (connectionId, chunks) => {
        again.set(connectionId, [...(again.get(connectionId) ?? []), Buffer.concat(chunks)]);
      },
    });
    while (replay.step());
    expect(replay.ending).toEqual({ kind: 'end' });
    expect(sent.size).toBe(2);
    for (const [connectionId, bytes] of sent) {
      expect(Buffer.concat(again.get(connectionId)!)).toEqual(Buffer.concat(bytes));
    }
  });

  it('a paused replay shows where a request waits, and a divergence names the response', async () => {
    const path = join(directory, 'parked');
    const sim = new SimBroker({ record: path });
    const consumer = sim.connect();
    createSimTopic(sim, consumer, 'orders');
    sim.request(consumer, 'Fetch', 12, fetchRequest('orders', 0, 0, { maxWaitMs: 500 }));
    await sim.endRecording();
    const inspected = new Replay(path);
    while (inspected.nowMs < sim.clock.nowMs - 400) expect(inspected.step()).toBe(true);
    expect(openRequests(inspected.broker!)).toMatchObject([
      { api: 'Fetch', place: { kind: 'parkedFetch', partitions: [{ fetchOffset: 0 }] } },
    ]);
    // This broker responds to the Fetch request at once.
    const disturbed = new Replay(path, {
      onRequest: ({ request }) => void Object.assign(request, { maxWaitMs: 0 }),
    });
    for (const replay of [inspected, disturbed]) while (replay.step());
    expect(inspected.ending).toEqual({ kind: 'end' });
    expect(disturbed.ending).toMatchObject({
      kind: 'diverged',
      error: {
        message: expect.stringContaining('the response to Fetch v12 with correlation id'),
      },
    });
  });

  it('a recording is detected as damaged or truncated', async () => {
    const path = join(directory, 'changed');
    await recordSim(path);
    const whole = readFileSync(path);
    const changed = Buffer.from(whole);
    const at = changed.indexOf('first');
    expect(at).toBeGreaterThan(0);
    writeFileSync(path, changed.fill('X', at, at + 1));
    expect(endingOf(path)?.kind).toBe('damaged');
    for (const missingBytes of [1, 100, whole.length >> 1]) {
      writeFileSync(path, whole.subarray(0, whole.length - missingBytes));
      expect(endingOf(path)).toEqual({ kind: 'cut' });
    }
  });

  it.each([
    ['', 'is empty'],
    ['no recording', 'is not a recording'],
    ['odradek recording 999\n', 'by a newer version of odradek'],
  ])('a recording is rejected if the file contains %j', (content, message) => {
    const path = join(directory, 'other');
    writeFileSync(path, content);
    expect(() => new Replay(path)).toThrow(message);
  });

  it('a recording stores large requests as received, although they are not copied and the broker modifies them', async () => {
    const path = join(directory, 'large');
    const sim = new SimBroker({ record: path });
    const release = vi.spyOn(sim.net, 'release');
    const client = sim.connect();
    createSimTopic(sim, client, 'orders', 1, { 'message.timestamp.type': 'LogAppendTime' });
    const batches = ['a', 'b', 'c'].map((letter) => batchOf([letter.repeat(100_000)]));
    for (const batch of batches) produce(sim, client, 'orders', 0, batch);
    sim.stop();
    await sim.endRecording();
    expect(release).toHaveBeenCalledTimes(batches.length);

    const produced: Buffer[] = [];
    const replay = new Replay(path, {
      onRequest: ({ api, request }) => {
        if (api.name !== 'Produce') return;
        const [topic] = (request as ProduceRequest).topicData;
        produced.push(Buffer.from(topic!.partitionData[0]!.records!));
      },
    });
    while (replay.step());
    expect(replay.ending).toEqual({ kind: 'end' });
    expect(produced).toHaveLength(batches.length);
    expect(produced.every((batch, i) => batch.equals(batches[i]!))).toBe(true);
  });
});

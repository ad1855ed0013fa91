/** Request ordering, backpressure and memory limits of connections. */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import type { Connection } from '../../../src/broker/connections/connection.ts';
import { Connections, type QueueLimits } from '../../../src/broker/connections/connections.ts';
import type { Transport } from '../../../src/broker/connections/transport.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import {
  batchOf,
  fetch,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
  recordsOf,
} from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';

describe('a client that closes', () => {
  it('a client that closes right after its last Produce with acks=0 has all its records appended', () => {
    const sim = new SimBroker();
    const connection = sim.connect();
    createSimTopic(sim, connection, 't');
    const producer = sim.connect();
    for (let i = 0; i < 500; i++) {
      const request = produceRequest('t', 0, batchOf([`${i}`]), 0);
      producer.send('Produce', PRODUCE_BY_NAME, request);
    }
    producer.cut();
    sim.settle();
    sim.settle();
    expect(recordsOf(fetch(sim, connection, 't', 0, 0))).toHaveLength(500);
    expect(sim.broker.connections.size).toBe(1);
  });

  it('a client that closes leaves no pending requests behind', () => {
    const sim = new SimBroker();
    const connection = sim.connect();
    createSimTopic(sim, connection, 't');
    const other = sim.connect();
    const poll = fetchRequest('t', 0, 0, { maxWaitMs: 60_000 });
    for (let i = 0; i < 3; i++) other.send('Fetch', 12, poll);
    other.send('Produce', PRODUCE_BY_NAME, produceRequest('t', 0, batchOf(['a']), -1));
    other.send('Produce', 999, {});
    sim.tick();
    other.cut();
    sim.settle();
    expect(recordsOf(fetch(sim, connection, 't', 0, 0))).toHaveLength(1);
    expect(sim.broker.connections.size).toBe(1);
    expect(sim.broker.connections.hasClientTickets).toBe(false);
    expect(sim.broker.waiting.fetchCount + sim.broker.waiting.produceCount).toBe(0);
  });
});

describe('producers that are faster than the disk', () => {
  it('producers that are faster than the disk have at most 4 MB unacknowledged per connection, and resume as responses are sent', () => {
    const disk = new SimDisk(new Prng(1), { writeLaterProbability: 1, delayMax: 30 });
    const sim = new SimBroker({ disk, properties: { 'odradek.tail.bytes': '67108864' } });
    const connection = sim.connect();
    createSimTopic(sim, connection, 't');
    const { log } = sim.broker.partitions.find('t', 0)!;
    const [SIZE_BYTES, COUNT] = [500_000, 40];
    const request = produceRequest('t', 0, batchOf(['x'.repeat(SIZE_BYTES)]), -1);
    for (let i = 0; i < COUNT; i++) connection.send('Produce', PRODUCE_BY_NAME, request);
    let unacknowledgedMax = 0;
    sim.runUntil(() => {
      unacknowledgedMax = Math.max(
        unacknowledgedMax,
        log!.logEndOffset - connection.replies.length,
      );
      return connection.replies.length === COUNT;
    });
    expect(unacknowledgedMax).toBe(Math.ceil((4 * 1024 * 1024) / SIZE_BYTES));
  });

  it('producers that are faster than the disk are paused while the unwritten data fills the log tail', () => {
    const disk = new SimDisk(new Prng(1), { writeLaterProbability: 1, delayMax: 30 });
    const sim = new SimBroker({ disk, properties: { 'odradek.tail.bytes': '1048576' } });
    const connection = sim.connect();
    createSimTopic(sim, connection, 't');
    const { log } = sim.broker.partitions.find('t', 0)!;
    const [SIZE_BYTES, COUNT] = [200_000, 60];
    const request = produceRequest('t', 0, batchOf(['x'.repeat(SIZE_BYTES)]), 1);
    for (let i = 0; i < COUNT; i++) connection.send('Produce', PRODUCE_BY_NAME, request);
    let unwrittenMax = 0;
    sim.runUntil(() => {
      unwrittenMax = Math.max(unwrittenMax, log!.logEndOffset - log!.writtenEndOffset);
      return connection.replies.length === COUNT;
    });
    // The tail has at least one slab of 2 MiB.
    expect(unwrittenMax).toBe(Math.ceil((2 * 1024 * 1024) / (SIZE_BYTES + 70)));
  });
});

describe('requests to the controller', () => {
  it('requests to the controller are handled without delay after the broker has stopped taking client requests', () => {
    const sim = new SimBroker();
    sim.settle();
    const client = sim.connect();
    const peer = sim.connect('CONTROLLER');
    sim.broker.takesRequests = false;
    for (const connection of [client, peer]) {
      for (let i = 0; i < 100; i++) connection.send('ApiVersions', 3, {});
    }
    sim.tick();
    while (sim.deadlineMs <= sim.clock.nowMs) sim.tick();
    expect(peer.replies).toHaveLength(100);
    expect(client.replies).toHaveLength(0);
  });
});

/** Connections whose frames stay queued, on a fake transport that records which are paused. */
class Queue {
  readonly paused: Set<number> = new Set();
  readonly connections: Connections;
  unsentBytes = 0;

  constructor(limits: QueueLimits) {
    const transport = {
      pause: (connectionId: number) => this.paused.add(connectionId),
      resume: (connectionId: number) => this.paused.delete(connectionId),
      unsentBytes: () => this.unsentBytes,
    };
    this.connections = new Connections(transport as unknown as Transport, limits, 0);
  }

  open(connectionId: number, nowMs = 0): Connection {
    const address = {
      localAddress: '',
      localPort: 0,
      remoteAddress: '::1',
      remotePort: 1,
      certificateSubject: null,
    };
    const info = { connectionId, listenerName: 'PLAINTEXT', ...address };
    return this.connections.open(info, false, null, nowMs);
  }

  send(connectionId: number, sizeBytes: number): void {
    this.connections.onFrame(connectionId, Buffer.alloc(sizeBytes));
  }
}

describe('queued requests', () => {
  it('queued requests are limited by queued.max.request.bytes across connections, but each may queue one', () => {
    const queue = new Queue({ requestsMax: 500, bytesMax: 1000 });
    const [first, second, third] = [queue.open(1), queue.open(2), queue.open(3)];
    queue.send(1, 600);
    expect(queue.paused).toEqual(new Set());
    queue.send(2, 600);
    queue.send(3, 10);
    expect(queue.paused).toEqual(new Set([2, 3]));
    queue.connections.takeFrame(third);
    expect(queue.paused).toEqual(new Set([2]));
    queue.connections.takeFrame(first);
    expect(queue.paused).toEqual(new Set());
    queue.send(1, 600);
    expect(queue.paused).toEqual(new Set([1]));
    queue.connections.close(second);
    expect(queue.paused).toEqual(new Set());
  });

  it('queued requests are limited by queued.max.requests per connection', () => {
    const queue = new Queue({ requestsMax: 2, bytesMax: Infinity });
    const connection = queue.open(1);
    for (let i = 0; i < 3; i++) queue.send(1, 10);
    expect(queue.paused).toEqual(new Set([1]));
    for (let i = 0; i < 2; i++) queue.connections.takeFrame(connection);
    expect(queue.paused).toEqual(new Set());
  });
});

describe('connections.max.idle.ms', () => {
  it('closes each connection within a second of its idle timeout', () => {
    const queue = new Queue({ requestsMax: 500, bytesMax: 1000 });
    const active = queue.open(1);
    queue.open(2);
    const closedAtMs = new Map<number, number>();
    for (let nowMs = 0; nowMs <= 40_000; nowMs += 1000) {
      if (nowMs === 3000) active.lastActiveAtMs = nowMs;
      if (nowMs === 7000) queue.open(3, nowMs);
      if (nowMs === 25_000) queue.open(4, nowMs);
      queue.connections.closeIdle(10_000, nowMs);
      for (const { isClosing, requester } of queue.connections.values()) {
        if (!isClosing) continue;
        closedAtMs.set(requester.connectionId, nowMs);
        queue.connections.onGone(requester.connectionId);
      }
    }
    expect(Object.fromEntries(closedAtMs)).toEqual({ 1: 13_000, 2: 10_000, 3: 17_000, 4: 35_000 });
  });
});

describe('a response that is sent slowly', () => {
  it('pauses the connection only if the client keeps sending requests', () => {
    const queue = new Queue({ requestsMax: 500, bytesMax: Infinity });
    const connection = queue.open(1);
    queue.send(1, 10);
    queue.unsentBytes = 3 * 1024 * 1024;
    queue.connections.takeFrame(connection);
    expect(queue.paused).toEqual(new Set());
    queue.send(1, 10);
    expect(queue.paused).toEqual(new Set([1]));
    queue.unsentBytes = 0;
    expect(queue.connections.onDrained(1)).toBe(true);
    expect(queue.paused).toEqual(new Set());
    queue.connections.takeFrame(connection);
    expect(queue.connections.onDrained(1)).toBe(false);
  });
});

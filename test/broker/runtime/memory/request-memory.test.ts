import { describe, expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import {
  RequestMemory,
  type RequestSender,
} from '../../../../src/broker/runtime/memory/request-memory.ts';
import { byTier } from '../../../support/tier.ts';

/** A size class, so that a request is charged exactly its size. */
const SIZE_BYTES = 128 * 1024;
const LIMIT_BYTES = 8 * SIZE_BYTES;

class Sender implements RequestSender {
  receivedBytes = 0;
  hasCompletedLargeRequest = true;
  isPaused = false;
  isServed = true;
  state: 'waiting' | 'granted' | 'evicted' | 'done' = 'waiting';

  isServedAtOnce(): boolean {
    return this.isServed;
  }

  onGranted(): void {
    this.state = 'granted';
  }

  evict(): void {
    this.state = 'evicted';
  }
}

function send(memory: RequestMemory, traits: Partial<Sender> = {}, sizeBytes = SIZE_BYTES): Sender {
  const sender = Object.assign(new Sender(), traits);
  if (memory.reserve(sender, sizeBytes)) sender.onGranted();
  else memory.grantWaiting();
  return sender;
}

function sendMany(memory: RequestMemory, count: number, traits: Partial<Sender> = {}): Sender[] {
  return Array.from({ length: count }, () => send(memory, traits));
}

function check(memory: RequestMemory, count: number): void {
  for (let i = 0; i < count; i++) {
    memory.evictStalled();
    memory.grantWaiting();
  }
}

const countOf = (senders: readonly Sender[], state: Sender['state']): number =>
  senders.filter((it) => it.state === state).length;
const NEW = { hasCompletedLargeRequest: false };

describe('the memory for requests', () => {
  it('requests beyond the limit wait in order, and queued requests count', () => {
    const memory = new RequestMemory(LIMIT_BYTES);
    const senders = sendMany(memory, 10);
    expect(countOf(senders, 'granted')).toBe(8);
    memory.queuedBytes = SIZE_BYTES;
    memory.release(senders[0]!);
    memory.grantWaiting();
    expect(countOf(senders, 'waiting')).toBe(2);
    memory.queuedBytes = 0;
    memory.grantWaiting();
    expect(senders.slice(8).map(({ state }) => state)).toEqual(['granted', 'waiting']);
  });

  it('one request above the limit is received at a time, beside others', () => {
    const memory = new RequestMemory(LIMIT_BYTES);
    const [first, second] = [1, 2].map(() => send(memory, {}, 100 * LIMIT_BYTES));
    expect([first!.state, second!.state, send(memory).state]).toEqual([
      'granted',
      'waiting',
      'granted',
    ]);
    memory.release(first!);
    memory.grantWaiting();
    expect(second!.state).toBe('granted');
  });

  it('requests that the broker would not handle get at most half, and evict nobody', () => {
    const memory = new RequestMemory(LIMIT_BYTES);
    const throttled = sendMany(memory, 20, { isServed: false });
    check(memory, 20);
    expect([countOf(throttled, 'granted'), countOf(throttled, 'evicted')]).toEqual([4, 0]);
    expect(send(memory).state).toBe('granted');
  });

  it('a paused connection gets no memory', () => {
    const memory = new RequestMemory(LIMIT_BYTES);
    const sender = send(memory, { isPaused: true });
    expect(sender.state).toBe('waiting');
    sender.isPaused = false;
    memory.grantWaiting();
    expect(sender.state).toBe('granted');
  });

  it('new connections that stall do not delay a producer that has completed a request', () => {
    const memory = new RequestMemory(LIMIT_BYTES);
    sendMany(memory, 400, NEW);
    expect(send(memory).state).toBe('granted');
  });

  it('a new producer waits for one round of evictions, however many have stalled before it', () => {
    const memory = new RequestMemory(LIMIT_BYTES);
    const stalled = sendMany(memory, 400, NEW);
    const producer = send(memory, NEW);
    check(memory, 9);
    expect([producer.state, countOf(stalled, 'evicted')]).toEqual(['waiting', 0]);
    check(memory, 1);
    expect([producer.state, countOf(stalled, 'evicted')]).toEqual(['granted', 6]);
  });

  it('a slow sender keeps its memory, but one that sends a few bytes at a time does not', () => {
    const memory = new RequestMemory(LIMIT_BYTES);
    const [slow, trickling] = sendMany(memory, 100);
    for (let i = 0; i < 15; i++) {
      slow!.receivedBytes += 20_000;
      trickling!.receivedBytes += 100;
      check(memory, 1);
    }
    expect([slow!.state, trickling!.state]).toEqual(['granted', 'evicted']);
  });

  it('under any mix of clients the limit holds, and every request that is being sent completes', () => {
    for (let seed = 1; seed <= byTier(20, 500); seed++) {
      const prng = new Prng(seed);
      const memory = new RequestMemory(LIMIT_BYTES);
      const active: Sender[] = [];
      for (let step = 0; step < 1000; step++) {
        if (step < 100) {
          const isOdd = prng.chance(0.4);
          const traits = { hasCompletedLargeRequest: prng.chance(0.5), isServed: true };
          if (isOdd) traits.isServed = prng.chance(0.5);
          const sender = send(memory, traits, SIZE_BYTES * (1 + prng.below(isOdd ? 20 : 3)));
          if (!isOdd) active.push(sender);
        }
        for (const sender of active.filter(({ state }) => state === 'granted')) {
          sender.receivedBytes += 70_000;
          if (sender.receivedBytes < SIZE_BYTES) continue;
          sender.state = 'done';
          memory.release(sender);
        }
        check(memory, 1);
        if (memory.usedBytes > LIMIT_BYTES) expect.fail(`seed ${seed} exceeds the limit`);
      }
      expect(countOf(active, 'done'), `seed ${seed}`).toBe(active.length);
    }
  });
});

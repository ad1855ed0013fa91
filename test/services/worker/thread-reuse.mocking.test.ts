/** Tests which idle service threads a broker host keeps. The threads are fakes, told apart by their heap limits. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { startServiceThread } from '../../../src/services/worker/service-thread.ts';
import {
  acquireServiceThread,
  endThreadReuse,
  reuseServiceThreads,
} from '../../../src/services/worker/thread-reuse.ts';

vi.mock('../../../src/services/worker/service-thread.ts', () => ({ startServiceThread: vi.fn() }));

const host = {};
const UP_TO_THE_LIMIT = [1, 2, 3, 4, 5, 6, 7, 8];
let started: number[];
let ended: number[];

beforeEach(() => {
  [started, ended] = [[], []];
  vi.mocked(startServiceThread).mockImplementation(({ heapMegabytes }) => {
    started.push(heapMegabytes!);
    return {
      post: (message) => {
        if (message.kind === 'assign') message.port.postMessage({ kind: 'closed' });
      },
      setReferenced: () => {},
      terminate: async () => ended.push(heapMegabytes!),
    };
  });
  reuseServiceThreads(host);
});
afterEach(() => endThreadReuse(host));

/** Runs and closes one service after the other. */
async function serve(...heapLimits: number[]): Promise<void> {
  for (const heapMegabytes of heapLimits) {
    const onMessage = vi.fn();
    const options = { entry: '', name: 'rest', settings: null, heapMegabytes } as const;
    const runner = acquireServiceThread(options, { onMessage, onFailure: () => {} });
    await expect.poll(() => onMessage, { interval: 1 }).toHaveBeenCalled();
    await runner.terminate();
  }
}

it('keeps and reuses eight idle threads', async () => {
  await serve(...UP_TO_THE_LIMIT, ...UP_TO_THE_LIMIT);
  expect({ started, ended }).toEqual({ started: UP_TO_THE_LIMIT, ended: [] });
});

it('ends the thread that has been idle longest to keep another, and never reuses it', async () => {
  await serve(...UP_TO_THE_LIMIT, 1, 9);
  expect(ended).toEqual([2]);
  await serve(9, 1, 2);
  expect({ started, ended }).toEqual({ started: [...UP_TO_THE_LIMIT, 9, 2], ended: [2, 3] });
});

it('ends a thread that has been idle for too long, but none that is in use again', async () => {
  reuseServiceThreads(host, 20);
  await serve(1);
  const options = { entry: '', name: 'rest', settings: null, heapMegabytes: 1 } as const;
  const runner = acquireServiceThread(options, { onMessage: () => {}, onFailure: () => {} });
  await serve(2);
  await expect.poll(() => ended).toEqual([2]);
  await runner.terminate();
});

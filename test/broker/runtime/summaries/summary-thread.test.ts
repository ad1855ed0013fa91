/** Runs the bundled entry file in a real thread. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { SummaryThread } from '../../../../src/broker/runtime/summaries/summary-thread.ts';
import { CompressionType } from '../../../../src/protocol/compression/compression.ts';
import { summarizeBatch } from '../../../../src/protocol/records/batch-summary.ts';
import { RecordCursor } from '../../../../src/protocol/records/record-cursor.ts';
import { batchOf } from '../../../simulator/topics.ts';

const ENTRY = new URL('../../../../dist/bundle/summary-worker.js', import.meta.url);
const PATIENCE = { timeout: 60_000, interval: 5 };
const { GZIP, SNAPPY, LZ4, ZSTD } = CompressionType;
const BATCHES = [GZIP, SNAPPY, LZ4, ZSTD].map((compressionType) => {
  const value = new Prng(compressionType).bytes(70_000 + compressionType).toString('hex');
  return batchOf([value, { key: 'k', value, timestamp: compressionType }], { compressionType });
});

function open(options = {}) {
  const saturation = { note: () => false };
  const logger = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const thread = new SummaryThread(logger, { saturation, entry: ENTRY, ...options });
  onTestFinished(() => thread.close());
  const load = (isSaturated: boolean) => {
    saturation.note = () => isSaturated;
    thread.take(BATCHES[0]!);
  };
  return { thread, logger, load, isHelping: () => thread.wants(100_000) };
}

it('summarizes batches of every codec in a thread, beside corrupt ones', async () => {
  const { thread, logger, load } = open();
  load(true);
  for (const batch of BATCHES) {
    const corrupt = Buffer.from(batch).fill(0xff, 61, 100).fill(0, 17, 21);
    const summary = await vi.waitUntil(() => {
      const taken = thread.take(batch);
      expect(thread.take(corrupt)).toBeNull();
      thread.offer(batch);
      thread.offer(corrupt);
      return taken;
    }, PATIENCE);
    expect(summary).toEqual(summarizeBatch(batch, new RecordCursor()));
  }
  expect(logger.warn).not.toHaveBeenCalled();
});

it('has a thread only under load, and starts a new one for the next load', async () => {
  const { thread, logger, load, isHelping } = open({ idleMs: 1 });
  load(false);
  expect(logger.debug).not.toHaveBeenCalled();
  expect(thread.isRunning).toBe(false);
  load(true);
  expect(isHelping()).toBe(true);
  expect(thread.isRunning).toBe(true);
  await vi.waitUntil(() => !isHelping(), PATIENCE);
  load(true);
  expect(isHelping()).toBe(true);
});

it('warns and goes on without the thread if it fails', async () => {
  const { logger, load, isHelping } = open({ entry: new URL('missing.js', ENTRY) });
  load(true);
  await vi.waitUntil(() => logger.warn.mock.calls.length > 0, PATIENCE);
  expect(logger.warn).toHaveBeenCalledWith(expect.stringMatching(/event loop only.*missing\.js/));
  load(true);
  expect(isHelping()).toBe(false);
});

/** A recording with a size limit, while another program has its older part open on Windows. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Replay } from '../../../src/broker/recorder/replay.ts';
import { startTestBroker } from '../../../src/testing/index.ts';

const refusals = vi.hoisted(() => ({ left: 0 }));

vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal<typeof import('node:fs')>();
  const renameSync = (from: string, to: string): void => {
    if (refusals.left === 0) {
      fs.renameSync(from, to);
      return;
    }
    refusals.left--;
    throw Object.assign(new Error('EPERM: rename'), { code: 'EPERM', syscall: 'rename' });
  };
  return { ...fs, renameSync };
});

it('while another program has the older part open, the recorder waits at startup and postpones rotation, and the recording can be replayed', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-held-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const record = join(directory, 'run');
  writeFileSync(record, 'an earlier recording'.repeat(100));
  refusals.left = 1;
  const kafka = await startTestBroker({ record, recordMegabytes: 1 });
  rmSync(`${record}.before`);
  refusals.left = 1;
  while (!existsSync(`${record}.before`))
    await kafka.produce('orders', { value: 'x'.repeat(100_000) });
  await kafka.stop();
  expect(refusals.left).toBe(0);
  for (const path of [`${record}.before`, record]) {
    const replay = new Replay(path);
    while (replay.step());
    expect(replay.ending).toEqual({ kind: 'end' });
  }
});

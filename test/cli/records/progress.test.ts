import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { printNote } from '../../../src/cli/output.ts';
import { Progress } from '../../../src/cli/progress.ts';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'], now: 0 });
});
afterEach(() => {
  vi.useRealTimers();
});

/** Returns the terminal writes for a command that updates its progress every 100 ms for 1.4 seconds. */
function written(isTTY: boolean, isHidden: boolean): string[] {
  const texts: string[] = [];
  const progress = new Progress(isHidden, { isTTY, write: (text) => texts.push(text) });
  for (let atMs = 0; atMs <= 1400; atMs += 100) {
    vi.setSystemTime(atMs);
    progress.update(() => `${atMs}`);
  }
  progress.clear();
  progress.clear();
  return texts;
}

describe('progress', () => {
  it('progress appears after a second, is rate-limited, and is erased at the end', () => {
    expect(written(true, false)).toEqual(['\r\x1b[K1000', '\r\x1b[K1300', '\r\x1b[K']);
  });

  it('progress is erased for a note, and then redrawn', () => {
    const texts: string[] = [];
    const write = (text: string | Uint8Array): boolean => texts.push(String(text)) > 0;
    const stderr = vi.spyOn(process.stderr, 'write').mockImplementation(write);
    const progress = new Progress(false, { isTTY: true, write });
    vi.setSystemTime(1000);
    progress.update(() => '7 lines');
    printNote('trying again');
    vi.setSystemTime(2000);
    progress.update(() => '8 lines');
    progress.clear();
    stderr.mockRestore();
    expect(texts.join('')).toBe('\r\x1b[K7 lines\r\x1b[Ktrying again\n\r\x1b[K8 lines\r\x1b[K');
  });

  it('progress appears only on a terminal that shows no records', () => {
    expect(written(false, false)).toEqual([]);
    expect(written(true, true)).toEqual([]);
  });
});

/** A process may be killed when a recording, or a part of one, has just begun. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { BrokerLogger } from '../../../src/base/logger.ts';
import { Recorder } from '../../../src/broker/recorder/recorder.ts';
import { openRecording } from '../../../src/testing/index.ts';

const SILENT: BrokerLogger = { debug() {}, info() {}, warn() {}, error() {} };

let directory: string;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'odradek-empty-'));
});

afterAll(() => {
  rmSync(directory, { recursive: true });
});

it('a new recording is valid immediately, and an empty recording does not replace the previous one', async () => {
  const path = join(directory, 'recording');
  writeFileSync(`${path}.before`, 'the last one');
  const killed = new Recorder(path, SILENT, 1e6);
  expect(openRecording(path).run()).toEqual({ kind: 'cut' });
  const next = new Recorder(path, SILENT, 1e6);
  expect(readFileSync(`${path}.before`, 'utf8')).toBe('the last one');
  await Promise.all([killed.close(), next.close()]);
});

/**
 * The release before the checks for damaged files made these recordings, one after another on the same data directory. Each
 * has a consumer group.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { openRecording } from '../../../src/testing/recording.ts';

it.each([
  ['a first startup with two topics', 'unverified-first', 'end'],
  ['a restart, a search by time, compaction and a kill', 'unverified-compaction', 'cut'],
  ['a startup after the kill', 'unverified-recovery', 'end'],
])('replays %s exactly', (_, name, kind) => {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-earlier-replay-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'run.odr');
  const fixture = new URL(`../../fixtures/recordings/${name}.gz`, import.meta.url);
  writeFileSync(path, gunzipSync(readFileSync(fixture)));
  expect(openRecording(path).run()).toEqual({ kind });
});

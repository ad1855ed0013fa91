/**
 * An earlier release, which flushed empty partitions at shutdown, made this recording: a data directory, a topic with three
 * partitions, one record, and a clean shutdown.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { newProgram } from '../../../src/cli/program.ts';
import { runCommand } from '../../cli/run-command.ts';

const FIXTURE = new URL('../../fixtures/recordings/empty-partitions.gz', import.meta.url);

it('replays every request of a recording whose shutdown flushed empty partitions', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-earlier-shutdown-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'run.odr');
  writeFileSync(path, gunzipSync(readFileSync(FIXTURE)));
  const replay = async (words: readonly string[]): Promise<void> => {
    await newProgram().parseAsync(words, { from: 'user' });
  };
  const { stdout, stderr } = await runCommand(['replay', path, '--print', 'requests'], [], replay);
  expect(stdout.toString().match(/ request .* api=Produce /g)).toHaveLength(1);
  expect(stderr.toString()).toContain('The flushes at shutdown are not compared');
});

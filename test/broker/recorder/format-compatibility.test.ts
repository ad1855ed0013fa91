/**
 * Every release can open existing recordings. This one has the first format: two records, a snapshot restore, and a
 * record of 20 KB that was written without a copy.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { newProgram } from '../../../src/cli/program.ts';
import { recordedRequests } from '../../../src/cli/replay/recorded-requests.ts';
import type { ProduceRequest } from '../../../src/protocol/generated/produce.ts';
import { decodeBatches } from '../../../src/protocol/records/decode-batch.ts';
import { runCommand } from '../../cli/run-command.ts';

const FIXTURE = new URL('../../fixtures/recordings/format-1.gz', import.meta.url);

let directory: string;
let path: string;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'odradek-first-format-'));
  path = join(directory, 'run.odr');
  writeFileSync(path, gunzipSync(readFileSync(FIXTURE)));
});

afterAll(() => {
  rmSync(directory, { recursive: true });
});

it('a recording in the first format contains everything that clients sent', () => {
  const values = [...recordedRequests(path, 0)].flatMap(({ about }) => {
    if (about['api'] !== 'Produce') return [];
    const { topicData } = about['request'] as ProduceRequest;
    const batches = decodeBatches(topicData[0]!.partitionData[0]!.records!);
    return batches.flatMap(({ records }) => records.map(({ value }) => String(value)));
  });
  expect(values).toEqual(['a', 'b', 'c', 'x'.repeat(20_000)]);
});

it('a recording in the first format prints its requests even though the replay diverges', async () => {
  const replaying = async (words: readonly string[]): Promise<void> => {
    const replayed = newProgram().parseAsync(words, { from: 'user' });
    await expect(replayed).rejects.toThrow('the replay diverges from the recording');
  };
  const words = ['replay', path, '--print', 'requests'];
  const { stdout } = await runCommand(words, [], replaying);
  expect(stdout.toString().match(/ sent .* api=Produce /g)).toHaveLength(3);
});

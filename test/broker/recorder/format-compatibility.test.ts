/** Every release opens the recordings of earlier ones, and shows their requests wherever the replay diverges. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { UnreplayedRequests } from '../../../src/broker/recorder/unreplayed-requests.ts';
import type { ProduceRequest } from '../../../src/protocol/generated/produce.ts';
import { decodeBatches } from '../../../src/protocol/records/decode-batch.ts';
import { openRecording } from '../../../src/testing/library/recording.ts';
import { runCommand } from '../../cli/run-command.ts';

function unpack(name: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-earlier-recording-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'run.odr');
  const fixture = new URL(`../../fixtures/recordings/${name}.gz`, import.meta.url);
  writeFileSync(path, gunzipSync(readFileSync(fixture)));
  return path;
}

// The counts are those that release d55860c prints, or the later release that recorded.
it.each([
  ['format-1', 13],
  ['empty-partitions', 6],
  ['f5cf254', 5],
  ['unverified-first', 37],
  ['unverified-compaction', 45],
  ['unverified-recovery', 13],
  ['d55860c', 7],
  ['4edff11', 7],
  ['652c000', 7],
  ['c30f6d4', 7],
  ['c2acb79', 7],
  ['6defb8e', 7],
])(
  '--print requests succeeds for the recording %s, and prints each of its %i requests',
  async (name, count) => {
    const { stdout } = await runCommand(['replay', unpack(name), '--print', 'requests']);
    expect(String(stdout).match(/^\S+ after \d+ (request|sent) /gm)).toHaveLength(count);
  },
);

it('a plain replay that diverges fails, and names the version that recorded', async () => {
  await expect(runCommand(['replay', unpack('f5cf254')])).rejects.toThrow(
    /diverges from the recording.*recorded with odradek 0\.1\.0 .*--print requests/,
  );
});

it('--print requests fails if damage after the divergence hides requests', async () => {
  const path = unpack('unverified-compaction');
  const content = readFileSync(path);
  content[content.length >> 1]! ^= 0xff;
  writeFileSync(path, content);
  await expect(runCommand(['replay', path, '--print', 'requests'])).rejects.toThrow(
    /^the recording is damaged/,
  );
});

it('openRecording names the version that recorded, and lists each request once', () => {
  const recording = openRecording(unpack('unverified-first'));
  expect(recording.run({ until: 1 })).toMatchObject({
    kind: 'diverged',
    error: { message: expect.stringContaining('recorded with odradek 0.1.0') },
  });
  expect(recording.requests()).toEqual([]);
  recording.run();
  recording.run();
  expect(recording.requests({ api: 'Produce', clientId: 'kafkajs' })).toHaveLength(14);
});

it('a request that was queued when the replay diverged counts as unreplayed', () => {
  const unreplayed = new UnreplayedRequests(unpack('d55860c'));
  const all = [...unreplayed];
  for (const { connectionId, frame } of all.slice(0, 3)) unreplayed.onArrived(connectionId, frame);
  unreplayed.onTaken(all[1]!.connectionId, all[1]!.frame);
  expect([...unreplayed]).toEqual(all.toSpliced(1, 1));
});

it('a recording in the first format has the records from before a snapshot restore, and one that was not copied', () => {
  const values = [...new UnreplayedRequests(unpack('format-1'))].flatMap(({ api, request }) => {
    if (api.name !== 'Produce') return [];
    const { topicData } = request as ProduceRequest;
    const batches = decodeBatches(topicData[0]!.partitionData[0]!.records!);
    return batches.flatMap(({ records }) => records.map(({ value }) => String(value)));
  });
  expect(values).toEqual(['a', 'b', 'c', 'x'.repeat(20_000)]);
});

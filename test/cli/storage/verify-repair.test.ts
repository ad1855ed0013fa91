/** `odradek verify` and its repair, on directories that a simulated broker or an earlier release has written. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Disk } from '../../../src/broker/log/disk.ts';
import { readGaps } from '../../../src/broker/log/state/missing-ranges.ts';
import {
  repairDirectory,
  repairFiles,
} from '../../../src/broker/runtime/offline/repair-directory.ts';
import { verifyDirectory } from '../../../src/broker/runtime/offline/verify-directory.ts';
import { saveShortLogs } from '../../../src/broker/storage/short-logs.ts';
import { newProgram } from '../../../src/cli/program.ts';
import { lockDirectories } from '../../../src/platform/files/directory-lock.ts';
import { filesOf } from '../../broker/damage/busy-cluster.ts';
import { archivedFiles } from '../../broker/log/golden.ts';
import { batchPositions, flipBits } from '../../simulator/file-damage.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { batchOf, produce } from '../../simulator/topics.ts';
import {
  endTransaction,
  initProducer,
  produceInTransaction,
  readCommitted,
  TRANSACTION_PROPERTIES,
} from '../../simulator/transactions.ts';
import { createSimTopic } from '../../support/create-topic.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

let root = '';

beforeEach(() => {
  root = temporaryDirectory();
});

afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = 0;
});

const segment = (offset: number, directory = '/data'): string =>
  `${directory}/t-0/${String(offset).padStart(20, '0')}.log`;

function save(files: Iterable<readonly [string, Buffer]>): void {
  for (const [path, content] of files) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), content);
  }
}

function saveDisk(disk: Disk): void {
  save(filesOf(disk).map((path) => [path.slice('/data/'.length), disk.readFile(path)!]));
}

async function verify(...options: string[]): Promise<{ output: string; exitCode: unknown }> {
  let output = '';
  process.exitCode = 0;
  const write = vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    output += String(text);
    return true;
  });
  await newProgram().parseAsync(['verify', ...options, root], { from: 'user' });
  write.mockRestore();
  return { output, exitCode: process.exitCode };
}

/** Returns a broker with the records `0` to `11` in three segments. */
function withSegments(): SimBroker {
  const sim = new SimBroker();
  createSimTopic(sim, sim.connect(), 't', 1, { 'retention.ms': '-1' });
  for (let i = 0; i < 12; i++) {
    if (i % 4 === 0) sim.broker.logs.findLog('t', 0)!.roll(sim.clock.wallMs);
    produce(sim, sim.connect(), 't', 0, batchOf([String(i)]));
  }
  return sim;
}

function flipBatch(disk: Disk, path: string, index: number): void {
  flipBits(disk, path, batchPositions(disk.readFile(path)!)[index]! + 62, 1);
}

it('names the wrong transaction index of an earlier release, and rebuilds it', async () => {
  save(archivedFiles('odradek-c0b0c03-wrong-txnindex.tar.gz', 'data/'));
  const { output, exitCode } = await verify();
  expect(output).toMatch(
    /damaged: .*t-0.0{20}\.txnindex: transaction index entry \d+, for offsets \d+ to \d+/,
  );
  expect(exitCode).toBe(1);
  expect((await verify('--repair', '--execute')).exitCode).toBe(0);
  expect(verifyDirectory(root)).toMatchObject({ problems: [], warnings: [], changes: [] });
});

it.each(['clean', 'kill'])('names the offsets of a missing middle segment: %s', async (stop) => {
  const sim = withSegments();
  if (stop === 'clean') sim.stop();
  sim.disk.remove(segment(4));
  saveDisk(sim.disk);
  const { output, exitCode } = await verify();
  expect(output).toMatch(/damaged: .*t-0.\d{20}\.log: offsets 4 to 7 /);
  expect(exitCode).toBe(1);
  expect((await verify('--repair', '--execute')).exitCode).toBe(0);
});

it('names a missing last segment, a damaged checkpoint and a damaged metadata log', () => {
  const sim = withSegments();
  sim.stop();
  sim.disk.remove(segment(8));
  flipBits(sim.disk, '/data/replication-offset-checkpoint', 4, 1);
  flipBits(sim.disk, '/data/__cluster_metadata-0/00000000000000000000.log', 700, 1);
  saveDisk(sim.disk);
  expect(verifyDirectory(root).problems).toEqual([
    {
      path: join(root, 'replication-offset-checkpoint'),
      problem: expect.stringContaining('checksum'),
    },
    {
      path: expect.stringMatching(/metadata-0.0{20}\.log$/),
      problem: expect.stringMatching(/^offsets \d+ to \d+/),
    },
    { path: join(root, 't-0'), problem: 't-0 ends at offset 8 instead of 12' },
  ]);
});

it('names first segments that were removed with their indexes, and a repair gives them up', async () => {
  const sim = withSegments();
  sim.stop();
  for (const suffix of ['.log', '.index', '.timeindex'])
    sim.disk.remove(segment(0).replace('.log', suffix));
  saveDisk(sim.disk);
  expect(verifyDirectory(root).problems).toMatchObject([
    { problem: expect.stringContaining('offsets 0 to 3') },
  ]);
  await verify('--repair', '--execute');
  expect(verifyDirectory(root).problems).toEqual([]);
});

it('shows what a repair would drop, and drops it only with --execute', async () => {
  const sim = withSegments();
  sim.stop();
  flipBatch(sim.disk, segment(4), 1);
  saveDisk(sim.disk);
  const path = normalize(segment(4, root));
  const before = readFileSync(path);
  const { output, exitCode } = await verify('--repair');
  expect(output).toContain(`--execute would drop offsets 5 to 5 of ${path}`);
  expect(output).toContain('only when its scrubber starts, 10 minutes after startup');
  expect(exitCode).toBe(1);
  expect(readFileSync(path)).toEqual(before);
  await expect(verify('--execute')).rejects.toThrow('--execute needs --repair');
  expect(await verify('--repair', '--execute')).toEqual({
    output: expect.stringContaining(`dropped offsets 5 to 5 of ${path}`),
    exitCode: 0,
  });
  const parts = [path, `${path}.5.damaged`, segment(6, root)];
  expect(Buffer.concat(parts.map((it) => readFileSync(it)))).toEqual(before);
});

it('a repair changes nothing beside a running broker, and clears the note of a killed one', async () => {
  const sim = withSegments();
  sim.stop();
  flipBatch(sim.disk, segment(4), 1);
  saveDisk(sim.disk);
  const locks = await lockDirectories([root]);
  locks.note = 'nothing is lost';
  const repair = () => repairDirectory(root, () => {});
  await expect(repair().finally(() => locks.release())).rejects.toThrow('in use');
  expect(readFileSync(segment(4, root))).toEqual(sim.disk.readFile(segment(4)));
  await repair();
  const next = await lockDirectories([root]);
  const { note } = next;
  next.release();
  expect(note).toBe('');
});

it.each([0, 3, 4, 7, 9, 11])(
  'a broker serves all other records after offset %i was dropped',
  (offset) => {
    const sim = withSegments();
    sim.stop();
    flipBatch(sim.disk, segment(offset - (offset % 4)), offset % 4);
    repairFiles(sim.disk, '/data');
    sim.revive();
    produce(sim, sim.connect(), 't', 0, batchOf(['12']));
    const values = Array.from({ length: 13 }, (_, i) => String(i));
    expect(readCommitted(sim, sim.connect(), 't', 0)).toEqual(values.toSpliced(offset, 1));
  },
);

it.each([
  ['an abort', 1],
  ['a commit', 3],
  ['the last commit', 7],
])('a repair replaces the marker of %s', (_, index) => {
  const sim = new SimBroker({ properties: TRANSACTION_PROPERTIES });
  const connection = sim.connect();
  createSimTopic(sim, connection, 't', 1, { 'retention.ms': '-1' });
  const producer = initProducer(sim, connection, 'tx');
  for (const [i, value] of ['aborted', 'one', 'aborted', 'two'].entries()) {
    produceInTransaction(sim, connection, producer, 't', 0, [value]);
    endTransaction(sim, connection, producer, i % 2 === 1);
    sim.runFor(50);
  }
  produce(sim, connection, 't', 0, batchOf(['plain']));
  sim.stop();
  flipBatch(sim.disk, segment(0), index);
  repairFiles(sim.disk, '/data');
  expect(readGaps(sim.disk, '/data/t-0')).toBeNull();
  // Without its snapshots, the producer state comes from the log alone.
  for (const path of filesOf(sim.disk, '/data/t-0'))
    if (path.endsWith('.snapshot')) sim.disk.remove(path);
  sim.revive();
  expect(readCommitted(sim, sim.connect(), 't', 0)).toEqual(['one', 'two', 'plain']);
});

it('verify fails after a crash if damage has destroyed the checkpointed end of a log', async () => {
  const sim = withSegments();
  sim.runFor(6000);
  const content = sim.disk.readFile(segment(8))!;
  sim.disk.writeFileAtomic(segment(8), content.fill(0x55, batchPositions(content)[3]), true);
  saveDisk(sim.disk);
  expect(await verify()).toEqual({
    exitCode: 1,
    output: expect.stringContaining('ends at offset 11 instead of 12'),
  });
});

it('verify fails for a loss that only the list of short logs still shows', async () => {
  const sim = withSegments();
  const { store, topicId } = sim.broker.logs.findLog('t', 0)!;
  sim.stop();
  const loss = { partition: 0, topicId, formerEndOffset: 20, highWatermark: 20, description: '' };
  saveShortLogs(
    store,
    ['t', 'elsewhere'].map((topic) => ({ ...loss, topic })),
  );
  saveDisk(sim.disk);
  const { exitCode, output } = await verify();
  expect(exitCode).toBe(1);
  expect(output).toContain('t-0 may still lack records below offset 20');
  expect(output).not.toContain('elsewhere');
});

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { LogManager } from '../../../src/broker/log/manager/log-manager.ts';
import { FileDisk } from '../../../src/broker/runtime/disk/file-disk.ts';
import { verifyDirectory } from '../../../src/broker/runtime/offline/verify-directory.ts';
import { describeChange } from '../../../src/cli/storage/verify-report.ts';
import { lockDirectories } from '../../../src/platform/files/directory-lock.ts';
import { batchOf, CapturingLogger, smallConfig, WALL_MS } from '../../broker/log/store.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

let root = '';

beforeEach(() => {
  root = temporaryDirectory();
});

function fill(stopsCleanly: boolean): void {
  // The clock is constant, so no write appears slow and none is moved to the thread pool.
  const disk = new FileDisk(
    () => {},
    () => 0,
  );
  onTestFinished(() => disk.abandon());
  const config = smallConfig();
  const manager = new LogManager(disk, {
    directories: [{ path: root, directoryId: ZERO_UUID }],
    logger: new CapturingLogger(),
    prng: new Prng(1),
  });
  manager.loadAll(0, WALL_MS, () => config);
  const log = manager.openLog('topic', 0, ZERO_UUID, config, WALL_MS);
  for (let i = 0; i < 40; i++) {
    log.appendAsLeader(batchOf([`value ${i} ${'x'.repeat(300)}`], {}, WALL_MS + 4 * i), 1, WALL_MS);
    manager.writeQueued();
    log.updateHighWatermark(log.writtenEndOffset);
  }
  if (stopsCleanly) manager.closeCleanly();
}

/** Returns the names and contents of all files, to check that none has changed. */
function contents(): Map<string, string> {
  const files = readdirSync(root, { recursive: true, withFileTypes: true });
  return new Map(
    files
      .filter((file) => file.isFile())
      .map((file) => join(file.parentPath, file.name))
      .map((path) => [path, readFileSync(path).toString('base64')]),
  );
}

function damage(path: string, at: number): void {
  const bytes = readFileSync(path);
  bytes[at]! ^= 0xff;
  writeFileSync(path, bytes);
}

describe('verify', () => {
  it('finds no problems after a clean shutdown', () => {
    fill(true);
    const before = contents();
    const verdict = verifyDirectory(root);
    expect(verdict).toMatchObject({ isClean: true, warnings: [], changes: [], problems: [] });
    expect(verdict.logs).toMatchObject([{ name: 'topic-0', logEndOffset: 40 }]);
    expect(contents()).toEqual(before);
  });

  it('explains the removal of a producer snapshot', () => {
    fill(true);
    const path = join(root, 'topic-0', '00000000000000000001.snapshot');
    writeFileSync(path, '');
    expect(verifyDirectory(root).changes.map(describeChange)).toEqual([
      `remove ${path} (a producer snapshot that startup does not use; it holds no records)`,
    ]);
  });

  it('rejects the directory of a running broker', async () => {
    fill(true);
    const locks = await lockDirectories([root]);
    const why = `${root} is in use by process ${process.pid}: stop that broker first`;
    expect(() => verifyDirectory(root)).toThrow(why);
    locks.release();
    expect(verifyDirectory(root).problems).toEqual([]);
  });

  it('reports a corrupt meta.properties and quorum-state', () => {
    fill(true);
    mkdirSync(join(root, '__cluster_metadata-0'));
    writeFileSync(join(root, '__cluster_metadata-0', 'quorum-state'), 'foo');
    writeFileSync(join(root, 'meta.properties'), 'foo');
    const problems = verifyDirectory(root).problems.map(({ problem }) => problem);
    expect(problems).toEqual([
      expect.stringMatching(/^startup would fail: .* is not a meta.properties file of version 1/),
      'it is malformed or has a wrong checksum',
    ]);
  });

  it('accepts a partition that has never been written to', () => {
    fill(true);
    mkdirSync(join(root, 'empty-0'));
    const { logs, problems } = verifyDirectory(root);
    expect(logs.map(({ name }) => name)).toContain('empty-0');
    expect(problems).toEqual([]);
  });

  it('reports the malformed checkpoints that startup would ignore', () => {
    fill(true);
    for (const name of ['recovery-point-offset-checkpoint', 'topic-0/partition.metadata']) {
      writeFileSync(join(root, name), 'foo');
    }
    expect([...verifyDirectory(root).warnings].sort()).toEqual([
      expect.stringMatching(/recovery-point-offset-checkpoint is malformed; treating it as empty/),
      expect.stringMatching(/partition.metadata is malformed; treating it as missing/),
    ]);
  });

  it('reports a partition that has vanished since the clean shutdown', () => {
    fill(true);
    writeFileSync(join(root, '.kafka_cleanshutdown'), '{"version":0,"brokerEpoch":7}');
    writeFileSync(join(root, 'recovery-point-offset-checkpoint'), '0\n1\ngone 0 3\n');
    expect(verifyDirectory(root).warnings).toContainEqual(
      expect.stringContaining('the log of gone-0 is missing'),
    );
  });

  it('reports what recovery would truncate, and changes nothing', () => {
    fill(false);
    const active = [...contents().keys()]
      .filter((path) => path.endsWith('.log'))
      .sort()
      .at(-1)!;
    const sizeBytes = readFileSync(active).length;
    writeFileSync(active, readFileSync(active).fill(0, sizeBytes - 10));
    const before = contents();
    const verdict = verifyDirectory(root);
    expect(verdict.isClean).toBe(false);
    expect(verdict.problems).toEqual([]);
    expect(verdict.logs).toMatchObject([{ logEndOffset: 39 }]);
    expect(verdict.warnings.join('\n')).toContain('its CRC is wrong');
    expect(verdict.changes.join('\n')).toContain(`truncate ${active} from ${sizeBytes}`);
    expect(contents()).toEqual(before);
  });

  it('finds corruption that startup would miss after a clean shutdown', () => {
    fill(true);
    const [first] = [...contents().keys()].filter((path) => path.endsWith('.log')).sort();
    damage(first!, 100);
    const { problems } = verifyDirectory(root);
    expect(problems).toHaveLength(1);
    expect(problems[0]).toMatchObject({ path: first });
    expect(problems[0]!.problem).toMatch(/^offsets 0 to 0 .*its CRC is wrong/);
  });

  it.each([
    ['.index', 7, 1, 'index entry 0 points to byte'],
    ['.timeindex', 7, 1, 'time index entry 0 has timestamp'],
    ['.index', 3, 0x7f, 'not greater than the previous entry'],
    ['.timeindex', 11, 0x7f, 'not greater than the previous entry'],
  ])('compares every %s with the batches', (suffix, at, bits, problem) => {
    fill(true);
    const [first] = [...contents().keys()].filter((path) => path.endsWith(suffix)).sort();
    const content = readFileSync(first!);
    // Corrupt the first entry.
    content[at]! ^= bits;
    writeFileSync(first!, content);
    const { problems } = verifyDirectory(root);
    expect(problems).toHaveLength(1);
    expect(problems[0]!.problem).toContain(problem);
  });
});

/** Tests which files of a log directory `--fresh` deletes. Only their names matter. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { lockDirectories } from '../../src/platform/files/directory-lock.ts';
import { deleteLogDirs } from '../../src/start/delete-data.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const LOG = '00000000000000000000.log';
const ID = 'a'.repeat(32);
const SET_ASIDE = `00000000000000000007.orders-0.${'A'.repeat(22)}.1700000000000.committed.log`;
const OWN = [
  'meta.properties',
  'meta.properties.tmp',
  'bootstrap.checkpoint',
  '.kafka_cleanshutdown',
  'recovery-point-offset-checkpoint',
  'replication-offset-checkpoint.tmp',
  SET_ASIDE,
  ...[LOG, `${LOG}.5.damaged`, 'partition.metadata', 'offset-gap-checkpoint', '3.pending'].map(
    (it) => `orders-0/${it}`,
  ),
  ...[LOG, 'quorum-state', 'quorum-state.tmp'].map((it) => `__cluster_metadata-0/${it}`),
  ...['delete', 'future', 'stray'].map((it) => `orders-1.${ID}-${it}/${LOG}`),
  ...['delete', 'future'].map((it) => `orders-3.${ID}-${it}/needs-copy`),
  ...[LOG, `._${LOG}`, 'Thumbs.db', 'desktop.ini'].map((it) => `orders-2/${it}`),
];
const OTHERS = [
  LOG,
  '3.pending',
  'quorum-state',
  'meta.properties.bak',
  'my-meta.properties',
  '.DS_Store',
  `${SET_ASIDE}.gz`,
  'cleaner-offset-checkpoint/notes',
  `backup/${LOG}`,
  `backup/orders-0/${LOG}`,
  `backup-1/${LOG}`,
  'backup-1/meta.properties',
  'release-0/3.pending',
  'release-1/.DS_Store',
  `release-2/${LOG}/notes`,
  'release-3/20240101120000000000.log',
  'release-4/quorum-state',
];

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

function directoryWith(names: readonly string[]): string {
  const directory = temporaryDirectory();
  for (const name of names) {
    fs.mkdirSync(dirname(join(directory, name)), { recursive: true });
    fs.writeFileSync(join(directory, name), '');
  }
  return directory;
}

/** Returns the files and the empty folders. */
function leavesOf(directory: string): string[] {
  const paths = fs.readdirSync(directory, { recursive: true, encoding: 'utf8' });
  const names = paths.map((it) => it.replaceAll('\\', '/').replace(/\w{32}-stray/, 'ID-stray'));
  return names.filter((name) => !names.some((it) => it.startsWith(`${name}/`))).sort();
}

it("--fresh deletes each file of a broker, and none that only has a name like a broker's", async () => {
  const directory = directoryWith([...OWN, ...OTHERS, '4.pending']);
  fs.writeFileSync(
    join(directory, '.pending-changes'),
    '[{"path":"4.pending"},{"path":"13.pending"}]',
  );
  expect(await deleteLogDirs([directory])).toEqual([]);
  expect(leavesOf(directory)).toEqual(OTHERS.toSorted());
});

it.each([
  ['notes.txt'],
  ['._notes.txt'],
  ['.DS_Store', 'notes.txt'],
  ['.DS_Store/notes.txt'],
  [`old/${LOG}`],
  [`${LOG}.deleted/notes.txt`],
])("--fresh keeps a user's %s in a partition, and frees the partition's name", async (...names) => {
  const inside = (folder: string): string[] => names.map((it) => `${folder}/${it}`);
  const partitions = ['a-0', `b-0.${ID}-stray`];
  const directory = directoryWith([
    'meta.properties',
    ...partitions.flatMap((it) => [`${it}/${LOG}`, ...inside(it)]),
  ]);
  expect(await deleteLogDirs([directory])).toHaveLength(1);
  expect(leavesOf(directory)).toEqual([...inside('a-0.ID-stray'), ...inside('b-0.ID-stray')]);
});

it("--fresh removes a node's directory only if it is then empty, and never the named one", async () => {
  const names = ['1/.DS_Store', '2/notes.txt', '1/meta.properties', '2/meta.properties'];
  const cluster = directoryWith(names.map((it) => `broker-${it}`));
  const single = directoryWith(['meta.properties', 'broker-1/meta.properties']);
  await deleteLogDirs([cluster, single]);
  expect([cluster, single].map(leavesOf)).toEqual([
    ['broker-2/notes.txt'],
    ['broker-1/meta.properties'],
  ]);
});

it('--fresh leaves no note of a killed broker to the next one', async () => {
  const directory = directoryWith(['meta.properties']);
  const earlier = await lockDirectories([directory]);
  earlier.note = 'nothing is lost';
  earlier.release();
  await deleteLogDirs([directory]);
  expect(leavesOf(directory)).toEqual([]);
});

it('--fresh deletes the rest when it is repeated after an error at any file', async () => {
  const names = ['meta.properties', '.kafka_cleanshutdown', `t-0/${LOG}`, 't-0/skipped-damage'];
  const all = ['broker-1', 'broker-2'].flatMap((node) => names.map((it) => `${node}/${it}`));
  const { unlinkSync } = fs;
  let filesLeft = 0;
  vi.spyOn(fs, 'unlinkSync').mockImplementation((path) => {
    if (!String(path).includes('.lock') && filesLeft-- === 0) throw new Error('EIO');
    unlinkSync(path);
  });
  syncBuiltinESMExports();
  for (let count = 0; count < all.length; count++) {
    const directory = directoryWith(all);
    filesLeft = count;
    await expect(deleteLogDirs([directory])).rejects.toThrow('EIO');
    await deleteLogDirs([directory]);
    expect(
      leavesOf(directory).filter((it) => it.includes('/')),
      `file ${count}`,
    ).toEqual([]);
  }
});

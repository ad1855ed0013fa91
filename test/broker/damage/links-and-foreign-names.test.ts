/** A real broker and the offline tools, on a data directory with symbolic links and with a user's files. */
import { once } from 'node:events';
import * as fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { beforeAll, beforeEach, expect, it } from 'vitest';
import { brokenLinkError } from '../../../src/broker/log/foreign-entries.ts';
import { FileDisk } from '../../../src/broker/runtime/disk/file-disk.ts';
import { verifyDirectory } from '../../../src/broker/runtime/offline/verify-directory.ts';
import { startBroker } from '../../../src/index.ts';
import { isLink } from '../../../src/platform/files/symbolic-links.ts';
import { deleteLogDirs } from '../../../src/start/delete-data.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { Odradek } from '../../cli/program-process.ts';
import { moveAndLink } from '../../cli/project/foreign-tree.ts';
import { runCommand } from '../../cli/run-command.ts';
import { waitUntil } from '../../support/progress.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const FIRST = '00000000000000000000';
const METADATA = '__cluster_metadata-0';
const CONSUME = 'consume t --from-beginning --exit --format %s';
const CONFIG = {
  'log.segment.delete.delay.ms': 0,
  'log.initial.task.delay.ms': 0,
  'log.retention.check.interval.ms': 20,
  'log.cleaner.backoff.ms': 20,
};

const template = temporaryDirectory();
let data: string;
let elsewhere: string;
const at = (...path: string[]): string => join(data, ...path);

async function start(dataDir: string = data) {
  const broker = await startBroker({ port: 0, dataDir, config: CONFIG, logLevel: 'silent' });
  const run = async (line: string): Promise<string> =>
    String((await runCommand([...line.split(' '), '-b', broker.bootstrapServers])).stdout);
  return { run, [Symbol.asyncDispose]: () => broker.stop() };
}

beforeAll(async () => {
  await using kafka = await start(template);
  await kafka.run('topics create t --config internal.segment.bytes=100');
  for (const value of 'abc') await kafka.run(`produce t ${value} --key k`);
});

beforeEach(() => {
  [data, elsewhere] = [temporaryDirectory(), temporaryDirectory()];
  fs.cpSync(template, data, { recursive: true });
});

/** Moves the two closed segments and their indexes, and returns the links. */
function moveClosedSegments(prefix = 't-0-'): string[] {
  const names = fs.readdirSync(at('t-0')).filter((it) => /^0+[01]\.(log|\w*index)$/.test(it));
  expect(names).toHaveLength(6);
  for (const name of names) moveAndLink(at('t-0', name), join(elsewhere, prefix + name));
  return names.map((name) => at('t-0', name));
}

const movedContents = (): Buffer[] =>
  fs.readdirSync(elsewhere).map((it) => fs.readFileSync(join(elsewhere, it)));

/** Replaces a file or a directory with a broken link. Returns a function that gives the link its target. */
function breakLink(path: string): () => void {
  moveAndLink(at(path), join(elsewhere, 'mounted', basename(path)));
  fs.renameSync(join(elsewhere, 'mounted'), join(elsewhere, 'absent'));
  return () => fs.renameSync(join(elsewhere, 'absent'), join(elsewhere, 'mounted'));
}

it.each([
  ['retention', 'topics alter t --config retention.bytes=1'],
  [
    'compaction',
    'topics alter t --config cleanup.policy=compact --config min.cleanable.dirty.ratio=0',
  ],
  ['deletion', 'topics delete t'],
])('reading keeps the links of moved segments, and %s keeps their targets', async (_, line) => {
  const links = moveClosedSegments();
  const before = movedContents();
  {
    await using kafka = await start();
    expect(await kafka.run(CONSUME)).toBe('abc');
    expect(links.filter(isLink)).toEqual(links);
    await kafka.run(line);
    await waitUntil(() => !isLink(at('t-0', `${FIRST}.log`)));
  }
  expect(verifyDirectory(data).problems).toEqual([]);
  expect(movedContents()).toEqual(before);
});

it('reading segments that were moved under their names changes no target', async () => {
  const links = moveClosedSegments('');
  const changeTimes = () => links.map((it) => fs.statSync(it).mtimeMs);
  for (const link of links) fs.utimesSync(link, new Date(), Math.floor(Date.now() / 1000) - 60);
  const before = changeTimes();
  {
    await using kafka = await start();
    expect(await kafka.run(CONSUME)).toBe('abc');
  }
  expect([links.filter(isLink), changeTimes()]).toEqual([links, before]);
});

it('a broker on links to the files of a backup, as cp -rs makes them, leaves the backup unchanged', async () => {
  const backup = data;
  const paths = fs.readdirSync(backup, { recursive: true, encoding: 'utf8' });
  const files = paths.filter((it) => fs.statSync(join(backup, it)).isFile());
  const contents = () => files.map((it) => fs.readFileSync(join(backup, it), 'hex'));
  const before = contents();
  data = elsewhere;
  for (const file of files) {
    fs.mkdirSync(dirname(at(file)), { recursive: true });
    fs.symlinkSync(join(backup, file), at(file), 'file');
  }
  {
    await using kafka = await start();
    await kafka.run('topics alter t --config internal.segment.bytes=10000');
    await kafka.run('produce t d');
  }
  expect(contents()).toEqual(before);
  await using kafka = await start();
  expect(await kafka.run(CONSUME)).toBe('abcd');
});

it('startup removes the copy of a linked file that a crash has interrupted', async () => {
  const copies = moveClosedSegments().map((it) => `${it}.tmp`);
  for (const copy of copies) fs.writeFileSync(copy, 'partial');
  await using kafka = await start();
  expect([await kafka.run(CONSUME), copies.filter(fs.existsSync)]).toEqual(['abc', []]);
});

it("a test broker starts from a linked partition, beside a user's link to a directory", async () => {
  moveAndLink(at('t-0'), join(elsewhere, 't-0'));
  fs.symlinkSync(data, at('here'), 'dir');
  await using copy = await startTestBroker({ from: data });
  expect((await copy.records('t')).map((it) => String(it.value))).toEqual(['a', 'b', 'c']);
});

it('log recovery does not copy moved segments back', async () => {
  const links = moveClosedSegments().filter((it) => it.endsWith('.log'));
  const before = movedContents();
  for (const it of ['.kafka_cleanshutdown', 'recovery-point-offset-checkpoint']) fs.rmSync(at(it));
  {
    await using kafka = await start();
    expect(await kafka.run(CONSUME)).toBe('abc');
  }
  expect([links.filter(isLink), movedContents()]).toEqual([links, before]);
});

it("startup, the offline tools and --fresh ignore a user's broken links and link loops", async () => {
  const names = ['.#notes.md', `.#${FIRST}.log`, '.#report-2024', `${FIRST}.log.bak`];
  for (const folder of ['', 't-0', METADATA]) {
    for (const name of names) fs.symlinkSync('me@laptop.4711', at(folder, name), 'file');
    fs.symlinkSync('loop', at(folder, 'loop'), 'file');
    expect(String((await runCommand(['dump-log', at(folder)])).stdout)).not.toContain('.#');
  }
  expect([process.exitCode, verifyDirectory(data).problems]).toEqual([undefined, []]);
  {
    await using copy = await startTestBroker({ from: data });
    const { stdout } = await runCommand([...CONSUME.split(' '), '-b', copy.bootstrapServers]);
    fs.symlinkSync('absent', at('latest-1'), 'file');
    await using kafka = await start();
    expect([String(stdout), await kafka.run(CONSUME)]).toEqual(['abc', 'abc']);
  }
  await deleteLogDirs([data]);
  await using kafka = await start();
  await kafka.run('produce t d');
  expect(await kafka.run(CONSUME)).toBe('d');
  expect(names.filter((it) => isLink(at(it)))).toEqual(names);
});

it.each([
  ...['t-0', `t-0/${FIRST}.log`, `t-0/${FIRST}.timeindex`, 'log-start-offset-checkpoint'],
  ...['meta.properties', METADATA, `${METADATA}/${FIRST}.log`, `${METADATA}/quorum-state`],
])('a broken link in place of %s fails each startup until its target is back', async (path) => {
  const mount = breakLink(path);
  const message = `${at(path)} is a broken symbolic link`;
  for (const _ of ['first', 'second']) await expect(start()).rejects.toThrow(message);
  expect(JSON.stringify(verifyDirectory(data).problems)).toContain('is a broken symbolic link');
  await expect(startTestBroker({ from: data })).rejects.toThrow(message);
  mount();
  await using kafka = await start();
  expect(await kafka.run(CONSUME)).toBe('abc');
});

it.each([METADATA, `${METADATA}/${FIRST}.log`])(
  'odradek start names a broken link in place of %s, without a stack trace or a report of lost data',
  async (path) => {
    breakLink(path);
    const program = new Odradek(['start', '--port', '0', '--data-dir', data]);
    const [status] = await once(program.child, 'close');
    expect([status, program.output]).toEqual([
      1,
      `odradek: ${brokenLinkError(at(path)).message}\n`,
    ]);
  },
);

it.each(['offset-gap-checkpoint', 'tombstones.deleted', 'catch-up-checkpoint', 'skipped-damage'])(
  'a broken link in place of %s, which the records cannot restore, fails startup',
  async (name) => {
    fs.symlinkSync('absent', at('t-0', name), 'file');
    await expect(start()).rejects.toThrow(`${at('t-0', name)} is a broken symbolic link`);
  },
);

it.each(['data', 'broker-1'])(
  'startup ignores a broken link in %s whose name a broker uses only inside a log',
  async (folder) => {
    data = join(elsewhere, folder);
    fs.cpSync(template, data, { recursive: true });
    for (const name of ['1042.pending', 'needs-copy', 'committed-offset', 'tombstones.deleted'])
      fs.symlinkSync('absent', at(name), 'file');
    await using kafka = await start();
    expect(await kafka.run(CONSUME)).toBe('abc');
  },
);

it('a broken link to a partition that no checkpoint lists does not become an empty log', async () => {
  const mount = breakLink('t-0');
  for (const it of fs.readdirSync(data)) if (it.endsWith('-checkpoint')) fs.rmSync(at(it));
  {
    await using kafka = await start();
    await kafka.run('produce u a');
    await waitUntil(async () =>
      /"leader\w*": ?(-1|null)/.test(await kafka.run('topics describe t --json')),
    );
  }
  mount();
  await using kafka = await start();
  expect(await kafka.run(CONSUME)).toBe('abc');
});

it('the broken links of deleted segments and topics are removed', async () => {
  const leftover = at('t-0', `${FIRST}.log.deleted`);
  fs.symlinkSync('absent', leftover, 'file');
  expect(verifyDirectory(data).problems).toEqual([]);
  await using kafka = await start();
  expect(isLink(leftover)).toBe(false);
  breakLink(`t-0/${FIRST}.log`);
  await kafka.run('topics delete t');
  await waitUntil(() => !fs.readdirSync(data).some((it) => it.startsWith('t-0')));
  await kafka.run('produce u a');
});

it('dump-log reads the segments of a stray partition, and passes over a broken link', async () => {
  const stray = `t-0.${'0'.repeat(32)}-stray`;
  fs.renameSync(at('t-0'), at(stray));
  breakLink(`${stray}/${FIRST}.log`);
  const { stdout } = await runCommand(['dump-log', at(stray)]);
  expect(String(stdout).match(/(?<=baseOffset=)\d+/g)).toEqual(['1', '2']);
  expect(process.exitCode).toBeUndefined();
});

it("startup and --fresh keep a user's files whose names a broker uses only inside a log", async () => {
  const names = ['1042.pending', 'needs-copy', 'skipped-damage.tmp', 'tombstones.deleted'];
  const paths = [
    ...names.map((name, i) => `invoices-${2024 + i}/${name}`),
    `invoices-2020.${'0'.repeat(32)}-stray/1042.pending`,
    ...[...names, FIRST, `${FIRST}.log`, 'committed-offset', 'meta.properties.part'],
  ];
  for (const path of [...paths, 't-0/7.pending']) {
    fs.mkdirSync(dirname(at(path)), { recursive: true });
    fs.writeFileSync(at(path), 'mine');
  }
  await (await start())[Symbol.asyncDispose]();
  fs.writeFileSync(at('0.pending'), '');
  const change = { kind: 'rename', path: '0.pending', name: 'topic-id-checkpoint' };
  fs.writeFileSync(at('.pending-changes'), `${JSON.stringify([change])}\n`);
  expect(await deleteLogDirs([data])).toEqual([]);
  expect([...paths, 't-0', '0.pending'].filter((it) => fs.existsSync(at(it)))).toEqual(paths);
});

it('a write replaces a linked file in its own folder, after a folder with a shorter name was renamed', () => {
  const disk = new FileDisk(() => {});
  for (const folder of ['u-1', 'u-10']) fs.mkdirSync(at(folder));
  const link = at('u-10', `${FIRST}.log`);
  fs.writeFileSync(link, 'old');
  moveAndLink(link, join(elsewhere, 'kept'));
  const file = disk.open(link, false);
  disk.rename(at('u-1'), at('u-1.deleted'));
  disk.writeSync(file, 0, Buffer.from('new'));
  disk.close(file);
  expect([fs.readFileSync(link, 'utf8'), movedContents().join()]).toEqual(['new', 'old']);
});

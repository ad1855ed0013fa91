/** A file that was moved elsewhere is read through its symbolic link, and copied back only to be changed. */
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { normalize } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { brokenLinkError } from '../../../../src/broker/log/foreign-entries.ts';
import { measureEntry } from '../../../../src/broker/runtime/disk/broken-links.ts';
import { FileDisk } from '../../../../src/broker/runtime/disk/file-disk.ts';
import type { LinuxCalls } from '../../../../src/broker/runtime/net/linux-calls.ts';
import { SocketSendfile } from '../../../../src/broker/runtime/net/socket-sendfile.ts';
import { isLink } from '../../../../src/platform/files/symbolic-links.ts';
import { waitUntil } from '../../../support/progress.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.js';
import { CapturingLogger } from '../../log/store.ts';

const SEGMENT = '00000000000000000000.log';
const MIB = 1024 * 1024;
const MORE = Buffer.from('de');

let root: string;
let link: string;
let target: string;
let disk: FileDisk;
let logger: CapturingLogger;

beforeEach(() => {
  root = temporaryDirectory();
  [link, target] = [`${root}/t-0/${SEGMENT}`, `${root}/moved`];
  fs.mkdirSync(`${root}/t-0`);
  fs.writeFileSync(target, 'abc');
  fs.symlinkSync(target, link, 'file');
  disk = new FileDisk(() => {});
  logger = new CapturingLogger();
  disk.logger = logger;
  return () => disk.abandon();
});

const textOf = (path: string): string => fs.readFileSync(path, 'utf8');

async function read(file: number): Promise<string> {
  const [now, later] = [Buffer.alloc(disk.sizeBytes(file)), Buffer.alloc(disk.sizeBytes(file))];
  disk.readSync(file, 0, now);
  disk.requestRead(file, 0, later, 1);
  await waitUntil(() => disk.takeCompletions()[0]);
  expect(later).toEqual(now);
  return String(now);
}

it('reading and flushing a linked file keep the link, and log nothing', async () => {
  const file = disk.open(link, true);
  expect(await read(file)).toBe('abc');
  disk.flushSync(file);
  disk.requestFlush(file, 2);
  expect(await waitUntil(() => disk.takeCompletions()[0])).toMatchObject({ error: null });
  disk.truncate(file, 3);
  expect([isLink(link), logger.lines]).toEqual([true, []]);
});

it.each<[string, (file: number) => unknown, string, number]>([
  ['write', (file) => disk.write(file, 3, [MORE], 1), 'abcde', 3],
  ['writeSync', (file) => disk.writeSync(file, 3, MORE), 'abcde', 3],
  ['truncate', (file) => disk.truncate(file, 1), 'a', 1],
])('%s replaces a link with a copy, which every handle sees', async (_, change, text, bytes) => {
  const [writer, reader] = [disk.open(link, true), disk.open(link, false)];
  change(writer);
  disk.close(writer);
  expect([await read(reader), textOf(link), textOf(target)]).toEqual([text, text, 'abc']);
  expect(logger.lines).toEqual([expect.stringContaining(`${link} with a copy of ${bytes} bytes`)]);
});

it.each([0, 70_001, MIB, MIB + 1, 3 * MIB + 12_345])(
  'the copy of a linked file of %i bytes has each byte, up to the size that is kept',
  (sizeBytes) => {
    const content = randomBytes(sizeBytes);
    fs.writeFileSync(target, content);
    const cut = link.replace(/log$/, 'index');
    fs.symlinkSync(target, cut, 'file');
    // An interrupted copy may be longer.
    fs.writeFileSync(`${link}.tmp`, Buffer.alloc(sizeBytes + 9));
    const keptBytes = Math.floor(sizeBytes * 0.8);
    const readSync = vi.spyOn(disk, 'readSync');
    disk.writeSync(disk.open(link, true), sizeBytes, MORE);
    disk.truncate(disk.open(cut, true), keptBytes);
    expect([
      fs.readFileSync(link).equals(Buffer.concat([content, MORE])),
      fs.readFileSync(cut).equals(content.subarray(0, keptBytes)),
      fs.readFileSync(target).equals(content),
    ]).toEqual([true, true, true]);
    // A segment may be larger than the memory.
    expect(Math.max(...readSync.mock.calls.map((it) => it[2].length))).toBeLessThanOrEqual(MIB);
  },
);

it('a copy is durable before it replaces its link, and its name before the write', () => {
  const steps: unknown[] = [];
  for (const call of ['flushSync', 'flushDirectorySync'] as const)
    vi.spyOn(disk, call).mockImplementation(() => {
      steps.push([call, isLink(link), textOf(isLink(link) ? `${link}.tmp` : link)]);
    });
  disk.writeSync(disk.open(link, true), 3, MORE);
  expect(steps).toEqual([
    ['flushSync', true, 'abc'],
    ['flushDirectorySync', false, 'abc'],
  ]);
});

it('a copy that fails leaves the link, and the next write copies again', () => {
  const file = disk.open(link, true);
  const close = vi.spyOn(disk, 'close');
  const flush = vi.spyOn(disk, 'flushSync').mockImplementationOnce(() => {
    throw Object.assign(new Error('the disk is full'), { code: 'ENOSPC' });
  });
  expect(() => disk.writeSync(file, 3, MORE)).toThrow(expect.objectContaining({ code: 'ENOSPC' }));
  expect([isLink(link), fs.readdirSync(`${root}/t-0`)]).toEqual([true, [SEGMENT]]);
  // An open copy would keep its space on the full disk.
  expect(close.mock.calls).toEqual(flush.mock.calls);
  disk.writeSync(file, 3, MORE);
  expect([textOf(link), textOf(target)]).toEqual(['abcde', 'abc']);
});

it('a copy serves only the handles of its own link, until the last of them closes', async () => {
  const other = link.replace(/log$/, 'index');
  fs.symlinkSync(target, other, 'file');
  const [first, second, ofOther] = [link, link, other].map((it) => disk.open(it, true));
  disk.writeSync(first!, 3, MORE);
  disk.close(first!);
  // The new handle may get the number of the closed one.
  const reopened = disk.open(other, true);
  disk.writeSync(second!, 5, MORE);
  expect([await read(ofOther!), await read(reopened), textOf(link)]).toEqual([
    'abc',
    'abc',
    'abcdede',
  ]);
});

it.each([
  ['a segment with another base offset', '00000000000000000007.log', SEGMENT, []],
  ["another log's segment", SEGMENT, SEGMENT, ['partition.metadata']],
  ['a file without a base offset', 'quorum-state', 'quorum-state', []],
])('a link to %s is no moved file, so its target stays', (_, targetName, linkName, beside) => {
  const [moved, path] = [`${root}/${targetName}`, `${root}/t-0/${linkName}`];
  for (const it of [targetName, ...beside]) fs.writeFileSync(`${root}/${it}`, 'abc');
  fs.rmSync(link);
  fs.symlinkSync(moved, path, 'file');
  disk.writeSync(disk.open(path, true), 3, MORE);
  expect([textOf(path), textOf(moved)]).toEqual(['abcde', 'abc']);
});

it.each([
  [0o400, 0o600],
  [0o750, 0o640],
])('the copy of a target with the mode %i is writable, and as private', (mode, expected) => {
  fs.chmodSync(target, mode);
  disk.writeSync(disk.open(link, true), 3, MORE);
  expect(fs.statSync(link).mode & 0o777).toBe(expected);
});

it('a segment that was moved to a read-only disk is read there, and copied for a write', async () => {
  const moved = `${root}/${SEGMENT}`;
  fs.renameSync(target, moved);
  fs.rmSync(link);
  fs.symlinkSync(moved, link, 'file');
  const { openSync } = fs;
  const open = vi.spyOn(fs, 'openSync').mockImplementation((path, flags, mode) => {
    if (path === link && flags !== 'r') throw Object.assign(new Error(), { code: 'EROFS' });
    return openSync(path, flags, mode);
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    open.mockRestore();
    syncBuiltinESMExports();
  });
  const file = disk.open(link, true);
  expect(await read(file)).toBe('abc');
  disk.writeSync(file, 3, MORE);
  expect([textOf(link), textOf(moved)]).toEqual(['abcde', 'abc']);
});

it('a segment that was moved under its name is written in place, with one warning at its first change', () => {
  const moved = `${root}/${SEGMENT}`;
  fs.renameSync(target, moved);
  fs.rmSync(link);
  fs.symlinkSync(moved, link, 'file');
  const file = disk.open(link, true);
  disk.truncate(file, 3);
  expect(logger.lines).toEqual([]);
  disk.writeSync(file, 3, MORE);
  disk.close(file);
  disk.writeSync(disk.open(link, true), 5, MORE);
  expect([isLink(link), textOf(moved)]).toEqual([true, 'abcdede']);
  expect(logger.lines).toEqual([expect.stringContaining(`${link} changes its target`)]);
});

it('sendfile reads the copy that has replaced a link', () => {
  const handle = disk.open(link, true);
  expect(isLink(link)).toBe(true);
  disk.writeSync(handle, 3, MORE);
  const sent = Buffer.alloc(5);
  const sendfile: LinuxCalls['sendfile'] = (_, file, at, size) =>
    fs.readSync(file, sent, 0, size, at);
  const load = (): LinuxCalls => ({ sendfile }) as LinuxCalls;
  const sender = new SocketSendfile(new Map(), logger, load, () => 0);
  sender.prepare(Infinity);
  sender.transfer(-1, { handle }, 0, 5);
  expect(String(sent)).toBe('abcde');
});

it('the copy replaces a link that was renamed, with its directory, while it was open', () => {
  const file = disk.open(link, true);
  disk.rename(link, `${link}.swap`);
  disk.rename(`${root}/t-0`, `${root}/u-0`);
  const renamed = `${root}/u-0/${SEGMENT}.swap`;
  expect(isLink(renamed)).toBe(true);
  disk.writeSync(file, 3, MORE);
  expect([textOf(renamed), textOf(target)]).toEqual(['abcde', 'abc']);
});

it('a write to a removed link leaves the file that has taken its name', async () => {
  const file = disk.open(link, true);
  expect(isLink(link)).toBe(true);
  disk.writeFileAtomic(link, Buffer.from('new'), false);
  disk.writeSync(file, 3, MORE);
  expect([await read(file), textOf(link), textOf(target)]).toEqual(['abcde', 'new', 'abc']);
  expect(fs.readdirSync(`${root}/t-0`)).toEqual([SEGMENT]);
});

it('a segment or an index whose link breaks is an error, and not an empty file', () => {
  const index = link.replace(/log$/, 'txnindex');
  fs.symlinkSync(target, index, 'file');
  fs.rmSync(target);
  expect(() => disk.open(link, true)).toThrow(`${normalize(link)} is a broken symbolic link`);
  expect(() => disk.readFile(index)).toThrow(`${normalize(index)} is a broken symbolic link`);
  expect([isLink(link), fs.existsSync(target)]).toEqual([true, false]);
});

it("the error for a broken link has Windows' separators in a Windows path", () => {
  expect(brokenLinkError('C:\\data/t-0').message).toMatch(/^C:\\data\\t-0 is/);
  expect(brokenLinkError('/a\\b/t-0').message).toMatch(/^\/a\\b\/t-0 is/);
});

it("a listed file that has vanished is an error if it is a broker's, and else no entry", () => {
  fs.rmSync(link);
  expect(() => measureEntry(`${root}/t-0`, SEGMENT)).toThrow('ENOENT');
  expect(measureEntry(`${root}/t-0`, 'notes.txt')).toBeNull();
});

it('a removal that fails is reported, unless the file is gone', async () => {
  const errors: unknown[] = [];
  for (const path of [link, link, `${root}/t-0`]) {
    disk.requestRemove(path, 1);
    errors.push((await waitUntil(() => disk.takeCompletions()[0])).error);
  }
  expect([errors, textOf(target)]).toEqual([[null, null, expect.anything()], 'abc']);
});

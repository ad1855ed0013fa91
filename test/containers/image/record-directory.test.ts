/**
 * Tests when a container of `odradek compose` keeps, discards or moves its records. The test plays the container's own layer and
 * the files of other users. The image suite does the same with Docker.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { basename, dirname, join, relative, sep } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { openRecordDirectory } from '../../../src/containers/image/runtime/record-directory.ts';
import { lockDirectories } from '../../../src/platform/files/directory-lock.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const RECORDS = { 'meta.properties': 'id', 'orders-0/0.log': 'abc', 'orders-1/0.log': 'de' };
const STARTS = '/var/tmp/odradek-start';
const CHANGES = ['rmSync', 'renameSync', 'mkdirSync', 'cpSync', 'writeFileSync'] as const;
const real = { ...fs };

let volume: string;
/** The container's own layer. */
let layer: string;
let startTime: number;
/** The paths in the volume that belong to another user. */
let foreign: string[];
let notes: string[];
/** Runs before each change of a file. */
let beforeChange: (call: string, path: string) => void;

function fail(code: string): never {
  throw Object.assign(new Error(code), { code });
}

function refuseForeign(path: string): void {
  if (foreign.some((it) => join(volume, it) === path) && real.existsSync(path)) fail('EACCES');
}

beforeEach(() => {
  [volume, layer] = [temporaryDirectory(), temporaryDirectory()];
  [startTime, foreign, notes, beforeChange] = [100, [], [], () => {}];
  const inLayer = (path: unknown) => (path === STARTS ? join(layer, 'start') : (path as string));
  vi.spyOn(fs, 'existsSync').mockImplementation((path) => real.existsSync(inLayer(path)));
  vi.spyOn(fs, 'readFileSync').mockImplementation((path, options) =>
    path === '/proc/1/stat'
      ? `1 (a) b) S ${'7 '.repeat(18)}${startTime} ${notes.length}`
      : real.readFileSync(inLayer(path), options),
  );
  vi.spyOn(fs, 'accessSync').mockImplementation((path, mode) => {
    if (mode === fs.constants.W_OK) refuseForeign(String(path));
    real.accessSync(path, mode);
  });
  for (const call of CHANGES)
    vi.spyOn(fs, call).mockImplementation(((path: string, other: never, options: never) => {
      beforeChange(call, path);
      if (call !== 'cpSync') refuseForeign(path);
      return real[call](inLayer(path), other, options);
    }) as never);
  syncBuiltinESMExports();
});

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

function write(files: Record<string, string>, directory = ''): void {
  for (const [name, text] of Object.entries(files)) {
    real.mkdirSync(dirname(join(volume, directory, name)), { recursive: true });
    real.writeFileSync(join(volume, directory, name), text);
  }
}

function filesIn(name: string): Record<string, string> {
  const directory = join(volume, name);
  const names = real.existsSync(directory) ? real.readdirSync(directory, { recursive: true }) : [];
  const paths = names.map((it) => join(directory, String(it)));
  return Object.fromEntries(
    paths
      .filter((it) => real.statSync(it).isFile())
      .map((it) => [relative(directory, it).replaceAll(sep, '/'), real.readFileSync(it, 'utf8')]),
  );
}

/** Resolves to the name of the broker's directory. */
async function open(generation?: string, volatile?: string): Promise<string> {
  const variables = {
    ODRADEK_LOG_DIR: join(volume, 'data'),
    ODRADEK_DATA_GENERATION: generation,
    ODRADEK_DATA_VOLATILE: volatile,
  };
  return basename((await openRecordDirectory(variables, (it) => notes.push(it)))!);
}

async function storeRecords(generation?: string, volatile?: string): Promise<void> {
  write(RECORDS, await open(generation, volatile));
  expect(notes).toEqual([]);
}

const listing = (): string[] => real.readdirSync(volume).sort();

it('a container outside odradek compose chooses no directory', async () => {
  const variables = { ODRADEK_DATA_GENERATION: 'a', ODRADEK_DATA_VOLATILE: 'true' };
  expect(await openRecordDirectory(variables, () => {})).toBeUndefined();
});

describe.each([
  ['the same user', [], 'data'],
  ['another user', ['data', 'data.generation'], 'data-1'],
  ['a user after root', ['data/meta.properties'], 'data-1'],
])('a container of %s', (_, paths, expected) => {
  it.each([
    [undefined, undefined],
    ['a', 'a'],
    ['a', undefined],
    ['a', ''],
  ])('keeps the records of the generation %j if it has %j, also later', async (stored, wanted) => {
    await storeRecords(stored);
    foreign = paths;
    for (const generation of [wanted, wanted, stored]) {
      startTime++;
      expect(await open(generation)).toBe(expected);
      expect([filesIn(expected), notes]).toEqual([RECORDS, []]);
    }
  });

  it.each([undefined, 'a', 'bb'])(
    'discards the records of the generation %j once, if it has another',
    async (stored) => {
      await storeRecords(stored);
      foreign = paths;
      expect([await open('b'), filesIn(expected)]).toEqual([expected, {}]);
      expect(notes.splice(0)).toEqual([
        expect.stringMatching(/as Kafka would in a new container$/),
      ]);
      await storeRecords('b');
      expect([await open('b'), filesIn(expected), notes]).toEqual([expected, RECORDS, []]);
      expect(listing().filter((it) => it.endsWith('.expired'))).toEqual([]);
    },
  );

  it('leaves the other files of the volume', async () => {
    const others = 'data2 data-x data-1.bak data.old my-data dat logs-7 logs'.split(' ');
    for (const it of others) write(RECORDS, it);
    await storeRecords('a');
    foreign = paths;
    expect(await open('b')).toBe(expected);
    for (const it of others) expect(filesIn(it), it).toEqual(RECORDS);
  });

  it.each([
    ['a', RECORDS],
    ['b', {}],
  ])('with the generation %s ends alike if it is killed at any change', async (wanted, left) => {
    for (let count = 0, isKilled = true; isKilled; count++) {
      [volume, foreign, notes, isKilled] = [temporaryDirectory(), [], [], false];
      await storeRecords('a');
      foreign = paths;
      let changesLeft = count;
      beforeChange = (call, path) => {
        if (changesLeft-- > 0) return;
        if (!isKilled && call === 'rmSync' && !foreign.includes(basename(path)))
          real.rmSync(join(path, 'orders-0'), { recursive: true, force: true });
        isKilled = true;
        fail('killed');
      };
      await open(wanted).catch(() => {});
      beforeChange = () => {};
      expect(filesIn(await open(wanted)), `change ${count}`).toEqual(left);
    }
  });
});

describe('the records of a broker on a tmpfs', () => {
  it('go when its container starts again, but not when a script starts a second broker', async () => {
    await storeRecords('a', 'true');
    for (const _ of ['first restart', 'second restart']) {
      expect([await open('a', 'true'), filesIn('data')]).toEqual(['data', RECORDS]);
      startTime++;
      expect([await open('a', 'true'), filesIn('data')]).toEqual(['data', {}]);
      expect(notes.at(-1)).toMatch(/as Kafka would after a restart$/);
      write(RECORDS, 'data');
    }
    expect(notes).toHaveLength(2);
  });

  it('stay in a new container of the same generation', async () => {
    await storeRecords('a', 'true');
    [layer, startTime] = [temporaryDirectory(), 200];
    expect([await open('a', 'true'), filesIn('data'), notes]).toEqual(['data', RECORDS, []]);
  });

  it('stay, with a note, if the container cannot note its start', async () => {
    await storeRecords('a');
    layer = join(layer, 'absent');
    expect([await open('a', 'true'), filesIn('data')]).toEqual(['data', RECORDS]);
    expect(notes).toEqual([expect.stringContaining('the records survive a restart')]);
  });
});

it('the directory with the highest number is the current one, and its successor replaces all', async () => {
  for (const it of ['data', 'data-9', 'data-11.partial']) write({ old: '' }, it);
  write(RECORDS, 'data-10');
  write({ 'data-10.generation': 'a', 'data-11.generation': 'a', 'data-9.generation': 'older' });
  expect([await open('a'), filesIn('data-10')]).toEqual(['data-10', RECORDS]);
  foreign = ['data-10/orders-0', 'data-9'];
  expect([await open('a'), filesIn('data-12')]).toEqual(['data-12', RECORDS]);
  expect(listing()).toEqual(['data-12', 'data-12.generation', 'data-9']);
});

it('older records do not return after a container was killed while it discarded the current ones', async () => {
  write(RECORDS, 'data');
  write(RECORDS, 'data-1.expired');
  expect([await open(), filesIn('data-1')]).toEqual(['data-1', {}]);
});

it.each(['data.generation', 'data.expired'])(
  "another user's %s makes the records move only when they are discarded",
  async (name) => {
    await storeRecords('a');
    write(RECORDS, 'data.expired');
    foreign = [name];
    expect([await open('a'), filesIn('data')]).toEqual(['data', RECORDS]);
    expect([await open('b'), filesIn('data-1')]).toEqual(['data-1', {}]);
  },
);

it('a copy of the records keeps their times, and is durable before the original goes', async () => {
  await storeRecords('a');
  real.utimesSync(join(volume, 'data/orders-0/0.log'), 1000, 1000);
  foreign = ['data/meta.properties'];
  const steps: string[] = [];
  vi.spyOn(fs, 'fsyncSync').mockImplementation(() => void steps.push('fsync'));
  syncBuiltinESMExports();
  beforeChange = (call, path) =>
    /^(cp|re|rm)/.test(call) && steps.push(`${call} ${relative(volume, path)}`);
  await open('a');
  expect(real.statSync(join(volume, 'data-1/orders-0/0.log')).mtimeMs).toBe(1_000_000);
  const fsyncs = (count: number) => Array(process.platform === 'win32' ? 0 : count).fill('fsync');
  expect(steps.slice(steps.indexOf('cpSync data') + 1, steps.indexOf('rmSync data'))).toEqual([
    ...fsyncs(6),
    'renameSync data-1.partial',
    ...fsyncs(1),
  ]);
});

it('records that cannot be copied stay as they are, and the startup fails', async () => {
  await storeRecords('a');
  foreign = ['data/meta.properties'];
  beforeChange = (call) => call === 'renameSync' && fail('ENOSPC');
  await expect(open('a')).rejects.toThrow('ENOSPC. They are unchanged');
  expect([listing(), filesIn('data')]).toEqual([['data', 'data.generation'], RECORDS]);
});

it('records move only after their broker has stopped', async () => {
  await storeRecords('a');
  const locks = await lockDirectories([join(volume, 'data')]);
  foreign = ['data/meta.properties'];
  const opening = open('a');
  await new Promise(setImmediate);
  write({ last: 'record' }, 'data');
  locks.release();
  expect(filesIn(await opening)).toEqual({ ...RECORDS, last: 'record' });
});

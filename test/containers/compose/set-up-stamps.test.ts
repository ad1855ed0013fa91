import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { CompletedSetUps } from '../../../src/containers/compose/completed-set-ups.ts';
import { readProject } from '../../../src/containers/compose/file/project.ts';
import type { ComposeService } from '../../../src/containers/compose/file/service.ts';
import { planServices } from '../../../src/containers/compose/roles.ts';
import { SetUpStamps } from '../../../src/containers/compose/set-up-stamps.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const PARCELS = {
  cluster: 'kafka',
  name: 'parcels',
  partitions: 3,
  replicationFactor: 1,
  config: {},
};

function load(stamps: SetUpStamps, service: ComposeService) {
  const warnings: string[] = [];
  const setUps = new CompletedSetUps(
    stamps,
    () => new Map(),
    (_, text) => warnings.push(text),
  );
  return { isRepeated: setUps.load(service) === null, warnings };
}

/** A project with a formatted broker, and a path outside its data directory. */
function newProject() {
  const directory = temporaryDirectory();
  const file = join(directory, 'compose.yaml');
  writeFileSync(
    file,
    'services: { kafka: { image: apache/kafka }, init: { image: apache/kafka } }',
  );
  const dataDir = join(directory, 'data');
  mkdirSync(join(dataDir, 'kafka'), { recursive: true });
  writeFileSync(join(dataDir, 'kafka/meta.properties'), 'directory.id=q6cS0CJwQpqbPGLwTjqUdg\n');
  const project = readProject({ files: [file], profiles: [], directory, environment: {} });
  return {
    stamps: new SetUpStamps(dataDir, project),
    cachedStamps: new SetUpStamps(dataDir, project, join(directory, 'cache')),
    init: project.services.find(({ name }) => name === 'init')!,
    stamp: join(dataDir, 'init.set-up'),
    outside: join(directory, 'outside'),
  };
}

it.each(['', '.tmp'])('a link at init.set-up%s does not lead a stamp to another file', (suffix) => {
  const { stamps, init, stamp, outside } = newProject();
  writeFileSync(outside, 'mine');
  symlinkSync(outside, stamp + suffix);
  stamps.add(init, [], []);
  expect(readFileSync(outside, 'utf8')).toBe('mine');
  expect(stamps.has(init)).toBe(true);
});

it.each(['', '.tmp'])('a dangling link at init.set-up%s creates no file', (suffix) => {
  const { stamps, init, stamp, outside } = newProject();
  symlinkSync(outside, stamp + suffix);
  stamps.add(init, [], []);
  expect(existsSync(outside)).toBe(false);
  expect(stamps.has(init)).toBe(true);
});

it('a stamp is not read through a link', () => {
  const { stamps, init, stamp, outside } = newProject();
  stamps.add(init, [], []);
  renameSync(stamp, outside);
  symlinkSync(outside, stamp);
  expect(stamps.has(init)).toBe(false);
});

it('a link in place of the recorded topics is neither read nor written', () => {
  const { stamps, init, stamp, outside } = newProject();
  stamps.add(init, [], [PARCELS]);
  renameSync(`${stamp}-topics`, outside);
  const text = readFileSync(outside, 'utf8');
  for (const suffix of ['-topics', '-topics.tmp']) symlinkSync(outside, stamp + suffix);
  expect(stamps.readTopics(init).topics).toEqual([]);
  stamps.writeTopics(init, []);
  expect(readFileSync(outside, 'utf8')).toBe(text);
});

it('a stamp in a linked data directory stays valid, and is not written again', () => {
  const { stamps, cachedStamps, init } = newProject();
  stamps.add(init, [], [PARCELS]);
  cachedStamps.writeTopics(init, []);
  expect(cachedStamps.has(init)).toBe(true);
  expect(cachedStamps.readTopics(init)).toMatchObject({ topics: [], isCurrent: true });
  expect(stamps.readTopics(init).topics).toEqual([PARCELS]);
});

it('a stamp stays valid after an editor has changed its line ends', () => {
  const { stamps, init, stamp } = newProject();
  stamps.add(init, [], []);
  writeFileSync(stamp, `${readFileSync(stamp, 'utf8')}\n`.replaceAll('\n', '\r\n'));
  expect(stamps.has(init)).toBe(true);
});

it.each([
  ['', 'it is not JSON'],
  ['null', 'it has no digest or no list of topics'],
  ...[
    null,
    { ...PARCELS, name: 1 },
    { ...PARCELS, partitions: -1 },
    { ...PARCELS, partitions: 2 ** 32 + 1 },
    { ...PARCELS, replicationFactor: '1' },
    { ...PARCELS, config: { 'retention.ms': null } },
  ].map((it) => [JSON.stringify({ digest: '', topics: [it] }), 'its topic number 1 is invalid']),
])('the recorded topics %j cause a warning, and no second run of the script', (text, reason) => {
  const { stamps, init, stamp } = newProject();
  stamps.add(init, [], [PARCELS]);
  writeFileSync(`${stamp}-topics`, text);
  expect(load(stamps, init)).toEqual({
    isRepeated: true,
    warnings: [expect.stringContaining(`init.set-up-topics is damaged (${reason})`)],
  });
});

it('recorded topics do not apply to another version of the script, which an earlier release has run', () => {
  const { stamps, init, stamp } = newProject();
  stamps.add(init, [], [PARCELS]);
  expect(stamps.readTopics(init)).toEqual({ topics: [PARCELS], isCurrent: true, damage: null });
  writeFileSync(stamp, readFileSync(stamp, 'utf8').replace(/.+/, 'another digest'));
  expect(stamps.readTopics(init).isCurrent).toBe(false);
});

it.each([
  ['init', ['/init/seed.sh', '/init/parcels.txt']],
  ['kafka', []],
])("652c000's stamp of %s is valid, and today's has the same bytes", (name, readPaths) => {
  const directory = temporaryDirectory();
  cpSync(join(import.meta.dirname, '../../fixtures/compose/652c000'), directory, {
    recursive: true,
  });
  const project = readProject({ files: [], profiles: [], directory, environment: {} });
  const service = planServices(project, []).find((it) => it.name === name)!;
  const stamps = new SetUpStamps(join(directory, 'data'), project);
  expect(load(stamps, service)).toEqual({ isRepeated: true, warnings: [] });
  const stamp = join(directory, `data/${name}.set-up`);
  const released = readFileSync(stamp, 'utf8');
  stamps.add(service, readPaths, [PARCELS]);
  expect(readFileSync(stamp, 'utf8')).toBe(released);
});

/**
 * Runs each command that deletes or overwrites files, in a project with links and a user's files in each place that the
 * command touches. A new command of that kind needs a row here.
 */

import { once } from 'node:events';
import * as fs from 'node:fs';
import { basename, join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { create as createTar } from 'tar';
import { afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { deleteBeforeStart } from '../../../src/cli/start/fresh-data.ts';
import { FileOffsetStore } from '../../../src/connect/worker/offsets/file-offset-store.ts';
import { type StartBrokerOptions, startBroker } from '../../../src/index.ts';
import { installPackages } from '../../../src/install/install-packages.ts';
import type { PackageRegistry } from '../../../src/install/package-registry.ts';
import { installJars } from '../../../src/platform/java/jar-directory.ts';
import { openSecurity } from '../../../src/start/security/security.ts';
import { StateDirectory } from '../../../src/streams/runtime/state-directory.ts';
import { startTestBroker, startTestCluster } from '../../../src/testing/index.ts';
import { recordingPath, removeRecording } from '../../../src/testing/vitest/test-recording.ts';
import { freePort } from '../../support/free-port.js';
import { waitUntil } from '../../support/progress.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';
import { runCommand } from '../run-command.ts';
import { ForeignTree, moveAndLink, pathsBelow } from './foreign-tree.ts';

const DATA = 'odradek-data';
const STACKS = 'odradek-compose-data';
const STACK = `${STACKS}/shop`;
const SEGMENT = 'orders-0/00000000000000000000.log';
const METADATA = '__cluster_metadata-0';
const FRESH = 'start --port 0 --fresh --yes';
const FRESH_STACK = 'start --compose --fresh --yes';
const NOT_FOLLOWED = 'is a symbolic link';

const origin = process.cwd();
const template = temporaryDirectory();
let tree: ForeignTree;

beforeAll(async () => {
  buildProgram();
  await using broker = await startBroker({ port: 0, dataDir: template });
  for (const value of ['a', 'b'])
    await runCommand(['produce', 'orders', value, '-b', broker.bootstrapServers]);
});
beforeEach(() => {
  tree = new ForeignTree();
  process.chdir(tree.project);
});
afterEach(async () => {
  await killAll();
  process.chdir(origin);
  process.exitCode = 0;
  tree.remove();
});

/** Adds a stopped broker's directory, whose topic `orders` has the records a and b. */
function storedData(directory: string): void {
  fs.cpSync(template, directory, { recursive: true });
}

/** Also adds a user's files to each of its folders, and a link in place of each temporary file. */
function clutteredData(directory: string): void {
  storedData(directory);
  for (const path of [directory, ...pathsBelow(directory)]) {
    if (fs.statSync(path).isFile()) tree.linkFiles(`${path}.tmp`);
    else {
      tree.file(`${path}/notes.txt`);
      tree.linkFiles(`${path}/shortcut`);
      tree.keep(`${path}/shortcut`);
    }
  }
  for (const it of ['.gitignore', `${SEGMENT}.bak`, 'release-0/notes.txt', '2024-01/notes.log'])
    tree.file(`${directory}/${it}`);
  tree.file(`${directory}/photos/notes.txt`);
  tree.moveOutside(`${directory}/photos`);
  tree.keep(`${directory}/photos`);
}

/** Adds data in which each file is a link to the outside. */
function linkedData(directory: string): void {
  storedData(directory);
  for (const path of pathsBelow(directory)) if (fs.statSync(path).isFile()) tree.moveOutside(path);
}

/** Adds data, of which `linked` is a link to another project's. */
function dataBehindLink(directory: string, linked: string): void {
  storedData(directory);
  tree.moveOutside(linked);
  tree.keep(linked);
}

function damage(path: string): void {
  const content = fs.readFileSync(path);
  content[content.length - 2]! ^= 1;
  fs.writeFileSync(path, content);
}

async function composeFile(): Promise<void> {
  const port = await freePort();
  const kafka = { image: 'apache/kafka', ports: [`${port}:9092`] };
  const command = '/opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka:9092 --list';
  const services = {
    kafka,
    init: { image: 'apache/kafka', command, network_mode: 'service:kafka' },
  };
  tree.file('compose.yaml', JSON.stringify({ services }));
}

/** Runs a command in a process of its own, and stops a broker in the foreground once it is ready. */
async function odradek(line: string): Promise<{ code: unknown; output: string }> {
  const env = { ...process.env, TMPDIR: tree.top, TEMP: tree.top, ODRADEK_CACHE: tree.top };
  const program = new Odradek(line.split(' '), { cwd: tree.project, env });
  const closed = once(program.child, 'close');
  if (/^start (?!.*--detach)/.test(line))
    await program.serving().then(
      () => program.stop(),
      () => {},
    );
  const [code] = await closed;
  return { code, output: program.output };
}

async function succeeds(line: string, text = ''): Promise<void> {
  expect(await odradek(line)).toEqual({ code: 0, output: expect.stringContaining(text) });
}

async function fails(line: string, text: string): Promise<void> {
  expect(await odradek(line)).toEqual({ code: 1, output: expect.stringContaining(text) });
}

function refusesLink(line: string, link: string): Promise<void> {
  const message = `${join(tree.project, link)} ${NOT_FOLLOWED}`;
  return expect(runCommand(line.split(' '))).rejects.toThrow(message);
}

async function detach(): Promise<void> {
  const { code, output } = await odradek(`start --detach --port ${await freePort()}`);
  expect(code, output).toBe(0);
}

/** Stops the detached broker before the tree is removed, also after a failure. */
function thenStop(act: () => Promise<void>): () => Promise<void> {
  return () => act().finally(() => succeeds('stop'));
}

/** Starts a broker on the default directory, adds the record c, and expects all three. */
async function appendsToOrders(options: StartBrokerOptions = {}): Promise<void> {
  await using broker = await startBroker({ port: 0, memory: false, ...options });
  const servers = ['-b', broker.bootstrapServers];
  await runCommand(['produce', 'orders', 'c', ...servers]);
  const consume = ['consume', 'orders', '--from-beginning', '--exit', ...servers];
  expect(String((await runCommand(consume)).stdout)).toBe('a\nb\nc\n');
}

type Row = {
  readonly name: string;
  readonly arrange: () => unknown;
  /** Runs the command, and checks that it has done its work or has said why not. */
  readonly act: () => unknown;
};

const STARTUP: Row[] = [
  { name: 'start', arrange: () => clutteredData(DATA), act: appendsToOrders },
  { name: 'start, if each file is a link', arrange: () => linkedData(DATA), act: appendsToOrders },
  {
    name: 'start, if the files that are written in place are links to other content',
    arrange: () => {
      storedData(DATA);
      const names = ['committed-offset', 'flushed-offset'].map((it) => `${METADATA}/${it}`);
      names.push('.lock', '.pending-changes', SEGMENT.replace('.log', '.timeindex'));
      tree.linkFiles(...names.map((it) => `${DATA}/${it}`));
    },
    act: appendsToOrders,
  },
  {
    name: 'start, if the journal of pending changes names files behind a link',
    arrange: () => {
      clutteredData(DATA);
      const changes = [{ kind: 'remove', path: 'photos/notes.txt' }];
      fs.writeFileSync(`${DATA}/.pending-changes`, `${JSON.stringify(changes)}\n`);
    },
    act: appendsToOrders,
  },
  {
    name: 'start, if a rename is pending in a partition on another disk',
    arrange: () => {
      clutteredData(DATA);
      const changes = [{ kind: 'rename', path: 'orders-0/0.pending', name: basename(SEGMENT) }];
      fs.renameSync(`${DATA}/${SEGMENT}`, `${DATA}/orders-0/0.pending`);
      fs.writeFileSync(`${DATA}/.pending-changes`, `${JSON.stringify(changes)}\n`);
      moveAndLink(`${DATA}/orders-0`, join(tree.top, 'disk'));
    },
    act: appendsToOrders,
  },
  {
    name: 'start, if the lock file is a link without a target',
    arrange: () => tree.linkNothing(`${DATA}/.lock`),
    act: () => succeeds('start --port 0'),
  },
  {
    name: 'start, if the log directory, a partition and a segment were moved to other disks',
    arrange: () => {
      clutteredData(DATA);
      for (const [at, path] of [SEGMENT, 'orders-0', ''].entries())
        moveAndLink(join(DATA, path), join(tree.top, `disk${at}`, DATA, path));
    },
    act: async () => {
      const moved = join(tree.top, 'disk0', DATA, SEGMENT);
      const { size } = fs.statSync(moved);
      await appendsToOrders();
      expect(fs.statSync(moved).size).toBeGreaterThan(size);
    },
  },
  {
    name: 'start --tls, if the certificates are links',
    arrange: () => tree.linkFiles(`${DATA}/ca.pem`, `${DATA}/broker-key.pem`),
    act: async () => {
      const { tls } = await openSecurity({ tls: 'stored' });
      expect(fs.readFileSync(`${DATA}/ca.pem`, 'utf8')).toBe(tls!.ca);
    },
  },
  ...['ca.pem', 'broker-certificate.pem', 'broker-key.pem'].map((name) => ({
    name: `start --tls, beside a user's ${name}`,
    arrange: () => tree.file(name, rootCertificates[0]),
    act: () =>
      expect(openSecurity({ dataDir: '.', tls: 'stored' })).rejects.toThrow(
        `would overwrite ${join(tree.project, name)}`,
      ),
  })),
  {
    name: 'start --compose, if the directory of a broker is a link',
    arrange: async () => {
      await composeFile();
      tree.file(`${STACK}/kafka/notes.txt`);
      moveAndLink(`${STACK}/kafka`, join(tree.top, 'disk'));
    },
    act: async () => {
      await succeeds('start --compose');
      expect(fs.readdirSync(join(tree.top, 'disk'))).toContain('meta.properties');
    },
  },
  {
    name: 'start --compose',
    arrange: async () => {
      await composeFile();
      tree.linkFiles(`${STACKS}/.gitignore`, `${STACK}/init.set-up`, `${STACK}/init.set-up.tmp`);
    },
    act: async () => {
      await succeeds('start --compose');
      expect(fs.lstatSync(`${STACK}/init.set-up`).isFile()).toBe(true);
    },
  },
  ...[STACKS, STACK].map((linked) => ({
    name: `start --compose, if ${linked} is a link`,
    arrange: async () => {
      await composeFile();
      for (const it of ['.gitignore', 'shop/init.set-up', 'shop/init.set-up.tmp'])
        tree.file(`${STACKS}/${it}`);
      moveAndLink(linked, join(tree.top, 'disk'));
    },
    act: async () => {
      await succeeds('start --compose', `${basename(linked)} is a symbolic link`);
      await succeeds('start --compose', 'completed earlier');
      expect(fs.readdirSync(STACK).sort()).toEqual(['init.set-up', 'init.set-up.tmp', 'kafka']);
    },
  })),
];

const DELETION: Row[] = [
  ...['d'.repeat(32), '0'.repeat(32)].map((id) => ({
    name: `a first start, if the deleted partition ${id} is a link to another project's`,
    arrange: () => {
      const deleted = `${DATA}/orders-0.${id}-delete`;
      fs.cpSync(join(template, 'orders-0'), deleted, { recursive: true });
      tree.moveOutside(deleted);
    },
    act: async () => {
      const config = { 'log.segment.delete.delay.ms': '0' };
      await using _ = await startBroker({ port: 0, dataDir: DATA, config });
      const isDeleted = (name: string): boolean => name.endsWith('-delete');
      await waitUntil(() => !fs.readdirSync(DATA).some(isDeleted), 'the removal');
    },
  })),
  {
    name: 'topics delete',
    arrange: () => clutteredData(DATA),
    act: async () => {
      const broker = await startBroker({ port: 0, dataDir: DATA });
      const line = ['topics', 'delete', 'orders', '-b', broker.bootstrapServers];
      await runCommand(line).finally(() => broker.stop());
      // Startup removes a deleted topic's files without their delay.
      await (await startBroker({ port: 0, dataDir: DATA })).stop();
      tree.followToStray(`${DATA}/orders-0`);
    },
  },
  {
    name: 'start --fresh',
    arrange: () => clutteredData(DATA),
    act: async () => {
      await succeeds(`${FRESH} --topic orders`, "kept the files that are not a broker's");
      tree.followToStray(`${DATA}/orders-0`);
    },
  },
  {
    name: 'start --fresh, if each file is a link',
    arrange: () => linkedData(DATA),
    act: async () => {
      await succeeds(FRESH, 'deleted the data');
      expect(fs.readdirSync(DATA).filter((it) => it.startsWith('orders'))).toEqual([]);
    },
  },
  {
    name: 'start --fresh, if a partition is a link',
    arrange: () => {
      storedData(DATA);
      tree.moveOutside(`${DATA}/orders-0`);
    },
    act: () => succeeds(FRESH, `kept the records in ${fs.realpathSync(`${DATA}/orders-0`)}`),
  },
  {
    name: 'start --fresh, with a link that the user names',
    arrange: () => {
      clutteredData(DATA);
      moveAndLink(DATA, join(tree.top, 'disk'));
    },
    act: async () => {
      await succeeds(`${FRESH} --data-dir ${DATA}`, 'deleted the data');
      await succeeds(`${FRESH} --override log.dirs=${DATA}`, 'deleted the data');
      tree.followToStray(`${DATA}/orders-0`);
    },
  },
  ...[
    [FRESH, DATA, DATA],
    [FRESH, DATA, `${DATA}/${METADATA}`],
    [`${FRESH} --brokers 2`, `${DATA}/broker-1`, DATA],
    [`${FRESH} --brokers 2 --data-dir data`, 'data/broker-1', 'data/broker-1'],
    [FRESH_STACK, `${STACK}/kafka/broker-1`, STACKS],
    [FRESH_STACK, `${STACK}/kafka/broker-1`, `${STACK}/kafka`],
    [FRESH_STACK, `${STACK}/kafka/broker-1`, `${STACK}/kafka/broker-1`],
  ].map(([line = '', directory = '', linked = '']) => ({
    name: `${line}, if ${linked} is a link`,
    arrange: async () => {
      await composeFile();
      dataBehindLink(directory, linked);
      if (linked.endsWith(METADATA)) tree.keep(`${directory}/${SEGMENT}`);
    },
    act: () => refusesLink(line, linked),
  })),
  {
    name: 'start --compose --fresh',
    arrange: async () => {
      await composeFile();
      clutteredData(`${STACK}/kafka`);
      for (const it of [STACKS, STACK]) tree.file(`${it}/.gitignore`);
    },
    act: async () => {
      await succeeds(FRESH_STACK, 'deleted the data');
      tree.followToStray(`${STACK}/kafka/orders-0`);
    },
  },
  {
    name: 'restart, restart --fresh and stop',
    arrange: async () => {
      clutteredData(DATA);
      await detach();
      for (const name of fs.readdirSync(tree.top).filter((it) => it.startsWith('odradek-')))
        tree.file(join(tree.top, name, 'notes.txt'));
    },
    act: thenStop(async () => {
      await fails('restart --fresh', 'add --yes');
      await succeeds('restart');
      expect(fs.existsSync(`${DATA}/${SEGMENT}`)).toBe(true);
      await succeeds('restart --fresh --yes', 'deleted the data');
      tree.followToStray(`${DATA}/orders-0`);
    }),
  },
  {
    name: `restart --fresh, if ${DATA} is a link`,
    arrange: async () => {
      storedData(DATA);
      moveAndLink(DATA, join(tree.top, 'disk'));
      tree.keep(`${DATA}/${SEGMENT}`);
      await detach();
    },
    act: thenStop(() => fails('restart --fresh --yes', NOT_FOLLOWED)),
  },
  ...[
    [FRESH, DATA, DATA],
    [`${FRESH} --brokers 2`, `${DATA}/broker-1`, DATA],
    [FRESH_STACK, `${STACK}/kafka`, STACKS],
    [FRESH_STACK, `${STACK}/kafka`, STACK],
  ].map(([line = '', directory = '', linked = '']) => ({
    name: `${line}, with the option that it advises if ${linked} is a link`,
    arrange: async () => {
      await composeFile();
      storedData(directory);
      moveAndLink(linked, join(tree.top, 'disk'));
      tree.keep(linked);
    },
    act: async () => {
      const { output } = await odradek(line);
      expect(output).toContain('--data-dir');
      await succeeds(`${line} ${/--data-dir \S+/.exec(output)![0]}`, 'deleted the data');
      expect(fs.existsSync(`${directory}/${SEGMENT}`)).toBe(false);
    },
  })),
];

/** The input, whether it comes from a terminal, and the error. Without an error, the data is deleted. */
const ANSWERS: [string, boolean, string | null][] = [
  ...['', '\n', ' \n', 'n\n', 'no\n', 'yn\n', 'ny\n', 'ye\n', 'yes?\n', 'y n\n', '\ny\n'].map(
    (it): [string, boolean, string] => [it, true, 'nothing was deleted'],
  ),
  ['yes\n', false, 'add --yes'],
  ['', false, 'add --yes'],
  ['y\n', true, null],
  [' YES\r\n', true, null],
];

const CONFIRMATION: Row[] = ANSWERS.map(([input, isTTY, error]) => ({
  name: `--fresh, with ${JSON.stringify(input)} from a ${isTTY ? 'terminal' : 'pipe'}`,
  arrange: () => {
    clutteredData(DATA);
    if (error !== null) for (const path of pathsBelow(DATA)) tree.keep(path);
  },
  act: async () => {
    const asking = runCommand([], [Buffer.from(input)], () => {
      Object.assign(process.stdin, { isTTY });
      return deleteBeforeStart({ override: [], user: [], connectPlugin: [] }, async () => {});
    });
    if (error !== null) return expect(asking).rejects.toThrow(error);
    expect((await asking).stderr).toContain(`in ${join(tree.project, DATA)}? [y/N]`);
    tree.followToStray(`${DATA}/orders-0`);
  },
}));

const TOOLS: Row[] = [
  {
    name: 'format',
    arrange: () => {
      tree.file('node.properties', 'log.dirs=data');
      tree.file('data/notes.txt');
      tree.linkFiles('data/meta.properties.tmp', 'data/bootstrap.checkpoint.tmp');
      tree.linkFiles('data/bootstrap.checkpoint', 'data/.lock');
    },
    act: async () => {
      await succeeds(
        'format -t MkU3OEVBNTcwNTJENDM2Qg -c node.properties --no-initial-controllers',
      );
      expect(fs.readFileSync('data/meta.properties', 'utf8')).toContain('MkU3OEVBNTcwNTJENDM2Qg');
    },
  },
  {
    name: 'verify --repair --execute',
    arrange: () => {
      clutteredData(DATA);
      for (const it of [SEGMENT, `${METADATA}/00000000000000000000.log`]) {
        damage(`${DATA}/${it}`);
        tree.moveOutside(`${DATA}/${it}`);
        tree.linkFiles(...['.cleaned', '.damaged.tmp'].map((suffix) => `${DATA}/${it}${suffix}`));
      }
    },
    act: async () => {
      const { stdout } = await runCommand(['verify', '--repair', '--execute', '--json', DATA]);
      expect(JSON.parse(String(stdout))).toMatchObject([{ problems: [], dropped: [{}, {}] }]);
    },
  },
  {
    name: "verify --repair --execute, if a node's directory is a link",
    arrange: () => {
      dataBehindLink(`${DATA}/broker-1`, `${DATA}/broker-1`);
      damage(`${DATA}/broker-1/${SEGMENT}`);
    },
    act: () => refusesLink(`verify --repair --execute ${DATA}`, `${DATA}/broker-1`),
  },
  {
    name: 'snapshot',
    arrange: () => {
      tree.file('full/notes.txt');
      tree.linkFiles('linked/.gitignore', 'linked/meta.properties.tmp');
    },
    act: async () => {
      await using broker = await startTestBroker();
      const snapshot = await broker.snapshot();
      for (const it of ['full', 'linked'])
        await expect(snapshot.save(it)).rejects.toThrow('is not empty');
    },
  },
  {
    name: 'start --record, with the older part and the files of a cluster',
    arrange: () => {
      tree.file('run.notes');
      tree.linkFiles('run.before', 'run.1', 'run.1.1');
    },
    act: async () => {
      for (const _ of ['first', 'second'])
        await (await startBroker({ port: 0, record: 'run', recordMegabytes: 64 })).stop();
      await (await startTestCluster({ brokers: 1, record: 'run' })).stop();
      await succeeds('start --port 0 --memory --brokers 2 --record run');
      for (const it of ['run.before', 'run.1', 'run.1.1'])
        expect(fs.lstatSync(it).isFile(), it).toBe(true);
    },
  },
  {
    name: 'the recording of a Vitest test',
    arrange: () => {
      tree.file('recordings/notes.txt');
      tree.linkFiles('recordings/bills-1', 'recordings/bills-1.before');
    },
    act: async () => {
      const record = recordingPath('recordings', { id: '1', name: 'bills' });
      await (await startBroker({ port: 0, record })).stop();
      removeRecording(record);
      expect(fs.readdirSync('recordings')).toEqual(['notes.txt']);
    },
  },
  {
    name: 'run --audit --junit',
    arrange: () => {
      clutteredData(DATA);
      for (const path of pathsBelow(DATA)) tree.keep(path);
      tree.file('reports/notes.txt');
      tree.linkFiles('reports/junit.xml.tmp');
    },
    act: async () => {
      await odradek('run --audit --junit reports/junit.xml -- node --version');
      expect(fs.readFileSync('reports/junit.xml', 'utf8')).not.toContain('did not finish');
    },
  },
  {
    name: 'install, if the library in the cache is a link',
    arrange: () => {
      for (const it of ['cache/notes.txt', 'package/package.json']) tree.file(it);
      fs.cpSync('package', 'cache/library', { recursive: true });
      tree.moveOutside('cache/library');
    },
    act: async () => {
      const locked = { path: 'node_modules/a', name: 'a', version: '1.0.0', integrity: '' };
      const download = async () => createTar({ sync: true }, ['package']).read();
      await installPackages([locked], 'cache/library', { download } as unknown as PackageRegistry);
      expect(fs.existsSync('cache/library/node_modules/a/package.json')).toBe(true);
    },
  },
  {
    name: 'install --plugin-dir',
    arrange: () => tree.file('plugins/sink/driver.jar'),
    act: () =>
      expect(
        installJars({ title: 'sink', path: 'plugins/sink', dependencies: [] }, {}, {}),
      ).rejects.toThrow('which Odradek did not install'),
  },
  {
    name: "a standalone Connect worker's offsets",
    arrange: () => tree.linkFiles('connect.offsets.tmp'),
    act: async () => {
      await (await FileOffsetStore.open('connect.offsets')).close();
      expect(JSON.parse(fs.readFileSync('connect.offsets', 'utf8'))).toEqual([]);
    },
  },
  {
    name: "a Streams application's state directory",
    arrange: () => {
      tree.file('tasks/release/notes.txt');
      tree.linkFiles('tasks/0_0/manifest.new', 'tasks/0_0/1.run');
    },
    act: () => {
      const state = new StateDirectory('.');
      onTestFinished(() => state.close());
      state.open('0_0').create(1).append(Buffer.from('rows'));
      state.open('0_0').writeManifest('1');
      for (const id of state.taskIds()) state.delete(id);
      expect(fs.readdirSync('tasks')).toEqual(['release']);
    },
  },
];

it.each([...STARTUP, ...DELETION, ...CONFIRMATION, ...TOOLS].map((it) => [it.name, it] as const))(
  "a user's files and the targets of links stay intact: %s",
  async (_, { arrange, act }) => {
    await arrange();
    const before = tree.contents();
    try {
      await act();
    } finally {
      expect(tree.contents()).toEqual(before);
    }
  },
  180_000,
);

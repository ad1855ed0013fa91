/** Connect's child process: what a connector does to it does not reach the broker or the other connectors. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { restClient } from '../../connect/worker/herder/test-worker.ts';
import { accepts } from '../../support/accepts.js';
import { expectToReach, waitUntil } from '../../support/progress.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, IN_512_MEGABYTES, killAll, Odradek } from '../program-process.ts';

/** A source that misbehaves while the file `armed` exists. Its task listens on a port, which shows that it is alive. */
const PLUGIN = `
import { existsSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { getHeapStatistics } from 'node:v8';
const kept = [];
const FAULTS = {
  kill: () => process.kill(process.pid, 'SIGKILL'),
  abort: () => process.kill(process.pid, process.platform === 'win32' ? 'SIGKILL' : 'SIGABRT'),
  hoard: () => { while (getHeapStatistics().used_heap_size < 100e6) kept.push(new Array(10_000).fill(0.5)); },
  work: () => kept.length > 0 && Array.from({ length: 1000 }, () => new Array(10_000).fill(0.5)),
  hoardBuffers: () => { while (process.memoryUsage.rss() < 300 * 2 ** 20) kept.push(Buffer.alloc(2 ** 23, 1)); },
  workOnBuffers: () => { if (kept.length > 0) for (const buffer = Buffer.alloc(2 ** 26, 1); ; ) buffer[0]++; },
  throw: () => setTimeout(() => { throw new Error('from a timer'); }),
  reject: () => void Promise.reject(new Error('unhandled')),
  leak: () => { for (;;) kept.push(new Array(10_000).fill(kept.length)); },
  // V8 grants the first such array beyond the limit, and fails at the next collection, which another connector could cause.
  allocate: () => { for (;;) kept.push(new Array(30_000_000).fill({})); },
  buffers: () => { for (let count = 0; count < 64; count++) kept.push(Buffer.alloc(2 ** 23, 1)); for (;;); },
  spin: () => { writeFileSync('spinning', ''); for (;;); },
};
export default ({ defineSource, defineConfig, setting }) => defineSource({
  className: 'Faulty',
  config: defineConfig({ fault: setting.string() }),
  async create({ fault }) {
    const server = createServer().listen(0, '127.0.0.1', () => writeFileSync('port', String(server.address().port)));
    return { poll: async () => (existsSync('armed') && FAULTS[fault](), []), close: async () => void server.close() };
  },
});`;
const SOURCE = { 'connector.class': 'FileStreamSource', file: 'in.txt', topic: 'lines' };
const SINK = { 'connector.class': 'FileStreamSink', file: 'out.txt', topics: 'lines' };

const SKIP_TIME = JSON.stringify(join(import.meta.dirname, '../../fixtures/connect/skip-time.cjs'));
const SKIPPING_TIME = {
  ...IN_512_MEGABYTES,
  NODE_OPTIONS: `${IN_512_MEGABYTES['NODE_OPTIONS']} --require ${SKIP_TIME}`,
};

let cwd: string;
beforeAll(buildProgram);
beforeEach(() => {
  cwd = temporaryDirectory();
});
afterEach(killAll);

const write = (name: string, text: string = '') => writeFileSync(join(cwd, name), text);
const read = (name: string) =>
  existsSync(join(cwd, name)) ? readFileSync(join(cwd, name), 'utf8') : '';

async function start(workerSetting = 'offset.storage.partitions=1', env = IN_512_MEGABYTES) {
  write('faulty.mjs', PLUGIN);
  write('worker.properties', `value.converter=StringConverter\n${workerSetting}`);
  const connect = '--connect-port 0 --connect-plugin faulty.mjs --connect-worker worker.properties';
  const line = `start --memory -p 0 --override odradek.service.heap.megabytes=128 ${connect}`;
  const program = new Odradek(line.split(' '), { cwd, env });
  await program.serving();
  const announced = /Connect on http:\/\/(\S+)/;
  const [, address] = await waitUntil(() => announced.exec(program.output));
  const api = restClient(address!);
  const put = async (name: string, config: object) =>
    expect((await api.send('PUT', `/connectors/${name}/config`, config)).status).toBe(201);
  return { program, api, put };
}

const STANDALONE = 'offset.storage.file.filename=offsets.json';
const CRASHES = [
  ['abort', process.platform === 'win32' ? /exit code 1$/ : /SIGABRT/, STANDALONE],
  ['throw', /from a timer/, undefined],
  ['reject', /unhandled/, STANDALONE],
  ['leak', /out of memory/, STANDALONE],
  ['allocate', /out of memory/, undefined],
  ['buffers', /more than the 341 MB/, STANDALONE],
] as const;

it.each(CRASHES)(
  'a connector that keeps crashing Connect (%s) is FAILED until it is restarted, and the others continue',
  async (fault, cause, workerSetting) => {
    const { program, api, put } = await start(workerSetting);
    await put('source', SOURCE);
    await put('sink', SINK);
    await put('faulty', { 'connector.class': 'Faulty', fault });
    await api.waitForStates('faulty', 'RUNNING', 'RUNNING');
    write('armed');
    await api.waitForStates('faulty', 'FAILED', 'FAILED');
    const { tasks } = await api.get('/connectors/faulty/status');
    expect(tasks[0].trace.split('\n')[0]).toMatch(cause);
    expect(program.output.match(/the connector \S+ keeps crashing/g)).toEqual([
      'the connector faulty keeps crashing',
    ]);
    write('in.txt', 'a\n');
    await expectToReach(() => read('out.txt'), 'a\n');
    rmSync(join(cwd, 'armed'));
    await api.send('POST', '/connectors/faulty/restart?includeTasks=true&onlyFailed=true');
    await api.waitForStates('faulty', 'RUNNING', 'RUNNING');
    expect(await program.stop()).toBe(0);
  },
);

const UNPROVEN: [string, string, string | null, RegExp][] = [
  ['another has filled the heap', 'work', 'hoard', /out of memory \(/],
  ['another has filled the container', 'workOnBuffers', 'hoardBuffers', /out of memory: /],
];
// Windows reports a killed process like one that has exited.
if (process.platform !== 'win32') UNPROVEN.push(['the process is killed', 'kill', null, /SIGKILL/]);

it.each(UNPROVEN)('does not blame the running connector if %s', async (_, fault, leak, cause) => {
  const { program, api, put } = await start(STANDALONE);
  await put('running', { 'connector.class': 'Faulty', fault });
  if (leak !== null) await put('leaking', { 'connector.class': 'Faulty', fault: leak });
  write('armed');
  const crashes = () => program.output.match(/the connect service failed.*/g) ?? [];
  await waitUntil(() => crashes().length >= 3);
  rmSync(join(cwd, 'armed'));
  expect(crashes()[2]).toMatch(cause);
  await waitUntil(async () => (await api.send('GET', '/connectors')).status === 200);
  expect(program.output).not.toContain('keeps crashing');
  await api.waitForStates('running', 'RUNNING', 'RUNNING');
});

it('ends when the broker is killed, even while a plug-in blocks its event loop', async () => {
  const { program, put } = await start(STANDALONE);
  await put('faulty', { 'connector.class': 'Faulty', fault: 'spin' });
  await waitUntil(() => read('port'));
  write('armed');
  await waitUntil(() => existsSync(join(cwd, 'spinning')));
  const isAlive = () => accepts(`127.0.0.1:${read('port')}`);
  expect(await isAlive()).toBe(true);
  await program.stop('SIGKILL');
  await waitUntil(async () => !(await isAlive()));
});

it('is restarted after a plug-in has blocked its event loop for a minute', async () => {
  const { program, api, put } = await start(undefined, SKIPPING_TIME);
  await put('faulty', { 'connector.class': 'Faulty', fault: 'spin' });
  write('armed');
  await waitUntil(() => existsSync(join(cwd, 'spinning')));
  rmSync(join(cwd, 'armed'));
  // The supervisor counts the minute from its first ping, which it sends within five seconds.
  write('skip-ms', '65000');
  await waitUntil(() => program.output.includes('its event loop was blocked for 60 s'));
  await api.waitForStates('faulty', 'RUNNING', 'RUNNING');
});

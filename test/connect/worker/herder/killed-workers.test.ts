/** Worker processes that are killed and frozen while their exactly-once source tasks write. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { startTestBroker } from '../../../../src/testing/index.ts';
import { buildProgram, killAll, Odradek } from '../../../cli/program-process.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.js';
import { type Json, POLL_OPTIONS, type RestClient, restClient } from './test-worker.ts';

const COUNTERS = 6;

/** Divides the counters among its tasks, so that a change of `tasks.max` gives a counter to another transactional id. */
const PLUGIN = `
import { defineConfig, setting } from '${pathToFileURL('dist/bundle/connect.js')}';
const text = (value) => ({ schema: null, value });
export default [{
  kind: 'source',
  className: 'test.CounterConnector',
  version: '1',
  config: defineConfig({ first: setting.int({ default: 0 }), step: setting.int({ default: 1 }) }),
  exactlyOnce: () => true,
  taskConfigs: async (_config, step) => Array.from({ length: step }, (_, first) => ({ first, step })),
  async create({ first, step }, context) {
    context.log.warn('running in process ' + process.pid);
    const counts = new Map();
    for (let counter = first; counter < ${COUNTERS}; counter += step) {
      counts.set(counter, (await context.offset({ counter }))?.count ?? 0);
    }
    return {
      async poll() {
        await new Promise((resolve) => setTimeout(resolve, 200));
        return [...counts].map(([counter, last]) => {
          counts.set(counter, last + 1);
          const position = { partition: { counter }, offset: { count: last + 1 } };
          const data = { key: text(null), value: text(counter + ':' + (last + 1)), headers: [] };
          return { topic: 'counts', partition: null, timestamp: null, ...data, position };
        });
      },
      async close() {},
    };
  },
}];
`;

type Worker = RestClient & { readonly program: Odradek; workerPid(): number };

beforeAll(buildProgram);

it('loses and repeats no record when the leader is killed, and a frozen worker resumes as a zombie', async () => {
  const directory = temporaryDirectory();
  const config = {
    'group.min.session.timeout.ms': '1000',
    'transaction.state.log.num.partitions': '1',
  };
  const kafka = await startTestBroker({
    topics: { counts: {} },
    config,
    timeoutMs: POLL_OPTIONS.timeout,
  });
  onTestFinished(async () => {
    await killAll();
    await kafka.stop();
  });
  const startWorker = workerStarter(directory, kafka.bootstrapServers);
  const readCounts = async () => {
    const values = (await kafka.records('counts')).map(({ value }) =>
      String(value).split(':').map(Number),
    );
    return Array.from({ length: COUNTERS }, (_, counter) =>
      values.filter(([of]) => of === counter).map(([, count]) => count),
    );
  };
  /** Waits until the workers run these numbers of tasks, and every counter has advanced. */
  const untilWorking = async (workers: Worker[], loads: number[]) => {
    await expect.poll(() => loadsOf(workers), POLL_OPTIONS).toEqual(loads);
    const before = await readCounts();
    await expect
      .poll(
        async () => (await readCounts()).every(({ length }, at) => length > before[at]!.length),
        POLL_OPTIONS,
      )
      .toBe(true);
  };

  const leader = await startWorker();
  const [second, third] = await Promise.all([startWorker(), startWorker()]);
  const connector = {
    'connector.class': 'Counter',
    'tasks.max': 6,
    'value.converter': 'StringConverter',
  };
  expect((await third.send('PUT', '/connectors/c/config', connector)).status).toBe(201);
  await untilWorking([leader, second, third], [2, 2, 2]);

  await leader.program.stop('SIGKILL');
  await untilWorking([second, third], [3, 3]);

  // Windows cannot freeze a process.
  if (process.platform === 'win32') third.program.signal('SIGKILL');
  else process.kill(third.workerPid(), 'SIGSTOP');
  await untilWorking([second], [6]);
  expect((await second.send('PATCH', '/connectors/c/config', { 'tasks.max': 2 })).status).toBe(200);
  await untilWorking([second], [2]);
  if (process.platform !== 'win32') process.kill(third.workerPid(), 'SIGCONT');
  await untilWorking([second, process.platform === 'win32' ? await startWorker() : third], [1, 1]);

  for (const counts of await readCounts())
    expect(counts).toEqual(counts.map((_, index) => index + 1));
});

function workerStarter(directory: string, bootstrapServers: string): () => Promise<Worker> {
  const [plugin, properties] = [
    join(directory, 'counter.mjs'),
    join(directory, 'worker.properties'),
  ];
  writeFileSync(plugin, PLUGIN);
  const settings = [
    'group.id=g',
    'session.timeout.ms=3000',
    'heartbeat.interval.ms=200',
    'exactly.once.source.support=enabled',
  ];
  writeFileSync(
    properties,
    [`bootstrap.servers=${bootstrapServers}`, 'offset.storage.partitions=1', ...settings].join(
      '\n',
    ),
  );
  return async () => {
    const program = new Odradek([
      'connect',
      '--worker',
      properties,
      '--plugin',
      plugin,
      '--port',
      '0',
    ]);
    const announced = /Connect on http:\/\/(\S+),/;
    await vi.waitFor(() => expect(program.output).toMatch(announced), POLL_OPTIONS);
    const workerPid = () => Number(/running in process (\d+)/.exec(program.output)![1]);
    return { ...restClient(announced.exec(program.output)![1]!), program, workerPid };
  };
}

async function loadsOf(workers: Worker[]): Promise<number[]> {
  const { tasks } = await workers[0]!.get('/connectors/c/status');
  // On an overloaded machine a live worker can lose its session and fence its successor. As in Java, that task fails.
  if (tasks.some((task: Json) => task.state === 'FAILED' && /fenced/i.test(task.trace))) {
    await workers[0]!.send('POST', '/connectors/c/restart?includeTasks=true&onlyFailed=true');
  }
  return workers.map(
    ({ id }) =>
      tasks.filter((task: Json) => task.state === 'RUNNING' && task.worker_id === id).length,
  );
}

/** Several workers in one group, and what a single worker does beyond the recorded steps of the Java worker. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { Admin } from '../../../../src/client/admin/admin.ts';
import { Client } from '../../../../src/client/client.ts';
import { GroupSession } from '../../../../src/client/group/group-session.ts';
import { defineConfig, setting } from '../../../../src/connect/data/config.ts';
import type { SourceContext, SourcePlugin } from '../../../../src/connect/data/plugin.ts';
import { startTestBroker, type TestBroker } from '../../../../src/testing/index.ts';
import { expectToReach } from '../../../support/progress.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.js';
import { listSource, valuesIn } from '../tasks/task-fixture.ts';
import {
  type Json,
  POLL_OPTIONS,
  startWorker,
  type TestWorker,
  type TestWorkerOptions,
} from './test-worker.ts';

/** A source without records, whose tasks the test observes. `tables` stands for the external system. */
class Probe {
  readonly running: Map<string, SourceContext> = new Map();
  readonly starts: string[] = [];
  readonly passwords: (string | null)[] = [];
  tables: number | Error | null = null;
  readonly plugin: SourcePlugin<Json> = {
    kind: 'source',
    className: 'test.ProbeConnector',
    version: '1.2',
    config: defineConfig({
      password: setting.password({ default: null }),
      port: setting.int({ default: 0 }),
    }),
    taskConfigs: async ({ password }, maxTasks) => {
      if (this.tables instanceof Error) throw this.tables;
      return Array.from({ length: this.tables ?? maxTasks }, (_, table) => ({ table, password }));
    },
    create: async ({ password }, context) => {
      const id = `${context.connector}-${context.taskId}`;
      if (this.running.has(id)) throw new Error(`${id} runs twice`);
      this.running.set(id, context);
      this.starts.push(id);
      this.passwords.push(password);
      return { poll: async () => [], close: async () => void this.running.delete(id) };
    },
  };
}

let kafka: TestBroker;
let probe: Probe;
let workers: TestWorker[];

beforeEach(async () => {
  kafka = await startTestBroker({
    timeoutMs: POLL_OPTIONS.timeout,
    config: { 'group.min.session.timeout.ms': '1000' },
  });
  probe = new Probe();
  workers = [];
  return async () => {
    await Promise.all(workers.map((worker) => worker.close()));
    await kafka.stop();
  };
});

async function addWorker(options: TestWorkerOptions = {}): Promise<TestWorker> {
  const worker = await startWorker(kafka.bootstrapServers, { plugins: [probe.plugin], ...options });
  workers.push(worker);
  return worker;
}

async function removeWorker(worker: TestWorker): Promise<void> {
  workers.splice(workers.indexOf(worker), 1);
  await worker.close();
}

const probeConfig = (tasks: number, more = {}) => ({
  'connector.class': 'Probe',
  'tasks.max': `${tasks}`,
  ...more,
});
const running = (count: number) => Array<string>(count).fill('RUNNING');

/** Waits until the workers run these numbers of tasks, in any order, and returns the worker of each task. */
async function untilLoads(worker: TestWorker, ...loads: number[]): Promise<string[]> {
  let owners: string[] = [];
  const read = async () => {
    const { tasks } = await worker.get('/connectors/p/status');
    owners = tasks.map((task: Json) => (task.state === 'RUNNING' ? task.worker_id : null));
    return workers.map(({ id }) => owners.filter((owner) => owner === id).length).sort();
  };
  await expect.poll(read, POLL_OPTIONS).toEqual(loads);
  return owners;
}

describe('a group of workers', () => {
  it('distributes tasks across workers, and moves only those that must move', async () => {
    const first = await addWorker();
    await first.send('PUT', '/connectors/p/config', probeConfig(6));
    await untilLoads(first, 6);
    const second = await addWorker();
    await untilLoads(second, 3, 3);
    expect(probe.starts).toHaveLength(9);
    const third = await addWorker();
    await untilLoads(third, 2, 2, 2);
    expect(probe.starts).toHaveLength(11);
    await removeWorker(first);
    await untilLoads(second, 3, 3);
    expect(probe.starts).toHaveLength(13);
    await third.send('PUT', '/connectors/p/pause');
    await second.waitForStates('p', ...Array(7).fill('PAUSED'));
  });

  it('forwards changes to the leader, and the restart of a task to its worker', async () => {
    const leader = await addWorker();
    const follower = await addWorker();
    const created = await follower.send('POST', '/connectors', {
      name: 'p',
      config: probeConfig(2),
    });
    expect([created.status, created.headers.location]).toEqual([
      201,
      `${follower.url}/connectors/p`,
    ]);
    expect(await follower.get('/connectors')).toEqual(['p']);
    expect(
      (await follower.send('POST', '/connectors', { name: 'p', config: probeConfig(2) })).json,
    ).toEqual({
      error_code: 409,
      message: 'Connector p already exists',
    });
    expect((await follower.send('PUT', '/connectors/p/pause?forward=false')).status).toBe(409);
    const task = (await untilLoads(leader, 1, 1)).indexOf(follower.id);
    expect((await leader.send('POST', `/connectors/p/tasks/${task}/restart`)).status).toBe(204);
    await expectToReach(() => probe.starts.slice(2), [`p-${task}`]);

    // The offsets change only after the tasks have stopped on every worker. Large integers keep their digits.
    await follower.send('PUT', '/connectors/p/stop');
    const offsets = '{"offsets":[{"partition":{"table":1},"offset":{"lsn":9007199254740993}}]}';
    expect((await follower.send('PATCH', '/connectors/p/offsets', offsets)).status).toBe(200);
    expect(probe.running.size).toBe(0);
    expect((await follower.send('GET', '/connectors/p/offsets')).text).toBe(offsets);
  });

  it('holds a request while its leader is replaced', async () => {
    const leader = await addWorker();
    const follower = await addWorker();
    await removeWorker(leader);
    expect((await follower.send('PUT', '/connectors/p/config', probeConfig(1))).status).toBe(201);
  });

  it('recomputes task configs when a task on any worker requests reconfiguration', async () => {
    probe.tables = 2;
    const leader = await addWorker();
    const follower = await addWorker();
    await leader.send('PUT', '/connectors/p/config', probeConfig(4));
    const task = (await untilLoads(leader, 1, 1)).indexOf(follower.id);
    probe.tables = 4;
    probe.running.get(`p-${task}`)!.reconfigure();
    await untilLoads(leader, 2, 2);
  });

  it('keeps writing configs after a former leader has fenced its producer', async () => {
    const worker = await addWorker({ mode: { exactlyOnce: 'preparing' } });
    await worker.send('PUT', '/connectors/p/config', probeConfig(1));
    await worker.waitForStates('p', ...running(2));
    const client = new Client({ bootstrapServers: kafka.bootstrapServers });
    onTestFinished(() => client.close());
    await new Admin(client).transactions.fence('connect-cluster-connect-cluster');
    expect((await worker.send('PUT', '/connectors/p/pause')).status).toBe(202);
    await worker.waitForStates('p', 'PAUSED', 'PAUSED');
  });

  it('restarts an exactly-once task that a zombie has fenced, but not a second time', async () => {
    const source = listSource(['a']);
    const worker = await addWorker({ plugins: [source.plugin], mode: { exactlyOnce: 'enabled' } });
    await worker.send('PUT', '/connectors/p/config', {
      'connector.class': 'ListSource',
      'value.converter': 'StringConverter',
    });
    const client = new Client(kafka);
    onTestFinished(() => client.close());
    const fenceAndAdd = async (value: string) => {
      await expectToReach(() => source.committed.at(-1), source.items.length);
      await new Admin(client).transactions.fence('connect-cluster-p-0');
      source.items.push(value);
    };
    await fenceAndAdd('b');
    await fenceAndAdd('c');
    await worker.waitForStates('p', 'RUNNING', 'FAILED');
    expect([await valuesIn(kafka, 'out', 2), source.closed]).toEqual([['a', 'b'], 2]);
  });

  it('stops its tasks when it cannot reach the cluster, and starts them again', async () => {
    const worker = await addWorker({ mode: { sessionTimeoutMs: 1000 } });
    await worker.send('PUT', '/connectors/p/config', probeConfig(1));
    await worker.waitForStates('p', ...running(2));
    const outage = kafka.faults.add({ api: 'Heartbeat', error: 'COORDINATOR_NOT_AVAILABLE' });
    const refusal = kafka.faults.add({ api: 'JoinGroup', error: 'COORDINATOR_NOT_AVAILABLE' });
    await expect.poll(() => probe.running.size, POLL_OPTIONS).toBe(0);
    await expect
      .poll(async () => (await worker.send('GET', '/health')).status, POLL_OPTIONS)
      .toBe(500);
    for (const fault of [outage, refusal]) fault.remove();
    await expect.poll(() => probe.running.size, POLL_OPTIONS).toBe(1);
    await worker.waitForStates('p', ...running(2));
  });

  it('refuses to join a group of Java workers', async () => {
    const client = new Client({ bootstrapServers: kafka.bootstrapServers });
    onTestFinished(() => client.close());
    const protocol = {
      type: 'connect',
      name: 'sessioned',
      metadata: () => Buffer.alloc(0),
      assign: async () => [],
    };
    const java = new GroupSession(client, {
      groupId: 'connect-cluster',
      protocol,
      sessionTimeoutMs: 600_000,
    });
    await java.join();
    await expect(addWorker()).rejects.toThrow(
      /^cannot join the group connect-cluster: .* Java workers/,
    );
    await java.leave('done');
    await addWorker();
  });

  it('reloads its connectors when the cluster is restored from a snapshot', async () => {
    const worker = await addWorker();
    await worker.send('PUT', '/connectors/p/config', probeConfig(1));
    await worker.waitForStates('p', ...running(2));
    const snapshot = await kafka.snapshot();
    await worker.send('PUT', '/connectors/later/config', probeConfig(1));
    await worker.waitForStates('later', ...running(2));
    await kafka.restore(snapshot);
    await expect.poll(() => worker.get('/connectors'), POLL_OPTIONS).toEqual(['p']);
    await worker.waitForStates('p', ...running(2));
    // The snapshot contains the status RUNNING, so that status does not show that the task has restarted.
    await expect.poll(() => [...probe.running.keys()], POLL_OPTIONS).toEqual(['p-0']);
  });
});

describe('a worker', () => {
  it('reports a connector that cannot compute its tasks, and retries', async () => {
    const worker = await addWorker();
    probe.tables = new Error('the database is down');
    await worker.send('PUT', '/connectors/p/config', probeConfig(2));
    await worker.waitForStates('p', 'FAILED');
    expect((await worker.get('/connectors/p/status')).connector.trace).toContain(
      'the database is down',
    );
    probe.tables = 3;
    const trace = async () => (await worker.get('/connectors/p/status')).connector.trace;
    await expect.poll(trace, POLL_OPTIONS).toContain('more than its tasks.max of 2');
    probe.tables = 2;
    await worker.waitForStates('p', ...running(3));
  });

  it('keeps a connector whose plug-in it does not have, and skips malformed records', async () => {
    await removeWorker(await addWorker());
    const properties = { name: 'java', 'connector.class': 'com.example.JavaConnector' };
    const records = [
      { key: 'connector-java', value: { properties } },
      { key: 'task-java-0', value: { properties } },
      { key: 'commit-java', value: { tasks: 1 } },
      { key: 'commit-java', value: { tasks: -1 } },
      { key: 'connector-java', value: '{' },
    ];
    await kafka.produce('connect-configs', records);
    const worker = await addWorker();
    await worker.waitForStates('java', 'FAILED', 'FAILED');
    const { type, connector } = await worker.get('/connectors/java/status');
    expect([type, connector.trace]).toEqual([
      'unknown',
      expect.stringContaining('odradek install GROUP:ARTIFACT:VERSION'),
    ]);
    expect(worker.log.filter((line) => line.includes('malformed config record'))).toHaveLength(2);
    expect(await kafka.records('connect-configs')).toHaveLength(records.length);
  });

  it('rejects a config topic with several partitions', async () => {
    const client = new Client({ bootstrapServers: kafka.bootstrapServers });
    onTestFinished(() => client.close());
    const topic = { name: 'connect-configs', partitions: 2, replicationFactor: 1 };
    await new Admin(client).topics.createOne({
      ...topic,
      configs: [['cleanup.policy', 'compact']],
    });
    await expect(addWorker()).rejects.toThrow('connect-configs has 2 partitions');
  });

  it('exposes config provider values only to tasks', async () => {
    const file = join(temporaryDirectory(), 'secrets.properties');
    writeFileSync(file, 'password=hunter2\n');
    const variable = (key: string) => `\${file:${file}:${key}}`;
    const configProviders = new Map([
      ['config.providers', 'file'],
      ['config.providers.file.class', 'org.apache.kafka.common.config.provider.FileConfigProvider'],
    ]);
    const worker = await addWorker({ settings: { configProviders } });
    await worker.send(
      'PUT',
      '/connectors/p/config',
      probeConfig(1, { password: variable('password') }),
    );
    await worker.waitForStates('p', ...running(2));
    expect(probe.passwords).toEqual(['hunter2']);
    const invalid = probeConfig(1, { name: variable('password'), port: variable('password') });
    const validated = await worker.send('PUT', '/connector-plugins/Probe/config/validate', invalid);
    expect(validated.json.error_count).toBe(1);
    const stored = (await kafka.records('connect-configs')).map(({ value }) => value);
    expect(
      JSON.stringify([validated.text, stored, await worker.get('/connectors/p/tasks')]),
    ).not.toContain('hunter2');
    const missing = await worker.send('PATCH', '/connectors/p/config', {
      password: variable('other'),
    });
    expect(missing.json.message).toContain(`no value was found for ${variable('other')}`);
  });

  it('runs the connectors of its files in standalone mode, without a group or internal topics', async () => {
    const mode = {
      kind: 'standalone',
      offsetFile: join(temporaryDirectory(), 'offsets.json'),
    } as const;
    const connectors = [new Map(Object.entries(probeConfig(2, { name: 'p' })))];
    const worker = await addWorker({ settings: { mode }, connectors });
    await worker.waitForStates('p', ...running(3));
    await worker.send('PATCH', '/connectors/p/config', { 'tasks.max': 1 });
    await worker.waitForStates('p', ...running(2));
    await worker.send('PUT', '/connectors/p/stop');
    await worker.waitForStates('p', 'STOPPED');
    expect(probe.running.size).toBe(0);
    await removeWorker(worker);
    expect(await kafka.records('connect-configs')).toEqual([]);
    connectors[0]!.set('port', 'x');
    await expect(addWorker({ settings: { mode }, connectors })).rejects.toThrow(
      /^connector p: .*\nInvalid value x/,
    );
  });

  it('accepts a version range that includes the plug-in', async () => {
    const worker = await addWorker();
    const errorCounts: Record<string, number> = {
      '1.2': 0,
      '[1,2)': 0,
      '(,1.1],[1.2.0,)': 0,
      '(1.2,2)': 2,
      '1.20': 2,
      '[1,': 2,
    };
    for (const [range, count] of Object.entries(errorCounts)) {
      const config = probeConfig(1, { name: 'p', 'connector.plugin.version': range });
      const { json } = await worker.send('PUT', '/connector-plugins/Probe/config/validate', config);
      expect(json.error_count, range).toBe(count);
    }
  });

  it("logs a task's lines at the level that the API has set", async () => {
    const worker = await addWorker();
    await worker.send('PUT', '/connectors/p/config', probeConfig(1));
    await worker.waitForStates('p', ...running(2));
    const { log } = probe.running.get('p-0')!;
    log.debug('hidden');
    expect((await worker.send('PUT', '/admin/loggers/test', { level: 'DEBUG' })).json).toEqual([
      'test',
      'test.ProbeConnector',
    ]);
    log.debug('shown');
    expect(worker.log).toEqual(['[debug] [p|task-0] shown']);
  });

  it('rejects requests from web pages', async () => {
    const worker = await addWorker();
    const rebound = { host: 'rebound.example.com', 'accept-language': 'en' };
    expect((await worker.send('GET', '/connectors', undefined, rebound)).status).toBe(403);
    const foreign = { origin: 'https://example.com' };
    expect((await worker.send('POST', '/connectors/p/restart', undefined, foreign)).status).toBe(
      403,
    );
    const own = { origin: worker.url };
    expect((await worker.send('POST', '/connectors/p/restart', undefined, own)).status).toBe(404);
  });
});

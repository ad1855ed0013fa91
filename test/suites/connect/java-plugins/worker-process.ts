/** Runs Odradek's distributed worker or Apache Kafka's as a process, from the same properties file. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, onTestFailed, onTestFinished } from 'vitest';
import { describeProcess } from '../../../../src/platform/process/process-table.ts';
import { type RestClient, restClient } from '../../../connect/worker/herder/test-worker.ts';
import { descendantsOf } from '../../../support/descendants.js';
import { freePort } from '../../../support/free-port.js';
import { kafkaJava } from '../../../support/kafka/java.js';
import { CONNECT_KAFKA } from '../../../support/kafka-releases.js';
import { writeProperties } from '../../../support/properties.js';
import { ServerProcess } from '../servers/server-process.ts';
import { CACHE, ODRADEK, QUICK_JVM } from './install.ts';

export type Kind = 'odradek' | 'kafka';

export type WorkerProcess = RestClient & {
  readonly directory: string;
  /** Shuts down the worker that runs, if any, and starts another on the same internal topics. */
  start(kind: Kind): Promise<void>;
  stop(): Promise<void>;
  /** Creates connectors with one task each, and waits until they run. */
  create(connectors: Record<string, object>): Promise<void>;
  /** Waits until the task of each connector reports that its JVM was killed, and restarts the connectors. */
  restartFailed(names: string[]): Promise<void>;
  /** Returns the process ids of Odradek's JVM and of the worker that started it. */
  processIds(): Promise<{ jvm: number; worker: number }>;
};

const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter';

/** The worker ends with the test. */
export async function startWorkerProcess(first: Kind, settings: object): Promise<WorkerProcess> {
  const server = new ServerProcess('connect-worker');
  onTestFinished(() => server.close());
  onTestFailed(() => console.log(server.output));
  const rest = restClient(`127.0.0.1:${await freePort()}`);
  const file = join(server.directory, 'worker.properties');
  writeProperties(file, propertiesWith({ listeners: rest.url, ...settings }));
  const start = async (kind: Kind) => {
    await server.stop();
    const [command, args] =
      kind === 'kafka'
        ? kafkaJava(CONNECT_KAFKA, QUICK_JVM)('org.apache.kafka.connect.cli.ConnectDistributed')
        : [process.execPath, [ODRADEK, 'connect-distributed']];
    const probe = async () => expect((await rest.send('GET', '/health')).status).toBe(200);
    await server.start({
      command,
      args: [...args, file],
      env: CACHE,
      probe,
      stopSignal: 'SIGTERM',
    });
  };
  const create = async (connectors: Record<string, object>) => {
    for (const [name, config] of Object.entries(connectors)) {
      // Kafka's worker refuses requests during a rebalance.
      const put = async () => (await rest.send('PUT', `/connectors/${name}/config`, config)).json;
      await expect.poll(put).toEqual(expect.objectContaining({ name }));
      await rest.waitForStates(name, 'RUNNING', 'RUNNING');
    }
  };
  const restartFailed = async (names: string[]) => {
    for (const name of names) {
      await expect
        .poll(async () => (await rest.get(`/connectors/${name}/status`)).tasks)
        .toMatchObject([{ state: 'FAILED', trace: expect.stringContaining('SIGKILL') }]);
    }
    for (const name of names) {
      await rest.send('POST', `/connectors/${name}/restart?includeTasks=true`);
      await rest.waitForStates(name, 'RUNNING', 'RUNNING');
    }
  };
  const processIds = async () => {
    for (const jvm of descendantsOf(server.pid)) {
      const it = await describeProcess(jvm);
      if (it?.commandLine.includes('odradek.connect.Host')) return { jvm, worker: it.parentId };
    }
    throw new Error('the worker has no JVM');
  };
  await start(first);
  return {
    ...rest,
    directory: server.directory,
    start,
    stop: () => server.stop(),
    create,
    restartFailed,
    processIds,
  };
}

/** Runs `odradek connect check`, which must succeed, and returns its output. */
export function checkConnectorFile(path: string, pluginPath: readonly string[]): string {
  const env = { ...process.env, ...CACHE, CONNECT_PLUGIN_PATH: pluginPath.join() };
  const { status, output } = spawnSync(process.execPath, [ODRADEK, 'connect', 'check', path], {
    env,
  });
  expect(status, output.join('')).toBe(0);
  return output.join('');
}

/** Waits until a process has exited. One that its parent has not yet collected has no command line. */
export async function waitForExit(id: number): Promise<void> {
  await expect.poll(async () => (await describeProcess(id))?.commandLine ?? '').toBe('');
}

function propertiesWith(settings: object): object {
  return {
    'group.id': 'connect-cluster',
    ...Object.fromEntries(
      ['config', 'offset', 'status'].flatMap((it) => [
        [`${it}.storage.topic`, `connect-${it}`],
        [`${it}.storage.replication.factor`, 1],
      ]),
    ),
    'key.converter': JSON_CONVERTER,
    'value.converter': JSON_CONVERTER,
    'offset.flush.interval.ms': 200,
    'offset.flush.timeout.ms': 60_000,
    'task.shutdown.graceful.timeout.ms': 60_000,
    'scheduled.rebalance.max.delay.ms': 0,
    'odradek.java.options': QUICK_JVM.join(' '),
    ...settings,
  };
}

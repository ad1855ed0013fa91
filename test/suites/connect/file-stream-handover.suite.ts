/**
 * A Java worker of Apache Kafka and an Odradek worker take over from each other on the same internal topics: configs,
 * target states, source offsets, sink offsets and the fencing records of exactly-once sources.
 */

import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { startTestBroker } from '../../../src/testing/index.ts';
import {
  POLL_OPTIONS,
  type RestClient,
  restClient,
  startWorker,
} from '../../connect/worker/herder/test-worker.ts';
import { freePort } from '../../support/free-port.js';
import { kafkaJars, kafkaJava } from '../../support/kafka/java.js';
import { CONNECT_KAFKA } from '../../support/kafka-releases.js';
import { writeProperties } from '../../support/properties.js';
import { findProgram } from '../../support/run.js';
import { installFromDebian } from './servers/install.js';
import { ServerProcess } from './servers/server-process.ts';

const PACKAGE = 'org.apache.kafka.connect.';
const STRING = { 'value.converter': `${PACKAGE}storage.StringConverter` };

beforeAll(() => {
  if (findProgram('mvn') === undefined) installFromDebian('default-jdk-headless', 'maven');
  kafkaJars(CONNECT_KAFKA);
});

it('hands connectors from Odradek to Java and back, without losing or repeating a line', async () => {
  const kafka = await startTestBroker({ timeoutMs: POLL_OPTIONS.timeout });
  const java = new ServerProcess('connect-worker');
  onTestFinished(() => java.close().then(() => kafka.stop()));
  const [input, output] = [join(java.directory, 'in'), join(java.directory, 'out')];
  const source = { 'connector.class': 'FileStreamSource', file: input, ...STRING };
  const startOdradek = () =>
    startWorker(kafka.bootstrapServers, { mode: { exactlyOnce: 'enabled' } });
  let written = '';
  /** Sends a line through the source and the sink. */
  const copy = async (worker: RestClient, line: string) => {
    written += `${line}\n`;
    appendFileSync(input, `${line}\n`);
    await worker.waitForStates('in', 'RUNNING', 'RUNNING');
    await worker.waitForStates('out', 'RUNNING', 'RUNNING', 'RUNNING');
    await expect.poll(() => readFileSync(output, 'utf8'), POLL_OPTIONS).toBe(written);
  };

  const first = await startOdradek();
  const sink = {
    'connector.class': 'FileStreamSink',
    'tasks.max': 2,
    topics: 'lines',
    file: output,
    ...STRING,
  };
  await first.send('PUT', '/connectors/in/config', { ...source, topic: 'lines' });
  await first.send('PUT', '/connectors/out/config', sink);
  await first.send('POST', '/connectors', {
    name: 'idle',
    config: { ...source, topic: 'idle' },
    initial_state: 'STOPPED',
  });
  const offsets = { offsets: [{ partition: { filename: input }, offset: { position: 4 } }] };
  expect((await first.send('PATCH', '/connectors/idle/offsets', offsets)).status).toBe(200);
  await copy(first, 'one');
  const connectors = await first.get('/connectors?expand=info');
  await first.close();

  const second = await startJava(java, kafka.bootstrapServers);
  await copy(second, 'two');
  await second.waitForStates('idle', 'STOPPED');
  expect(await second.get('/connectors?expand=info')).toEqual(connectors);
  expect(await second.get('/connectors/idle/offsets')).toEqual(offsets);
  await expect(startOdradek()).rejects.toThrow("probably Apache Kafka's Java workers");
  expect(
    (await second.send('PUT', '/connectors/added/config', { ...source, topic: 'added' })).status,
  ).toBe(201);
  await kafka.records('added', { count: 2 });
  await expect
    .poll(async () => (await second.send('PUT', '/connectors/added/pause')).status, POLL_OPTIONS)
    .toBe(202);
  await second.waitForStates('added', 'PAUSED', 'PAUSED');
  await java.stop();

  const third = await startOdradek();
  onTestFinished(() => third.close());
  await copy(third, 'three');
  await third.waitForStates('added', 'PAUSED', 'PAUSED');
  expect(await third.get('/connectors/added/topics')).toEqual({ added: { topics: ['added'] } });
  for (const name of ['added', 'idle']) await third.send('PUT', `/connectors/${name}/resume`);
  const linesOf = async (topic: string) => (await kafka.records(topic)).map(({ value }) => value);
  await expect.poll(() => linesOf('added'), POLL_OPTIONS).toEqual(['one', 'two', 'three']);
  await expect.poll(() => linesOf('idle'), POLL_OPTIONS).toEqual(['two', 'three']);
  expect(await linesOf('lines')).toEqual(['one', 'two', 'three']);
  expect(third.log).toEqual([]);
});

async function startJava(server: ServerProcess, bootstrapServers: string): Promise<RestClient> {
  const worker = restClient(`127.0.0.1:${await freePort()}`);
  const properties = {
    'bootstrap.servers': bootstrapServers,
    listeners: worker.url,
    'group.id': 'connect-cluster',
    'config.storage.topic': 'connect-configs',
    'offset.storage.topic': 'connect-offsets',
    'status.storage.topic': 'connect-status',
    'key.converter': `${PACKAGE}json.JsonConverter`,
    'value.converter': `${PACKAGE}json.JsonConverter`,
    'exactly.once.source.support': 'enabled',
    'plugin.discovery': 'service_load',
    'heartbeat.interval.ms': 500,
    'session.timeout.ms': 60_000,
    'task.shutdown.graceful.timeout.ms': 60_000,
  };
  const file = writeProperties(join(server.directory, 'worker.properties'), properties);
  const [command, args] = kafkaJava(CONNECT_KAFKA)(`${PACKAGE}cli.ConnectDistributed`, file);
  await server.start({
    command,
    args,
    probe: async () => expect((await worker.send('GET', '/health')).status).toBe(200),
    stopSignal: 'SIGTERM',
  });
  return worker;
}

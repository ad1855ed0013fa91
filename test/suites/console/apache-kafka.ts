/** Starts Apache Kafka with SASL and ACLs, and its Connect worker, from the jars of the clients suite. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Running } from '../../console/troubled-clients.ts';
import { accepts } from '../../support/accepts.js';
import { freePort } from '../../support/free-port.js';
import { CONNECT_KAFKA } from '../../support/kafka-releases.js';
import { until } from '../../support/until.js';

const KAFKA_SH = fileURLToPath(new URL('../../support/kafka/kafka.sh', import.meta.url));
const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const AS_ROOT = 'username="root" password="secret"';
const START_TIMEOUT_MS = 300_000;

async function startJava(
  args: readonly string[],
  file: string,
  properties: object,
  isReady: () => Promise<boolean>,
): Promise<Running> {
  writeFileSync(
    file,
    Object.entries(properties)
      .map(([name, value]) => `${name}=${value}\n`)
      .join(''),
  );
  const env = { ...process.env, JIT_LEVEL: '1', KAFKA_VERSION: CONNECT_KAFKA };
  // The script runs Java as its child, so the whole process group is killed.
  const child = spawn('bash', [KAFKA_SH, ...args, file], {
    env,
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let log = '';
  child.stderr.on('data', (chunk) => {
    log = (log + chunk).slice(-5000);
  });
  const closed = once(child, 'close');
  const stop = async (): Promise<void> => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid!, 'SIGKILL');
    await closed;
  };
  const check = (): Promise<boolean> =>
    child.exitCode === null ? isReady() : Promise.reject(new Error(log));
  await until(() => `${args.join(' ')}: ${log}`, START_TIMEOUT_MS, check, 500).catch(
    async (error) => {
      await stop();
      throw error;
    },
  );
  return { stop };
}

/** Starts a broker with the super user `root`, and `alice` and `bob` without any rights. All passwords are `secret`. */
export async function startKafka(
  directory: string,
): Promise<Running & { bootstrapServers: string }> {
  const [bootstrapServers, controller] = [
    `127.0.0.1:${await freePort()}`,
    `127.0.0.1:${await freePort()}`,
  ];
  const properties = {
    'process.roles': 'broker,controller',
    'node.id': 1,
    listeners: `SASL_PLAINTEXT://${bootstrapServers},CONTROLLER://${controller}`,
    'listener.security.protocol.map': 'SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'SASL_PLAINTEXT',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': controller,
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${PLAIN} ${AS_ROOT} user_root="secret" user_alice="secret" user_bob="secret";`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:root;User:ANONYMOUS',
    'log.dirs': join(directory, 'data'),
    'offsets.topic.num.partitions': 1,
    'offsets.topic.replication.factor': 1,
    'group.initial.rebalance.delay.ms': 0,
  };
  const file = join(directory, 'server.properties');
  return {
    bootstrapServers,
    ...(await startJava(['server'], file, properties, () => accepts(bootstrapServers))),
  };
}

/** Starts a distributed worker that connects as `root`. Its REST API has no authentication. */
export async function startJavaWorker(
  directory: string,
  bootstrapServers: string,
): Promise<Running & { url: string }> {
  const url = `http://127.0.0.1:${await freePort()}`;
  const login = ['', 'producer.', 'consumer.', 'admin.'].flatMap((prefix) => [
    [`${prefix}security.protocol`, 'SASL_PLAINTEXT'],
    [`${prefix}sasl.mechanism`, 'PLAIN'],
    [`${prefix}sasl.jaas.config`, `${PLAIN} ${AS_ROOT};`],
  ]);
  const storage = ['config', 'offset', 'status'].flatMap((it) => [
    [`${it}.storage.topic`, `docker-connect-${it}`],
    [`${it}.storage.replication.factor`, 1],
  ]);
  const properties = {
    ...Object.fromEntries([...login, ...storage]),
    'bootstrap.servers': bootstrapServers,
    listeners: url,
    'group.id': 'connect-cluster',
    'offset.storage.partitions': 1,
    'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'plugin.discovery': 'service_load',
  };
  const isReady = (): Promise<boolean> =>
    fetch(`${url}/health`).then(
      ({ ok }) => ok,
      () => false,
    );
  const main = ['tool', 'org.apache.kafka.connect.cli.ConnectDistributed'];
  return {
    url,
    ...(await startJava(main, join(directory, 'worker.properties'), properties, isReady)),
  };
}

/** Starts Apache Kafka with SASL and ACLs, and its Connect worker. */
import { join } from 'node:path';
import type { Running } from '../../console/troubled-clients.ts';
import { freePort } from '../../support/free-port.js';
import { kafkaJava } from '../../support/kafka/java.js';
import { CONNECT_KAFKA } from '../../support/kafka-releases.js';
import { Child } from '../../support/process/child.js';
import { Node, portsOf } from '../../support/process/node.js';
import { writeProperties } from '../../support/properties.js';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const AS_ROOT = 'username="root" password="secret"';
const java = kafkaJava(CONNECT_KAFKA, ['-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1']);

/** Starts a broker with the super user `root`, and `alice` and `bob` without any rights. All passwords are `secret`. */
export async function startKafka(
  directory: string,
): Promise<Running & { bootstrapServers: string }> {
  const ports = await portsOf(directory);
  const configs = {
    listeners: `SASL_PLAINTEXT://127.0.0.1:${ports.broker},CONTROLLER://127.0.0.1:${ports.controller}`,
    'listener.security.protocol.map': 'SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${PLAIN} ${AS_ROOT} user_root="secret" user_alice="secret" user_bob="secret";`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:root;User:ANONYMOUS',
    'offsets.topic.num.partitions': 1,
    'group.initial.rebalance.delay.ms': 0,
  };
  const node = new Node('kafka', join(directory, 'data'), ports, { configs, java });
  await node.format('--standalone');
  await node.start().serving();
  return { bootstrapServers: node.bootstrap, stop: () => node.kill() };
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
  const file = writeProperties(join(directory, 'worker.properties'), properties);
  const worker = new Child(...java('org.apache.kafka.connect.cli.ConnectDistributed', file));
  await worker.until('the worker', isReady);
  return { url, stop: async () => void (await worker.kill()) };
}

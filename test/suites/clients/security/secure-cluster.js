// Tests three nodes with TLS and SASL between brokers and controllers, by passwords or by Kerberos, under a continuous
// producer with acks=all.
// One node is killed and restarted. Apache Kafka then replaces a second node, using its files and properties,
// and the third node is killed. At the end, every acknowledged record must be present once and in order.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '../../../support/free-port.js';
import { Kdc, keytabModule, REALM } from '../../../support/kdc.js';
import { startTimeoutMs } from '../../../support/process/node.js';
import { until } from '../../../support/until.js';
import { withCluster } from '../cluster/quorum.js';
import { QuorumCluster } from '../cluster/quorum-cluster.js';
import { Producer } from '../producer.js';
import { runCase } from '../run-case.js';

const NODE_IDS = [1, 2, 3];
const ACKED_BETWEEN = 1000;
const keyStores = fileURLToPath(new URL('../../../fixtures/keystores', import.meta.url));
const module = (name) => `org.apache.kafka.common.security.${name}LoginModule required`;
const LOGIN = 'username="node" password="node-secret"';

const PASSWORD_CONFIGS = {
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
  'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'listener.name.nodes.plain.sasl.jaas.config': `${module('plain.Plain')};`,
  'listener.name.nodes.scram-sha-512.sasl.jaas.config': `${module('scram.Scram')} ${LOGIN};`,
  'listener.name.controller.plain.sasl.jaas.config': `${module('plain.Plain')} ${LOGIN} user_node="node-secret";`,
  'listener.name.controller.scram-sha-512.sasl.jaas.config': `${module('scram.Scram')};`,
};

async function secureConfigs({ ports }, saslConfigs) {
  const nodesPort = await freePort();
  return {
    listeners: [
      `PLAINTEXT://127.0.0.1:${ports.broker}`,
      `NODES://127.0.0.1:${nodesPort}`,
      `CONTROLLER://127.0.0.1:${ports.controller}`,
    ].join(),
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,NODES:SASL_SSL,CONTROLLER:SASL_SSL',
    'inter.broker.listener.name': 'NODES',
    'ssl.keystore.location': join(keyStores, 'broker.p12'),
    'ssl.keystore.password': 'store-secret',
    'ssl.truststore.location': join(keyStores, 'truststore.p12'),
    'ssl.truststore.password': 'store-secret',
    ...saslConfigs,
    // SASL sessions expire during the test, so the nodes have to re-authenticate.
    'connections.max.reauth.ms': '10000',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:node;User:ANONYMOUS',
    'min.insync.replicas': '2',
    'broker.session.timeout.ms': '3000',
    'broker.heartbeat.interval.ms': '500',
  };
}

/** Waits until every node lists all three brokers. */
async function allServe(cluster) {
  for (const node of cluster.nodes.values()) {
    await until(`node ${node.id} to know all brokers`, startTimeoutMs, async () => {
      node.process.assertAlive();
      return (await cluster.tools.run('brokers', node.target).catch(() => '')) === '1 2 3';
    });
  }
}

async function killAndRestart(cluster, producer, node) {
  await producer.ackedMore(ACKED_BETWEEN);
  await node.kill();
  await producer.ackedMore(ACKED_BETWEEN);
  node.start();
  await allServe(cluster);
  await producer.ackedMore(ACKED_BETWEEN);
}

export function runSecureClusterSuite(context, python, javaProgram) {
  return runCluster(context, python, javaProgram, PASSWORD_CONFIGS);
}

/** GSSAPI is the default mechanism for everything. The tickets expire during the test. */
export async function runKerberosClusterSuite(context, python, javaProgram) {
  const kdc = await Kdc.start(join(context.directory, 'kdc'));
  try {
    const [principal, keytab] = [`node/localhost@${REALM}`, join(kdc.directory, 'node.keytab')];
    await kdc.addPrincipal(principal, keytab, '+requires_preauth', '-maxlife', '30s');
    const configs = {
      'sasl.kerberos.service.name': 'node',
      'sasl.kerberos.min.time.before.relogin': '1000',
      'listener.name.nodes.gssapi.sasl.jaas.config': keytabModule(keytab, principal),
      'listener.name.controller.gssapi.sasl.jaas.config': keytabModule(keytab, principal),
    };
    await runCluster(context, python, javaProgram, configs, kdc.environment);
  } finally {
    await kdc.stop();
  }
}

async function runCluster(context, python, javaProgram, saslConfigs, environment = {}) {
  const cluster = new QuorumCluster(context.directory, javaProgram, {
    isStatic: true,
    environment,
  });
  let producer;
  try {
    await withCluster(cluster, async () => {
      const nodes = [];
      for (const id of NODE_IDS) {
        nodes.push(await cluster.addNode(id, 'odradek', 'broker,controller'));
      }
      for (const node of nodes) node.configs = await secureConfigs(node, saslConfigs);
      for (const node of nodes) {
        await node.format('--add-scram', 'SCRAM-SHA-512=[name=node,password=node-secret]');
      }
      await runCase(context, 'killed and restarted', async () => {
        cluster.startAll();
        await allServe(cluster);
        producer = new Producer(python, cluster.bootstrap, context.suite, { PAUSE_SECONDS: 0.5 });
        await killAndRestart(cluster, producer, nodes[1]);
      });
      await runCase(context, 'with Apache Kafka among them', async () => {
        await nodes[2].stop();
        nodes[2].kind = 'kafka';
        nodes[2].start();
        await allServe(cluster);
        await killAndRestart(cluster, producer, nodes[0]);
        return producer.finish();
      });
    });
  } catch (error) {
    if (producer !== undefined) console.log(`the producer:\n${producer.tail()}`);
    throw error;
  } finally {
    await producer?.kill();
  }
}

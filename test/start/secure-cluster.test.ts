/** Runs the three-node cluster of docs/operating/security.md on this machine, with TLS and SASL between the nodes. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { RunningBroker } from '../../src/broker/runtime/running-broker.ts';
import { format } from '../../src/cli/storage/format.ts';
import { type Broker, startBroker } from '../../src/index.ts';
import { clientTlsOf, connectTls } from '../../src/platform/tls/client-tls.ts';
import { startAdmin } from '../../src/start/admin.ts';
import { readNodeConfig } from '../../src/start/node-config.ts';
import { startBrokerProcess } from '../broker/runtime/start-process.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from '../simulator/topics.ts';
import { authenticateClient } from '../support/authenticate.ts';
import { createTopicOverTcp } from '../support/create-topic.ts';
import { freePort, freePorts } from '../support/free-port.js';
import { waitUntil } from '../support/progress.ts';
import { TcpClient } from '../support/tcp-client.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const NODE_IDS = [1, 2, 3];
const PORTS = [9092, 9093, 9094];
const manual = readFileSync(new URL('../../docs/operating/security.md', import.meta.url), 'utf8');
const [, section] = manual.split('\n## Inter-broker security\n');
const [, setUp] = /```properties\n([\s\S]*?)```/.exec(section!)!;
const [, credential] = /--add-scram '([^']+)'/.exec(section!)!;

let directory: string;
const nodes: RunningBroker[] = [];
const warnings: string[] = [];

function pathOf(name: string): string {
  return fileURLToPath(new URL(`../fixtures/keystores/${name}`, import.meta.url));
}

/** Returns the config of a node, derived from the manual's config for node 1. */
function propertiesOf(nodeId: number, ports: readonly number[]): string {
  const own = setUp!
    .replace('node.id=1', `node.id=${nodeId}`)
    .replace(/^listeners=.*$/m, (listeners) => listeners.replaceAll('kafka1', `kafka${nodeId}`))
    .replaceAll('/etc/kafka/kafka1.p12', pathOf('broker.p12'))
    .replaceAll('/etc/kafka/truststore.p12', pathOf('truststore.p12'))
    .replaceAll('/var/lib/kafka', join(directory, String(nodeId)))
    .replace(/\\(?!\n)/g, '/');
  const here = own.replace(/kafka(\d):(\d+)/g, (_, id: string, port: string) => {
    return `127.0.0.1:${ports[(Number(id) - 1) * PORTS.length + PORTS.indexOf(Number(port))]}`;
  });
  return `${here}offsets.topic.num.partitions=1\ntransaction.state.log.num.partitions=1\n`;
}

beforeAll(async () => {
  directory = temporaryDirectory();
  const ports = await freePorts(NODE_IDS.length * PORTS.length);
  const note = (message: string): void => {
    // On a busy machine, the first election can take long enough to be reported.
    const isStarting = nodes.length < NODE_IDS.length;
    if (!(isStarting && message.includes('is waiting for the metadata quorum')))
      warnings.push(message);
  };
  const saying = vi.spyOn(console, 'log').mockImplementation(() => {});
  const starting = NODE_IDS.map(async (nodeId) => {
    const configFile = join(directory, `${nodeId}.properties`);
    writeFileSync(configFile, propertiesOf(nodeId, ports));
    await format({
      clusterId: 'secureclustersecureclu',
      configFile,
      standalone: false,
      initialControllers: undefined,
      noInitialControllers: false,
      ignoreFormatted: false,
      features: [],
      releaseVersion: undefined,
      credentials: [credential!],
    });
    const config = readNodeConfig({ configFile }, 'localhost');
    const logger = { debug() {}, info() {}, warn: note, error: note };
    nodes.push(await startBrokerProcess({ config, logger, startAdmin }));
  });
  await Promise.all(starting);
  saying.mockRestore();
});

afterAll(() => Promise.all(nodes.map((node) => node.stop(true))));

const TRUST = {
  'ssl.truststore.location': pathOf('truststore.p12'),
  'ssl.truststore.password': 'store-secret',
};
const OWN = {
  'ssl.keystore.location': pathOf('broker.p12'),
  'ssl.keystore.password': 'store-secret',
};

async function open(
  { listeners: [listener] }: Pick<RunningBroker, 'listeners'>,
  properties: Record<string, string>,
): Promise<TcpClient> {
  const tls = clientTlsOf(new Map(Object.entries(properties)));
  const socket = connectTls(listener!.host, listener!.port, tls);
  return TcpClient.over(socket, 'secureConnect');
}

/** Produces one record with acks=all, trying each client until one reaches the leader. */
async function produce(clients: readonly TcpClient[], topic: string): Promise<void> {
  await waitUntil(async () => {
    for (const client of clients) {
      const request = { ...produceRequest(topic, 0, batchOf(['one'])), timeoutMs: 30_000 };
      const { responses } = await client.request('Produce', PRODUCE_BY_NAME, request);
      if (responses[0]!.partitionResponses[0]!.errorCode === 0) return true;
    }
    return false;
  }, `a leader of ${topic}`);
}

async function isrOf(client: TcpClient, topic: string): Promise<number> {
  const request = { topics: [{ name: topic }], allowAutoTopicCreation: false };
  const { topics } = await client.request('Metadata', 9, request);
  return topics[0]!.partitions[0]!.isrNodes.length;
}

it('three nodes with TLS and SASL between them elect a leader, replicate, and forward requests', async () => {
  const clients = await Promise.all(
    nodes.map(async (node) => {
      const client = await open(node, TRUST);
      const login = await authenticateClient(client, 'SCRAM-SHA-512', 'node', 'node-secret');
      expect(login.errorCode).toBe(0);
      return client;
    }),
  );
  // At most one of the three nodes is the active controller, so the others forward the request.
  for (const [i, client] of clients.entries())
    await createTopicOverTcp(client, `t${i}`, { replicationFactor: 3 });
  await produce(clients, 't0');
  await expect.poll(() => isrOf(clients[0]!, 't0'), { timeout: 120_000 }).toBe(3);
  // A node that starts well before its peers warns that it waits for them.
  expect(warnings.filter((it) => !it.includes('is waiting for the metadata quorum'))).toEqual([]);
  await Promise.all(clients.map((client) => client.close()));
});

it('nodes can authenticate to each other with mutual TLS alone', async () => {
  const port = await freePort();
  const start = (nodeId: number): Promise<Broker> => {
    const controller = nodeId === 1 ? `,CONTROLLER://127.0.0.1:${port}` : '';
    const config = {
      ...OWN,
      ...TRUST,
      'node.id': nodeId,
      'process.roles': nodeId === 1 ? 'broker,controller' : 'broker',
      listeners: `SSL://127.0.0.1:0${controller}`,
      'listener.security.protocol.map': 'SSL:SSL,CONTROLLER:SSL',
      'security.inter.broker.protocol': 'SSL',
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': `1@127.0.0.1:${port}`,
      'odradek.cluster.id': 'secureclustersecureclu',
      'ssl.client.auth': 'required',
      'ssl.principal.mapping.rules': 'RULE:^CN=(.*?),.*$/$1/',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:broker',
    };
    return startBroker({ memory: true, config });
  };
  const brokers = [await start(1), await start(2)];
  const clients = await Promise.all(brokers.map((broker) => open(broker, { ...TRUST, ...OWN })));
  await createTopicOverTcp(clients[1]!, 't', { replicationFactor: 2 });
  await produce(clients, 't');
  expect(await isrOf(clients[0]!, 't')).toBe(2);
  await Promise.all(clients.map((client) => client.close()));
  for (const broker of brokers.reverse()) await broker.stop();
});

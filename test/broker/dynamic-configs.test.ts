/**
 * Checks the column "Dynamic" of docs/reference/configs.md against a running broker. Each config is changed through
 * IncrementalAlterConfigs, and the test records which keys are then read from the config that the broker has adopted.
 * A read shows that the change reaches the code that uses it. The tests of that code check what it does with the value.
 */

import { readFileSync } from 'node:fs';
import { connect, type TLSSocket } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { areBytesEqual, pbkdf2 } from '../../src/base/hash.ts';
import { findTopicProblem } from '../../src/broker/coordinators/share-partitions/dead-letter-topic.ts';
import { KafkaConfig } from '../../src/broker/core/config/kafka-config.ts';
import { readTlsConfig } from '../../src/broker/core/config/listener-tls-config.ts';
import { brokerConfigByTopicConfig } from '../../src/broker/core/config/topic-config.ts';
import { ConfigOperation } from '../../src/broker/core/controller/configs/alter-configs.ts';
import { PeerAuthenticator } from '../../src/broker/peers/peer-authenticator.ts';
import { readConnectionLimits } from '../../src/broker/runtime/net/connection-limits.ts';
import { startBroker } from '../../src/index.ts';
import {
  configDefinitions,
  findBrokerDefinition,
} from '../../src/protocol/config/config-definitions.ts';
import { ConfigResourceType } from '../../src/protocol/config/resource-type.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import type { PartialRequest } from '../simulator/messages.ts';
import { SimBroker } from '../simulator/sim-broker.ts';
import { SimSaslWorker } from '../simulator/sim-sasl-worker.ts';
import { batchOf, produceRequest } from '../simulator/topics.ts';
import { createSimTopic } from '../support/create-topic.ts';
import { TcpClient } from '../support/tcp-client.ts';

type Configs = Readonly<Record<string, string>>;
/** Null deletes a config. */
type Changes = Readonly<Record<string, string | null>>;
type Row = { readonly name: string; readonly dynamic: string; readonly isApplied: boolean };

const page = readFileSync(new URL('../../docs/reference/configs.md', import.meta.url), 'utf8');
const pageRows = [...page.matchAll(/^\| `([^`]+)` \|[^|]*\| \**([^|*]+)\** \| (.*) \|$/gm)].map(
  ([, name, dynamic, effect]): Row => ({
    name: name!,
    dynamic: dynamic!,
    isApplied: effect!.startsWith('applied'),
  }),
);
/** The table of the `odradek.*` configs has no column "Dynamic". */
const ownRows = [...configDefinitions('odradek').values()]
  .filter(({ updateMode }) => updateMode === 'clusterWide')
  .map(({ name }): Row => ({ name, dynamic: 'cluster-wide', isApplied: true }));

/** A simulated broker loads no key stores, so it cannot show what becomes of these configs. */
const NEED_REAL_TLS = ['ssl.engine.factory.class'];

/** Only a broker that is working on a remote tier reads these configs. test/broker/tiering changes the quotas. */
const NEED_TIER = [...pageRows, ...ownRows]
  .filter(({ name, isApplied }) => isApplied && /^remote\.|\.tier(ed)?\./.test(name))
  .map(({ name }) => name);

function rowsWith(...entries: string[]): Row[] {
  return [...pageRows, ...ownRows].filter(
    ({ name, dynamic }) => entries.includes(dynamic) && !NEED_REAL_TLS.includes(name),
  );
}

const LOGIN = 'required username="admin" password="secret" user_admin="secret";';
const PLAIN_LOGIN = `org.apache.kafka.common.security.plain.PlainLoginModule ${LOGIN}`;
const LISTENERS = 'PLAINTEXT://127.0.0.1:9092,INNER://127.0.0.1:9095,SSL://127.0.0.1:9096';
const PROTOCOLS = 'PLAINTEXT:PLAINTEXT,SSL:SSL,SPARE:PLAINTEXT,CONTROLLER:PLAINTEXT';
const PROPERTIES: Configs = {
  listeners: LISTENERS,
  'listener.security.protocol.map': `${PROTOCOLS},INNER:SASL_PLAINTEXT`,
  'inter.broker.listener.name': 'INNER',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,GSSAPI',
  'listener.name.inner.gssapi.sasl.jaas.config':
    'com.sun.security.auth.module.Krb5LoginModule required;',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.inner.plain.sasl.jaas.config': PLAIN_LOGIN,
  'listener.name.inner.scram-sha-256.sasl.jaas.config': `org.apache.kafka.common.security.scram.ScramLoginModule ${LOGIN}`,
};

/** Valid values other than the current one, for the configs for which `newValueOf` cannot derive one. */
const VALUES: Configs = {
  'compression.gzip.level': '5',
  'compression.type': 'gzip',
  'cordoned.log.dirs': '/data',
  'listener.security.protocol.map': `${PROTOCOLS},INNER:SASL_PLAINTEXT,NEXT:SSL`,
  listeners: `${LISTENERS},SPARE://127.0.0.1:9097`,
  'log.cleanup.policy': 'compact',
  'log.message.timestamp.type': 'LogAppendTime',
  'max.connections.per.ip.overrides': '127.0.0.1:5',
  'metric.reporters': '',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.jaas.config': PLAIN_LOGIN,
  'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-256',
  'ssl.cipher.suites': 'TLS_AES_128_GCM_SHA256',
  'ssl.client.auth': 'required',
  'ssl.enabled.protocols': 'TLSv1.2',
  'ssl.endpoint.identification.algorithm': '',
  'ssl.keystore.type': 'PEM',
  'ssl.truststore.type': 'PEM',
};

/** The configs of a store that are valid only together. */
const STORES: readonly (readonly string[])[] = [
  ['ssl.keystore.location', 'ssl.keystore.password', 'ssl.key.password'],
  ['ssl.keystore.type', 'ssl.keystore.key', 'ssl.keystore.certificate.chain'],
  ['ssl.truststore.location', 'ssl.truststore.password'],
  ['ssl.truststore.type', 'ssl.truststore.certificates'],
];

function newValueOf(name: string): string {
  const { type, defaultValue } = findBrokerDefinition(name)!;
  if (VALUES[name] !== undefined) return VALUES[name];
  if (type === 'BOOLEAN') return String(defaultValue !== 'true');
  if (type === 'DOUBLE') return '0.25';
  if (!['SHORT', 'INT', 'LONG'].includes(type)) return 'other';
  const current = Number(defaultValue ?? -1);
  return String(current < 0 || current >= 2_000_000_000 ? 1_000_000 : current + 1);
}

function alterRequest(
  brokerId: string,
  changes: Changes,
): PartialRequest<'IncrementalAlterConfigs'> {
  const configs = Object.entries(changes).map(([name, value]) => ({
    name,
    configOperation: value === null ? ConfigOperation.DELETE : ConfigOperation.SET,
    value,
  }));
  return {
    resources: [{ resourceType: ConfigResourceType.BROKER, resourceName: brokerId, configs }],
  };
}

/** Returns null if the broker accepts the changes, and otherwise its error message. */
function alter(sim: SimBroker, brokerId: '' | '1', changes: Changes): string | null {
  const { responses } = sim.requestOnce(
    'IncrementalAlterConfigs',
    1,
    alterRequest(brokerId, changes),
  );
  sim.settle();
  const { errorCode, errorMessage } = responses[0]!;
  return errorCode === ErrorCode.NONE ? null : `${errorMessage}`;
}

/**
 * Returns a set that collects the keys that are read from the broker's current config while they have a dynamic value.
 * Validation does not count, because it reads a candidate config that the broker has not adopted yet.
 */
function recordReads(sim: SimBroker): ReadonlySet<string> {
  const keys = new Set<string>();
  for (const method of ['findValue', 'text', 'textAsSet'] as const) {
    const read = KafkaConfig.prototype[method];
    // `vi.spyOn` would record every call, which is slow.
    const recording = function (this: KafkaConfig, key: string): unknown {
      const isDynamic = this.dynamicDefaults.has(key) || this.dynamicForBroker.has(key);
      if (isDynamic && this === sim.broker.config) keys.add(key);
      return read.call(this, key);
    };
    Object.assign(KafkaConfig.prototype, { [method]: recording });
    onTestFinished(() => void Object.assign(KafkaConfig.prototype, { [method]: read }));
  }
  return keys;
}

function newPeerAuthenticator(sim: SimBroker): PeerAuthenticator {
  const secrets = { randomBytes: Buffer.alloc, saltPassword: pbkdf2, areEqual: areBytesEqual };
  return new PeerAuthenticator(sim.broker, secrets, new SimSaslWorker());
}

function mechanismsOf(sim: SimBroker): readonly string[] {
  return sim.request(sim.connect('INNER'), 'SaslHandshake', 1, { mechanism: 'PLAIN' }).mechanisms;
}

/** Does the work for which the broker reads a config on demand. */
async function exercise(sim: SimBroker, peerLogins: PeerAuthenticator): Promise<void> {
  sim.requestOnce('ApiVersions', 3, { clientSoftwareName: 'test', clientSoftwareVersion: '1' });
  sim.requestOnce('FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['g'] });
  const heartbeat = { groupId: 'g', memberId: 'm', generationId: 1 };
  sim.runUntil(
    () => sim.requestOnce('Heartbeat', 4, heartbeat).errorCode === ErrorCode.UNKNOWN_MEMBER_ID,
    'the group coordinator',
  );
  const producer = { producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: true };
  const produce = produceRequest('t', 0, batchOf(['v'], producer), 1);
  sim.requestOnce('Produce', 9, { ...produce, transactionalId: 'x' });
  mechanismsOf(sim);
  // A single simulated broker has no peers and no sockets, so the test calls these readers as `Peers` and
  // `BrokerProcess` do. The tests in runtime/net and runtime/tls change such configs on real sockets.
  peerLogins.newLogin('broker', 'localhost');
  await readConnectionLimits(sim.broker.config, sim.broker.logger);
  readTlsConfig(sim.broker.config, 'SSL');
  // A share group checks its dead-letter topic like this before each write.
  findTopicProblem(sim.broker, 'dlq.t');
}

function start(): SimBroker {
  const sim = new SimBroker({ properties: PROPERTIES });
  createSimTopic(sim, sim.connect(), 't');
  return sim;
}

it('the page has an entry under Dynamic for exactly the configs that Apache Kafka can change', () => {
  const dynamic = [...configDefinitions('broker').values()].filter(
    (it) => it.updateMode !== 'readOnly',
  );
  expect(pageRows.map(({ name }) => name)).toEqual(dynamic.map(({ name }) => name));
  const tested = rowsWith('cluster-wide', 'per-broker', 'per-listener', 'rejected', 'no effect');
  expect(tested).toHaveLength(dynamic.length + ownRows.length - NEED_REAL_TLS.length);
});

describe('a simulated broker', () => {
  const accepted = rowsWith('cluster-wide', 'per-broker', 'per-listener');
  // One broker serves all of these cases, to keep them fast. It has done its work once, so its caches are filled.
  let shared: { readonly sim: SimBroker; readonly peerLogins: PeerAuthenticator };
  beforeAll(async () => {
    const sim = start();
    shared = { sim, peerLogins: newPeerAuthenticator(sim) };
    await exercise(sim, shared.peerLogins);
  });

  it.each(accepted.filter((row) => row.isApplied && !NEED_TIER.includes(row.name)))(
    'accepts a $dynamic change of $name, and reads the new value',
    async ({ name, dynamic }) => {
      const { sim, peerLogins } = shared;
      const topicConfig = sim.broker.partitions.find('t', 0)!.config;
      const prefix = dynamic === 'per-listener' ? 'listener.name.ssl.' : '';
      const names = STORES.find((store) => store.includes(name)) ?? [name];
      const changes = Object.fromEntries(names.map((it) => [prefix + it, newValueOf(it)]));
      if (prefix !== '')
        expect(alter(sim, '1', { [name]: newValueOf(name) })).toMatch('listener prefix');
      if (dynamic !== 'cluster-wide') expect(alter(sim, '', changes)).toMatch('broker id must be');

      const reads = recordReads(sim);
      const brokerId = dynamic === 'cluster-wide' ? '' : '1';
      expect(alter(sim, brokerId, changes)).toBeNull();
      // The cluster-wide `min.insync.replicas` cannot be deleted.
      const undo = Object.keys(changes).map((key) => [
        key,
        key === 'min.insync.replicas' ? '1' : null,
      ]);
      onTestFinished(() => expect(alter(sim, brokerId, Object.fromEntries(undo))).toBeNull());
      await exercise(sim, peerLogins);
      // The config itself parses the listeners, before the broker adopts it.
      if (name.startsWith('listener')) expect(sim.broker.config.text(name)).toBe(newValueOf(name));
      else expect([...reads]).toContain(prefix + name);
      if ([...brokerConfigByTopicConfig.values()].includes(name)) {
        expect(sim.broker.partitions.find('t', 0)!.config).not.toEqual(topicConfig);
      }
    },
  );

  it('accepts a change of each dynamic config that it ignores', () => {
    const sim = start();
    for (const { name, dynamic } of accepted.filter((row) => !row.isApplied)) {
      const brokerId = dynamic === 'cluster-wide' ? '' : '1';
      expect(alter(sim, brokerId, { [name]: newValueOf(name) }), name).toBeNull();
    }
  });

  it.each(rowsWith('rejected'))('rejects a change of $name', ({ name }) => {
    expect(alter(start(), '1', { [name]: newValueOf(name) })).toMatch(name);
  });

  it.each(rowsWith('no effect'))(
    'accepts a change of $name, and does not read it, even after a restart',
    async ({ name }) => {
      const sim = start();
      const reads = recordReads(sim);
      expect(alter(sim, '1', { [name]: newValueOf(name) })).toBeNull();
      await exercise(sim, newPeerAuthenticator(sim));
      // Startup itself reads only the static config, so the reads that count are those after it.
      sim.restart('clean');
      await exercise(sim, newPeerAuthenticator(sim));
      expect(sim.broker.config.dynamicForBroker.get(name)).toBe(newValueOf(name));
      expect([...reads]).not.toContain(name);
      expect(mechanismsOf(sim)).toEqual(['PLAIN', 'SCRAM-SHA-256', 'GSSAPI']);
    },
  );

  const MAP = 'listener.security.protocol.map';
  it.each<[Changes, string]>([
    [
      { [MAP]: `${PROTOCOLS},INNER:PLAINTEXT` },
      'Security protocol cannot be updated for existing listener ListenerName(INNER)',
    ],
    [{ listeners: LISTENERS.replace('9096', '9097') }, 'The address cannot be updated'],
    [{ listeners: LISTENERS.replace(/,INNER[^,]*/, '') }, 'subset'],
    [{ listeners: `${LISTENERS},UNKNOWN://127.0.0.1:9097` }, 'UNKNOWN'],
    [{ 'sasl.enabled.mechanisms': 'PLAIN,DIGEST-MD5' }, 'DIGEST-MD5 is not supported'],
  ])('rejects %j', (changes, message) => {
    expect(alter(shared.sim, '1', changes)).toContain(message);
  });

  it('offers the new sasl.enabled.mechanisms to new connections', () => {
    const sim = start();
    expect(alter(sim, '1', { 'sasl.enabled.mechanisms': 'PLAIN' })).toBeNull();
    expect(mechanismsOf(sim)).toEqual(['PLAIN']);
  });

  it('serves no connection that arrives on a listener which the config does not have', () => {
    const { sim } = shared;
    expect(() => sim.request(sim.connect('SPARE'), 'Metadata', 12, { topics: null })).toThrow(
      /clos/,
    );
  });

  it.each([`${PROTOCOLS},INNER:PLAINTEXT`, 'SSL:SSL'])(
    'ignores the committed protocol map %s, but not other configs',
    (map) => {
      const committed = new Map([
        [MAP, map],
        ['max.connections', '9'],
      ]);
      const errors: Error[] = [];
      const config = shared.sim.broker.config.withUsableDynamic(new Map(), committed, (it) =>
        errors.push(it),
      );
      expect([config.peerProtocol('broker'), config.int('max.connections'), errors.length]).toEqual(
        ['SASL_PLAINTEXT', 9, 1],
      );
    },
  );
});

it('a real TLS listener applies ssl.enabled.protocols and ssl.client.auth, and rejects ssl.engine.factory.class', async () => {
  const entries = NEED_REAL_TLS.map((name) => pageRows.find((row) => row.name === name)!.dynamic);
  expect(entries).toEqual(['rejected']);
  const stores = new URL('../fixtures/keystores/', import.meta.url);
  const config = {
    listeners: 'SSL://127.0.0.1:0',
    'security.inter.broker.protocol': 'SSL',
    'ssl.keystore.location': fileURLToPath(new URL('broker.p12', stores)),
    'ssl.keystore.password': 'store-secret',
  };
  const broker = await startBroker({ config });
  onTestFinished(() => broker.stop());
  const ca = readFileSync(new URL('ca.pem', stores));
  const open = async (): Promise<TcpClient> => {
    const { host, port } = broker.listeners[0]!;
    const client = await TcpClient.over(connect({ host, port, ca }), 'secureConnect');
    onTestFinished(() => client.close());
    return client;
  };
  const change = async (client: TcpClient, changes: Changes): Promise<string | null> => {
    const response = await client.request('IncrementalAlterConfigs', 1, alterRequest('1', changes));
    return response.responses[0]!.errorMessage;
  };
  expect(await change(await open(), { 'ssl.enabled.protocols': 'TLSv1.2' })).toBeNull();
  const withoutCertificate = await vi.waitFor(async () => {
    const client = await open();
    expect((client.socket as TLSSocket).getProtocol()).toBe('TLSv1.2');
    return client;
  }, 60_000);
  const engine = { 'ssl.engine.factory.class': 'com.example.Engine' };
  expect(await change(withoutCertificate, engine)).toMatch('ssl.engine.factory.class');
  expect(await change(withoutCertificate, { 'ssl.client.auth': 'required' })).toBeNull();
  await vi.waitFor(() => expect(open()).rejects.toThrow('alert handshake failure'), 60_000);
  expect(await change(withoutCertificate, { 'ssl.client.auth': null })).toBeNull();
  await vi.waitFor(open, 60_000);
});

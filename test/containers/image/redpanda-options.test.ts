import { describe, expect, it } from 'vitest';
import { KafkaConfig } from '../../../src/broker/core/config/kafka-config.ts';
import {
  checkKafkaVariables,
  redpandaOptions,
} from '../../../src/containers/image/redpanda-options.ts';
import { nodeProperties } from '../../../src/start/node-properties.ts';
import { filesOf } from './fake-container.ts';

const CONFIG = '/etc/redpanda/redpanda.yaml';

function read(text: string, files: Record<string, string> = {}) {
  const words = text === '' ? [] : text.split(' ');
  const warnings: string[] = [];
  const { options, ...others } = redpandaOptions(words, filesOf(files), 'host', (it) =>
    warnings.push(it),
  );
  return { config: new KafkaConfig(nodeProperties(options)), warnings, ...others };
}

describe('rpk redpanda start', () => {
  it('rpk redpanda start defaults to a standalone node, with its HTTP services on the usual ports', () => {
    const { config, registries, restProxies } = read(
      '--mode dev-container --smp=1 --memory 1G --overprovisioned',
    );
    expect(config.isStandalone).toBe(true);
    expect(config.nodeId).toBe(0);
    expect(config.createsImmediately).toBe(true);
    expect(config.listeners).toMatchObject([{ host: '0.0.0.0', port: 9092 }]);
    expect(config.adminListener).toEqual({ host: '0.0.0.0', port: 9644 });
    expect(registries).toMatchObject([{ host: '0.0.0.0', port: 8081 }]);
    expect(restProxies).toMatchObject([{ host: '0.0.0.0', port: 8082 }]);
  });

  it('rpk redpanda start takes addresses as flags, also with flag and value in one argument', () => {
    const flags = [
      '--kafka-addr PLAINTEXT://0.0.0.0:29092,OUTSIDE://0.0.0.0:9092',
      '--advertise-kafka-addr',
      'PLAINTEXT://127.0.0.1:29092,OUTSIDE://localhost:32768',
    ];
    const { options } = redpandaOptions(flags, filesOf({}), 'host', () => {});
    const config = new KafkaConfig(nodeProperties(options));
    expect(config.listeners.map(({ port }) => port)).toEqual([29092, 9092]);
    expect(config.advertisedListeners).toMatchObject([
      { name: 'PLAINTEXT', host: '127.0.0.1', port: 29092 },
      { name: 'OUTSIDE', host: 'localhost', port: 32768 },
    ]);
  });

  it('rpk redpanda start takes addresses without names', () => {
    const { config } = read('--kafka-addr 0.0.0.0:9092 --advertise-kafka-addr redpanda:9092');
    expect(config.advertisedListeners).toMatchObject([{ name: 'PLAINTEXT', host: 'redpanda' }]);
  });

  it('rpk redpanda start takes addresses from redpanda.yaml', () => {
    const file = `
redpanda:
  admin: { address: 0.0.0.0, port: 9645 }
  kafka_api:
    - { address: 0.0.0.0, name: external, port: 9092, authentication_method: none }
    - { address: 0.0.0.0, name: internal, port: 9093 }
  advertised_kafka_api:
    - { address: localhost, name: external, port: 32768 }
    - { address: 127.0.0.1, name: internal, port: 9093 }
schema_registry:
  schema_registry_api: [{ address: "0.0.0.0", name: main, port: 18081 }]
`;
    const cluster = 'auto_create_topics_enabled: false';
    const files = { [CONFIG]: file, '/etc/redpanda/.bootstrap.yaml': cluster };
    const { config, registries } = read('', files);
    expect(config.advertisedListeners).toMatchObject([
      { name: 'EXTERNAL', port: 32768 },
      { name: 'INTERNAL', port: 9093 },
    ]);
    expect(config.adminListener?.port).toBe(9645);
    expect(config.boolean('auto.create.topics.enable')).toBe(false);
    expect(registries).toMatchObject([{ port: 18081 }]);
  });

  it.each([
    ['--kafka-addr host:nonsense', '', 'invalid address "host:nonsense"'],
    ['now', '', 'rpk redpanda start: unexpected argument now'],
    ['--seeds a:33145,b:33145', '', '--advertise-rpc-addr SERVICE:33145'],
    ['--node-id 1 --seeds a:33145', '', 'cannot join a:33145'],
    ['', 'redpanda: { kafka_api: [{ authentication_method: sasl }] }', 'authentication_method is'],
    ['', 'redpanda: { kafka_api_tls: [{ enabled: true }] }', 'kafka_api_tls is not supported'],
    ['', 'redpanda: { admin_api_require_auth: true }', 'admin_api_require_auth is not supported'],
    ['', 'redpanda: { admin_api_tls: [{ enabled: true }] }', 'admin_api_tls is not supported'],
    ['', 'redpanda: { rpc_server_tls: { enabled: true } }', 'rpc_server_tls is not supported'],
    ...[
      'redpanda.enable_sasl=true',
      'kafka_enable_authorization=yes',
      'redpanda.admin_api_require_auth=true',
      'redpanda.kafka_api[0].authentication_method=sasl',
      'redpanda.kafka_api_tls=[{"enabled":true}]',
      'pandaproxy.pandaproxy_api=[{"authentication_method":"http_basic"}]',
    ].map((it) => [`--set ${it}`, '', `--set ${it.split('=')[0]} is not supported`]),
    ['', 'redpanda: [', `${CONFIG}: `],
  ])('rpk redpanda start rejects %s %s', (words, file, message) => {
    expect(() => read(words, { [CONFIG]: file })).toThrow(message);
  });
});

it("rpk redpanda start applies Redpanda's log defaults", () => {
  const sets = [
    'cleanup_policy=compact',
    'compression_type=lz4',
    'retention_ms=-1',
    'segment_ms=9',
  ];
  const { config, warnings } = read(sets.map((it) => `--set redpanda.log_${it}`).join(' '));
  const keys = ['log.cleanup.policy', 'compression.type', 'log.retention.ms', 'log.roll.ms'];
  expect(keys.map((key) => config.text(key))).toEqual(['compact', 'lz4', '-1', '9']);
  expect(warnings).toEqual([]);
});

it('rpk redpanda start applies the properties of --set that it knows, and warns about the others', () => {
  const sets = [
    'default_topic_partitions=3',
    'enable_idempotence=true',
    'enable_sasl=false',
    'cloud_storage_disable_tls=true',
  ];
  const { config, warnings } = read(sets.map((it) => `--set redpanda.${it}`).join(' '));
  expect(config.int('num.partitions')).toBe(3);
  expect(warnings).toEqual(['--set redpanda.cloud_storage_disable_tls is ignored']);
});

it('rpk redpanda start runs with values of properties that Kafka does not have', () => {
  const { config, warnings } = read(
    '--set redpanda.log_compression_type=none --set redpanda.log_cleanup_policy=none --set redpanda.delete_retention_ms=-1 --set redpanda.log_segment_ms=soon',
  );
  expect(config.text('compression.type')).toBe('uncompressed');
  expect(config.list('log.cleanup.policy')).toEqual([]);
  expect(config.text('log.retention.ms')).toBe('-1');
  expect(warnings).toEqual([expect.stringMatching(/ignored: .*soon.*log\.roll\.ms/)]);
});

it('rpk redpanda start warns about the cluster properties in its files that it ignores', () => {
  const { warnings } = read('', {
    [CONFIG]: 'redpanda: { developer_mode: true, node_id: 0, retention_bytes: 9 }',
    '/etc/redpanda/.bootstrap.yaml': 'log_segment_ms: 9\nlog_segment_size: 9',
  });
  expect(warnings).toEqual([
    "these properties in Redpanda's files are ignored: retention_bytes, log_segment_size",
  ]);
});

it('rpk redpanda start warns that it does not read the variables of a Kafka broker', () => {
  const warnings: string[] = [];
  const others = { KAFKA_HOME: '/opt/kafka', KAFKA_PORT: 'tcp://10.0.0.1:9092', PATH: '/bin' };
  checkKafkaVariables(others, (it) => warnings.push(it));
  expect(warnings).toEqual([]);
  checkKafkaVariables({ ...others, KAFKA_NUM_PARTITIONS: '3' }, (it) => warnings.push(it));
  expect(warnings).toEqual([expect.stringMatching(/^redpanda start ignores KAFKA_NUM_PARTITIONS/)]);
});

it.each([
  ['KAFKA_CLIENT_USERS', 'shop'],
  ['KAFKA_AUTHORIZER_CLASS_NAME', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'],
  ['KAFKA_LISTENERS', 'SASL_PLAINTEXT://:9092'],
  ['KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP', 'INNER:PLAINTEXT,OUTER:SASL_SSL'],
])('rpk redpanda start fails on the security setting %s', (name, value) => {
  expect(() => checkKafkaVariables({ [name]: value }, () => {})).toThrow(name);
});

describe('several Redpanda nodes', () => {
  const flags = (host: string): string =>
    `--kafka-addr out://0.0.0.0:19092,in://0.0.0.0:9092 --advertise-kafka-addr out://localhost:19092,in://${host}:9092 --advertise-rpc-addr ${host}:33145`;
  const meta = '/var/lib/redpanda/data/meta.properties';

  it('nodes with one seed join it, with ids of their own', () => {
    const { config: seed } = read(flags('panda-1'));
    expect(seed.isAlone).toBe(true);
    expect(seed.int('offsets.topic.replication.factor')).toBe(3);
    expect(seed.advertisedControllerListeners).toMatchObject([{ host: 'panda-1', port: 33145 }]);
    const others = ['panda-2', 'red', 'blue'].map(
      (it) => read(`${flags(it)} --seeds panda-1:33145`).config,
    );
    for (const node of others) {
      expect(node.isController).toBe(false);
      expect(node.quorumBootstrapServers).toEqual([{ host: 'panda-1', port: 33145 }]);
      expect(node.text('odradek.cluster.id')).toBe(seed.text('odradek.cluster.id'));
    }
    expect(new Set([seed, ...others].map((it) => it.nodeId)).size).toBe(4);
    expect([seed, ...others].map((it) => it.interBrokerListenerName)).toEqual(Array(4).fill('IN'));
  });

  it.each([
    ['', [0, 1, 2]],
    [' --node-id 2', [1, 2, 3]],
  ])('several seeds are the voters%s', (id, ids) => {
    const { config } = read(`${flags('b')} --seeds a:33145,b:33145,c${id}`);
    expect(config.quorumVoters).toEqual(
      ['a', 'b', 'c'].map((host, at) => ({ id: ids[at], host, port: 33145 })),
    );
    expect(config.nodeId).toBe(ids[1]);
  });

  it('a lone seed on loopback accepts the nodes of its network namespace', () => {
    const rpc = (port: number) =>
      `--rpc-addr 127.0.0.1:${port} --advertise-rpc-addr 127.0.0.1:${port}`;
    const seed = read(rpc(23145)).config;
    const other = read(`${rpc(23146)} --seeds 127.0.0.1:23145`).config;
    expect(seed.controllerListeners).toMatchObject(other.quorumBootstrapServers);
    expect(seed.text('odradek.cluster.id')).toBe(other.text('odradek.cluster.id'));
    expect(seed.isAlone).toBe(true);
  });

  it('a node that is its own only seed starts alone', () => {
    expect(
      read('--node-id 1 --advertise-kafka-addr a:9092 --seeds a:33145').config.isStandalone,
    ).toBe(true);
    expect(read(`${flags('a')} --seeds a:33145`).config.isAlone).toBe(true);
  });

  it('a node with the data of a single-node cluster keeps it, and warns if it has a seed', () => {
    const files = { [meta]: 'cluster.id=own\nnode.id=0' };
    const { config, warnings } = read(`${flags('panda-2')} --seeds panda-1:33145`, files);
    expect([config.isStandalone, config.nodeId]).toEqual([true, 0]);
    expect(warnings).toEqual([expect.stringContaining('the seeds panda-1:33145 are ignored')]);
    expect(read(flags('panda-1'), files)).toMatchObject({
      config: { isStandalone: true },
      warnings: [],
    });
  });
});

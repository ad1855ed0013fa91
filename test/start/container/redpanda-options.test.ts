import { describe, expect, it } from 'vitest';
import { KafkaConfig } from '../../../src/broker/core/config/kafka-config.ts';
import { redpandaOptions } from '../../../src/start/container/redpanda-options.ts';
import { nodeProperties } from '../../../src/start/node-properties.ts';

const CONFIG = '/etc/redpanda/redpanda.yaml';

function read(text: string, files: Record<string, string> = {}) {
  const words = text === '' ? [] : text.split(' ');
  const { options, ...others } = redpandaOptions(words, (path) => files[path] ?? null);
  return { config: new KafkaConfig(nodeProperties(options)), ...others };
}

describe('rpk redpanda start', () => {
  it('rpk redpanda start defaults to a standalone node, with its HTTP services on the usual ports', () => {
    const { config, registries, restProxies } = read(
      '--mode dev-container --smp=1 --memory 1G --overprovisioned',
    );
    expect(config.isStandalone).toBe(true);
    expect(config.nodeId).toBe(0);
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
    const { options } = redpandaOptions(flags, () => null);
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
    ['--kafka-addr nonsense', '', 'invalid address "nonsense"'],
    ['now', '', 'rpk redpanda start: unexpected argument now'],
    ['--seeds a:33145,b:33145', '', 'a cluster of several nodes is not supported'],
    ['', 'redpanda: { kafka_api: [{ authentication_method: sasl }] }', 'authentication_method is'],
    ['', 'redpanda: { kafka_api_tls: [{ enabled: true }] }', 'kafka_api_tls is not supported'],
    ['', 'redpanda: [', `${CONFIG}: `],
  ])('rpk redpanda start rejects %s %s', (words, file, message) => {
    expect(() => read(words, { [CONFIG]: file })).toThrow(message);
  });
});

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readWorkerArguments } from '../../../src/cli/connect/worker-arguments.ts';
import { readConnectorFiles } from '../../../src/connect/start/connector-files.ts';
import { containerRole, debeziumVariables } from '../../../src/containers/image/container-role.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const directory = temporaryDirectory();

function file(name: string, contents: string | Buffer): string {
  writeFileSync(join(directory, name), contents);
  return join(directory, name);
}
const workerOf = (text: string, args = {}, environment = {}) =>
  readWorkerArguments({ files: [], worker: file('worker.properties', text), ...args }, environment);

describe('connector files', () => {
  const expected = new Map([
    ['connector.class', 'C'],
    ['id', '9007199254740993'],
    ['city', 'Köln'],
    ['name', 'n'],
  ]);
  const texts = {
    'a.properties':
      '# comment\r\nname = n \r\nconnector.class: C\r\nid=9007199254740993\r\ncity=Köln\r\n',
    'rest.json':
      '{"name":"n","config":{"connector.class":"C","id":9007199254740993,"city":"Köln","unset":null}}',
    'flat.txt':
      '\n [{"name":"n","connector.class":"C","id":"9007199254740993","city":"K\\u00f6ln"}]',
  };

  it('a JSON connector file is not read as Latin-1', () => {
    const path = file('rest.json', Buffer.from(texts['rest.json'], 'latin1'));
    expect(() => readConnectorFiles([path])).toThrow(`${path}: line 1 is not valid UTF-8`);
  });

  it.each(Object.entries(texts))(
    'the connector file %s gives the same config in every encoding',
    (name, text) => {
      for (const bytes of [
        Buffer.from(text),
        Buffer.from(`\ufeff${text}`),
        Buffer.from(`\ufeff${text}`, 'utf16le'),
        ...(name.endsWith('.properties') ? [Buffer.from(text, 'latin1')] : []),
      ]) {
        expect(readConnectorFiles([file(name, bytes)]).map(({ config }) => config)).toEqual([
          expected,
        ]);
      }
    },
  );

  it.each([
    ['{"name":"n",}', 'is not valid JSON'],
    [
      '{\n"name": "n",\n"connection.password": hunter2hunter2\n}',
      /JSON: Unexpected token 'h' near line 3$/,
    ],
    ['[1]', 'expected a JSON object'],
    ['{"name":"n","connector.class":"C","topics":["a"]}', 'the value of topics must be a string'],
    ['{"name":"n","config":{"name":"m"}}', 'differs from config.name'],
    ['{"name":"n","initial_state":"PAUSED","config":{}}', 'initial_state PAUSED is not supported'],
    ['connector.class=C', "does not set the connector's name"],
    ['bootstrap.servers=a:1', 'looks like the properties of a worker'],
    [
      '[{"name":"n","connector.class":"C"},{"name":"n","connector.class":"C"}]',
      'both define the connector n',
    ],
  ])('the connector file %s is rejected', (text, message) => {
    expect(() => readConnectorFiles([file('bad', text)])).toThrow(message);
  });
});

describe('worker properties', () => {
  it('worker properties select the mode, and derive topic names from the group', () => {
    expect(workerOf('').server.worker.mode).toMatchObject({ kind: 'standalone' });
    expect(
      workerOf('group.id=g\noffset.storage.partitions=3\noffset.storage.min.insync.replicas=2')
        .server.worker.mode,
    ).toMatchObject({
      configTopic: { name: 'g-configs', partitions: 1 },
      offsetTopic: {
        name: 'g-offsets',
        partitions: 3,
        configs: new Map([['min.insync.replicas', '2']]),
      },
    });
    const both = 'group.id=g\noffset.storage.file.filename=f';
    expect(() => workerOf(both)).toThrow('set only one');
    expect(workerOf(both, { mode: 'standalone' }).server.worker.mode.kind).toBe('standalone');
  });

  it("worker properties accept the settings that are new in Kafka 4.4's worker", () => {
    const name = 'internal.topics.automatic.creation.enable';
    const { server, warnings } = workerOf(
      `group.id=g\n${name}=false\nmetadata.cluster.check.enable=true\nbootstrap.resolve.timeout.ms=0`,
    );
    expect(warnings).toEqual([]);
    const topic = { creationDisabledBy: name };
    expect(server.worker.mode).toMatchObject({
      configTopic: topic,
      offsetTopic: topic,
      statusTopic: topic,
    });
  });

  it('worker properties cause a warning for a rebalance delay, which the worker does not have', () => {
    expect(workerOf('scheduled.rebalance.max.delay.ms=0').warnings).toEqual([]);
    expect(workerOf('scheduled.rebalance.max.delay.ms=300000').warnings).toEqual([
      expect.stringContaining('scheduled.rebalance.max.delay.ms has no effect'),
    ]);
  });

  it("worker properties accept the variables of Confluent's compose files, and resolve providers in them", () => {
    const { server, logLevel, warnings } = workerOf(
      'group.id=file',
      { container: true },
      {
        CONNECT_BOOTSTRAP_SERVERS: 'broker:29092',
        CONNECT_REST_ADVERTISED_HOST_NAME: 'connect',
        CONNECT_REST_PORT: '9083',
        CONNECT_GROUP_ID: 'compose',
        CONNECT_CONFIG_PROVIDERS: 'env',
        CONNECT_CONFIG_PROVIDERS_ENV_CLASS:
          'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
        CONNECT_VALUE_CONVERTER_SCHEMA_REGISTRY_URL: ['$', '{env:REGISTRY}'].join(''),
        REGISTRY: 'http://registry:8081',
        CONNECT_PRODUCER_INTERCEPTOR_CLASSES:
          'io.confluent.monitoring.clients.interceptor.MonitoringProducerInterceptor',
        CONNECT_INTERNAL_KEY_CONVERTER: 'org.apache.kafka.connect.json.JsonConverter',
        CONNECT_LOG4J_LOGGERS: 'org.reflections=ERROR',
        CONNECT_LOG4J_ROOT_LOGLEVEL: 'WARN',
        CONNECT_OFFSET_FLUSH_INTERVAL_MX: '1',
      },
    );
    expect(server).toMatchObject({ host: '0.0.0.0', port: 9083, advertisedHost: 'connect' });
    expect(server.worker).toMatchObject({
      mode: { groupId: 'compose' },
      client: { bootstrapServers: 'broker:29092' },
      producer: new Map(),
    });
    expect(server.worker.converters.get('value.converter.schema.registry.url')).toBe(
      'http://registry:8081',
    );
    expect([logLevel, warnings]).toEqual([
      'warn',
      [
        'producer.interceptor.classes has no effect',
        expect.stringContaining('did you mean offset.flush.interval.ms?'),
      ],
    ]);
  });

  it.each([
    [
      'rest.extension.classes=org.apache.kafka.connect.rest.basic.auth.extension.BasicAuthSecurityRestExtension',
      'is not supported',
    ],
    ['exactly.once.source.support=enabled', 'needs distributed mode'],
    ['offset.flush.interval.ms=soon', 'expected an integer'],
    ['connector.client.config.override.policy=com.example.Mine', 'expected All, None'],
    ['group.id=g\nconfig.storage.topic=g-status', 'must be three topics'],
  ])('the worker setting %s fails startup', (text, message) => {
    expect(() => workerOf(text)).toThrow(message);
  });

  it("worker properties make a container a worker, with Confluent's variables or Debezium's", () => {
    const debezium = {
      BOOTSTRAP_SERVERS: 'k:9092',
      CONFIG_STORAGE_TOPIC: 'c',
      ADVERTISED_HOST_NAME: 'h',
      PATH: '/bin',
    };
    expect(
      [{ CONNECT_BOOTSTRAP_SERVERS: 'k:9092' }, debezium, { BOOTSTRAP_SERVERS: 'k:9092' }].map(
        containerRole,
      ),
    ).toEqual(['connect', 'connect', 'broker']);
    expect(debeziumVariables(debezium)).toEqual({
      CONNECT_BOOTSTRAP_SERVERS: 'k:9092',
      CONNECT_CONFIG_STORAGE_TOPIC: 'c',
      CONNECT_REST_ADVERTISED_HOST_NAME: 'h',
    });
  });
});

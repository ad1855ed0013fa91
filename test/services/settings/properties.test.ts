/** Tests the settings of Confluent's Schema Registry and REST Proxy, as they appear in Compose and properties files. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { containerRole } from '../../../src/containers/image/container-role.ts';
import { newLocalCertificate } from '../../../src/platform/tls/local-certificate.ts';
import { readStandaloneRest } from '../../../src/rest/start/rest-properties.ts';
import { readStandaloneRegistry } from '../../../src/schema-registry/start/registry-properties.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

function writeTemporary(text: string): string {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, 'file'), text);
  return join(directory, 'file');
}

function readRegistry(variables: Record<string, string>, configFile?: string) {
  const entries = Object.entries(variables).map(([name, value]) => [
    `SCHEMA_REGISTRY_${name}`,
    value,
  ]);
  const environment = Object.fromEntries(entries);
  const { properties, server, behavior } = readStandaloneRegistry({ environment, configFile });
  return { ...server, ...behavior, warnings: properties.warnings() };
}

it('reads the variables of cp-schema-registry', () => {
  const settings = readRegistry({
    HOST_NAME: 'schema-registry',
    LISTENERS: 'http://0.0.0.0:8085',
    KAFKASTORE_BOOTSTRAP_SERVERS: 'SASL_PLAINTEXT://a:9092,SASL_PLAINTEXT://b:9092',
    KAFKASTORE_SECURITY_PROTOCOL: 'SASL_PLAINTEXT',
    KAFKASTORE_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM: '',
    KAFKASTORE_TOPIC_REPLICATION_FACTOR: '1',
    SCHEMA_REGISTRY_GROUP_ID: 'second',
    AVRO_COMPATIBILITY_LEVEL: 'full_transitive',
    SCHEMA_VALIDATE_NEW_SCHEMAS: 'false',
    LEADER_ELIGIBILITY: 'true',
    HEAP_OPTS: '-Xmx1g',
    URL: 'http://schema-registry:8085',
    PORT: 'tcp://10.0.0.1:8081',
    SERVICE_HOST: '10.0.0.1',
  });
  expect(settings).toEqual({
    host: '0.0.0.0',
    port: 8085,
    advertisedHost: 'schema-registry',
    client: new Map([
      ['security.protocol', 'SASL_PLAINTEXT'],
      ['ssl.endpoint.identification.algorithm', ''],
      ['bootstrap.servers', 'a:9092,b:9092'],
    ]),
    replicationFactor: 1,
    groupId: 'second',
    defaultConfig: { compatibilityLevel: 'FULL_TRANSITIVE', validateNewSchemas: false },
    warnings: [],
  });
});

it('reads a properties file, which variables override, and warns about what it ignores', () => {
  const file = writeTemporary('\ufeffkafkastore.topic=one\r\nport=9000\r\nkafkastore.topik=x\r\n');
  expect(readRegistry({ KAFKASTORE_TOPIC: 'two', SCHEMA_CACHE_SIZE: '5' }, file)).toMatchObject({
    topic: 'two',
    port: 9000,
    warnings: [
      `kafkastore.topik in ${file} is ignored: did you mean kafkastore.topic?`,
      'SCHEMA_REGISTRY_SCHEMA_CACHE_SIZE is ignored: this setting is not supported',
    ],
  });
});

it('takes the certificate of an https listener from the key store', () => {
  const { key, certificate } = newLocalCertificate(['localhost'], Date.now());
  const store = {
    SSL_KEYSTORE_TYPE: 'PEM',
    SSL_KEYSTORE_LOCATION: writeTemporary(key + certificate),
  };
  const settings = readRegistry({ LISTENERS: 'https://:8081', ...store });
  expect(settings.certificate?.cert).toContain(certificate.split('\n')[1]);
  expect(settings.certificate?.key).toContain('PRIVATE KEY');
});

it.each([
  [
    { SCHEMA_COMPATIBILITY_LEVEL: 'sideways' },
    'LEVEL: invalid value "sideways": expected one of NONE,',
  ],
  [{ KAFKASTORE_TOPIC: 'a b' }, '"a b" is not a valid topic name'],
  [{ KAFKASTORE_CONNECTION_URL: 'zookeeper:2181' }, 'ZooKeeper is not supported'],
  [{ AUTHENTICATION_METHOD: 'BASIC' }, 'SCHEMA_REGISTRY_AUTHENTICATION_METHOD is not supported'],
  [{ SSL_CLIENT_AUTHENTICATION: 'REQUIRED' }, 'SSL_CLIENT_AUTHENTICATION is not supported'],
  [{ LISTENERS: 'https://0.0.0.0:8081' }, 'ssl.keystore.location'],
])('fails startup on %j', (variables, message) => {
  expect(() => readRegistry(variables)).toThrow(message);
});

it('reads the variables of cp-kafka-rest', () => {
  const environment = {
    KAFKA_REST_BOOTSTRAP_SERVERS: 'broker:29092',
    KAFKA_REST_CLIENT_SASL_MECHANISM: 'PLAIN',
    KAFKA_REST_SCHEMA_REGISTRY_URL: 'http://schema-registry:8081',
    KAFKA_REST_SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO: 'alice:se:cret',
    KAFKA_REST_CONSUMER_INSTANCE_TIMEOUT_MS: '60000',
    KAFKA_REST_ACCESS_CONTROL_ALLOW_ORIGIN: 'http://a, http://b',
  };
  const { properties, server, behavior, registry } = readStandaloneRest({ environment });
  expect([...server.client.values()]).toEqual(['PLAIN', 'broker:29092']);
  expect(behavior).toEqual({
    consumers: { instanceTimeoutMs: 60_000 },
    cors: { origins: ['http://a', 'http://b'] },
  });
  expect(registry).toEqual({
    url: 'http://schema-registry:8081',
    login: { name: 'alice', password: 'se:cret' },
  });
  expect(properties.warnings()).toEqual([]);
});

it.each([
  [{}, 'broker'],
  [{ SCHEMA_REGISTRY_LISTENERS: 'http://:8081' }, 'broker'],
  [{ SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'kafka:9092' }, 'schema-registry'],
  [{ KAFKA_REST_BOOTSTRAP_SERVERS: 'kafka:9092', KAFKA_OPTS: '-Dx' }, 'rest'],
  [{ KAFKA_REST_BOOTSTRAP_SERVERS: 'kafka:9092', KAFKA_LISTENERS: 'PLAINTEXT://:9092' }, 'broker'],
])('a container with %j runs a %s', (variables, role) => {
  expect(containerRole(variables)).toBe(role);
});

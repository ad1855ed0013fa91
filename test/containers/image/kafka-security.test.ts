/** Tests the authorizer, the secrets and the controller listener that the variables of Kafka's images describe. */
import { expect, it } from 'vitest';
import { STANDARD_AUTHORIZER } from '../../../src/broker/core/metadata/authorizer.ts';
import { entryVariables } from '../../../src/containers/image/entry/entry-variables.ts';
import { findImage } from '../../../src/containers/image/images.ts';
import {
  findUnreadBrokerFile,
  findUnreadServiceFile,
} from '../../../src/containers/image/unread-files.ts';
import { propertiesOf, type Variables } from './fake-container.ts';

const MAP = 'listener.security.protocol.map';
const VOTER = {
  KAFKA_BROKER_ID: '1',
  KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
  KAFKA_CONTROLLER_QUORUM_VOTERS: '1@a:19201,2@b:19202',
  KAFKA_ADVERTISED_LISTENERS: 'OUT://localhost:9092,IN://a:29092',
  KAFKA_INTER_BROKER_LISTENER_NAME: 'IN',
};

it.each([
  [' kafka.security.authorizer.AclAuthorizer ', STANDARD_AUTHORIZER],
  ['kafka.security.auth.SimpleAclAuthorizer', STANDARD_AUTHORIZER],
  [STANDARD_AUTHORIZER, STANDARD_AUTHORIZER],
  ['com.example.Authorizer', 'com.example.Authorizer'],
  ['', undefined],
])('the authorizer "%s" becomes %s, with the same super users and default', (name, expected) => {
  const properties = propertiesOf({
    KAFKA_AUTHORIZER_CLASS_NAME: name,
    KAFKA_SUPER_USERS: 'User:ann',
  });
  const keys = ['authorizer.class.name', 'super.users', 'allow.everyone.if.no.acl.found'];
  expect(keys.map((it) => properties.get(it))).toEqual([expected, 'User:ann', undefined]);
});

it.each<Variables>([
  { KAFKA_LISTENERS: 'SASL_SSL://:9092' },
  { KAFKA_ADVERTISED_LISTENERS: 'ssl://localhost:9092' },
  { KAFKA_LISTENERS: 'OUT://:9092', KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'OUT:SSL,IN:PLAINTEXT' },
])('each secret goes to its own config with %j', (listeners) => {
  const stores = ['KEYSTORE', 'TRUSTSTORE'].map((it) => [`KAFKA_SSL_${it}_FILENAME`, `${it}.jks`]);
  const names = ['KEYSTORE', 'KEY', 'TRUSTSTORE'];
  const properties = propertiesOf(
    {
      ...listeners,
      ...Object.fromEntries([...stores, ...names.map((it) => [`KAFKA_SSL_${it}_CREDENTIALS`, it])]),
      KAFKA_SSL_CLIENT_AUTH: 'required',
    },
    Object.fromEntries(names.map((it) => [`/etc/kafka/secrets/${it}`, `of ${it}\n`])),
  );
  expect(Object.fromEntries([...properties].filter(([key]) => key.startsWith('ssl.')))).toEqual({
    'ssl.keystore.location': '/etc/kafka/secrets/KEYSTORE.jks',
    'ssl.truststore.location': '/etc/kafka/secrets/TRUSTSTORE.jks',
    'ssl.keystore.password': 'of KEYSTORE',
    'ssl.key.password': 'of KEY',
    'ssl.truststore.password': 'of TRUSTSTORE',
    'ssl.client.auth': 'required',
  });
});

it('only an empty variable disables host name verification, and only for its own config', () => {
  const key = 'ssl.endpoint.identification.algorithm';
  const properties = propertiesOf({
    KAFKA_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM: 'https',
    KAFKA_LISTENER_NAME_IN_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM: '',
    KAFKA_SSL_CLIENT_AUTH: '',
  });
  expect([...properties].filter(([it]) => it.includes('ssl.'))).toEqual([
    [key, 'https'],
    [`listener.name.in.${key}`, ''],
  ]);
});

it.each<[Variables, string]>([
  [{ KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'OUT:PLAINTEXT,IN:SSL' }, 'SSL'],
  [{ KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'INNER:PLAINTEXT,OUT:SSL,in:SASL_SSL' }, 'SASL_SSL'],
  [{ KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'OUT:SSL,IN:PLAINTEXT' }, 'PLAINTEXT'],
  [{ KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'IN:PLAINTEXT,CONTROLLER:SSL,OUT:SSL' }, 'SSL'],
  [
    {
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9092,SASL_SSL://a:29092',
      KAFKA_INTER_BROKER_LISTENER_NAME: '',
      KAFKA_SECURITY_INTER_BROKER_PROTOCOL: 'SASL_SSL',
    },
    'SASL_SSL',
  ],
])('with %j, the added controller listener uses %s', (variables, protocol) => {
  const map = propertiesOf({ ...VOTER, ...variables }).get(MAP)!;
  expect(map.match(/CONTROLLER:\w+/g)).toEqual([`CONTROLLER:${protocol}`]);
});

it('the added controller listener gets the configs of the inter-broker listener, and of no other', () => {
  const properties = propertiesOf({
    ...VOTER,
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'OUT:SSL,IN:SSL',
    KAFKA_LISTENER_NAME_IN_SSL_CLIENT_AUTH: 'required',
    KAFKA_LISTENER_NAME_OUT_SSL_CLIENT_AUTH: 'none',
    KAFKA_LISTENER_NAME_INNER_SSL_PROTOCOL: 'TLSv1.2',
  });
  expect([...properties].filter(([key]) => /\.controller\./.test(key))).toEqual([
    ['listener.name.controller.ssl.client.auth', 'required'],
  ]);
});

it.each([
  ['PLAINTEXT', 'User:ann; User:ANONYMOUS', true],
  ['PLAINTEXT', 'User:ann', false],
  ['SSL', 'User:ann', true],
  ['SSL', ' ; ', false],
])('voters that use %s and have the super users "%s" start: %s', (protocol, users, starts) => {
  const superUsers = (): string | undefined =>
    propertiesOf({
      ...VOTER,
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: `OUT:SSL,IN:${protocol}`,
      KAFKA_AUTHORIZER_CLASS_NAME: STANDARD_AUTHORIZER,
      KAFKA_SUPER_USERS: users,
    }).get('super.users');
  if (starts) expect(superUsers()).toBe(users);
  else expect(superUsers).toThrow('only as super users');
});

it.each<[string, Variables, Variables]>([
  [
    'bitnami/kafka',
    { KAFKA_BROKER_USER: 'ann', KAFKA_BROKER_PASSWORD: 'a' },
    { KAFKA_CLIENT_USERS: 'ann', KAFKA_CLIENT_PASSWORDS: 'a' },
  ],
  [
    'bitnami/kafka',
    { KAFKA_CLIENT_USERS: 'ann', KAFKA_BROKER_USER: 'old' },
    { KAFKA_CLIENT_USERS: 'ann', KAFKA_BROKER_USER: 'old' },
  ],
  ['apache/kafka', { KAFKA_BROKER_USER: 'old' }, { KAFKA_BROKER_USER: 'old' }],
])('%s reads the former variables %j as %j', (image, variables, expected) => {
  const facts = { publishedPorts: null, hasMountedConfigs: false, isOverridden: false };
  expect(entryVariables(findImage(image)!, variables, facts)).toEqual(expected);
});

it("confluent-local's plaintext defaults replace no protocol map", () => {
  const map = 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:SASL_PLAINTEXT';
  const variables = { KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: map };
  const facts = { publishedPorts: null, hasMountedConfigs: false, isOverridden: false };
  const image = findImage('confluentinc/confluent-local')!;
  expect(entryVariables(image, variables, facts)).toMatchObject(variables);
  expect(entryVariables(image, {}, { ...facts, hasMountedConfigs: true })).toEqual({});
});

it.each([
  ['/etc/kafka/server.properties', undefined, true],
  ['/opt/kafka/libs/login-handler.jar', undefined, true],
  ['/opt/kafka/libs/login-handler.jar', '/own.properties', true],
  ['/docker-entrypoint-initdb.d/users.sh', undefined, true],
  ['/etc/kafka/server.properties', '/own.properties', false],
  ['/mnt/shared/config/server.properties', undefined, false],
  ['/opt/jmx_prometheus_javaagent.jar', undefined, false],
  ['/etc/kafka/client.properties', undefined, false],
])('%s may have settings that a broker with the file %s would miss: %s', (path, file, isUnread) => {
  expect(findUnreadBrokerFile([path], file)).toBe(isUnread ? path : undefined);
});

it("a service's own properties file or jar is reported, because it may require a login", () => {
  const paths = ['/users', '/etc/schema-registry.properties', '/kafka-rest.properties', '/a.jar'];
  expect(paths.filter((it) => findUnreadServiceFile([it]))).toEqual(paths.slice(1));
});

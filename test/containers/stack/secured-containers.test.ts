/** Tests who gets into the brokers and services that replace Kafka's and Confluent's images. */
import { expect, it } from 'vitest';
import type { Container } from '../../../src/containers/stack/container.ts';
import { newLocalCertificate } from '../../../src/platform/tls/local-certificate.ts';
import { accessAt, portOf, serve, TestStack, type Texts } from './test-stack.ts';

const IMAGE = 'apache/kafka:4.0.0';
const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const JAAS_OPTION = '-Djava.security.auth.login.config=/jaas';
const USERS = `${PLAIN} user_ann="a" user_bob="b";`;
const AUTHORIZER = { KAFKA_AUTHORIZER_CLASS_NAME: 'kafka.security.authorizer.AclAuthorizer' };
const [OUTSIDE, INSIDE] = [9092, 29092];

function listeners(protocol: string, host: string = 'kafka'): Texts {
  return {
    KAFKA_LISTENERS: `OUT://:${OUTSIDE},IN://:${INSIDE}`,
    KAFKA_ADVERTISED_LISTENERS: `OUT://${host}:${OUTSIDE},IN://${host}:${INSIDE}`,
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: `OUT:${protocol},IN:PLAINTEXT,CONTROLLER:PLAINTEXT`,
    KAFKA_INTER_BROKER_LISTENER_NAME: 'IN',
    KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
    KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
  };
}

/** Returns the port of the listener that Odradek adds for the nodes and its own tools, and the login for it. */
function innerListener({ server }: Container): { port: number; login: string } {
  const { adminClient } = server!.kafka!;
  const jaas = adminClient.get('sasl.jaas.config') ?? '';
  const [, name, password] = /username="?([\w-]+)"? password="?([\w-]+)/.exec(jaas) ?? [];
  const port = Number(adminClient.get('bootstrap.servers')!.split(':')[1]);
  return { port, login: `PLAIN ${name} ${password}` };
}

function accessOfAll(port: number, logins: readonly (string | undefined)[]): Promise<string[]> {
  return Promise.all(logins.map((it) => accessAt(port, it)));
}

it.each<[string, Texts, Texts]>([
  ['a variable', { KAFKA_LISTENER_NAME_OUT_PLAIN_SASL_JAAS_CONFIG: USERS }, {}],
  ['a JAAS file', { KAFKA_OPTS: JAAS_OPTION }, { '/jaas': `KafkaServer { ${USERS} };` }],
  ["Bitnami's variables", { KAFKA_CLIENT_USERS: 'ann,bob', KAFKA_CLIENT_PASSWORDS: 'a,b' }, {}],
  [
    "Bitnami's password file",
    { KAFKA_CLIENT_USERS: 'ann,bob', KAFKA_CLIENT_PASSWORDS_FILE: '/run/secrets/kafka' },
    { '/run/secrets/kafka': 'a,b\n' },
  ],
])('a broker admits only the users of %s, and applies its ACLs', async (_, users, files) => {
  await using stack = new TestStack();
  const variables = { ...listeners('SASL_PLAINTEXT'), ...users, ...AUTHORIZER };
  const kafka = await serve(
    stack.add('kafka', IMAGE, { ...variables, KAFKA_SUPER_USERS: 'User:ann' }, files),
  );
  const inner = innerListener(kafka);
  const logins = ['PLAIN ann a', 'PLAIN bob b', 'PLAIN ann b', undefined, inner.login];
  expect(await accessOfAll(portOf(kafka, OUTSIDE), logins)).toEqual([
    ...['allowed', 'denied'],
    ...['refused', 'refused', 'refused'],
  ]);
  expect(await accessOfAll(inner.port, logins)).toEqual([...Array(4).fill('refused'), 'allowed']);
  expect(await accessAt(portOf(kafka, INSIDE))).toBe('denied');
});

const { key, certificate, ca } = newLocalCertificate([], Date.now());
const MUTUAL_TLS = {
  KAFKA_SSL_KEYSTORE_TYPE: 'PEM',
  KAFKA_SSL_KEYSTORE_KEY: key,
  KAFKA_SSL_KEYSTORE_CERTIFICATE_CHAIN: certificate,
  KAFKA_SSL_TRUSTSTORE_TYPE: 'PEM',
  KAFKA_SSL_TRUSTSTORE_CERTIFICATES: ca,
  KAFKA_SSL_CLIENT_AUTH: 'required',
};

it.each<[string, Texts, string, string]>([
  ['no security', listeners('PLAINTEXT'), 'allowed', 'allowed'],
  ['only ACLs', { ...listeners('PLAINTEXT'), ...AUTHORIZER }, 'denied', 'refused'],
  [
    'only SASL',
    { ...listeners('SASL_PLAINTEXT'), KAFKA_LISTENER_NAME_OUT_PLAIN_SASL_JAAS_CONFIG: USERS },
    'refused',
    'refused',
  ],
  ['only TLS', { ...listeners('SSL'), ...MUTUAL_TLS }, 'refused', 'refused'],
])("with %s, Odradek's inner listener is no way around it", async (_, variables, outer, inner) => {
  await using stack = new TestStack();
  const kafka = await serve(stack.add('kafka', IMAGE, variables));
  expect(await accessAt(portOf(kafka, OUTSIDE))).toBe(outer);
  expect(await accessAt(innerListener(kafka).port)).toBe(inner);
  const { staticProperties } = kafka.server!.kafka!.launch.nodes.process!.config;
  expect(staticProperties.get('ssl.client.auth')).toBe(variables['KAFKA_SSL_CLIENT_AUTH']);
  expect(staticProperties.get('listeners')!.match(/:\/\/(?!127\.0\.0\.1:)/)).toBeNull();
});

it('each stack has a password of its own for its nodes', async () => {
  await using stack = new TestStack();
  const [first, second] = await Promise.all(
    ['a', 'b'].map((it) =>
      serve(stack.add(it, IMAGE, { ...listeners('PLAINTEXT', it), ...AUTHORIZER })),
    ),
  );
  expect(await accessAt(innerListener(first!).port, innerListener(second!).login)).toBe('refused');
});

it('one secured broker closes the inner listeners of its whole cluster', async () => {
  await using stack = new TestStack();
  const member = (id: number, protocol: string): Container =>
    stack.add(`kafka${id}`, IMAGE, {
      ...listeners(protocol, `kafka${id}`),
      KAFKA_NODE_ID: String(id),
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka1:9093,2@kafka2:9093',
      KAFKA_LISTENER_NAME_OUT_PLAIN_SASL_JAAS_CONFIG: USERS,
    });
  const brokers = await Promise.all(
    [member(1, 'PLAINTEXT'), member(2, 'SASL_PLAINTEXT')].map(serve),
  );
  for (const { port, login } of brokers.map(innerListener))
    expect(await accessOfAll(port, [undefined, 'PLAIN ann a', login])).toEqual([
      'refused',
      'refused',
      'allowed',
    ]);
  expect(await accessAt(portOf(brokers[1]!, OUTSIDE))).toBe('refused');
});

const SERVICES = {
  registry: ['cp-schema-registry', 'SCHEMA_REGISTRY_', 'KAFKASTORE_BOOTSTRAP_SERVERS'],
  rest: ['cp-kafka-rest', 'KAFKA_REST_', 'BOOTSTRAP_SERVERS'],
  connect: ['cp-kafka-connect', 'CONNECT_', 'BOOTSTRAP_SERVERS'],
} as const;
const LOGIN_FILES = {
  '/jaas': 'Callers { org.eclipse.jetty.jaas.spi.PropertyFileLoginModule required file="/u"; };',
  '/u': 'ann: a, writer',
};
const BASIC = {
  AUTHENTICATION_METHOD: 'BASIC',
  AUTHENTICATION_REALM: 'Callers',
  AUTHENTICATION_ROLES: 'writer',
};

function service(
  stack: TestStack,
  kind: keyof typeof SERVICES,
  settings: Texts,
  files: Texts = LOGIN_FILES,
): Promise<Container> {
  const [image, prefix, servers] = SERVICES[kind];
  const all = { [servers]: `kafka:${INSIDE}`, LISTENERS: 'http://0.0.0.0:80', ...settings };
  const variables = Object.entries(all).map(([name, it]) => [prefix + name, it]);
  const withJaas = { ...Object.fromEntries(variables), KAFKA_OPTS: JAAS_OPTION };
  return serve(stack.add(kind, `confluentinc/${image}:8.0.0`, withJaas, files));
}

it.each([
  ['registry', '/subjects'],
  ['rest', '/topics'],
] as const)('the %s serves %s only after a login', async (kind, path) => {
  await using stack = new TestStack();
  await serve(stack.add('kafka', IMAGE, listeners('PLAINTEXT')));
  const url = `http://127.0.0.1:${portOf(await service(stack, kind, BASIC), 80)}${path}`;
  const statuses = ['', 'ann:b', 'ann:a'].map(async (login) => {
    const headers = login === '' ? {} : { authorization: `Basic ${btoa(login)}` };
    return (await fetch(url, { headers })).status;
  });
  expect(await Promise.all(statuses)).toEqual([401, 401, 200]);
});

const EXTENSION =
  'org.apache.kafka.connect.rest.basic.auth.extension.BasicAuthSecurityRestExtension';
const KINDS = ['registry', 'rest', 'connect'] as const;

it.each<[keyof typeof SERVICES, string, string]>([
  ...KINDS.flatMap((kind): [typeof kind, string, string][] => [
    [kind, 'AUTHENTICATION_METHOD', 'BEARER'],
    [kind, 'SSL_CLIENT_AUTHENTICATION', 'REQUIRED'],
    [kind, 'SSL_CLIENT_AUTH', 'true'],
    [kind, 'ODRADEK_PLUGINS', '/plugin.js'],
  ]),
  ['registry', 'RESOURCE_EXTENSION_CLASS', 'com.example.Security'],
  ['rest', 'KAFKA_REST_RESOURCE_EXTENSION_CLASS', 'com.example.Security'],
  ['connect', 'AUTHENTICATION_METHOD', 'BASIC'],
  ['connect', 'REST_EXTENSION_CLASSES', EXTENSION],
  ['connect', 'LISTENERS_HTTPS_SSL_CLIENT_AUTH', 'required'],
])('the %s does not start open with %s=%s', async (kind, name, value) => {
  await using stack = new TestStack();
  await expect(service(stack, kind, { [name]: value })).rejects.toThrow(SERVICES[kind][1] + name);
});

it('a service does not start without the settings of its own properties file', async () => {
  await using stack = new TestStack();
  const files = { '/etc/schema-registry/schema-registry.properties': '' };
  await expect(service(stack, 'registry', {}, files)).rejects.toThrow('it has its own /etc/');
});

it('a service gets no access to a SASL listener that its own settings do not give', async () => {
  await using stack = new TestStack();
  const users = { KAFKA_LISTENER_NAME_OUT_PLAIN_SASL_JAAS_CONFIG: USERS };
  await serve(stack.add('kafka', IMAGE, { ...listeners('SASL_PLAINTEXT'), ...users }));
  await expect(service(stack, 'rest', { BOOTSTRAP_SERVERS: `kafka:${OUTSIDE}` })).rejects.toThrow(
    'it uses PLAINTEXT, but the listener at kafka:9092 uses SASL_PLAINTEXT',
  );
});

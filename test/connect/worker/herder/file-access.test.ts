/** Which local files a connector's config may name. */
import { existsSync, mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { KafkaConfig } from '../../../../src/broker/core/config/kafka-config.ts';
import {
  findApiExposure,
  findBrokerExposure,
  findClusterExposure,
} from '../../../../src/connect/start/exposure.ts';
import { validateConnector } from '../../../../src/connect/worker/herder/validate.ts';
import { PluginCatalog } from '../../../../src/connect/worker/plugins/catalog.ts';
import { FileAccess } from '../../../../src/connect/worker/settings/file-access.ts';
import { defaultWorkerSettings } from '../../../../src/connect/worker/settings/worker-settings.ts';
import { startTestBroker } from '../../../../src/testing/index.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.js';
import { POLL_OPTIONS, restClient } from './test-worker.ts';

const root = temporaryDirectory();
const at = (path: string) => `${root}/${path}`;
for (const name of ['open', 'open/data', 'opener', 'private', 'private/inner', 'listed'])
  mkdirSync(at(name));
for (const name of ['open', 'open/data', 'private', 'listed'])
  writeFileSync(at(`${name}/values`), 'topic=t');

/** Adds a link in the allowed directory, and returns its path. */
function linkTo(target: string): string {
  const link = `${mkdtempSync(at('open/links-'))}/link`;
  symlinkSync(at(target), link, 'junction');
  return link;
}

const PROVIDER = 'org.apache.kafka.common.config.provider.';
const plugins = new PluginCatalog();
const sink = (file: string) => ({ 'connector.class': 'FileStreamSink', topics: 't', file });
const jdbc = (url: string) => ({
  'connector.class': 'io.confluent.connect.jdbc.JdbcSinkConnector',
  topics: 't',
  'connection.url': url,
});
const withJaas = (options: string) => ({
  ...sink(''),
  'consumer.override.sasl.jaas.config': `com.sun.security.auth.module.Krb5LoginModule required ${options};`,
});
const propertiesOf = (config: object) => new Map(Object.entries({ name: 'a', ...config }));
const variable = (text: string) => ({ ...sink(''), topics: `\${${text}}` });

function contextOf(confinedBecause: string | null = 'it is a test') {
  const settings = {
    ...defaultWorkerSettings({ bootstrapServers: '127.0.0.1:1' }),
    files: { confinedBecause, allowedPaths: [at('open/')], deniedPaths: [at('open/data')] },
    configProviders: new Map([
      ['config.providers', 'file,dir,listed'],
      ['config.providers.file.class', `${PROVIDER}FileConfigProvider`],
      ['config.providers.dir.class', `${PROVIDER}DirectoryConfigProvider`],
      ['config.providers.listed.class', `${PROVIDER}FileConfigProvider`],
      ['config.providers.listed.param.allowed.paths', at('listed/')],
    ]),
  };
  return { settings, plugins, files: new FileAccess(settings) };
}

async function errorsOf(config: object, context = contextOf()): Promise<string> {
  return (await validateConnector(propertiesOf(config), context)).errors
    .map(({ message }) => message)
    .join('\n');
}

describe('a confined worker', () => {
  const secret = at('private/values');
  const REFUSED = /is not allowed.*because it is a test.*odradek.allowed.paths/;
  it.each([
    ['a FileStream sink', sink(secret)],
    ['a directory with the same prefix', sink(at('opener/a'))],
    ['a parent directory', sink(at('open/../private/a'))],
    ['a FileStream source', { 'connector.class': 'FileStreamSource', topic: 't', file: secret }],
    [
      'a Datagen schema',
      { 'connector.class': 'Datagen', 'kafka.topic': 't', 'schema.filename': secret },
    ],
    ['a SQLite database', jdbc(`jdbc:sqlite:${secret}`)],
    ['a path that the driver trims', jdbc(`jdbc:sqlite: ${secret}`)],
    [
      'a trust store of MySQL',
      jdbc(`jdbc:mysql://db/d?trustCertificateKeyStoreUrl=file:${secret}`),
    ],
    [
      'a key store of MySQL',
      jdbc(`jdbc:mysql://db/d?clientCertificateKeyStoreUrl=file://${secret}`),
    ],
    ['a keytab', withJaas(`useKeyTab=true keyTab="file:${secret}" principal=a`)],
    ['a credential cache', withJaas(`useTicketCache=true ticketCache="${secret}"`)],
    ["the worker's credential cache", withJaas('useTicketCache=true')],
    [
      "the HDFS sink's keytab",
      {
        'connector.class': 'io.confluent.connect.hdfs.HdfsSinkConnector',
        topics: 't',
        'store.url': 'webhdfs://127.0.0.1:1',
        'flush.size': '1',
        'hdfs.authentication.kerberos': 'true',
        'connect.hdfs.principal': 'a@B',
        'connect.hdfs.keytab': secret,
      },
    ],
    ['a SQLite URI', jdbc(`jdbc:sqlite:file:${secret}`)],
    ['a key in a JDBC URL', jdbc(`jdbc:postgresql://127.0.0.1:1/db?sslkey=${secret}`)],
    [
      'a key in a driver property',
      { ...jdbc('jdbc:postgresql://127.0.0.1:1/db'), 'connection.sslcert': secret },
    ],
    [
      "Debezium's JDBC sink",
      {
        ...jdbc(`jdbc:sqlite:${secret}`),
        'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
      },
    ],
    [
      'a JDBC source',
      { 'connector.class': 'JdbcSource', mode: 'bulk', 'connection.url': `jdbc:sqlite:${secret}` },
    ],
    [
      "Debezium's key",
      {
        'connector.class': 'PostgresConnector',
        'topic.prefix': 'p',
        'plugin.name': 'pgoutput',
        'database.hostname': '127.0.0.1',
        'database.port': '1',
        'database.user': 'u',
        'database.dbname': 'd',
        'database.sslkey': secret,
      },
    ],
    ["a client's key store", { ...sink(''), 'consumer.override.ssl.keystore.location': secret }],
    [
      'a token file',
      {
        ...sink(''),
        'admin.override.sasl.oauthbearer.token.endpoint.url': pathToFileURL(secret).href,
      },
    ],
    ...['file', 'private.key.file', 'template.file'].map(
      (name): [string, Record<string, string>] => [
        `an assertion's ${name}`,
        { ...sink(''), [`admin.override.sasl.oauthbearer.assertion.${name}`]: secret },
      ],
    ),
    [
      "a token endpoint's key store",
      {
        ...sink(''),
        'admin.override.sasl.jaas.config': `Module required ssl.keystore.location=${JSON.stringify(secret)};`,
      },
    ],
    ['a file provider', variable(`file:${secret}:topic`)],
    ['a directory provider', variable(`dir:${at('private')}:values`)],
  ])('refuses %s', async (_name, config) => {
    expect(await errorsOf(config)).toMatch(REFUSED);
  });

  it.each([
    ['a link', 'private/inner', '/new'],
    ['a link to a missing file', 'private/absent', ''],
  ])('refuses %s', async (_name, target, rest) => {
    expect(await errorsOf(sink(linkTo(target) + rest))).toMatch(REFUSED);
  });

  it('resolves a link before the .. that follows it', async () => {
    expect(await errorsOf(sink(`${linkTo('private/inner')}/../new`))).toContain(
      'The path in the setting "file" is not allowed',
    );
  });

  it("accepts allowed paths, and those in a provider's allowed.paths", async () => {
    const configs = [
      sink(at('open/new/a')),
      variable(`file:${at('open/values')}:topic`),
      variable(`listed:${at('listed/values')}:topic`),
    ];
    expect(await Promise.all(configs.map((it) => errorsOf(it)))).toEqual(['', '', '']);
  });

  it("accepts the files of the operator's connectors, but no secret as a data file", async () => {
    const context = contextOf();
    const own = { ...variable(`file:${secret}:topic`), file: at('private/out') };
    context.files.allowFilesOf(
      await plugins.find('connector', 'FileStreamSink'),
      propertiesOf(own),
    );
    expect(await errorsOf(own, context)).toBe('');
    for (const file of [secret, at('private/other')])
      expect(await errorsOf(sink(file), context)).toContain('is not allowed');
  });
});

it.each([['it is a test'], [null]])(
  'the data directory is never allowed (confined because %s)',
  async (reason) => {
    for (const config of [
      sink(at('open/data/t-0/0.log')),
      variable(`file:${at('open/data/values')}:topic`),
    ])
      expect(await errorsOf(config, contextOf(reason))).toContain('data directory');
    expect(await errorsOf(sink(at('private/a')), contextOf(null))).toBe('');
  },
);

it('a worker is confined if another host can submit a connector without authenticating', () => {
  const listenersAreExposed = (listeners: string) => {
    const config = new KafkaConfig(
      new Map(
        Object.entries({
          'process.roles': 'broker,controller',
          'node.id': '1',
          listeners,
          'advertised.listeners': listeners.replaceAll(/\/\/[^:]*/g, '//kafka'),
          'inter.broker.listener.name': 'PLAINTEXT',
          'controller.listener.names': 'CONTROLLER',
          'listener.security.protocol.map':
            'SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
          'controller.quorum.voters': '1@kafka:3',
        }),
      ),
      'kafka',
    );
    return findBrokerExposure({ config, listeners: [] }) !== null;
  };
  const listeners = [
    'PLAINTEXT://:2,CONTROLLER://localhost:3',
    'SASL_SSL://0.0.0.0:1,PLAINTEXT://10.0.0.1:2,CONTROLLER://localhost:3',
    'SASL_SSL://0.0.0.0:1,PLAINTEXT://localhost:2,CONTROLLER://:3',
    'SASL_SSL://0.0.0.0:1,PLAINTEXT://localhost:2,CONTROLLER://localhost:3',
  ];
  expect(listeners.map(listenersAreExposed)).toEqual([true, true, true, false]);
  const clusterIsExposed = (bootstrapServers: string, protocol = 'PLAINTEXT') =>
    findClusterExposure(
      defaultWorkerSettings({
        bootstrapServers,
        properties: new Map([['security.protocol', protocol]]),
      }),
    ) !== null;
  expect([clusterIsExposed('kafka:9092'), clusterIsExposed('kafka:9092', 'SSL')]).toEqual([
    true,
    true,
  ]);
  expect([clusterIsExposed('kafka:9092', 'SASL_SSL'), clusterIsExposed('[::1]:9092')]).toEqual([
    false,
    false,
  ]);
  expect([findApiExposure('0.0.0.0', true), findApiExposure('127.0.0.1', false)]).toEqual([
    null,
    null,
  ]);
  expect(findApiExposure('0.0.0.0', false)).toContain('REST API');
});

it('checks the configs that a Kafka client writes to the config topic', async () => {
  await using kafka = await startTestBroker({
    timeoutMs: POLL_OPTIONS.timeout,
    dataDir: at('broker'),
    connect: {
      worker: { 'odradek.allowed.paths': at('broker'), 'offset.storage.partitions': 1 },
      connectors: [{ name: 'own', ...sink(at('private/own')) }],
    },
  });
  const api = restClient(new URL(kafka.connectUrl!).host);
  const write = (key: string, json: object) =>
    kafka.produce('connect-configs', { key, value: JSON.stringify(json) });
  await api.waitForStates('own', 'RUNNING', 'RUNNING');
  await write('connector-other', { properties: { name: 'other', ...sink(at('broker/planted')) } });
  await api.waitForStates('other', 'FAILED');
  expect((await api.get('/connectors/other/status')).connector.trace).toContain('data directory');
  await write('task-other-0', { properties: { name: 'other', ...sink(at('private/planted')) } });
  await write('commit-other', { tasks: 1 });
  await api.waitForStates('other', 'FAILED', 'FAILED');
  expect(
    ['private/own', 'private/planted', 'broker/planted'].map((it) => existsSync(at(it))),
  ).toEqual([true, false, false]);
});

/**
 * Starts each kind of entry point with all the options that it has, and uses what each option provides. A service starts
 * with its first request, so the short tier calls one service of each entry point, and checks the addresses of the others.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { ConfigResourceTypes, Kafka, type KafkaConfig, logLevel } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { serveHost } from '../../src/cli/host/serve-host.ts';
import { type Cluster, type ServiceAccess, startBroker, startCluster } from '../../src/index.ts';
import { BrokerHost } from '../../src/testing/host/broker-host.ts';
import { startHostedBroker } from '../../src/testing/hosted/index.ts';
import { startTestBroker, startTestCluster, type TopicAccess } from '../../src/testing/index.ts';
import { openShared, startSharedBroker } from '../../src/testing/library/shared-broker.ts';
import { buildProgram, killAll, Odradek } from '../cli/program-process.ts';
import { waitUntil } from '../support/progress.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { SAMPLED, shareOf } from '../support/tier.ts';

type Started = Pick<ServiceAccess, 'schemaRegistryUrl' | 'restUrl' | 'connectUrl'> &
  Partial<Pick<TopicAccess, 'records'>> & {
    readonly adminUrl: string | null;
    readonly tls: { readonly ca: string } | null;
    clientSettings(): { readonly kafkajs: KafkaConfig };
    stop(): Promise<unknown>;
  };

const timeoutMs = 60_000;
const directory = temporaryDirectory();
const AUTHORIZATION = `Basic ${btoa('alice:secret')}`;
const BILL = { type: 'record', name: 'Bill', fields: [{ name: 'total', type: 'int' }] };
const OPTIONS = {
  users: { alice: 'secret' },
  tls: true,
  strict: true,
  kafkaVersion: '3.6',
  config: {
    'log.retention.hours': 77,
    'offsets.topic.num.partitions': 1,
    'group.initial.rebalance.delay.ms': 0,
    'broker.heartbeat.interval.ms': 200,
  },
  console: true,
  schemaRegistry: true,
  rest: true,
  connect: true,
  topics: {
    orders: { partitions: 2 },
    bills: { valueSchema: { type: 'AVRO', schema: BILL }, records: [{ value: { total: 3 } }] },
  },
  from: '',
} as const;

type Option = keyof typeof OPTIONS;
type EntryPoint = {
  readonly name: string;
  readonly brokers?: number;
  /** The options that the entry point does not have. The manual's table of entry points gives the reasons. */
  readonly lacks?: readonly Option[];
  start(options: object): Promise<Started>;
};

const ENTRY_POINTS: readonly EntryPoint[] = [
  {
    name: 'startBroker',
    lacks: ['topics', 'from'],
    start: (it) => startBroker({ ...it, port: 0, adminPort: 0 }),
  },
  {
    name: 'startCluster',
    brokers: 2,
    lacks: ['topics', 'from'],
    start: (it) => startCluster(it).then(withAdmin),
  },
  { name: 'startTestBroker', start: (it) => startTestBroker({ ...it, timeoutMs }) },
  {
    name: 'startTestCluster',
    brokers: 2,
    start: (it) => startTestCluster({ ...it, timeoutMs }).then(withAdmin),
  },
  { name: 'the shared broker', start: shared },
  { name: 'a hosted broker', start: hosted },
  { name: 'a hosted cluster', brokers: 2, start: hosted },
  { name: 'odradek start', start: command },
  { name: 'odradek start --brokers', brokers: 2, lacks: ['from'], start: command },
];

const USES: Record<Option, (kafka: Started) => Promise<void>> = {
  async users(kafka) {
    const logIn = (password: string) =>
      withAdminClient(kafka, (it) => it.describeCluster(), {
        sasl: { mechanism: 'scram-sha-256', username: 'alice', password },
      });
    expect(await logIn('secret')).toHaveProperty('clusterId');
    await expect(logIn('guess')).rejects.toThrow('authentication failed');
  },
  async tls(kafka) {
    await expect(
      withAdminClient(kafka, (it) => it.describeCluster(), { ssl: true }),
    ).rejects.toThrow('certificate');
  },
  async strict(kafka) {
    expect(await configOf(kafka, 'group.consumer.heartbeat.interval.ms')).toBe('5000');
  },
  async kafkaVersion(kafka) {
    // Fetch version 16 came with Kafka 3.7. KafkaJS logs the broker's response.
    const seen: { apiKey: number; maxVersion: number }[] = [];
    const logCreator: KafkaConfig['logCreator'] =
      () =>
      ({ log }) =>
        seen.push(...(log['data']?.apiVersions ?? []));
    await withAdminClient(kafka, async () => {}, { logLevel: logLevel.DEBUG, logCreator });
    expect(seen.find(({ apiKey }) => apiKey === 1)?.maxVersion).toBe(15);
  },
  async config(kafka) {
    expect(await configOf(kafka, 'log.retention.hours')).toBe('77');
  },
  async console({ adminUrl }) {
    const response = await fetch(adminUrl!, { headers: { accept: 'text/html' } });
    expect(await response.text()).toContain('console.js');
  },
  async schemaRegistry(kafka) {
    const { id } = await call(kafka, `${kafka.schemaRegistryUrl}/subjects/ids/versions`, {
      schema: '"long"',
    });
    expect(await call(kafka, `${kafka.schemaRegistryUrl}/schemas/ids/${id}`)).toMatchObject({
      schema: '"long"',
    });
  },
  async rest(kafka) {
    const body = { value_schema: '"string"', records: [{ value: 'hello' }] };
    const result = await call(
      kafka,
      `${kafka.restUrl}/topics/greetings`,
      body,
      'application/vnd.kafka.avro.v2+json',
    );
    expect(result).toMatchObject({ value_schema_id: expect.any(Number), offsets: [{ offset: 0 }] });
    expect(await endsOf(kafka, 'greetings')).toEqual(['1']);
  },
  async connect(kafka) {
    const config = {
      'connector.class': 'Datagen',
      'kafka.topic': 'generated',
      quickstart: 'orders',
      'max.interval': '0',
      iterations: '1',
    };
    await withAdminClient(kafka, (it) =>
      it.createTopics({ topics: [{ topic: 'generated' }], waitForLeaders: false }),
    );
    expect(
      await call(kafka, `${kafka.connectUrl}/connectors`, { name: 'source', config }),
    ).toMatchObject({ name: 'source' });
    await expect
      .poll(() => endsOf(kafka, 'generated'), { timeout: timeoutMs, interval: 300 })
      .toEqual(['1']);
  },
  async topics(kafka) {
    expect(await endsOf(kafka, 'orders')).toEqual(['0', '0']);
    expect(await endsOf(kafka, 'bills')).toEqual(['1']);
    if (kafka.records !== undefined)
      expect(await kafka.records('bills')).toMatchObject([{ value: { total: 3 } }]);
  },
  async from(kafka) {
    expect(await endsOf(kafka, 'saved')).toEqual(['1']);
  },
};

beforeAll(async () => {
  buildProgram();
  const { kafkaVersion } = OPTIONS;
  const topics = { saved: { records: [{ value: 'a' }] } };
  await using broker = await startTestBroker({ topics, kafkaVersion });
  await (await broker.snapshot()).save(join(directory, '1'));
  await using cluster = await startTestCluster({ brokers: 2, topics, kafkaVersion });
  await (await cluster.snapshot()).save(join(directory, '2'));
});

afterAll(killAll);

const SERVICES = ['schemaRegistry', 'rest', 'connect'] as const;

describe.each(ENTRY_POINTS)('$name', (entryPoint) => {
  const { brokers, lacks = [], start } = entryPoint;
  const called = shareOf(SERVICES, ENTRY_POINTS.indexOf(entryPoint) % 3, 3);
  const uncalled: readonly Option[] = SERVICES.filter((it) => !called.includes(it));
  const names = (Object.keys(OPTIONS) as Option[]).filter((name) => !lacks.includes(name));
  let kafka: Started;

  beforeAll(async () => {
    const all = { ...OPTIONS, from: join(directory, String(brokers ?? 1)) };
    kafka = await start({
      ...Object.fromEntries(names.map((name) => [name, all[name]])),
      ...(brokers && { brokers }),
    });
  });

  it('runs its brokers', async () => {
    expect((await withAdminClient(kafka, (it) => it.describeCluster())).brokers).toHaveLength(
      brokers ?? 1,
    );
  });

  it.each(SERVICES)('has an HTTPS address for %s', (name) => {
    expect(kafka[`${name}Url`]).toMatch(/^https:\/\/\S+:\d+$/);
  });

  it.each(names.filter((it) => !uncalled.includes(it)))(`provides %s${SAMPLED}`, (name) =>
    USES[name](kafka),
  );

  afterAll(() => kafka?.stop());
});

function withAdmin<Own extends Cluster>(cluster: Own): Own & Pick<Started, 'adminUrl'> {
  return { ...cluster, adminUrl: cluster.brokers[0]!.adminUrl };
}

async function shared(options: object): Promise<Started> {
  const { address, stop } = await startSharedBroker(options);
  // A test runner serializes the address.
  const kafka = await openShared(JSON.parse(JSON.stringify(address)), { timeoutMs });
  return { ...kafka, stop: () => kafka.close().finally(stop) };
}

async function hosted(options: object): Promise<Started> {
  const server = await serveHost(new BrokerHost());
  process.env['ODRADEK_HOSTS'] = server.url;
  const kafka = await startHostedBroker({ ...options, timeoutMs }).finally(
    () => delete process.env['ODRADEK_HOSTS'],
  );
  return { ...kafka, stop: () => kafka.stop().finally(server.close) };
}

async function command({ from, brokers }: { from?: string; brokers?: number }): Promise<Started> {
  const topicsFile = join(directory, 'topics.json');
  writeFileSync(topicsFile, JSON.stringify(OPTIONS.topics));
  const program = new Odradek([
    ...'start --json --memory --port=0 --admin-port=0 --console --user=alice:secret --tls --strict'.split(
      ' ',
    ),
    ...'--kafka-version=3.6 --schema-registry=0 --rest=0 --connect-port=0 --log-level=error'.split(
      ' ',
    ),
    ...Object.entries(OPTIONS.config).map(([key, value]) => `--override=${key}=${value}`),
    `--topics=${topicsFile}`,
    from === undefined ? `--brokers=${brokers}` : `--from=${from}`,
  ]);
  const line = /^\{"bootstrapServers.*\n/m;
  await waitUntil(
    () => line.test(program.output) || program.child.exitCode !== null,
    'the addresses',
  );
  expect(program.output).toMatch(line);
  const addresses = JSON.parse(line.exec(program.output)![0]);
  const tls = { ca: readFileSync(addresses.caFile, 'utf8') };
  const sasl = { mechanism: 'plain', username: 'alice', password: 'secret' };
  const kafkajs = { brokers: addresses.bootstrapServers.split(','), ssl: tls, sasl };
  return {
    ...addresses,
    tls,
    clientSettings: () => ({ kafkajs }),
    stop: async () => expect(await program.stop()).toBe(0),
  };
}

async function withAdminClient<Result>(
  kafka: Started,
  use: (admin: ReturnType<Kafka['admin']>) => Promise<Result>,
  changes?: Partial<KafkaConfig>,
): Promise<Result> {
  const admin = new Kafka({
    ...kafka.clientSettings().kafkajs,
    connectionTimeout: timeoutMs,
    authenticationTimeout: timeoutMs,
    logLevel: logLevel.NOTHING,
    ...(changes && { ...changes, retry: { retries: 0 } }),
  }).admin();
  try {
    await admin.connect();
    return await use(admin);
  } finally {
    await admin.disconnect();
  }
}

async function configOf(kafka: Started, name: string): Promise<string | undefined> {
  const resources = [{ type: ConfigResourceTypes.BROKER, name: '1', configNames: [name] }];
  const described = await withAdminClient(kafka, (it) =>
    it.describeConfigs({ resources, includeSynonyms: false }),
  );
  return described.resources[0]!.configEntries[0]?.configValue;
}

async function endsOf(kafka: Started, topic: string): Promise<string[]> {
  return (await withAdminClient(kafka, (it) => it.fetchTopicOffsets(topic))).map(
    ({ high }) => high,
  );
}

/** Calls a service over HTTPS as the broker's user, with POST if there is a body. */
function call(
  { tls }: Started,
  url: string,
  body?: object,
  type: string = 'application/json',
): Promise<Record<string, unknown>> {
  const headers = { authorization: AUTHORIZATION, ...(body && { 'content-type': type }) };
  const options = { ca: tls!.ca, agent: false, method: body ? 'POST' : 'GET', headers };
  return new Promise((resolve, reject) => {
    const sent = request(url, options, (response) => resolve(text(response).then(JSON.parse)));
    sent.on('error', reject).end(JSON.stringify(body));
  });
}

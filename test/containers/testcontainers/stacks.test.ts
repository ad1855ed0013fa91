/** One case for each shape of a stack, without a daemon. KafkaJS and fetch are the suite's clients. */
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { buildProgram, killAll } from '../../cli/program-process.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { DockerRun } from './docker-client.ts';
import { clientOf, http, produce, STORE, type Started, SuiteNetwork } from './suite-network.ts';

const directory = temporaryDirectory();
const noDaemon = join(directory, 'none.sock');
const keyFile = (name: string): string =>
  fileURLToPath(new URL(`../../fixtures/keystores/${name}`, import.meta.url));
const PASSWORD = 'store-secret';
const POLL = { timeout: 50_000, interval: 100 };
const STARTED = /INFO \[KafkaServer id=\d+\] started \(kafka\.server\.KafkaServer\)\n/;
const ZOOKEEPER = { KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:9092' };
const SCHEMA = { schema: '"string"' };
const CONNECT = 'confluentinc/cp-kafka-connect:7.5.0';
const NO_RETRY = { retry: { retries: 0 } };
let run: DockerRun;

beforeAll(async () => {
  buildProgram();
  run = await DockerRun.start(noDaemon);
});
afterAll(async () => {
  await run.end();
  await killAll();
});

async function remove(...containers: Started[]): Promise<void> {
  for (const { id } of containers) await run.json(`DELETE /containers/${id}?force=1`);
}

function adminOf(broker: Started) {
  const admin = clientOf(broker).admin();
  onTestFinished(() => admin.disconnect());
  return admin;
}

describe('services', () => {
  let network: SuiteNetwork;
  let kafka: Started;
  let registry: Started;
  let worker: Started;
  const create = (name: string, config: object) => http(worker, '/connectors', { name, config });
  const datagen = { 'connector.class': 'DatagenConnector', quickstart: 'users', iterations: '1' };
  const avro = (url: string) => ({
    'value.converter': 'AvroConverter',
    'value.converter.schema.registry.url': url,
  });

  beforeAll(async () => {
    network = new SuiteNetwork(run);
    // A suite may start its containers in any order.
    registry = await network.registry({ [`${STORE}_BOOTSTRAP_SERVERS`]: 'PLAINTEXT://kafka:9093' });
    kafka = await network.kafka('kafka');
    worker = await network.start('connect', CONNECT, {
      CONNECT_BOOTSTRAP_SERVERS: 'kafka:9093',
      CONNECT_REST_PORT: 9092,
      CONNECT_PLUGIN_PATH: '/usr/share/java',
    });
    await network.logged(registry, /Server started, listening for requests/);
    await network.logged(worker, /Finished starting connectors and tasks/);
    return () => remove(worker, registry, kafka);
  });

  it('the REST proxy finds its broker and its registry by their aliases', async () => {
    const proxy = await network.start('rest', 'confluentinc/cp-kafka-rest', {
      KAFKA_REST_LISTENERS: 'http://0.0.0.0:9092',
      KAFKA_REST_BOOTSTRAP_SERVERS: 'kafka:9093',
      KAFKA_REST_SCHEMA_REGISTRY_URL: 'http://registry:9092',
    });
    await network.logged(proxy, /Server started/);
    const body = { value_schema: SCHEMA.schema, records: [{ value: 'a' }] };
    await http(proxy, '/topics/rest', body, 'application/vnd.kafka.avro.v2+json');
    expect(await produce(clientOf(kafka), 'rest')).toBe(1);
    expect(await http(registry, '/subjects/rest-value/versions/1')).toMatchObject(SCHEMA);
  });

  it('a built-in connector writes to the broker and the registry', async () => {
    await create('users', { ...datagen, ...avro('http://registry:9092'), 'kafka.topic': 'users' });
    const admin = adminOf(kafka);
    await expect.poll(() => http(registry, '/subjects'), POLL).toContain('users-value');
    await expect.poll(() => admin.fetchTopicOffsets('users'), POLL).toMatchObject([{ high: '1' }]);
  });

  it("a connector's localhost is not the host", async () => {
    const onConnection = vi.fn((socket) => socket.destroy());
    const server = createServer(onConnection).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const url = `jdbc:postgresql://127.0.0.1:${(server.address() as AddressInfo).port}/db`;
    await create('jdbc', {
      'connector.class': 'JdbcSourceConnector',
      'connection.url': url,
      mode: 'bulk',
      'connection.attempts': '1',
    });
    const status = async () => JSON.stringify(await http(worker, '/connectors/jdbc/status'));
    await expect.poll(status, POLL).toContain('ECONNREFUSED');
    expect(onConnection).not.toHaveBeenCalled();
  });

  const file = join(directory, 'written');
  it.each([
    ['a file connector', { 'connector.class': 'FileStreamSink', topics: 'rest', file }],
    ['standard input', { 'connector.class': 'FileStreamSource', topic: 'rest' }],
    [
      'SQLite',
      {
        'connector.class': 'JdbcSourceConnector',
        mode: 'bulk',
        'connection.url': `jdbc:sqlite:${file}`,
      },
    ],
    [
      'a schema file',
      {
        'connector.class': 'DatagenConnector',
        'kafka.topic': 'a',
        'schema.filename': keyFile('ca.pem'),
      },
    ],
  ])('Connect refuses %s', async (_what, config) => {
    expect((await create('refused', config)).message).toContain('needs Docker');
    expect(existsSync(file)).toBe(false);
  });

  it.each([
    [{ CONNECT_CONFIG_PROVIDERS: 'env' }, {}, 'it sets config.providers'],
    [{ CONNECT_ODRADEK_PLUGINS: 'plugin.js' }, {}, 'it sets CONNECT_ODRADEK_PLUGINS'],
    [{}, { 'plugins/a.jar': '' }, 'it has its own /plugins/a.jar'],
    [{ CONNECT_BOOTSTRAP_SERVERS: 'localhost:9093' }, {}, 'it finds no broker at localhost:9093'],
    [
      { CONNECT_BOOTSTRAP_SERVERS: 'kafka:9092' },
      {},
      'the listener at kafka:9092 advertises localhost:',
    ],
  ])(
    'a service with %j and the files %j fails with the reason',
    async (variables, files, reason) => {
      await expect(network.start('other', CONNECT, variables, files)).rejects.toThrow(reason);
    },
  );

  it('an alias does not resolve in another network', async () => {
    const { id } = await new SuiteNetwork(run).zookeeper();
    expect(await run.exec(id, 'kafka-topics --list --bootstrap-server kafka:9093')).toMatchObject({
      code: 127,
    });
  });
});

describe('clusters', () => {
  it('brokers that share a ZooKeeper form one cluster, which outlives its first broker', async () => {
    const network = new SuiteNetwork(run);
    const zookeeper = await network.zookeeper();
    await network.logged(zookeeper, /binding to port 0.0.0.0\/0.0.0.0:9092/);
    const variables = { ...ZOOKEEPER, KAFKA_DEFAULT_REPLICATION_FACTOR: 2 };
    const [first, second] = [
      await network.kafka('a', variables),
      await network.kafka('b', variables),
    ];
    const apart = await network.kafka('c', {
      KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:9092/apart',
      KAFKA_BROKER_ID: 7,
    });
    for (const it of [first, second, apart]) await network.logged(it, STARTED);
    const listed = await run.exec(
      zookeeper.id,
      'zookeeper-shell zookeeper:9092 ls /brokers/ids | tail -n 1',
    );
    expect(listed.output).toBe('[1001, 1002]\n');
    expect((await adminOf(apart).describeCluster()).brokers).toMatchObject([{ nodeId: 7 }]);
    expect(await produce(clientOf(first), 't')).toBe(0);
    await run.json(`POST /containers/${first.id}/stop`);
    expect(await produce(clientOf(second), 't')).toBe(1);
    await run.json(`POST /containers/${first.id}/start`);
    const admin = adminOf(second);
    const isr = async () =>
      (await admin.fetchTopicMetadata({ topics: ['t'] })).topics[0]!.partitions[0]!.isr;
    await expect.poll(isr, POLL).toHaveLength(2);
    const registry = await network.registry({ [`${STORE}_CONNECTION_URL`]: 'zookeeper:9092' });
    await network.logged(registry, /Server started/);
    expect(await http(registry, '/subjects/s/versions', SCHEMA)).toMatchObject({ id: 1 });
    await expect(network.kafka('d', { ...ZOOKEEPER, KAFKA_BROKER_ID: 1002 })).rejects.toThrow(
      'also has the id 1002',
    );
    await remove(registry, first, second, apart);
  });

  it('one audit covers all brokers of a cluster', async () => {
    const own = await DockerRun.start(noDaemon, '--audit');
    const network = new SuiteNetwork(own);
    await network.zookeeper();
    const [first, second] = [
      await network.kafka('a', ZOOKEEPER),
      await network.kafka('b', ZOOKEEPER),
    ];
    for (const it of [first, second]) await network.logged(it, STARTED);
    const topics = [1001, 1002].map((id) => ({
      topic: `on-${id}`,
      replicaAssignment: [{ partition: 0, replicas: [id] }],
    }));
    await adminOf(first).createTopics({ topics, waitForLeaders: false });
    for (const { topic } of topics) await produce(clientOf(first), topic);
    await own.json(`DELETE /containers/${first.id}?force=1`);
    expect(await own.end()).toContain('2 records sent');
  });

  it('ZooKeeper passes a health check in silence, and refuses a real client with a line', async () => {
    const { port } = await new SuiteNetwork(run).zookeeper();
    const ask = (request: string) => text(connect(port, '127.0.0.1').end(request));
    expect(await ask('ruok\n')).toBe('imok');
    expect(run.program.output).not.toContain('a ZooKeeper client');
    await ask(`\0\0\0\x2d${'\0'.repeat(0x2d)}`);
    await run.printed('a ZooKeeper client was refused');
  });

  it('nodes that share a quorum form one cluster, and a paused broker leaves it', async () => {
    const network = new SuiteNetwork(run);
    const node = (id: number, roles: string, listeners: string) => ({
      KAFKA_NODE_ID: id,
      KAFKA_PROCESS_ROLES: roles,
      KAFKA_LISTENERS: listeners,
      KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@n1:9094,2@n2:9094',
      KAFKA_BROKER_HEARTBEAT_INTERVAL_MS: 200,
      KAFKA_BROKER_SESSION_TIMEOUT_MS: 2000,
    });
    const clients = 'HOST://:9092,INNER://:9093';
    const broker = await network.kafka('n3', node(3, 'broker', clients));
    const controller = await network.start(
      'n1',
      'confluentinc/cp-kafka:7.5.0',
      node(1, 'controller', 'CONTROLLER://:9094'),
    );
    const both = await network.kafka(
      'n2',
      node(2, 'broker,controller', `${clients},CONTROLLER://:9094`),
    );
    for (const it of [broker, controller, both]) await network.logged(it, STARTED);
    const stranger = { ...node(4, 'broker', clients), CLUSTER_ID: 'MkU3OEVBNTcwNTJENDM2Qk' };
    await expect(network.kafka('n4', stranger)).rejects.toThrow('differs from that of');
    const admin = adminOf(both);
    await expect.poll(async () => (await admin.describeCluster()).brokers, POLL).toHaveLength(2);
    await run.json(`POST /containers/${broker.id}/pause`);
    const ids = async () =>
      (await run.exec(both.id, 'kafka-metadata-shell --snapshot log ls /brokers')).output;
    await expect.poll(ids, POLL).toBe('2\n');
    await remove(broker, controller, both);
  });
});

describe('security', () => {
  const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule required';

  it('clients and services need a password of the copied JAAS file, and trust in the copied key store', async () => {
    const network = new SuiteNetwork(run);
    const variables = {
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'HOST:SASL_SSL,INNER:SASL_SSL',
      KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
      KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'PLAIN',
      KAFKA_OPTS: '-Djava.security.auth.login.config=/jaas.conf',
      KAFKA_SSL_KEYSTORE_FILENAME: 'broker.p12',
      KAFKA_SSL_KEYSTORE_CREDENTIALS: 'password',
    };
    const kafka = await network.kafka('kafka', variables, {
      'jaas.conf': `KafkaServer { ${plain} username=ann password=right user_ann=right; };`,
      'etc/kafka/secrets/broker.p12': readFileSync(keyFile('broker.p12')),
      'etc/kafka/secrets/password': PASSWORD,
    });
    const ssl = { ca: readFileSync(keyFile('ca.pem')) };
    const sasl = { mechanism: 'plain', username: 'ann', password: 'right' } as const;
    expect(await produce(clientOf(kafka, { ssl, sasl }), 't')).toBe(0);
    await expect(
      produce(clientOf(kafka, { ssl, sasl: { ...sasl, password: 'wrong' }, ...NO_RETRY }), 't'),
    ).rejects.toThrow(/authentication failed/i);
    await expect(produce(clientOf(kafka, { ssl: true, sasl, ...NO_RETRY }), 't')).rejects.toThrow(
      'certificate',
    );

    const registry = async (password: string, algorithm: string) => {
      const store = {
        [`${STORE}_BOOTSTRAP_SERVERS`]: 'kafka:9093',
        [`${STORE}_SECURITY_PROTOCOL`]: 'SASL_SSL',
        [`${STORE}_SASL_MECHANISM`]: 'PLAIN',
        [`${STORE}_SSL_TRUSTSTORE_LOCATION`]: '/ca.pem',
        [`${STORE}_SSL_TRUSTSTORE_TYPE`]: 'PEM',
        [`${STORE}_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM`]: algorithm,
        SCHEMA_REGISTRY_OPTS: '-Djava.security.auth.login.config=/jaas.conf',
      };
      const files = {
        'ca.pem': ssl.ca,
        'jaas.conf': `KafkaClient { ${plain} username=ann password=${password}; };`,
      };
      const started = await network.registry(store, files);
      await network.logged(started, /Server started/);
      return started;
    };
    await expect(registry('wrong', '')).rejects.toThrow('cannot authenticate');
    await expect(registry('right', 'https')).rejects.toThrow('altnames');
    expect(await http(await registry('right', ''), '/subjects/s/versions', SCHEMA)).toMatchObject({
      id: 1,
    });
  });

  it.each(['JKS', 'PEM'])(
    "Bitnami's %s files require a client's certificate, and no file of the host replaces them",
    async (type) => {
      const read = (name: string) => readFileSync(keyFile(name));
      const certs = 'opt/bitnami/kafka/config/certs/kafka';
      const ssl = { ca: read('ca.pem'), cert: read('chain.pem'), key: read('key-plain.pem') };
      const variables = {
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'HOST:SASL_SSL,INNER:PLAINTEXT',
        KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
        KAFKA_TLS_TYPE: type,
        KAFKA_TLS_HOST_CLIENT_AUTH: 'required',
        KAFKA_CERTIFICATE_PASSWORD: type === 'JKS' ? PASSWORD : '',
      };
      const kafka = await new SuiteNetwork(run).kafka('kafka', variables, {
        'bitnami/kafka/config/kafka_jaas.conf': `KafkaServer { ${plain} user_ann=right; };`,
        [`${certs}.keystore.jks`]: read('broker.p12'),
        [`${certs}.truststore.jks`]: read('truststore.jks'),
        [`${certs}.keystore.pem`]: ssl.cert,
        [`${certs}.keystore.key`]: ssl.key,
        [`${certs}.truststore.pem`]: ssl.ca,
      });
      const sasl = { mechanism: 'plain', username: 'ann', password: 'right' } as const;
      await expect(
        produce(clientOf(kafka, { ssl: { ca: ssl.ca }, sasl, ...NO_RETRY }), 't'),
      ).rejects.toThrow(/connection/i);
      const admin = clientOf(kafka, { ssl, sasl, ...NO_RETRY }).admin();
      onTestFinished(() => admin.disconnect());
      expect(await admin.listTopics()).toEqual([]);
      const configEntries = [
        { name: 'listener.name.host.ssl.keystore.location', value: keyFile('broker.p12') },
      ];
      const change = admin.alterConfigs({
        validateOnly: false,
        resources: [{ type: 4, name: '1', configEntries }],
      });
      await expect(change).rejects.toMatchObject({ type: 'INVALID_REQUEST' });
    },
  );

  it('a key store of the host is not read', async () => {
    const variables = {
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'HOST:SSL,INNER:PLAINTEXT',
      KAFKA_SSL_KEYSTORE_LOCATION: keyFile('broker.p12'),
      KAFKA_SSL_KEYSTORE_PASSWORD: PASSWORD,
    };
    await expect(new SuiteNetwork(run).kafka('kafka', variables)).rejects.toThrow(
      'which was not copied into the container',
    );
  });

  it('SCRAM users and ACLs come from the tools, before and after the startup', async () => {
    const network = new SuiteNetwork(run);
    const zookeeper = await network.zookeeper();
    const user =
      "--entity-type users --entity-name ann --add-config 'SCRAM-SHA-256=[password=right]'";
    await run.exec(zookeeper.id, `kafka-configs --zookeeper localhost:9092 --alter ${user}`);
    const variables = {
      ...ZOOKEEPER,
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'HOST:SASL_PLAINTEXT,INNER:PLAINTEXT',
      KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-256',
      KAFKA_AUTHORIZER_CLASS_NAME: 'kafka.security.authorizer.AclAuthorizer',
    };
    const kafka = await network.kafka(
      'kafka',
      variables,
      {},
      "kafka-storage format -S 'SCRAM-SHA-256=[name=bob,password=right]'",
    );
    await network.logged(kafka, STARTED);
    const grant =
      'kafka-acls --authorizer-properties zookeeper.connect=zookeeper:9092 --add --producer --topic t';
    expect(await run.exec(kafka.id, `${grant} --allow-principal User:ann`)).toMatchObject({
      code: 0,
    });
    const as = (username: string) =>
      clientOf(kafka, { sasl: { mechanism: 'scram-sha-256', username, password: 'right' } });
    expect(await produce(as('ann'), 't')).toBe(0);
    await expect(produce(as('bob'), 't')).rejects.toThrow('Not authorized');
    await remove(kafka);
  });
});

describe('as the image', () => {
  const BROKER_RESOURCE = 4;

  async function subscribe(own: DockerRun, ...variables: string[]): Promise<string> {
    const consumer = (await own.kafka(...variables)).client.consumer({ groupId: 'g' });
    onTestFinished(() => consumer.disconnect());
    await consumer.connect();
    return consumer.subscribe({ topic: 'new' }).then(
      () => 'subscribed',
      ({ type }) => type,
    );
  }

  it('KafkaJS subscribes to a new topic with ZooKeeper, but not with KRaft', async () => {
    expect(await subscribe(run, 'KAFKA_ZOOKEEPER_CONNECT=localhost:2181')).toBe('subscribed');
    expect(await subscribe(run)).toBe('UNKNOWN_TOPIC_OR_PARTITION');
  });

  it("--short-waits shortens a container's waits, and keeps Kafka's responses", async () => {
    const own = await DockerRun.start(noDaemon, '--short-waits');
    onTestFinished(async () => void (await own.end()));
    expect(await subscribe(own)).toBe('UNKNOWN_TOPIC_OR_PARTITION');
    const admin = (await own.kafka()).client.admin();
    onTestFinished(() => admin.disconnect());
    const { nodeId } = (await admin.describeCluster()).brokers[0]!;
    const configNames = ['group.initial.rebalance.delay.ms'];
    const { resources } = await admin.describeConfigs({
      resources: [{ type: BROKER_RESOURCE, name: String(nodeId), configNames }],
      includeSynonyms: false,
    });
    expect(resources[0]!.configEntries).toMatchObject([{ configValue: '0' }]);
  });

  it('--override turns strict mode off, and cannot replace the advertised listeners', async () => {
    const own = await DockerRun.start(
      noDaemon,
      ...['--override', 'odradek.strict=false'],
      ...['--override', 'advertised.listeners=PLAINTEXT://localhost:1'],
    );
    onTestFinished(async () => void (await own.end()));
    expect(await subscribe(own)).toBe('subscribed');
    await own.printed('one address cannot fit every container');
  });

  it("the steps of Rust's modules start a broker", async () => {
    const script = '/opt/kafka/testcontainers_start.sh';
    const started = await run.waiting({
      Cmd: ['bash', '-c', `while [ ! -f ${script} ]; do sleep 0.1; done; ${script}`],
      Env: ['KAFKA_ZOOKEEPER_CONNECT=localhost:2181'],
      HostConfig: { PublishAllPorts: true },
    });
    await run.exec(started.id, `echo /etc/kafka/docker/run > ${script}`);
    await new SuiteNetwork(run).logged(started, /Creating new log file/);
    const change = `advertised.listeners=[PLAINTEXT://127.0.0.1:${started.port}]`;
    await run.exec(
      started.id,
      `kafka-configs --bootstrap-server 0.0.0.0:9092 --alter --broker 1 --add-config '${change}'`,
    );
    // The module connects as soon as it sees the last of these lines, so that must follow the change.
    await new SuiteNetwork(run).logged(
      started,
      /Server started.*Server started.*Checking need to trigger auto leader/s,
    );
    expect((await adminOf(started).describeCluster()).brokers).toMatchObject([
      { port: started.port },
    ]);
  });

  it('a connection to a published port without a server is reported', async () => {
    expect(run.program.output).not.toContain('has connected to port');
    const { port } = await run.kafka('KAFKA_LISTENERS=PLAINTEXT://:9093');
    await text(connect(port, '127.0.0.1'));
    await run.printed('a client has connected to port 9092, but Odradek serves only 9093');
  });

  it('a login succeeds without a daemon', async () => {
    expect((await run.call('POST /auth', { username: 'ci' })).status).toBe(200);
  });
});

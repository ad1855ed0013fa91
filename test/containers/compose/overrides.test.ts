/** `--override` of a Compose stack's listeners. The stack runs in this process, and KafkaJS is the client on the host. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';
import { expect, it, onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { TOOL_SYNTAX } from '../../../src/cli/rpk/tool-syntax.ts';
import { ComposeStack } from '../../../src/containers/compose/compose-stack.ts';
import { readProject } from '../../../src/containers/compose/file/project.ts';
import { hostEndpoints } from '../../../src/containers/compose/host-addresses.ts';
import { LazyPinoLogger } from '../../../src/platform/process/pino-logger.ts';
import { freePorts } from '../../support/free-port.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const [port, otherPort] = await freePorts(2);
const ON_HOST = `PLAINTEXT://localhost:${port}`;
const ZOOKEEPER = {
  KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1,
};
const queue = {
  image: 'confluentinc/cp-kafka:7.6.0',
  ports: [`${port}:9092`],
  environment: { ...ZOOKEEPER, KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://queue:9092' },
};
const KRAFT = {
  KAFKA_CONTROLLER_QUORUM_VOTERS: '1@controller:9093',
  KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1,
};
const wurstmeister = (environment: object): object => ({
  image: 'wurstmeister/kafka',
  ports: [`${port}:9092`],
  volumes: ['/var/run/docker.sock:/var/run/docker.sock'],
  environment: { ...ZOOKEEPER, HOSTNAME_COMMAND: 'route -n', ...environment },
});
const TWO_LISTENERS = {
  KAFKA_LISTENERS: 'INSIDE://:29092,OUTSIDE://:9092',
  KAFKA_ADVERTISED_LISTENERS: 'INSIDE://:29092,OUTSIDE://_{HOSTNAME_COMMAND}:_{PORT_COMMAND}',
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT',
  KAFKA_INTER_BROKER_LISTENER_NAME: 'INSIDE',
  PORT_COMMAND: 'docker port kafka',
};

function stackOf(services: object, overrides: Record<string, string> = {}): ComposeStack {
  const directory = temporaryDirectory('project');
  const all = { zookeeper: { image: 'zookeeper:3.8' }, ...services };
  writeFileSync(join(directory, 'compose.yaml'), stringify({ services: all }));
  const stack = new ComposeStack(
    readProject({ files: [], profiles: [], directory, environment: {} }),
    {
      tools: TOOL_SYNTAX,
      logLevel: 'silent',
      logger: new LazyPinoLogger({ level: 'silent', fd: 2, pretty: false }),
      strict: false,
      overrides: new Map(Object.entries(overrides)),
      skipped: [],
      warnings: [],
      onClient: () => {},
      onFailure: () => {},
    },
  );
  onTestFinished(() => stack.stop());
  return stack;
}

/** Returns the offset of a new record. It needs the advertised address of the leader. */
async function produce(): Promise<string | undefined> {
  const producer = new Kafka({
    brokers: [`localhost:${port}`],
    logLevel: logLevel.NOTHING,
  }).producer();
  await producer.connect();
  const sending = producer.send({ topic: 'orders', messages: [{ value: 'a' }] });
  return (await sending.finally(() => producer.disconnect()))[0]!.baseOffset;
}

it.each([
  ['a broker that advertises only its service name', { queue }, ON_HOST],
  [
    'Redpanda',
    {
      queue: {
        ...queue,
        image: 'redpandadata/redpanda:v24.1.1',
        environment: {},
        command: 'start --advertise-kafka-addr queue:9092',
      },
    },
    ON_HOST,
  ],
  [
    'a broker with a controller in another service',
    {
      controller: {
        image: 'apache/kafka:3.9.0',
        environment: {
          ...KRAFT,
          KAFKA_NODE_ID: 1,
          KAFKA_PROCESS_ROLES: 'controller',
          KAFKA_LISTENERS: 'CONTROLLER://:9093',
        },
      },
      queue: {
        ...queue,
        image: 'apache/kafka:3.9.0',
        environment: {
          ...KRAFT,
          KAFKA_NODE_ID: 2,
          KAFKA_PROCESS_ROLES: 'broker',
          KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://queue:9092',
        },
      },
    },
    ON_HOST,
  ],
  ['HOSTNAME_COMMAND', { queue: wurstmeister({}) }, ON_HOST],
  [
    'the placeholders of two commands',
    { queue: wurstmeister(TWO_LISTENERS) },
    `OUTSIDE://localhost:${port}`,
  ],
])(
  'the override that the message about %s names lets a client on the host produce',
  async (_, services, value) => {
    const first = stackOf(services);
    const message = await first.start().then(
      ({ warnings }) => warnings.join(),
      (error: Error) => error.message,
    );
    await first.stop();
    expect(message).toContain(`add --override advertised.listeners=${value}`);
    const { warnings } = await stackOf(services, { 'advertised.listeners': value }).start();
    expect(warnings).toEqual([]);
    expect(await produce()).toBe('0');
  },
);

it("the usual HOSTNAME_COMMAND of wurstmeister's image advertises the host's loopback", async () => {
  const HOSTNAME_COMMAND = String.raw`route -n | awk '/UG[ \t]/{print $$2}'`;
  const queue = wurstmeister({ HOSTNAME_COMMAND, KAFKA_ADVERTISED_PORT: port });
  expect((await stackOf({ queue }).start()).warnings).toEqual([]);
  expect(await produce()).toBe('0');
});

it('a schema registry still reaches a listener whose advertised address is overridden', async () => {
  const services = {
    queue,
    registry: {
      image: 'confluentinc/cp-schema-registry:7.6.0',
      ports: [`${otherPort}:8081`],
      environment: { SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'queue:9092' },
    },
  };
  const { schemaRegistryUrl } = await stackOf(services, {
    'advertised.listeners': ON_HOST,
  }).start();
  const response = await fetch(`${schemaRegistryUrl}/subjects/s/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"string"' }),
  });
  expect(await response.json()).toEqual({ id: 1 });
  expect(await produce()).toBe('0');
});

it('with several brokers, the warnings say that one advertised address cannot fit all', async () => {
  const second = {
    ...queue,
    ports: [`${otherPort}:9092`],
    environment: { ...ZOOKEEPER, KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://second:9092' },
  };
  const { warnings } = await stackOf(
    { queue, second },
    { 'advertised.listeners': ON_HOST },
  ).start();
  expect(warnings.filter((it) => it.startsWith('second:'))).toEqual([
    expect.stringContaining('is ignored, because one address cannot fit several brokers'),
    expect.stringMatching(/advertises second:9092, .* One --override cannot fit several brokers/),
  ]);
});

it.each([
  ['', 'it is empty'],
  ['localhost:9092', 'it is not NAME://host:port'],
  ['PLAINTEXT://0.0.0.0:9092', 'it is not NAME://host:port'],
  ['PLAINTEXT://localhost:65536', 'it is not NAME://host:port'],
  ['HOST://localhost:9092', 'the broker has no client listener HOST, only PLAINTEXT'],
])(
  'a stack starts with its own address if advertised.listeners is overridden with %j',
  async (value, reason) => {
    const { warnings } = await stackOf({ queue }, { 'advertised.listeners': value }).start();
    expect(warnings).toEqual([
      expect.stringContaining(`is ignored, because ${reason}`),
      expect.stringContaining('the broker advertises queue:9092'),
    ]);
  },
);

it('wurstmeister/kafka with the Docker socket advertises its published port', async () => {
  const queue = wurstmeister({ KAFKA_ADVERTISED_HOST_NAME: 'localhost' });
  const { warnings } = await stackOf({ queue }).start();
  expect(warnings).toEqual([]);
  expect(await produce()).toBe('0');
});

it('an override does not spare HOSTNAME_COMMAND if another config needs its output', async () => {
  const services = { queue: wurstmeister({ KAFKA_BROKER_RACK: '_{HOSTNAME_COMMAND}' }) };
  await expect(stackOf(services, { 'advertised.listeners': ON_HOST }).start()).rejects.toThrow(
    /it uses `route -n`, which Odradek does not imitate\nTo run .* `odradek compose up`$/,
  );
});

it("an override of the protocol map secures the published listener, and the stack's own", async () => {
  const stack = stackOf(
    { queue },
    {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT',
      'inter.broker.listener.name': 'PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_shop="secret";',
    },
  );
  await stack.start();
  const [listener] = hostEndpoints(stack.running.get('queue')!.container, 'kafka');
  expect(listener!.securityProtocol).toBe('SASL_PLAINTEXT');
  expect(stack.adminClient.get('security.protocol')).toBe('SASL_PLAINTEXT');
});

it.each([
  ['process.roles', 'broker'],
  ['controller.quorum.voters', '1@queue:9093'],
  ['controller.quorum.bootstrap.servers', 'queue:9093'],
])('a stack with one broker starts, and warns, if %s is overridden', async (key, value) => {
  const { warnings } = await stackOf({ queue }, { [key]: value }).start();
  expect(warnings).toContainEqual(expect.stringContaining(`--override ${key} is ignored, because`));
});

it.each([
  ['3.5', {}],
  ['3.5', { KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'queue:9093', NODE_ID: 3 }],
  ['2.7', { ZOOKEEPER_CONNECT: 'zookeeper:2181' }],
])('serves debezium/kafka:%s with %j', async (tag, variables) => {
  const environment = { ...variables, ADVERTISED_HOST_NAME: 'localhost', ADVERTISED_PORT: port };
  await stackOf({
    queue: { ...queue, image: `debezium/kafka:${tag}`, command: 'start', environment },
  }).start();
  expect(await produce()).toBe('0');
});

it.each([
  ['debezium/kafka', 1],
  ['debezium/kafka:2.7', 0],
])(
  'two brokers of %s with one ZooKeeper get %i warnings that they are not one cluster',
  async (image, count) => {
    const broker = (id: number, published: number | undefined): object => ({
      image,
      ports: [`${published}:9092`],
      environment: {
        ZOOKEEPER_CONNECT: 'zookeeper:2181',
        BROKER_ID: id,
        ADVERTISED_HOST_NAME: 'localhost',
        ADVERTISED_PORT: published,
      },
    });
    const { warnings = [] } = await stackOf({
      a: broker(1, port),
      b: broker(2, otherPort),
    }).start();
    expect(warnings.filter((it) => it.includes('are not one cluster'))).toHaveLength(count);
  },
);

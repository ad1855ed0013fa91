/** What the entry scripts of the replaced images do with their variables. The expectations come from reading those scripts. */
import { Kafka, logLevel } from 'kafkajs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { TOOL_SYNTAX } from '../../../src/cli/rpk/tool-syntax.ts';
import { serviceVariables } from '../../../src/containers/image/container-role.ts';
import { foreignVariableWarnings } from '../../../src/containers/image/entry/foreign-variables.ts';
import { findImage } from '../../../src/containers/image/images.ts';
import { Stack } from '../../../src/containers/stack/stack.ts';
import { checkBasicStep } from '../../../src/containers/testcontainers/basic-scripts.ts';
import { configNameOf } from '../../../src/platform/config/environment.ts';

type Variables = Record<string, string>;
type Options = { ports?: number[]; command?: string[]; strict?: boolean; files?: Variables };

const LOCAL = 'confluentinc/confluent-local:7.6.0';
const CONFLUENT = 'confluentinc/cp-kafka:7.6.0';
const WURSTMEISTER = 'wurstmeister/kafka';
const WITH_ZOOKEEPER = {
  KAFKA_ZOOKEEPER_CONNECT: 'localhost:2181',
  KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092',
};
const KRAFT = {
  KAFKA_PROCESS_ROLES: 'broker,controller',
  KAFKA_NODE_ID: '1',
  KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
  KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9093',
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
};

/** Starts a container, and returns the advertised address behind each of its Kafka ports. */
async function start(image: string, variables: Variables, options: Options = {}) {
  const { ports = [], command, strict, files = {} } = options;
  const settings = { tools: TOOL_SYNTAX, overrides: new Map(), isComplete: true, strict };
  const stack = new Stack({ ...settings, logLevel: 'silent' });
  onTestFinished(() => stack.close());
  const warnings: string[] = [];
  const container = stack.add(
    {
      ...{ name: 'kafka', label: 'kafka', hostName: 'kafka', image: findImage(image)!, command },
      variables: new Map(Object.entries(variables)),
      networks: new Map([['net', ['kafka']]]),
      ports: new Map(ports.map((it) => [it, 0])),
    },
    { warn: (text, kind) => void (kind === 'note' || warnings.push(text)) },
  );
  for (const [path, text] of Object.entries(files)) {
    container.files.write(path, Buffer.from(text));
    container.files.setMode(path, 'executable');
  }
  await container.start();
  await container.untilServing();
  const listeners = [...container.ports.endpoints].filter(([, { kind }]) => kind === 'kafka');
  const addresses = Object.fromEntries(
    listeners.map(([port, { advertised }]) => [port, `${advertised!.host}:${advertised!.port}`]),
  );
  const { config } = listeners[0]![1].kafka!.launch.nodes.process!;
  return { container, addresses, config, warnings };
}

describe('confluent-local', () => {
  const advertising = (port: number): Variables => ({
    KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://kafka:29092,PLAINTEXT_HOST://localhost:${port}`,
  });

  it.each<[string, Variables, number[], Variables]>([
    ['no variables', {}, [], { 29092: 'localhost:29092', 9092: 'localhost:9092' }],
    [
      'only advertised listeners',
      advertising(19092),
      [9092],
      { 29092: 'kafka:29092', 9092: 'localhost:19092' },
    ],
    [
      'only roles',
      { KAFKA_PROCESS_ROLES: 'broker,controller' },
      [],
      { 29092: 'localhost:29092', 9092: 'localhost:9092' },
    ],
    [
      'only listeners',
      { KAFKA_LISTENERS: 'PLAINTEXT://:29092,CONTROLLER://:29093,PLAINTEXT_HOST://0.0.0.0:9092' },
      [],
      { 29092: 'localhost:29092', 9092: 'localhost:9092' },
    ],
  ])(
    'confluent-local with %s gets the defaults of the others',
    async (_, given, ports, expected) => {
      const { addresses, config, warnings } = await start(LOCAL, given, { ports });
      expect(addresses).toEqual(expected);
      expect(config.int('group.initial.rebalance.delay.ms')).toBe(0);
      expect(warnings).toEqual([]);
    },
  );

  it.each<[Variables, number[], Variables]>([
    [{ KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9094' }, [], { 9094: 'localhost:9094' }],
    [advertising(19092), [19092], { 29092: 'kafka:29092', 19092: 'localhost:19092' }],
  ])(
    'confluent-local derives its listeners if the default ones do not fit %j',
    async (given, ports, expected) => {
      expect((await start(LOCAL, given, { ports })).addresses).toEqual(expected);
    },
  );

  it.each<[Variables, Variables]>([
    [
      { KAFKA_LISTENERS: 'PLAINTEXT://kafka:29092,CONTROLLER://:29093,PLAINTEXT_HOST://:9092' },
      { 29092: 'kafka:29092', 9092: 'kafka:9092' },
    ],
    [
      { KAFKA_LISTENERS: 'PLAINTEXT://:9093,CONTROLLER://:29093,PLAINTEXT_HOST://:9094' },
      { 9093: 'kafka:9093', 9094: 'kafka:9094' },
    ],
    [
      { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:29092,PLAINTEXT_HOST://kafka:19092' },
      { 29092: 'kafka:29092', 19092: 'kafka:19092' },
    ],
  ])(
    'confluent-local with a protocol map and %j is reachable where it advertises',
    async (given, expected) => {
      const map = 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT';
      const variables = { ...given, KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: map };
      expect((await start(LOCAL, variables)).addresses).toEqual(expected);
    },
  );

  it("confluent-local's defaults do not override a mounted file", async () => {
    const text = 'listeners=PLAINTEXT://:9094\ngroup.initial.rebalance.delay.ms=7\n';
    const files = { '/mnt/shared/config/server.properties': text };
    const { addresses, config } = await start(LOCAL, {}, { files });
    expect(addresses).toEqual({ 9094: 'kafka:9094' });
    expect(config.int('group.initial.rebalance.delay.ms')).toBe(7);
  });
});

describe('Bitnami', () => {
  it('a Bitnami listener named SASL_PLAINTEXT gets its users from KAFKA_CFG_LISTENER_NAME_SASL_PLAINTEXT_*', async () => {
    const { container } = await start('bitnami/kafka:3.7', {
      KAFKA_CFG_LISTENERS: 'SASL_PLAINTEXT://:9092,PLAINTEXT://:9094',
      KAFKA_CFG_SASL_ENABLED_MECHANISMS: 'PLAIN',
      KAFKA_CFG_LISTENER_NAME_SASL_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG:
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_shop="secret";',
    });
    const logIn = async (password: string): Promise<void> => {
      const admin = new Kafka({
        brokers: [`127.0.0.1:${container.ports.endpoints.get(9092)!.port}`],
        sasl: { mechanism: 'plain', username: 'shop', password },
        logLevel: logLevel.NOTHING,
        connectionTimeout: 60_000,
        retry: { retries: 0 },
      }).admin();
      await admin.connect().finally(() => admin.disconnect());
    };
    await logIn('secret');
    await expect(logIn('wrong')).rejects.toThrow(/authentication failed/i);
  });

  it.each([
    ['SASL_SSL_SSL_CLIENT_AUTH', 'sasl_ssl.ssl.client.auth'],
    ['SASL_SSL_PLAIN_SASL_JAAS_CONFIG', 'sasl_ssl.plain.sasl.jaas.config'],
    ['SASL__SSL_SSL_CLIENT_AUTH', 'sasl_ssl.ssl.client.auth'],
    ['SASL_SSL_KEYSTORE_LOCATION', 'sasl.ssl.keystore.location'],
  ])('KAFKA_CFG_LISTENER_NAME_%s is listener.name.%s', (variable, key) => {
    expect(configNameOf(`KAFKA_CFG_LISTENER_NAME_${variable}`)).toBe(`listener.name.${key}`);
  });

  it("Bitnami's former variables set the configs of their successors", async () => {
    const { config, warnings } = await start('bitnami/kafka:3.7', {
      KAFKA_MAX_MESSAGE_BYTES: '5000',
    });
    expect([config.int('message.max.bytes'), warnings]).toEqual([5000, []]);
  });
});

describe('CUSTOM_INIT_SCRIPT', () => {
  const withScript = (script: string, image = WURSTMEISTER) =>
    start(image, { ...WITH_ZOOKEEPER, KAFKA_NUM_PARTITIONS: '2', CUSTOM_INIT_SCRIPT: script });
  const APPEND = 'echo num.partitions=7 >> $KAFKA_HOME/config/server.properties';

  it("only wurstmeister's image runs CUSTOM_INIT_SCRIPT, whose configs override the variables", async () => {
    const { container, config } = await withScript(`echo $KAFKA_NUM_PARTITIONS > /ran; ${APPEND}`);
    expect([container.files.readText('/ran'), config.int('num.partitions')]).toEqual(['2\n', 7]);
    expect((await withScript(APPEND, CONFLUENT)).config.int('num.partitions')).toBe(2);
  });

  it.each([
    [`${APPEND}; false; true`, 'it ends with exit code 1'],
    ['sed -i s/a/b/ $KAFKA_HOME/config/server.properties', 'it ends with exit code 2'],
    ['export KAFKA_OPTS=-Dx', 'it uses KAFKA_OPTS'],
    [`${APPEND}; apk add curl`, 'it uses `apk`'],
  ])('a broker starts without the CUSTOM_INIT_SCRIPT %s, and warns', async (script, reason) => {
    const { addresses, config, warnings } = await withScript(script);
    expect([addresses, config.int('num.partitions')]).toEqual([{ 9092: 'kafka:9092' }, 2]);
    expect(warnings).toEqual([expect.stringContaining(`CUSTOM_INIT_SCRIPT, because ${reason}`)]);
  });

  it('a broker does not start without a CUSTOM_INIT_SCRIPT that has security settings', async () => {
    const script = APPEND.replace('num.partitions=7', 'ssl.client.auth=required');
    await expect(withScript(`${script}; apk add curl`)).rejects.toThrow('has security settings');
  });
});

describe('the arguments of run', () => {
  const APACHE_RUN = '/etc/kafka/docker/run';
  const CONFLUENT_RUN = '/etc/confluent/docker/run';

  it.each([
    ['apache/kafka', APACHE_RUN],
    [CONFLUENT, CONFLUENT_RUN],
  ])('%s exports each argument of %s', async (image, run) => {
    const command = [run, 'KAFKA_NUM_PARTITIONS=5', 'KAFKA_BROKER_RACK=a=b c', 'KAFKA_NODE_ID'];
    const { config } = await start(image, { ...KRAFT, KAFKA_NUM_PARTITIONS: '2' }, { command });
    expect(config.int('num.partitions')).toBe(5);
    expect(config.staticProperties.get('broker.rack')).toBe('a=b c');
  });

  it('beside a Docker daemon, only run without arguments is served by default', () => {
    const check = (...args: string[]): void =>
      checkBasicStep({ kind: 'command', words: [APACHE_RUN, ...args] });
    check();
    expect(() => check('KAFKA_NUM_PARTITIONS=5')).toThrow('its start script uses `run`');
  });

  it("Confluent's configure script sees the arguments of run", async () => {
    const files = { '/etc/confluent/docker/configure': 'echo $STAGE > /stage' };
    const command = [CONFLUENT_RUN, 'STAGE=test'];
    const { container } = await start(CONFLUENT, KRAFT, { command, files });
    expect(container.files.readText('/stage')).toBe('test\n');
  });

  it.each([
    ['apache/kafka', APACHE_RUN, 'num.partitions=5'],
    [CONFLUENT, CONFLUENT_RUN, '--override'],
    [WURSTMEISTER, 'start-kafka.sh', 'KAFKA_NUM_PARTITIONS=5'],
  ])(
    '%s does not start with %s %s, which the real script does not export',
    async (image, ...command) => {
      await expect(start(image, KRAFT, { command })).rejects.toThrow(command[1]);
    },
  );
});

describe('Redpanda', () => {
  it("rpk's variables take the place of missing flags, and an address needs no port", async () => {
    const variables = {
      REDPANDA_KAFKA_ADDRESS: 'inner://0.0.0.0,outer://0.0.0.0:19092',
      REDPANDA_ADVERTISE_KAFKA_ADDRESS: 'inner://kafka,outer://localhost:1',
    };
    const image = 'redpandadata/redpanda';
    expect((await start(image, variables)).addresses).toEqual({
      9092: 'kafka:9092',
      19092: 'localhost:1',
    });
    const command = ['redpanda', 'start', '--advertise-kafka-addr', 'inner://a:2,outer://b:3'];
    expect((await start(image, variables, { command })).addresses).toEqual({
      9092: 'a:2',
      19092: 'b:3',
    });
  });
});

describe('variables that the real image ignores', () => {
  const DEBEZIUM = { BOOTSTRAP_SERVERS: 'kafka:9092', CONFIG_STORAGE_TOPIC: 'configs' };
  const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter';
  const STORES = { KAFKA_SSL_KEYSTORE_FILENAME: 'a', KAFKA_SSL_TRUSTSTORE_FILENAME: 'b' };
  const TLS = { ...STORES, KAFKA_ADVERTISED_LISTENERS: 'SSL://kafka:9093' };

  it('a variable of another image keeps its effect, with a warning', async () => {
    const { config, warnings } = await start(CONFLUENT, {
      ...KRAFT,
      KAFKA_CFG_NUM_PARTITIONS: '4',
    });
    expect(config.int('num.partitions')).toBe(4);
    expect(warnings).toEqual([
      `the real ${CONFLUENT} ignores KAFKA_CFG_NUM_PARTITIONS, which Odradek applies`,
    ]);
  });

  it.each<[string, Variables, string]>([
    [
      CONFLUENT,
      { KAFKA_CREATE_TOPICS: 't:1:1', KAFKA_CLIENT_USERS: 'u' },
      'ignores KAFKA_CREATE_TOPICS, KAFKA_CLIENT_USERS,',
    ],
    [CONFLUENT, { KAFKA_ADVERTISED_PORT: '1' }, 'does not start with KAFKA_ADVERTISED_PORT'],
    [CONFLUENT, { KAFKA_REST_LISTENERS: 'http://:8082' }, 'ignores KAFKA_REST_LISTENERS,'],
    [CONFLUENT, { KAFKA_CLIENT_USERS_FILE: '/users' }, 'ignores KAFKA_CLIENT_USERS_FILE,'],
    ['apache/kafka', TLS, 'ignores KAFKA_SSL_TRUSTSTORE_FILENAME,'],
    [WURSTMEISTER, TLS, 'ignores KAFKA_SSL_KEYSTORE_FILENAME, KAFKA_SSL_TRUSTSTORE_FILENAME,'],
    [
      'bitnami/kafka',
      { KAFKA_MIN_INSYNC_REPLICAS: '2', RACK_COMMAND: 'id' },
      'ignores KAFKA_MIN_INSYNC_REPLICAS, RACK_COMMAND,',
    ],
    [
      'debezium/connect',
      { ...DEBEZIUM, CONNECT_VALUE_CONVERTER: 'Avro' },
      'ignores CONNECT_VALUE_CONVERTER,',
    ],
    ['debezium/connect', { APICURIO_REGISTRY: 'http://a' }, 'APICURIO_REGISTRY is ignored'],
    [
      'debezium/connect',
      { ENABLE_APICURIO_CONVERTERS: 'true' },
      "the worker lacks Apicurio's converters",
    ],
    ['debezium/connect', { ...DEBEZIUM, HEADER_CONVERTER: 'Avro' }, 'ignores HEADER_CONVERTER,'],
    ['confluentinc/cp-kafka-connect', DEBEZIUM, 'ignores BOOTSTRAP_SERVERS, CONFIG_STORAGE_TOPIC,'],
    [
      'confluentinc/cp-schema-registry',
      { SCHEMA_REGISTRY_KAFKA_BROKERS: 'k:1' },
      'ignores SCHEMA_REGISTRY_KAFKA_BROKERS,',
    ],
  ])('%s with %j gets a warning', (image, variables, text) => {
    expect(foreignVariableWarnings(findImage(image)!, variables)).toEqual([
      expect.stringContaining(text),
    ]);
  });

  it.each<[string, Variables]>([
    ['odradek', { KAFKA_CREATE_TOPICS: 't:1:1', KAFKA_CFG_NUM_PARTITIONS: '4' }],
    [
      'apache/kafka',
      { ...KRAFT, ...TLS, KAFKA_SSL_CLIENT_AUTH: 'required', KAFKA_CREATE_TOPICS: '' },
    ],
    [CONFLUENT, { ...STORES, KAFKA_NUM_PARTITIONS: '4', KAFKA_CFG_NUM_PARTITIONS: '4' }],
    [LOCAL, { KAFKA_REST_LISTENERS: 'http://:8082' }],
    [WURSTMEISTER, { ...WITH_ZOOKEEPER, KAFKA_CREATE_TOPICS: 't:1:1', HOSTNAME_COMMAND: 'id' }],
    [
      'bitnamilegacy/kafka',
      {
        ...WITH_ZOOKEEPER,
        KAFKA_CFG_MIN_INSYNC_REPLICAS: '2',
        KAFKA_ENABLE_KRAFT: 'no',
        KAFKA_CLIENT_USERS: 'u',
      },
    ],
    [
      'debezium/connect',
      {
        ...DEBEZIUM,
        CONNECT_KEY_CONVERTER: JSON_CONVERTER,
        CONNECT_VALUE_CONVERTER_SCHEMAS_ENABLE: 'false',
      },
    ],
    [
      'debezium/connect',
      {
        ...DEBEZIUM,
        VALUE_CONVERTER: 'Avro',
        CONNECT_VALUE_CONVERTER: 'Avro',
        CONNECT_STATUS_STORAGE_TOPIC: 's',
      },
    ],
    ['confluentinc/cp-kafka-connect', { CONNECT_BOOTSTRAP_SERVERS: 'kafka:9092', GROUP_ID: 'g' }],
  ])('%s with %j gets no warning', (image, variables) => {
    expect(foreignVariableWarnings(findImage(image)!, variables)).toEqual([]);
  });

  it("Debezium's SHUTDOWN_TIMEOUT is the tasks' shutdown timeout", () => {
    expect(serviceVariables({ ...DEBEZIUM, SHUTDOWN_TIMEOUT: '5' })).toMatchObject({
      CONNECT_TASK_SHUTDOWN_GRACEFUL_TIMEOUT_MS: '5',
    });
  });
});

describe('strict mode', () => {
  it.each(['ODRADEK_SHORT_WAITS', 'KAFKA_ODRADEK_SHORT_WAITS'])(
    "a container with %s gets short waits, and keeps its own delay and Kafka's responses",
    async (name) => {
      const variables = { [name]: 'true', KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: '7' };
      const { config } = await start(LOCAL, variables, { strict: true });
      expect(config.string('odradek.fetch.early.response')).toBe('auto');
      expect(config.int('group.initial.rebalance.delay.ms')).toBe(7);
      expect(config.createsImmediately).toBe(false);
    },
  );

  const CONTROLLER = expect.stringContaining('does not start without a controller listener');
  const GROUPS = expect.stringContaining('consumer groups hang');
  const derived = { KAFKA_LISTENERS: '', KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092' };

  it.each<[string, string, Variables, unknown[]]>([
    [
      'no controller listener',
      'apache/kafka',
      { ...KRAFT, KAFKA_LISTENERS: 'PLAINTEXT://:9092' },
      [CONTROLLER],
    ],
    ['a derived controller listener', 'apache/kafka', { ...KRAFT, ...derived }, [CONTROLLER]],
    [
      'the default replicas',
      'apache/kafka',
      { ...KRAFT, KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '' },
      [GROUPS],
    ],
    ['ZooKeeper and the default replicas', CONFLUENT, WITH_ZOOKEEPER, [GROUPS]],
    ['complete settings', 'apache/kafka', KRAFT, []],
    ['no variables', 'apache/kafka', {}, []],
    ["the replicas of Kafka's sample file", WURSTMEISTER, WITH_ZOOKEEPER, []],
  ])(
    'a strict broker with %s warns of what would fail on %s',
    async (_, image, given, expected) => {
      expect((await start(image, given, { strict: true })).warnings).toEqual(expected);
    },
  );

  it('a broker that is not strict does not warn of what would fail on the real image', async () => {
    expect((await start('apache/kafka', derived, { strict: false })).warnings).toEqual([]);
  });
});

describe("the steps of Apache's run script, as Quarkus Dev Services call them", () => {
  const NATIVE = 'apache/kafka-native:4.2.0';
  const KAFKA = '/opt/kafka/kafka.Kafka';
  const CONFIGURE = ['bash-config', 'configureDefaults', 'configure']
    .map((name) => `. /etc/kafka/docker/${name}`)
    .join('\n');
  const SETUP = `${KAFKA} -Duser.name=appuser setup --default-configs-dir /etc/kafka/docker \\
    --mounted-configs-dir /mnt/shared/config --final-configs-dir /opt/kafka/config`;
  const START = `${KAFKA} start --config /opt/kafka/config/server.properties -Dkafka.logs.dir=/logs`;
  const startWith = (image: string, ...lines: string[]) =>
    start(image, KRAFT, { command: ['bash', '-c', lines.join('\n')] });

  it.each([
    [NATIVE, 2],
    ['apache/kafka:4.2.0', 3],
  ])('only the native image has kafka.Kafka: %s', async (image, partitions) => {
    const { config } = await startWith(
      image,
      `if [ -f ${KAFKA} ]; then`,
      ...[CONFIGURE, 'export KAFKA_NUM_PARTITIONS=2', SETUP, `exec ${START} \${KAFKA_OPTS-}`],
      'else KAFKA_NUM_PARTITIONS=3 /etc/kafka/docker/run; fi',
    );
    expect(config.int('num.partitions')).toBe(partitions);
  });

  it('the broker has the variables of setup, and not those of start', async () => {
    const lines = [`KAFKA_NUM_PARTITIONS=2 ${SETUP}`, `KAFKA_NUM_PARTITIONS=3 ${START}`];
    expect((await startWith(NATIVE, ...lines)).config.int('num.partitions')).toBe(2);
  });

  it.each([
    ['start without setup', NATIVE, [START], 'kafka.Kafka start'],
    ['another directory', NATIVE, [`${SETUP}/mine`, START], 'kafka.Kafka setup'],
    ['another system property', NATIVE, [SETUP, `${START} -Da=b`], '-Da=b'],
    [
      'an edit of the generated file',
      NATIVE,
      [SETUP, 'echo num.partitions=2 >> /opt/kafka/config/server.properties', START],
      'server.properties',
    ],
    ['an image without the executable', 'apache/kafka', [SETUP, START], KAFKA],
    ["another vendor's image", CONFLUENT, [CONFIGURE], 'bash-config'],
  ])('%s needs Docker', async (_, image, lines, reason) => {
    await expect(startWith(image, ...lines)).rejects.toThrow(reason);
  });
});

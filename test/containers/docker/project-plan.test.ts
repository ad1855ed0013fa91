import { expect, it } from 'vitest';
import { broker, plan, ZOOKEEPER } from './planned-project.ts';

const STACK = { zookeeper: ZOOKEEPER, kafka: broker('kafka') };
const BROKER = 'broker, as Kafka 3.4';
const STAND_IN = 'stand-in for ZooKeeper';
const REGISTRY = {
  image: 'confluentinc/cp-schema-registry',
  environment: { SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'kafka:9092' },
};
const DEBEZIUM = {
  image: 'debezium/connect',
  environment: { BOOTSTRAP_SERVERS: 'kafka:9092', CONFIG_STORAGE_TOPIC: 'configs' },
};
const REDPANDA = 'redpandadata/redpanda';
const CREATE = 'kafka-topics --bootstrap-server kafka:9092 --create --topic a';

function setUp(script: string, fields: object = {}) {
  return {
    image: 'confluentinc/cp-kafka:7.4.0',
    depends_on: ['kafka'],
    command: ['bash', '-c', script],
    ...fields,
  };
}

function rpkSetUp(script: string) {
  return { image: REDPANDA, depends_on: ['kafka'], entrypoint: ['bash', '-c', script] };
}

it('replaces the Kafka stack, and neither the UI nor an application with the variables of the broker', () => {
  const { outcomes, merged } = plan({
    ...STACK,
    ...{ registry: REGISTRY, connect: DEBEZIUM, init: setUp(CREATE) },
    ui: {
      image: 'provectuslabs/kafka-ui',
      environment: { KAFKA_CLUSTERS_0_ZOOKEEPER: 'zookeeper:2181' },
    },
    app: {
      build: '.',
      depends_on: ['zookeeper', 'kafka'],
      environment: { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092' },
    },
  });
  expect(outcomes).toEqual({
    ...{ zookeeper: STAND_IN, kafka: BROKER, registry: 'schema registry' },
    ...{ connect: 'Connect, built-in connectors', init: 'set-up script' },
  });
  expect(['kafka', 'ui'].map((it) => merged(it).image)).toEqual(['ours', 'provectuslabs/kafka-ui']);
});

it.each([
  ['it is built from a Dockerfile', { build: '.' }],
  ['Odradek does not replace its image', { image: 'example/own-broker' }],
  ['it has 3 replicas', { scale: 3 }],
  ['it has volumes_from', { volumes_from: ['zookeeper'] }],
  ['it has its own /usr/share/java/auth.jar', { volumes: ['./auth.jar:/usr/share/java/auth.jar'] }],
  [
    "it runs kafka-server-start, which Odradek's image cannot run",
    { command: 'kafka-server-start /a.properties' },
  ],
])(
  'keeps a whole cluster with its ZooKeeper and its clients if one broker stays because %s',
  (reason, fields) => {
    const services = {
      ...STACK,
      other: broker('other', {}, fields),
      registry: REGISTRY,
      init: setUp(CREATE),
    };
    expect(plan(services, { 'auth.jar': '' }).outcomes).toEqual({
      other: `kept: ${reason}`,
      kafka: 'kept: it forms a cluster with other',
      ...Object.fromEntries(
        ['zookeeper', 'registry', 'init'].map((it) => [
          it,
          'kept: its broker kafka keeps its image',
        ]),
      ),
    });
  },
);

it('replaces one cluster although another stays real', () => {
  const other = broker('other', { KAFKA_ZOOKEEPER_CONNECT: 'zk:2181' });
  expect(plan({ ...STACK, zk: ZOOKEEPER, other }, {}, ['other']).outcomes).toEqual({
    ...{ zookeeper: STAND_IN, kafka: BROKER },
    ...{
      zk: 'kept: its broker other keeps its image',
      other: 'kept: --keep or ODRADEK_KEEP names it',
    },
  });
});

it('keeps a broker and a registry that belong to a cluster outside the project', () => {
  const environment = { SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'cloud.example:9092' };
  expect(plan({ kafka: broker('kafka'), registry: { ...REGISTRY, environment } }).outcomes).toEqual(
    {
      kafka: 'kept: its ZooKeeper or controller zookeeper is not in this project',
      registry: 'kept: it uses no broker of this project',
    },
  );
});

it.each([
  [{ environment: { ZK_HOST: 'zookeeper:2181' } }],
  [{ depends_on: ['zookeeper'] }],
  [{ volumes: ['./config:/etc/clickhouse-server'] }],
])('keeps a ZooKeeper that another service uses through %j', (fields) => {
  const { outcomes } = plan(
    { ...STACK, db: { image: 'db', ...fields } },
    { 'config/a.xml': '<host>zookeeper</host>' },
  );
  expect(outcomes).toEqual({
    kafka: BROKER,
    zookeeper: "kept: db may use it. Odradek's brokers do not register in it",
  });
});

it.each([
  ['python3', `${CREATE} && python3 seed.py`],
  ['jq', 'for a in $$(cat /topics | jq .); do echo; done'],
  ['jq', 'TOOL="timeout 5 jq"; f() { $$TOOL; }; f'],
  ['python', '/scripts/seed'],
  ['ruby', '/scripts/wait kafka:9092 -- ruby'],
  ['zookeeper-shell', 'cd /scripts && . ./inner.sh'],
  ['curl --retry', 'curl --retry 3 http://kafka:8081'],
  ['rpk acl create', 'rpk acl create --brokers kafka:9092'],
  ['kafka-run-class kafka.tools.JmxTool', 'kafka-run-class kafka.tools.JmxTool'],
  ['$UNKNOWN', '$$UNKNOWN --list'],
])('keeps the image of a set-up container that runs %s', (program, script) => {
  const files = {
    'scripts/wait': 'exec "$WAITFORIT_CLI"',
    'scripts/seed': '#!/usr/bin/env python\n',
    'scripts/inner.sh': 'sh -ec zookeeper-shell',
  };
  const { outcomes } = plan(
    { ...STACK, init: setUp(script, { volumes: ['./scripts:/scripts'] }) },
    files,
  );
  expect(outcomes).toMatchObject({
    kafka: BROKER,
    init: `kept: it runs ${program}, which Odradek's image cannot run`,
  });
});

it.each([
  `until nc -z kafka 9092; do sleep 1; done; ${CREATE} | grep -v x`,
  'T=/opt/bitnami/kafka/bin/kafka-topics.sh; create() { "$$T" --create --topic "$$1"; }; create a',
  'kafka-streams-application-reset --application-id a; kafka-run-class kafka.admin.TopicCommand',
  'cub kafka-ready -b kafka:9092 1 20 && curl -sX POST -H "a: b" -d @/a.json http://kafka:8081',
])('replaces the set-up container %s', (script) => {
  expect(plan({ ...STACK, init: setUp(script) }).outcomes['init']).toBe('set-up script');
});

it.each([
  ['rpk topic alter-config --append', 'rpk topic alter-config a --append cleanup.policy=compact'],
  ['rpk topic delete -r', 'O="-X brokers=kafka:9092 -r"; rpk topic delete $$O "a.*"'],
  ['rpk topic consume --rack', 'rpk topic consume a --rack r'],
  ['rpk topic consume --offset 5:1', 'rpk topic consume a -o 5:1'],
  ['rpk topic produce --format %v{hex}', 'rpk topic produce a -f %v{hex}'],
  ['rpk cluster config set enable_sasl', 'rpk cluster config set enable_sasl true'],
  ['rpk cluster info --format', 'rpk cluster info --format json'],
])("keeps Redpanda's image for a set-up container that runs %s", (program, script) => {
  expect(plan({ ...STACK, init: rpkSetUp(script) }).outcomes).toMatchObject({
    kafka: BROKER,
    init: `kept: it runs ${program}, which Odradek's image cannot run`,
  });
});

it.each([
  'rpk topic alter-config a b -s k=v -d k --no-confirm; rpk topic describe a -pc',
  'O="--topic-config a=b -p 1"; rpk topic create a $$O --config c=d; rpk topic list -i',
  `rpk topic consume a -o $$1 -f '%k - %v' -n1; rpk topic produce a -k -x`,
  'rpk cluster config set auto_create_topics_enabled false --api-urls kafka:9644',
])("replaces Redpanda's set-up container %s", (script) => {
  expect(plan({ ...STACK, init: rpkSetUp(script) }).outcomes['init']).toBe('set-up script');
});

it('an option of rpk does not change the image of brokers that a script finds in ZooKeeper', () => {
  const script = 'rpk topic create a --compact || kafka-topics --zookeeper zookeeper:2181 --list';
  expect(plan({ ...STACK, init: setUp(script) }).outcomes['kafka']).toBe(BROKER);
});

it.each([
  ['rpk topic create a --compact', 'broker'],
  [
    'kafka-run-class kafka.tools.GetOffsetShell',
    "kept: it runs kafka-run-class, which Odradek's image cannot run",
  ],
  [
    'rpk cluster config set auto_create_topics_enabled true',
    "kept: it runs rpk cluster config, which Odradek's image cannot run",
  ],
])('a broker that runs %s has the image that earlier releases gave it', (line, outcome) => {
  const kafka = {
    image: REDPANDA,
    entrypoint: ['sh', '-c', `rpk redpanda start & ${line}; wait`],
    healthcheck: { test: 'rpk topic create b --compact' },
  };
  expect(plan({ kafka }).outcomes['kafka']).toBe(outcome);
});

it.each([
  ['rpk topic list -d', 'rpk topic list -d'],
  ['rpk cluster health --format', 'rpk cluster health --format json | grep is_healthy'],
  ['rpk cluster config', 'rpk cluster config set auto_create_topics_enabled false'],
])("replaces a broker's health check that could not pass with %s", (missing, test) => {
  expect(plan({ kafka: { image: REDPANDA, healthcheck: { test } } }).outcomes['kafka']).toBe(
    `broker, with its own health check in place of ${missing}`,
  );
});

it.each([
  'rpk cluster info -b && rpk topic describe orders',
  'rpk cluster health -v --config /etc/rpk.yaml && test -f /tmp/seeded',
])("keeps a broker's health check whose unknown options do no harm: %s", (test) => {
  const kafka = { image: REDPANDA, healthcheck: { test } };
  expect(plan({ kafka }).outcomes['kafka']).toBe('broker');
});

it('gives the brokers to the tools and the registry that would find them in ZooKeeper', () => {
  const registry = {
    ...REGISTRY,
    environment: { SCHEMA_REGISTRY_KAFKASTORE_CONNECTION_URL: 'zookeeper:2181' },
  };
  const { merged } = plan({
    ...STACK,
    registry,
    init: setUp('kafka-topics --zookeeper zookeeper:2181 --list'),
  });
  expect(merged('init').environment.get('KAFKA_BOOTSTRAP_SERVERS')).toBe('kafka:9092');
  expect(Object.fromEntries(merged('registry').environment)).toEqual({
    ODRADEK_REPLACES: REGISTRY.image,
    SCHEMA_REGISTRY_KAFKASTORE_CONNECTION_URL: '',
    SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'kafka:9092',
  });
});

it('keeps the brokers that a real tool must find in ZooKeeper', () => {
  const init = setUp('kafka-topics --zookeeper zookeeper:2181 --list | python3');
  expect(plan({ ...STACK, init }).outcomes['kafka']).toBe(
    'kept: init finds the brokers in ZooKeeper',
  );
});

const REAL_FOR_INIT = 'kept: init finds the brokers in ZooKeeper';

it.each([
  ['Z="--zookeeper zookeeper:2181"\nkafka-topics $$Z --list | python3', BROKER],
  ['Z=(--zookeeper zookeeper:2181)\nkafka-topics "$${Z[@]}" --list | python3', BROKER],
  [`python3 -V; ${CREATE} # not --zookeeper zookeeper:2181`, REAL_FOR_INIT],
  ['kafka-run-class kafka.admin.TopicCommand --zookeeper zookeeper:2181 --list', REAL_FOR_INIT],
  ['kafka-streams-application-reset --zookeeper zookeeper:2181', REAL_FOR_INIT],
])(
  'beside the script %j, a broker has the image that earlier releases gave it',
  (script, image) => {
    expect(plan({ ...STACK, init: setUp(script) }).outcomes['kafka']).toBe(image);
  },
);

it.each([
  ['rpk redpanda start --seeds $$SEEDS', false],
  ['F=/etc/own.yaml; [ -s "$$F" ]; rpk redpanda start', false],
  ['rpk redpanda start --seeds kafka:33145', true],
  ['A=-s; curl $$A http://vault:8200/key; rpk redpanda start', true],
])('Redpanda with %j has the image that earlier releases gave it', (script, isReplaced) => {
  const kafka = { ...rpkSetUp(script), depends_on: [], environment: { SEEDS: 'kafka:33145' } };
  expect(plan({ kafka }).outcomes['kafka'] === 'broker').toBe(isReplaced);
});

it('a broker whose health check creates topics with kafka-run-class has the image that earlier releases gave it', () => {
  const test = CREATE.replace('kafka-topics', 'kafka-run-class kafka.admin.TopicCommand');
  const kafka = broker('kafka', {}, { healthcheck: { test } });
  expect(plan({ ...STACK, kafka }).outcomes['kafka']).toMatch(/^kept: its health check runs/);
});

it('gives the brokers to a replaced tool that gets --zookeeper from a variable', () => {
  const init = setUp('Z="--zookeeper zookeeper:2181"\nkafka-topics $$Z --list');
  const { environment } = plan({ ...STACK, init }).merged('init');
  expect(environment.get('KAFKA_BOOTSTRAP_SERVERS')).toBe('kafka:9092');
});

it.each([
  [
    'it has a volume for plug-ins at /kafka/connect/own',
    { volumes: ['plugins:/kafka/connect/own'] },
    {},
  ],
  [
    "it runs confluent-hub, which Odradek's image cannot run",
    { command: 'confluent-hub install a' },
    {},
  ],
  ['Odradek has no built-in connector for db', {}, { db: { image: 'mongo:7' } }],
  [
    "ENABLE_APICURIO_CONVERTERS adds Apicurio's converters",
    { environment: { ...DEBEZIUM.environment, ENABLE_APICURIO_CONVERTERS: 'true' } },
    {},
  ],
  [
    "ENABLE_DEBEZIUM_SCRIPTING adds Debezium's scripted transforms",
    {
      environment: {
        ...DEBEZIUM.environment,
        ENABLE_APICURIO_CONVERTERS: 'false',
        ENABLE_DEBEZIUM_SCRIPTING: 'true',
      },
    },
    {},
  ],
])('keeps a Connect worker because %s', (reason, fields, others) => {
  expect(
    plan({ ...STACK, connect: { ...DEBEZIUM, ...fields }, ...others }).outcomes['connect'],
  ).toBe(`kept: ${reason}`);
});

it('keeps Redpanda with authentication, and replaces it without', () => {
  const image = 'redpandadata/redpanda';
  const secured = { image, command: 'redpanda start --set redpanda.enable_sasl=true' };
  const { outcomes, merged } = plan({ secured, open: { image } });
  expect(outcomes).toEqual({
    secured: "kept: it uses Redpanda's TLS or authentication",
    open: 'broker',
  });
  expect(merged('open').command).toEqual(['redpanda', 'start']);
});

it("replaces a health check that the image cannot run with the image's own, and says so", () => {
  const { outcomes, merged } = plan({
    ...STACK,
    kafka: broker('kafka', {}, { healthcheck: { test: 'jps | grep Kafka' } }),
  });
  expect(outcomes['kafka']).toBe(`${BROKER}, with its own health check in place of jps`);
  expect(merged('kafka').healthCheck).toEqual(['odradek-ready']);
});

it.each([
  ['1@a:19201,2@b:19202,1003@c:19203', {}, { depends_on: ['a'] }],
  ['1@a:19201,2@b:19202', {}, { depends_on: { a: { condition: 'service_healthy' } } }],
  ['1@a:19201,2@b:19202', {}, { profiles: ['large'] }],
  ['1@a:19201,2@b:19202', { KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181/other' }, {}],
  ['1@a:19201', { KAFKA_AUTHORIZER_CLASS_NAME: 'kafka.security.authorizer.AclAuthorizer' }, {}],
])(
  'gives the brokers of a ZooKeeper the voters %s if the third has %j and %j',
  (voters, variables, fields) => {
    const { merged } = plan({
      zookeeper: ZOOKEEPER,
      a: broker('a', { KAFKA_BROKER_ID: 1 }),
      b: broker('b', { KAFKA_BROKER_ID: 2 }),
      c: broker('c', variables, fields),
    });
    for (const name of ['a', 'b'])
      expect(merged(name).environment.get('KAFKA_CONTROLLER_QUORUM_VOTERS')).toBe(voters);
  },
);

it('does not read a mounted binary as a script', () => {
  const app = { image: 'acme/app', volumes: ['./bin:/app'], command: '/app/run' };
  const files = { 'bin/run': '\0 kafka-topics --zookeeper zookeeper:2181' };
  expect(plan({ ...STACK, app }, files).outcomes['kafka']).toBe(BROKER);
});

it('a Redpanda with a local object store keeps its image, and so its records', () => {
  const command = 'redpanda start --set redpanda.cloud_storage_disable_tls=true';
  const { outcomes } = plan({ redpanda: { image: REDPANDA, command } });
  expect(outcomes['redpanda']).toMatch(/^kept: .*cloud_storage_disable_tls/);
});

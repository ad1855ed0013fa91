// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are Compose files.
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';
import { afterEach, beforeAll, expect, it, onTestFailed } from 'vitest';
import { stringify } from 'yaml';
import { buildProgram, killAll, Odradek } from '../../cli/program-process.ts';
import { accepts } from '../../support/accepts.js';
import { freePorts } from '../../support/free-port.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const PASS = [process.execPath, '-v'];
const [port, registryPort, uiPort] = await freePorts(3);
const image = 'confluentinc/cp-kafka:7.6.0';
const SERVER = '--bootstrap-server kafka:29092';
const kafka = {
  image,
  ports: ['${KAFKA_HOST_PORT}:9092'],
  environment: {
    KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
    KAFKA_LISTENERS: 'PLAINTEXT://:29092,HOST://:9092',
    KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:29092,HOST://localhost:${KAFKA_HOST_PORT}',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT',
    KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1,
  },
};
const SASL_ON_HOST = {
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,HOST:SASL_PLAINTEXT',
  KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
  KAFKA_LISTENER_NAME_HOST_PLAIN_SASL_JAAS_CONFIG:
    'org.apache.kafka.common.security.plain.PlainLoginModule required user_shop="secret";',
};
const ui = { image: 'provectuslabs/kafka-ui', ports: [`${uiPort}:8080`] };

beforeAll(buildProgram);
afterEach(killAll);

function project(services: object, files: Record<string, string> = {}): string {
  const directory = temporaryDirectory('project');
  const zookeeper = { image: 'zookeeper:3.8' };
  const all = {
    ...files,
    'compose.yaml': stringify({ services: { zookeeper, kafka, ...services } }),
  };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return directory;
}

function odradek(cwd: string, ...args: string[]): Odradek {
  return new Odradek(args, { cwd, env: { ...process.env, KAFKA_HOST_PORT: String(port) } });
}

async function resultOf(program: Odradek) {
  const [code] = await once(program.child, 'close');
  return { code, output: program.output };
}

async function endOffsets(program: Odradek, topic: string): Promise<string[]> {
  const admin = new Kafka({ brokers: await program.serving(), logLevel: logLevel.NOTHING }).admin();
  // Unlike the request for offsets, this one is not retried until the topic appears.
  expect(await admin.listTopics()).toContain(topic);
  const offsets = await admin.fetchTopicOffsets(topic).finally(() => admin.disconnect());
  return offsets.map((it) => it.high);
}

it('a Compose stack is set up before it is ready, and again only for a changed file or new data', async () => {
  const directory = project(
    {
      registry: {
        image: 'confluentinc/cp-schema-registry:7.6.0',
        ports: [`${registryPort}:8081`],
        environment: { SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'kafka:29092' },
      },
      init: { image, volumes: ['./init:/init'], working_dir: '/init', command: 'bash seed.sh' },
      schemas: {
        image: 'curlimages/curl',
        command: [
          '-f',
          '--json',
          '{"schema":"\\"string\\""}',
          'registry:8081/subjects/orders-value/versions',
        ],
      },
      ui,
      db: { image: 'postgres' },
      app: { build: '.', environment: ['BROKERS=kafka:29092'] },
    },
    {
      'init/seed.sh': `sleep 500\ncub kafka-ready -b kafka:29092 1 20\nkafka-console-producer ${SERVER} --topic orders < records\nsleep infinity`,
      'init/records': 'a\n',
    },
  );
  const startWith = async (offset: string, ...options: string[]): Promise<string> => {
    const program = odradek(directory, 'start', '--compose', ...options);
    expect(await endOffsets(program, 'orders')).toEqual([offset]);
    expect(await (await fetch(`http://localhost:${registryPort}/subjects`)).json()).toEqual([
      'orders-value',
    ]);
    expect(await (await fetch(`http://localhost:${uiPort}/`)).text()).toContain('Odradek');
    expect(await program.stop()).toBe(0);
    return program.output;
  };
  const output = await startWith('1', '--log-level', 'info');
  expect(output).toMatch(new RegExp(`^kafka +broker, as Kafka 3.6 +localhost:${port}$`, 'm'));
  expect(output).toContain('docker compose up --no-deps db\n');
  // Confluent 7 responds to a registration with the id alone.
  expect(output).toContain(JSON.stringify('schemas: {"id":1}'));
  expect(output).toMatch(/^app refers to Kafka.*\n.*: odradek compose up$/m);
  await startWith('1');
  writeFileSync(join(directory, 'init/records'), 'b\nc\n');
  await startWith('3');
  await startWith('2', '--fresh', '--yes');
});

it('--fresh leaves the data of other brokers in the same --data-dir alone', async () => {
  const clusters = ['other', 'kafka2', 'kafka_2', 'zookeeper-eu', 'zookeeper_eu'];
  const names = ['odradek-data', 'kafka.bak', 'kafka-2', 'kafka2', 'kaf'];
  names.push(...clusters.map((it) => `cluster-${it}/broker-1`));
  const others = names.map((it) => `${it}/meta.properties`);
  const directory = project({}, Object.fromEntries(others.map((it) => [it, 'version=1\n'])));
  const program = odradek(directory, 'start', '--compose', '--data-dir', '.', '--fresh', '--yes');
  await program.serving();
  await program.stop();
  expect(others.filter((it) => existsSync(join(directory, it)))).toEqual(others);
});

it('--fresh empties a cluster that has a ZooKeeper chroot', async () => {
  const environment = { ...kafka.environment, KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181/shop/eu' };
  const first = { ...kafka, environment: { ...environment, KAFKA_BROKER_ID: 1 } };
  const listeners = `PLAINTEXT://second:29092,HOST://localhost:${uiPort}`;
  const own = { KAFKA_ADVERTISED_LISTENERS: listeners, KAFKA_BROKER_ID: 2 };
  const second = { image, ports: [`${uiPort}:9092`], environment: { ...environment, ...own } };
  const command = `kafka-console-producer ${SERVER} --topic orders < /record`;
  const init = { image, volumes: ['./record:/record'], command: ['sh', '-c', command] };
  const directory = project({ kafka: first, second, init }, { record: 'a\n' });
  for (const _ of ['new data', 'old data']) {
    const program = odradek(directory, 'start', '--compose', '--fresh', '--yes');
    expect(await endOffsets(program, 'orders')).toEqual(['1']);
    await program.stop();
    writeFileSync(join(directory, 'record'), 'b\n');
  }
});

it("a set-up in the background of a broker's command completes before the stack is ready", async () => {
  const script = `(sleep 500; kafka-topics ${SERVER} --create --topic t --partitions 2) & /etc/confluent/docker/run & while true; do sleep 1; done`;
  const program = odradek(
    project({ kafka: { ...kafka, command: ['sh', '-c', script] } }),
    'start',
    '--compose',
  );
  expect(await endOffsets(program, 't')).toEqual(['0', '0']);
  await program.stop();
});

it('a broker restarts with the cluster id that another service generates in a shared volume', async () => {
  const volumes = ['ids:/ids'];
  const { KAFKA_ZOOKEEPER_CONNECT: _, ...environment } = kafka.environment;
  const script =
    'until [ -s /ids/id ]; do sleep 1; done; kafka-storage format -t $$(cat /ids/id); /etc/confluent/docker/run';
  const directory = project({
    kafka: { ...kafka, environment, volumes, command: ['sh', '-c', script] },
    generator: { image, volumes, command: ['sh', '-c', 'kafka-storage random-uuid > /ids/id'] },
  });
  for (let count = 0; count < 2; count++) {
    const program = odradek(directory, 'start', '--compose');
    await program.serving();
    expect(await program.stop()).toBe(0);
  }
});

it("rpk and wget in the host's network set up Redpanda, whose registry a client command then finds", async () => {
  const image = 'redpandadata/redpanda';
  const script = `rpk cluster config set auto_create_topics_enabled true -X admin.hosts=kafka:9644
    rpk topic create t -p 2 --brokers localhost:${port}
    export RPK_BROKERS=localhost:${port}; rpk topic alter-config t -s retention.ms=60000 --no-confirm
    rpk topic describe t -c | grep -E '^retention.ms +60000'; rpk topic list | grep NAME
    echo '"string"' > t.avsc; rpk registry schema create t-value --schema t.avsc -X brokers=kafka:9092
    wget -qO- localhost:${registryPort}/subjects | grep t-value`;
  const directory = project({
    kafka: {
      image,
      ports: [`${port}:9092`, `${registryPort}:8081`],
      command: `start --advertise-kafka-addr localhost:${port}`,
    },
    init: { image, network_mode: 'host', entrypoint: ['sh', '-ec', script] },
  });
  const program = odradek(directory, 'start', '--compose');
  expect(await endOffsets(program, 't')).toEqual(['0', '0']);
  const { output } = await resultOf(
    odradek(directory, 'schemas', 'list', '-b', `localhost:${port}`),
  );
  expect(output).toContain('t-value');
  expect(output).not.toContain('port mapping');
  await program.stop();
});

it("a stack that was detached from a subfolder is stopped from its file's folder", async () => {
  const directory = project({}, { 'sub/file': '' });
  const { output } = await resultOf(
    odradek(join(directory, 'sub'), 'start', '--compose', '--detach', '--json'),
  );
  onTestFailed(() => void process.kill(JSON.parse(output).pid));
  expect(await accepts(`127.0.0.1:${port}`)).toBe(true);
  await resultOf(odradek(directory, 'stop'));
  expect(await accepts(`127.0.0.1:${port}`)).toBe(false);
});

it('run --compose audits the command, and writes no data', async () => {
  const directory = project({
    kafka: { ...kafka, environment: { ...kafka.environment, KAFKA_MESSAGE_MAX_BYTES: 100 } },
  });
  const script = `
    const { Kafka } = require(require.resolve('kafkajs', { paths: [${JSON.stringify(import.meta.dirname)}] }));
    const producer = new Kafka({ brokers: [process.env.KAFKA_BROKERS] }).producer();
    const send = (acks, value) => producer.send({ topic: 'a', acks, messages: [{ value }] });
    producer.connect().then(() => send(0, 'x'.repeat(200))).then(() => send(1, 'x')).then(() => producer.disconnect());`;
  const program = odradek(
    directory,
    'run',
    '--compose',
    '--audit',
    '--',
    process.execPath,
    '-e',
    script,
  );
  expect(await resultOf(program)).toEqual({ code: 1, output: expect.stringMatching(/^LOSS /m) });
  expect(existsSync(join(directory, 'odradek-compose-data'))).toBe(false);
});

it('run --compose waits for its worker after a set-up that has fetched, on a cluster with SASL', async () => {
  const environment = { ...kafka.environment, ...SASL_ON_HOST };
  const setUp = `echo a | kafka-console-producer ${SERVER} --topic t
    kafka-console-consumer ${SERVER} --topic t --from-beginning --max-messages 1`;
  // The delay stands for an application's startup.
  const worker = `
    const { Kafka } = require(require.resolve('kafkajs', { paths: [${JSON.stringify(import.meta.dirname)}] }));
    const sasl = { mechanism: 'plain', username: 'shop', password: 'secret' };
    const consumer = new Kafka({ brokers: [process.env.KAFKA_BROKERS], sasl }).consumer({ groupId: 'g' });
    setTimeout(async () => {
      require('node:fs').writeFileSync('started', '');
      await consumer.connect();
      await consumer.subscribe({ topic: 't' });
      await consumer.run({ eachMessage: async () => {} });
    }, 1000);`;
  const directory = project(
    { kafka: { ...kafka, environment }, init: { image, command: ['sh', '-ec', setUp] } },
    { 'worker.cjs': worker },
  );
  const options = ['--compose', '--audit', '--worker', 'node worker.cjs'];
  const command = [process.execPath, '-p', '"started: " + fs.existsSync("started")'];
  expect(await resultOf(odradek(directory, 'run', ...options, '--', ...command))).toEqual({
    code: 0,
    output: expect.stringContaining('started: true'),
  });
});

it("run --log-level info shows a script's output", async () => {
  const directory = project({ init: { image, command: ['sh', '-c', 'echo step $$((1 + 1))'] } });
  const args = ['run', '--compose', '--log-level', 'info', '--', ...PASS];
  expect((await resultOf(odradek(directory, ...args))).output).toContain('init: step 2');
});

it("a set-up script's ignored failure is a warning, and its tools do not count as the command's clients", async () => {
  const command = [
    'sh',
    '-c',
    `kafka-topics ${SERVER} --create --topic t --replication-factor 3; echo done`,
  ];
  const program = odradek(
    project({ init: { image, command } }),
    'run',
    '--compose',
    '--',
    process.execPath,
    '-v',
  );
  const { code, output } = await resultOf(program);
  expect(output).toMatch(/init: kafka-topics exited with code 1: .*replication factor/i);
  expect(output).toContain('no Kafka client connected');
  expect(output).not.toContain('--port');
  expect(code).toBe(0);
});

it.each([
  ['echo changed > /init/kept; cat /init/kept; exit 3', /exited with code 3.*\n +changed/],
  [
    'cat /init/link || cat /init/../compose.yaml',
    /link: No such file.*\n.*compose.yaml: No such file/,
  ],
  ['curl http://other.invalid:80', /the host other.invalid/],
  ['until nc -z kafka 1; do sleep 5; done', /has failed 20 times/],
])(
  'the set-up script `%s` fails the startup, and stays inside its container',
  async (script, reason) => {
    const init = { image, volumes: ['./init:/init'], command: ['sh', '-c', script] };
    const directory = project({ init }, { 'init/kept': 'original' });
    symlinkSync('../compose.yaml', join(directory, 'init/link'));
    const { code, output } = await resultOf(odradek(directory, 'start', '--compose', '--memory'));
    expect(output).toMatch(reason);
    expect(output).toMatch(/compose.yaml:\d+: the service init .*--compose-skip init/s);
    expect(code).toBe(1);
    expect(readFileSync(join(directory, 'init/kept'), 'utf8')).toBe('original');
  },
);

it.each([
  ['echo a >/out/a', true],
  ['rm /out/compose.yaml', true],
  ['echo a >/tmp/a; rm /tmp/a; cat /out/compose.yaml', false],
])('the script `%s` gets a warning about the host: %s', async (script, warns) => {
  const init = { image, volumes: ['.:/out'], command: ['sh', '-c', script] };
  const { output } = await resultOf(odradek(project({ init }), 'run', '--compose', '--', ...PASS));
  expect(output).toContain(process.version);
  expect(output.includes('do not reach the host')).toBe(warns);
});

it('`run` does not blame the broker for a failed set-up script', async () => {
  const directory = project({ init: { image, command: ['sh', '-c', 'exit 3'] } });
  const { output } = await resultOf(odradek(directory, 'run', '--compose', '--', ...PASS));
  expect(output).toMatch(/the Compose stack did not start .*\n.*the service init/s);
});

it("the console asks for a login on a cluster with SASL, and does not replace a UI's own login", async () => {
  const environment = {
    ...kafka.environment,
    ...SASL_ON_HOST,
  };
  const guarded = {
    ...ui,
    ports: [`${registryPort}:8080`],
    environment: { AUTH_TYPE: 'LOGIN_FORM' },
  };
  const directory = project({
    kafka: { ...kafka, environment },
    ui,
    guarded,
    init: { image, command: 'false' },
  });
  const program = odradek(directory, 'start', '--compose', '--compose-skip', 'init');
  await program.serving();
  const page = await (await fetch(`http://localhost:${uiPort}/`)).text();
  const headers = { 'x-odradek-token': /odradek-token" content="(.*?)"/.exec(page)![1]! };
  expect((await fetch(`http://localhost:${uiPort}/console/api/topics`, { headers })).status).toBe(
    401,
  );
  await expect(fetch(`http://localhost:${registryPort}/`)).rejects.toThrow();
  await program.stop();
});

it("the console does not replace a UI's login in any form", async () => {
  const akhq = 'micronaut:\n  security:\n    ldap:\n      host: ldap\n    enabled: true';
  const forms = {
    json: { environment: { SPRING_APPLICATION_JSON: '{"auth": {"type": "LOGIN_FORM"}}' } },
    flag: { entrypoint: 'java -Dauth.type=LOGIN_FORM -jar api.jar' },
    secret: { volumes: ['./login:/run/secrets/config'] },
    nested: { environment: { AKHQ_CONFIGURATION: akhq } },
    open: {
      environment: { AKHQ_CONFIGURATION: 'security:\n  enabled: false\nx:\n  enabled: true' },
    },
  };
  const services = Object.entries(forms).map(([name, it]) => [
    name,
    { ...ui, ports: ['8080'], ...it },
  ]);
  const directory = project(Object.fromEntries(services), { login: 'login:\n  enabled: true' });
  const { output } = await resultOf(odradek(directory, 'run', '--compose', '--', ...PASS));
  expect(output.match(/^\w+(?= .*its own login)/gm)).toEqual(['json', 'flag', 'secret', 'nested']);
  expect(output).toMatch(/^open +Odradek's console/m);
});

it('Redpanda accepts the topic configs of a later Kafka than the one that stands for it', async () => {
  const redpanda = 'redpandadata/redpanda:v24.2.4';
  const directory = project({
    kafka: {
      image: redpanda,
      ports: kafka.ports,
      command: 'start --advertise-kafka-addr kafka:9092',
    },
    init: {
      image: redpanda,
      command: 'topic create t --brokers kafka:9092 -c message.timestamp.after.max.ms=1',
    },
  });
  expect(await resultOf(odradek(directory, 'run', '--compose', '--', ...PASS))).toEqual({
    code: 0,
    output: expect.stringContaining('set-up script, completed'),
  });
});

const FORMAT = 'bin/kafka-storage.sh format -t $$(bin/kafka-storage.sh random-uuid)';
const START = 'bin/kafka-server-start.sh';
const ON_HOST = '--override advertised.listeners=PLAINTEXT://localhost:${KAFKA_HOST_PORT}';

function strimzi(release: string, script: string, ports: string[] = kafka.ports): object {
  const image = `quay.io/strimzi/kafka:0.45.0-kafka-${release}`;
  // Only the command configures this image.
  return {
    image,
    ports,
    command: ['sh', '-c', script],
    environment: { KAFKA_NUM_PARTITIONS: 7, ZK: 'zookeeper:2181' },
  };
}

it.each([
  [
    "Strimzi's image with ZooKeeper",
    '3.4',
    {
      zookeeper: strimzi('3.4.0', 'bin/zookeeper-server-start.sh config/zookeeper.properties', []),
      kafka: strimzi(
        '3.4.0',
        `${START} config/server.properties ${ON_HOST} --override zookeeper.connect=$$ZK --override num.partitions=2`,
      ),
      connect: strimzi('3.4.0', 'bin/connect-distributed.sh connect.properties', ['8083']),
    },
  ],
  [
    "Strimzi's image with an edited copy of the KRaft sample",
    '3.6',
    {
      kafka: strimzi(
        '3.6.0-amd64',
        `sed s/partitions=1/partitions=2/ config/kraft/server.properties > /tmp/k; ${FORMAT} -c /tmp/k && ${START} /tmp/k ${ON_HOST}`,
      ),
    },
  ],
  [
    "Apache's image with its sample config",
    '4.1',
    {
      kafka: {
        ...strimzi(
          '',
          `cd /opt/kafka; ${FORMAT} --standalone && ${START} ./config/server.properties ${ON_HOST} --override num.partitions=2`,
        ),
        image: 'apache/kafka:4.1.0',
      },
    },
  ],
  [
    'obsidiandynamics/kafka',
    '3.0',
    {
      zookeeper: undefined,
      kafka: {
        image: 'obsidiandynamics/kafka',
        ports: kafka.ports,
        environment: {
          KAFKA_LISTENERS: 'PLAINTEXT://:9092',
          KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:${KAFKA_HOST_PORT}',
          KAFKA_NUM_PARTITIONS: 2,
          KAFKA_RESTART_ATTEMPTS: 10,
        },
      },
    },
  ],
])('%s serves as Kafka %s, and keeps its records', async (_name, release, services) => {
  const directory = project(services);
  for (const offset of ['1', '2']) {
    const program = odradek(directory, 'start', '--compose', '--strict');
    const client = new Kafka({ brokers: await program.serving(), logLevel: logLevel.NOTHING });
    const producer = client.producer();
    await producer.connect();
    await producer.send({
      topic: 't',
      messages: [0, 1].map((partition) => ({ partition, value: 'a' })),
    });
    await producer.disconnect();
    expect(await endOffsets(program, 't')).toEqual([offset, offset]);
    expect(await program.stop()).toBe(0);
    expect(program.output).toContain(`broker, as Kafka ${release}`);
    expect(program.output).not.toMatch(/ignored|"warn"|WARN/);
  }
});

it.each(['a mounted file', '--override'])(
  'brokers that name their ZooKeeper in %s form one cluster',
  async (place) => {
    const isInFile = place !== '--override';
    const broker = (id: number, port: number): object => ({
      image,
      ports: [`${port}:9092`],
      volumes: ['./config:/config'],
      environment: { ZK: 'zookeeper:2181' },
      command: [
        'sh',
        '-c',
        `kafka-server-start /config/a.properties --override broker.id=${id} --override advertised.listeners=PLAINTEXT://localhost:${port}` +
          (isInFile ? '' : ' --override "zookeeper.connect=$${ZK}"'),
      ],
    });
    const directory = project(
      { kafka: broker(1, port!), second: broker(2, uiPort!) },
      {
        'config/a.properties': `listeners=PLAINTEXT://:9092\nzookeeper.connect = ${isInFile ? 'zookeeper' : 'localhost'}:2181\n`,
      },
    );
    const program = odradek(directory, 'start', '--compose');
    const admin = new Kafka({
      brokers: await program.serving(),
      logLevel: logLevel.NOTHING,
    }).admin();
    const { brokers } = await admin.describeCluster().finally(() => admin.disconnect());
    expect(brokers.map((it) => it.nodeId).sort()).toEqual([1, 2]);
    await program.stop();
  },
);

it('a missing key store is reported with its path on the host, and without advice to skip the broker', async () => {
  const environment = {
    ...kafka.environment,
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,HOST:SSL',
    KAFKA_SSL_KEYSTORE_LOCATION: '/certs/my key.jks',
  };
  const directory = project({ kafka: { ...kafka, environment, volumes: ['./secrets:/certs'] } });
  const { code, output } = await resultOf(odradek(directory, 'start', '--compose'));
  expect(code).toBe(1);
  expect(output).toContain(
    `/certs/my key.jks is mounted from ${join('secrets', 'my key.jks')}, which does not exist`,
  );
  expect(output).not.toContain('--compose-skip');
});

it("the warning about an unreachable broker names the host's listener that is not published", async () => {
  const program = odradek(
    project({ kafka: { ...kafka, ports: [`${uiPort}:29092`] } }),
    'start',
    '--compose',
  );
  await program.serving();
  await program.stop();
  expect(program.output).toContain(`add ${port}:9092 to its ports`);
});

it.each([
  [{}, ['--port', '1'], '--port cannot be combined with --compose'],
  [{}, ['--compose-skip', 'kafak'], 'there is no service kafak'],
  [{ profiles: ['events'] }, [], 'add --compose-profile events'],
  [{ build: '.' }, [], 'the broker kafka is built from a Dockerfile'],
  [{ ports: [] }, [], 'publishes no port'],
  [{ ports: [] }, ['compose.yaml'], 'use odradek compose -f compose.yaml up'],
  [
    { command: ['route -n; /etc/confluent/docker/run'], entrypoint: ['bash', '-ec'] },
    ['compose.yaml', '--compose-profile', 'tools'],
    'use `odradek compose -f compose.yaml --profile tools up`',
  ],
])(
  'start --compose refuses a broker with %j and the options %j',
  async (change, options, reason) => {
    const program = odradek(
      project({ kafka: { ...kafka, ...change } }),
      'start',
      '--compose',
      ...options,
    );
    expect(await resultOf(program)).toEqual({ code: 1, output: expect.stringContaining(reason) });
  },
);

it('one container makes certificates in a volume, kcat seeds a topic over TLS, and socat publishes a port', async () => {
  const volumes = ['certificates:/certs'];
  const make = 'cd /certs; openssl req -x509 -nodes -subj /CN=kafka -keyout all.pem -out all.pem';
  const tls = '-X security.protocol=ssl -X ssl.ca.location=/certs/all.pem';
  const environment = {
    ...kafka.environment,
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:SSL,HOST:PLAINTEXT',
    KAFKA_SSL_KEYSTORE_TYPE: 'PEM',
    KAFKA_SSL_KEYSTORE_LOCATION: '/certs/all.pem',
  };
  const services = {
    certificates: { image: 'alpine/openssl', volumes, entrypoint: ['sh', '-ec', make] },
    kafka: { ...kafka, volumes, environment, depends_on: ['certificates'] },
    seed: {
      image: 'edenhill/kcat:1.7.1',
      volumes: [...volumes, './lines:/lines'],
      command: `-b kafka:29092 ${tls} -P -t seeded -l /lines`,
    },
    proxy: {
      image: 'alpine/socat',
      ports: [`${uiPort}:1`],
      command: 'tcp-listen:1,fork,reuseaddr tcp-connect:kafka:9092',
    },
  };
  const program = odradek(project(services, { lines: 'a\nb\n' }), 'start', '--compose', '--memory');
  expect(await endOffsets(program, 'seeded')).toEqual(['2']);
  const admin = new Kafka({
    brokers: [`localhost:${uiPort}`],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 30_000,
  }).admin();
  expect(await admin.listTopics().finally(() => admin.disconnect())).toContain('seeded');
});

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Admin, ConfigResourceTypes, Kafka, type KafkaConfig, logLevel } from 'kafkajs';
import { afterEach, beforeAll, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { buildProgram, killAll, Odradek } from '../../cli/program-process.ts';
import { freePorts } from '../../support/free-port.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { untilSucceeds } from '../../support/until.js';

const TIMEOUT_MS = 120_000;
const DYNAMIC_TOPIC_CONFIG = 1;
const TOPICS = 'kafka-topics --bootstrap-server kafka:29092';
const [port = 0, secondPort = 0, otherPort = 0] = await freePorts(3);
const image = 'confluentinc/cp-kafka:7.6.0';
const zookeeper = { image: 'zookeeper:3.8' };

beforeAll(buildProgram);
afterEach(killAll);

function broker(name: string, hostPort: number, environment: object = {}): object {
  return {
    image,
    ports: [`${hostPort}:9092`],
    environment: {
      KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
      KAFKA_LISTENERS: 'PLAINTEXT://:29092,HOST://:9092',
      KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://${name}:29092,HOST://localhost:${hostPort}`,
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT',
      ...environment,
    },
  };
}

function script(...lines: string[]): object {
  return { image, command: ['sh', '-ec', lines.join('\n')] };
}

/** Returns a function that starts the services on the same data each time. */
function newProject() {
  const cwd = temporaryDirectory('project');
  const start = (services: object, ...options: string[]): Odradek => {
    writeFileSync(join(cwd, 'compose.yaml'), stringify({ services: { zookeeper, ...services } }));
    return new Odradek(['start', '--compose', '--data-dir', 'data', ...options], { cwd });
  };
  return { start, dataDir: join(cwd, 'data') };
}

/** Runs `work` when the stack is ready, stops the stack, and returns what it has said about topics. */
async function session(program: Odradek, work: () => Promise<unknown>): Promise<string[]> {
  await program.serving();
  await work();
  expect(await program.stop()).toBe(0);
  return [...new Set(program.output.match(/\w+: [\w ]*missing topic[^"\n]*/g))];
}

async function withAdmin<Result>(
  hostPort: number,
  work: (admin: Admin) => Promise<Result>,
  config: Partial<KafkaConfig> = {},
): Promise<Result> {
  const admin = new Kafka({
    brokers: [`localhost:${hostPort}`],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 30_000,
    ...config,
  }).admin();
  await admin.connect();
  return work(admin).finally(() => admin.disconnect());
}

/** Returns `PARTITIONSxREPLICAS RECORDS CONFIGS` for each topic. */
async function describeTopics(admin: Admin): Promise<Record<string, string>> {
  const result: Record<string, string> = {};
  for (const { name, partitions } of (await admin.fetchTopicMetadata()).topics) {
    if (name.startsWith('_')) continue;
    const offsets = await admin.fetchTopicOffsets(name);
    const { resources } = await admin.describeConfigs({
      resources: [{ type: ConfigResourceTypes.TOPIC, name }],
      includeSynonyms: false,
    });
    result[name] = [
      `${partitions.length}x${partitions[0]!.replicas.length}`,
      offsets.reduce((sum, { high }) => sum + Number(high), 0),
      ...resources[0]!.configEntries
        .filter((it) => it.configSource === DYNAMIC_TOPIC_CONFIG)
        .map((it) => `${it.configName}=${it.configValue}`)
        .sort(),
    ].join(' ');
  }
  return result;
}

it(
  "a secured stack creates a completed script's deleted topics again, and no others",
  async () => {
    const sasl = { mechanism: 'plain', username: 'shop', password: 'secret' } as const;
    const use = <Result>(work: (admin: Admin) => Promise<Result>) =>
      withAdmin(port, work, { sasl });
    const services = {
      kafka: broker('kafka', port, {
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,HOST:SASL_PLAINTEXT',
        KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
        KAFKA_LISTENER_NAME_HOST_PLAIN_SASL_JAAS_CONFIG:
          'org.apache.kafka.common.security.plain.PlainLoginModule required user_shop="secret";',
        KAFKA_AUTHORIZER_CLASS_NAME: 'kafka.security.authorizer.AclAuthorizer',
        KAFKA_SUPER_USERS: 'User:shop;User:ANONYMOUS',
      }),
      init: script(
        `${TOPICS} --create --if-not-exists --topic parcels --partitions 3 --config retention.ms=-1`,
        `${TOPICS} --create --topic scratch`,
        'echo a | kafka-console-producer --bootstrap-server kafka:29092 --topic seeded',
        `until ${TOPICS} --list | grep app; do sleep 1; done`,
      ),
      beside: script('echo a | kcat -b kafka:29092 -P -t tracking'),
      later: {
        ...script(
          `${TOPICS} --delete --topic scratch`,
          'kafka-configs --bootstrap-server kafka:29092 --alter --topic parcels --add-config segment.ms=60000',
        ),
        depends_on: ['init'],
      },
    };
    const { start } = newProject();
    const first = start(services);
    // An application creates its topic while `init` runs.
    await untilSucceeds('the topic parcels', TIMEOUT_MS, async () =>
      expect(await use((it) => it.listTopics())).toContain('parcels'),
    );
    await use((it) => it.createTopics({ topics: [{ topic: 'app' }] }));
    const remove = () => use((it) => it.deleteTopics({ topics: ['parcels', 'tracking', 'app'] }));
    expect(await session(first, remove)).toEqual([]);

    const check = async () =>
      expect(await use(describeTopics)).toEqual({
        parcels: '3x1 0 retention.ms=-1 segment.ms=60000',
        seeded: '1x1 1',
        tracking: '1x1 0',
      });
    const second = start(services);
    expect((await session(second, check)).sort()).toEqual([
      expect.stringMatching(/^beside: created its missing topic tracking again. It is empty/),
      expect.stringMatching(/^init: created its missing topic parcels again. It is empty/),
    ]);
    expect(second.output.match(/completed earlier/g)).toHaveLength(3);
    expect(await session(start(services), check)).toEqual([]);
  },
  TIMEOUT_MS,
);

it(
  'a deleted topic returns only to the cluster on which the script has created it',
  async () => {
    const services = {
      kafka: broker('kafka', port),
      second: broker('second', secondPort),
      other: {
        image: 'redpandadata/redpanda',
        ports: [`${otherPort}:${otherPort}`],
        command:
          'start --kafka-addr in://0.0.0.0:29092,out://0.0.0.0:' +
          `${otherPort} --advertise-kafka-addr in://other:29092,out://localhost:${otherPort}`,
      },
      init: script(
        `${TOPICS} --create --topic parcels --replication-factor 2`,
        `curl -f -H 'Content-Type: application/vnd.kafka.json.v2+json' -d '{"records":[{"value":1}]}' other:8082/topics/posted`,
      ),
      rpk: {
        image: 'redpandadata/redpanda',
        command: 'topic create -p 2 left right --brokers other:29092',
      },
    };
    const { start } = newProject();
    await session(start(services), async () => {
      await withAdmin(port, (it) => it.deleteTopics({ topics: ['parcels'] }));
      await withAdmin(otherPort, async (admin) => {
        await admin.deleteTopics({ topics: ['left', 'right', 'posted'] });
        await admin.createTopics({ topics: [{ topic: 'parcels', numPartitions: 5 }] });
      });
    });
    // The stamp keeps the topics of a cluster that does not run.
    const withoutOther = await session(start(services, '--compose-skip', 'other'), async () =>
      expect(await withAdmin(port, describeTopics)).toEqual({ parcels: '1x2 0' }),
    );
    expect(withoutOther).toEqual([expect.stringContaining('missing topic parcels again')]);
    const withOther = await session(start(services), async () =>
      expect(await withAdmin(otherPort, describeTopics)).toEqual({
        left: '2x1 0',
        right: '2x1 0',
        posted: '1x1 0',
        parcels: '5x1 0',
      }),
    );
    expect(withOther).toEqual([
      expect.stringContaining('init: created its missing topic posted (on other) again'),
      expect.stringContaining('topics left (on other), right (on other) again. They are empty'),
    ]);
  },
  TIMEOUT_MS,
);

it(
  "a broker's own script, hook and health check get their topics back, and delete nothing a second time",
  async () => {
    const setUp = `${TOPICS} --delete --if-exists --topic reset; ${TOPICS} --create --topic reset
      echo a | kcat -b kafka:29092 -P -t reset; ${TOPICS} --create --topic own`;
    const kafka = {
      ...broker('kafka', port),
      command: ['sh', '-c', `(${setUp}) & /etc/confluent/docker/run`],
      post_start: [{ command: `${TOPICS} --create --topic hook` }],
      healthcheck: { test: `${TOPICS} --create --if-not-exists --topic health` },
    };
    const { start } = newProject();
    await session(start({ kafka }), () =>
      withAdmin(port, (it) => it.deleteTopics({ topics: ['own', 'hook', 'health'] })),
    );
    await session(start({ kafka }), async () =>
      expect(await withAdmin(port, describeTopics)).toEqual({
        reset: '1x1 1',
        own: '1x1 0',
        hook: '1x1 0',
        health: '1x1 0',
      }),
    );
  },
  TIMEOUT_MS,
);

it(
  'an edited script keeps the topics that it still names, and a refused topic is only a warning',
  async () => {
    const kafka = broker('kafka', port);
    const create = (name: string): string =>
      `${TOPICS} --list | grep -q ${name} || ${TOPICS} --create --topic ${name} --partitions 2`;
    const { start, dataDir } = newProject();
    const before = script(...['refused', 'kept', 'dropped'].map(create));
    await session(start({ kafka, init: before }), async () => {});
    const init = script(...['refused', 'kept'].map(create));
    await session(start({ kafka, init }), () =>
      withAdmin(port, (it) => it.deleteTopics({ topics: ['refused', 'kept', 'dropped'] })),
    );
    const path = join(dataDir, 'init.set-up-topics');
    writeFileSync(path, readFileSync(path, 'utf8').replace('Factor": 1', 'Factor": 3'));
    // Without the restored topic, this new script would create one with the broker's defaults.
    const seed = script('echo a | kcat -b kafka:29092 -P -t kept');
    const said = await session(start({ kafka, init, seed }), async () =>
      expect(await withAdmin(port, describeTopics)).toEqual({ kept: '2x1 1' }),
    );
    expect(said).toEqual([
      expect.stringMatching(
        /^init: cannot create its missing topic refused: .*replication factor/i,
      ),
      expect.stringContaining('init: created its missing topic kept again'),
    ]);
    expect(readFileSync(path, 'utf8')).toContain('refused');
  },
  TIMEOUT_MS,
);

it(
  'a set-up script runs at each start of a broker that keeps its data in memory',
  async () => {
    const kafka = broker('kafka', port, { KAFKA_ODRADEK_MEMORY: 'true' });
    const services = { kafka, init: script(`${TOPICS} --create --topic parcels`) };
    const { start } = newProject();
    for (let run = 0; run < 2; run++) {
      await session(start(services), async () =>
        expect(await withAdmin(port, describeTopics)).toEqual({ parcels: '1x1 0' }),
      );
    }
  },
  TIMEOUT_MS,
);

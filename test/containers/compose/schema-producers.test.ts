import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';
import { afterEach, beforeAll, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { buildProgram, killAll, Odradek } from '../../cli/program-process.ts';
import { freePorts } from '../../support/free-port.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const [port, registryPort] = await freePorts(2);
const image = 'confluentinc/cp-schema-registry:7.6.0';
const TARGET =
  '--broker-list kafka:29092 --topic t --property schema.registry.url=http://registry:8081';
const SERVERS = {
  zookeeper: { image: 'zookeeper:3.8' },
  kafka: {
    image: 'confluentinc/cp-kafka:7.6.0',
    ports: [`${port}:9092`],
    environment: {
      KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
      KAFKA_LISTENERS: 'PLAINTEXT://:29092,HOST://:9092',
      KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://kafka:29092,HOST://localhost:${port}`,
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT',
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1,
    },
  },
  registry: {
    image,
    ports: [`${registryPort}:8081`],
    environment: {
      SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'kafka:29092',
      SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL: 'none',
    },
  },
};

beforeAll(buildProgram);
afterEach(killAll);

function startWith(script: string): Odradek {
  const cwd = temporaryDirectory('project');
  const seed = { image, command: ['bash', '-ec', script], depends_on: ['registry'] };
  writeFileSync(join(cwd, 'compose.yaml'), stringify({ services: { ...SERVERS, seed } }));
  return new Odradek(['start', '--compose', '--memory'], { cwd });
}

async function firstRecords(brokers: string[], count: number): Promise<unknown[]> {
  const consumer = new Kafka({ brokers, logLevel: logLevel.NOTHING }).consumer({
    groupId: 'g',
    maxWaitTimeInMs: 50,
  });
  const records: unknown[] = [];
  await consumer.subscribe({ topic: 't', fromBeginning: true });
  await new Promise((resolve, reject) => {
    const run = consumer.run({
      eachMessage: async ({ message: { key, value } }) => {
        if (records.push([key?.toString('hex'), value?.toString('hex')]) === count) resolve(null);
      },
    });
    run.catch(reject);
  }).finally(() => consumer.disconnect());
  return records;
}

it("Confluent's console producers register their schemas and write the wire format", async () => {
  const program = startWith(`
    kafka-avro-console-producer ${TARGET} --property 'value.schema="int"' </dev/null
    echo | kafka-avro-console-producer ${TARGET} --property 'value.schema="int"' && exit 1
    echo '["null", "long"]' > value.avsc
    printf '"k"|{"long": 3}\\n"k"|null\\n' | kafka-avro-console-producer ${TARGET} --property parse.key=true \\
      --property 'key.separator=|' --property 'key.schema="string"' --property value.schema.file=value.avsc
    printf '{"a": 1e1}\\r' | kafka-json-schema-console-producer ${TARGET} --property 'value.schema={"type": "object"}'
    echo '{"a": 5}' | kafka-protobuf-console-producer ${TARGET} --property 'value.schema=syntax = "proto3"; message M { int32 a = 1; }'
    printf 'k\\t{"long": 1}\\n' | kafka-avro-console-producer ${TARGET} --property parse.key=true --property value.schema.id=2 \\
      --property key.serializer=org.apache.kafka.common.serialization.StringSerializer`);
  // A producer without a record registers nothing. Each has the magic byte and the schema id. The last record has an earlier schema than its subject's latest.
  expect(await firstRecords(await program.serving(), 5)).toEqual([
    ['0000000001026b', '00000000020206'],
    ['0000000001026b', undefined],
    [undefined, `0000000003${Buffer.from('{"a":1E+1}').toString('hex')}`],
    [undefined, '0000000004000805'],
    ['6b', '00000000020202'],
  ]);
  expect(await program.stop()).toBe(0);
});

it.each([
  ['--property value.subject.name.strategy=x', '--property value.subject.name.strategy`'],
  [`--property 'value.schema="long"'`, 'does not match the schema of t-value'],
])('a console producer with %s ends the whole script', async (options, message) => {
  const program = startWith(
    `echo '"x"' | kafka-avro-console-producer ${TARGET} ${options} || true`,
  );
  expect(await once(program.child, 'close')).toEqual([1, null]);
  expect(program.output).toContain(message);
});

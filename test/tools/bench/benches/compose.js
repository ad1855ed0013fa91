// Measures the first startup of a Compose stack with a broker, a schema registry, a set-up container and a UI. Apache
// Kafka starts alone, on a formatted directory and without a container.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../../../support/free-port.js';
import { Child } from '../../../support/process/child.js';
import { ENVIRONMENT, startBroker, usualLauncher } from '../broker.js';
import { residentMegabytes } from '../machine.js';

const composeFile = ([broker, registry, ui]) => `
services:
  kafka:
    image: apache/kafka:4.1.0
    ports: ["${broker}:9092"]
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_LISTENERS: PLAINTEXT://:29092,HOST://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:29092,HOST://localhost:${broker}
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
  registry:
    image: confluentinc/cp-schema-registry:8.1.0
    ports: ["${registry}:8081"]
    environment:
      SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: kafka:29092
  init:
    image: apache/kafka:4.1.0
    command: >
      sh -ec 'for topic in orders payments shipments; do
      /opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka:29092 --create --topic $$topic --partitions 3; done'
  ui:
    image: kafbat/kafka-ui
    ports: ["${ui}:8080"]
`;

export async function run(bench) {
  const report = bench.report(
    'compose',
    'a Compose stack, against Apache Kafka alone',
    bench.kinds,
  );
  for (let round = 0; round < bench.rounds(5); round++) {
    for (const kind of bench.kinds) {
      const measure = kind === 'odradek' ? measureStack : measureKafka;
      const { readyMs, megabytes } = await measure(bench.newDirectory(kind));
      report.add(kind, 'exec to ready', 'ms', readyMs);
      report.add(kind, 'resident memory when ready', 'MB', megabytes);
    }
  }
  report.note(
    'Odradek also starts a schema registry and its console, and a set-up script creates three topics.',
  );
  return report;
}

async function measureKafka(directory) {
  const broker = await startBroker('kafka', directory);
  const megabytes = broker.residentMegabytes();
  await broker.discard();
  return { readyMs: broker.readyMs, megabytes };
}

async function measureStack(cwd) {
  mkdirSync(cwd, { recursive: true });
  writeFileSync(join(cwd, 'compose.yaml'), composeFile(await freePorts(3)));
  const startMs = performance.now();
  const args = [usualLauncher, 'start', '--compose', '--with-stdin', '--log-level', 'warn'];
  const stdio = ['pipe', 'pipe', 'inherit'];
  const child = new Child(process.execPath, args, { cwd, env: ENVIRONMENT, stdio });
  const [output] = await child.printed(/.+/s);
  if (!output.includes('completed')) throw new Error(`the stack did not start: ${output}`);
  const result = { readyMs: performance.now() - startMs, megabytes: residentMegabytes(child.pid) };
  child.child.stdin.end();
  await child.ended;
  return result;
}

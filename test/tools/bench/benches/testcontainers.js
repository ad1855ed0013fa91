// Measures the time from `start()` of Node's KafkaContainer to the first record: under `odradek run --testcontainers`,
// and with Apache Kafka in a container of a private Docker daemon. That daemon needs Debian and root. It also measures
// Kafka with a schema registry in a new process, against Apache Kafka's first container alone.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { BASE_IMAGE, buildBaseImage, startDaemon } from '../../../suites/image/daemon.js';
import { apacheStandIn } from '../../../suites/image/mixed-cluster.js';
import { ENVIRONMENT, nodeProgram, UNDER_ODRADEK } from '../../../suites/image/modules.js';
import { CURRENT_KAFKA } from '../../../support/kafka-releases.js';
import { findProgram, root, run as runProgram } from '../../../support/run.js';

const TAG = '8.0.0';
const image = `confluentinc/cp-kafka:${TAG}`;
const kafkajs = createRequire(import.meta.url).resolve('kafkajs');
const LABELS = ['first', 'second'].map((it) => `start() to the first record, ${it} container`);
const WITH_REGISTRY = 'Kafka and a schema registry ready, against Apache Kafka alone';

export async function run(bench) {
  const hasDocker = process.getuid() === 0 && findProgram('dockerd') !== undefined;
  const kinds = bench.kinds.filter((kind) => kind === 'odradek' || hasDocker);
  const report = bench.report('testcontainers', 'a Testcontainers module', kinds);
  const program = await nodeProgram(join(root, 'test/suites/image/modules/node/first-record.mjs'));
  const commands = { odradek: [...UNDER_ODRADEK, ...program, JSON.stringify({ image, kafkajs })] };
  const stack = [
    ...UNDER_ODRADEK,
    ...(await nodeProgram(join(root, 'test/suites/image/modules/node/registry.mjs'))),
    TAG,
  ];
  const withoutDaemon = { DOCKER_HOST: `unix://${bench.newDirectory('docker')}/none.sock` };
  const daemon = kinds.includes('kafka') ? await startDaemon() : null;
  try {
    if (daemon !== null) {
      await buildBaseImage();
      await runProgram('docker', ['tag', BASE_IMAGE, image]);
      const standIn = await apacheStandIn(CURRENT_KAFKA);
      commands.kafka = [...program, JSON.stringify({ image, kafkajs, ...standIn })];
    }
    for (let round = 0; round < bench.rounds(5); round++) {
      for (const kind of kinds) {
        const [command, ...args] = commands[kind];
        const env = { ...ENVIRONMENT, ...(kind === 'odradek' && withoutDaemon) };
        const times = (await runProgram(command, args, { env })).match(/(?<=record after )\S+/g);
        for (const [at, label] of LABELS.entries())
          report.add(kind, label, 'ms', Number(times[at]));
        const [ready] =
          kind === 'odradek'
            ? (await runProgram(stack[0], stack.slice(1), { env })).match(/(?<=ready after )\S+/)
            : times;
        report.add(kind, WITH_REGISTRY, 'ms', Number(ready), { goal: { ratioMax: 0.1 } });
      }
    }
  } finally {
    await daemon?.stop();
  }
  report.note(
    hasDocker
      ? "Apache Kafka's container mounts this machine's Java and Kafka's jars. No image is pulled, and Ryuk is off."
      : 'Apache Kafka was not measured: its container needs dockerd and root.',
  );
  return report;
}

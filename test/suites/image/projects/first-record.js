// Measures the time from `up` to a client's first record, and the broker's memory then. Odradek runs the stack of the `compose`
// benchmark: a broker, a registry, a set-up container and an idle container for the UI. Apache Kafka runs only its broker.
import { run } from '../../../support/run.js';
import { BASE_IMAGE } from '../daemon.js';
import { APACHE_IMAGE, apacheBroker, buildApacheImage } from './apache-image.js';
import { CLIENT_IMAGE, Project } from './project.js';

const RUNS = 5;
const CREATE =
  '/opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka:9092 --create --partitions 3 --topic';
const ALONE = {
  kafka: apacheBroker(),
  app: { image: CLIENT_IMAGE, command: 'kafka:9092 first 1 record' },
};
const STACK = {
  ...ALONE,
  registry: {
    image: 'confluentinc/cp-schema-registry:8.1.0',
    environment: { SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'kafka:9092' },
  },
  init: {
    image: APACHE_IMAGE,
    command: ['sh', '-ec', `for topic in orders payments shipments; do ${CREATE} $$topic; done`],
  },
  ui: { image: BASE_IMAGE, command: 'sleep infinity' },
};

export async function printFirstRecords() {
  await buildApacheImage();
  await new Project({ 'compose.yaml': { services: ALONE } }).use((it) => it.odradek('create'));
  const results = { odradek: [], docker: [] };
  for (let i = 0; i < RUNS; i++) {
    results.odradek.push(await measure('odradek', STACK));
    results.docker.push(await measure('docker', ALONE));
    console.log(`run ${i + 1}:`, results.odradek[i], results.docker[i]);
  }
  for (const [command, rows] of Object.entries(results)) {
    for (const name of Object.keys(rows[0])) {
      const values = rows.map((it) => it[name]).sort((a, b) => a - b);
      const shown = [values[0], values[(RUNS - 1) / 2], values.at(-1)].map((it) => it.toFixed(1));
      console.log(
        `${command} compose, ${name}: ${shown.join(' ')} (minimum, median, maximum of ${RUNS})`,
      );
    }
  }
}

function measure(command, services) {
  return new Project({ 'compose.yaml': { services } }).use(async (project) => {
    const startMs = Date.now();
    await project[command]('up --detach');
    const log = await run('docker', ['logs', '--follow', '--timestamps', `${project.name}-app-1`]);
    const secondsTo = (word) =>
      (Date.parse(new RegExp(`^(\\S+) ${word}`, 'm').exec(log)[1]) - startMs) / 1000;
    const status = await run('docker', [
      'exec',
      `${project.name}-kafka-1`,
      'cat',
      '/proc/1/status',
    ]);
    return {
      'seconds until the record is acknowledged': secondsTo('produced'),
      'seconds until a consumer group has it': secondsTo('read'),
      "the broker's resident MB": Number(/^VmRSS:\s*(\d+)/m.exec(status)[1]) / 1024,
    };
  });
}

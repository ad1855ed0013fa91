// Checks that an installation can run Kafka's tools and Connect in a Compose stack. They are child processes without the
// broker's variables, and still have to find Odradek's files and its native codecs.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from './free-port.js';

const IMAGE = 'confluentinc/cp-kafka:7.6.0';
const SERVER = '--bootstrap-server kafka:29092';

/**
 * @param {string} directory Gets the Compose file.
 * @param {(args: string[]) => Promise<string>} odradek Runs the installation in `directory`, and resolves to its output.
 * @param {string[]} client The `odradek` command that reads the record.
 */
export async function checkSeededStack(directory, odradek, client) {
  await writeStack(directory, [
    `echo seeded | kafka-console-producer ${SERVER} --topic orders --compression-codec lz4`,
    connectorCommand({
      'connector.class': 'DatagenConnector',
      quickstart: 'users',
      iterations: '1',
      'kafka.topic': 'orders',
      'producer.override.compression.type': 'lz4',
    }),
    `kafka-console-consumer ${SERVER} --topic orders --from-beginning --max-messages 2 --timeout-ms 60000`,
  ]);
  const consume = ['consume', 'orders', '--from-beginning', '--exit'];
  const output = await odradek(['run', '--compose', '--', ...client, ...consume]);
  assert.match(output, /^seeded\n.*User_\d/m);
}

/** Returns the command of a script that creates a connector, and prints the response. */
export function connectorCommand(config) {
  const body = JSON.stringify({ name: 'connector', config });
  return `curl -s -H 'Content-Type: application/json' -d '${body}' http://connect:8083/connectors`;
}

/** Writes a Compose file with a broker, a Connect worker, and a set-up script that consists of `commands`. */
export async function writeStack(directory, commands) {
  const port = await freePort();
  const kafka = {
    image: IMAGE,
    ports: [`127.0.0.1:${port}:9092`],
    environment: {
      KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
      KAFKA_LISTENERS: 'PLAINTEXT://:29092,HOST://:9092',
      KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://kafka:29092,HOST://127.0.0.1:${port}`,
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT',
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1,
    },
  };
  const connect = {
    image: 'confluentinc/cp-kafka-connect:7.6.0',
    environment: { CONNECT_BOOTSTRAP_SERVERS: 'kafka:29092' },
  };
  const init = {
    image: IMAGE,
    depends_on: ['connect'],
    entrypoint: ['sh', '-ec', commands.join('\n')],
  };
  const services = { zookeeper: { image: 'zookeeper:3.8' }, kafka, connect, init };
  writeFileSync(join(directory, 'compose.yaml'), JSON.stringify({ services }));
}

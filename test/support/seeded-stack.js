// Checks that an installation can run Kafka's tools in a Compose stack. Each tool is a child process that has neither the
// variables nor the working directory of the broker, and still has to find Odradek's files and its native codecs.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from './free-port.js';

const IMAGE = 'confluentinc/cp-kafka:7.6.0';
const SEED =
  'echo seeded | kafka-console-producer --bootstrap-server kafka:29092 --topic orders --compression-codec lz4';

/**
 * @param {string} directory Gets the Compose file.
 * @param {(args: string[]) => Promise<string>} odradek Runs the installation in `directory`, and resolves to its output.
 * @param {string[]} client The `odradek` command that reads the record.
 */
export async function checkSeededStack(directory, odradek, client) {
  const port = await freePort();
  const kafka = {
    image: IMAGE,
    ports: [`127.0.0.1:${port}:9092`],
    environment: {
      KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
      KAFKA_LISTENERS: 'PLAINTEXT://:29092,HOST://:9092',
      KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://kafka:29092,HOST://127.0.0.1:${port}`,
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT',
    },
  };
  const init = { image: IMAGE, entrypoint: ['sh', '-c', SEED] };
  const services = { zookeeper: { image: 'zookeeper:3.8' }, kafka, init };
  writeFileSync(join(directory, 'compose.yaml'), JSON.stringify({ services }));
  const consume = ['consume', 'orders', '--from-beginning', '--exit'];
  assert.match(await odradek(['run', '--compose', '--', ...client, ...consume]), /^seeded$/m);
}

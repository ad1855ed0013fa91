// Builds images with Kafka's names for the tests that need a real broker's container and files, but not its protocol.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run, temporaryDirectory } from '../../../support/run.js';
import { buildImage } from './project.js';

export const STUB_KAFKA = 'stub.invalid/confluentinc/cp-kafka:7.6.0';
export const STUB_DEBEZIUM = 'stub.invalid/debezium/kafka:3.5';

/** Each container adds a line to the file `records` in its log directory at each start. */
const START = `trap exit TERM
mkdir -p "\${KAFKA_LOG_DIRS:=/var/lib/kafka/data}"
echo started >>"$KAFKA_LOG_DIRS/records"
sleep infinity & wait`;

export async function buildStubs() {
  if ((await run('docker', ['images', '--quiet', STUB_DEBEZIUM])).trim() !== '') return;
  const start = join(temporaryDirectory('start'), 'start');
  writeFileSync(start, START);
  await buildImage(STUB_KAFKA, { start }, 'VOLUME /var/lib/kafka/data\nCMD ["sh", "/start"]');
  await run('docker', ['tag', STUB_KAFKA, STUB_DEBEZIUM]);
}

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { newClient } from '../../../../src/connect/connectors/debezium/common/kafka-client.ts';
import { startTestBroker } from '../../../../src/testing/index.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.js';

it("does not send the credentials in the worker's JAAS file to the brokers that a connector names", async () => {
  const file = join(temporaryDirectory('jaas'), 'jaas.conf');
  const login =
    'org.apache.kafka.common.security.plain.PlainLoginModule required username="worker" password="secret"';
  writeFileSync(file, `KafkaClient { ${login}; };`);
  const kafka = await startTestBroker();
  vi.stubEnv('KAFKA_OPTS', `-Djava.security.auth.login.config=${file}`);
  const raw = { 'signal.consumer.security.protocol': 'SASL_PLAINTEXT' };
  const client = newClient(kafka.bootstrapServers, 'id', raw, 'signal.consumer.');
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await client.close();
    await kafka.stop();
  });

  await expect(client.getTopic('signals', false)).rejects.toThrow('sasl.jaas.config is not set');
});

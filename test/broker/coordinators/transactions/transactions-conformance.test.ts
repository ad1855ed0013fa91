/**
 * Replays a request sequence recorded against Apache Kafka 4.4.0 and expects identical responses. To record it again,
 * start Apache Kafka and run this test with KAFKA_PORT set to its port. That rewrites the fixture.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { startBroker } from '../../../../src/index.ts';
import { TransactionConversation } from './transactions-conversation.ts';

const fixture = new URL('../../../fixtures/transactions/conversation.txt', import.meta.url);

it('responds to transaction requests as Apache Kafka does', async () => {
  const kafkaPort = process.env['KAFKA_PORT'];
  if (kafkaPort !== undefined) {
    const lines = await TransactionConversation.hold(Number(kafkaPort));
    writeFileSync(fixture, `${lines.join('\n')}\n`);
    return;
  }
  const broker = await startBroker({ port: 0, memory: true });
  try {
    const lines = await TransactionConversation.hold(broker.listeners[0]!.port);
    expect(lines).toEqual(readFileSync(fixture, 'utf8').trimEnd().split('\n'));
  } finally {
    await broker.stop();
  }
});

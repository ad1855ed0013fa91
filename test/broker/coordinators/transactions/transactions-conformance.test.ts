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
    const expected = readFileSync(fixture, 'utf8').trimEnd().split('\n');
    // This commit follows a completed abort. Kafka changed its error after 4.4.0 (KAFKA-20785).
    const late = expected.indexOf('# a new producer while a transaction is open') - 1;
    expected[late] = expected[late]!.replace('INVALID_TXN_STATE', 'PRODUCER_FENCED');
    expect(lines).toEqual(expected);
  } finally {
    await broker.stop();
  }
});

/**
 * Compares the responses with those recorded from Apache Kafka 4.4.0. To record the fixture again, start Apache Kafka
 * and run this with KAFKA_PORT set to its port.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { startBroker } from '../../../../src/index.ts';
import { ShareConversation } from './share-groups-conversation.ts';

const fixture = new URL('../../../fixtures/groups/share-conversation.txt', import.meta.url);

/** Error messages name the lower bound, which is otherwise lower than Apache Kafka's in a test broker. */
const config = {
  'group.share.min.heartbeat.interval.ms': 5000,
  'group.share.heartbeat.interval.ms': 5000,
};

it('responds to share group requests like Apache Kafka', async () => {
  const kafkaPort = process.env['KAFKA_PORT'];
  if (kafkaPort !== undefined) {
    const lines = await ShareConversation.hold(Number(kafkaPort));
    writeFileSync(fixture, `${lines.join('\n')}\n`);
    return;
  }
  const broker = await startBroker({ port: 0, memory: true, config });
  try {
    const lines = await ShareConversation.hold(broker.listeners[0]!.port);
    expect(lines).toEqual(readFileSync(fixture, 'utf8').trimEnd().split('\n'));
  } finally {
    await broker.stop();
  }
});

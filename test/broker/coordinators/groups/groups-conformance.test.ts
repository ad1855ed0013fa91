/**
 * Compares the responses with those recorded from Apache Kafka 4.3.1. To record the fixture again, start Apache Kafka
 * with group.initial.rebalance.delay.ms=0 and run this with KAFKA_PORT set to its port.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { startBroker } from '../../../../src/index.ts';
import { ClassicGroupsConversation } from './groups-conversation.ts';

const fixture = new URL('../../../fixtures/groups/conversation.txt', import.meta.url);

it('responds to classic group requests like Apache Kafka', async () => {
  const kafkaPort = process.env['KAFKA_PORT'];
  if (kafkaPort !== undefined) {
    const lines = await ClassicGroupsConversation.hold(Number(kafkaPort));
    writeFileSync(fixture, `${lines.join('\n')}\n`);
    return;
  }
  const config = { 'group.initial.rebalance.delay.ms': '0' };
  const broker = await startBroker({ port: 0, memory: true, config });
  try {
    const lines = await ClassicGroupsConversation.hold(broker.listeners[0]!.port);
    expect(lines).toEqual(readFileSync(fixture, 'utf8').trimEnd().split('\n'));
  } finally {
    await broker.stop();
  }
});

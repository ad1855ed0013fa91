/**
 * Compares the responses with those recorded from Apache Kafka 4.4.0. To record the fixture again, start Apache Kafka
 * with `config`, and run this with KAFKA_PORT set to its port.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { startBroker } from '../../../../src/index.ts';
import { StreamsConversation } from './streams-groups-conversation.ts';

const fixture = new URL('../../../fixtures/groups/streams-conversation.txt', import.meta.url);

const config = {
  'group.streams.topology.description.plugin.class':
    'org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin',
};

it('responds to streams group requests like Apache Kafka', async () => {
  const kafkaPort = process.env['KAFKA_PORT'];
  if (kafkaPort !== undefined) {
    const lines = await StreamsConversation.hold(Number(kafkaPort));
    writeFileSync(fixture, `${lines.join('\n')}\n`);
    return;
  }
  const broker = await startBroker({ port: 0, memory: true, config });
  try {
    const lines = await StreamsConversation.hold(broker.listeners[0]!.port);
    expect(lines).toEqual(readFileSync(fixture, 'utf8').trimEnd().split('\n'));
  } finally {
    await broker.stop();
  }
});

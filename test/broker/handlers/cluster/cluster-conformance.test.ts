/**
 * Compares the responses with those recorded from Apache Kafka 4.4.0. To record the fixture again, start a single
 * Apache Kafka node with id 1 and run this with KAFKA_PORT set to its port.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { startBroker } from '../../../../src/index.ts';
import { ClusterConversation } from './cluster-conversation.ts';

const fixture = new URL('../../../fixtures/cluster/conversation.txt', import.meta.url);

it('responds to cluster requests like Apache Kafka', async () => {
  const kafkaPort = process.env['KAFKA_PORT'];
  if (kafkaPort !== undefined) {
    const lines = await ClusterConversation.hold(Number(kafkaPort));
    writeFileSync(fixture, `${lines.join('\n')}\n`);
    return;
  }
  const broker = await startBroker({ port: 0, memory: true });
  try {
    const lines = await ClusterConversation.hold(broker.listeners[0]!.port);
    expect(lines).toEqual(readFileSync(fixture, 'utf8').trimEnd().split('\n'));
  } finally {
    await broker.stop();
  }
});

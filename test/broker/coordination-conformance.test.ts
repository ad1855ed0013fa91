/** Compares the responses with those recorded from Apache Kafka 4.3.1. Manual assignments to a cordoned broker fail as in 4.4. */
import { it } from 'vitest';
import { expectSameResponses } from './conformance.ts';
import { CoordinationConversation } from './coordination-conversation.ts';

it('matches Apache Kafka on replica placement, offset commits, group members and deleted topics', async () => {
  const config = {
    'group.initial.rebalance.delay.ms': '0',
    // This is Apache Kafka's default. Test brokers use a shorter interval.
    'group.consumer.heartbeat.interval.ms': '5000',
  };
  await expectSameResponses('coordination.txt', CoordinationConversation.hold, config);
});

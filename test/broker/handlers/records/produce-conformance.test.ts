/** Compares the responses to valid and invalid batches with those recorded from Apache Kafka 4.3.1. */
import { it } from 'vitest';
import { expectSameResponses } from '../../conformance.ts';
import { ProduceConversation } from './produce-conversation.ts';

it('responds to record batches like Apache Kafka', async () => {
  await expectSameResponses('records/produce.txt', ProduceConversation.hold);
});

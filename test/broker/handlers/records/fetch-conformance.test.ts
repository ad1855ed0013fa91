/** Compares Fetch and offset responses with those recorded from Apache Kafka 4.3.1. */
import { it } from 'vitest';
import { expectSameResponses } from '../../conformance.ts';
import { FetchConversation } from './fetch-conversation.ts';

it('responds to Fetch and offset requests like Apache Kafka', async () => {
  await expectSameResponses('records/fetch.txt', FetchConversation.hold);
});

/** Compares the rejected dynamic config values and their messages with those of Apache Kafka 4.4.0. */
import { it } from 'vitest';
import { expectSameResponses } from '../../conformance.ts';
import { DynamicConfigsConversation } from './dynamic-configs-conversation.ts';

it('rejects the same dynamic config values as Apache Kafka', async () => {
  await expectSameResponses('configs/dynamic.txt', DynamicConfigsConversation.hold);
});

/** Compares the features, and the API versions that Apache Kafka 4.4 added, with the responses of Apache Kafka 4.4.0. */
import { it } from 'vitest';
import { expectSameResponses } from './conformance.ts';
import { ReleaseConversation } from './release-conversation.ts';

it('matches Apache Kafka on features, ApiVersions 5, TxnOffsetCommit 6, DeleteGroups 3 and UnregisterController', async () => {
  await expectSameResponses('release.txt', ReleaseConversation.hold);
});

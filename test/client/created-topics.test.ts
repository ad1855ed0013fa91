/** A broker reports a topic as missing to the request that creates it. The client asks again, instead of waiting for a refresh. */
import { expect, it } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { Subscription } from '../../src/client/consumer/subscription.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { startTestBroker } from '../../src/testing/index.ts';

it('the client returns the topics that its request has created, and the error of an invalid name', async () => {
  await using kafka = await startTestBroker({ topics: { old: {} } });
  const client = new Client(kafka);
  const { topics } = await client.fetchCreatedMetadata(['old', 'new', 'bad name']);
  await client.close();
  const { NONE, INVALID_TOPIC_EXCEPTION } = ErrorCode;
  expect(topics.map((it) => it.errorCode)).toEqual([NONE, NONE, INVALID_TOPIC_EXCEPTION]);
});

it('a subscription that creates one of its topics has that topic before the member joins', async () => {
  await using kafka = await startTestBroker({ topics: { old: {} } });
  const client = new Client(kafka);
  const subscription = new Subscription(client, { allowAutoTopicCreation: true }, ['old', 'new']);
  let subscribeCount = 0;
  const member = { subscribe: () => subscribeCount++ } as never;
  await subscription.refresh(member);
  await client.getTopic('new', true);
  await subscription.refresh(member);
  await client.close();
  expect(subscribeCount).toBe(1);
});

/** `--inject secondMember` in a group with `group.protocol=consumer`. */

import { expect, it, onTestFinished } from 'vitest';
import { Client } from '../../../src/client/client.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import { TestingClient } from '../../../src/testing/api/testing-client.ts';
import { waitUntil } from '../../support/progress.ts';
import { brokerWithApi } from '../launch-with-api.ts';

it.each([
  [0, 0, 'uniform,range'],
  [1, 1, 'uniform,range'],
  [1, 0, 'uniform'],
])(
  'takes partition %i from a member that works on %i, with the assignors %s',
  async (taken, busy, assignors) => {
    const overrides = new Map([
      ['offsets.topic.num.partitions', '1'],
      ['num.partitions', '2'],
      ['group.consumer.assignors', assignors],
    ]);
    const broker = await brokerWithApi({ overrides });
    onTestFinished(() => broker.stop());
    const client = new Client({
      bootstrapServers: `127.0.0.1:${broker.listeners[0]!.port}`,
      clientId: 'shop',
    });
    onTestFinished(() => client.close());
    const consumer = new Consumer(client, {
      groupId: 'billing',
      groupProtocol: 'consumer',
      offsetReset: 'earliest',
      allowAutoTopicCreation: true,
    });
    onTestFinished(() => consumer.close());
    const untilOwns = (count: number) =>
      waitUntil(async () => {
        await consumer.poll(50);
        return consumer.assignment.length === count;
      }, `${count} partitions`);
    const commit = (partition: number) =>
      consumer.commit([{ topic: 'orders', partition, offset: 0 }]);

    consumer.subscribe(['orders']);
    await untilOwns(2);
    const api = new TestingClient(broker.adminUrl!);
    await api.call('POST /testing/chaos', { body: { seed: 3, kind: 'secondMember' } });
    await commit(busy);
    await untilOwns(1);
    expect(consumer.assignment).toMatchObject([{ partition: 1 - taken }]);
    await expect
      .poll(async () => JSON.stringify(await api.call('GET /testing/chaos')))
      .toContain(`took orders-${taken}`);
    await commit(taken);
    expect((await api.call('GET /testing/audit')).risks).toMatchObject([
      { kind: 'commitNotOwned', partition: taken },
    ]);
  },
);

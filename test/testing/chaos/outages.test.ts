/** Tests when an evicted member gets records again, and what the audit concludes. */
import { expect, it, onTestFinished } from 'vitest';
import { ApiKey } from '../../../src/protocol/api-keys.ts';
import { Outages } from '../../../src/testing/chaos/outages.ts';
import { planStream } from '../../../src/testing/verdict/faults/schedule.ts';
import { createTopicOverTcp } from '../../support/create-topic.ts';
import { RawClient, TOPIC } from '../audit/raw-clients.ts';
import { brokerWithApi } from '../launch-with-api.ts';

/** Evicts a member at its only record. The member fetches once more while it rejoins, as aiokafka does. */
async function rejoinWhileFetching() {
  const overrides = new Map([
    ['offsets.topic.num.partitions', '1'],
    ['group.initial.rebalance.delay.ms', '0'],
  ]);
  const broker = await brokerWithApi({ overrides });
  onTestFinished(() => broker.stop());
  const shop = await RawClient.open({ bootstrapServers: `127.0.0.1:${broker.listeners[0]!.port}` });
  await createTopicOverTcp(shop.tcp, TOPIC);
  const seed = [...Array(10).keys()].find((it) => planStream(it, 'start', 1)[0]?.position === 1);
  await fetch(`${broker.adminUrl}/testing/chaos`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ seed, faults: ['start-1-1'] }),
  });
  await shop.lookUp();
  await shop.joinAlone();
  await shop.startReading();
  await shop.produce(['a']);
  await shop.fetch(0);
  await shop.joinAlone('', () => shop.fetch(0));
  const audit = async () => (await fetch(`${broker.adminUrl}/testing/audit`)).json();
  return { shop, audit };
}

it('a fetch during the rejoin does not hide that the member skips its only record', async () => {
  const { shop, audit } = await rejoinWhileFetching();
  await shop.startReading();
  expect(await audit()).toMatchObject({ losses: [{ kind: 'offsetReset', recordCount: 1 }] });
});

it('a member that seeks back after the rejoin has lost nothing', async () => {
  const { shop, audit } = await rejoinWhileFetching();
  await shop.startReading();
  await shop.fetch(0);
  expect(await audit()).toMatchObject({ losses: [] });
});

type Step = [api: keyof typeof ApiKey, nowMs: number, fields?: object];
const JOIN: Step = ['JoinGroup', 1000, { memberId: '' }];
const REJOIN: Step[] = [JOIN, ['SyncGroup', 2000], ['Fetch', 2001]];
const lookUp = (groupId: string): Step => [
  'OffsetFetch',
  2002,
  { groupId: '', groups: [{ groupId }] },
];

it.each<[string, Step[]]>([
  ['at the lookup of its own group', [...REJOIN, lookUp('other'), lookUp('billing')]],
  ['soon after the rejoin without a lookup', [...REJOIN, ['Fetch', 2200]]],
  ['although the rejoin never completes', [JOIN, ['Fetch', 4999], ['Fetch', 5000]]],
  [
    'at the join in the consumer protocol',
    [['ConsumerGroupHeartbeat', 1, { memberId: 'm', memberEpoch: 0 }]],
  ],
])('the pause of a member ends %s', (_, steps) => {
  const seen = ([api, nowMs, fields]: Step) => {
    const request = { groupId: 'billing', ...fields };
    return { api: { key: ApiKey[api] }, node: { nowMs }, clientId: 'shop', request } as never;
  };
  const outages = new Outages({ insert: () => () => {} } as never);
  const membership = { group: { groupId: 'billing' }, member: { memberId: 'm' } };
  outages.pauseReads(seen(['Fetch', 0]), TOPIC, membership as never);
  for (const step of steps) {
    expect(outages.isActive).toBe(true);
    outages.endBefore(seen(step));
  }
  expect(outages.isActive).toBe(false);
});

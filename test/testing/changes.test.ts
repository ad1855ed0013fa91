/** A wait sends no requests until its topic or group changes, and schemas are loaded again only after a change. */
import kafkajs from 'kafkajs';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { RegistryClient } from '../../src/schema/registry-client.ts';
import { startTestBroker, type TestBroker } from '../../src/testing/index.ts';
import { launchTestBroker } from '../../src/testing/library/launch-test-broker.ts';
import { testHelpers } from '../../src/testing/library/test-helpers.ts';
import { untilChanged, type Watched, waitFor } from '../../src/testing/wait.ts';

afterEach(() => void vi.restoreAllMocks());

/** A change that is missed makes its test time out. */
const FOREVER_MS = 600_000;

async function startWatched() {
  const topics = { orders: { records: [{ value: 'a' }, { value: 'b' }] }, other: {} };
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  };
  const { broker, target, context } = await launchTestBroker({ topics, config }, {});
  onTestFinished(() => broker.stop());
  const client = new kafkajs.Kafka({ brokers: [broker.bootstrapServers], logLevel: 0 });
  const admin = client.admin();
  await admin.connect();
  onTestFinished(() => admin.disconnect());
  const kafka = testHelpers(target, context, 10_000);
  await kafka.group('billing').reset({ topics: ['orders'] });
  return { kafka, admin, client, broker, awaitChange: target.awaitChange };
}

type Change = (setUp: Awaited<ReturnType<typeof startWatched>>) => Promise<unknown>;

const ORDERS = { topic: 'orders' };
const BILLING = { group: 'billing' };
const deleteRecords: Change = async ({ admin }) => {
  await admin.fetchTopicMetadata({ topics: ['orders'] });
  await admin.deleteTopicRecords({ topic: 'orders', partitions: [{ partition: 0, offset: '2' }] });
};
const deny =
  (resourceType: kafkajs.AclResourceTypes, resourceName: string): Change =>
  ({ admin }) => {
    const entry = {
      resourceType,
      resourceName,
      resourcePatternType: kafkajs.ResourcePatternTypes.LITERAL,
      principal: 'User:ANONYMOUS',
      host: '*',
      operation: kafkajs.AclOperationTypes.ALL,
      permissionType: kafkajs.AclPermissionTypes.DENY,
    };
    return admin.createAcls({ acl: [entry] });
  };
const restore: Change = async ({ kafka }) => kafka.restore(await kafka.snapshot());

describe('the version of the watched state', () => {
  it.each<[string, Watched, Change]>([
    ['a record', ORDERS, ({ kafka }) => kafka.produce('orders', { value: 'c' })],
    ['a new topic', { topic: 'new' }, ({ kafka }) => kafka.produce('new', [])],
    ['a deletion', ORDERS, ({ admin }) => admin.deleteTopics({ topics: ['orders'] })],
    ['a restore', ORDERS, restore],
    ['a shutdown', ORDERS, ({ broker }) => broker.stop()],
    ["a topic's ACL", ORDERS, deny(kafkajs.AclResourceTypes.TOPIC, 'orders')],
    ["a group's ACL", BILLING, deny(kafkajs.AclResourceTypes.GROUP, 'billing')],
    ['a commit', BILLING, ({ kafka }) => kafka.group('billing').reset({ to: 'latest' })],
    ["the deletion of a group's unread records", BILLING, deleteRecords],
    [
      'a member',
      BILLING,
      async ({ client }) => {
        const consumer = client.consumer({ groupId: 'billing', maxWaitTimeInMs: 10 });
        onTestFinished(() => consumer.disconnect());
        await consumer.subscribe({ topic: 'other' });
        await consumer.run({ eachMessage: async () => {} });
      },
    ],
  ])('changes with %s', async (_name, watched, change) => {
    const setUp = await startWatched();
    const since = await setUp.awaitChange(watched);
    const changed = setUp.awaitChange({ ...watched, since, timeoutMs: FOREVER_MS });
    await change(setUp);
    expect(await changed).not.toBe(since);
  });

  it('does not change with reads and with the records of other topics', async () => {
    const { kafka, awaitChange } = await startWatched();
    const versions = () => Promise.all([ORDERS, BILLING].map((it) => awaitChange(it)));
    const before = await versions();
    await kafka.produce('other', { value: 'a' });
    await kafka.records('orders');
    await kafka.group('billing').offsets();
    expect(await versions()).toEqual(before);
  });
});

describe('a wait', () => {
  const TIMEOUT = { timeoutMs: 400 };

  it.each<[string, (kafka: TestBroker) => Promise<unknown>]>([
    ['records', (kafka) => kafka.records('orders', { count: 2, ...TIMEOUT })],
    ['a topic', (kafka) => kafka.records('missing', { count: 1, ...TIMEOUT })],
    ['a group', (kafka) => kafka.group('billing').caughtUp(TIMEOUT)],
  ])('for %s polls only at its beginning and its end while nothing changes', async (_, wait) => {
    await using kafka = await startTestBroker({
      topics: { orders: { records: [{ value: 'a' }] } },
    });
    await kafka.group('billing').reset({ topics: ['orders'] });
    const polls = vi.spyOn(Client.prototype, 'fetchMetadata');
    await expect(wait(kafka)).rejects.toThrow('waited 400 ms');
    expect(polls.mock.calls.length).toBeLessThan(8);
  });

  it('asks for changes since before its last poll', async () => {
    const events: string[] = [];
    const awaitChange = async ({ since }: { since?: string | undefined }) =>
      `v${events.push(`since ${since}`)}`;
    const look = async () =>
      events.push('poll') < 7 ? { instead: '', lastsMs: Infinity } : { found: 1 };
    await waitFor('it', FOREVER_MS, look, { pause: untilChanged(awaitChange, ORDERS) });
    expect(events.join()).toBe('poll,since undefined,poll,since v2,poll,since v4,poll');
  });

  it.each([
    ['hang', () => new Promise<string>(() => {})],
    ['fail', () => Promise.reject(new Error('unreachable'))],
  ])('keeps polling if the versions %s', async (_, awaitChange) => {
    let count = 0;
    const look = async () => (++count < 5 ? { instead: '', lastsMs: Infinity } : { found: count });
    const pause = untilChanged(awaitChange, ORDERS);
    expect(await waitFor('it', FOREVER_MS, look, { pause })).toBe(5);
  });
});

describe('schemas', () => {
  const schemaOf = (...names: string[]) => {
    const fields = names.map((name) => ({ name, type: 'int', default: 0 }));
    return { type: 'record', name: 'Order', fields };
  };
  const startWith = (schema: object) =>
    startTestBroker({ schemaRegistry: true, topics: { orders: { valueSchema: { schema } } } });

  it('are loaded once, but a new version and a restore take effect at once', async () => {
    await using kafka = await startWith(schemaOf('a'));
    const snapshot = await kafka.snapshot();
    const register = (schema: object) =>
      new RegistryClient({ url: kafka.schemaRegistryUrl, loginHint: '' }).register('orders-value', {
        schemaType: 'AVRO',
        schema: JSON.stringify(schema),
        references: [],
      });
    const roundTrip = async () => {
      await kafka.produce('orders', { value: { a: 1 } });
      return (await kafka.records('orders')).at(-1)!.value;
    };
    await roundTrip();
    const requests = vi.spyOn(RegistryClient.prototype, 'request');
    expect(await roundTrip()).toEqual({ a: 1 });
    expect(requests).not.toHaveBeenCalled();
    const id = await register(schemaOf('a', 'b'));
    expect(await roundTrip()).toEqual({ a: 1, b: 0 });
    await kafka.restore(snapshot);
    expect(await register(schemaOf('a', 'c'))).toBe(id);
    expect(await roundTrip()).toEqual({ a: 1, c: 0 });
  });

  it('do not pass to the next broker with the thread of its registry', async () => {
    await (await startWith(schemaOf('a'))).stop();
    await using kafka = await startWith(schemaOf('b'));
    const schemas = await (await fetch(`${kafka.schemaRegistryUrl}/schemas`)).json();
    expect(schemas).toMatchObject([{ id: 1, version: 1, schema: JSON.stringify(schemaOf('b')) }]);
  });
});

/** The audit's rules for consumers. */
import { describe, expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { TestBroker } from '../../../src/testing/index.ts';
import { found, RawClient, startKafka, TOPIC } from './raw-clients.ts';

function write(kafka: TestBroker, count: number): Promise<unknown> {
  return kafka.produce(
    TOPIC,
    Array.from({ length: count }, () => ({ value: 'a' })),
  );
}

/** Starts a broker with ten records, of which the first five are deleted after the group has committed offset 2. */
async function overtaken(): Promise<{ kafka: TestBroker; client: RawClient }> {
  const kafka = await startKafka();
  await write(kafka, 10);
  const admin = await RawClient.open(kafka, 'admin');
  await admin.commit(2);
  await admin.deleteBefore(5);
  return { kafka, client: await RawClient.open(kafka) };
}

describe('an offset that is out of range', () => {
  it.each([
    ['latest', 'offsetReset 0 [2-9] x8'],
    ['earliest', 'offsetReset 0 [2-4] x3'],
  ] as const)('loses the unread records before the %s offset', async (end, expected) => {
    const { kafka, client } = await overtaken();
    expect(await client.startReading()).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
    expect(found(kafka)).toEqual([]);
    await client.fetch(await client.list(end));
    expect(found(kafka)).toEqual([expected]);
    expect(kafka.audit().losses[0]).toMatchObject({ clientId: 'shop', group: 'billing' });
  });

  it('loses records if the client compares the offsets itself, but not those that it seeks back to', async () => {
    const { kafka, client } = await overtaken();
    await client.lookUp();
    await client.list('earliest');
    await client.fetch(await client.list('latest'));
    expect(found(kafka)).toEqual(['offsetReset 0 [2-9] x8']);
    await client.fetch(5);
    expect(found(kafka)).toEqual(['offsetReset 0 [2-4] x3']);
  });

  it('loses only the later records after a fixture has emptied the partition', async () => {
    const { kafka, client } = await overtaken();
    await client.deleteBefore(-1);
    await write(kafka, 2);
    await client.startReading();
    await client.fetch(await client.list('latest'));
    expect(found(kafka)).toEqual(['offsetReset 0 [10-11] x2']);
  });

  it('is no loss if an operator moves the group on', async () => {
    const { kafka, client } = await overtaken();
    await client.startReading();
    await kafka.group('billing').reset({ to: 'latest' });
    await client.startReading();
    expect(found(kafka)).toEqual([]);
  });

  it('is no loss after a seek, by a fetch or by a commit', async () => {
    const { kafka, client } = await overtaken();
    await client.startReading('seeks');
    expect(await client.fetch(0)).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
    await client.fetch(await client.list('latest'));
    await client.commit(0, 'commits');
    expect(await client.startReading('commits')).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
    await client.fetch(await client.list('latest'));
    expect(found(kafka)).toEqual([]);
  });

  it('is no loss if the group had read the records without committing them', async () => {
    const kafka = await startKafka();
    await write(kafka, 10);
    const client = await RawClient.open(kafka);
    await client.commit(2);
    await client.startReading();
    await client.deleteBefore(5);
    const next = await RawClient.open(kafka, 'another');
    expect(await next.startReading()).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
    await next.fetch(await next.list('latest'));
    expect(found(kafka)).toEqual([]);
  });

  it('is no loss if only aborted records and markers are skipped', async () => {
    const kafka = await startKafka();
    const client = await RawClient.open(kafka);
    await client.commit(0);
    const producer = await client.init();
    await client.begin(producer);
    await client.produce(['a', 'b'], producer);
    await client.end(producer, false);
    await expect.poll(() => client.list('latest')).toBe(3);
    await client.deleteBefore(3);
    expect(await client.startReading()).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
    await client.fetch(3);
    expect(found(kafka)).toEqual([]);
  });
});

describe('a group without a committed offset', () => {
  /** The group starts at the end of three old records, and two more arrive that it does not fetch. */
  async function started(): Promise<{ kafka: TestBroker; client: RawClient }> {
    const kafka = await startKafka();
    await write(kafka, 3);
    const client = await RawClient.open(kafka);
    await client.join();
    await client.startReading();
    await write(kafka, 2);
    expect(found(kafka)).toEqual([]);
    return { kafka, client };
  }

  it('loses the records that arrive during a rebalance', async () => {
    const { kafka, client } = await started();
    await client.join();
    await client.startReading();
    expect(found(kafka)).toEqual(['offsetReset 0 [3-4] x2']);
  });

  it.each([
    ['subscribes again', []],
    ['unsubscribes and subscribes', []],
    ['is told to rejoin', ['offsetReset 0 [0-1] x2']],
  ])('judges the skipped records of a member that %s', async (step, expected) => {
    const kafka = await startKafka();
    const client = await RawClient.open(kafka);
    await client.lookUp();
    const member = await client.joinAlone();
    await client.startReading();
    await write(kafka, 2);
    const leaves = step.startsWith('unsubscribes');
    if (leaves) await client.tcp.request('LeaveGroup', 1, member);
    if (step === 'is told to rejoin')
      await client.tcp.request('Heartbeat', 1, { ...member, generationId: 0 });
    await client.joinAlone(leaves ? '' : member.memberId);
    await client.startReading();
    expect(found(kafka)).toEqual(expected);
  });

  it('risks the records that arrive during a restart', async () => {
    const { kafka } = await started();
    const next = await RawClient.open(kafka);
    await next.join();
    await next.startReading();
    expect(found(kafka)).toEqual(['restartSkipped 0 [3-4] x2']);
  });

  it('may seek to the end, and another group with the same client id may start there', async () => {
    const { kafka, client } = await started();
    await (await RawClient.open(kafka)).startReading('another');
    await client.join();
    await client.fetch(await client.list('latest'));
    expect(found(kafka)).toEqual([]);
  });

  it('may query its committed offset while it reads, and seek to the end after a later rebalance', async () => {
    const { kafka, client } = await started();
    await client.lookUp();
    await client.fetch(3);
    await write(kafka, 2);
    await client.join();
    await client.fetch(await client.list('latest'));
    expect(found(kafka)).toEqual([]);
  });

  it('starts afresh when it has been deleted, or a snapshot restored', async () => {
    const { kafka, client } = await started();
    await client.tcp.request('DeleteGroups', 1, { groupsNames: ['billing'] });
    await client.join();
    await client.startReading();
    await write(kafka, 2);
    await kafka.restore(await kafka.snapshot());
    await client.join();
    await client.startReading();
    expect(found(kafka)).toEqual([]);
  });
});

it.each([
  [0, ['abortedRead 0 [0-1,3-3] x3']],
  [1, []],
])(
  'aborted records reach a group with isolation level %i, before and after the abort',
  async (level, expected) => {
    const kafka = await startKafka();
    const [client, reader] = [await RawClient.open(kafka), await RawClient.open(kafka, 'reader')];
    await reader.startReading('billing', level);
    const producer = await client.init();
    await client.begin(producer);
    await client.produce(['a', 'b'], producer);
    await reader.fetch(0, level);
    expect(found(kafka)).toEqual([]);
    await client.end(producer, false);
    await client.begin(producer);
    await client.produce(['c'], { ...producer, baseSequence: 2 });
    await client.end(producer, false);
    await reader.fetch(0, level);
    expect(found(kafka)).toEqual(expected);
  },
);

/** Tests virtual time: `kafka.time` triggers at once what Kafka does after days, and clients stay connected. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Client } from '../../../src/client/client.ts';
import { GroupMember } from '../../../src/client/group/group-member.ts';
import { startTestBroker, type TestBroker } from '../../../src/testing/index.ts';
import { TcpClient } from '../../support/tcp-client.ts';

const DAY_MS = 86_400_000;
/** A generous timeout, because the machine may be overloaded. */
const PATIENT = { timeout: 60_000 };

afterEach(() => {
  vi.useRealTimers();
});

async function valuesOf(kafka: TestBroker, topic: string): Promise<unknown[]> {
  return (await kafka.records(topic)).map(({ value }) => value);
}

describe('time', () => {
  it('virtual time advances by a duration, jumps to a date, and freezes', async () => {
    await using kafka = await startTestBroker();
    const startedMs = Date.now();
    await kafka.time.advance('1d12h');
    expect(kafka.time.now().getTime() - startedMs).toBeGreaterThanOrEqual(1.5 * DAY_MS);
    kafka.time.freeze();
    const date = new Date('2030-01-01T00:00:00Z');
    await kafka.time.set(date);
    await kafka.produce('stamped', { value: 'a' });
    await kafka.time.advance(1000);
    await kafka.produce('stamped', { value: 'b' });
    const stamps = (await kafka.records('stamped')).map(({ timestamp }) => timestamp);
    expect(stamps).toEqual([date.getTime(), date.getTime() + 1000]);
    kafka.time.resume();
    const resumedMs = kafka.time.now().getTime();
    await vi.waitFor(() => expect(kafka.time.now().getTime()).toBeGreaterThan(resumedMs), PATIENT);
    await expect(kafka.time.advance('soon')).rejects.toThrow('soon is not a valid duration');
    await expect(kafka.time.advance(-1)).rejects.toThrow('-1 is not a valid duration');
    await expect(kafka.time.set(new Date('then'))).rejects.toThrow('is not a valid time');
    await expect(kafka.time.advance(1e16)).rejects.toThrow('exceeds the range of Date');
    expect(kafka.time.now().getTime()).toBeLessThan(date.getTime() + DAY_MS);
  });

  it('accepts a date string only if it does not depend on the local time zone', async () => {
    await using kafka = await startTestBroker();
    kafka.time.freeze();
    for (const [text, instant] of [
      ['2030-01-01', '2030-01-01T00:00:00.000Z'],
      ['2030-01-01T12:00:00Z', '2030-01-01T12:00:00.000Z'],
      ['2030-01-02 12:00+02:00', '2030-01-02T10:00:00.000Z'],
    ] as const) {
      await kafka.time.set(text);
      expect(kafka.time.now().toISOString()).toBe(instant);
    }
    for (const text of ['2030-01-01T12:00', 'tomorrow', '2030', '', null as never]) {
      await expect(kafka.time.set(text)).rejects.toThrow(
        `${text} is not a valid time: use a Date, ms since the epoch, or a string with a time zone`,
      );
    }
  });

  it('advancing time expires records after their retention', async () => {
    vi.useFakeTimers();
    const topics = {
      week: { records: [{ value: 'old' }] },
      month: { config: { 'retention.ms': 30 * DAY_MS }, records: [{ value: 'old' }] },
    };
    await using kafka = await startTestBroker({ topics });
    await kafka.time.advance('6d');
    await kafka.produce('week', { value: 'new' });
    expect(await valuesOf(kafka, 'week')).toEqual(['old', 'new']);
    await kafka.time.advance('8d');
    expect(await valuesOf(kafka, 'week')).toEqual([]);
    expect(await valuesOf(kafka, 'month')).toEqual(['old']);
  });

  it('advancing time triggers log compaction', async () => {
    const config = {
      'cleanup.policy': 'compact',
      'min.compaction.lag.ms': DAY_MS,
      'segment.ms': 1000,
    };
    await using kafka = await startTestBroker({ topics: { latest: { config } } });
    await kafka.produce('latest', [
      { key: 'k', value: '1' },
      { key: 'k', value: '2' },
    ]);
    await kafka.time.advance('1h');
    // This record rolls a new segment. Kafka never compacts the active segment.
    await kafka.produce('latest', { key: 'other', value: '3' });
    await kafka.time.advance('1h');
    expect(await valuesOf(kafka, 'latest')).toEqual(['1', '2', '3']);
    await kafka.time.advance('1d');
    expect(await valuesOf(kafka, 'latest')).toEqual(['2', '3']);
  });

  it('advancing time aborts transactions that exceed their timeout', async () => {
    await using kafka = await startTestBroker({ topics: { orders: {} } });
    const client = await TcpClient.open(kafka.listeners[0]!.port);
    const coordinator = { keyType: 1, coordinatorKeys: ['t'] };
    await vi.waitFor(async () => {
      const { coordinators } = await client.request('FindCoordinator', 4, coordinator);
      expect(coordinators[0]!.errorCode).toBe(0);
    }, PATIENT);
    const init = { transactionalId: 't', transactionTimeoutMs: 60_000 };
    const { producerId, producerEpoch } = await client.request('InitProducerId', 4, init);
    expect(producerId).toBeGreaterThanOrEqual(0);
    const topics = [{ name: 'orders', partitions: [0] }];
    await client.request('AddPartitionsToTxn', 3, {
      v3AndBelowTransactionalId: 't',
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: topics,
    });
    const stateOf = async (): Promise<string> => {
      const described = await client.request('DescribeTransactions', 0, {
        transactionalIds: ['t'],
      });
      return described.transactionStates[0]!.transactionState;
    };
    await kafka.time.advance('50s');
    expect(await stateOf()).toBe('Ongoing');
    await kafka.time.advance('20s');
    expect(await stateOf()).toBe('CompleteAbort');
    await client.close();
  });

  it('advancing time keeps members in their groups, unless expireSessions is set', async () => {
    await using kafka = await startTestBroker({ topics: { orders: {} } });
    const client = new Client(kafka);
    const member = new GroupMember(client, 'billing', ['orders']);
    await member.join();
    await member.commit([{ topic: 'orders', partition: 0, nextOffset: 0 }]);
    const group = kafka.group('billing');
    await kafka.time.advance('8d');
    expect(await group.ready()).toHaveLength(1);
    expect(await group.offsets()).toHaveLength(1);
    await kafka.time.advance('10s', { expireSessions: true });
    expect(await group.ready()).toHaveLength(1);
    await kafka.time.advance('1m', { expireSessions: true });
    await group.ready({ members: 0, timeoutMs: 60_000 });
    // Offsets expire after the group has been empty for `offsets.retention.minutes`, one week.
    await kafka.time.advance('8d');
    expect(await group.offsets()).toEqual([]);
    await member.leave();
    await client.close();
  });
});

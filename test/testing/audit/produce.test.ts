import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { CompressionType } from '../../../src/protocol/compression/compression.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { startTestCluster, type TestBroker } from '../../../src/testing/index.ts';
import { runCommand } from '../../cli/run-command.ts';
import { batchOf } from '../../simulator/topics.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { failedRunLines } from './failed-run-lines.ts';
import { found, RawClient, startKafka, TOPIC } from './raw-clients.ts';

const FIRST = { producerId: 7, producerEpoch: 0, baseSequence: 0 };
const LOSE_ACK = { api: 'Produce', connection: 'close', when: 'after', times: 1 } as const;
const REFUSE = { api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER', times: 1 } as const;

/** Stores records whose acknowledgement is lost, and returns a new connection. */
async function loseAck(
  kafka: TestBroker,
  ...args: Parameters<RawClient['produce']>
): Promise<RawClient> {
  kafka.faults.add(LOSE_ACK);
  expect(await (await RawClient.open(kafka)).produce(...args)).toBe('closed');
  return RawClient.open(kafka);
}

describe('a reused sequence number', () => {
  it('is a loss of the records that differ', async () => {
    const kafka = await startKafka();
    const client = await loseAck(kafka, ['a', 'b', 'c'], FIRST);
    await client.produce(['c', 'x', { key: 'k', value: 'b' }], FIRST);
    expect(kafka.audit().losses).toMatchObject([
      {
        kind: 'sequenceReused',
        clientId: 'shop',
        topic: TOPIC,
        recordCount: 2,
        offsets: [{ first: 0, last: 2 }],
      },
    ]);
  });

  it('is a true retry despite new timestamps and another codec', async () => {
    const kafka = await startKafka();
    const client = await loseAck(kafka, ['a', 'b'], FIRST);
    await client.produce(['a', 'b'], {
      ...FIRST,
      timestamp: Date.now() + 5,
      compressionType: CompressionType.GZIP,
    });
    await client.produce(['a', 'b'], { ...FIRST, baseSequence: 2 });
    expect(found(kafka)).toEqual([]);
  });

  it('is no loss if the false acknowledgement does not arrive', async () => {
    const kafka = await startKafka();
    await loseAck(kafka, ['a'], FIRST);
    const client = await loseAck(kafka, ['b'], FIRST);
    await client.produce(['a'], FIRST);
    await client.produce(['b'], { ...FIRST, baseSequence: 1 });
    expect(found(kafka)).toEqual([]);
  });

  it('is no loss if two stored batches only swap their numbers', async () => {
    const kafka = await startKafka();
    await loseAck(kafka, ['a'], FIRST);
    const client = await loseAck(kafka, ['b'], { ...FIRST, baseSequence: 1 });
    await client.produce(['b'], FIRST);
    await client.produce(['a'], { ...FIRST, baseSequence: 1 });
    expect(found(kafka)).toEqual([]);
  });

  it.each([
    [true, ['sequenceReused 0 [0-0] x1']],
    [false, []],
  ])('counts in a transaction only if it commits: %s', async (committed, expected) => {
    const kafka = await startKafka();
    const client = await RawClient.open(kafka);
    const producer = await client.init();
    await client.begin(producer);
    await client.produce(['a'], producer);
    await client.produce(['b'], producer);
    await client.end(producer, committed);
    expect(found(kafka)).toEqual(expected);
  });

  it('is found when the retry reaches another leader', async () => {
    const kafka = await startTestCluster({
      brokers: 2,
      topics: { [TOPIC]: {} },
      timeoutMs: 60_000,
    });
    onTestFinished(() => kafka.stop());
    for (const [index, broker] of kafka.brokers.entries()) {
      await kafka.moveLeader(TOPIC, 0, broker.nodeId);
      const client = await RawClient.open(broker);
      await expect
        .poll(() => client.produce([`record ${index}`], FIRST), { timeout: 60_000 })
        .toBe(ErrorCode.NONE);
    }
    expect(found(kafka)).toEqual(['sequenceReused 0 [0-0] x1']);
  });
});

describe('a batch with acks=0', () => {
  it('is lost only in the partitions that refuse it', async () => {
    const kafka = await startKafka();
    await (await RawClient.open(kafka)).fire(batchOf(['a']));
    expect(found(kafka)).toEqual([]);
    await (await RawClient.open(kafka)).fire(batchOf(['b', 'c']), [0, 9]);
    expect(found(kafka)).toEqual(['refusedWithoutAck 9 [] x2']);
    expect(kafka.audit().losses[0]!.sentence).toContain('UNKNOWN_TOPIC_OR_PARTITION');
  });

  it('is lost to an injected error, but not if the connection closes after the write', async () => {
    const kafka = await startKafka();
    for (const [index, fault] of [LOSE_ACK, REFUSE].entries()) {
      kafka.faults.add(fault);
      await (await RawClient.open(kafka)).fire(batchOf([`${index}`]));
    }
    expect(found(kafka)).toEqual(['refusedWithoutAck 0 [] x1']);
  });

  it.each([Buffer.alloc(0), Buffer.from('no batch'), batchOf(['a']).fill(0xff, 57)])(
    'may be malformed: %#',
    async (bytes) => {
      const kafka = await startKafka();
      await (await RawClient.open(kafka)).fire(bytes);
      expect(found(kafka)).toEqual(['refusedWithoutAck 0 [] x1']);
    },
  );
});

describe('a retriable error', () => {
  it('is a risk until every record has been sent again, to any partition', async () => {
    const kafka = await startKafka({ topics: { [TOPIC]: { partitions: 2 } } });
    const client = await RawClient.open(kafka);
    kafka.faults.add(REFUSE);
    await client.produce(['a', 'b', 'c']);
    expect(found(kafka)).toEqual(['notResent 0 [] x3']);
    await client.produce(['new', 'b'], { partition: 1 });
    expect(found(kafka)).toEqual(['notResent 0 [] x2']);
    await client.produce(['a', 'c']);
    expect(found(kafka)).toEqual([]);
  });

  it('is no risk once the client has used up its retries, or has a final error', async () => {
    const kafka = await startKafka();
    const client = await RawClient.open(kafka);
    kafka.faults.add({ ...REFUSE, times: 5 });
    kafka.faults.add({ api: 'Produce', error: 'MESSAGE_TOO_LARGE' });
    for (const value of 'aaaabb') await client.produce([value]);
    expect(found(kafka)).toEqual([]);
  });
});

describe('a retry without idempotence', () => {
  it('is stored twice after a lost acknowledgement', async () => {
    const kafka = await startKafka();
    const client = await loseAck(kafka, ['a', 'b']);
    await (await RawClient.open(kafka, 'another')).produce(['a']);
    await client.produce(['a', 'b', 'a']);
    expect(found(kafka)).toEqual(['storedTwice 0 [3-4] x2']);
  });

  it('is stored twice if an earlier response has broken the connection', async () => {
    const kafka = await startKafka();
    const client = await RawClient.open(kafka);
    kafka.faults.add({ ...LOSE_ACK, delayMs: 1 });
    const results = await Promise.all([client.produce(['a']), client.produce(['b'])]);
    expect(results).toEqual(['closed', 'closed']);
    await (await RawClient.open(kafka)).produce(['b']);
    expect(found(kafka)).toEqual(['storedTwice 0 [2-2] x1']);
  });

  it('is not a record that merely equals an acknowledged one, or one that a restore has removed', async () => {
    const kafka = await startKafka();
    const empty = await kafka.snapshot();
    const client = await loseAck(kafka, ['a']);
    await kafka.restore(empty);
    for (const value of 'aaa') await client.produce([value]);
    expect(found(kafka)).toEqual([]);
  });
});

describe('a transaction', () => {
  async function begin(): Promise<{ kafka: TestBroker; client: RawClient }> {
    const kafka = await startKafka();
    const client = await RawClient.open(kafka);
    const producer = await client.init();
    await client.begin(producer);
    expect(await client.produce(['a', 'b'], producer)).toBe(ErrorCode.NONE);
    expect(found(kafka)).toEqual([]);
    return { kafka, client };
  }

  it.each<[string, (kafka: TestBroker, client: RawClient) => Promise<unknown>]>([
    ['it has disconnected', (_, client) => client.tcp.close()],
    ['transaction.timeout.ms has passed', (kafka) => kafka.time.advance('2m')],
    ['a new producer has taken its transactional id', (_, client) => client.init()],
  ])('is abandoned if %s', async (reason, abandon) => {
    const { kafka, client } = await begin();
    await abandon(kafka, client);
    await expect.poll(() => found(kafka)).toEqual(['transactionAbandoned 0 [0-1] x2']);
    expect(kafka.audit().risks[0]!.sentence).toContain(reason);
  });
});

it('a replay matches a recording in which why has asked for the findings', async () => {
  const directory = temporaryDirectory();
  const record = join(directory, 'run.odr');
  const kafka = await startKafka({ record });
  const why = (): Promise<string[]> => failedRunLines(kafka.bootstrapServers, true);
  expect(await why()).toEqual([]);
  kafka.faults.add(REFUSE);
  await (await RawClient.open(kafka)).produce(['a']);
  expect(await why()).toContainEqual(expect.stringContaining('notResent'));
  await kafka.stop();
  expect((await runCommand(['replay', record])).stderr).toContain('the output is identical');
});

it('accept moves findings by kind and topic, and clearAudit forgets them', async () => {
  const kafka = await startKafka();
  await (await RawClient.open(kafka)).fire(batchOf(['a']), [9]);
  const isAccepted = (text: string): boolean => {
    const { losses, accepted } = kafka.audit({ accept: [text] });
    expect(losses.length + accepted.length).toBe(1);
    return accepted.length === 1;
  };
  const texts = ['', ':orders', ':ord*', ':*', ':ord', ':orders2'].map(
    (it) => `refusedWithoutAck${it}`,
  );
  expect([...texts, 'offsetReset'].map(isAccepted)).toEqual([
    true,
    true,
    true,
    true,
    false,
    false,
    false,
  ]);
  for (const text of ['loss', 'offsetReset:', 'offsetReset:*a', 'constructor'])
    expect(() => kafka.audit({ accept: [text] })).toThrow(
      /cannot accept .*KIND is one of sequenceReused/,
    );
  kafka.clearAudit();
  expect(found(kafka)).toEqual([]);
});

// Tests consumers that keep running while topics and partitions are added and brokers restart.

import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { newProgram } from '../../../src/cli/program.ts';
import { initProducerId } from '../../../src/client/apis.ts';
import { Client } from '../../../src/client/client.ts';
import { retry } from '../../../src/client/retries.ts';
import { startBroker } from '../../../src/index.ts';
import { endTxn } from '../../../src/protocol/generated/end-txn.ts';
import { txnOffsetCommit } from '../../../src/protocol/generated/txn-offset-commit.ts';
import { startTestBroker, type TestBroker } from '../../../src/testing/index.ts';
import { freePort } from '../../support/free-port.js';
import { waitUntil } from '../../support/progress.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

let broker: TestBroker;

beforeAll(async () => {
  broker = await startTestBroker();
});
afterAll(() => broker.stop());

async function run(...words: string[]): Promise<void> {
  await newProgram().parseAsync([...words, '-b', broker.bootstrapServers], { from: 'user' });
}

/** Waits until a running command has printed the text. It does not work for a command that has finished. */
async function waitForOutput(text: string): Promise<void> {
  const { calls } = vi.mocked(process.stdout.write).mock;
  const hasPrinted = (): void =>
    expect(calls.map(([chunk]) => String(chunk)).join('')).toContain(text);
  await vi.waitFor(hasPrinted, { timeout: 60_000 });
}

for (const group of [[], ['-g', 'followers']]) {
  it(`reads new topics that match, and new partitions, from their beginning ${group}`, async () => {
    vi.useFakeTimers({ toFake: ['Date'] });
    const prefix = `tenant${group.length}`;
    const { stdout } = await runCommand([], [], async () => {
      await run('topics', 'create', `${prefix}-1`);
      await run('produce', `${prefix}-1`, 'first');
      const where = ['-o', '-1', '-n', '4', '-f', '<%t=%s>'];
      const consuming = run('consume', `${prefix}-.*`, ...where, ...group);
      await waitForOutput(`<${prefix}-1=first>`);
      await run('topics', 'create', `${prefix}-2`);
      await run('produce', `${prefix}-2`, 'second', 'too');
      await run('topics', 'alter', `${prefix}-1`, '-p', '2');
      await run('produce', `${prefix}-1`, 'third', '-p', '1');
      // Advance the clock past the next metadata refresh.
      vi.setSystemTime(Date.now() + 60_000);
      await consuming;
    });
    vi.useRealTimers();
    const printed = stdout.toString().match(/<[^>]+>/g);
    expect(printed?.sort()).toEqual([
      `<${prefix}-1=first>`,
      `<${prefix}-1=third>`,
      `<${prefix}-2=second>`,
      `<${prefix}-2=too>`,
    ]);
  });
}

for (const isKept of [true, false]) {
  for (const group of [[], ['-g', 'followers']]) {
    it(`resumes after its broker restarts, ${isKept ? 'with' : 'without'} its data ${group}`, async () => {
      const directory = temporaryDirectory();
      const options = isKept ? { dataDir: directory } : {};
      const port = await freePort();
      let own = await startBroker({ port, ...options });
      const server = ['-b', own.bootstrapServers];
      const runThere = (...words: string[]): Promise<unknown> =>
        newProgram().parseAsync([...words, ...server], { from: 'user' });
      const { stdout, stderr } = await runCommand([], [], async () => {
        await runThere('produce', 'orders', 'first');
        const where = ['--from-beginning', '-n', '2', '-f', '<%o=%s>'];
        const consuming = runThere('consume', 'orders', ...where, ...group);
        await waitForOutput('<0=first>');
        await own.stop();
        own = await startBroker({ port, ...options });
        await runThere('produce', 'orders', 'second');
        await consuming;
      });
      await own.stop();
      expect(stdout.toString()).toBe(`<0=first><${isKept ? 1 : 0}=second>`);
      expect(stderr).toContain(': waiting');
    });
  }
}

/** Commits an offset for partition 0 in an open transaction. Resolves to a function that commits the transaction. */
async function holdOffset(
  client: Client,
  groupId: string,
  topic: string,
  committedOffset: number,
): Promise<() => unknown> {
  const transactionalId = `holder of ${groupId}`;
  const coordinatorId = await client.findTransactionCoordinator(transactionalId);
  const asked = {
    transactionalId,
    transactionTimeoutMs: 60_000,
    producerId: -1,
    producerEpoch: -1,
  };
  const { producerId, producerEpoch } = await retry(
    () =>
      client.requestFrom(coordinatorId, initProducerId, {
        ...asked,
        enable2Pc: false,
        keepPreparedTxn: false,
      }),
    ({ errorCode }) => errorCode,
  );
  const producer = { transactionalId, producerId, producerEpoch };
  const member = { groupId, generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null };
  const place = { partitionIndex: 0, committedLeaderEpoch: -1, committedMetadata: null };
  const topics = [{ name: topic, topicId: ZERO_UUID, partitions: [{ ...place, committedOffset }] }];
  const groupCoordinatorId = await client.findGroupCoordinator(groupId);
  const held = await retry(
    () =>
      client.requestFrom(
        groupCoordinatorId,
        { ...txnOffsetCommit, maxVersion: 5 },
        { ...producer, ...member, topics },
      ),
    (response) => response.topics[0]!.partitions[0]!.errorCode,
  );
  expect(held.topics[0]!.partitions[0]!.errorCode).toBe(0);
  return async () => {
    const message = { ...producer, committed: true };
    const { errorCode } = await client.requestFrom(coordinatorId, endTxn, message);
    expect(errorCode).toBe(0);
  };
}

it('waits for offsets that an open transaction may still commit to its group', async () => {
  const client = new Client(broker);
  const { stdout } = await runCommand([], [], async () => {
    await run('produce', 'held', 'done', 'next');
    const end = await holdOffset(client, 'patient', 'held', 1);
    const consuming = run(
      'consume',
      'held',
      '-g',
      'patient',
      '--from-beginning',
      '-x',
      '-f',
      '<%s>',
    );
    await waitUntil(() => broker.requests({ api: 'OffsetFetch', group: 'patient' })[0]?.errors);
    await end();
    await consuming;
  });
  await client.close();
  expect(stdout.toString()).toContain('<next>');
  expect(stdout.toString()).not.toContain('<done>');
});

it('exits only after its offsets are committed', async () => {
  await broker.produce('counted', { value: 'a' });
  for (const error of ['REBALANCE_IN_PROGRESS', 'NOT_COORDINATOR'] as const) {
    broker.faults.add({ api: 'OffsetCommit', error, times: 1 });
  }
  const { stdout } = await runCommand([], [], () =>
    run('consume', 'counted', '-g', 'counting', '--from-beginning', '-n', '1', '-f', '<%s>'),
  );
  expect(stdout.toString()).toBe('<a>');
  const offsets = await broker.group('counting').offsets();
  expect(offsets.map(({ offset }) => offset)).toEqual([1]);
});

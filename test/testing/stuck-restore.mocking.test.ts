/** A restore that gets stuck fails, names what it has waited for, and leaves the broker as it was. */
import { afterEach, expect, it, vi } from 'vitest';
import { GroupHost } from '../../src/broker/coordinators/groups/group-host.ts';
import { BrokerProcess } from '../../src/broker/runtime/broker-process.ts';
import { TestProcess } from '../../src/testing/control/test-process.ts';
import { startTestBroker } from '../../src/testing/index.ts';

afterEach(() => void vi.restoreAllMocks());

function keepLoading(): void {
  vi.spyOn(GroupHost.prototype, 'isLoading', 'get').mockReturnValue(true);
}

function neverCommit({ broker }: TestProcess): void {
  vi.spyOn(broker!, 'intervene').mockImplementationOnce(() => {});
  vi.spyOn(broker!.quorum, 'nextOffset', 'get').mockReturnValueOnce(Infinity);
}

it.each([
  ['the groups to be loaded', 'forgetMembers', keepLoading],
  ['the new leader epochs to be committed', 'advanceEpochsAndIds', neverCommit],
] as const)('waits for %s', async (wanted, step, block) => {
  await using kafka = await startTestBroker({ timeoutMs: 60_000 });
  const snapshot = await kafka.snapshot();
  await kafka.produce('orders', { value: 'later' });
  const run = TestProcess.prototype[step];
  vi.spyOn(TestProcess.prototype, step).mockImplementation(async function (this: TestProcess) {
    vi.spyOn(this, 'until').mockImplementation((condition) =>
      BrokerProcess.prototype.until.call(this, condition, 10),
    );
    block(this);
    await run
      .call(this, { leaderEpoch: -1, nextProducerId: 0 })
      .finally(() => vi.restoreAllMocks());
  });
  await expect(kafka.restore(snapshot)).rejects.toThrow(`for ${wanted}: broker 1 is stuck`);
  expect(await kafka.records('orders')).toMatchObject([{ value: 'later' }]);
});

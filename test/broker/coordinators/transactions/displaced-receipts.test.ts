/** Without its receipt, a transaction whose marker is lost looks like the producer's next one. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { MarkerReceipts } from '../../../../src/broker/core/transaction/marker-receipts.ts';
import { replace } from '../../../simulator/mutation.ts';
import { Bench, type Layout } from './lost-markers-bench.ts';

const REMOTE: Layout = { coordinatorId: 3, replicas: [2] };

describe('a coordinator whose receipts other producers have displaced', () => {
  const AMBIGUOUS = [expect.stringMatching('offsets 0 to 0 of t-0.*next marker')];

  /** Gives the coordinator 15,000 newer receipts just before its next lookup. */
  function displaceReceipts(): void {
    let isDone = false;
    const find = (original: MarkerReceipts['find']): MarkerReceipts['find'] =>
      function (this: MarkerReceipts, subject, id) {
        const range = { firstOffset: 0, lastOffset: 0, leaderEpoch: 0, isCommit: true };
        for (let i = 0; i < 15_000 && !isDone; i++)
          this.add(`busy-${i}`, [{ ...subject, ...range, producerId: 1e6 + i }]);
        isDone = true;
        return original.call(this, subject, id);
      };
    onTestFinished(replace(MarkerReceipts.prototype, 'find', find));
  }

  it.each(['is open', 'has ended'])(
    'has the leader report a lost marker if the next transaction %s',
    (next) => {
      const bench = new Bench(1, REMOTE);
      bench.transact('a', true);
      bench.crash(2, { t: 1 }, 'power');
      displaceReceipts();
      bench.add();
      if (next === 'has ended') bench.end(false);
      bench.start(2);
      if (next === 'is open') bench.transact('b', false);
      expect(bench.read()).toEqual([]);
      expect(bench.doubts()).toEqual(AMBIGUOUS);
    },
  );

  it.each([
    [1, 'a graceful restart'],
    [1, 'a kill'],
    [1, 'a power loss before it began'],
    [2, 'a power loss'],
  ])('raises no doubt about an open transaction of version %i after %s', (version, event) => {
    const bench = new Bench(version, REMOTE);
    displaceReceipts();
    if (event !== 'a power loss before it began') bench.write('a');
    if (event === 'a graceful restart') bench.cluster.stopCleanly(2);
    else bench.crash(2, {}, event === 'a kill' ? 'process' : 'power');
    bench.start(2);
    if (event === 'a power loss before it began') bench.write('a');
    bench.bounce(3);
    bench.transact('b', true);
    expect(bench.read()).toEqual(['a', 'b']);
    expect(bench.doubts()).toEqual([]);
  });
});

it('a first transaction outlasts a power loss without a doubt if no receipt was displaced', () => {
  const bench = new Bench(1, REMOTE);
  bench.write('a');
  bench.crash(2, {}, 'power');
  bench.start(2);
  bench.transact('b', true);
  expect(bench.read()).toEqual(['a', 'b']);
  expect(bench.doubts()).toEqual([]);
});

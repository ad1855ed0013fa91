/** Tests how the findings of nodes, and the voters that do not count, reach the explanations. */
import { expect, it } from 'vitest';
import type { Uuid } from '../../../src/base/uuid.ts';
import { explanation } from '../../../src/broker/core/why/explanation.ts';
import { FINDINGS_PAGE } from '../../../src/broker/core/why/node-facts.ts';
import { explainAll, explanationsAbout, localFacts } from '../../../src/broker/inspect/why.ts';
import { factsPage } from '../../../src/broker/server/diagnostics/node-facts.ts';
import { EVERYTHING } from '../../../src/broker/server/diagnostics/visibility.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';

it('splits findings into pages, and hides those of topics that the caller may not describe', () => {
  const { broker, clock } = new SimBroker();
  for (let i = 0; i < 1500; i++) {
    const topic = i === 0 ? 'zones' : 'salaries';
    const name = `${topic}-${i}`;
    broker.findings.raise(name, { cause: 'recordsMissing', sentence: name, topic });
  }
  const nodes = [...localFacts(broker, { nowMs: () => clock.nowMs, wallMs: () => clock.wallMs })];
  expect(nodes.map(({ findings }) => findings?.length)).toEqual([1000, 500]);
  const visibility = { ...EVERYTHING, topic: (name: string) => name !== 'salaries' };
  const page = factsPage(broker, FINDINGS_PAGE, clock.nowMs, clock.wallMs, visibility);
  expect(JSON.stringify(page)).not.toContain('salaries');
  // The topic does not exist, so the finding belongs to its broker.
  expect(explanationsAbout(explainAll({ nodes: [page], missing: [] }), 'zones')).toMatchObject([
    { kind: 'broker', sentence: 'zones-0' },
  ]);
});

it.each([
  ['__consumer_offsets', 'recordsDamaged', 1],
  ['__transaction_state', 'recordsDamaged', 1],
  ['__consumer_offsets', 'noLeader', 1],
  ['__consumer_offsets', 'recordsMissing', 0],
  ['orders', 'recordsDamaged', 0],
] as const)('an unknown name, while %s has %s, gets %i explanations', (topic, cause, count) => {
  const all = [explanation('topic', topic, [{ cause, sentence: cause }], '', [])];
  expect(explanationsAbout(all, 'billing')).toHaveLength(count);
});

it('tells a voter with a replaced disk from one that is down', () => {
  const replica = (replicaId: number, directory: string, lastFetchTimestamp: number) => ({
    replicaId,
    replicaDirectoryId: directory as Uuid,
    lastFetchTimestamp,
    lastCaughtUpTimestamp: -1,
    logEndOffset: 0,
  });
  const quorum = {
    currentVoters: [
      replica(1, 'a', 9000),
      replica(2, 'old', 8000),
      replica(3, 'c', -1),
      replica(4, 'new', 8900),
    ],
    observers: [replica(2, 'new', 8900), replica(3, 'gone', 100), replica(4, 'old', 8000)],
  };
  expect(explainAll({ nodes: [], missing: [], quorum })).toMatchObject([
    { name: '2', reasons: [{ cause: 'notVoter' }] },
    { name: '3', reasons: [{ cause: 'voterMissing' }] },
  ]);
});

it("the quorum's leader logs a silent voter once, and clears the finding when it fetches again", () => {
  const cluster = new SimCluster().start();
  const { sim, nodeId } = cluster.findController()!;
  const victim = (nodeId % 3) + 1;
  cluster.kill(victim);
  cluster.runFor(8000);
  expect(sim.linesWith('does not count')).toMatchObject([{ level: 'warn' }]);
  expect([...sim.broker.findings.values()]).toMatchObject([
    { cause: 'voterMissing', nodeId: victim },
  ]);
  cluster.restart(victim);
  cluster.runFor(3000);
  expect([...sim.broker.findings.values()]).toEqual([]);
});

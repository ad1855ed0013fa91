/** How long the findings about lost records last. */
import { expect, it } from 'vitest';
import type { Log } from '../../../src/broker/log/log.ts';
import { NodeFindings } from '../../../src/broker/node/node-findings.ts';
import type { NodeView } from '../../../src/broker/node/node-view.ts';
import { LossReports } from '../../../src/broker/replication/loss-reports.ts';
import type { Partition } from '../../../src/broker/replication/partition.ts';
import { CapturingLogger } from '../log/store.ts';

const DAY_MS = 24 * 3600 * 1000;

it('a finding ends after a day, or with its replica', () => {
  const node = { nodeId: 1, nowMs: 0, findings: new NodeFindings(new CapturingLogger()) };
  const losses = new LossReports(node as unknown as NodeView);
  const [kept, removed] = ['kept', 'removed'].map(
    (topic) => ({ topic, partitionIndex: 0, log: {} }) as Partition,
  );
  const findingsAt = (nowMs: number): string[] => {
    node.nowMs = nowMs;
    losses.advance();
    return [...node.findings.values()].map(({ cause, topic }) => topic ?? cause);
  };
  losses.onStrayWithoutMetadata([{ directory: '/data/t-0' } as Log]);
  for (const partition of [kept!, removed!]) losses.reportShortLog(partition, 'Records are lost.');
  expect(findingsAt(0)).toEqual(['recordsSetAside', 'kept', 'removed']);
  removed!.log = null;
  expect(findingsAt(DAY_MS - 1000)).toEqual(['recordsSetAside', 'kept']);
  expect(findingsAt(DAY_MS)).toEqual([]);
});

/** A closed segment of a compacted topic that loses its last batches is repaired or reported. Compaction's gaps are not. */
import { describe, expect, it } from 'vitest';
import { withFile } from '../../../src/broker/log/disk.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { decodeBatches } from '../../../src/protocol/records/decode-batch.ts';
import { RecordBatchBuilder } from '../../../src/protocol/records/record-batch-builder.ts';
import { batchPositions } from '../../simulator/file-damage.ts';
import { requestNode } from '../../simulator/request-node.ts';
import type { SimBroker } from '../../simulator/sim-broker.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { fetch, PRODUCE_BY_NAME, produceRequest } from '../../simulator/topics.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';

const FIRST = '/data/t-0/00000000000000000000.log';
const KEYS = [...'abcdef'];

const logOf = (sim: SimBroker) => sim.broker.logs.findLog('t', 0)!;
const causesOf = (sim: SimBroker) => [...sim.broker.findings.values()].map(({ cause }) => cause);

function storedKeys(sim: SimBroker): string[] {
  const keys = logOf(sim)
    .segments.all.flatMap(({ file }) => decodeBatches(sim.disk.readFile(file.path) ?? Buffer.of()))
    .flatMap(({ records }) => records.map(({ key }) => String(key)));
  return [...new Set(keys)].sort();
}

/** All records have one timestamp, so the time index names only a segment's first batch. */
function filled(replicas: number[], isCleaned: boolean): SimCluster {
  const cluster = new SimCluster().start();
  const configs = {
    'cleanup.policy': 'compact',
    'min.compaction.lag.ms': isCleaned ? '0' : '3600000',
  };
  createSimClusterTopic(cluster, 1, 't', { replicas: [replicas], configs });
  cluster.runFor(500);
  const logs = replicas.map((nodeId) => logOf(cluster.node(nodeId).sim));
  const { wallMs } = cluster.clock;
  for (const key of ['a', ...KEYS]) {
    if (key === 'f') for (const log of logs) log.roll(wallMs);
    const builder = new RecordBatchBuilder({});
    builder.append(wallMs, Buffer.from(key), Buffer.from(key));
    requestNode(cluster, 1, 'Produce', PRODUCE_BY_NAME, produceRequest('t', 0, builder.build()));
  }
  if (isCleaned)
    cluster.runUntil(() => logs.every((log) => log.cleanedEndOffset > 0), 'the cleaner');
  return cluster;
}

function cutLastBatches({ disk }: SimBroker): void {
  const sizeBytes = batchPositions(disk.readFile(FIRST)!).at(-2)!;
  withFile(disk, FIRST, false, (file) => disk.truncate(file, sizeBytes));
}

describe.each([
  { isCleaned: false, stop: 'stopCleanly' },
  { isCleaned: true, stop: 'stopCleanly' },
  { isCleaned: true, stop: 'kill' },
] as const)('after $stop, with a cleaned segment: $isCleaned', ({ isCleaned, stop }) => {
  it('a replica fetches the last batches of a closed segment again', () => {
    const cluster = filled([1, 2, 3], isCleaned);
    const { sim } = cluster.node(2);
    cluster[stop](2);
    cutLastBatches(sim);
    cluster.restart(2);
    cluster.runUntil(() => sim.linesWith(`Repaired ${FIRST}`).length > 0, 'the repair');
    expect(storedKeys(sim)).toEqual(KEYS);
    cluster.runUntil(() => causesOf(sim).length === 0, 'the end of the finding');
    // The repaired segment has a record of its end too.
    cluster.stopCleanly(2);
    cutLastBatches(sim);
    cluster.restart(2);
    cluster.runUntil(() => storedKeys(sim).length === KEYS.length, 'the second repair');
  });

  it('an only replica reports them at every start, and readers do not skip them', () => {
    const cluster = filled([1], isCleaned);
    const { sim } = cluster.node(1);
    cluster[stop](1);
    cutLastBatches(sim);
    for (const next of ['stopCleanly', 'kill', 'stopCleanly'] as const) {
      cluster.restart(1);
      cluster.start().runFor(1000);
      expect(causesOf(sim)).toEqual(['recordsDamaged']);
      expect(fetch(sim, sim.connect(), 't', 0, 4).errorCode).toBe(ErrorCode.CORRUPT_MESSAGE);
      cluster[next](1);
    }
  });

  it('a replica without that loss has no finding', () => {
    const cluster = filled([1, 2, 3], isCleaned);
    const { sim } = cluster.node(2);
    cluster[stop](2);
    cluster.restart(2);
    cluster.start().runFor(1000);
    expect([
      ...causesOf(sim),
      ...sim.linesWith('Loading /data/t-0'),
      ...sim.linesWith(FIRST),
    ]).toEqual([]);
  });
});

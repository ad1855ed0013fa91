/** A power loss of all replicas of a partition, which removes the end of its log from a transaction marker on. */
import { batchSizeBytes } from '../../../src/protocol/records/record-batch.ts';
import { hasPendingChanges } from './files.ts';
import { readBatches } from './judge/batches.ts';
import type { Stage } from './stage.ts';
import type { Workload } from './workload.ts';

const ATTEMPTS = 30;
const STEP_MS = 40;

type Cut = { readonly nodeId: number; readonly path: string; readonly sizeBytes: number };

/** Waits for a marker that every replica has written and none has flushed. Returns false if there is none. */
export function loseMarker(stage: Stage, workload: Workload): boolean {
  const { machines, world } = stage;
  if (!world.work.has('transactions')) return false;
  const kind = stage.pick(['abort', 'abort', 'commit']);
  workload.burst(4 * STEP_MS, 1);
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    stage.runFor(STEP_MS);
    const found = stage.shuffled([...findCuts(stage, kind)])[0];
    if (found === undefined) continue;
    const [marker, cuts] = found;
    stage.note(
      `node ${cuts.map(({ nodeId }) => nodeId)} loses power, and the ${kind} marker at ${marker}`,
    );
    stage.destroy('unflushed', () => {
      for (const { nodeId, path, sizeBytes } of cuts) {
        machines.kill(nodeId);
        const disk = machines.disk(nodeId);
        const file = disk.open(path, false);
        disk.truncate(file, sizeBytes);
        disk.close(file);
      }
    });
    return true;
  }
  return false;
}

/** Yields the markers that can be lost, such as `plain-0@7`, each with its position on every replica. */
function* findCuts({ machines, world, failing }: Stage, kind: string): Generator<[string, Cut[]]> {
  const byMarker = new Map<string, Cut[]>();
  for (const nodeId of world.brokerIds) {
    const { isUp, sim } = machines.node(nodeId);
    const disk = machines.disk(nodeId);
    if (!isUp || failing.has(nodeId) || hasPendingChanges(disk, world.logDirs)) continue;
    for (const { log, topic, partitionIndex, replicaCount } of sim.broker.partitions.values()) {
      if (log === null || log.producers.isEmpty) continue;
      const { path } = log.segments.active.file;
      const bytes = disk.readFile(path);
      if (bytes === null) continue;
      const { batches } = readBatches(bytes);
      const index = batches.findLastIndex(({ marker }) => marker === kind);
      const sizeBytes = batches.slice(0, index).reduce((at) => at + batchSizeBytes(bytes, at), 0);
      if (index < 0 || sizeBytes < disk.readFlushed(path).length) continue;
      const marker = `${topic}-${partitionIndex}@${batches[index]!.baseOffset}`;
      const cuts = [...(byMarker.get(marker) ?? []), { nodeId, path, sizeBytes }];
      byMarker.set(marker, cuts);
      if (cuts.length === replicaCount) yield [marker, cuts];
    }
  }
}

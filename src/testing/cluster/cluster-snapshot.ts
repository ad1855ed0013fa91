/**
 * The snapshots of all brokers of a cluster, taken at one moment. When saved, it is a data directory for
 * `startCluster`.
 */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { makeEmptyDirectory } from '../empty-directory.ts';
import { type MemorySnapshot, readSnapshot } from '../snapshot.ts';
import type { Snapshot } from '../snapshot-type.ts';

export class ClusterSnapshot implements Snapshot {
  private readonly byNode: ReadonlyMap<number, MemorySnapshot>;

  constructor(byNode: ReadonlyMap<number, MemorySnapshot>) {
    this.byNode = byNode;
  }

  get brokerCount(): number {
    return this.byNode.size;
  }

  get clusterId(): string {
    return this.of(1).clusterId;
  }

  /** Returns the snapshot of one broker. Throws if the cluster had no such broker. */
  of(nodeId: number): MemorySnapshot {
    const snapshot = this.byNode.get(nodeId);
    if (snapshot !== undefined) return snapshot;
    throw new Error(
      `the snapshot contains ${this.brokerCount} brokers, and broker ${nodeId} is not among them`,
    );
  }

  async save(directory: string): Promise<void> {
    await makeEmptyDirectory(directory);
    for (const [nodeId, snapshot] of this.byNode) {
      await snapshot.save(directoryOf(directory, nodeId));
    }
  }
}

/** Resolves a `from` option. A string is the data directory of any stopped `startCluster` cluster. */
export async function findClusterSnapshot(from: Snapshot | string): Promise<ClusterSnapshot> {
  if (typeof from !== 'string') {
    if (from instanceof ClusterSnapshot) return from;
    throw new TypeError('expected a snapshot of a test cluster');
  }
  const byNode = new Map<number, MemorySnapshot>();
  const names: string[] = await readdir(from).catch(() => []);
  while (names.includes(memberDirectory(byNode.size + 1))) {
    const nodeId = byNode.size + 1;
    byNode.set(nodeId, await readSnapshot(directoryOf(from, nodeId)));
  }
  if (byNode.size > 0) return new ClusterSnapshot(byNode);
  throw new Error(`${from} is not the data directory of a cluster: it has no broker-1`);
}

/** Returns the name of one broker's directory in a saved snapshot. */
export function memberDirectory(nodeId: number): string {
  return `broker-${nodeId}`;
}

function directoryOf(directory: string, nodeId: number): string {
  return join(directory, memberDirectory(nodeId));
}

/**
 * The snapshots of all brokers of a cluster, taken at one moment. When saved, it is a data directory for
 * `startCluster`.
 */

import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ReadOnlyDisk } from '../../broker/runtime/disk/read-only-disk.ts';
import { registeredBrokerIds } from '../../broker/storage/metadata-check.ts';
import { storedNodeIds } from '../../start/cluster-directories.ts';
import { type MemorySnapshot, readSnapshot } from '../snapshots/snapshot.ts';
import type { SavedFile } from '../snapshots/snapshot-manifest.ts';
import type { Snapshot } from '../snapshots/snapshot-type.ts';
import { writeSnapshot } from '../snapshots/snapshot-writer.ts';

export class ClusterSnapshot implements Snapshot {
  private readonly byNode: ReadonlyMap<number, MemorySnapshot>;

  constructor(byNode: ReadonlyMap<number, MemorySnapshot>) {
    this.byNode = byNode;
  }

  get brokerCount(): number {
    return this.byNode.size;
  }

  /** The ids of the brokers, in ascending order. */
  get nodeIds(): number[] {
    return [...this.byNode.keys()];
  }

  /** The snapshot of the first broker. All brokers share its cluster id and its age. */
  get firstBroker(): MemorySnapshot {
    return this.of(this.nodeIds[0]!);
  }

  get clusterId(): string {
    return this.firstBroker.clusterId;
  }

  /** Returns the snapshot of one broker. Throws if the cluster had no such broker. */
  of(nodeId: number): MemorySnapshot {
    const snapshot = this.byNode.get(nodeId);
    if (snapshot !== undefined) return snapshot;
    throw new Error(
      `the snapshot contains ${this.brokerCount} brokers, and broker ${nodeId} is not among them`,
    );
  }

  savedFiles(): SavedFile[] {
    return [...this.byNode].flatMap(([nodeId, snapshot]) =>
      snapshot.savedFiles().map((it) => ({ ...it, path: `${memberDirectory(nodeId)}/${it.path}` })),
    );
  }

  save(directory: string): Promise<void> {
    return writeSnapshot(directory, this.savedFiles());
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
  const firstNodeId = names.includes(memberDirectory(0)) ? 0 : 1;
  for (let nodeId = firstNodeId; names.includes(memberDirectory(nodeId)); nodeId++) {
    byNode.set(nodeId, await readSnapshot(directoryOf(from, nodeId)));
  }
  const nextId = firstNodeId + byNode.size;
  const missing = memberDirectory(nextId);
  if (byNode.size === 0 || byNode.size !== storedNodeIds(from).length)
    throw new Error(`${from} is not the data directory of a cluster: it has no ${missing}`);
  // This is no error, because a broker that keeps its data elsewhere may have joined the cluster.
  if (registeredBrokerIds(new ReadOnlyDisk(), directoryOf(from, firstNodeId)).includes(nextId)) {
    const message = `${from} has no ${missing}, although broker ${nextId} is registered: its replicas stay offline`;
    process.emitWarning(message, 'OdradekWarning');
  }
  return new ClusterSnapshot(byNode);
}

/** Returns the name of one broker's directory in a saved snapshot. */
export function memberDirectory(nodeId: number): string {
  return `broker-${nodeId}`;
}

function directoryOf(directory: string, nodeId: number): string {
  return join(directory, memberDirectory(nodeId));
}

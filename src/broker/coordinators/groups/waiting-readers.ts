/**
 * Counts the connections of each client that have a Fetch pending, by partition.
 *
 * A connection usually fetches the same partitions again. So it stays counted between its fetches, until a count is too
 * high and must be exact. Each Fetch thus adds and removes its partitions at most once.
 */
import { assert } from '../../../base/assert.ts';
import { getOrMake } from '../../../base/collections/maps.ts';
import { Tally } from '../../../base/collections/tally.ts';
import { clientKey } from '../../core/group/assignees.ts';
import { type FetchPlan, requestedPartitions } from '../../replication/fetch-plan.ts';
import type { Partition } from '../../replication/partition.ts';

type Client = {
  readonly key: string;
  readonly partitions: Tally<Partition>;
  /** The counted connections whose Fetch has been answered. */
  readonly answeredIds: Set<number>;
};

export class WaitingReaders {
  private readonly clients: Map<string, Client> = new Map();
  private readonly byConnection: Map<number, { client: Client; partitions: Partition[] }> =
    new Map();

  /** Counts a Fetch that begins to wait. The caller must `forget` a connection whose partitions have changed. */
  onWait(plan: FetchPlan): void {
    const { connectionId, clientId, host } = plan.requester;
    const counted = this.byConnection.get(connectionId);
    if (counted !== undefined) {
      counted.client.answeredIds.delete(connectionId);
      return;
    }
    const partitions = requestedPartitions(plan);
    if (partitions.length === 0) return;
    const key = clientKey({ clientId, clientHost: host });
    const client = getOrMake(this.clients, key, (): Client => {
      return { key, partitions: new Tally(), answeredIds: new Set() };
    });
    for (const partition of partitions) client.partitions.add(partition);
    this.byConnection.set(connectionId, { client, partitions });
  }

  onResponse(connectionId: number): void {
    this.byConnection.get(connectionId)?.client.answeredIds.add(connectionId);
  }

  /** Returns whether more connections of this connection's client wait for a partition than its limit. */
  exceeds(connectionId: number, limits: ReadonlyMap<Partition, number>): boolean {
    const client = this.byConnection.get(connectionId)?.client;
    if (client === undefined) return false;
    for (const [partition, limit] of limits) {
      if (client.partitions.count(partition) <= limit) continue;
      for (const id of client.answeredIds) this.forget(id);
      if (client.partitions.count(partition) > limit) return true;
    }
    return false;
  }

  forget(connectionId: number): void {
    const counted = this.byConnection.get(connectionId);
    if (counted === undefined) return;
    const { client, partitions } = counted;
    this.byConnection.delete(connectionId);
    client.answeredIds.delete(connectionId);
    for (const partition of partitions) client.partitions.remove(partition);
    if (client.partitions.size > 0) return;
    assert(client.answeredIds.size === 0, 'a client without partitions has no connections');
    this.clients.delete(client.key);
  }
}

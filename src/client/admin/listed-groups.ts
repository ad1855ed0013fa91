/**
 * Reads the groups of a listing with a few requests for each coordinator. A group for which these fail, or which is not
 * in the listing, is read alone, with the usual retries and errors.
 */
import { inBatches } from '../../base/collections/batches.ts';
import { groupBy } from '../../base/collections/maps.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { type CommittedOffset, sendOffsetFetches } from '../committed-offsets.ts';
import { KafkaError } from '../kafka-error.ts';
import type { Admin } from './admin.ts';
import type { DescribedGroup } from './group-description.ts';
import type { ListedGroup } from './groups.ts';
import type { ShareOffset } from './share-groups.ts';

/** Bounds the size of a response, and the time for which a request occupies a broker. */
const GROUPS_PER_REQUEST_MAX = 1000;

type ReadBatch<Value> = (
  coordinatorId: number,
  groups: readonly ListedGroup[],
) => Promise<Iterable<readonly [string, Value]>>;

export class ListedGroups {
  private readonly admin: Admin;
  private readonly listed: readonly ListedGroup[];
  private descriptions: Map<string, DescribedGroup> | undefined;
  private committed: Map<string, CommittedOffset[]> | undefined;
  private started: Map<string, ShareOffset[]> | undefined;

  constructor(admin: Admin, listed: readonly ListedGroup[]) {
    this.admin = admin;
    this.listed = listed;
  }

  /** Returns null for a group that the caller must describe alone. */
  async find(groupId: string): Promise<DescribedGroup | null> {
    this.descriptions ??= await readAll(this.listed, async (id, groups) =>
      (await this.admin.groups.describeMany(id, groups)).map((it) => [it.groupId, it] as const),
    );
    return this.descriptions.get(groupId) ?? null;
  }

  async offsets(groupId: string): Promise<CommittedOffset[]> {
    this.committed ??= await readAll(
      this.listed.filter((it) => !isShare(it)),
      async (id, groups) =>
        [...(await sendOffsetFetches(this.admin.client, id, idsOf(groups)))]
          .filter(([, { errorCode }]) => errorCode === ErrorCode.NONE)
          .map(([name, { offsets }]) => [name, offsets] as const),
    );
    return this.committed.get(groupId) ?? this.admin.groups.offsets(groupId);
  }

  async shareOffsets(groupId: string): Promise<ShareOffset[]> {
    const { shareGroups } = this.admin;
    this.started ??= await readAll(this.listed.filter(isShare), (id, groups) =>
      shareGroups.offsetsOfMany(id, idsOf(groups), true),
    );
    return this.started.get(groupId) ?? shareGroups.offsets(groupId);
  }
}

function isShare({ groupType }: ListedGroup): boolean {
  return groupType.toLowerCase() === 'share';
}

function idsOf(groups: readonly ListedGroup[]): string[] {
  return groups.map(({ groupId }) => groupId);
}

async function readAll<Value>(
  listed: readonly ListedGroup[],
  read: ReadBatch<Value>,
): Promise<Map<string, Value>> {
  const values = new Map<string, Value>();
  for (const [coordinatorId, own] of groupBy(listed, (it) => it.coordinatorId)) {
    try {
      for (const batch of inBatches(own, GROUPS_PER_REQUEST_MAX)) {
        for (const [groupId, value] of await read(coordinatorId, batch)) values.set(groupId, value);
      }
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
    }
  }
  return values;
}

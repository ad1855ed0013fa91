/** Lists groups with their lag. Offsets are fetched in batches, so many groups need few requests. */

import type { Admin } from '../client/admin/admin.ts';
import type { ListedGroup } from '../client/admin/groups.ts';
import type { PartitionOffset } from '../client/admin/offsets.ts';
import type { ShareOffset } from '../client/admin/share-groups.ts';
import { groupByTopic, topicPartitionKey } from '../client/partition-offsets.ts';
import { type Page, paginate } from '../http/query.ts';
import type { GroupList, TopicProgress } from './api-types.ts';

/** A group's position in one partition. */
type Position = PartitionOffset & {
  /** The lag that the coordinator reports. Set only for share groups. */
  readonly lag?: number;
};
type Positions = ReadonlyMap<string, readonly Position[]>;

export const GROUPS_DEFAULT = 100;
/** The maximum number of groups in one request, so that the coordinator can serve other clients between requests. */
const GROUPS_PER_REQUEST = 500;

/** Lists the groups whose ids contain `search`. */
export async function listGroups(admin: Admin, search: string, page: Page): Promise<GroupList> {
  return groupList(admin, await findGroups(admin, search), page);
}

/** Lists the groups that have an offset in the topic. */
export async function listGroupsOfTopic(
  admin: Admin,
  topic: string,
  search: string,
  page: Page,
): Promise<GroupList> {
  const all = await findGroups(admin, search);
  const positions = new Map<string, readonly Position[]>();
  for (const [groupId, ofGroup] of await positionsOf(admin, all)) {
    const inTopic = ofGroup.filter((it) => it.topic === topic);
    if (inTopic.length > 0) positions.set(groupId, inTopic);
  }
  const found = all.filter(({ groupId }) => positions.has(groupId));
  return groupList(admin, found, page, positions);
}

/** Lists all groups, those with members first. */
export async function listActive(admin: Admin): Promise<GroupList> {
  const isEmpty = ({ groupState }: ListedGroup): number => Number(groupState === 'Empty');
  const found = (await admin.groups.list()).sort((a, b) => isEmpty(a) - isEmpty(b));
  return groupList(admin, found, { offset: 0, limit: GROUPS_DEFAULT });
}

async function findGroups(admin: Admin, search: string): Promise<ListedGroup[]> {
  const wanted = search.toLowerCase();
  return (await admin.groups.list()).filter((it) => it.groupId.toLowerCase().includes(wanted));
}

async function groupList(
  admin: Admin,
  found: readonly ListedGroup[],
  page: Page,
  known?: Positions,
): Promise<GroupList> {
  const shown = paginate(found, page).items;
  const positions = known ?? (await positionsOf(admin, shown));
  const ofShown = shown.flatMap(({ groupId }) => positions.get(groupId) ?? []);
  const ends = await admin.offsets.ends(ofShown);
  return {
    count: found.length,
    groups: shown.map(({ groupId, groupType, groupState }) => ({
      groupId,
      protocol: groupType,
      state: groupState,
      topics: progressOf(positions.get(groupId) ?? [], ends),
    })),
  };
}

async function positionsOf(admin: Admin, groups: readonly ListedGroup[]): Promise<Positions> {
  const positions = new Map<string, readonly Position[]>();
  for (const coordinatorId of new Set(groups.map((it) => it.coordinatorId))) {
    const ofCoordinator = groups.filter((it) => it.coordinatorId === coordinatorId);
    for (let i = 0; i < ofCoordinator.length; i += GROUPS_PER_REQUEST) {
      const batch = ofCoordinator.slice(i, i + GROUPS_PER_REQUEST);
      const shareIds = batch.filter((it) => it.groupType === 'share').map((it) => it.groupId);
      const otherIds = batch.filter((it) => it.groupType !== 'share').map((it) => it.groupId);
      for (const [id, offsets] of await admin.shareGroups.offsetsOfMany(coordinatorId, shareIds)) {
        positions.set(id, offsets.flatMap(sharePosition));
      }
      for (const [id, offsets] of await admin.groups.offsetsOfMany(coordinatorId, otherIds)) {
        positions.set(id, offsets);
      }
    }
  }
  return positions;
}

function sharePosition({ topic, partition, startOffset, lag }: ShareOffset): Position[] {
  return startOffset === null || lag === null
    ? []
    : [{ topic, partition, offset: startOffset, lag }];
}

function progressOf(
  positions: readonly Position[],
  ends: ReadonlyMap<string, number>,
): TopicProgress[] {
  return Array.from(groupByTopic(positions), ([topic, ofTopic]) => {
    let done = 0;
    let lag: number | null = 0;
    for (const position of ofTopic) {
      const { offset } = position;
      done += offset;
      const end =
        position.lag === undefined ? ends.get(topicPartitionKey(position)) : offset + position.lag;
      lag = lag === null || end === undefined ? null : lag + Math.max(0, end - offset);
    }
    return { topic, partitions: ofTopic.length, done, lag };
  });
}

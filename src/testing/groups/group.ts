/** Implements `kafka.group` for all group types: waits for members and for progress, and resets offsets. */
import { isDeepStrictEqual } from 'node:util';
import { countText } from '../../base/text/plural.ts';
import type { Client } from '../../client/client.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { checkOptions, type OptionTypes } from '../../start/option-validation.ts';
import type { Deadline } from '../deadline.ts';
import { tolerateOutages } from '../tolerate-outages.ts';
import {
  type AwaitChange,
  checkCount,
  type PollResult,
  untilChanged,
  WAIT_OPTION_TYPES,
  waitFor,
} from '../wait.ts';
import { reasonsOf } from './explain-group.ts';
import { findPositionGap, type GroupInspector } from './group-inspector.ts';
import type { GroupMember, ReadyOptions, ResetOptions, TestGroup } from './group-types.ts';
import {
  checkGroupId,
  type GroupView,
  noSuchGroupText,
  type Progress,
  readProgress,
  viewGroup,
} from './group-view.ts';
import { checkReset, resetGroup } from './reset-group.ts';

const READY_OPTION_TYPES: OptionTypes<ReadyOptions> = {
  ...WAIT_OPTION_TYPES,
  members: 'number',
  positions: 'boolean',
};
const RESET_OPTION_TYPES: OptionTypes<ResetOptions> = {
  ...WAIT_OPTION_TYPES,
  to: 'any',
  topics: 'any',
};

/**
 * The bounds for how long `ready` waits by default for a member that makes no attempt to get a position. Such a member
 * does not poll, typically because the test polls it later from the thread that is waiting.
 */
const IDLE_MS = { min: 2000, max: 10_000 } as const;

export function testGroup(
  { client, awaitChange }: { readonly client: Client; readonly awaitChange: AwaitChange },
  groupId: string,
  defaultTimeoutMs: number,
  insight: GroupInspector,
): TestGroup {
  const wait = <Thing>(
    wanted: string,
    timeoutMs: number = defaultTimeoutMs,
    look: (group: GroupView, deadline: Deadline) => Promise<PollResult<Thing>>,
  ): Promise<Thing> => {
    const lookAtGroup = tolerateOutages(client, async (deadline) => {
      return { lastsMs: Infinity, ...(await look(await viewGroup(client, groupId), deadline)) };
    });
    return waitFor(wanted, timeoutMs, lookAtGroup, {
      why: () => reasonsOf(insight, groupId, client),
      pause: untilChanged(awaitChange, { group: groupId }),
    });
  };
  return {
    ready: async (options = {}) => {
      checkOptions('ready', options, READY_OPTION_TYPES);
      checkCount('members', options.members);
      const count =
        options.members === undefined ? 'members' : countText(options.members, 'member');
      const wanted = `${count} of group ${groupId} with a stable assignment`;
      const { timeoutMs = defaultTimeoutMs } = options;
      return wait(wanted, timeoutMs, (it) => pollReady(client, insight, it, options, timeoutMs));
    },
    caughtUp: async (options = {}) => {
      checkOptions('caughtUp', options, WAIT_OPTION_TYPES);
      await wait(`group ${groupId} to catch up`, options.timeoutMs, async (group) => {
        const behind = await readProgress(client, group);
        if (behind === null) {
          const state = await describe(client, group);
          if (group.state === 'Dead') return { instead: state };
          return { instead: `${state}, and it has no committed offsets or assigned partitions` };
        }
        const left = behind.filter(({ isBehind }) => isBehind);
        return left.length === 0 ? { found: true } : { instead: left.map(lagText).join(', ') };
      });
    },
    offsets: async (options = {}) => {
      checkOptions('offsets', options, WAIT_OPTION_TYPES);
      return wait(`the offsets of group ${groupId}`, options.timeoutMs, async (group) => {
        await checkGroupId(client, group);
        const progress = (await readProgress(client, group)) ?? [];
        const committed = progress.flatMap(({ topic, partition, offset, end }) => {
          return offset === null ? [] : [{ topic, partition, offset, end }];
        });
        return { found: committed };
      });
    },
    reset: async (options = {}) => {
      checkOptions('reset', options, RESET_OPTION_TYPES);
      checkReset(options);
      const wanted = `all members of group ${groupId} to leave`;
      // The reset is part of the poll, so that it is retried while a partition changes its leader.
      await wait(wanted, options.timeoutMs, async (group, deadline) => {
        if (group.members.length > 0) return { instead: await describe(client, group) };
        await resetGroup(client, group, options, deadline);
        return { found: true };
      });
    },
  };
}

async function pollReady(
  client: Client,
  insight: GroupInspector,
  group: GroupView,
  { members, positions }: ReadyOptions,
  timeoutMs: number,
): Promise<PollResult<readonly GroupMember[]>> {
  const { length } = group.members;
  const isFull = members === undefined ? length > 0 : length === members;
  const isAssigned = isFull && (length === 0 || hasSettled(group));
  if (!isAssigned) return { instead: await describe(client, group) };
  await checkGroupId(client, group);
  if (positions === false || length === 0) return { found: group.members };
  const patienceMs = Math.min(Math.max(timeoutMs / 2, IDLE_MS.min), IDLE_MS.max);
  const known = await insight.positions(group.groupId);
  const idleMsMax = positions === true ? Infinity : patienceMs;
  const gap = findPositionGap(group, known, idleMsMax);
  if (gap !== null) {
    const restsMs = known.members.map(({ idleMs }) => idleMsMax - idleMs).filter((it) => it > 0);
    const instead = `${await describe(client, group)}, but ${gap}`;
    return { instead, lastsMs: Math.min(...restsMs) };
  }
  // The positions are newer than the description, so a rebalance in between would go unnoticed.
  const again = await viewGroup(client, group.groupId);
  if (!isDeepStrictEqual(again, group)) return { instead: await describe(client, again) };
  await insight.noteReady(group.groupId);
  return { found: group.members };
}

/**
 * Returns whether the assignment is complete. A share group is Stable before it assigns anything, so every member must
 * have partitions.
 */
function hasSettled({ state, isShareGroup, members }: GroupView): boolean {
  if (state !== 'Stable') return false;
  return !isShareGroup || members.every(({ assignment }) => Object.keys(assignment).length > 0);
}

async function describe(client: Client, { state, members }: GroupView): Promise<string> {
  if (state === 'Dead') return noSuchGroupText(client);
  const named = members.map(({ clientId, assignment }) => {
    const topics = Object.entries(assignment).map(([topic, partitions]) => {
      return `${topic}(${partitions.join(',')})`;
    });
    return `${clientId} with ${topics.length === 0 ? 'nothing' : topics.join(' ')}`;
  });
  const who = named.length === 0 ? '' : `: ${named.join(', ')}`;
  return `it is ${state}, with ${countText(members.length, 'member')}${who}`;
}

function lagText({ topic, partition, offset, end }: Progress): string {
  const place = topicPartitionKey({ topic, partition });
  return `${place} has ${offset === null ? 'no committed offset' : `committed offset ${offset}`} and end offset ${end}`;
}

/** `odradek groups reset-offsets`: prints the new offsets of groups, and commits them with `--execute`. */

import { nearestWord } from '../../base/text/nearest-word.ts';
import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import type { ResetPlan, ResetTarget } from '../../client/admin/offset-resets.ts';
import type { Offsets } from '../../client/admin/offsets.ts';
import { inputTopics } from '../../client/admin/streams-groups.ts';
import { DATA_FILE_BYTES_MAX, readUserText } from '../../platform/files/user-file.ts';
import {
  type OutputOptions,
  printableText,
  printData,
  printJson,
  printNote,
  printTable,
} from '../output.ts';
import { parseDatetime, parseDuration } from '../times.ts';
import { type GroupSelection, resolvePartitions, selectGroups } from './group-arguments.ts';
import { deleteInternalTopics, findInternalTopics } from './internal-topics.ts';

export type ResetOptions = OutputOptions &
  GroupSelection & {
    readonly topic: readonly string[];
    readonly allTopics?: boolean | undefined;
    /** An alias of `topic`. */
    readonly inputTopic?: readonly string[] | undefined;
    /** The source topics of a streams group, without its repartition topics. */
    readonly allInputTopics?: boolean | undefined;
    readonly deleteAllInternalTopics?: boolean | undefined;
    readonly deleteInternalTopic?: readonly string[] | undefined;
    readonly toEarliest?: boolean | undefined;
    readonly toLatest?: boolean | undefined;
    readonly toCurrent?: boolean | undefined;
    readonly toOffset?: number | undefined;
    readonly toDatetime?: string | undefined;
    readonly byDuration?: string | undefined;
    readonly shiftBy?: number | undefined;
    readonly fromFile?: string | undefined;
    readonly dryRun?: boolean | undefined;
    readonly execute?: boolean | undefined;
    readonly export?: boolean | undefined;
    /**
     * How share groups are treated. If true, a group that does not exist is created as a share group. If false, share
     * groups are ignored.
     */
    readonly share?: boolean | undefined;
  };

/**
 * Where an offset reset moves the offsets. With the kind `file`, `byGroup` holds the offsets from the user's CSV file
 * by group id; offsets under the empty group id apply to any group.
 */
type Target =
  | ResetTarget
  | { readonly kind: 'file'; readonly byGroup: ReadonlyMap<string, Offsets> };

export type Reset = {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly currentOffset: number | null;
  readonly newOffset: number;
};

export async function resetOffsets(
  admin: Admin,
  named: readonly string[],
  options: ResetOptions,
): Promise<void> {
  if (options.dryRun && options.execute)
    throw new UserError('specify either --dry-run or --execute, not both');
  const groupIds = await selectGroups(admin, named, options);
  const hasTopics = options.deleteAllInternalTopics || options.deleteInternalTopic?.length;
  if (hasTopics && !options.execute)
    throw new UserError('deleting internal topics requires --execute');
  const topics = new Set<string>();
  for (const groupId of hasTopics ? groupIds : []) {
    for (const topic of await findInternalTopics(admin, groupId, options)) topics.add(topic);
  }
  const onMissing = (groupId: string): Promise<void> => noteMissing(admin, groupId, options);
  print(await runReset(admin, groupIds, options, onMissing), groupIds.length > 1, options);
  await deleteInternalTopics(admin, [...topics]);
}

/** Resetting the offsets of a new group is how a start position is set in advance, but it is more often a typo. */
async function noteMissing(
  admin: Admin,
  groupId: string,
  { execute }: ResetOptions,
): Promise<void> {
  const near = nearestWord(
    groupId,
    (await admin.groups.list()).map((group) => group.groupId),
  );
  const effect = execute ? 'this reset creates it' : '--execute would create it';
  const guess = near === null ? '' : `. Did you mean ${near}?`;
  printNote(
    printableText(`odradek: warning: group ${groupId} does not exist, and ${effect}${guess}`),
  );
}

/**
 * Computes the new offsets of the groups, and commits them if `options.execute` is set. Before that, it calls `onMissing`
 * for each group that does not exist.
 */
export async function runReset(
  admin: Admin,
  groupIds: readonly string[],
  options: ResetOptions,
  onMissing?: (groupId: string) => Promise<void>,
): Promise<Reset[]> {
  const target = targetOf(options, groupIds, Date.now());
  const plans: ResetPlan[] = [];
  for (const groupId of groupIds) plans.push(await planGroup(admin, groupId, target, options));
  for (const { group } of plans) if (group.exists === false) await onMissing?.(group.groupId);
  // No offset is committed until every group has a valid plan.
  if (options.execute) for (const plan of plans) await admin.offsetResets.execute(plan);
  return plans.flatMap(({ group, resets }) =>
    resets.map(({ topic, partition, currentOffset, newOffset }) => {
      return { group: group.groupId, topic, partition, currentOffset, newOffset };
    }),
  );
}

function targetOf(options: ResetOptions, groupIds: readonly string[], wallMs: number): Target {
  const targets: Target[] = [];
  const { toOffset, toDatetime, byDuration, shiftBy, fromFile } = options;
  if (options.toEarliest) targets.push({ kind: 'earliest' });
  if (options.toLatest) targets.push({ kind: 'latest' });
  if (options.toCurrent) targets.push({ kind: 'current' });
  if (toOffset !== undefined) targets.push({ kind: 'offset', offset: toOffset });
  if (toDatetime !== undefined) {
    targets.push({ kind: 'time', timestampMs: parseDatetime(toDatetime) });
  }
  if (byDuration !== undefined) {
    targets.push({ kind: 'time', timestampMs: wallMs - parseDuration(byDuration) });
  }
  if (shiftBy !== undefined) targets.push({ kind: 'shift', count: shiftBy });
  if (fromFile !== undefined) {
    const text = readUserText(fromFile, { bytesMax: DATA_FILE_BYTES_MAX });
    targets.push({ kind: 'file', byGroup: parseOffsetsFile(text, groupIds) });
  }
  if (targets.length !== 1) {
    throw new UserError(
      'specify exactly one of --to-earliest, --to-latest, --to-current, --to-offset, ' +
        '--to-datetime, --by-duration, --shift-by, --from-file',
    );
  }
  return targets[0]!;
}

/**
 * Parses lines of `topic,partition,offset` or `group,topic,partition,offset`. Names may be quoted, as
 * in the export of Kafka's tool.
 */
export function parseOffsetsFile(
  text: string,
  groupIds: readonly string[],
): ReadonlyMap<string, Offsets> {
  const byGroup: Map<string, Offsets> = new Map();
  text.split(/\r?\n/).forEach((line, i) => {
    if (line.trim() === '') return;
    const fields = line.split(',').map((field) => field.trim().replace(/^"(.*)"$/, '$1'));
    const [group, topic, partition, offset] = fields.length === 3 ? ['', ...fields] : fields;
    const isWhole = (word: string | undefined): boolean => /^[0-9]+$/.test(word ?? '');
    if (fields.length > 4 || !topic || !isWhole(partition) || !isWhole(offset)) {
      throw new UserError(
        `line ${i + 1}: expected topic,partition,offset or group,topic,partition,offset: ${line}`,
      );
    }
    if (group === '' && groupIds.length > 1) {
      throw new UserError(`line ${i + 1}: a group id is required when several groups are reset`);
    }
    const offsets = byGroup.get(group!) ?? new Map<string, Map<number, number>>();
    const byPartition = offsets.get(topic) ?? new Map<number, number>();
    byGroup.set(group!, offsets.set(topic, byPartition.set(Number(partition), Number(offset))));
  });
  if (byGroup.size === 0) throw new UserError('the file contains no offsets');
  return byGroup;
}

async function planGroup(
  admin: Admin,
  groupId: string,
  target: Target,
  options: ResetOptions,
): Promise<ResetPlan> {
  const group = await admin.offsetResets.inspect(groupId, options.share);
  const { streams } = group;
  const committed = new Map(group.offsets);
  if (options.allInputTopics) {
    if (streams === undefined) {
      throw new UserError(`group ${groupId} is not a streams group: use --all-topics`);
    }
    const inputs = inputTopics(streams);
    for (const topic of committed.keys()) if (!inputs.has(topic)) committed.delete(topic);
  }
  const inFile =
    target.kind === 'file' ? (target.byGroup.get(groupId) ?? target.byGroup.get('')) : undefined;
  const partitions = await partitionsOf(admin, groupId, committed, inFile, options);
  const ofGroup: ResetTarget = target.kind === 'file' ? { kind: 'each', offsets: inFile! } : target;
  const plan = await admin.offsetResets.plan(group, partitions, ofGroup);
  for (const { topic, partition, requestedOffset, newOffset } of plan.resets) {
    if (requestedOffset === newOffset) continue;
    const where = requestedOffset > newOffset ? 'after the log end' : 'before the log start';
    printNote(`${topic}-${partition}: offset ${requestedOffset} is ${where}; using ${newOffset}`);
  }
  return plan;
}

async function partitionsOf(
  admin: Admin,
  groupId: string,
  committed: Offsets,
  inFile: Offsets | undefined,
  options: ResetOptions,
): Promise<Map<string, number[]>> {
  const { fromFile } = options;
  const topics = [...options.topic, ...(options.inputTopic ?? [])];
  const allTopics = options.allTopics || options.allInputTopics;
  const argumentsOf = (offsets: Offsets): string[] =>
    [...offsets].map(([name, byPartition]) => `${name}:${[...byPartition.keys()].join(',')}`);
  if (fromFile !== undefined) {
    if (topics.length > 0 || allTopics) {
      throw new UserError('--from-file cannot be combined with --topic or --all-topics');
    }
    if (inFile === undefined) throw new UserError(`the file has no offsets for group ${groupId}`);
    return resolvePartitions(admin, argumentsOf(inFile));
  }
  if (topics.length > 0 === (allTopics === true)) {
    throw new UserError('specify either --topic or --all-topics');
  }
  if (allTopics && committed.size === 0) {
    throw new UserError(`group ${groupId} has no committed offsets: use --topic`);
  }
  return resolvePartitions(admin, allTopics ? argumentsOf(committed) : topics);
}

function print(resets: readonly Reset[], hasSeveralGroups: boolean, options: ResetOptions): void {
  const isDone = options.execute === true;
  if (options.json) printJson(resets.map((reset) => ({ ...reset, done: isDone })));
  else if (options.export) {
    for (const { group, topic, partition, newOffset } of resets) {
      const prefix = hasSeveralGroups ? `"${group}",` : '';
      printData(`${prefix}"${topic}",${partition},${newOffset}`);
    }
  } else {
    printTable(
      ['GROUP', 'TOPIC', 'PARTITION', 'COMMITTED', 'NEW-OFFSET'],
      resets.map((reset) => [
        reset.group,
        reset.topic,
        reset.partition,
        reset.currentOffset,
        reset.newOffset,
      ]),
    );
  }
  if (!isDone) printNote('dry run: nothing was changed. Use --execute to commit the new offsets');
}

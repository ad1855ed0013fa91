/** Computes and prints the new offsets of `kafka-streams-application-reset`. It commits nothing. */
import { inHashOrderBy } from '../../../base/text/java-hash.ts';
import { UserError } from '../../../base/user-error.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import type { ResetTarget } from '../../../client/admin/offset-resets.ts';
import type { Offsets } from '../../../client/admin/offsets.ts';
import type { NewOffset } from '../../../client/commit-offsets.ts';
import { topicPartitionKey } from '../../../client/partition-offsets.ts';
import { readUserText } from '../../../platform/files/user-file.ts';
import { parseOffsetsFile } from '../../groups/group-reset.ts';
import { printLine } from '../../output.ts';
import { parseDatetime, parseDuration } from '../../times.ts';
import type { ToolOptions } from '../tool-options.ts';
import { partitionHashCode } from '../topic-lookup.ts';

type PartitionLog = {
  readonly topic: string;
  readonly partition: number;
  readonly start: number;
  readonly end: number;
  /** The first offset at or after the time of the target, or -1. */
  readonly atTime: number;
};

/** In the order in which Kafka's tool checks them. */
const TARGETS: readonly string[] = [
  'to-offset',
  'to-datetime',
  'by-duration',
  'to-earliest',
  'to-latest',
  'from-file',
  'shift-by',
];

export function parseTarget(options: ToolOptions): ResetTarget {
  for (const name of TARGETS) options.checkExclusive(name, TARGETS);
  const [offset, count] = ['to-offset', 'shift-by'].map((it) => options.findNumber(it));
  const [time, ago, file] = ['to-datetime', 'by-duration', 'from-file'].map((it) =>
    options.find(it),
  );
  if (offset !== undefined) return { kind: 'offset', offset };
  if (count !== undefined) return { kind: 'shift', count };
  if (time !== undefined) return { kind: 'time', timestampMs: parseDatetime(time) };
  if (ago !== undefined)
    return { kind: 'time', timestampMs: Math.max(0, Date.now() - parseDuration(ago)) };
  if (file === undefined) return { kind: options.has('to-latest') ? 'latest' : 'earliest' };
  const byGroup = parseOffsetsFile(readUserText(file), []);
  if (byGroup.size > 1 || !byGroup.has(''))
    throw new UserError(
      'Reset plan CSV file is not following the format `TOPIC,PARTITION,OFFSET`.',
    );
  return { kind: 'each', offsets: byGroup.get('')! };
}

export async function planInputs(
  admin: Admin,
  groupId: string,
  topics: readonly string[],
  target: ResetTarget,
): Promise<NewOffset[]> {
  if (topics.length === 0) return [];
  printLine(`Following input topics offsets will be reset to (for consumer group ${groupId})`);
  const logs = await loadLogs(admin, topics, target);
  if (target.kind === 'each') checkPlan(target.offsets, logs);
  const committed: Offsets =
    target.kind === 'shift' ? await admin.groups.offsetsByTopic(groupId) : new Map();
  const offsets = logs.map((log) => {
    const { topic, partition } = log;
    return { topic, partition, offset: offsetOf(log, target, committed) };
  });
  for (const { topic, partition, offset } of offsets)
    printLine(`Topic: ${topic} Partition: ${partition} Offset: ${offset}`);
  return offsets;
}

/** Returns the end offsets of the intermediate topics. */
export async function planSkips(
  admin: Admin,
  groupId: string,
  topics: readonly string[],
): Promise<NewOffset[]> {
  if (topics.length === 0) return [];
  printLine(
    `Following intermediate topics offsets will be reset to end (for consumer group ${groupId})`,
  );
  const logs = await loadLogs(admin, topics, { kind: 'latest' });
  for (const { topic } of logs) printLine(`Topic: ${topic}`);
  return logs.map(({ topic, partition, end }) => ({ topic, partition, offset: end }));
}

async function loadLogs(
  admin: Admin,
  topics: readonly string[],
  target: ResetTarget,
): Promise<PartitionLog[]> {
  const logs: PartitionLog[] = [];
  for (const topic of topics) {
    const metadata = await admin.topics.withLeaders(topic);
    const partitions = metadata.partitions.map((it) => it.partitionIndex);
    const { start, end } = await admin.offsets.bounds(metadata, partitions);
    const atTime =
      target.kind === 'time'
        ? await admin.offsets.ofTopic(metadata, partitions, target.timestampMs)
        : null;
    for (const partition of partitions) {
      const range = { start: start.get(partition)!, end: end.get(partition)! };
      logs.push({ topic, partition, ...range, atTime: atTime?.get(partition) ?? -1 });
    }
  }
  return inHashOrderBy(logs, partitionHashCode);
}

/** Kafka's tool throws a NullPointerException unless the file has exactly the input partitions. */
function checkPlan(plan: Offsets, logs: readonly PartitionLog[]): void {
  const missing = logs.find(({ topic, partition }) => !plan.get(topic)?.has(partition));
  if (missing !== undefined)
    throw new UserError(`ERROR: the file has no offset for ${topicPartitionKey(missing)}`);
  const inputs = new Set(logs.map(topicPartitionKey));
  const extra = [...plan]
    .flatMap(([topic, it]) => [...it.keys()].map((partition) => ({ topic, partition })))
    .map(topicPartitionKey)
    .find((it) => !inputs.has(it));
  if (extra !== undefined)
    throw new UserError(`ERROR: the file has an offset for ${extra}, which is not an input`);
}

function offsetOf(log: PartitionLog, target: ResetTarget, committed: Offsets): number {
  const { topic, partition, start, end, atTime } = log;
  switch (target.kind) {
    case 'offset':
      return clamped(target.offset, log);
    case 'shift':
      return clamped((committed.get(topic)?.get(partition) ?? end) + target.count, log);
    case 'each':
      return clamped(target.offsets.get(topic)!.get(partition)!, log);
    case 'time':
      if (atTime >= 0) return atTime;
      printLine(
        `Partition ${partition} from topic ${topic} is empty, without a committed record. Falling back to latest known offset.`,
      );
      return end;
    default:
      return target.kind === 'earliest' ? start : end;
  }
}

/** As in Kafka, the message also appears for an offset that equals the bound. */
function clamped(offset: number, { start, end }: PartitionLog): number {
  if (offset > start && offset < end) return offset;
  const [place, bound] =
    offset < end ? ['lower than earliest', start] : ['higher than latest', end];
  printLine(`New offset (${offset}) is ${place} offset. Value will be set to ${bound}`);
  return bound;
}

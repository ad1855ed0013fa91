/** Picks, from the timeline of a failed run, the record that a finding is about and the few steps that concern it. */
import type { AuditFinding } from '../../verdict/findings/report-types.ts';
import type { TimelineStep } from '../../verdict/model/timeline.ts';
import { type Traffic, topicOf } from '../../verdict/model/traffic.ts';

export type StoryRecord = {
  readonly topic: string;
  readonly partition: number;
  /** Null for the record of a failed write. */
  readonly offset: number | null;
  /** Null if the record has no key, and undefined if the timeline does not have it. */
  readonly key: string | null | undefined;
};

export type Story = {
  /** Null if the timeline does not show which record the finding concerns. The steps are then those of its partition. */
  readonly record: StoryRecord | null;
  readonly steps: readonly TimelineStep[];
  /** Whether the group has committed the record, and the timeline shows that no delivery followed. */
  readonly isPassedOver: boolean;
};

type Place = Pick<TimelineStep, 'topic' | 'partition'>;

/** Returns null if the timeline has no step in the finding's partition. */
export function storyOf(finding: AuditFinding, brokers: readonly Traffic[]): Story | null {
  const traffic = brokers.find((it) => it.timeline?.some((step) => isIn(step, finding)));
  if (traffic === undefined) return null;
  const all = traffic.timeline!;
  const record = findRecord(finding, all);
  const { group, kind } = finding;
  if (record === null) {
    const steps = all.filter(
      (it) => it.type === 'omitted' || (isIn(it, finding) && (isWrite(it) || it.actor === group)),
    );
    // A second copy has an offset of its own, so its story needs the whole partition too.
    const copied = kind === 'notIdempotent' ? findCopied(steps) : undefined;
    const original = copied === undefined ? null : recordAt(all, finding, copied);
    return { record: original, steps, isPassedOver: false };
  }
  const outputs = traffic.writers
    .filter(({ inputs }) => inputs.includes(`${record.topic} ${group}`))
    .map(({ name }) => topicOf(name));
  const isOfGroup = groupFilter(record, group);
  const isOfWriter = (step: TimelineStep): boolean => {
    const hasKey = record.key != null && step.keys.includes(record.key);
    if (step.type === 'failed') return isIn(step, finding) || outputs.includes(step.topic);
    if (!isIn(step, record)) return hasKey && outputs.includes(step.topic);
    return hasKey || holds(step, record);
  };
  const steps = all.filter(
    (it) => it.type === 'omitted' || (isWrite(it) ? isOfWriter(it) : isOfGroup(it)),
  );
  const last = steps.findLast((it) => ['delivered', 'committed', 'omitted'].includes(it.type));
  return {
    record,
    steps,
    isPassedOver: last?.type === 'committed' && last.offset > record.offset!,
  };
}

function findRecord(finding: AuditFinding, all: readonly TimelineStep[]): StoryRecord | null {
  const { topic, partition, offsets, group, clientId, kind } = finding;
  const own = all.filter((it) => isIn(it, finding));
  const deliveries = own.filter((it) => it.type === 'delivered' && it.actor === group);
  const at = (offset: number | undefined): StoryRecord | null =>
    offset === undefined ? null : recordAt(all, finding, offset);
  if (kind === 'notIdempotent') return at(findRepeat(deliveries));
  // Only the tests know which result is missing, unless there is just one record.
  if (kind === 'resultMissing') {
    const isSingle = deliveries.every((it) => it.recordCount === 1 && holds(it, deliveries[0]!));
    return isSingle ? at(deliveries[0]?.offset) : null;
  }
  if (offsets.length > 0) return at(offsets[0]!.first);
  const failures = own.filter((it) => it.type === 'failed' && it.actor === clientId);
  const failure = failures.find((it) => !isStoredLater(it, own)) ?? failures[0];
  if (failure === undefined) return null;
  return findInput(all, failure, group) ?? { topic, partition, offset: null, key: failure.keys[0] };
}

/** Returns the offset of the first record that a group has received a second time. */
function findRepeat(deliveries: readonly TimelineStep[]): number | undefined {
  return deliveries.find((it, at) => deliveries.slice(0, at).some((earlier) => holds(earlier, it)))
    ?.offset;
}

/** Returns the offset of the write that a producer has retried, although the broker had stored it. */
function findCopied(steps: readonly TimelineStep[]): number | undefined {
  const at = steps.findIndex(({ type }) => type === 'failed');
  return steps.slice(0, Math.max(0, at)).findLast(({ type }) => type === 'stored')?.offset;
}

function isStoredLater(failure: TimelineStep, steps: readonly TimelineStep[]): boolean {
  const [key] = failure.keys;
  return steps
    .slice(steps.indexOf(failure))
    .some((it) => it.type === 'stored' && key != null && it.keys.includes(key));
}

/** Returns the input of a failed write: the delivered record with its key, or the only one that the group has received. */
function findInput(
  all: readonly TimelineStep[],
  failure: TimelineStep,
  group: string | null,
): StoryRecord | undefined {
  const deliveries = all
    .slice(0, all.indexOf(failure))
    .filter((it) => it.type === 'delivered' && it.actor === group);
  const [key] = failure.keys;
  const namesakes = all.flatMap((it) =>
    it.type === 'stored' && key != null && it.keys.includes(key)
      ? [
          {
            topic: it.topic,
            partition: it.partition,
            offset: it.offset + it.keys.indexOf(key),
            key,
          },
        ]
      : [],
  );
  const [first] = deliveries;
  return (
    namesakes.findLast((record) => deliveries.some((it) => holds(it, record))) ??
    (deliveries.length === 1 && first!.recordCount === 1
      ? recordAt(all, first!, first!.offset)
      : undefined)
  );
}

function recordAt(
  all: readonly TimelineStep[],
  { topic, partition }: Place,
  offset: number,
): StoryRecord {
  const write = all.find((it) => it.type === 'stored' && holds(it, { topic, partition, offset }));
  return { topic, partition, offset, key: write?.keys[offset - write.offset] };
}

/** Returns a filter for steps in their order. It keeps the record's deliveries, and each commit that changes its fate. */
function groupFilter(record: StoryRecord, group: string | null): (step: TimelineStep) => boolean {
  let hasStarted = false;
  let lastSide: number | null = null;
  return (step) => {
    if (step.actor !== group || record.offset === null || !isIn(step, record)) return false;
    if (step.type === 'assigned') return hasStarted;
    hasStarted = true;
    if (step.type === 'commitRefused') return step.offset > record.offset;
    if (step.type === 'delivered') {
      if (holds(step, record)) lastSide = null;
      return holds(step, record);
    }
    const side = Math.sign(step.offset - record.offset);
    const isNews = side !== (lastSide ?? -1);
    lastSide = side;
    return isNews;
  };
}

function isWrite({ type }: TimelineStep): boolean {
  return type === 'stored' || type === 'failed';
}

function isIn(step: Place, { topic, partition }: Place): boolean {
  return step.topic === topic && step.partition === partition;
}

function holds(step: TimelineStep, record: Omit<StoryRecord, 'key'>): boolean {
  const index = (record.offset ?? -Infinity) - step.offset;
  return isIn(step, record) && index >= 0 && index < step.recordCount;
}

/** The lag of groups since the page was opened, sampled whenever a table reloads. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import type { GroupProgress, GroupView, TopicProgress } from '../../api-types.ts';

export type Sample = { readonly atMs: number; readonly value: number };

/**
 * The maximum number of lag samples per group or partition. When it is exceeded, every second sample is dropped, so
 * that hours of history fit.
 */
const SAMPLES_MAX = 300;
/** The maximum number of groups and partitions whose lag history is kept. */
const KEYS_MAX = 1000;
const GAP_MS = 60_000;

export class LagHistory {
  private readonly samplesByKey: RecentItems<Sample[]> = new RecentItems(KEYS_MAX);

  /** Records a lag sample for `key`. If `lag` is null (unknown), no sample is added. */
  note(key: string, lag: number | null, atMs: number): void {
    const samples = this.samplesByKey.find(key) ?? [];
    if (lag !== null) samples.push({ atMs, value: lag });
    const kept = samples.length <= SAMPLES_MAX ? samples : samples.filter((_, i) => i % 2 === 0);
    this.samplesByKey.put(key, kept);
  }

  /** Returns the samples, oldest first. */
  of(key: string): readonly Sample[] {
    return this.samplesByKey.find(key) ?? [];
  }
}

export const lagHistory: LagHistory = new LagHistory();

export function partitionKey(group: string, topic: string, partition: number): string {
  return JSON.stringify([group, topic, partition]);
}

export type GroupLag = {
  /** The committed lag, summed over the partitions for which it is known. */
  readonly known: number;
  /** The number of partitions whose lag is unknown, because they have no committed offset or no end offset. */
  readonly unknownCount: number;
};

export function lagOfPartitions(progress: readonly GroupProgress[]): GroupLag {
  // A partition that has never had a record has no lag, even without a committed offset.
  const unknown = progress.filter(({ lag, endOffset }) => lag === null && endOffset !== 0);
  return {
    known: progress.reduce((sum, it) => sum + (it.lag ?? 0), 0),
    unknownCount: unknown.length,
  };
}

/** Returns the group's committed lag, or null if it is unknown for any partition. */
export function lagOfGroup({ progress }: Pick<GroupView, 'progress'>): number | null {
  const { known, unknownCount } = lagOfPartitions(progress);
  return unknownCount > 0 || progress.length === 0 ? null : known;
}

/** Returns a group's committed lag, or null if it has committed nothing or its lag in any topic is unknown. */
export function lagOfTopics(topics: readonly TopicProgress[]): number | null {
  const committed = topics.filter(({ isUncommitted }) => isUncommitted !== true);
  if (committed.length === 0 || committed.some(({ lag }) => lag === null)) return null;
  return committed.reduce((sum, { lag }) => sum + lag!, 0);
}

export function noteGroup(group: GroupView): void {
  const nowMs = Date.now();
  lagHistory.note(group.groupId, lagOfGroup(group), nowMs);
  for (const { topic, partition, lag } of group.progress) {
    lagHistory.note(partitionKey(group.groupId, topic, partition), lag, nowMs);
  }
}

/** Splits samples where none was taken for over a minute, so that a chart draws no line across an outage. */
export function splitAtGaps(samples: readonly Sample[]): Sample[][] {
  // A history that has been thinned out has longer steps throughout.
  const meanMs = ((samples.at(-1)?.atMs ?? 0) - (samples[0]?.atMs ?? 0)) / samples.length;
  const runs: Sample[][] = [];
  for (const [i, sample] of samples.entries()) {
    if (i === 0 || sample.atMs - samples[i - 1]!.atMs > Math.max(GAP_MS, 5 * meanMs)) runs.push([]);
    runs.at(-1)!.push(sample);
  }
  return runs;
}

/** Returns the top of a y axis: a round number of at least `highest` whose half is an integer. */
export function axisTop(highest: number): number {
  const unit = 10 ** Math.floor(Math.log10(Math.max(1, highest)));
  const tops = [1, 2, 3, 4, 6, 8, 10].map((it) => it * unit);
  return tops.find((it) => it >= highest && it % 2 === 0)!;
}

/** Returns the `d` attribute of an SVG path. The x axis spans the samples, and the y axis runs from zero to `top`. */
export function lineOf(
  samples: readonly Sample[],
  width: number,
  height: number,
  top: number = Math.max(1, ...samples.map(({ value }) => value)),
): string {
  const [first, last] = [samples[0], samples.at(-1)];
  if (first === undefined || last === undefined) return '';
  const spanMs = Math.max(1, last.atMs - first.atMs);
  const places = samples.map(({ atMs, value }) => {
    const x = ((atMs - first.atMs) / spanMs) * width;
    return `${Math.round(x)} ${Math.round(height - (value / top) * height)}`;
  });
  return `M${places.join('L')}`;
}

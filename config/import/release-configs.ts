/** Selects the config definitions with which an older release accepts more than the latest one. */
import { brokerConfigByTopicConfig } from '../../src/broker/core/config/topic-config.ts';
import type { ConfigFact } from './facts.ts';
import { leadingComment } from './schemas.ts';

type Cells = [set: string, name: string, type: string, value: string, valid: string];

/** The configs whose default is an upper limit for records. Before 3.6, `difference` took the place of both. */
const TIMESTAMP_LIMIT = /(?<=message\.timestamp\.)(after|before)(?=\.max\.ms$)/;

/** Returns `release-configs.table` with the rows of `version`. `output` is what `Release.java` printed for it. */
export function withReleaseConfigs(
  table: string,
  version: string,
  output: string,
  latest: readonly ConfigFact[],
): string {
  const release = version.replace(/\.\d+$/, '');
  const releasesByRow = new Map<string, string[]>();
  for (const [, releases, row] of table.matchAll(/^([\d. ]+) \| (.*)/gm)) {
    releasesByRow.set(
      row!,
      releases!.split(' ').filter((it) => it !== release),
    );
  }
  const older = output.match(/^(topic|broker) \|.*/gm)!.map((line) => line.split(' | ') as Cells);
  for (const cells of [...removedConfigs(older, latest), ...widerConfigs(older, latest)]) {
    const row = cells.join(' | ').trimEnd();
    releasesByRow.set(row, [...(releasesByRow.get(row) ?? []), release].sort());
  }
  const lines = [...releasesByRow]
    .sort()
    .filter(([, releases]) => releases.length > 0)
    .map(([row, releases]) => `${releases.join(' ')} | ${row}\n`);
  return leadingComment(table) + lines.join('');
}

function removedConfigs(older: readonly Cells[], latest: readonly ConfigFact[]): Cells[] {
  return (
    older
      .filter(([set]) => set === 'topic')
      .filter(([set, name]) => !latest.some((it) => it.set === set && it.name === name))
      // Only ranges are kept: `message.format.version` accepts values, such as 3.0, that its description does not list.
      .map(([set, name, type, value, valid]) => [
        set,
        name,
        type,
        value,
        Number.isNaN(lowerBound(valid)) ? '' : valid,
      ])
  );
}

function widerConfigs(older: readonly Cells[], latest: readonly ConfigFact[]): Cells[] {
  const topicDefaults = new Set(brokerConfigByTopicConfig.values());
  return latest.flatMap(({ set, name, type, default: value, valid }): Cells[] => {
    const find = (wanted: string): Cells | undefined =>
      older.find((it) => it[0] === set && it[1] === wanted);
    const old = find(name) ?? find(name.replace(TIMESTAMP_LIMIT, 'difference'));
    if (old === undefined || valid === null || (set === 'broker' && !topicDefaults.has(name)))
      return [];
    const isHigher = TIMESTAMP_LIMIT.test(name) && Number(old[3]) > Number(value);
    const isWider = lowerBound(old[4]) < lowerBound(valid);
    if (!isHigher && !isWider) return [];
    return [[set, name, type, isHigher ? old[3] : `${value}`, isWider ? old[4] : valid]];
  });
}

/** Returns the minimum of a range such as `[14,...]`, or NaN for other text. */
function lowerBound(valid: string): number {
  return Number(/^\[(-?\d+),\.\.\.\]$/.exec(valid)?.[1]);
}

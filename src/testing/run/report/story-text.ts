/** Puts the story of a record into words. */
import {
  escapeControlCharacters,
  formatCount,
  formatName,
  formatPartition,
} from '../../../broker/core/why/formatting.ts';
import { offsetsText } from '../../verdict/findings/finding-kinds.ts';
import type { TimelineStep } from '../../verdict/model/timeline.ts';
import type { Story, StoryRecord } from './record-story.ts';

/** A longer timeline loses its middle. */
const LINES_MAX = 12;
const OMISSION = '…';

export function recordText({ topic, partition, offset, key }: StoryRecord): string {
  return [
    ...(key === undefined ? [] : [keyText(key)]),
    `topic ${topic}`,
    `partition ${partition}`,
    offset === null ? 'no acknowledged offset' : `offset ${offset}`,
  ].join(', ');
}

export function timelineLines({ record, steps, isPassedOver }: Story): string[] {
  const deliveries = steps.filter(({ type }) => type === 'delivered');
  const isRepeat = (step: TimelineStep): boolean =>
    deliveries
      .slice(0, Math.max(0, deliveries.indexOf(step)))
      .some((it) => step.offset >= it.offset && step.offset < it.offset + it.recordCount);
  const lines = countRepeats(steps.map((it) => stepText(it, isRepeat(it))));
  if (record !== null && isPassedOver && deliveries.length < 2) {
    const again = deliveries.length === 0 ? '' : ' again';
    lines.push(`offset ${record.offset} was never delivered${again}`);
  }
  return lines.length <= LINES_MAX
    ? lines
    : [...lines.slice(0, LINES_MAX / 2), OMISSION, ...lines.slice(1 - LINES_MAX / 2)];
}

function stepText(step: TimelineStep, isRepeat: boolean): string {
  const { type, actor, offset, recordCount, keys, error } = step;
  const place = formatPartition(step.topic, step.partition);
  const group = `group ${formatName(actor)}`;
  const client = actor === '' ? 'a client' : `client ${formatName(actor)}`;
  const offsets = offsetsText([[offset, offset + recordCount]]);
  const key = recordCount === 1 && keys[0] != null ? ` (${keyText(keys[0])})` : '';
  const write = `${formatCount(recordCount, 'record')}${key} to ${place}`;
  const response =
    error === null ? 'and got no acknowledgement' : `which the broker refused with ${error}`;
  const texts: Readonly<Record<TimelineStep['type'], string>> = {
    stored: `${client} wrote ${offsets} of ${place}${key}`,
    failed: `${client} sent ${write}, ${response}`,
    assigned: `${group} assigned ${place} to a member in a rebalance`,
    delivered: `${group} received ${offsets} of ${place}${isRepeat ? ' again' : ''}`,
    committed: `${group} committed offset ${offset} of ${place}`,
    commitRefused: `${group} failed to commit offset ${offset} of ${place}`,
    omitted: OMISSION,
  };
  return texts[type];
}

function keyText(key: string | null): string {
  return key === null ? 'no key' : `key ${escapeControlCharacters(JSON.stringify(key))}`;
}

/** Joins equal lines that follow each other. */
function countRepeats(lines: readonly string[]): string[] {
  const runs: { line: string; count: number }[] = [];
  for (const line of lines) {
    if (runs.at(-1)?.line === line) runs.at(-1)!.count++;
    else runs.push({ line, count: 1 });
  }
  return runs.map(({ line, count }) => (count === 1 ? line : `${line} (${count} times)`));
}

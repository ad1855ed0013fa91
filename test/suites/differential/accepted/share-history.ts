/** The questions that several entries ask about the history of a share group. */
import type { Message } from '../../../support/tcp-client.ts';
import { valuesAt } from '../step.ts';
import { type Exchange, requested, type Scene } from './entry.ts';

export const FETCHED_PATHS: readonly string[] = [
  'responses',
  'responses.partitions',
  'responses.partitions.acquiredRecords',
  'responses.partitions.records',
];
export const CRASH = 'UNKNOWN_SERVER_ERROR';
/** No generated partition has this many records. */
const OFFSET_MAX = 200;

export function groupOf(scene: Scene): unknown {
  const { parents, kafka } = scene.difference;
  return valuesAt(parents[1]?.kafka ?? kafka, 'groupId')[0] ?? requested(scene, 'groupId')[0];
}

export function structsAt(message: Message, path: string): Message[] {
  return valuesAt(message, path) as Message[];
}

export function hasDeletedGroup({ step, kafka }: Exchange, groupId: unknown): boolean {
  const results = step.api === 'DeleteGroups' ? structsAt(kafka, 'results') : [];
  return results.some((it) => it['groupId'] === groupId && it['errorCode'] === 'NONE');
}

export function hasAltered({ step, kafka }: Exchange, groupId: unknown): boolean {
  if (step.api !== 'AlterShareGroupOffsets' || step.request['groupId'] !== groupId) return false;
  return valuesAt(kafka, 'responses.partitions.errorCode').includes('NONE');
}

export function isOffset(value: unknown): boolean {
  return typeof value === 'number' && value >= 0 && value < OFFSET_MAX;
}

export function firstAcquired(response: Message): number {
  return Math.min(
    ...valuesAt(response, 'responses.partitions.acquiredRecords.firstOffset').map(Number),
  );
}

/** Returns each acquired offset with its delivery count. */
export function acquiredOffsets(response: Message): string[] {
  return structsAt(response, 'responses.partitions.acquiredRecords').flatMap((range) => {
    const first = Number(range['firstOffset']);
    const length = Number(range['lastOffset']) - first + 1;
    return Array.from({ length }, (_, i) => `${first + i} x${range['deliveryCount']}`);
  });
}

export function areStructs({ difference: { kafka, odradek } }: Scene): boolean {
  return [kafka, odradek].every((it) => it === undefined || typeof it === 'object');
}

/** Confluent's subject name strategies, which determine the subject of a key's or value's schema. */
import type { RecordPart } from './schema-id.ts';

export type SubjectStrategy =
  | 'TopicNameStrategy'
  | 'RecordNameStrategy'
  | 'TopicRecordNameStrategy';

/** Returns the subject under TopicNameStrategy, which is the default. */
export function topicSubject(topic: string, part: RecordPart): string {
  return `${topic}-${part}`;
}

/** Returns the subject, or null if the strategy needs a record name and the schema has none. */
export function subjectByStrategy(
  strategy: SubjectStrategy,
  topic: string,
  part: RecordPart,
  recordName: string | null,
): string | null {
  if (strategy === 'TopicNameStrategy') return topicSubject(topic, part);
  if (recordName === null) return null;
  return strategy === 'RecordNameStrategy' ? recordName : `${topic}-${recordName}`;
}

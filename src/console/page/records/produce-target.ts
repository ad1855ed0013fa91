/** The topic that the produce form writes to: its partitions, and the subjects that serialize its records. */
import { useRef } from 'preact/hooks';
import type { DisplayBytes, SubjectList, SubjectSummary, TopicView } from '../../api-types.ts';
import { get, pathOf } from '../api-client.ts';
import { usePolling } from '../use-polling.ts';

export type Target = {
  readonly topic: string;
  /** The number of partitions, or 0 if the topic cannot be described. */
  readonly partitions: number;
  /** The subjects `<topic>-key` and `<topic>-value`, as far as they exist. */
  readonly subjects: readonly SubjectSummary[];
  /** Why the topic or its subjects could not be loaded, or null. */
  readonly problem: string | null;
};

type Source = Pick<Target, 'topic' | 'partitions'>;

export type SchemaOffer = {
  /** The subject whose schema can be used, or null if there is none. */
  readonly subject: string | null;
  /** The Protobuf message type of the edited record. Default: the first in the schema. */
  readonly message: string | undefined;
  readonly isDefault: boolean;
};

const RELOAD_MS = 5000;

/** Returns null until `topic` is loaded, so that a record is never serialized for the topic that was chosen before. */
export function useTarget(topic: string, source: Source): Target | null {
  const { answer } = usePolling(topic, () => loadTarget(topic, source), RELOAD_MS);
  const complete = useRef<Target | null>(null);
  if (answer?.problem === null) complete.current = answer;
  // A failed reload must not take the schemas away, or the form would produce plain text.
  return [complete.current, answer].find((it) => it?.topic === topic) ?? null;
}

async function loadTarget(topic: string, source: Source): Promise<Target> {
  let partitions = topic === source.topic ? source.partitions : 0;
  if (topic === '') return { topic, partitions, subjects: [], problem: null };
  try {
    partitions ||= (await get<TopicView>(pathOf('topic', topic))).partitions.length;
    const subjects = await Promise.all(
      [`${topic}-key`, `${topic}-value`].map(async (search) => {
        const found = await get<SubjectList>('/console/api/schemas', { search });
        return found.subjects.filter((it) => it.subject === search);
      }),
    );
    return { topic, partitions, subjects: subjects.flat(), problem: null };
  } catch (error) {
    const what = partitions === 0 ? '' : `The schemas of ${topic} are unknown: `;
    return { topic, partitions, subjects: [], problem: what + (error as Error).message };
  }
}

/**
 * Chooses the subject that serializes a key or value. In its own topic, a record keeps its subject, or stays without
 * one. In another topic, that topic's subject comes first, because its consumers expect that schema.
 *
 * @param edited The key or value of the record being edited. Undefined for a new record.
 */
export function offerSchema(
  target: Target | null,
  sourceTopic: string,
  part: 'key' | 'value',
  edited: DisplayBytes | null | undefined,
): SchemaOffer {
  const decoded = edited?.decoded;
  const own = decoded?.text == null ? null : decoded.subject;
  const ofTopic = target?.subjects.find((it) => it.subject === `${target.topic}-${part}`);
  const isMoved = target?.topic !== sourceTopic;
  // A subject such as `:.eu:orders-value` is the topic's subject too, in another context.
  const keepsOwn = own !== null && (!isMoved || own.endsWith(`:${ofTopic?.subject}`));
  if (ofTopic === undefined || keepsOwn)
    return { subject: own, message: decoded?.message, isDefault: true };
  return {
    subject: ofTopic.subject,
    message: ofTopic.type === 'PROTOBUF' ? decoded?.message : undefined,
    isDefault: isMoved || edited === undefined,
  };
}

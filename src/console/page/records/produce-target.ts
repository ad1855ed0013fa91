/** The topic that the produce form writes to: its partitions, and the subjects that serialize its records. */
import type { DisplayBytes, SubjectList, TopicView } from '../../api-types.ts';
import { get, pathOf } from '../api-client.ts';
import { type LoadState, useLoaded } from '../use-polling.ts';

export type Destination = {
  readonly topic: string;
  readonly view: LoadState<TopicView>;
  /** The subjects `<topic>-key` and `<topic>-value`, as far as they exist. */
  readonly subjects: LoadState<readonly string[]>;
};

export type SchemaOffer = {
  /** The subject whose schema can be used, or null if there is none. */
  readonly subject: string | null;
  readonly isDefault: boolean;
};

export function useDestination(topic: string, source: TopicView): Destination {
  const view = useLoaded(topic === '' ? null : topic, async () =>
    topic === source.name ? source : get<TopicView>(pathOf('topic', topic)),
  );
  const subjects = useLoaded(view.answer === null ? null : topic, () => loadSubjects(topic));
  return { topic, view, subjects };
}

async function loadSubjects(topic: string): Promise<string[]> {
  const names: string[] = [];
  for (const part of ['key', 'value']) {
    const search = `${topic}-${part}`;
    // The first request renews the server's cache for both.
    const query = { search, fresh: `${part === 'key'}` };
    const { subjects } = await get<SubjectList>('/console/api/schemas', query);
    if (subjects.some((it) => it.subject === search)) names.push(search);
  }
  return names;
}

/**
 * Chooses the subject that serializes a key or value. In its own topic, a record keeps its subject, or stays without
 * one. In another topic, that topic's subject comes first, because its consumers expect that schema.
 *
 * @param edited The key or value of the record being edited. Undefined for a new record.
 */
export function offerSchema(
  { topic, subjects }: Destination,
  sourceTopic: string,
  part: 'key' | 'value',
  edited: DisplayBytes | null | undefined,
): SchemaOffer {
  const decoded = edited?.decoded;
  const own = decoded?.text == null ? null : decoded.subject;
  const ofTopic = subjects.answer?.find((it) => it === `${topic}-${part}`);
  const isMoved = topic !== sourceTopic;
  // A subject such as `:.eu:orders-value` is the topic's subject too, in another context.
  const keepsOwn = own !== null && (!isMoved || own.endsWith(`:${ofTopic}`));
  if (ofTopic === undefined || keepsOwn) return { subject: own, isDefault: true };
  return { subject: ofTopic, isDefault: isMoved || edited === undefined };
}

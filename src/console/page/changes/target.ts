/** What a change applies to, as the user saw it. The change is made only if the cluster still has the same. */
import type { TopicView } from '../../api-types.ts';
import { get, MissingError, pathOf } from '../api-client.ts';

export type Target<View = unknown> = {
  /** Names the target in a sentence: `the topic orders`. */
  readonly name: string;
  readonly seen: View;
  /** Reads the view again, bypassing any cache. */
  read(): Promise<View>;
  /** Returns the part of a view that must not have changed, as JSON data, or undefined if the view lacks the target. */
  identity(view: View): unknown;
};

/** Throws if the target has gone or changed, or cannot be read. */
export async function checkTarget<View>(target: Target<View>): Promise<void> {
  const { name, seen, read, identity } = target;
  const now = await read().then(identity, (error: Error) => {
    if (!(error instanceof MissingError)) throw error;
  });
  if (now === undefined) throw new Error(`${name} no longer exists, so this attempt did nothing`);
  if (JSON.stringify(now) === JSON.stringify(identity(seen))) return;
  throw new Error(`${name} has changed in the meantime, so this attempt did nothing`);
}

/** A topic that is deleted and created again has another id. `detail` selects what else must not have changed. */
export function topicTarget(
  topic: TopicView,
  detail: (view: TopicView) => unknown = () => null,
): Target<TopicView> {
  return {
    name: `the topic ${topic.name}`,
    seen: topic,
    read: () => get(pathOf('topic', topic.name)),
    identity: (view) => [view.topicId, detail(view)],
  };
}

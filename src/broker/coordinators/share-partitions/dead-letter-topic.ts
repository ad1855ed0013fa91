/**
 * Decides whether a share group may write to the topic that its config names as the dead-letter queue
 * (ShareGroupDLQStateManager.validateDlqTopic). The broker writes with its own authority, so the topic's name and config
 * must both allow it.
 */
import { ConfigResourceType } from '../../../protocol/config/resource-type.ts';
import type { CreateTopicsRequestCreatableTopic } from '../../../protocol/generated/create-topics.ts';
import { configsOf } from '../../core/metadata/image.ts';
import { topicNameError } from '../../core/topic-names.ts';
import type { NodeView } from '../../node/node-view.ts';

const ENABLE = 'errors.deadletterqueue.group.enable';
const PREFIX = 'errors.deadletterqueue.topic.name.prefix';
const AUTO_CREATE = 'errors.deadletterqueue.auto.create.topics.enable';

/** Returns why the topic cannot be used, or null if it can be used or created. */
export function findTopicProblem({ image, config }: NodeView, name: string): string | null {
  const nameError = topicNameError(name);
  if (nameError !== null) return nameError;
  if (name.startsWith('__')) return 'its name starts with __';
  const prefix = config.text(PREFIX) ?? '';
  if (!name.startsWith(prefix)) return `its name does not start with ${prefix} (${PREFIX})`;
  if (!image.topicsByName.has(name)) {
    return config.boolean(AUTO_CREATE) ? null : `it does not exist, and ${AUTO_CREATE} is false`;
  }
  const text = configsOf(image, ConfigResourceType.TOPIC, name).get(ENABLE);
  return text?.trim().toLowerCase() === 'true' ? null : `its config ${ENABLE} is not true`;
}

/** Returns the CreateTopics entry for a missing topic. The controller chooses its partition and replica counts. */
export function creatableTopic(name: string): CreateTopicsRequestCreatableTopic {
  const configs = [{ name: ENABLE, value: 'true' }];
  return { name, numPartitions: -1, replicationFactor: -1, assignments: [], configs };
}

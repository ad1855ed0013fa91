/** A share group's settings: its group configs, with the broker configs as defaults (ShareGroupConfigProvider). */
import { parseDurationMs } from '../../../base/text/java-duration.ts';
import { javaTrim } from '../../../base/text/java-trim.ts';
import { ConfigResourceType } from '../../../protocol/config/resource-type.ts';
import { exceededBound } from '../../core/config/config-validation.ts';
import { configsOf, hasDeadLetterQueues } from '../../core/metadata/image.ts';
import type { SharePartitionConfig } from '../../core/share-partition/share-partition.ts';
import type { NodeView } from '../../node/node-view.ts';

export type ShareGroupSettings = SharePartitionConfig & {
  readonly isReadCommitted: boolean;
  /**
   * `share.auto.offset.reset`: where a group without state starts. `ageMs` selects the first record that is no older
   * than that.
   */
  readonly begins: 'earliest' | 'latest' | { readonly ageMs: number };
  /** `errors.deadletterqueue.topic.name`. It applies only if `hasDeadLetterQueue` is set. */
  readonly deadLetterTopic: string;
  /** `errors.deadletterqueue.copy.record.enable`: whether a dead letter has the key and value of its record. */
  readonly copiesRecords: boolean;
};

export function shareGroupSettings(
  { image, config }: NodeView,
  groupId: string,
): ShareGroupSettings {
  const own = configsOf(image, ConfigResourceType.GROUP, groupId);
  const int = (name: string, brokerName: string): number => {
    const text = own.get(name);
    if (text === undefined) return config.int(brokerName);
    // The value is clamped, as the controller that accepted it may have had different bounds (GroupConfig.evaluate).
    return exceededBound(name, Number(text), config)?.value ?? Number(text);
  };
  // A value is stored as it was given, but validated without the spaces around it.
  const trimmed = (name: string): string => javaTrim(own.get(name) ?? '');
  const word = (name: string): string => trimmed(name).toLowerCase();
  const reset = word('share.auto.offset.reset');
  const [, duration] = /^by_duration:(.*)$/.exec(reset) ?? [];
  const deadLetterTopic = trimmed('errors.deadletterqueue.topic.name');
  return {
    inFlightMax: int('share.partition.max.record.locks', 'group.share.partition.max.record.locks'),
    deliveryCountMax: int('share.delivery.count.limit', 'group.share.delivery.count.limit'),
    lockMs: int('share.record.lock.duration.ms', 'group.share.record.lock.duration.ms'),
    isRenewEnabled: word('share.renew.acknowledge.enable') !== 'false',
    isReadCommitted: word('share.isolation.level') === 'read_committed',
    hasDeadLetterQueue: deadLetterTopic !== '' && hasDeadLetterQueues(image),
    deadLetterTopic,
    copiesRecords: word('errors.deadletterqueue.copy.record.enable') === 'true',
    begins:
      duration !== undefined
        ? { ageMs: parseDurationMs(duration) }
        : reset === 'earliest'
          ? 'earliest'
          : 'latest',
  };
}

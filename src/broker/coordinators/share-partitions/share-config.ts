/** A share group's settings: its group configs, with the broker configs as defaults (ShareGroupConfigProvider). */
import { parseDurationMs } from '../../../base/text/java-duration.ts';
import { ConfigResourceType } from '../../../protocol/config/resource-type.ts';
import { exceededBound } from '../../core/config/config-validation.ts';
import { configsOf } from '../../core/metadata/image.ts';
import type { SharePartitionConfig } from '../../core/share-partition/share-partition.ts';
import type { NodeView } from '../../node/node-view.ts';

export type ShareGroupSettings = SharePartitionConfig & {
  readonly isReadCommitted: boolean;
  /**
   * `share.auto.offset.reset`: where a group without state starts. `ageMs` selects the first record that is no older
   * than that.
   */
  readonly begins: 'earliest' | 'latest' | { readonly ageMs: number };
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
  const reset = (own.get('share.auto.offset.reset') ?? 'latest').toLowerCase();
  const [, duration] = /^by_duration:(.*)$/.exec(reset) ?? [];
  return {
    inFlightMax: int('share.partition.max.record.locks', 'group.share.partition.max.record.locks'),
    deliveryCountMax: int('share.delivery.count.limit', 'group.share.delivery.count.limit'),
    lockMs: int('share.record.lock.duration.ms', 'group.share.record.lock.duration.ms'),
    isRenewEnabled: own.get('share.renew.acknowledge.enable')?.toLowerCase() !== 'false',
    isReadCommitted: own.get('share.isolation.level')?.toLowerCase() === 'read_committed',
    begins:
      duration !== undefined
        ? { ageMs: parseDurationMs(duration) }
        : reset === 'earliest'
          ? 'earliest'
          : 'latest',
  };
}

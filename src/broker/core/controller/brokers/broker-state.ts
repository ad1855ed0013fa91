/**
 * Queries about a broker in the metadata image: whether it may lead or host replicas, and whether its epoch is current.
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type { MetadataImageView, PartitionImage } from '../../metadata/image.ts';
import type { MetadataRecordOf } from '../../metadata/metadata-record.ts';
import { type ApiError, apiError } from '../api-error.ts';
import type { UsableBroker } from '../topics/replica-placement.ts';
import { hasUsableDirectory, isOnlineDirectory } from './directories.ts';

/** Returns whether the broker may be in an ISR: it is registered, unfenced and not in controlled shutdown. */
export function isActive(image: MetadataImageView, brokerId: number): boolean {
  const broker = image.brokers.get(brokerId);
  return broker !== undefined && !broker.fenced && !broker.inControlledShutdown;
}

/** Returns whether the broker is active, and its replica of the partition is in an online log directory. */
export function canLead(
  image: MetadataImageView,
  partition: PartitionImage,
  brokerId: number,
): boolean {
  return isActive(image, brokerId) && isOnlineDirectory(image, partition, brokerId);
}

export function isInSyncOrEligible({ isr, elr }: PartitionImage, brokerId: number): boolean {
  return isr.includes(brokerId) || elr.includes(brokerId);
}

/**
 * Returns the brokers that can host new replicas, including fenced ones. It omits unfenced brokers that are in
 * controlled shutdown, and brokers whose log directories are all cordoned.
 */
export function usableBrokers(image: MetadataImageView): UsableBroker[] {
  const usable: UsableBroker[] = [];
  for (const broker of image.brokers.values()) {
    const isLeaving = broker.inControlledShutdown && !broker.fenced;
    if (!isLeaving && hasUsableDirectory(broker)) usable.push(broker);
  }
  return usable;
}

/**
 * Returns STALE_BROKER_EPOCH if the broker is not registered or has registered with a different epoch, otherwise null
 * (ClusterControlManager).
 */
export function brokerEpochError(
  image: MetadataImageView,
  brokerId: number,
  brokerEpoch: number,
): ApiError | null {
  const broker = image.brokers.get(brokerId);
  if (broker === undefined) {
    const message = `No broker registration found for broker id ${brokerId}`;
    return apiError(ErrorCode.STALE_BROKER_EPOCH, message);
  }
  if (broker.brokerEpoch === brokerEpoch) return null;
  const expected = `Expected broker epoch ${broker.brokerEpoch}`;
  const message = `${expected}, but got broker epoch ${brokerEpoch}`;
  return apiError(ErrorCode.STALE_BROKER_EPOCH, message);
}

/**
 * Values of the `fenced` and `inControlledShutdown` fields of a BrokerRegistrationChangeRecord
 * (BrokerRegistrationFencingChange, BrokerRegistrationInControlledShutdownChange).
 */
export const UNFENCE = -1;
export const FENCE = 1;
export const IN_CONTROLLED_SHUTDOWN = 1;

type RegistrationChange = MetadataRecordOf<'BrokerRegistrationChangeRecord'>;

export function registrationChange(
  brokerId: number,
  brokerEpoch: number,
  change: Partial<Omit<RegistrationChange, 'kind' | 'brokerId' | 'brokerEpoch'>>,
): RegistrationChange {
  return {
    kind: 'BrokerRegistrationChangeRecord',
    brokerId,
    brokerEpoch,
    fenced: 0,
    inControlledShutdown: 0,
    logDirs: [],
    cordonedLogDirs: null,
    ...change,
  };
}

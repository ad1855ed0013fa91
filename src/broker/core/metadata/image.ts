/**
 * The cluster's hard state as plain data: everything that can be rebuilt from the metadata log
 * (org.apache.kafka.image.MetadataImage). Only `replay` writes it; all other code holds the read-only
 * `MetadataImageView`.
 *
 * Invariants:
 * - A `PartitionImage` is immutable; `replay` replaces it with a new one. So readers may keep one, and two images may
 *   share it.
 * - `topicsById` and `topicsByName` hold the same `TopicImage` objects.
 * - `partitions` has no holes: partition indexes start at 0 and only grow.
 */

import { type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import type { ScramCredentialImage } from '../../../protocol/sasl/scram-mechanism.ts';
import {
  METADATA_VERSION_FEATURE,
  MetadataVersion,
  SHARE_VERSION_FEATURE,
  type SupportedFeature,
} from './features.ts';
import type { MetadataRecord } from './metadata-record.ts';

/** DirectoryId.MIGRATING: the replica is in some online log directory, as one from before directory ids (KIP-858). */
export const DIRECTORY_MIGRATING: Uuid = ZERO_UUID;
/** DirectoryId.UNASSIGNED: the replica has not been placed in a log directory yet. */
export const DIRECTORY_UNASSIGNED: Uuid = 'AAAAAAAAAAAAAAAAAAAAAQ';
/** DirectoryId.LOST: the replica's directory failed. */
export const DIRECTORY_LOST: Uuid = 'AAAAAAAAAAAAAAAAAAAAAg';

export const NO_LEADER = -1;

export const LeaderRecoveryState = { RECOVERED: 0, RECOVERING: 1 } as const;

export type EndPoint = {
  readonly name: string;
  readonly host: string;
  readonly port: number;
  /** SecurityProtocol's id: PLAINTEXT 0, SSL 1, SASL_PLAINTEXT 2, SASL_SSL 3. */
  readonly securityProtocol: number;
};

/** A broker's registration. It is immutable, like a `PartitionImage`. */
export type BrokerImage = {
  readonly brokerId: number;
  readonly brokerEpoch: number;
  readonly incarnationId: Uuid;
  readonly endPoints: readonly EndPoint[];
  readonly features: readonly SupportedFeature[];
  readonly rack: string | null;
  readonly fenced: boolean;
  readonly inControlledShutdown: boolean;
  readonly logDirs: readonly Uuid[];
  /** The cordoned log directories; null if the broker never reported any because it predates KIP-1066. */
  readonly cordonedLogDirs: readonly Uuid[] | null;
};

export type ControllerImage = {
  readonly controllerId: number;
  readonly incarnationId: Uuid;
  readonly zkMigrationReady: boolean;
  readonly endPoints: readonly EndPoint[];
  readonly features: readonly SupportedFeature[];
};

export type PartitionImage = {
  readonly replicas: readonly number[];
  /** The directory id of each replica, in the order of `replicas`. */
  readonly directories: readonly Uuid[];
  readonly isr: readonly number[];
  readonly removingReplicas: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly elr: readonly number[];
  readonly lastKnownElr: readonly number[];
  /** The leader's broker id, or `NO_LEADER`. */
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly leaderRecoveryState: number;
};

export type TopicImage = {
  readonly name: string;
  readonly topicId: Uuid;
  readonly partitions: PartitionImage[];
};

export type ConfigResourceImage = {
  readonly resourceType: number;
  /** The resource name; empty for the default of all resources of the type. */
  readonly resourceName: string;
  readonly values: Map<string, string>;
};

export type ProducerIdsImage = {
  /** The first producer id of the next block to allocate; 0 until the first block is allocated. */
  nextProducerId: number;
};

export type ClientQuotaEntity = readonly {
  readonly entityType: string;
  /** The entity name; null for the default entity of the type. */
  readonly entityName: string | null;
}[];

export type ClientQuotaImage = {
  readonly entity: ClientQuotaEntity;
  readonly values: Map<string, number>;
};

export type AclImage = {
  readonly id: Uuid;
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
};

export type DelegationTokenImage = {
  readonly owner: string;
  readonly requester: string;
  readonly renewers: readonly string[];
  readonly issueTimestamp: number;
  readonly maxTimestamp: number;
  readonly expirationTimestamp: number;
  readonly tokenId: string;
};

export type MetadataImage = {
  /** Offset of the last record in this image; -1 when it is empty. */
  metadataOffset: number;
  /** The quorum epoch of the last record in this image. */
  metadataEpoch: number;
  /** The append time of the last record, which a snapshot's header stores; -1 if unknown. */
  metadataTimestampMs: number;
  /** Finalized levels by feature name, including `metadata.version`. Features at level 0 are absent. */
  readonly features: Map<string, number>;
  readonly brokers: Map<number, BrokerImage>;
  readonly controllers: Map<number, ControllerImage>;
  readonly topicsById: Map<Uuid, TopicImage>;
  readonly topicsByName: Map<string, TopicImage>;
  /** Dynamic configs by `configResourceKey`. Resources without values are absent. */
  readonly configs: Map<string, ConfigResourceImage>;
  readonly producerIds: ProducerIdsImage;
  /** Client quotas by `clientQuotaKey`. */
  readonly clientQuotas: Map<string, ClientQuotaImage>;
  /** SCRAM credentials by mechanism (1 SHA-256, 2 SHA-512), then by user name. */
  readonly scram: Map<number, Map<string, ScramCredentialImage>>;
  readonly acls: Map<Uuid, AclImage>;
  readonly delegationTokens: Map<string, DelegationTokenImage>;
  /** The records of the open metadata transaction (KIP-868), applied when it ends; null if none is open. */
  transaction: MetadataRecord[] | null;
};

export type TopicView = Readonly<Omit<TopicImage, 'partitions'>> & {
  readonly partitions: readonly PartitionImage[];
};

export type ConfigResourceView = Readonly<Omit<ConfigResourceImage, 'values'>> & {
  readonly values: ReadonlyMap<string, string>;
};

export type ClientQuotaView = Readonly<Omit<ClientQuotaImage, 'values'>> & {
  readonly values: ReadonlyMap<string, number>;
};

export type MetadataImageView = {
  readonly metadataOffset: number;
  readonly metadataEpoch: number;
  readonly metadataTimestampMs: number;
  readonly features: ReadonlyMap<string, number>;
  readonly brokers: ReadonlyMap<number, BrokerImage>;
  readonly controllers: ReadonlyMap<number, ControllerImage>;
  readonly topicsById: ReadonlyMap<Uuid, TopicView>;
  readonly topicsByName: ReadonlyMap<string, TopicView>;
  readonly configs: ReadonlyMap<string, ConfigResourceView>;
  readonly producerIds: Readonly<ProducerIdsImage>;
  readonly clientQuotas: ReadonlyMap<string, ClientQuotaView>;
  readonly scram: ReadonlyMap<number, ReadonlyMap<string, ScramCredentialImage>>;
  readonly acls: ReadonlyMap<Uuid, AclImage>;
  readonly delegationTokens: ReadonlyMap<string, DelegationTokenImage>;
  readonly transaction: readonly MetadataRecord[] | null;
};

export function newMetadataImage(): MetadataImage {
  return {
    metadataOffset: -1,
    metadataEpoch: -1,
    metadataTimestampMs: -1,
    features: new Map(),
    brokers: new Map(),
    controllers: new Map(),
    topicsById: new Map(),
    topicsByName: new Map(),
    configs: new Map(),
    producerIds: { nextProducerId: 0 },
    clientQuotas: new Map(),
    scram: new Map(),
    acls: new Map(),
    delegationTokens: new Map(),
    transaction: null,
  };
}

/**
 * Returns a copy of the image that can be modified independently. The active controller applies its uncommitted records
 * to such a copy. Immutable parts are shared with the original.
 */
export function cloneMetadataImage(image: MetadataImage): MetadataImage {
  const clone: MetadataImage = {
    ...image,
    features: new Map(image.features),
    brokers: new Map(image.brokers),
    controllers: new Map(image.controllers),
    topicsById: new Map(),
    topicsByName: new Map(),
    configs: new Map(),
    producerIds: { ...image.producerIds },
    clientQuotas: new Map(),
    scram: new Map(),
    acls: new Map(image.acls),
    delegationTokens: new Map(image.delegationTokens),
    transaction: image.transaction === null ? null : [...image.transaction],
  };
  for (const topic of image.topicsById.values()) {
    const copy = { ...topic, partitions: [...topic.partitions] };
    clone.topicsById.set(copy.topicId, copy);
    clone.topicsByName.set(copy.name, copy);
  }
  for (const [key, resource] of image.configs) {
    clone.configs.set(key, { ...resource, values: new Map(resource.values) });
  }
  for (const [key, quota] of image.clientQuotas) {
    clone.clientQuotas.set(key, { ...quota, values: new Map(quota.values) });
  }
  for (const [mechanism, byName] of image.scram) clone.scram.set(mechanism, new Map(byName));
  return clone;
}

export function configResourceKey(resourceType: number, resourceName: string): string {
  return `${resourceType}:${resourceName}`;
}

/** Returns a key for the entity that does not depend on the order of its parts, like equality of Java maps. */
export function clientQuotaKey(entity: ClientQuotaEntity): string {
  const parts = entity.map((part) => JSON.stringify([part.entityType, part.entityName]));
  return parts.sort().join(',');
}

const NO_CONFIGS: ReadonlyMap<string, string> = new Map();

/** Returns the dynamic configs set on the resource itself, or an empty map. */
export function configsOf(
  image: MetadataImageView,
  resourceType: number,
  resourceName: string,
): ReadonlyMap<string, string> {
  return image.configs.get(configResourceKey(resourceType, resourceName))?.values ?? NO_CONFIGS;
}

/** Returns the finalized `metadata.version`, or the oldest supported level if the log has not set one yet. */
export function metadataVersionOf(image: MetadataImageView): number {
  return image.features.get(METADATA_VERSION_FEATURE) ?? MetadataVersion.MINIMUM;
}

/** Returns whether the cluster's `share.version` enables share groups (ShareVersion.SV_1). */
export function hasShareGroups(image: MetadataImageView): boolean {
  return (image.features.get(SHARE_VERSION_FEATURE) ?? 0) >= 1;
}

/** Returns whether the cluster's `share.version` enables dead-letter queues (ShareVersion.SV_2). */
export function hasDeadLetterQueues(image: MetadataImageView): boolean {
  return (image.features.get(SHARE_VERSION_FEATURE) ?? 0) >= 2;
}

/**
 * The features of Apache Kafka: the levels that an Odradek node supports, which it reports in its registration
 * and in ApiVersions, and the levels that a new cluster starts with (KIP-584, KIP-1022).
 */

import { featureRows, metadataVersionRows } from '../../../protocol/generated/feature-rows.ts';
import type { KafkaRelease } from '../../../protocol/kafka-release.ts';

export type SupportedFeature = {
  readonly name: string;
  readonly minSupportedVersion: number;
  readonly maxSupportedVersion: number;
};

export const METADATA_VERSION_FEATURE = 'metadata.version';
export const KRAFT_VERSION_FEATURE = 'kraft.version';
export const ELIGIBLE_LEADER_REPLICAS_FEATURE = 'eligible.leader.replicas.version';
export const GROUP_VERSION_FEATURE = 'group.version';
export const SHARE_VERSION_FEATURE = 'share.version';
export const STREAMS_VERSION_FEATURE = 'streams.version';
export const TRANSACTION_VERSION_FEATURE = 'transaction.version';

/** KRaftVersion.LATEST_PRODUCTION, at which the voter set is stored in the log (KIP-853). */
export const KRAFT_VERSION_LATEST = 1;

/** The `metadata.version` levels that changed the metadata log or the controller's behaviour. */
export const MetadataVersion = {
  /** 3.3-IV3, the oldest that Kafka 4 can read. */
  MINIMUM: 7,
  /** 3.4-IV0: brokers in migration from ZooKeeper. */
  MIGRATION: 8,
  /** 3.5-IV2: SCRAM credentials. */
  SCRAM: 11,
  /** 3.6-IV0: an ISR shrink no longer bumps the leader epoch. */
  NO_EPOCH_BUMP_ON_ISR_SHRINK: 12,
  /** 3.6-IV1: metadata transactions (KIP-868). */
  METADATA_TRANSACTION: 13,
  /** 3.6-IV2: delegation tokens. */
  DELEGATION_TOKEN: 14,
  /** 3.7-IV0: RegisterControllerRecord (KIP-919). */
  CONTROLLER_REGISTRATION: 15,
  /** 3.7-IV2: directory ids (KIP-858). */
  DIRECTORY_ASSIGNMENT: 17,
  /** 3.9-IV0: dynamic quorum membership (KIP-853). */
  DYNAMIC_QUORUM: 21,
  /** 4.0-IV1: eligible leader replicas (KIP-966). */
  ELIGIBLE_LEADER_REPLICAS: 23,
  /** 4.1-IV0: the first level of the release that writes offset commits with tagged fields. */
  TAGGED_OFFSET_COMMITS: 26,
  /** 4.3-IV0: cordoned log directories (KIP-1066). */
  CORDONED_LOG_DIRS: 30,
  /** 4.4-IV1: ACLs whose host is a subnet. */
  SUBNET_ACLS: 32,
  /** 4.4-IV2: UnregisterControllerRecord. */
  CONTROLLER_UNREGISTRATION: 33,
  /** The default for a new cluster, and the highest level that Odradek supports. */
  LATEST: metadataVersionRows.at(-1)!.level as number,
} as const;

/** The levels that added records or fields. A downgrade below one of them could lose metadata. */
export const METADATA_CHANGING_VERSIONS: readonly number[] = metadataVersionRows
  .filter(({ changesMetadata }) => changesMetadata)
  .map(({ level }) => level);

/** The highest level of each feature except `metadata.version`. */
const latestLevels: ReadonlyMap<string, number> = new Map(
  featureRows.map(({ name, level }) => [name, level]),
);

/** The supported features, sorted by name as Kafka's storage tool writes them. */
export const SUPPORTED_FEATURES: readonly SupportedFeature[] = [
  feature(METADATA_VERSION_FEATURE, MetadataVersion.MINIMUM, MetadataVersion.LATEST),
  ...Array.from(latestLevels, ([name, level]) => feature(name, 0, level)),
].sort((a, b) => (a.name < b.name ? -1 : 1));

/**
 * Returns the features of a node that is limited to `release`. Such a node keeps `kraft.version`, which concerns only
 * the quorum, and the lowest `metadata.version`, without which it cannot run.
 */
export function supportedFeatures(release: KafkaRelease | null): readonly SupportedFeature[] {
  if (release === null) return SUPPORTED_FEATURES;
  return SUPPORTED_FEATURES.flatMap((own) => {
    const { name, minSupportedVersion: min } = own;
    if (name === KRAFT_VERSION_FEATURE) return own;
    const max = Math.max(min, release.maxLevelByFeature.get(name) ?? 0);
    return max === 0 ? [] : feature(name, min, max);
  });
}

/** Returns the `metadata.version` of a new cluster whose nodes are limited to `release`. */
export function latestMetadataVersion(release: KafkaRelease | null): number {
  if (release === null) return MetadataVersion.LATEST;
  return release.maxLevelByFeature.get(METADATA_VERSION_FEATURE) ?? MetadataVersion.MINIMUM;
}

function feature(name: string, min: number, max: number): SupportedFeature {
  return { name, minSupportedVersion: min, maxSupportedVersion: max };
}

/** Returns a new cluster's feature levels at this `metadata.version`, except `metadata.version` and `kraft.version`. */
export function defaultFeatureLevels(metadataVersion: number): Map<string, number> {
  const levels = new Map<string, number>();
  for (const { name, level, defaultFrom } of featureRows) {
    if (name === KRAFT_VERSION_FEATURE) continue;
    levels.set(name, metadataVersion >= defaultFrom ? level : (levels.get(name) ?? 0));
  }
  return levels;
}

/**
 * Returns the feature levels in a new cluster's `bootstrap.checkpoint`, in order. `metadata.version` comes first, because
 * it can affect how later records are read. `kraft.version` is absent, because a control record of the quorum stores it.
 */
export function bootstrapFeatureLevels(metadataVersion: number): [name: string, level: number][] {
  const enabled = [...defaultFeatureLevels(metadataVersion)].filter(([, level]) => level > 0);
  return [[METADATA_VERSION_FEATURE, metadataVersion], ...enabled];
}

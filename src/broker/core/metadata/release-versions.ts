/**
 * Maps Apache Kafka releases to `metadata.version` levels, and to the default levels of the other features in a new
 * cluster (MetadataVersion, Feature.defaultLevel).
 */
import { featureRows, metadataVersionRows } from '../../../protocol/generated/feature-rows.ts';
import {
  defaultFeatureLevels,
  KRAFT_VERSION_FEATURE,
  KRAFT_VERSION_LATEST,
  METADATA_VERSION_FEATURE,
  MetadataVersion,
  SUPPORTED_FEATURES,
} from './features.ts';

/** The name of each `metadata.version` level, starting at `MetadataVersion.MINIMUM`. */
const VERSION_NAMES: readonly string[] = metadataVersionRows.map(({ name }) => name);

export function metadataVersionName(level: number): string {
  return VERSION_NAMES[level - MetadataVersion.MINIMUM] ?? String(level);
}

/** Returns the level for `4.0-IV3`, or the last level of a release such as `4.0` or `4.0.1`; null if unknown. */
export function parseReleaseVersion(text: string): number | null {
  const exact = VERSION_NAMES.indexOf(text);
  if (exact >= 0) return exact + MetadataVersion.MINIMUM;
  const release = /^(\d+\.\d+)(\.\d+)*$/.exec(text)?.[1];
  const last = VERSION_NAMES.findLastIndex((name) => name.startsWith(`${release}-`));
  return release === undefined || last < 0 ? null : last + MetadataVersion.MINIMUM;
}

export function releaseVersionNames(): readonly string[] {
  return VERSION_NAMES;
}

/** Returns `defaultFeatureLevels` plus `kraft.version`, which enables a dynamic quorum if the release supports it. */
export function releaseFeatureLevels(metadataVersion: number): Map<string, number> {
  const kraftVersion = metadataVersion >= MetadataVersion.DYNAMIC_QUORUM ? KRAFT_VERSION_LATEST : 0;
  return new Map([[KRAFT_VERSION_FEATURE, kraftVersion], ...defaultFeatureLevels(metadataVersion)]);
}

/** Returns the reason why a new cluster cannot start with the feature at this level, or null if it can. */
export function featureLevelError(
  feature: string,
  level: number,
  metadataVersion: number,
): string | null {
  const supported = SUPPORTED_FEATURES.find(({ name }) => name === feature);
  if (supported === undefined) {
    const names = [...new Set(featureRows.map(({ name }) => name))];
    return `Unsupported feature: ${feature}. Supported features are: ${names.join(', ')}`;
  }
  const { minSupportedVersion, maxSupportedVersion } = supported;
  if (level < minSupportedVersion || level > maxSupportedVersion) {
    const valid = `Valid feature levels are from ${minSupportedVersion} to ${maxSupportedVersion}.`;
    return `No feature:${feature} with feature level ${level}. ${valid}`;
  }
  const needed = neededMetadataVersion(feature, level);
  if (metadataVersion >= needed) return null;
  const depends = `it depends on ${METADATA_VERSION_FEATURE} level ${needed}`;
  return `${feature} could not be set to ${level} because ${depends}`;
}

/** Returns the lowest `metadata.version` at which a feature can have this level, or 0 if any will do. */
export function neededMetadataVersion(feature: string, level: number): number {
  const row = featureRows.find((it) => it.name === feature && it.level === level);
  return new Map(row?.needs).get(METADATA_VERSION_FEATURE) ?? 0;
}

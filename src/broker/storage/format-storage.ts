/**
 * Validates and performs `odradek format` (Formatter in Apache Kafka's storage tool): it determines the cluster's
 * initial features and voters, and formats the new directories.
 */
import type { Uuid } from '../../base/uuid.ts';
import {
  defaultFeatureLevels,
  KRAFT_VERSION_FEATURE,
  METADATA_VERSION_FEATURE,
  MetadataVersion,
} from '../core/metadata/features.ts';
import type { MetadataRecord } from '../core/metadata/metadata-record.ts';
import { featureLevelError, metadataVersionName } from '../core/metadata/release-versions.ts';
import { hasVotersInLog, type Voter } from '../core/raft/voters/voter-set.ts';
import type { Disk } from '../log/disk.ts';
import { formatLogDirs, type LogDirFormat, StorageError } from './storage-format.ts';

export type FormatOptions = {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly logDirs: readonly string[];
  readonly metadataLogDir: string;
  /** The `--release-version` as a metadata version, or null if it was not given. */
  readonly releaseVersion: number | null;
  /** The `--feature` levels, by feature name. */
  readonly featureLevels: ReadonlyMap<string, number>;
  /** Whether the quorum's voters are stored in the metadata log instead of the config. */
  readonly isDynamicQuorum: boolean;
  /** The initial voters with their directory ids. Null if the quorum is static or already exists. */
  readonly initialVoters: readonly Voter[] | null;
  /** The credential records from `--add-scram`. */
  readonly credentials: readonly MetadataRecord[];
  readonly ignoresFormatted: boolean;
};

/**
 * Formats the directories and returns the lines to print. Throws a `StorageError` if the options or directories are
 * invalid.
 */
export function formatStorage(
  disk: Disk,
  options: FormatOptions,
  newDirectoryId: () => Uuid,
  wallMs: number,
): string[] {
  const metadataVersion = releaseVersionOf(options);
  const kraftVersion = kraftVersionOf(options);
  const records = bootstrapRecordsOf(options, metadataVersion);
  const { nodeId, initialVoters } = options;
  const own = initialVoters?.find(({ voterId }) => voterId === nodeId);
  const format: LogDirFormat = {
    bootstrapRecords: records,
    voters: hasVotersInLog(kraftVersion) ? initialVoters : null,
  };
  const formatted = formatLogDirs(
    disk,
    { ...options, refusesFormatted: !options.ignoresFormatted },
    format,
    (logDir): Uuid => {
      const isVoters = logDir === options.metadataLogDir && own !== undefined;
      return isVoters ? own.voterDirectoryId : newDirectoryId();
    },
    wallMs,
  );
  if (formatted.length === 0) return ['All of the log directories are already formatted.'];
  const version = `${METADATA_VERSION_FEATURE} ${metadataVersionName(metadataVersion)}`;
  return formatted.map((logDir) => {
    let what = 'data directory';
    if (logDir === options.metadataLogDir) {
      what = 'metadata directory';
      if (initialVoters !== null) what = `dynamic ${what}`;
      if (own !== undefined) what = 'dynamic metadata voter directory';
    }
    return `Formatting ${what} ${logDir} with ${version}.`;
  });
}

function releaseVersionOf({ releaseVersion, featureLevels }: FormatOptions): number {
  const level = featureLevels.get(METADATA_VERSION_FEATURE);
  if (level === undefined) return releaseVersion ?? MetadataVersion.LATEST;
  if (releaseVersion !== null) {
    throw new StorageError(
      'Use --release-version instead of --feature metadata.version=X to avoid ambiguity.',
    );
  }
  const error = featureLevelError(METADATA_VERSION_FEATURE, level, level);
  if (error !== null) throw new StorageError(error);
  return level;
}

function kraftVersionOf({ featureLevels, isDynamicQuorum }: FormatOptions): number {
  const level = featureLevels.get(KRAFT_VERSION_FEATURE);
  if (level === undefined) return isDynamicQuorum ? 1 : 0;
  const flags = '--standalone, --initial-controllers, or --no-initial-controllers';
  if (level === 0 && isDynamicQuorum) {
    throw new StorageError(
      'Cannot set kraft.version to 0 if controller.quorum.voters is empty and one of the flags ' +
        `${flags} is used. For dynamic controllers support, try removing the --feature flag for ` +
        'kraft.version.',
    );
  }
  if (level !== 0 && !isDynamicQuorum) {
    throw new StorageError(
      `Cannot set kraft.version to ${level} unless controller.quorum.voters is empty and one of ` +
        `the flags ${flags} is used. For dynamic controllers support, try using one of ${flags} ` +
        'and removing controller.quorum.voters.',
    );
  }
  return level;
}

/**
 * Builds the bootstrap records. `metadata.version` is first, as it can affect how the rest is read. Level 0 is omitted.
 */
function bootstrapRecordsOf(options: FormatOptions, metadataVersion: number): MetadataRecord[] {
  const levels = defaultFeatureLevels(metadataVersion);
  for (const [name, level] of options.featureLevels) {
    if (name === METADATA_VERSION_FEATURE) continue;
    const error = featureLevelError(name, level, metadataVersion);
    if (error !== null) throw new StorageError(error);
    if (name !== KRAFT_VERSION_FEATURE) levels.set(name, level);
  }
  if (options.credentials.length > 0 && metadataVersion < MetadataVersion.SCRAM) {
    const since = metadataVersionName(MetadataVersion.SCRAM);
    throw new StorageError(`SCRAM is only supported in metadata.version ${since} or later.`);
  }
  const named = [...levels].sort(([a], [b]) => (a < b ? -1 : 1));
  return [[METADATA_VERSION_FEATURE, metadataVersion] as const, ...named]
    .filter(([, level]) => level > 0)
    .map(
      ([name, featureLevel]): MetadataRecord => ({
        kind: 'FeatureLevelRecord',
        name,
        featureLevel,
      }),
    )
    .concat(options.credentials);
}

/** `odradek features`: the feature levels of a cluster (KIP-584), with the options of kafka-features.sh. */

import { messageOf } from '../../base/error-message.ts';
import { UserError } from '../../base/user-error.ts';
import { METADATA_VERSION_FEATURE } from '../../broker/core/metadata/features.ts';
import {
  metadataVersionName,
  parseReleaseVersion,
  releaseFeatureLevels,
  releaseVersionNames,
} from '../../broker/core/metadata/release-versions.ts';
import type { Admin } from '../../client/admin/admin.ts';
import { errorText } from '../../client/error-text.ts';
import { checkResponse } from '../../client/kafka-error.ts';
import { retryWhile } from '../../client/retries.ts';
import { nowMs } from '../../platform/real-time.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { splitKeyValue } from '../key-values.ts';
import { type OutputOptions, printJson, printLine, printNote, printTable } from '../output.ts';

type FeatureChange = 'upgrade' | 'downgrade' | 'disable';

type ChangeOptions = OutputOptions & {
  readonly feature: readonly string[];
  readonly releaseVersion?: string | undefined;
  readonly unsafe?: boolean | undefined;
  readonly dryRun?: boolean | undefined;
};

/** Matches the refusals of a leader that has not yet heard from every voter. Their error code is that of any invalid level. */
const UNKNOWN_VOTER = /not all of the voters|controller \d+ has not registered/;
const VOTERS_TIMEOUT_MS = 30_000;
const VOTERS_POLL_MS = 250;

export async function describeFeatures(admin: Admin, options: OutputOptions): Promise<void> {
  const { epoch, features } = await admin.cluster.features();
  if (options.json) {
    printJson({ epoch, features });
    return;
  }
  printTable(
    ['FEATURE', 'LEVEL', 'MIN', 'MAX'],
    features.map(({ name, level, minVersion, maxVersion }) => [
      name,
      ...[level, minVersion, maxVersion].map((one) => levelText(name, one)),
    ]),
  );
}

export async function changeFeatures(
  admin: Admin,
  change: FeatureChange,
  options: ChangeOptions,
): Promise<void> {
  const levels = levelsOf(change, options);
  if (levels.size === 0) throw new UserError(`no feature to ${change}: specify --feature`);
  if (change === 'upgrade') await keepHigherLevels(admin, levels);
  const downgrade = options.unsafe === true ? 'unsafe-downgrade' : 'safe-downgrade';
  const { dryRun = false } = options;
  await untilVotersAreKnown(async () => {
    const response = await admin.cluster.updateFeatures(levels, {
      type: change === 'upgrade' ? change : downgrade,
      validateOnly: dryRun,
    });
    checkResponse('changing feature levels', response.errorCode, response.errorMessage);
    for (const { feature, errorCode, errorMessage } of response.results) {
      if (errorCode === ErrorCode.NONE) continue;
      throw new UserError(`${feature}: ${errorMessage || errorText(errorCode)}`);
    }
  });
  if (options.json) {
    printJson({ dryRun, features: Object.fromEntries(levels) });
    return;
  }
  for (const [feature, level] of levels) {
    printLine(`${feature} ${dryRun ? 'can be set to' : 'is now at'} ${levelText(feature, level)}`);
  }
}

/** Repeats an update that is refused only because the voters take a few seconds to report to a new leader. */
async function untilVotersAreKnown(update: () => Promise<void>): Promise<void> {
  let endMs: number | null = null;
  const shouldRetry = (error: unknown): boolean => {
    if (!UNKNOWN_VOTER.test(messageOf(error))) return false;
    if (endMs === null) {
      const limit = `${VOTERS_TIMEOUT_MS / 1000} s`;
      printNote(
        `waiting up to ${limit} for all voters to report their versions: each must be running`,
      );
      endMs = nowMs() + VOTERS_TIMEOUT_MS;
    }
    return nowMs() < endMs;
  };
  await retryWhile(shouldRetry, VOTERS_POLL_MS, update);
}

/**
 * Replaces each level that the cluster has passed with the cluster's own. A script that raises a level thus keeps working
 * when new clusters start at a higher one.
 */
async function keepHigherLevels(admin: Admin, levels: Map<string, number>): Promise<void> {
  for (const { name, level } of (await admin.cluster.features()).features) {
    const requested = levels.get(name) ?? 0;
    if (requested === 0 || requested >= level) continue;
    printNote(
      `warning: ${name} stays at ${levelText(name, level)}. To lower it, use "features downgrade".`,
    );
    levels.set(name, level);
  }
}

function levelsOf(change: FeatureChange, options: ChangeOptions): Map<string, number> {
  const { feature, releaseVersion } = options;
  if (releaseVersion !== undefined) {
    if (feature.length > 0)
      throw new UserError('specify either --release-version or --feature, not both');
    const levels = levelsOfRelease(releaseVersion);
    // For an upgrade, omit the features whose level in the chosen Kafka release is 0: setting level 0 disables a
    // feature.
    return new Map([...levels].filter(([, level]) => level > 0 || change !== 'upgrade'));
  }
  const levels = new Map<string, number>();
  for (const text of feature) {
    const [name, level] = change === 'disable' ? [text, '0'] : splitKeyValue(text);
    if (levels.has(name)) throw new UserError(`feature ${name} is specified more than once`);
    levels.set(name, parseLevel(name, level));
  }
  return levels;
}

/** Parses a feature level. `metadata.version` also accepts a release name, such as `4.1-IV1`. */
function parseLevel(name: string, text: string): number {
  const named = name === METADATA_VERSION_FEATURE ? parseReleaseVersion(text) : null;
  if (named !== null) return named;
  if (/^\d{1,4}$/.test(text)) return Number(text);
  throw new UserError(`invalid level "${text}" for ${name}: expected a whole number`);
}

function levelsOfRelease(text: string): Map<string, number> {
  const metadataVersion = parseReleaseVersion(text);
  if (metadataVersion === null) {
    throw new UserError(
      `unknown release version "${text}": expected one of ${releaseVersionNames().join(', ')}`,
    );
  }
  return new Map([
    [METADATA_VERSION_FEATURE, metadataVersion],
    ...releaseFeatureLevels(metadataVersion),
  ]);
}

/** Prints the feature levels with which a release of Apache Kafka formats a new cluster. It needs no broker. */
export function printVersionMapping(releaseVersion: string, options: OutputOptions): void {
  const levels = levelsOfRelease(releaseVersion);
  if (options.json) printJson(Object.fromEntries(levels));
  else {
    printTable(
      ['FEATURE', 'LEVEL'],
      [...levels].map(([name, level]) => [name, levelText(name, level)]),
    );
  }
}

function levelText(feature: string, level: number): string {
  return feature === METADATA_VERSION_FEATURE && level > 0
    ? `${level} (${metadataVersionName(level)})`
    : String(level);
}

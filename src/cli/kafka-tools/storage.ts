/**
 * `odradek kafka-storage`: the read-only subcommands of Kafka's StorageTool. `format` and `random-uuid` are delegated
 * to the `odradek` commands of the same name.
 */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UserError } from '../../base/user-error.ts';
import {
  ELIGIBLE_LEADER_REPLICAS_FEATURE,
  GROUP_VERSION_FEATURE,
  KRAFT_VERSION_FEATURE,
  METADATA_VERSION_FEATURE,
  MetadataVersion,
  SHARE_VERSION_FEATURE,
  STREAMS_VERSION_FEATURE,
  SUPPORTED_FEATURES,
  TRANSACTION_VERSION_FEATURE,
} from '../../broker/core/metadata/features.ts';
import {
  metadataVersionName,
  parseReleaseVersion,
  releaseFeatureLevels,
  releaseVersionNames,
} from '../../broker/core/metadata/release-versions.ts';
import { META_PROPERTIES_FILE } from '../../broker/storage/meta-properties.ts';
import { readUserProperties } from '../../platform/files/user-file.ts';
import { readNodeConfig } from '../../start/node-config.ts';
import { printLine } from '../output.ts';
import { type KafkaTool, subcommandOf } from './kafka-tool.ts';
import type { ToolOptions } from './tool-options.ts';

/** The features of Kafka's Feature.PRODUCTION_FEATURES, in the same order. */
const FEATURES = [
  KRAFT_VERSION_FEATURE,
  TRANSACTION_VERSION_FEATURE,
  GROUP_VERSION_FEATURE,
  ELIGIBLE_LEADER_REPLICAS_FEATURE,
  SHARE_VERSION_FEATURE,
  STREAMS_VERSION_FEATURE,
];

export const storageTool: KafkaTool = {
  about: 'The Kafka storage tool.',
  subcommands: ['info', 'format', 'version-mapping', 'feature-dependencies', 'random-uuid'],
  shortNames: { c: 'config', r: 'release-version', f: 'feature' },
  options: {
    config: ['file', "With info: the node's server.properties file."],
    'release-version': ['version', 'With version-mapping: 3.9, 4.0-IV3, … (default: the latest).'],
    feature: ['name=level', 'With feature-dependencies: the feature; may be repeated.'],
  },
  actionsByOption: {
    config: ['info'],
    'release-version': ['version-mapping'],
    feature: ['feature-dependencies'],
  },
  async run(options) {
    switch (subcommandOf(storageTool, options)) {
      case 'info':
        options.require('config');
        return printInfo(options.find('config')!);
      case 'version-mapping':
        printVersionMapping(options);
        return 0;
      default:
        options.require('feature');
        for (const text of options.all('feature')) printDependencies(text);
        return 0;
    }
  },
};

/** Prints the state of the log directories. Returns the exit code, which is 1 if any directory has a problem. */
function printInfo(configFile: string): number {
  const config = readNodeConfig({ configFile }, 'localhost');
  const directories = [...new Set([...config.logDirs, config.metadataLogDir])].sort();
  const found = directories.filter((path) => existsSync(path) && statSync(path).isDirectory());
  const problems: string[] = [];
  let first: ReadonlyMap<string, string> | null = null;
  for (const directory of directories) {
    const file = join(directory, META_PROPERTIES_FILE);
    if (!found.includes(directory)) {
      const why = existsSync(directory) ? 'is not a directory' : 'does not exist';
      problems.push(`${directory} ${why}`);
    } else if (!existsSync(file)) problems.push(`${directory} is not formatted.`);
    else {
      const properties = readUserProperties(file);
      first ??= properties;
      if (first.get('cluster.id') !== properties.get('cluster.id')) {
        problems.push('Mismatched cluster IDs between storage directories.');
      } else if (first.get('node.id') !== properties.get('node.id')) {
        problems.push('Mismatched node IDs between storage directories.');
      }
    }
  }
  if (first?.get('version') === '0') {
    problems.push(
      'The kafka configuration file appears to be for a cluster in KRaft mode, but the directories are formatted ' +
        'for legacy mode.',
    );
  }
  printList('Found log director', 'y', 'ies', found);
  if (first !== null) {
    const pairs = [...first].map(([key, value]) => `${key}=${value}`).sort();
    printLine(`Found metadata: {${pairs.join(', ')}}\n`);
  }
  printList('Found problem', '', 's', problems);
  return problems.length === 0 ? 0 : 1;
}

function printList(what: string, one: string, several: string, lines: readonly string[]): void {
  if (lines.length === 0) return;
  printLine(`${what}${lines.length === 1 ? one : several}:`);
  for (const line of lines) printLine(`  ${line}`);
  printLine('');
}

function printVersionMapping(options: ToolOptions): void {
  const release = options.find('release-version') ?? metadataVersionName(MetadataVersion.LATEST);
  const level = parseReleaseVersion(release);
  if (level === null) {
    const known = releaseVersionNames().join(', ');
    throw new UserError(
      `Unknown metadata.version '${release}'. Supported metadata.version are: ${known}`,
    );
  }
  printLine(`${METADATA_VERSION_FEATURE}=${level} (${release})`);
  const levels = releaseFeatureLevels(level);
  for (const name of FEATURES) printLine(`${name}=${levels.get(name)}`);
}

function printDependencies(text: string): void {
  const [, name = '', levelText = ''] = /^([^=]*)=(.*)$/s.exec(text)?.map((it) => it.trim()) ?? [];
  if (!text.includes('=')) {
    throw new UserError(
      `Invalid feature format: ${text}. Expected format: 'feature=version' (e.g. 'group.version=1')`,
    );
  }
  if (!/^[+-]?\d{1,5}$/.test(levelText)) {
    throw new UserError(`Invalid version format: ${levelText} for feature ${name}`);
  }
  const level = Number(levelText);
  const feature = SUPPORTED_FEATURES.find((one) => one.name === name);
  if (feature === undefined) throw new UserError(`Unknown feature: ${name}`);
  const isMetadataVersion = name === METADATA_VERSION_FEATURE;
  if (level < feature.minSupportedVersion || level > feature.maxSupportedVersion) {
    throw new UserError(
      isMetadataVersion
        ? `Unknown metadata.version ${level}`
        : `Feature level ${level} is not supported for feature ${name}`,
    );
  }
  if (name === ELIGIBLE_LEADER_REPLICAS_FEATURE && level > 0) {
    const needed = MetadataVersion.ELIGIBLE_LEADER_REPLICAS;
    printLine(`${name}=${level} requires:`);
    printLine(`    ${METADATA_VERSION_FEATURE}=${needed} (${metadataVersionName(needed)})`);
    return;
  }
  const release = isMetadataVersion ? ` (${metadataVersionName(level)})` : '';
  printLine(`${name}=${level}${release} has no dependencies.`);
}

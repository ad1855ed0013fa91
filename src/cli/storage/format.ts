/**
 * `odradek format`: formats the log directories of a node, with the options of kafka-storage.sh. Odradek and Apache
 * Kafka can each start on directories that the other has formatted.
 */

import { UserError } from '../../base/user-error.ts';
import { isUuid } from '../../base/uuid.ts';
import type { KafkaConfig } from '../../broker/core/config/kafka-config.ts';
import { latestMetadataVersion } from '../../broker/core/metadata/features.ts';
import {
  parseReleaseVersion,
  releaseVersionNames,
} from '../../broker/core/metadata/release-versions.ts';
import type { Voter } from '../../broker/core/raft/voters/voter-set.ts';
import { controllerEndpointOf } from '../../broker/open-node.ts';
import { withPendingChanges } from '../../broker/runtime/disk/deferring-disk.ts';
import { FileDisk } from '../../broker/runtime/disk/file-disk.ts';
import { logDirError } from '../../broker/runtime/log-dir-error.ts';
import { type FormatOptions, formatStorage } from '../../broker/storage/format-storage.ts';
import { newVoter } from '../../broker/storage/storage-format.ts';
import { lockDirectories } from '../../platform/files/directory-lock.ts';
import { newUuid } from '../../platform/new-uuid.ts';
import { prepareDefaultDataDir } from '../../start/default-data-dir.ts';
import { readNodeConfig, toUserError } from '../../start/node-config.ts';
import { parseScramArgument } from '../access/scram-argument.ts';

export type FormatArguments = {
  readonly clusterId: string;
  readonly configFile: string;
  readonly standalone: boolean;
  readonly initialControllers: string | undefined;
  readonly noInitialControllers: boolean;
  readonly ignoreFormatted: boolean;
  readonly features: readonly string[];
  readonly releaseVersion: string | undefined;
  readonly credentials: readonly string[];
};

export async function format(args: FormatArguments): Promise<void> {
  // Like Apache Kafka's tool, record `localhost` as the host of a voter that listens on all interfaces.
  const { configFile } = args;
  const config = readNodeConfig({ configFile }, 'localhost');
  const options = formatOptions(args, config);
  for (const line of await formatDirectories(config, options, configFile)) console.log(line);
}

function formatOptions(args: FormatArguments, config: KafkaConfig): FormatOptions {
  const { standalone, initialControllers, noInitialControllers } = args;
  const hasNoVoters = config.quorumVoters.length === 0;
  const flags = [standalone, initialControllers !== undefined, noInitialControllers];
  if (flags.filter((isGiven) => isGiven).length > 1) {
    throw new UserError(
      '--standalone, --initial-controllers and --no-initial-controllers are mutually exclusive',
    );
  }
  if (!hasNoVoters && (standalone || initialControllers !== undefined)) {
    throw new UserError(
      'You cannot specify controller.quorum.voters and format the node with ' +
        '--initial-controllers or --standalone. If you want to use dynamic quorum, please remove ' +
        'controller.quorum.voters and specify controller.quorum.bootstrap.servers instead.',
    );
  }
  if (config.isController && hasNoVoters && flags.every((isGiven) => !isGiven)) {
    throw new UserError(
      'Because controller.quorum.voters is not set on this controller, you must specify one of ' +
        'the following: --standalone, --initial-controllers, or --no-initial-controllers.',
    );
  }
  return {
    nodeId: config.nodeId,
    clusterId: args.clusterId,
    logDirs: config.logDirs,
    metadataLogDir: config.metadataLogDir,
    releaseVersion: releaseVersionOf(args.releaseVersion) ?? configuredVersion(config),
    featureLevels: new Map(args.features.map(parseFeature)),
    isDynamicQuorum: hasNoVoters && flags.some((isGiven) => isGiven),
    initialVoters: initialVotersOf(args, config),
    credentials: args.credentials.map(parseScramArgument),
    ignoresFormatted: args.ignoreFormatted,
  };
}

async function formatDirectories(
  config: KafkaConfig,
  options: FormatOptions,
  configFile: string,
): Promise<string[]> {
  const logDirs = [...new Set([options.metadataLogDir, ...options.logDirs])];
  prepareDefaultDataDir(logDirs, { configFile });
  try {
    const locks = await lockDirectories(logDirs);
    try {
      const disk = withPendingChanges(new FileDisk(() => {}), logDirs);
      const lines = formatStorage(disk, options, newUuid, Date.now());
      disk.finish();
      return lines;
    } finally {
      locks.release();
    }
  } catch (error) {
    throw toUserError(logDirError(config, error), { configFile });
  }
}

function releaseVersionOf(text: string | undefined): number | null {
  if (text === undefined) return null;
  const level = parseReleaseVersion(text);
  if (level !== null) return level;
  const known = releaseVersionNames().join(', ');
  throw new UserError(
    `Unknown metadata.version '${text}'. Supported metadata.version are: ${known}`,
  );
}

function parseFeature(text: string): [name: string, level: number] {
  const at = text.indexOf('=');
  const parse = `Can't parse feature=level string ${text}:`;
  if (at < 0) throw new UserError(`${parse} equals sign not found.`);
  const level = text.slice(at + 1).trim();
  if (!/^[+-]?\d+$/.test(level) || Math.abs(Number(level)) > 0x7fff) {
    throw new UserError(`${parse} unable to parse ${level} as a short.`);
  }
  return [text.slice(0, at).trim(), Number(level)];
}

function initialVotersOf(args: FormatArguments, config: KafkaConfig): Voter[] | null {
  const name = config.controllerListenerNames[0] ?? 'CONTROLLER';
  if (args.initialControllers !== undefined) return parseVoters(args.initialControllers, name);
  if (!args.standalone) return null;
  const own = controllerEndpointOf(config);
  if (own === null) throw new UserError('You can only use --standalone on a controller.');
  return [newVoter(config.nodeId, newUuid(), { ...own, name })];
}

const VOTER = /^([^@]*)@(?:\[([^\]]+)\]|([^:[\]]+)):([^:]*):(.*)$/;

/** Parses `id@host:port:directoryId,…`, following Kafka's DynamicVoters. */
function parseVoters(text: string, listenerName: string): Voter[] {
  const voters = text
    .split(',')
    .filter((part) => part.trim() !== '')
    .map((part) => parseVoter(part.trim(), listenerName));
  if (voters.length === 0) throw new UserError('No voters given.');
  voters.sort((a, b) => a.voterId - b.voterId);
  const twice = voters.find(({ voterId }, at) => voters[at + 1]?.voterId === voterId);
  if (twice !== undefined) {
    throw new UserError(`Node id ${twice.voterId} was specified more than once.`);
  }
  return voters;
}

function parseVoter(text: string, listenerName: string): Voter {
  const [, id, host6, host, port, directoryId] = VOTER.exec(text) ?? [];
  if (id === undefined || port === undefined || directoryId === undefined) {
    throw new UserError(`invalid voter "${text}": expected id@host:port:directoryId`);
  }
  const refuse = (problem: string): UserError =>
    new UserError(`invalid voter "${text}": ${problem}`);
  if (!/^\d+$/.test(id)) throw refuse(`node id ${id} is not a whole number`);
  if (!/^\d+$/.test(port) || Number(port) > 0xffff) {
    throw refuse(`port ${port} is not a whole number from 0 to 65535`);
  }
  if (!isUuid(directoryId)) {
    const valid = 'a 22-character UUID, as printed by odradek random-uuid';
    throw refuse(`directory id ${directoryId} is not ${valid}`);
  }
  const endpoint = { name: listenerName, host: (host6 ?? host)!, port: Number(port) };
  return newVoter(Number(id), directoryId, endpoint);
}

function configuredVersion({ kafkaRelease }: KafkaConfig): number | null {
  return kafkaRelease === null ? null : latestMetadataVersion(kafkaRelease);
}

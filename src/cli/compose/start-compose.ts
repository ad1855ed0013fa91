/** `odradek start --compose`: translates the options, announces the stack, and shuts it down on a signal. */

import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { OptionValues } from 'commander';
import { UserError } from '../../base/user-error.ts';
import { ComposeStack } from '../../containers/compose/compose-stack.ts';
import {
  brokerDataDirs,
  cachedStampDir,
  defaultDataDir,
  findDefaultLink,
} from '../../containers/compose/data-directory.ts';
import {
  type ComposeProject,
  findFiles,
  type ProjectChoice,
  readProject,
} from '../../containers/compose/file/project.ts';
import { announceStartupCompiled } from '../../platform/process/code-cache-channels.ts';
import { exitIfOutputIsStuck } from '../../platform/process/non-blocking-output.ts';
import { LazyPinoLogger } from '../../platform/process/pino-logger.ts';
import { tellParent } from '../../start/children/spawn-start.ts';
import { findLogDirs, linkNotFollowed } from '../../start/delete-data.ts';
import { developerDefaults } from '../../start/development-defaults.ts';
import { readNodeConfig } from '../../start/node-config.ts';
import { TOOL_SYNTAX } from '../rpk/tool-syntax.ts';
import type { Announcer } from '../start/announce.ts';
import { checkDataDirIsUsed, findMemoryOption, overridesOf } from '../start/broker-options.ts';
import { projectChoiceOf } from '../start/compose-options.ts';
import { stopOnSignals, stopWithOwner } from '../start/shutdown.ts';
import { stackLines, upCommand } from './stack-lines.ts';

/** Reads the project, and notes the names of the environment variables that it asks for. */
function readWatchedProject(choice: ProjectChoice): {
  project: ComposeProject;
  readVariables: ReadonlySet<string>;
} {
  const readVariables = new Set<string>();
  const environment = new Proxy(choice.environment, {
    get(all, name: string) {
      readVariables.add(name);
      return all[name];
    },
  });
  return { project: readProject({ ...choice, environment }), readVariables };
}

/** Resolves when the stack is ready. */
export async function startCompose(options: OptionValues, announce: Announcer): Promise<void> {
  const { logLevel, startupLogLevel = logLevel, kafkaVersion, strict = false, dryRun } = options;
  const choice = projectChoiceOf(options);
  const { project, readVariables } = readWatchedProject(choice);
  const logger = new LazyPinoLogger({
    // `odradek logs` shows the output of the set-up scripts.
    level: dryRun ? 'silent' : options['detach'] ? logLevel : startupLogLevel,
    fd: 2,
    pretty: process.stderr.isTTY === true,
  });
  const stop = (): Promise<void> =>
    stack.stop().finally(() => {
      logger.flush();
      exitIfOutputIsStuck();
    });
  const overrides = overridesOf(options);
  const stack: ComposeStack = new ComposeStack(project, {
    logger,
    logLevel,
    kafkaVersion,
    strict,
    shortWaits: options['shortWaits'],
    tools: TOOL_SYNTAX,
    skipped: options['composeSkip'] ?? [],
    dockerCommand: upCommand(choice, 'odradek'),
    ...storageOf(options, project),
    overrides,
    defaults: options['quickRestart'] ? developerDefaults(overrides) : new Map(),
    testing: options['testing'] && {
      host: new (await import('../../testing/host/broker-host.ts')).BrokerHost(),
    },
    onClient: () => tellParent({ event: 'client' }),
    onFailure: () => {
      process.exitCode = 1;
      // A broker logs its failed shutdown itself.
      stop().catch(() => {});
    },
  });
  if (dryRun !== undefined) {
    // The brokers' other configs are known only when their start scripts run.
    readNodeConfig({ kafkaVersion, memory: true });
    return stack.checkPorts(dryRun.freedPorts).finally(() => stack.stop());
  }
  stopWithOwner({ stop }, options);
  stopOnSignals({ stop }, logger);
  try {
    const addresses = await stack.start();
    if (!stack.isStopping) tellParent({ event: 'adminClient', properties: [...stack.adminClient] });
    logger.flush();
    if (!stack.isStopping)
      announce({
        ...addresses,
        configuredPorts: [...stack.ownerByPort.keys()],
        neededVariables: [...readVariables],
        lines: stackLines(stack, choice, project),
      });
    logger.level = logLevel;
    if (!stack.isStopping) announceStartupCompiled();
  } catch (error) {
    if (stack.isStopping) return;
    // The errors of the shutdown only follow from this one.
    logger.flush();
    logger.level = 'silent';
    await stop().catch(() => {});
    throw error;
  }
}

/**
 * A stack that is started from a subfolder belongs to the folder of its file, where `stop` and the client commands look
 * for it. The process stays in a subfolder whose variables contribute to the project.
 */
export function enterProjectDirectory(options: OptionValues): void {
  const hasVariables =
    options['composeEnvFile'] || process.env['COMPOSE_ENV_FILES'] || existsSync('.env');
  if (options['compose'] !== true || process.env['COMPOSE_FILE'] || hasVariables) return;
  options['dataDir'] &&= resolve(options['dataDir']);
  process.chdir(dirname(findFiles(process.cwd())[0]!));
}

/**
 * Returns the directories that `--fresh` empties.
 *
 * @throws {UserError} If they have data behind a link that the user has not named.
 */
export function composeDataDirs(options: OptionValues): string[] {
  const project = readProject(projectChoiceOf(options));
  const dataDir = dataDirOf(options, project);
  const dataDirs = dataDir === undefined ? [] : brokerDataDirs(dataDir, project);
  const link = unnamedLinkOf(options, project);
  if (link !== null && findLogDirs(dataDirs).length > 0) throw linkNotFollowed(link, dataDir);
  return dataDirs;
}

/** Returns where the stack keeps its data and its stamps, and the warnings about that. */
function storageOf(
  options: OptionValues,
  project: ComposeProject,
): { dataDir: string | undefined; stampDir?: string; warnings: readonly string[] } {
  const dataDir = dataDirOf(options, project);
  checkDataDirIsUsed(options);
  const link = unnamedLinkOf(options, project);
  if (dataDir === undefined || link === null) return { dataDir, warnings: [] };
  const stampDir = cachedStampDir(dataDir, process.env);
  const warning =
    `${link} is a symbolic link: the brokers keep their data behind it, ` +
    `but completed set-up scripts are recorded in ${stampDir}`;
  return { dataDir, stampDir, warnings: [warning] };
}

/** Returns the link through which the stack reaches its data, unless the user has named the directory. */
function unnamedLinkOf(options: OptionValues, project: ComposeProject): string | null {
  const isDefault = options['dataDir'] === undefined && dataDirOf(options, project) !== undefined;
  return isDefault ? findDefaultLink(project) : null;
}

function dataDirOf(options: OptionValues, project: ComposeProject): string | undefined {
  const { dataDir, memory, testing } = options;
  if (!memory && !testing)
    return findMemoryOption(options) === null
      ? resolve(dataDir ?? defaultDataDir(project))
      : undefined;
  if (dataDir === undefined) return undefined;
  throw new UserError(
    '--data-dir does not apply: with --memory, --testing or --audit, a stack keeps its data in memory',
  );
}

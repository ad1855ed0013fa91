/** `odradek start --container`: the entry point of the container image, which replaces Kafka's images. */

import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { findCause } from '../../base/error-message.ts';
import { propertiesText } from '../../base/text/properties.ts';
import { UserError } from '../../base/user-error.ts';
import { NewerDataError, NodeIdError } from '../../broker/storage/storage-format.ts';
import { restrictsAccess } from '../../containers/image/access-control.ts';
import { isVariableName } from '../../containers/image/container-options.ts';
import {
  type ContainerRole,
  containerRole,
  serviceVariables,
} from '../../containers/image/container-role.ts';
import { entryVariables } from '../../containers/image/entry/entry-variables.ts';
import { foreignVariableWarnings } from '../../containers/image/entry/foreign-variables.ts';
import { kafkaBroker, redpandaBroker } from '../../containers/image/image-broker.ts';
import { findImage, REPLACES_VARIABLE } from '../../containers/image/images.ts';
import {
  checkKafkaVariables,
  redpandaOptions,
  withRedpandaVariables,
} from '../../containers/image/redpanda-options.ts';
import { ROOT_LOG_LEVEL, rootLogLevel } from '../../containers/image/root-log-level.ts';
import { commandOutput, containerFiles } from '../../containers/image/runtime/container-system.ts';
import { withImage } from '../../containers/image/runtime/image-plan.ts';
import { openRecordDirectory } from '../../containers/image/runtime/record-directory.ts';
import { INIT_SCRIPT } from '../../containers/image/wurstmeister-variables.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import { toUserError } from '../../start/node-config.ts';
import { nodeProperties } from '../../start/node-properties.ts';
import { openSecurity } from '../../start/security/security.ts';
import { DELAY_REMOVED_CONFIG } from '../../start/short-waits.ts';
import { splitKeyValue } from '../key-values.ts';
import { printNote } from '../output.ts';
import { readTopics } from './plan-start.ts';
import { type StartOptions, start } from './start.ts';

const MOUNTED_BROKER_CONFIG = '/mnt/shared/config/server.properties';

export type ContainerArguments = {
  readonly container?: boolean;
  readonly printConfig?: boolean;
  /** The long names of the options on the command line. */
  readonly givenFlags?: readonly string[];
};

/** The options that can change the output of `--print-config`. */
const PRINTED_FLAGS: readonly string[] = [
  ...['--container', '--print-config', '--config', '--override', '--strict', '--kafka-version'],
  ...[
    '--data-dir',
    '--memory',
    '--tier',
    '--admin-port',
    '--console',
    '--registry',
    '--short-waits',
  ],
];

/**
 * Runs the container's broker or service. Each of `settings` is `KEY=VALUE`. `options.configFile` is the output of
 * `--print-config`, to which the environment variables have already been applied.
 */
export async function runContainer(
  options: StartOptions,
  settings: readonly string[],
  args: ContainerArguments,
): Promise<void> {
  if (args.container !== true) {
    const [first] = settings;
    throw new UserError(
      first === undefined || first.includes('=')
        ? '--print-config and KEY=VALUE arguments require --container'
        : `unexpected argument ${first}: pass a properties file with --config`,
    );
  }
  if (options.cluster !== undefined) {
    throw new UserError(
      '--container cannot be combined with --brokers: start one container per broker',
    );
  }
  const { givenFlags = [] } = args;
  const { configFile, ...others } = options;
  const environment = asInReplacedImage(options.environment ?? {}, configFile === undefined);
  const given = new Map([...settings.map(splitKeyValue), ...(options.overrides ?? [])]);
  const variables = { ...environment, ...Object.fromEntries(given) };
  const role = existsSync(MOUNTED_BROKER_CONFIG) ? 'broker' : containerRole(variables);
  if (role !== 'broker' && args.printConfig !== true) {
    checkServiceOptions(role, givenFlags, options);
    await runService(role, options, serviceVariables(variables));
    return;
  }
  if (variables[INIT_SCRIPT] && configFile === undefined) checkInitScript(variables[INIT_SCRIPT]);
  const logDir = await openRecordDirectory(process.env, (text) => printWarning(text, 'note'));
  const image = kafkaBroker(
    {
      environment,
      settings: given,
      configFile,
      hostName: hostname(),
      run: commandOutput,
      warn: printWarning,
    },
    containerFiles(logDir),
  );
  const startOptions = withImage<StartOptions>(
    { ...others, isContainer: true, commandLineOverrides: overridesToCheck(options) },
    image,
    printWarning,
  );
  if (args.printConfig === true) {
    await printConfig(startOptions, givenFlags);
    return;
  }
  const level = givenFlags.includes('--log-level') ? undefined : variables[ROOT_LOG_LEVEL];
  const logLevel = rootLogLevel(level, (text) => printNote(`odradek: ${text}`)) ?? options.logLevel;
  await start({ ...startOptions, logLevel }).catch(withComposeAdvice);
}

function checkInitScript(script: string): void {
  const advice = "run its commands in the container's command";
  if (restrictsAccess(script))
    throw new UserError(`${INIT_SCRIPT} has security settings, but is not run: ${advice}`);
  printWarning(`${INIT_SCRIPT} is ignored: ${advice}`);
}

/** Under `odradek compose`, the image's tag chooses the Kafka release, and the user cannot pass options. */
function withComposeAdvice(error: unknown): never {
  const replaced = process.env[REPLACES_VARIABLE];
  if (!replaced) throw error;
  const newer = findCause(error, NewerDataError);
  if (newer !== null) {
    throw new UserError(
      `${newer.problem}: the records are newer than ${replaced}. Go back to the earlier tag, or delete this container's volume`,
    );
  }
  const other = findCause(error, NodeIdError);
  if (other !== null) {
    throw new UserError(
      `${other.message}. To keep the records, give the service the node id ${other.storedId} again. ` +
        "Otherwise delete this container's volume",
    );
  }
  throw error;
}

/** Applies the defaults and the former names of the image that `odradek compose` has replaced, which it names in a variable. */
function asInReplacedImage(environment: Environment, warns: boolean): Environment {
  const image = findImage(environment[REPLACES_VARIABLE] ?? '');
  if (image === null) return environment;
  for (const text of warns ? foreignVariableWarnings(image, environment) : []) printWarning(text);
  return entryVariables(image, environment, {
    publishedPorts: null,
    hasMountedConfigs: existsSync(MOUNTED_BROKER_CONFIG),
    isOverridden: false,
  });
}

async function printConfig(options: StartOptions, givenFlags: readonly string[]): Promise<void> {
  try {
    const { node: security } = await openSecurity(options);
    const properties = nodeProperties({ ...options, security });
    // In a file, the delay is the user's own.
    properties.delete(DELAY_REMOVED_CONFIG);
    process.stdout.write(propertiesText(properties));
  } catch (error) {
    throw toUserError(error, options);
  }
  for (const flag of givenFlags.filter((it) => !PRINTED_FLAGS.includes(it)))
    printWarning(`${flag} has no effect on the output of --print-config`);
}

/** Omits the variables, which are no configs, and the authorizer, whose former class names are translated. */
function overridesToCheck({
  overrides = new Map(),
}: StartOptions): StartOptions['commandLineOverrides'] {
  return {
    configs: new Map(
      [...overrides].filter(([key]) => !isVariableName(key) && key !== 'authorizer.class.name'),
    ),
    replacedBecause: "the container's other settings or its stored data decide it",
  };
}

/** Warns about the options that describe a broker, in a container that runs none. */
function checkServiceOptions(
  role: Exclude<ContainerRole, 'broker'>,
  givenFlags: readonly string[],
  { overrides = new Map() }: StartOptions,
): void {
  const reason = `the container's variables select the service ${role} instead of a broker`;
  // The parent of `--detach` would wait forever for a broker's addresses, and the others would leave the service open.
  const refused = ['--detach', '--user', '--tls'].find((it) => givenFlags.includes(it));
  if (refused !== undefined) throw new UserError(`${refused} cannot be used, because ${reason}`);
  // The REST proxy has no log.
  const used = ['--container', '--override', ...(role === 'rest' ? [] : ['--log-level'])];
  const ignored = [
    ...givenFlags.filter((it) => !used.includes(it)),
    ...[...overrides.keys()].filter((it) => !isVariableName(it)).map((it) => `--override ${it}`),
  ];
  for (const option of ignored) printWarning(`${option} is ignored, because ${reason}`);
}

/** Runs only a service, in place of `cp-schema-registry`, `cp-kafka-rest` or `cp-kafka-connect`. */
async function runService(
  role: Exclude<ContainerRole, 'broker'>,
  { logLevel }: StartOptions,
  variables: Environment,
): Promise<void> {
  if (role === 'rest') {
    const { serveRest } = await import('../rest/rest.ts');
    await serveRest({ container: true }, variables);
  } else if (role === 'connect') {
    const { runConnect } = await import('../connect/connect.ts');
    await runConnect({ container: true, files: [], logLevel }, variables);
  } else {
    const { runSchemaRegistry } = await import('../schemas/schema-registry.ts');
    await runSchemaRegistry({ container: true, logLevel }, variables);
  }
}

/** Implements `rpk redpanda start`: starts a broker with Redpanda's arguments. */
export async function startAsRedpanda(words: readonly string[]): Promise<void> {
  const logDir = await openRecordDirectory(process.env, (text) => printWarning(text, 'note'));
  const flags = withRedpandaVariables(words, process.env, printWarning);
  const options = redpandaOptions(flags, containerFiles(logDir), hostname(), printWarning);
  checkKafkaVariables(process.env, printWarning);
  const topics = await readTopics(undefined, process.env['ODRADEK_TOPICS_FILE'] || undefined);
  await start(
    withImage<StartOptions>(
      { topics, logLevel: 'info' },
      redpandaBroker(options, process.env),
      printWarning,
    ),
  );
}

/** Prints a warning as plain text, because users copy lines from it. */
function printWarning(message: string, kind: string = 'warning'): void {
  printNote(`odradek: ${kind}: ${message}`);
}

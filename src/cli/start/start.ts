/**
 * `odradek start`: merges the config sources, starts a broker, announces its address, and shuts it down gracefully on a
 * signal.
 */
import { resolve } from 'node:path';
import { HaltError } from '../../base/halt.ts';
import { configWarnings } from '../../broker/core/config/config-effects.ts';
import type { KafkaConfig } from '../../broker/core/config/kafka-config.ts';
import type { RecordingOptions } from '../../broker/recorder/open-recorder.ts';
import { BrokerProcess, StoppedAtStartError } from '../../broker/runtime/broker-process.ts';
import { isUnformatted } from '../../broker/runtime/is-unformatted.ts';
import { checkPortFree } from '../../platform/net/free-ports.ts';
import { exitIfOutputIsStuck } from '../../platform/process/non-blocking-output.ts';
import { LazyPinoLogger, type LogLevel } from '../../platform/process/pino-logger.ts';
import { isAnyHost } from '../../protocol/config/endpoints.ts';
import { startAdmin } from '../../start/admin.ts';
import { type NodeOptions, WILDCARD_ADVERTISED_HOST } from '../../start/node-properties.ts';
import type { FindConnect, FindRegistry } from '../../testing/http/test-target.ts';
import type { MemorySnapshot } from '../../testing/snapshot.ts';
import { announce } from './announce.ts';
import {
  readNodeConfig,
  suspiciousValueWarnings,
  toUserError,
  unknownConfigWarning,
  unusedDataDirWarnings,
} from './node-config.ts';
import type { Ownership } from './parent-exit.ts';
import { ServiceGroup, type ServiceStarter } from './service-group.ts';
import { stopOnSignals, stopWithCluster, stopWithOwner } from './shutdown.ts';
import type { SecuredStart } from './start-security.ts';

export type StartOptions = NodeOptions &
  RecordingOptions &
  Ownership &
  Partial<Pick<SecuredStart, 'certificate' | 'connection'>> & {
    readonly logLevel: LogLevel;
    /** The client port of each broker of a cluster. It takes precedence over `port`. */
    readonly ports?: readonly number[] | undefined;
    /** Returns an example client command, which is printed after the broker's address. */
    readonly invitation?: (bootstrapServers: string) => string;
    /** Set for a broker of a local cluster. The parent process reads its log and tells it when to shut down. */
    readonly member?: { readonly isLogPretty: boolean } | undefined;
    /** Enables the testing API (fault injection and request inspection) on the admin port. */
    readonly testing?: boolean | undefined;
    /** Prints the addresses as one line of JSON. */
    readonly json?: boolean | undefined;
    /** The snapshot that a single broker starts from. */
    readonly from?: MemorySnapshot | undefined;
    /** The embedded services, such as the schema registry. They connect to the broker as clients. */
    readonly services?: readonly ServiceStarter[];
    /** The ports of `services` by server name. They are checked before a data directory is formatted. */
    readonly servicePorts?: { readonly [name: string]: number | undefined };
    /** Called once the broker accepts clients. Resolves to additional lines for standard output. */
    readonly onReady?: (broker: BrokerProcess, config: KafkaConfig) => Promise<readonly string[]>;
  };

export async function start(options: StartOptions): Promise<void> {
  const config = readStartConfig(options);
  const pretty = options.member?.isLogPretty ?? process.stderr.isTTY === true;
  const logger = new LazyPinoLogger({ level: options.logLevel, fd: 2, pretty });
  for (const key of config.unknownKeys) logger.warn(unknownConfigWarning(key, options));
  const warnings = [
    ...configWarnings(config),
    ...suspiciousValueWarnings(config, options),
    ...unusedDataDirWarnings(options),
  ];
  for (const warning of warnings) logger.warn(warning);
  const findRegistry: FindRegistry = () => serviceGroup.findRegistry(options.certificate?.ca);
  const findConnect: FindConnect = () => serviceGroup.findConnect();
  const broker = await newBroker(config, logger, options, { findRegistry, findConnect });
  const serviceGroup: ServiceGroup = new ServiceGroup(broker);
  if (options.member !== undefined) stopWithCluster(serviceGroup);
  else stopWithOwner(serviceGroup, options);
  const forgetSignals = stopOnSignals(serviceGroup, logger);
  try {
    if (isUnformatted(config)) await checkServicePorts(config, options);
    await broker.start();
  } catch (error) {
    forgetSignals();
    logger.flush();
    if (options.member !== undefined) disconnectFromParent();
    if (error instanceof StoppedAtStartError) return;
    throw toUserError(error, options);
  }
  const lines = await serviceGroup.start(options.services ?? [], config, logger);
  const { adminUrl, bootstrapServers } = broker;
  if (options.invitation !== undefined) lines.push(options.invitation(bootstrapServers));
  if (options.onReady !== undefined) lines.push(...(await options.onReady(broker, config)));
  announce(
    {
      ...serviceGroup.urls,
      brokers: [{ nodeId: config.nodeId, bootstrapServers }],
      dataDirs: config.boolean('odradek.memory') ? null : config.logDirs.map((it) => resolve(it)),
      adminUrl,
      consoleUrl: config.boolean('odradek.console') ? adminUrl : null,
      caFile: options.connection?.tlsCa,
      lines,
    },
    options.json === true,
  );
  const advertisesLocalhost = config.advertisedListeners.every(
    ({ host }) => host === WILDCARD_ADVERTISED_HOST,
  );
  if (advertisesLocalhost && config.brokerListeners.some(({ host }) => isAnyHost(host))) {
    logger.warn(
      'the broker advertises localhost, so only clients on this machine can connect: ' +
        'set advertised.listeners to an address that remote clients can reach',
    );
  }
  try {
    await broker.closed;
  } catch (error) {
    // The broker has failed. A `HaltError` is not rethrown, because the broker has already logged its cause.
    process.exitCode = 1;
    if (!(error instanceof HaltError)) throw error;
  } finally {
    await serviceGroup.closeServices();
    logger.flush();
    if (options.member !== undefined) disconnectFromParent();
    exitIfOutputIsStuck();
  }
}

async function checkServicePorts(config: KafkaConfig, options: StartOptions): Promise<void> {
  const host = config.brokerListeners[0]?.host ?? '';
  for (const [name, port] of Object.entries(options.servicePorts ?? {})) {
    if (port !== undefined) await checkPortFree(name, host, port);
  }
}

/** Reads the config. `--testing` requires an admin server, so one is added on a free port if none is configured. */
function readStartConfig(options: StartOptions): KafkaConfig {
  const config = readNodeConfig(options);
  const needsAdmin = options.testing === true && config.adminListener === null;
  return needsAdmin ? readNodeConfig({ ...options, adminPort: 0 }) : config;
}

async function newBroker(
  config: KafkaConfig,
  logger: LazyPinoLogger,
  options: StartOptions,
  services: { readonly findRegistry: FindRegistry; readonly findConnect: FindConnect },
): Promise<BrokerProcess> {
  const { record, recordMegabytes, from } = options;
  const processOptions = { config, logger, record, recordMegabytes, startAdmin };
  try {
    if (options.testing === true) {
      const { newTestingProcess } = await import('../../testing/http/testing-process.ts');
      return newTestingProcess({ ...processOptions, from, ...services });
    }
    if (from === undefined) return new BrokerProcess(processOptions);
    const { TestProcess } = await import('../../testing/test-process.ts');
    return new TestProcess({ ...processOptions, from });
  } catch (error) {
    throw toUserError(error, options);
  }
}

/** Closes the IPC channel to the parent, which would otherwise keep this process alive. */
function disconnectFromParent(): void {
  process.removeAllListeners('disconnect');
  if (process.connected) process.disconnect();
}

/** Endpoints, logging and signal handling of `odradek schema-registry`, `odradek rest` and `odradek connect`. */

import { hostname } from 'node:os';
import type { BrokerLogger } from '../base/logger.ts';
import { UserError } from '../base/user-error.ts';
import { logVersion } from '../base/version.ts';
import type { ServiceKind } from '../containers/image/images.ts';
import { inOwnImageForm, serviceReadyLines } from '../containers/image/ready-log-lines.ts';
import { rootLogLevel } from '../containers/image/root-log-level.ts';
import { openReadyPort, readyFile } from '../containers/image/runtime/ready-port.ts';
import type { ServerCertificate } from '../http/fastify.ts';
import { appliedVariablesText } from '../platform/config/environment.ts';
import { readUserPem } from '../platform/files/user-file.ts';
import { LazyPinoLogger, type LogLevel } from '../platform/process/pino-logger.ts';
import { onStopSignal } from '../platform/process/stop-signals.ts';
import { callersOf, type ServiceSite } from '../services/service-site.ts';
import type { ListenerOptions, ServerProperties } from '../services/settings/server-properties.ts';
import type { ServiceProperties } from '../services/settings/service-properties.ts';
import { type ConnectionOptions, clientOptions } from './client-options.ts';
import { printLine, printNote } from './output.ts';

export type ServiceArguments = ConnectionOptions & {
  /** The path of a properties file in the format of Confluent's Schema Registry or REST Proxy. */
  readonly config?: string | undefined;
  readonly host?: string | undefined;
  readonly port?: number | undefined;
  readonly certificate?: string | undefined;
  readonly key?: string | undefined;
  /**
   * Whether the service runs in place of Confluent's image. It then listens on all interfaces and reports its health.
   */
  readonly container?: boolean | undefined;
};

/** How long a service in a container waits for its brokers by default. Docker Compose starts them at the same time. */
const CONTAINER_INIT_TIMEOUT_MS = 60_000;

export function listenerOptions(args: ServiceArguments): ListenerOptions {
  return { host: args.host, port: args.port, certificate: readCertificate(args) };
}

/** Returns the site of a service that a command runs. The connection options override Confluent's settings. */
export function commandSite(args: ServiceArguments, server: ServerProperties): ServiceSite {
  const bootstrapServer = args.bootstrapServer ?? server.client.get('bootstrap.servers');
  const client = clientOptions({ ...args, bootstrapServer }, process.env, server.client);
  return {
    ...server,
    host: server.host ?? (args.container ? '0.0.0.0' : '127.0.0.1'),
    ca: args.tlsCa === undefined ? undefined : readUserPem(args.tlsCa),
    client,
    callers: callersOf(client),
    initTimeoutMs: args.container ? CONTAINER_INIT_TIMEOUT_MS : 0,
  };
}

/** Reads the files of `--certificate` and `--key`. Returns null if neither is given. */
export function readCertificate({ certificate, key }: ServiceArguments): ServerCertificate | null {
  if (certificate === undefined && key === undefined) return null;
  if (certificate === undefined || key === undefined) {
    throw new UserError('--certificate and --key must be specified together');
  }
  return { cert: readUserPem(certificate), key: readUserPem(key) };
}

/**
 * Starts the service and resolves when a signal has shut it down. A signal during startup, or a second signal, ends the
 * process at once. An explicit signal handler does that, because PID 1 of a container has no default action for
 * SIGTERM.
 */
export async function serveUntilSignal(
  { container, image }: ServiceArguments & { readonly image?: ServiceKind },
  start: () => Promise<{ close(): Promise<void> }>,
): Promise<void> {
  let onSignal = (): void => process.exit(130);
  const forget = onStopSignal(() => onSignal());
  try {
    const service = await start();
    const exit = onSignal;
    const signalled = new Promise<void>((resolve) => {
      onSignal = resolve;
    });
    if (container && image) await announceInContainer(image);
    await signalled;
    onSignal = exit;
    await service.close();
  } finally {
    forget();
  }
}

/** Returns the level from `--log-level`. If that is the default, `log4j.root.loglevel` overrides it. */
export function readLogLevel(properties: ServiceProperties, given: LogLevel = 'info'): LogLevel {
  const level = properties.parsed(['log4j.root.loglevel'], (text, origin) => {
    return rootLogLevel(text, (message) => properties.warn(message), origin);
  });
  return given === 'info' ? (level ?? 'info') : given;
}

/** Names the variables that have set something, except in a container, which is always configured that way. */
export function noteVariables(
  variables: readonly string[],
  { container }: { readonly container?: boolean | undefined },
): void {
  if (variables.length > 0 && container !== true)
    printNote(`odradek: ${appliedVariablesText(variables)}`);
}

/** Logs `warnings` to standard error and runs `serve` with that logger, which is flushed afterwards. */
export async function withLogger(
  level: LogLevel,
  warnings: readonly string[],
  serve: (logger: BrokerLogger) => Promise<void>,
): Promise<void> {
  const logger = new LazyPinoLogger({ level, fd: 2, pretty: process.stderr.isTTY === true });
  logVersion(logger);
  for (const warning of warnings) logger.warn(warning);
  await serve(logger).finally(() => logger.flush());
}

async function announceInContainer(kind: ServiceKind): Promise<void> {
  await openReadyPort(() => 'ready', readyFile(hostname())).catch((error: Error) => {
    printNote(`odradek: ${error.message}`);
  });
  for (const line of inOwnImageForm(serviceReadyLines(kind))) printLine(line);
}

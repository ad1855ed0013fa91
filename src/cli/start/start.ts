/** `odradek start`: launches a broker or a cluster in this process, announces its addresses, and shuts it down on a signal. */

import { HaltError } from '../../base/halt.ts';
import { type BrokerProcess, StoppedAtStartError } from '../../broker/runtime/broker-process.ts';
import { hasRunBefore } from '../../broker/runtime/is-unformatted.ts';
import { canonicalHostName } from '../../platform/net/canonical-host-name.ts';
import {
  announceRestart,
  announceStartupCompiled,
} from '../../platform/process/code-cache-channels.ts';
import { exitIfOutputIsStuck } from '../../platform/process/non-blocking-output.ts';
import type { Ownership } from '../../platform/process/parent-exit.ts';
import type { DryRun } from '../../start/check-launch.ts';
import { checkPorts } from '../../start/check-ports.ts';
import { type Launch, prepareLaunch } from '../../start/launch.ts';
import { toUserError } from '../../start/node-config.ts';
import { plainNode } from '../../start/single-node.ts';
import type { TestPlan } from '../../testing/http/test-launch.ts';
import { type Announcer, printAnnouncement } from './announce.ts';
import { describeLaunch, findReachWarning } from './describe-launch.ts';
import { followCluster, stopOnSignals, stopWithOwner } from './shutdown.ts';

export type StartOptions = TestPlan &
  Ownership & {
    /** Set for a broker of a local cluster. The parent process reads its log and tells it when to shut down. */
    readonly member?: { readonly isLogPretty: boolean } | undefined;
    /** Enables the testing API (fault injection and request inspection) on the admin port. */
    readonly testing?: boolean | undefined;
    /** Receives the addresses when everything is ready. Default: prints them as text. */
    readonly announce?: Announcer;
    /** If set, the options are only checked. */
    readonly dryRun?: DryRun | undefined;
  };

/** Resolves when a single broker has shut down, or when a cluster is ready. */
export async function start(options: StartOptions): Promise<void> {
  const { member, logLevel, dryRun } = options;
  if (dryRun !== undefined) return check(options, dryRun);
  const launch = await prepare(options).catch((error: unknown) => {
    throw toUserError(error, options);
  });
  const { logger, nodes } = launch;
  const broker = nodes.process;
  if (broker !== undefined && hasRunBefore(broker.config)) announceRestart();
  // A cluster finishes its startup before it shuts down. A single node may wait for others indefinitely.
  const stopCluster = (): Promise<void> =>
    starting.then(
      () => launch.stop().finally(exitIfOutputIsStuck),
      () => {},
    );
  const starting = startAndAnnounce(launch, options);
  const owned = broker === undefined ? { stop: stopCluster } : launch;
  if (member !== undefined)
    followCluster(
      owned,
      () => (logger.level = logLevel),
      (urls) => nodes.announce(urls),
    );
  else stopWithOwner(owned, options);
  const forgetSignals = stopOnSignals(owned, logger);
  let isReady = false;
  try {
    isReady = await starting;
    if (isReady && broker !== undefined) await serve(launch, broker);
  } finally {
    if (!isReady) forgetSignals();
    logger.flush();
    if (member !== undefined) disconnectFromParent();
  }
}

/** Adds what every launch of this command has. */
export function withProcessSettings(options: StartOptions): TestPlan {
  const { member, logLevel, startupLogLevel = logLevel } = options;
  return {
    hostName: canonicalHostName(),
    isLogPretty: member?.isLogPretty ?? process.stderr.isTTY === true,
    checkConfigs:
      member === undefined
        ? (configs, services) => checkPorts(options, configs, services)
        : undefined,
    ...options,
    // The parent of a cluster prints the warnings once for all brokers, and says when the startup has ended.
    ...(member !== undefined && { onWarning: () => {}, logLevel: startupLogLevel }),
  };
}

/** Resolves to false if a shutdown has interrupted the startup. After an error, nothing is left running. */
export async function startAndAnnounce(launch: Launch, options: StartOptions): Promise<boolean> {
  const { announce = (it) => printAnnouncement(it, false) } = options;
  try {
    await launch.start(() => {
      const warning = findReachWarning(launch);
      if (warning !== null) launch.warn(warning);
      announce(describeLaunch(launch));
    });
  } catch (error) {
    if (error instanceof StoppedAtStartError) return false;
    throw toUserError(error, options);
  }
  return true;
}

async function check(options: StartOptions, dryRun: DryRun): Promise<void> {
  const { checkLaunch } = await import('../../start/check-launch.ts');
  const plan = { ...withProcessSettings(options), requiresAdmin: options.testing === true };
  await checkLaunch(plan, dryRun).catch((error: unknown) => {
    throw toUserError(error, options);
  });
}

async function prepare(options: StartOptions): Promise<Launch> {
  const plan = withProcessSettings(options);
  const { from } = plan;
  if (options.testing === true)
    return (await import('../../testing/http/test-launch.ts')).prepareTestLaunch(plan);
  if (from === undefined) return prepareLaunch(plan, plainNode);
  const { restoredNode } = await import('../../testing/control/controlled-broker.ts');
  return prepareLaunch(plan, (context) => restoredNode(context, from));
}

async function serve({ logger, services }: Launch, { closed }: BrokerProcess): Promise<void> {
  announceStartupCompiled();
  try {
    await closed;
  } catch (error) {
    // The broker has failed. A `HaltError` is not rethrown, because the broker has already logged its cause.
    process.exitCode = 1;
    if (!(error instanceof HaltError)) throw error;
  } finally {
    await services.close();
    logger.flush();
    exitIfOutputIsStuck();
  }
}

/** Closes the IPC channel to the parent, which would otherwise keep this process alive. */
function disconnectFromParent(): void {
  process.removeAllListeners('disconnect');
  if (process.connected) process.disconnect();
}

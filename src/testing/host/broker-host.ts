/**
 * Runs many independent in-memory brokers and clusters in this process. Each is what `odradek start --testing --memory`
 * runs, with its own ports, data, clock, faults, audit and log. They share the loaded code and one memory limit.
 */

import { UserError } from '../../base/user-error.ts';
import { type LimitShare, SharedLimit } from '../../broker/runtime/memory/memory-disk-limit.ts';
import { canonicalHostName } from '../../platform/net/canonical-host-name.ts';
import { SerialQueue } from '../../platform/serial-queue.ts';
import { endThreadReuse, reuseServiceThreads } from '../../services/worker/thread-reuse.ts';
import type { LaunchAddresses } from '../../start/addresses.ts';
import { toUserError } from '../../start/node-config.ts';
import type { ConnectSpec } from '../../start/services/service-spec.ts';
import type { TestTarget } from '../control/test-target.ts';
import { prepareTestLaunch, type TestLaunch, type TestPlan } from '../http/test-launch.ts';
import { ErrorScope } from './error-scope.ts';

export type HostedOptions = TestPlan & {
  /** Takes each line of the log: JSON, without a line break. Default: the log is discarded. */
  readonly onLog?: (line: string) => void;
};

/** A broker or a cluster in a host. */
export type HostedLaunch = {
  readonly launch: TestLaunch;
  readonly announcement: LaunchAddresses;
  readonly target: TestTarget;
  /** Resolves when the ports are closed: to null after `remove`, or to the error that has ended the broker. */
  readonly ended: Promise<Error | null>;
  /** Starts Connect beside the running broker. Throws a `UserError` if it already runs, or a setting is invalid. */
  addConnect(spec: ConnectSpec): Promise<LaunchAddresses>;
  /** Ends the broker without a controlled shutdown, and discards its data. A second call does nothing. */
  remove(): Promise<void>;
};

export class BrokerHost {
  private readonly limit: SharedLimit;
  /** The brokers that are starting or running. */
  private readonly brokers: Set<Promise<HostedLaunch>> = new Set();
  private isClosed: boolean = false;

  constructor(limit: SharedLimit = new SharedLimit()) {
    this.limit = limit;
    reuseServiceThreads(this);
  }

  /**
   * Starts a broker or a cluster, on free ports unless the options name others.
   *
   * @throws {UserError} If an option is invalid or a port is in use. Nothing is left running.
   */
  create(options: HostedOptions): Promise<HostedLaunch> {
    if (this.isClosed) return Promise.reject(new UserError('the host is shutting down'));
    const shares: LimitShare[] = [];
    const plan: TestPlan = {
      hostName: canonicalHostName(),
      ...options,
      defaultPort: 0,
      memory: true,
      logOutput: { write: (line) => options.onLog?.(line.trimEnd()) },
      newLimit: () => {
        const share = this.limit.newShare();
        shares.push(share);
        return share.limitAt;
      },
    };
    const scope = new ErrorScope();
    const creating = scope
      .run(() => runInScope(plan, scope))
      .catch((error: unknown) => {
        throw toUserError(error, options);
      });
    const forget = (): void => {
      scope.onError = null;
      this.brokers.delete(creating);
      for (const share of shares) share.release();
    };
    this.brokers.add(creating);
    creating.then(({ ended }) => ended).then(forget, forget);
    return creating;
  }

  /** Removes all brokers, including those that are still starting. */
  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.allSettled([...this.brokers].map(async (it) => (await it).remove()));
    await endThreadReuse(this);
  }
}

async function runInScope(plan: TestPlan, scope: ErrorScope): Promise<HostedLaunch> {
  const launch = await prepareTestLaunch(plan);
  const uncaught = new Promise<Error>((resolve) => {
    scope.onError = (error) => {
      launch.logger.error(`the broker is shutting down: ${error.message}`, { stack: error.stack });
      resolve(error);
    };
  });
  // The addresses include the CA's file, which may fail to be written.
  const starting = launch.start(() => launch.addresses);
  const interruption = await Promise.race([starting, uncaught]);
  if (interruption instanceof Error) {
    // The interrupted startup may never finish. If it fails, it closes what it has opened.
    starting.then(
      () => launch.kill(),
      () => {},
    );
    throw interruption;
  }
  let end: (failure: Error | null) => void;
  const ended = new Promise<Error | null>((resolve) => {
    end = resolve;
    // A cluster outlives the failure of its members.
    launch.nodes.process?.closed.catch(resolve);
    void uncaught.then(resolve);
  }).then(async (failure) => {
    await launch.kill();
    return failure;
  });
  const remove = async (): Promise<void> => {
    end(null);
    await ended;
  };
  const turns = new SerialQueue();
  const addConnect = (spec: ConnectSpec): Promise<LaunchAddresses> =>
    turns.run(async () => {
      if (launch.services.connect !== null) throw new UserError('Connect is already running');
      await scope
        .run(() => launch.addService(spec))
        .catch((error: unknown) => {
          throw toUserError(error);
        });
      return launch.addresses;
    });
  return {
    launch,
    announcement: launch.addresses,
    target: launch.nodes.target,
    ended,
    addConnect,
    remove,
  };
}

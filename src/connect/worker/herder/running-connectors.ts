/**
 * The instances of Java connectors, which the leader runs for as long as they are started, because they may watch their
 * external systems. Other connectors only compute task configs, and have no instance.
 */
import type { BrokerLogger } from '../../../base/logger.ts';
import { waitAtMost } from '../../../platform/timers.ts';
import type { WorkerCore } from '../../core/worker-core.ts';
import type { ConnectorHost, RunningConnector } from '../../data/hosted-plugin.ts';
import { partitionId } from '../../data/positions.ts';
import type { WorkerSettings } from '../settings/worker-settings.ts';
import { errorTrace } from '../tasks/error-trace.ts';
import type { ConnectorSpec, TaskRuntime } from '../tasks/task-runtime.ts';

type Ports = {
  readonly core: WorkerCore;
  readonly settings: WorkerSettings;
  readonly runtime: TaskRuntime;
  readonly logger: BrokerLogger;
  scheduleReconcile(): void;
};

type Instance = {
  readonly run: number;
  readonly abort: AbortController;
  readonly started: Promise<RunningConnector>;
};

export class RunningConnectors {
  private readonly ports: Ports;
  private readonly instanceByName: Map<string, Instance> = new Map();
  private readonly stoppingByName: Map<string, Promise<unknown>> = new Map();

  constructor(ports: Ports) {
    this.ports = ports;
  }

  /** Returns the connector's instance for a run (see `LeaderJobs.runOf`), and starts it if there is none. */
  async get(spec: ConnectorSpec, host: ConnectorHost, run: number): Promise<RunningConnector> {
    const { name } = spec;
    if (this.instanceByName.get(name)?.run !== run) {
      this.stop(name);
      const abort = new AbortController();
      this.instanceByName.set(name, {
        run,
        abort,
        started: this.start(spec, host, run, abort.signal),
      });
    }
    try {
      return await this.instanceByName.get(name)!.started;
    } catch (error) {
      this.instanceByName.delete(name);
      throw error;
    }
  }

  stopObsolete(): void {
    for (const [name, { run }] of this.instanceByName)
      if (this.ports.core.connectors.runOf(name) !== run) this.stop(name);
  }

  async close(): Promise<void> {
    for (const name of this.instanceByName.keys()) this.stop(name);
    await Promise.all(this.stoppingByName.values());
  }

  private async start(
    spec: ConnectorSpec,
    host: ConnectorHost,
    run: number,
    signal: AbortSignal,
  ): Promise<RunningConnector> {
    const { ports } = this;
    const { name } = spec;
    await this.stoppingByName.get(name);
    return host.start(Object.fromEntries(spec.config), {
      name,
      signal,
      async readOffsets(partitions) {
        const stored = await ports.runtime.readOffsets(spec);
        const offsetById = new Map(stored.map((it) => [partitionId(it.partition), it.offset]));
        return partitions.map((it) => offsetById.get(partitionId(it)) ?? null);
      },
      reconfigure() {
        ports.core.connectors.onReconfigure(name, run);
        ports.scheduleReconcile();
      },
      fail(error) {
        ports.logger.error(`the connector ${name} has failed: ${error.message}`);
        ports.core.connectors.onInstanceFailed(name, run, errorTrace(error));
        ports.scheduleReconcile();
      },
    });
  }

  private stop(name: string): void {
    const closing = this.instanceByName.get(name)?.started.then(
      (it) => it.close(),
      () => {},
    );
    if (closing === undefined) return;
    this.instanceByName.get(name)!.abort.abort();
    this.instanceByName.delete(name);
    const stopping = waitAtMost(closing, this.ports.settings.taskShutdownTimeoutMs).then(() => {
      if (this.stoppingByName.get(name) === stopping) this.stoppingByName.delete(name);
    });
    this.stoppingByName.set(name, stopping);
  }
}

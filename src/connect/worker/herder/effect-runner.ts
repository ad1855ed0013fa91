/** Carries out the effects of `WorkerCore`, and reports their outcomes to it. */

import type { BrokerLogger } from '../../../base/logger.ts';
import { runAsActivity } from '../../../platform/process/activity-trace.ts';
import { nowMs, wallMs } from '../../../platform/real-time.ts';
import { sleep } from '../../../platform/timers.ts';
import { classNameOf, encodeConfigRecord, type Properties } from '../../core/config-records.ts';
import type { Command } from '../../core/decide.ts';
import { encodeStatusRecord, type StatusRecord } from '../../core/status-records.ts';
import { parseTaskId, type TaskId } from '../../core/task-id.ts';
import type { WorkerCore } from '../../core/worker-core.ts';
import type { Effect } from '../../core/worker-view.ts';
import { ConnectError } from '../../data/errors.ts';
import type { WorkerSettings } from '../settings/worker-settings.ts';
import { errorTrace } from '../tasks/error-trace.ts';
import type { TaskHandle, TaskListener, TaskMetrics, TaskRuntime } from '../tasks/task-runtime.ts';
import type { LoggerLevels } from './logger-levels.ts';
import { RunningConnectors } from './running-connectors.ts';
import type { Store } from './stores.ts';
import { computeTaskConfigs, resolveConfig } from './task-configs.ts';
import type { WorkerMemory } from './worker-memory.ts';

export type EffectPorts = {
  readonly core: WorkerCore;
  readonly settings: WorkerSettings;
  readonly runtime: TaskRuntime;
  readonly configStore: Store;
  readonly statusStore: Store;
  readonly loggers: LoggerLevels;
  readonly logger: BrokerLogger;
  readonly isClosed: boolean;
  submit(command: Command): Promise<void>;
  /** Called after each change of `core`. */
  scheduleReconcile(): void;
};

type EffectOf<Type> = Extract<Effect, { type: Type }>;

const STATUS_RETRY_BACKOFF_MS = 1000;

export class EffectRunner {
  readonly connectors: RunningConnectors;
  private readonly ports: EffectPorts;
  private readonly handleById: Map<TaskId, TaskHandle> = new Map();
  private readonly memory: WorkerMemory;
  private readonly quarantined: Map<string, string>;

  constructor(ports: EffectPorts, memory: WorkerMemory) {
    this.ports = ports;
    this.connectors = new RunningConnectors(ports);
    this.memory = memory;
    this.quarantined = new Map(memory.quarantined);
  }

  run(effect: Effect): void {
    switch (effect.type) {
      case 'start-task':
        runAsActivity(parseTaskId(effect.id).connector, () => this.startTask(effect));
        break;
      case 'pause-task':
        this.handleById.get(effect.id)?.pause();
        break;
      case 'resume-task':
        this.handleById.get(effect.id)?.resume();
        break;
      case 'stop-task':
        void this.stopTask(effect.id);
        break;
      case 'configure':
        void this.runJob(effect.connector, () => this.configure(effect));
        break;
      case 'fence':
        void this.runJob(effect.connector, () => this.fence(effect));
        break;
      case 'write-statuses':
        void this.writeStatuses(effect.records);
        break;
    }
  }

  /** Lets a connector that has crashed the worker run again, the next time that it is started. */
  endQuarantine(connector: string): void {
    if (this.quarantined.delete(connector)) void this.memory.release(connector);
  }

  taskMetrics(): [TaskId, TaskMetrics][] {
    return Array.from(this.handleById, ([id, { metrics }]) => [id, metrics]);
  }

  /** Makes the connector's tasks report their topics again. */
  forgetTopics(connector: string): void {
    for (const [id, handle] of this.handleById) {
      if (parseTaskId(id).connector === connector) handle.forgetTopics();
    }
  }

  private startTask(effect: EffectOf<'start-task'>): void {
    const { id, connectorConfig, taskConfig, tasksOffset, isPaused } = effect;
    const { connector: name, task } = parseTaskId(id);
    const listener = this.newListener(id);
    const crashTrace = this.quarantined.get(name);
    if (crashTrace !== undefined) {
      listener.onState({ state: 'FAILED', trace: crashTrace });
      return;
    }
    try {
      const spec = {
        connector: { name, config: this.resolve(connectorConfig) },
        task,
        taskConfig: this.resolve(taskConfig),
        isPaused,
        logger: this.ports.loggers.logger(taskConfig.get('task.class') ?? name),
        checkIsCurrent: () => this.checkIsCurrent(name, tasksOffset),
      };
      this.handleById.set(id, this.ports.runtime.startTask(spec, listener));
    } catch (error) {
      this.ports.logger.error(`cannot start the task ${id}: ${(error as Error).message}`);
      listener.onState({ state: 'FAILED', trace: errorTrace(error) });
    }
  }

  private newListener(id: TaskId): TaskListener {
    const { ports } = this;
    const { connector, task } = parseTaskId(id);
    return {
      onState: (reported) => {
        ports.core.tasks.onState(id, { trace: null, ...reported });
        ports.scheduleReconcile();
      },
      onTopic: (topic) => {
        if (!ports.settings.tracksTopics) return;
        ports.core.onTopicUsed(connector, topic, { task, discoveredAtMs: wallMs() });
        ports.scheduleReconcile();
      },
      onReconfigure: () => void this.requestReconfiguration(connector),
    };
  }

  /** Asks the leader to compute the task configs again. A restart request changes no config, so any worker may write it. */
  private async requestReconfiguration(connector: string): Promise<void> {
    const record = { type: 'restart', connector, includeTasks: false, onlyFailed: false } as const;
    try {
      await this.ports.configStore.write([encodeConfigRecord(record)]);
    } catch (error) {
      this.warn(`cannot request new task configs for ${connector}`, error);
    }
  }

  private async checkIsCurrent(connector: string, tasksOffset: number): Promise<void> {
    await this.ports.configStore.readToEnd();
    if (this.ports.core.config.connectors.get(connector)?.tasksOffset === tasksOffset) return;
    throw new ConnectError(
      'The task was not started, because the connector has newer task configs',
    );
  }

  private async stopTask(id: TaskId): Promise<void> {
    const handle = this.handleById.get(id);
    this.handleById.delete(id);
    await handle?.stop();
    this.ports.core.tasks.onStopped(id);
    this.ports.scheduleReconcile();
  }

  private async configure(job: EffectOf<'configure'>): Promise<void> {
    const { connector, config, configOffset, isStopped } = job;
    const { core, runtime } = this.ports;
    const run = core.connectors.runOf(connector)!;
    // A Java plug-in may have been installed since the class was found missing.
    if (!isStopped && core.classOf(config) === null)
      core.onClassLoaded(
        classNameOf(config),
        await runtime.plugins.find('connector', classNameOf(config)),
      );
    const tasks = isStopped
      ? []
      : await computeTaskConfigs(config, runtime, (host, resolved) =>
          this.connectors.get({ name: connector, config: resolved }, host, run),
        );
    await this.ports.submit({ type: 'put-tasks', connector, configOffset, tasks });
  }

  private async fence({
    connector,
    config,
    taskCount,
    tasksOffset,
  }: EffectOf<'fence'>): Promise<void> {
    if (taskCount > 0) {
      await this.ports.runtime.fenceProducers(
        { name: connector, config: this.resolve(config) },
        taskCount,
      );
    }
    await this.ports.submit({ type: 'record-fencing', connector, tasksOffset });
  }

  private async runJob(connector: string, job: () => Promise<void>): Promise<void> {
    let trace = this.quarantined.get(connector) ?? null;
    try {
      await (trace === null ? runAsActivity(connector, job) : undefined);
    } catch (error) {
      this.warn(`the connector ${connector} failed, retrying`, error);
      trace = errorTrace(error);
    }
    this.ports.core.connectors.onFinished(connector, trace, nowMs());
    this.ports.scheduleReconcile();
  }

  private async writeStatuses(records: readonly StatusRecord[]): Promise<void> {
    try {
      await this.ports.statusStore.write(records.map(encodeStatusRecord));
    } catch (error) {
      if (this.ports.isClosed) return;
      this.warn('cannot write to the status topic, retrying', error);
      await sleep(STATUS_RETRY_BACKOFF_MS);
    }
    this.ports.core.onStatusesWritten();
    this.ports.scheduleReconcile();
  }

  private resolve(config: Properties): Properties {
    return resolveConfig(config, this.ports.runtime.files);
  }

  private warn(message: string, error: unknown): void {
    if (!this.ports.isClosed) this.ports.logger.warn(`${message}: ${(error as Error).message}`);
  }
}

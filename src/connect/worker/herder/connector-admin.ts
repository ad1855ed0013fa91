/**
 * The operations of the REST API that change connectors. They run on the leader, one at a time for each connector, so
 * that a check and the change that depends on it cannot be separated by another request.
 */

import { SerialQueue } from '../../../platform/serial-queue.ts';
import type { Properties, RestartScope, TargetState } from '../../core/config-records.ts';
import type { StoredConnector } from '../../core/config-state.ts';
import { encodeStatusRecord } from '../../core/status-records.ts';
import type { Position } from '../../data/record.ts';
import type { ConnectorSpec, OffsetChange } from '../tasks/task-runtime.ts';
import { ApiError, WrongWorkerError } from './api-error.ts';
import type { Herder } from './herder.ts';
import { resolveConfig } from './task-configs.ts';
import { checkConnector, type SubmittedConfig } from './validate.ts';

/** The connector as a request has left it. `taskCount` is from before the request. */
export type PutResult = {
  readonly config: Properties;
  readonly taskCount: number;
  readonly isCreated: boolean;
};

const TASK_STOP_TIMEOUT_MS = 60_000;

export class ConnectorAdmin {
  private readonly herder: Herder;
  private readonly queueByName: Map<string, { readonly queue: SerialQueue; users: number }> =
    new Map();

  constructor(herder: Herder) {
    this.herder = herder;
  }

  /** Returns a connector. Before it reports 404, it catches up with what other workers have written. */
  async get(
    name: string,
    missing: string = `Connector ${name} not found`,
  ): Promise<StoredConnector> {
    const find = (): StoredConnector | undefined => this.herder.core.config.connectors.get(name);
    if (find() === undefined) await this.herder.configStore.readToEnd();
    const stored = find();
    if (stored === undefined) throw new ApiError(404, missing);
    return stored;
  }

  create(name: string, config: SubmittedConfig, initialState?: TargetState): Promise<PutResult> {
    return this.exclusively(name, () => {
      if (this.herder.core.config.connectors.has(name)) {
        throw new ApiError(409, `Connector ${name} already exists`);
      }
      return this.store(name, config, initialState);
    });
  }

  put(name: string, config: SubmittedConfig): Promise<PutResult> {
    return this.exclusively(name, () => this.store(name, config));
  }

  /** Changes some settings. A null value removes one. */
  patch(name: string, changes: SubmittedConfig): Promise<PutResult> {
    return this.exclusively(name, async () => {
      const merged = [...new Map([...(await this.get(name)).config, ...changes])];
      return this.store(name, new Map(merged.filter(([, value]) => value !== null)));
    });
  }

  delete(name: string): Promise<void> {
    return this.exclusively(name, async () => {
      await this.get(name);
      await this.herder.submit({ type: 'delete', connector: name });
      // A connector that is created with the same name must not inherit the topics.
      await this.resetTopics(name);
    });
  }

  setTargetState(name: string, state: TargetState): Promise<void> {
    return this.exclusively(name, async () => {
      await this.get(name, `Unknown connector ${name}`);
      await this.herder.submit({ type: 'set-target-state', connector: name, state });
    });
  }

  restart(name: string, scope: RestartScope): Promise<void> {
    return this.exclusively(name, async () => {
      await this.get(name, `Unknown connector: ${name}`);
      await this.herder.submit({ type: 'restart', connector: name, ...scope });
    });
  }

  /** Any worker may call it. */
  async resetTopics(name: string): Promise<void> {
    const { statusStore, core } = this.herder;
    await statusStore.readToEnd();
    await statusStore.write(core.topicTombstones(name).map(encodeStatusRecord));
  }

  /** Any worker may call it. */
  async readOffsets(name: string): Promise<Position[]> {
    return this.herder.runtime.readOffsets(this.specOf(await this.get(name)));
  }

  /** Stores the given offsets, or removes all offsets if `positions` is null. */
  changeOffsets(name: string, positions: readonly Position[] | null): Promise<OffsetChange> {
    const { herder } = this;
    return this.exclusively(name, async () => {
      const stored = await this.get(name);
      if (herder.core.config.targetState(name) !== 'STOPPED' || stored.tasks.length > 0) {
        throw new ApiError(
          400,
          'Connectors must be in the STOPPED state before their offsets can be modified. This can be done for the ' +
            `specified connector by issuing a 'PUT' request to the '/connectors/${name}/stop' endpoint`,
        );
      }
      await this.excludeOldTasks(stored);
      const spec = this.specOf(stored);
      return positions === null
        ? herder.runtime.resetOffsets(spec)
        : herder.runtime.alterOffsets(spec, positions);
    });
  }

  /** Ensures that no task of a stopped connector commits an offset from now on. */
  private async excludeOldTasks(stored: StoredConnector): Promise<void> {
    const { herder } = this;
    const { core } = herder;
    const { name: connector, tasksOffset } = stored;
    const haveStopped = (): boolean => {
      return (
        (core.membership?.barrier ?? Infinity) > tasksOffset &&
        core.classOf(stored.config) !== undefined
      );
    };
    if (!(await herder.until(haveStopped, TASK_STOP_TIMEOUT_MS)) || !core.membership?.isLeader) {
      throw new WrongWorkerError();
    }
    if (!core.isExactlyOnce(stored.config) || !core.config.needsFencing(stored)) return;
    await herder.runtime.fenceProducers(
      this.specOf(stored),
      core.config.taskCountToFence(connector),
    );
    await herder.submit({ type: 'record-fencing', connector, tasksOffset });
  }

  private async store(
    name: string,
    submitted: SubmittedConfig,
    initialState?: TargetState,
  ): Promise<PutResult> {
    const { settings, runtime, core } = this.herder;
    const givenName = submitted.get('name');
    if (typeof givenName === 'string' && givenName !== name) {
      throw new ApiError(
        400,
        `Connector name configuration (${givenName}) doesn't match connector name in the URL (${name})`,
      );
    }
    const context = { settings, plugins: runtime.plugins, files: runtime.files };
    const { config, plugin, warnings } = await checkConnector(
      new Map(submitted).set('name', name),
      context,
    );
    for (const warning of warnings) this.herder.logger.warn(`[${name}] ${warning}`);
    core.onClassLoaded(config.get('connector.class')!.trim(), plugin);
    const before = core.config.connectors.get(name);
    const result = {
      config,
      taskCount: before?.tasks.length ?? 0,
      isCreated: before === undefined,
    };
    await this.herder.submit({
      type: 'put',
      connector: name,
      config,
      ...(initialState && { initialState }),
    });
    return result;
  }

  private specOf({ name, config }: StoredConnector): ConnectorSpec {
    return { name, config: resolveConfig(config, this.herder.runtime.files) };
  }

  private async exclusively<Result>(
    name: string,
    operation: () => Promise<Result>,
  ): Promise<Result> {
    const entry = this.queueByName.get(name) ?? { queue: new SerialQueue(), users: 0 };
    this.queueByName.set(name, entry);
    entry.users++;
    try {
      return await entry.queue.run(async () => {
        if (this.herder.findLeader() !== 'self') throw new WrongWorkerError();
        await this.herder.configStore.readToEnd();
        return operation();
      });
    } finally {
      if (--entry.users === 0) this.queueByName.delete(name);
    }
  }
}

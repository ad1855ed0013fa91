/** The JSON of connectors and their statuses, as Apache Kafka's REST API returns it. */
import type { Properties, RestartScope } from '../core/config-records.ts';
import type { StoredConnector } from '../core/config-state.ts';
import type { InstanceState, Status } from '../core/status-records.ts';
import { taskId } from '../core/task-id.ts';
import type { WorkerCore } from '../core/worker-core.ts';

type InstanceJson = {
  readonly state: InstanceState;
  readonly worker_id: string;
  readonly version: string | null;
  readonly trace?: string;
};

type TaskJson = InstanceJson & { readonly id: number };

export type StatusJson = {
  readonly name: string;
  readonly connector: InstanceJson;
  readonly tasks: readonly TaskJson[];
  readonly type: string;
};

export function infoJson(
  core: WorkerCore,
  name: string,
  config: Properties,
  taskCount: number,
): object {
  const tasks = Array.from({ length: taskCount }, (_, task) => ({ connector: name, task }));
  return { name, config: Object.fromEntries(config), tasks, type: typeOf(core, config) };
}

export function statusJson(core: WorkerCore, { name, config, tasks }: StoredConnector): StatusJson {
  return {
    name,
    connector: instanceJson(core.statusOf('connector', name)),
    tasks: tasks.map((_, id) => ({ id, ...instanceJson(core.statusOf('task', taskId(name, id))) })),
    type: typeOf(core, config),
  };
}

/** Marks the instances that a restart request applies to. */
export function restartingJson(
  status: StatusJson,
  { includeTasks, onlyFailed }: RestartScope,
): StatusJson {
  const mark = <Json extends InstanceJson>(instance: Json): Json => {
    return onlyFailed && instance.state !== 'FAILED'
      ? instance
      : { ...instance, state: 'RESTARTING' };
  };
  return {
    ...status,
    connector: mark(status.connector),
    tasks: includeTasks ? status.tasks.map(mark) : status.tasks,
  };
}

/** An instance without a status is listed as UNASSIGNED, so that a check of all tasks cannot pass before they start. */
function instanceJson(status: Status | undefined): InstanceJson {
  const { state = 'UNASSIGNED', workerId = '', version = null, trace = null } = status ?? {};
  return { state, worker_id: workerId, version, ...(trace !== null && { trace }) };
}

function typeOf(core: WorkerCore, config: Properties): string {
  return core.classOf(config)?.kind ?? 'unknown';
}

/**
 * The connectors that `reconcile` must examine, so that its cost depends on what has changed and not on the number of
 * connectors. An event adds a connector, which stays until it is settled: until only another event can give it work.
 */
import { parseTaskId, type TaskId } from './task-id.ts';

export class Unsettled {
  readonly connectors: Set<string> = new Set();
  /** Each connector's tasks that are assigned to this worker, run on it, or have a status. */
  private readonly idsByConnector: Map<string, Set<TaskId>> = new Map();

  add(connector: string): void {
    this.connectors.add(connector);
  }

  addTask(id: TaskId): void {
    const { connector } = parseTaskId(id);
    this.idsByConnector.set(
      connector,
      (this.idsByConnector.get(connector) ?? new Set<TaskId>()).add(id),
    );
    this.add(connector);
  }

  /** Adds these connectors, and every connector that has a known task. */
  addAll(connectors: Iterable<string>): void {
    for (const connector of [...connectors, ...this.idsByConnector.keys()]) this.add(connector);
  }

  tasksOf(connector: string): TaskId[] {
    return [...(this.idsByConnector.get(connector) ?? [])];
  }

  /** Removes a connector, and forgets those of its tasks that are no longer in use. */
  settle(connector: string, isInUse: (id: TaskId) => boolean): void {
    const ids = this.tasksOf(connector).filter(isInUse);
    if (ids.length === 0) this.idsByConnector.delete(connector);
    else this.idsByConnector.set(connector, new Set(ids));
    this.connectors.delete(connector);
  }
}

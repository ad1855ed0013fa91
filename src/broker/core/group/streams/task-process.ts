/** A Kafka Streams process and its members during task assignment (Kafka's ProcessState). */
import { inHashOrder } from '../../../../base/text/java-hash.ts';
import { JavaQueue } from './java-order.ts';

/** A member and its tasks during assignment. Tasks are identified by number. */
export type TaskOwner = {
  readonly memberId: string;
  readonly process: TaskProcess;
  readonly active: Set<number>;
  readonly standby: Set<number>;
};

type Loaded = { readonly owner: TaskOwner; taskCount: number };

export class TaskProcess {
  private readonly ownerById: Map<string, TaskOwner> = new Map();
  private readonly tasks: Set<number> = new Set();
  private taskCount = 0;
  private byLoad: JavaQueue<Loaded> | null = null;

  /** The average number of tasks per member of this process. */
  get load(): number {
    return this.taskCount / this.ownerById.size;
  }

  addMember(memberId: string): TaskOwner {
    const owner = {
      memberId,
      process: this,
      active: new Set<number>(),
      standby: new Set<number>(),
    };
    this.ownerById.set(memberId, owner);
    return owner;
  }

  /** Returns true if the process has the task as active or standby. A process may have each task only once. */
  hasTask(task: number): boolean {
    return this.tasks.has(task);
  }

  /** Assigns the task to a member and returns the member's new task count. */
  give(owner: TaskOwner, task: number, isActive: boolean): number {
    this.byLoad = null;
    return this.add(owner, task, isActive);
  }

  giveLeastLoaded(task: number, isActive: boolean): number {
    this.byLoad ??= new JavaQueue(
      inHashOrder(this.ownerById.keys()).map((memberId) => {
        const owner = this.ownerById.get(memberId)!;
        return { owner, taskCount: taskCountOf(owner) };
      }),
      (loaded) => loaded.taskCount,
    );
    const least = this.byLoad.poll()!;
    least.taskCount = this.add(least.owner, task, isActive);
    this.byLoad.add(least);
    return least.taskCount;
  }

  private add(owner: TaskOwner, task: number, isActive: boolean): number {
    this.taskCount++;
    this.tasks.add(task);
    (isActive ? owner.active : owner.standby).add(task);
    return taskCountOf(owner);
  }
}

export function taskCountOf({ active, standby }: TaskOwner): number {
  return active.size + standby.size;
}

/**
 * Decides which instance runs each task, and which instances keep copies of its state.
 *
 * The target is balanced for each sub-topology and in total, and moves as few tasks as that allows. A
 * stateful task moves only when its new owner has caught up with the changelogs (KIP-441). Until then the
 * new owner warms up a copy, and requests a rebalance when it is ready. The broker's assignor for streams
 * groups is not reused, because it does not know which copies are up to date.
 */

export type AssignableTask = {
  readonly id: string;
  readonly subtopologyId: number;
  readonly isStateful: boolean;
};

/** What an instance reports when it joins. */
export type InstanceState = {
  readonly id: string;
  /** The tasks that the instance currently runs. No task has two owners. */
  readonly owned: ReadonlySet<string>;
  /** The tasks for which the instance has up-to-date standby state. */
  readonly caughtUp: ReadonlySet<string>;
  /** The tasks for which the instance has any local state. */
  readonly stored: ReadonlySet<string>;
};

export type InstanceAssignment = {
  readonly active: string[];
  readonly standby: string[];
  /** Warm-up tasks: standby copies that become active tasks once they have caught up with their changelogs. */
  readonly warmup: string[];
};

/** The maximum number of warm-up tasks on one instance. It bounds the restore traffic that competes with processing. */
const WARMUPS_PER_INSTANCE_MAX = 2;

/**
 * Scores how cheaply an instance can take a task: 3 if it owns the task, 2 if its state is caught up, 1 if it has some
 * stored state, otherwise 0.
 */
function affinity(instance: InstanceState, { id }: AssignableTask): number {
  if (instance.owned.has(id)) return 3;
  return instance.caughtUp.has(id) ? 2 : Number(instance.stored.has(id));
}

/**
 * Returns the assignment of each instance, by id. A task that its current owner must first revoke is not active on any
 * instance until the next rebalance.
 */
export function assignTasks(
  tasks: readonly AssignableTask[],
  members: readonly InstanceState[],
  standbyReplicas: number,
): Map<string, InstanceAssignment> {
  const instances = members.toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const result = new Map<string, InstanceAssignment>(
    instances.map(({ id }) => [id, { active: [], standby: [], warmup: [] }]),
  );
  if (instances.length === 0) return result;
  const of = (instance: InstanceState): InstanceAssignment => result.get(instance.id)!;
  const holdersByTask = new Map<AssignableTask, InstanceState[]>();
  for (const [task, target] of balancedTargets(tasks, instances)) {
    const owner = instances.find((it) => it.owned.has(task.id));
    const isReady = !task.isStateful || affinity(target, task) >= 2;
    const runner = isReady
      ? target
      : (owner ?? instances.find((it) => it.caughtUp.has(task.id)) ?? target);
    const holders = [runner];
    if (owner === undefined || owner === runner) of(runner).active.push(task.id);
    else if (task.isStateful) of(runner).standby.push(task.id);
    if (runner !== target && of(target).warmup.length < WARMUPS_PER_INSTANCE_MAX) {
      of(target).warmup.push(task.id);
      holders.push(target);
    }
    if (task.isStateful) holdersByTask.set(task, holders);
  }
  const quota = Math.ceil((holdersByTask.size * standbyReplicas) / instances.length);
  for (const [task, holders] of holdersByTask) {
    const load = (it: InstanceState): number => of(it).standby.length;
    const rank = (it: InstanceState): number => (load(it) < quota ? affinity(it, task) : -1);
    const candidates = instances
      .filter((it) => !holders.includes(it))
      .sort((a, b) => rank(b) - rank(a) || load(a) - load(b));
    for (const instance of candidates.slice(0, standbyReplicas)) of(instance).standby.push(task.id);
  }
  return result;
}

function balancedTargets(
  tasks: readonly AssignableTask[],
  instances: readonly InstanceState[],
): Map<AssignableTask, InstanceState> {
  const targets = new Map<AssignableTask, InstanceState>();
  const totals = new Map(instances.map((it) => [it, 0]));
  for (const subtopologyId of new Set(tasks.map((task) => task.subtopologyId))) {
    const group = tasks.filter((task) => task.subtopologyId === subtopologyId);
    const share = Math.floor(group.length / instances.length);
    // An uneven split's extra tasks go to the least loaded instances, and on a tie to those with local state for them.
    const claims = new Map(
      instances.map((it) => [
        it,
        group
          .map((task) => affinity(it, task))
          .sort()
          .at(-share - 1) ?? 0,
      ]),
    );
    const byClaim = instances.toSorted(
      (a, b) => totals.get(a)! - totals.get(b)! || claims.get(b)! - claims.get(a)!,
    );
    const free = new Map(
      byClaim.map((it, at) => [it, share + Number(at < group.length % instances.length)]),
    );
    for (const [instance, count] of free) totals.set(instance, totals.get(instance)! + count);
    for (let wanted = 3; wanted >= 0; wanted--) {
      for (const task of group.filter((it) => !targets.has(it))) {
        const target = instances.find((it) => free.get(it)! > 0 && affinity(it, task) >= wanted);
        if (target === undefined) continue;
        targets.set(task, target);
        free.set(target, free.get(target)! - 1);
      }
    }
  }
  return targets;
}

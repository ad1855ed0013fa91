/**
 * The tasks of an instance, from their assignment until they are closed.
 *
 * A task is `starting` while its offsets are looked up, `restoring` while it reads its changelogs, and then `running`.
 * Standby tasks and global tables keep reading their changelogs. To change between active and standby, a task is
 * closed, and a new one starts from the state and checkpoints in the storage engine.
 */
import { messageOf } from '../../base/error-message.ts';
import type { Admin } from '../../client/admin/admin.ts';
import type { Client } from '../../client/client.ts';
import { fetchRecordsAt } from '../../client/consumer/records-at.ts';
import type { Member } from '../../client/group/member.ts';
import { type TopicPartition, topicPartitionKey } from '../../client/partition-offsets.ts';
import { nowMs, wallMs } from '../../platform/real-time.ts';
import { TimestampType } from '../../protocol/records/record-batch.ts';
import type { TaskStatus } from '../api/running-application.ts';
import type { InstanceAssignment } from '../core/assignment/task-assignor.ts';
import { DamagedStateError, StreamsError } from '../core/errors.ts';
import type { InputRecord, OutputPort } from '../core/message.ts';
import type { Layout, TaskSpec } from '../core/plan/partition-counts.ts';
import { changelogByStore, changelogsOf, type Topology } from '../core/plan/topology.ts';
import type { Engine } from '../core/stores/engine.ts';
import { applyGlobalRecord, GLOBAL_TASK_ID, openGlobalState } from '../core/task/global-tables.ts';
import { type CommittedOffset, Task } from '../core/task/task.ts';
import { TaskState } from '../core/task/task-state.ts';
import { AsyncCalls } from './async-calls.ts';
import { type ChangelogReader, isRestored, lagOf, type Replica } from './changelog-reader.ts';
import type { InputReader } from './input-reader.ts';
import { type ChangelogFacts, deletionWarning, findProblem } from './local-state.ts';
import { fetchLogRanges, type LogRange } from './log-ranges.ts';
import { inputPartitions, type LocalTasks } from './membership.ts';
import type { LoopEvents } from './poll-loop.ts';
import { needsPreparation, preparedChangelogs } from './prepare-codecs.ts';
import type { Settings } from './settings.ts';
import { TombstoneWatch } from './tombstone-watch.ts';

export type RunningTask = {
  readonly task: Task;
  readonly calls: AsyncCalls;
  readonly changelogs: Replica['changelogs'];
  /** The offsets of the last commit, by topic. */
  readonly committed: Map<string, number>;
  /** The timestamp of the task's last record for each topic that it has written to. */
  readonly lastTimestamps: Map<string, number>;
  /** Whether the task has produced records since the last commit. */
  hasProduced: boolean;
  lastRecordAtMs: number;
};

export type HostedTask = {
  readonly id: string;
  /** The task's sub-topology and partition. Null for the task of the global tables. */
  readonly spec: TaskSpec | null;
  role: TaskStatus['role'];
  replica: Replica | null;
  running: RunningTask | null;
  startOffsets: ReadonlyMap<string, CommittedOffset>;
};

export type TaskSetDependencies = {
  readonly topology: Topology;
  readonly layout: Layout;
  readonly settings: Settings;
  readonly admin: Admin;
  readonly client: Client;
  readonly engine: Engine;
  readonly inputs: InputReader;
  readonly changelogs: ChangelogReader;
  readonly events: LoopEvents;
  readonly check: OutputPort['check'];
  readonly drain: (running: RunningTask) => void;
};

/** Java's `acceptable.recovery.lag`: a copy with less lag than this counts as caught up. */
const ACCEPTABLE_LAG = 10_000;

export class TaskSet {
  readonly hostedById: Map<string, HostedTask> = new Map();
  private readonly parts: TaskSetDependencies;
  /** When the state of each task that is no longer assigned was last in use. */
  private readonly unusedSinceMs: Map<string, number> = new Map();

  constructor(parts: TaskSetDependencies) {
    this.parts = parts;
    if (parts.topology.globalTables.length > 0) this.add(GLOBAL_TASK_ID, 'global');
  }

  get running(): RunningTask[] {
    return [...this.hostedById.values()].flatMap((hosted) => hosted.running ?? []);
  }

  get starting(): HostedTask[] {
    return [...this.hostedById.values()].filter((hosted) => hosted.replica === null);
  }

  /** Whether an active task or the global tables are not ready to process. */
  get isRestoring(): boolean {
    return [...this.hostedById.values()].some(({ role, replica, running }) =>
      role === 'global'
        ? replica === null || !isRestored(replica)
        : role === 'active' && running === null,
    );
  }

  get hasFinishedWarmup(): boolean {
    return [...this.hostedById.values()].some((it) => it.role === 'warmup' && isCaughtUp(it));
  }

  localTasks(): LocalTasks {
    const caughtUp = [...this.hostedById.values()].filter(isCaughtUp).map((it) => it.id);
    const { engine, layout } = this.parts;
    const stored = new Set(engine.taskIds());
    return { caughtUp, stored: layout.tasks.map((it) => it.id).filter((id) => stored.has(id)) };
  }

  /** Applies a new assignment: closes revoked tasks and adds new ones. The running tasks must have committed. */
  reassign({ active, standby, warmup }: InstanceAssignment): void {
    const roleById = new Map<string, HostedTask['role']>([
      ...active.map((id) => [id, 'active'] as const),
      ...standby.map((id) => [id, 'standby'] as const),
      ...warmup.map((id) => [id, 'warmup'] as const),
    ]);
    for (const hosted of [...this.hostedById.values()]) {
      const role = roleById.get(hosted.id);
      if (hosted.role === 'global') continue;
      if (role === undefined || (role === 'active') !== (hosted.role === 'active'))
        this.close(hosted);
      else hosted.role = role;
    }
    for (const [id, role] of roleById) if (!this.hostedById.has(id)) this.add(id, role);
  }

  /**
   * Closes the active tasks, which discards their uncommitted work. They restart from the last commit, unless `areLost`
   * says that the group has taken them from this instance.
   */
  rollBack(areLost: boolean): void {
    for (const hosted of [...this.hostedById.values()].filter((it) => it.role === 'active')) {
      this.close(hosted);
      if (!areLost) this.add(hosted.id, 'active');
    }
  }

  /** Restarts the tasks whose files have turned out to be damaged. For a running task it throws, to cause a rollback. */
  replaceDamaged(): void {
    for (const hosted of this.hostedById.values()) {
      const damage = hosted.replica?.state.damage ?? null;
      if (damage === null) continue;
      if (hosted.running !== null) throw new DamagedStateError(damage);
      this.restart(hosted, damage);
    }
  }

  closeAll(): void {
    for (const hosted of [...this.hostedById.values()]) this.close(hosted);
  }

  /**
   * Looks up the offsets of starting tasks, and begins their restore. If the committed offsets are not stable yet, it
   * does nothing and the caller retries.
   */
  async open(tasks: readonly HostedTask[], member: Member): Promise<void> {
    const inputs = tasks.flatMap(({ role, spec }) =>
      role === 'active' ? inputPartitions(spec!) : [],
    );
    // Fetch the committed offsets first, then the changelogs' end offsets. Committed offsets are stable only once the
    // previous owner's last transaction has ended, so the changelogs then contain all the matching state.
    const offsets = await member.fetchCommitted(inputs);
    if (offsets === null) return;
    const committed = new Map(offsets.map((it) => [topicPartitionKey(it), it]));
    const uncommitted = inputs.filter((it) => !committed.has(topicPartitionKey(it)));
    const changelogs = tasks.flatMap((it) => this.changelogPartitions(it));
    const ranges = await fetchLogRanges(this.parts.admin, [...uncommitted, ...changelogs]);
    const isCurrent = (it: HostedTask): boolean => this.hostedById.get(it.id) === it;
    const timestamps = await this.fetchLastTimestamps(tasks.filter(isCurrent));
    for (const hosted of tasks.filter(isCurrent)) {
      if (hosted.role === 'active')
        hosted.startOffsets = startOffsets(hosted.spec!, committed, ranges);
      hosted.replica = this.openReplica(hosted, ranges, timestamps);
      this.parts.changelogs.follow(hosted.replica);
    }
    this.parts.events.onProgress();
  }

  /**
   * Starts processing in the active tasks whose restore is complete. No task starts before the global tables are
   * restored.
   */
  runRestored(): void {
    const { topology, layout, settings, inputs, changelogs, events } = this.parts;
    const globals = this.hostedById.get(GLOBAL_TASK_ID)?.replica;
    if (globals === null || (globals !== undefined && !isRestored(globals))) return;
    for (const hosted of this.hostedById.values()) {
      const { role, replica, spec } = hosted;
      if (role !== 'active' || hosted.running !== null || replica === null || !isRestored(replica))
        continue;
      changelogs.release(replica);
      replica.state.commit();
      const taskSettings = {
        ...settings,
        ...topology.graph.options,
        partitionCounts: layout.partitionCounts,
        globalStores: globals?.state.storeByPlan ?? new Map(),
      };
      const task = new Task(spec!, replica.state, hosted.startOffsets, taskSettings, wallMs());
      const calls = new AsyncCalls(task, events.onProgress);
      const running = { task, calls, changelogs: replica.changelogs, committed: new Map() };
      hosted.running = {
        ...running,
        lastTimestamps: new Map(),
        hasProduced: false,
        lastRecordAtMs: nowMs(),
      };
      inputs.add(task);
      settings.logger.info(
        `task ${hosted.id} is running after restoring ${replica.restoredCount} records`,
      );
    }
  }

  /**
   * Commits the state of standby and restoring tasks, and deletes the state of tasks that have not been assigned to
   * this instance for `keepMs`.
   */
  maintain(keepMs: number): void {
    for (const { replica, running } of this.hostedById.values())
      if (running === null) replica?.state.commit();
    const { engine } = this.parts;
    for (const id of engine.taskIds().filter((it) => !this.hostedById.has(it))) {
      if (!this.unusedSinceMs.has(id)) this.unusedSinceMs.set(id, nowMs());
      if (nowMs() - this.unusedSinceMs.get(id)! >= keepMs) engine.delete(id);
    }
  }

  private add(id: string, role: HostedTask['role']): void {
    const spec = this.parts.layout.tasks.find((it) => it.id === id) ?? null;
    this.hostedById.set(id, {
      id,
      spec,
      role,
      replica: null,
      running: null,
      startOffsets: new Map(),
    });
    this.unusedSinceMs.delete(id);
  }

  /**
   * Closes a task. A running task loses the writes since its last local commit; any other task commits its restored
   * state.
   */
  private close({ id, replica, running }: HostedTask): void {
    this.hostedById.delete(id);
    if (running !== null) {
      running.calls.abort();
      this.parts.inputs.remove(running.task);
      for (const hook of running.task.closeHooks) {
        try {
          hook();
        } catch (error) {
          this.parts.events.warn(`closing a processor of task ${id} failed: ${messageOf(error)}`);
        }
      }
    } else if (replica !== null) {
      this.parts.changelogs.release(replica);
      replica.state.commit();
    }
  }

  private changelogPartitions({ spec }: HostedTask): TopicPartition[] {
    const { topology, layout } = this.parts;
    if (spec !== null) {
      return [...changelogsOf(topology, spec.subtopology).values()].map((topic) => ({
        topic,
        partition: spec.partition,
      }));
    }
    return [...new Set(topology.globalTables.map((it) => it.source.topic))].flatMap((topic) =>
      Array.from({ length: layout.partitionCounts.get(topic)! }, (_, partition) => ({
        topic,
        partition,
      })),
    );
  }

  /** Returns the timestamps that the changelogs now have at the offsets of the checkpoints' last records. */
  private async fetchLastTimestamps(tasks: readonly HostedTask[]): Promise<Map<string, number>> {
    const places = tasks.flatMap((hosted) => {
      const { checkpoints } = this.parts.engine.open(hosted.id);
      return this.changelogPartitions(hosted).flatMap((it) => {
        const last = checkpoints.get(topicPartitionKey(it))?.last;
        return last === undefined ? [] : { ...it, offset: last.offset };
      });
    });
    const timestamps = new Map<string, number>();
    for (const [name, record] of await fetchRecordsAt(this.parts.client, places)) {
      // With LogAppendTime, a record does not have the timestamp with which a task wrote it.
      if (record.timestampType === TimestampType.CREATE_TIME)
        timestamps.set(name, record.timestamp);
    }
    return timestamps;
  }

  /** Returns the partitions that restore a task, each with its range and what the topology needs from it. */
  private describeChangelogs(
    hosted: HostedTask,
    ranges: ReadonlyMap<string, LogRange>,
    timestamps: ReadonlyMap<string, number>,
  ): (TopicPartition & ChangelogFacts)[] {
    const { globalTables } = this.parts.topology;
    return this.changelogPartitions(hosted).map((partition) => {
      const name = topicPartitionKey(partition);
      const tables = globalTables.filter((it) => it.source.topic === partition.topic);
      const stores = hosted.spec === null ? tables.map((it) => it.store.name) : undefined;
      return {
        ...partition,
        ...ranges.get(name)!,
        name,
        stores,
        lastTimestamp: timestamps.get(name),
      };
    });
  }

  private deleteState({ id, spec }: HostedTask, problem: string): void {
    this.parts.events.warn(deletionWarning(id, problem, spec?.subtopology.stores ?? []));
    this.parts.engine.delete(id);
  }

  private openReplica(
    hosted: HostedTask,
    ranges: ReadonlyMap<string, LogRange>,
    timestamps: ReadonlyMap<string, number>,
  ): Replica {
    const { engine, topology, settings } = this.parts;
    const { id, spec } = hosted;
    const partitions = this.describeChangelogs(hosted, ranges, timestamps);
    const problem = findProblem(engine.open(id), {
      changelogs: partitions,
      isExactlyOnce: settings.isExactlyOnce,
      startsOver: startsOver(hosted, ranges),
    });
    if (problem !== null) this.deleteState(hosted, problem);
    const { check, drain } = this.parts;
    const output = { check, drain: () => drain(hosted.running!) };
    const state = spec
      ? new TaskState(
          engine.open(id),
          changelogByStore(topology, spec.subtopology),
          spec.partition,
          output,
        )
      : openGlobalState(topology, engine.open(id));
    const prepared = spec
      ? preparedChangelogs(changelogsOf(topology, spec.subtopology))
      : topology.globalTables.map((it) => it.source);
    const changelogs = partitions.map((facts) => {
      const { topic, partition, topicId, stores, start, stableEnd, end } = facts;
      const checkpoint = state.checkpoints.get(facts.name);
      const nextOffset = Math.max(start, checkpoint?.offset ?? start);
      const tombstones = new TombstoneWatch(checkpoint ? (checkpoint.completeAtMs ?? 0) : null);
      // Restore a task up to the high watermark, because open transactions may still commit, and a global table up to
      // the LSO.
      const targetOffset = spec === null ? stableEnd : end;
      const apply = this.restorer(hosted, state, facts);
      const sources = prepared.filter((it) => it.topic === topic && needsPreparation(it));
      const position = { targetOffset, nextOffset, stableOffset: null, last: checkpoint?.last };
      return { topic, partition, topicId, stores, sources, apply, tombstones, ...position };
    });
    const onInvalid = (reason: string): void => this.restart(hosted, reason);
    return { state, changelogs, onInvalid, startedAtMs: nowMs(), restoredCount: 0 };
  }

  private restorer(
    { spec }: HostedTask,
    state: TaskState,
    { topic, partition }: TopicPartition,
  ): (record: InputRecord) => void {
    const { topology, events } = this.parts;
    if (spec !== null) {
      const [plan] = [...changelogsOf(topology, spec.subtopology)].find(
        ([, name]) => name === topic,
      )!;
      return (record) => state.restore(plan, record);
    }
    const tables = topology.globalTables.filter((it) => it.source.topic === topic);
    return (record) => {
      for (const table of tables) {
        const error = applyGlobalRecord(topology, state, table, partition, record);
        if (error !== null) events.warn(`skipped a record: ${error.message}`);
      }
    };
  }

  private restart(hosted: HostedTask, reason: string): void {
    // A global store cannot be rebuilt while running tasks read it, so the instance fails instead.
    if (hosted.role === 'global' && isRestored(hosted.replica!))
      throw new StreamsError(`a global table is out of date: ${reason}. Restart the instance.`);
    this.close(hosted);
    this.deleteState(hosted, `cannot be used (${reason})`);
    this.add(hosted.id, hosted.role);
    this.parts.events.onProgress();
  }
}

function isCaughtUp({ role, replica }: HostedTask): boolean {
  return (
    (role === 'standby' || role === 'warmup') &&
    replica !== null &&
    lagOf(replica) <= ACCEPTABLE_LAG
  );
}

/** Returns whether an active task has no committed offset, and reads all its input from the beginning. */
function startsOver(
  { role, spec, startOffsets: offsets }: HostedTask,
  ranges: ReadonlyMap<string, LogRange>,
): boolean {
  const inputs = role === 'active' ? inputPartitions(spec!) : [];
  // `ranges` has only the inputs without a committed offset.
  const isAtStart = (it: TopicPartition): boolean =>
    ranges.get(topicPartitionKey(it))?.start === offsets.get(it.topic)!.offset;
  return inputs.length > 0 && inputs.every(isAtStart);
}

function startOffsets(
  { subtopology, sourcesOf, partition }: TaskSpec,
  committed: ReadonlyMap<string, CommittedOffset>,
  ranges: ReadonlyMap<string, LogRange>,
): Map<string, CommittedOffset> {
  const offsets = new Map<string, CommittedOffset>();
  for (const { topic, offsetReset } of subtopology.nodes.flatMap(sourcesOf)) {
    const name = topicPartitionKey({ topic, partition });
    const offset = ranges.get(name)?.[offsetReset === 'latest' ? 'stableEnd' : 'start'];
    offsets.set(topic, committed.get(name) ?? { offset: offset!, metadata: '' });
  }
  return offsets;
}

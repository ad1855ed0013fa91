/**
 * Runs the cores of several Connect workers against a model of the config topic, the status topic, the group
 * coordinator and the transaction coordinator. A seed decides the order of all steps, and when workers are killed,
 * frozen and started. Each step checks that no task runs twice.
 */
import { strict as assert } from 'node:assert';
import { Prng } from '../../../src/base/prng.ts';
import {
  assignTasks,
  type GroupAssignment,
  type Subscription,
} from '../../../src/connect/core/assignment.ts';
import {
  type ConfigRecord,
  decodeConfigRecord,
  encodeConfigRecord,
  type Properties,
  TARGET_STATES,
} from '../../../src/connect/core/config-records.ts';
import { ConfigState } from '../../../src/connect/core/config-state.ts';
import { type Command, decide } from '../../../src/connect/core/decide.ts';
import type { LogEntry } from '../../../src/connect/core/log-entry.ts';
import {
  decodeStatusRecord,
  encodeStatusRecord,
} from '../../../src/connect/core/status-records.ts';
import { StatusState } from '../../../src/connect/core/status-state.ts';
import { parseTaskId, taskId } from '../../../src/connect/core/task-id.ts';
import { WorkerCore } from '../../../src/connect/core/worker-core.ts';
import type { Effect } from '../../../src/connect/core/worker-view.ts';

type SimTask = {
  readonly tasksOffset: number;
  readonly config: Properties;
  isPaused: boolean;
  isStopping: boolean;
  /** The producer epoch with which an exactly-once task writes. */
  epoch?: number;
  state: 'starting' | 'working' | 'failed';
};

type SimWorker = {
  readonly id: string;
  readonly core: WorkerCore;
  readonly tasks: Map<string, SimTask>;
  /** The asynchronous work that is under way. It completes in any order. */
  readonly pending: (() => void)[];
  /** The commands that wait for the current write to the config topic. */
  readonly commands: (() => void)[];
  statusPosition: number;
  isFrozen: boolean;
  isWriting: boolean;
  /** `joined`: the JoinGroup request is waiting. `syncing`: the assignment is on its way. */
  phase: 'stable' | 'preparing' | 'joined' | 'syncing';
};

const NAMES = ['a', 'b', 'b-1', 'c'];
const SETTLE_ROUNDS_MAX = 500;

export class ConnectSimulation {
  readonly workers: SimWorker[] = [];
  /** How often the situations occurred that the simulation is meant to reach. */
  readonly counts = { starts: 0, fencings: 0, expulsions: 0, staleWrites: 0 };
  private readonly prng: Prng;
  private readonly isExactlyOnce: boolean;
  /** Compaction leaves holes. */
  private readonly configLog: (LogEntry | null)[] = [];
  private readonly statusLog: LogEntry[] = [];
  private readonly members: Map<SimWorker, Subscription | null> = new Map();
  private readonly epochByTask: Map<string, number> = new Map();
  /** The requests of Java connectors' instances for new task configs that no `configure` effect has followed yet. */
  private reconfigurations: { core: WorkerCore; connector: string; run: number }[] = [];
  private readonly failedInstances: Set<string> = new Set();
  private generation = 0;
  private isRebalancing = false;
  private hasFaults = true;
  private nowMs = 0;
  private workerCount = 0;

  constructor(seed: number) {
    this.prng = new Prng(seed);
    this.isExactlyOnce = seed % 2 === 0;
  }

  run(steps: number, { hasInstances = false }: { hasInstances?: boolean } = {}): void {
    for (let count = 0; count < 3; count++) this.startWorker();
    for (let step = 0; step < steps; step++) {
      if (this.prng.chance(0.01)) this.injectFault();
      if (this.prng.chance(0.02)) this.sendRequest();
      if (hasInstances && this.prng.chance(0.02)) this.callFromInstance();
      const worker = this.pick(this.workers);
      if (!worker.isFrozen) this.step(worker, this.prng.below(5));
      this.checkSafety();
    }
    this.settle();
    this.checkResult();
    for (const { core, connector, run } of this.reconfigurations) {
      if (this.workers.some((it) => it.core === core))
        assert.notEqual(core.connectors.runOf(connector), run, `${connector} was not reconfigured`);
    }
    if (this.workers.some(({ core }) => core.unsettled.connectors.size > 0))
      throw new Error('an idle worker still examines a connector');
  }

  private pick<Item>(items: readonly Item[]): Item {
    return items[this.prng.below(items.length)]!;
  }

  private startWorker(): void {
    const id = `worker${this.workerCount++}:8083`;
    const core = new WorkerCore({ url: `http://${id}`, hasExactlyOnceSources: this.isExactlyOnce });
    core.onClassLoaded('Source', { kind: 'source', version: '1' });
    const flags = { isFrozen: false, isWriting: false, phase: 'preparing' } as const;
    const worker: SimWorker = {
      id,
      core,
      tasks: new Map(),
      pending: [],
      commands: [],
      statusPosition: 0,
      ...flags,
    };
    this.workers.push(worker);
    this.readConfigs(worker);
    this.readStatuses(worker);
  }

  private injectFault(): void {
    const worker = this.pick(this.workers);
    const fault = this.prng.below(8);
    if (fault === 0 && this.workers.length < 5) this.startWorker();
    else if (fault === 1 && this.workers.length > 1) {
      this.workers.splice(this.workers.indexOf(worker), 1);
      this.expel(worker);
    } else if (fault === 2) worker.isFrozen = true;
    else if (fault === 3)
      for (const frozen of this.workers) if (frozen.isFrozen) this.expel(frozen);
    if (fault === 4 || fault === 5) for (const frozen of this.workers) frozen.isFrozen = false;
    if (fault === 6) this.compact();
    if (fault === 7) for (const [id, task] of worker.tasks) this.report(worker, id, task, 'failed');
  }

  private callFromInstance(): void {
    const { core } = this.pick(this.workers);
    const connector = this.pick(NAMES);
    const run = core.connectors.runOf(connector);
    if (run === null) return;
    if (this.prng.chance(0.8)) {
      core.connectors.onReconfigure(connector, run);
      this.reconfigurations.push({ core, connector, run });
    } else {
      core.connectors.onInstanceFailed(connector, run, 'trace');
      assert.equal(core.connectors.runOf(connector), null, 'a failed instance keeps running');
      this.failedInstances.add(connector);
    }
  }

  private expel(worker: SimWorker): void {
    if (!this.members.delete(worker)) return;
    this.counts.expulsions++;
    this.isRebalancing = true;
    if (worker.phase === 'joined') worker.phase = 'preparing';
  }

  /** Removes the records that later ones replace, and tombstones, from the part that every worker has read. */
  private compact(): void {
    const end = Math.min(...this.workers.map(({ core }) => core.config.position));
    const lastByKey = new Map(
      this.configLog.slice(0, end).map((entry, offset) => [entry?.key, offset]),
    );
    for (let offset = 0; offset < end; offset++) {
      const entry = this.configLog[offset];
      if (entry?.value === null || lastByKey.get(entry?.key) !== offset)
        this.configLog[offset] = null;
    }
  }

  private sendRequest(): void {
    const connector = this.pick(NAMES);
    const settings = {
      'connector.class': 'Source',
      tasks: `${this.prng.below(5)}`,
      revision: `${this.prng.below(3)}`,
    };
    const put = { type: 'put', connector, config: new Map(Object.entries(settings)) } as const;
    const command = this.pick<Command>([
      put,
      put,
      { ...put, initialState: this.pick(TARGET_STATES) },
      { type: 'delete', connector },
      { type: 'set-target-state', connector, state: 'STARTED' },
      { type: 'set-target-state', connector, state: this.pick(TARGET_STATES) },
      {
        type: 'restart',
        connector,
        includeTasks: this.prng.chance(0.7),
        onlyFailed: this.prng.chance(0.5),
      },
    ]);
    const leader = this.workers.find(
      ({ core, isFrozen }) => core.membership?.isLeader && !isFrozen,
    );
    if (leader) this.submit(leader, command, () => {});
  }

  /** Without transactions, a write can be partial, and can arrive after its worker has lost the leadership. */
  private submit(worker: SimWorker, command: Command, done: (trace: string | null) => void): void {
    if (worker.isWriting)
      return void worker.commands.push(() => this.submit(worker, command, done));
    if (!worker.core.membership?.isLeader) return void done('not the leader');
    this.readConfigs(worker);
    const entries = decide(worker.core.config, command).map(encodeConfigRecord);
    const write = (): void => {
      const isCut = !this.isExactlyOnce && this.hasFaults && this.prng.chance(0.05);
      this.configLog.push(...entries.slice(0, isCut ? this.prng.below(entries.length) : undefined));
      if (!this.members.has(worker) && entries.length > 0) this.counts.staleWrites++;
      worker.isWriting = false;
      this.readConfigs(worker);
      done(isCut ? 'the write failed' : null);
      for (const next of worker.commands.splice(0)) next();
    };
    worker.isWriting = true;
    if (this.isExactlyOnce) write();
    else worker.pending.push(write);
  }

  private readConfigs({ core }: SimWorker, end = this.configLog.length): void {
    replayConfigs(core.config, this.configLog, end);
  }

  private readStatuses(worker: SimWorker): void {
    for (const entry of this.statusLog.slice(worker.statusPosition))
      worker.core.onStatusRecord(decodeStatusRecord(entry)!);
    worker.statusPosition = this.statusLog.length;
  }

  private step(worker: SimWorker, action: number): void {
    const { core, pending } = worker;
    this.nowMs += 50;
    if (action === 0)
      this.readConfigs(
        worker,
        Math.min(this.configLog.length, core.config.position + 1 + this.prng.below(4)),
      );
    else if (action === 1) this.readStatuses(worker);
    else if (action === 2) this.stepMembership(worker);
    else pending.splice(this.prng.below(pending.length), 1)[0]?.();
    this.reconcile(worker);
  }

  private reconcile(worker: SimWorker): void {
    const { core } = worker;
    const effects = core.reconcile(this.nowMs);
    if (effects.length === 0 && this.prng.chance(0.2)) {
      core.unsettleAll();
      const missed = core.reconcile(this.nowMs);
      if (missed.length > 0) throw new Error(`a settled connector had work: ${missed[0]!.type}`);
    }
    for (const effect of effects) this.runEffect(worker, effect);
  }

  private stepMembership(worker: SimWorker): void {
    const { core } = worker;
    const isMember = this.members.has(worker);
    if (worker.phase === 'stable' && (!isMember || this.isRebalancing || core.needsRebalance)) {
      worker.phase = 'preparing';
      // The topic is read before the worker waits for its tasks, so it can be behind again when it joins.
      this.readConfigs(worker);
    } else if (worker.phase === 'preparing') {
      if (!isMember) core.onMembershipLost();
      this.reconcile(worker);
      if (core.tasks.isStopping) return;
      this.members.set(worker, core.subscription());
      this.isRebalancing = true;
      worker.phase = 'joined';
    } else if (worker.phase === 'joined' && ![...this.members.values()].includes(null))
      this.completeRebalance();
  }

  private completeRebalance(): void {
    const [leader] = this.members.keys();
    if (leader!.isFrozen) return;
    const members = [...this.members].map(([{ id }, subscription]) => ({
      ...subscription!,
      memberId: id,
    }));
    this.readConfigs(leader!, Math.max(...members.map(({ configPosition }) => configPosition)));
    const assignment: GroupAssignment = assignTasks(leader!.core.config, members, leader!.id);
    const generation = ++this.generation;
    this.isRebalancing = false;
    for (const worker of this.members.keys()) {
      this.members.set(worker, null);
      worker.phase = 'syncing';
      worker.pending.push(() => {
        // The coordinator rejects a SyncGroup request that arrives after the next rebalance has begun.
        const isRejected = this.isRebalancing && this.prng.chance(0.5);
        if (!isRejected) worker.core.onAssignment(assignment, worker.id, generation);
        worker.phase = isRejected ? 'preparing' : 'stable';
      });
    }
  }

  private runEffect(worker: SimWorker, effect: Effect): void {
    const { core, pending, tasks } = worker;
    if (effect.type === 'configure')
      this.reconfigurations = this.reconfigurations.filter(
        (it) => it.core !== core || it.connector !== effect.connector,
      );
    if (effect.type === 'start-task') this.startTask(worker, effect);
    else if (effect.type === 'stop-task') {
      tasks.get(effect.id)!.isStopping = true;
      pending.push(() => {
        tasks.delete(effect.id);
        core.tasks.onStopped(effect.id);
      });
    } else if (effect.type === 'write-statuses') {
      pending.push(() => {
        if (!this.hasFaults || this.prng.chance(0.9))
          this.statusLog.push(...effect.records.map(encodeStatusRecord));
        this.readStatuses(worker);
        core.onStatusesWritten();
      });
    } else if (effect.type === 'configure' || effect.type === 'fence')
      pending.push(() => this.runJob(worker, effect));
    else {
      const task = tasks.get(effect.id)!;
      task.isPaused = effect.type === 'pause-task';
      pending.push(
        () => task.state === 'working' && this.report(worker, effect.id, task, 'working'),
      );
    }
  }

  private runJob(worker: SimWorker, job: Extract<Effect, { type: 'configure' | 'fence' }>): void {
    const { connector } = job;
    const done = (trace: string | null) =>
      worker.core.connectors.onFinished(connector, trace, this.nowMs);
    if (this.hasFaults && this.prng.chance(0.1)) done('the database is down');
    else if (job.type === 'configure') {
      const tasks = job.isStopped ? [] : taskConfigsOf(job.config);
      this.submit(
        worker,
        { type: 'put-tasks', connector, configOffset: job.configOffset, tasks },
        done,
      );
    } else {
      for (let task = 0; task < job.taskCount; task++) this.bumpEpoch(taskId(connector, task));
      this.counts.fencings += job.taskCount;
      worker.pending.push(() =>
        this.submit(
          worker,
          { type: 'record-fencing', connector, tasksOffset: job.tasksOffset },
          done,
        ),
      );
    }
  }

  private bumpEpoch(id: string): number {
    return this.epochByTask.set(id, (this.epochByTask.get(id) ?? 0) + 1).get(id)!;
  }

  private startTask(worker: SimWorker, effect: Extract<Effect, { type: 'start-task' }>): void {
    const { id, tasksOffset, taskConfig: config, isPaused } = effect;
    const { connector, task: number } = parseTaskId(id);
    assert(!worker.tasks.has(id), `${id} starts before its predecessor has stopped`);
    const task: SimTask = { tasksOffset, config, isPaused, isStopping: false, state: 'starting' };
    worker.tasks.set(id, task);
    this.counts.starts++;
    const begin = (): void => {
      if (this.isExactlyOnce) this.readConfigs(worker);
      const isCurrent = worker.core.config.connectors.get(connector)?.tasksOffset === tasksOffset;
      this.report(worker, id, task, isCurrent ? 'working' : 'failed');
      if (!task.isStopping)
        worker.core.onTopicUsed(connector, 'topic', { task: number, discoveredAtMs: 0 });
    };
    worker.pending.push(() => {
      if (this.isExactlyOnce && !task.isStopping) task.epoch = this.bumpEpoch(id);
      worker.pending.push(begin);
    });
  }

  private report(worker: SimWorker, id: string, task: SimTask, state: 'working' | 'failed'): void {
    if (task.isStopping || task.state === 'failed') return;
    task.state = state;
    worker.core.tasks.onState(id, {
      state: stateOf(task),
      trace: state === 'failed' ? 'trace' : null,
    });
  }

  private checkSafety(): void {
    const owners = new Set<string>();
    const generations = { member: new Map<string, number>(), unfenced: new Map<string, number>() };
    const checkGeneration = (
      kind: keyof typeof generations,
      id: string,
      { tasksOffset }: SimTask,
    ): void => {
      const { connector } = parseTaskId(id);
      assert.equal(
        generations[kind].get(connector) ?? tasksOffset,
        tasksOffset,
        `old and new ${kind} tasks of ${connector}`,
      );
      generations[kind].set(connector, tasksOffset);
    };
    for (const worker of this.workers) {
      for (const [id, task] of worker.tasks) {
        const canWrite =
          this.isExactlyOnce && task.state === 'working' && task.epoch === this.epochByTask.get(id);
        if (canWrite) checkGeneration('unfenced', id, task);
        if (!this.members.has(worker)) continue;
        assert(!owners.has(id), `${id} runs on two members`);
        owners.add(id);
        checkGeneration('member', id, task);
      }
    }
  }

  /** Ends the faults, and runs until the workers have nothing left to do. */
  private settle(): void {
    this.hasFaults = false;
    for (const connector of this.failedInstances)
      this.configLog.push(
        encodeConfigRecord({ type: 'restart', connector, includeTasks: false, onlyFailed: true }),
      );
    for (const worker of this.workers) worker.isFrozen = false;
    for (let round = 0, quiet = 0; quiet < 5; round++) {
      assert(round < SETTLE_ROUNDS_MAX, 'the workers do not settle');
      this.nowMs += 60_000;
      for (const worker of this.workers) {
        this.readConfigs(worker);
        for (const action of [1, 2, 3, 3, 3]) this.step(worker, action);
        this.checkSafety();
      }
      quiet = this.workers.every(({ pending, phase }) => pending.length === 0 && phase === 'stable')
        ? quiet + 1
        : 0;
    }
  }

  /** Every task runs once with the connector's current config, the load is even, and the status topic says so. */
  private checkResult(): void {
    const { config } = this.workers.find(({ core }) => core.membership?.isLeader)!.core;
    const statuses = new StatusState();
    for (const entry of this.statusLog) statuses.replay(decodeStatusRecord(entry)!);
    const running = new Map(
      this.workers.flatMap((worker) =>
        [...worker.tasks].map(([id, task]) => [id, { worker, task }]),
      ),
    );
    let taskCount = 0;
    for (const { name, config: properties, tasks } of config.connectors.values()) {
      const target = config.targetState(name);
      const hasNone = target === 'STOPPED' || (target === 'PAUSED' && tasks.length === 0);
      assert.deepEqual(
        tasks,
        hasNone ? [] : taskConfigsOf(properties),
        `the task configs of ${name}`,
      );
      assert.equal(
        statuses.of('connector').get(name)?.state,
        target === 'STARTED' ? 'RUNNING' : target,
      );
      for (const [number, expected] of tasks.entries()) {
        const id = taskId(name, number);
        const { worker, task } = running.get(id) ?? assert.fail(`${id} does not run`);
        const status = statuses.of('task').get(id);
        assert.deepEqual([task.config, task.isPaused], [expected, target === 'PAUSED']);
        assert.deepEqual(
          [status?.workerId, status?.state],
          [worker.id, stateOf(task)],
          `the status of ${id}`,
        );
        taskCount++;
      }
    }
    const loads = this.workers.map(({ tasks }) => tasks.size);
    assert(Math.max(...loads) - Math.min(...loads) <= 1, `uneven loads ${loads}`);
    assert.deepEqual([running.size, statuses.of('task').size], [taskCount, taskCount]);
    const fresh = replayConfigs(new ConfigState(), this.configLog, this.configLog.length);
    assert.deepEqual(
      [...statuses.of('connector').keys()].sort(),
      [...fresh.connectors.keys()].sort(),
    );
    assert(
      [...statuses.topics.keys()].every((name) => fresh.connectors.has(name)),
      'topics of a deleted connector',
    );
  }
}

function replayConfigs(
  state: ConfigState,
  log: readonly (LogEntry | null)[],
  end: number,
): ConfigState {
  for (let offset = state.position; offset < end; offset++) {
    const entry = log[offset];
    if (entry) state.replay(decodeConfigRecord(entry) as ConfigRecord, offset);
  }
  state.skipTo(end);
  return state;
}

function taskConfigsOf(config: Properties): Properties[] {
  return Array.from({ length: Number(config.get('tasks')) }, (_, task) =>
    new Map(config).set('task', `${task}`),
  );
}

function stateOf({ state, isPaused }: SimTask): 'FAILED' | 'PAUSED' | 'RUNNING' {
  if (state === 'failed') return 'FAILED';
  return isPaused ? 'PAUSED' : 'RUNNING';
}

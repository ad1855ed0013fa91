/** Starts and stops the clients that the world asks for. */
import { ConfigResourceType } from '../../../src/protocol/config/resource-type.ts';
import { rackOf } from '../sim-cluster.ts';
import {
  alterConfig,
  changeAcls,
  createTopic,
  deleteRecords,
  hide,
  pry,
  recreate,
  SECRET,
} from './clients/admin.ts';
import { Agent, type Script } from './clients/agent.ts';
import { Consumer } from './clients/consumer.ts';
import { beClassicMember, beConsumerMember, commitAlone } from './clients/group-members.ts';
import { moveReplicas } from './clients/movers.ts';
import { produce, produceWithAcksOne, produceWithoutTimestamps } from './clients/producer.ts';
import { CoordinatorRoute, KeyType, Route } from './clients/routing.ts';
import { SHARE_GROUP, ShareMember } from './clients/share-member.ts';
import { transact } from './clients/transactor.ts';
import type { Stage } from './stage.ts';
import { LONG_RETENTION_MS, type Topic } from './world.ts';

/** The simulated time in which the cluster must recover, or a client must complete an operation. */
export const RECOVERY_MS = 120_000;
const HURRY_INTERVAL_MS = 1000;

/** The topics whose transactions the promise covers whatever leaders do. */
const TRANSACTIONAL_TOPICS = ['plain', 'compacted', 'trimmed'];

export class Workload {
  private readonly stage: Stage;
  private agents: Agent[] = [];

  constructor(stage: Stage) {
    this.stage = stage;
  }

  /** Starts a client. Without `isLocal`, it reaches every node during a network partition, and loses no response. */
  spawn(name: string, script: (agent: Agent) => Script, isLocal = false): Agent {
    const { stage } = this;
    const homeId = isLocal ? stage.pick([-1, ...stage.world.brokerIds]) : 0;
    const agent = new Agent(stage, name, homeId);
    this.agents.push(agent);
    return agent.start(script(agent));
  }

  /** Runs clients to their end. */
  complete(name: string, ...scripts: ((agent: Agent) => Script)[]): void {
    const agents = scripts.map((script) => this.spawn(name, script));
    const findMissing = () =>
      agents.every(({ isDone }) => isDone) ? undefined : `${name} goes on`;
    this.stage.waitFor(findMissing, RECOVERY_MS);
  }

  /** Creates the topics, the ACL and the configs that the clients rely on. */
  setUp(): void {
    const { world } = this.stage;
    const scripts = world.topics.map((topic) => (agent: Agent) => createTopic(agent, topic));
    this.complete('the set-up', ...scripts, function* (agent) {
      while (world.work.has('acls') && !(yield* hide(agent, SECRET))) yield agent.backoff();
      if (world.work.has('shareGroup')) {
        const config = ['share.auto.offset.reset', 'earliest'] as const;
        yield* alterConfig(agent, ConfigResourceType.GROUP, SHARE_GROUP, config);
      }
      const internal = new Map<string, number>([['__consumer_offsets', KeyType.GROUP]]);
      if (world.work.has('transactions')) internal.set('__transaction_state', KeyType.TRANSACTION);
      for (const [topic, keyType] of internal) {
        yield* new CoordinatorRoute(agent, 'any', keyType).find();
        const config = ['internal.segment.bytes', '2000'] as const;
        if (world.hasTinySegments)
          yield* alterConfig(agent, ConfigResourceType.TOPIC, topic, config);
      }
    });
  }

  start(): void {
    const { stage } = this;
    const { work, topics } = stage.world;
    for (const topic of topics) this.startClientsOf(topic);
    const local = (name: string, script: (agent: Agent) => Script) =>
      this.spawn(name, script, true);
    const groupOf = (agent: Agent, groupId: string) => new CoordinatorRoute(agent, groupId);
    local('the committer', (it) => commitAlone(it, groupOf(it, 'loner')));
    for (const n of [1, 2]) {
      if (work.has('classicGroup'))
        local(`classic member ${n}`, (it) => beClassicMember(it, groupOf(it, 'classic')));
      if (work.has('consumerGroup'))
        local(`consumer member ${n}`, (it) => beConsumerMember(it, groupOf(it, 'modern')));
      if (work.has('shareGroup')) local(`share member ${n}`, (it) => new ShareMember(it).run());
      if (work.has('transactions'))
        local(`tx${n}`, (it) => transact(it, this.transactionalRoutes(it), stage.prng.chance(0.6)));
    }
    if (work.has('reassignment')) {
      const names = [
        ...topics.map(({ name }) => name),
        '__consumer_offsets',
        '__transaction_state',
      ];
      this.spawn('the mover', (it) => moveReplicas(it, names));
    }
    if (work.has('acls')) {
      this.spawn('the ACL admin', changeAcls);
      local('the unauthorized client', pry);
    }
  }

  stop(): void {
    for (const agent of this.agents.splice(0)) agent.stop();
  }

  /** Lets this part of the clients run without pauses for a while, so that a fault meets requests in flight. */
  burst(ms: number, part: number): void {
    this.stage.burstAtMs = this.stage.nowMs;
    this.agents = this.agents.filter(({ isDone }) => !isDone);
    for (const agent of this.stage.some(this.agents, part)) agent.hurry(ms);
  }

  /** Follows a burst with silence, in which flushes, compaction and retention end without new writes behind them. */
  lull(): void {
    const { stage } = this;
    const [burstMs, quietMs] = [30 + stage.prng.below(70), 1000 + stage.prng.below(2500)];
    this.burst(burstMs, 0.7);
    stage.runFor(burstMs);
    stage.quietUntilMs = stage.nowMs + quietMs;
    stage.runFor(quietMs);
  }

  /** Checks that no client hangs: each one must complete another operation. */
  demandProgress(): void {
    const goals = new Map(this.agents.map((agent) => [agent, agent.successes + 1]));
    const { stage } = this;
    let hurryAtMs = stage.nowMs + HURRY_INTERVAL_MS;
    this.burst(1, 1);
    stage.waitFor(() => {
      const late = [...goals.keys()].filter((it) => !it.isDone && it.successes < goals.get(it)!);
      // A slow consumer may otherwise find every record deleted.
      if (stage.nowMs >= hurryAtMs) {
        hurryAtMs = stage.nowMs + HURRY_INTERVAL_MS;
        for (const agent of late) agent.hurry(HURRY_INTERVAL_MS / 2);
      }
      return late[0] && `${late[0].name} makes no progress`;
    }, RECOVERY_MS);
  }

  startClientsOf(topic: Topic, firstIndex = 0): void {
    const { stage } = this;
    const { name, partitionCount } = topic;
    for (let index = firstIndex; index < partitionCount; index++) {
      const spawn = (
        role: string,
        script: (agent: Agent, route: Route) => Script,
        isLocal = true,
      ) =>
        this.spawn(
          `the ${role} of ${name}-${index}`,
          (it) => script(it, new Route(it, name, index)),
          isLocal,
        );
      const hasTransactions =
        stage.world.work.has('transactions') && TRANSACTIONAL_TOPICS.includes(name);
      if (topic.lacksTimestamps === true) spawn('producer', produceWithoutTimestamps);
      else if (!hasTransactions || stage.prng.chance(0.5)) spawn('producer', produce);
      // A segment with any timestamp expires by it, and takes the records without one along.
      const takesTimestamps =
        topic.lacksTimestamps !== true || (topic.retentionMs ?? Infinity) >= LONG_RETENTION_MS;
      if (stage.prng.chance(0.2) && takesTimestamps) spawn('acks=1 producer', produceWithAcksOne);
      const options = {
        isReadCommitted: stage.prng.chance(0.7),
        rackId: stage.prng.chance(0.4) ? rackOf(stage.pick(stage.world.brokerIds)) : '',
        pauseMsMax: stage.pick([300, 1000, 3000]),
      };
      spawn('consumer', (it, route) => new Consumer(it, route, options).run());
      if (name === 'trimmed') spawn('trimmer', deleteRecords, false);
    }
    if (name === 'recreated') this.spawn('the recreator', (it) => recreate(it, topic));
  }

  transactionalRoutes(agent: Agent): Route[] {
    return this.stage.world.topics
      .filter(({ name }) => TRANSACTIONAL_TOPICS.includes(name))
      .flatMap(({ name, partitionCount }) =>
        Array.from({ length: partitionCount }, (_, index) => new Route(agent, name, index)),
      );
  }
}

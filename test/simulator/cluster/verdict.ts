/** The last part of a seed: the cluster has recovered, the clients have stopped, and everything is read back. */
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { EARLIEST_TIMESTAMP } from '../../../src/protocol/list-offsets-timestamps.ts';
import { isHidden } from './clients/admin.ts';
import type { Agent, Script } from './clients/agent.ts';
import { Consumer } from './clients/consumer.ts';
import { readOffset } from './clients/group-members.ts';
import { CoordinatorRoute, describeTopic, listOffset, Route } from './clients/routing.ts';
import { SHARE_TOPIC, ShareMember } from './clients/share-member.ts';
import { type Operator, resetShareOffsets } from './operator.ts';
import type { Stage } from './stage.ts';
import { RECOVERY_MS, type Workload } from './workload.ts';

export function readBack(stage: Stage, workload: Workload, operator: Operator): void {
  const { world, judge } = stage;
  // A stopped client's request to delete a topic may still be on its way.
  const existing = () =>
    world.topics.filter(({ name }) => {
      const topicId = operator.image.topicsByName.get(name)?.topicId;
      return topicId !== undefined && !judge.ledger(name, topicId, 0).isDeleted;
    });
  const onEachPartition = (script: (agent: Agent, route: Route) => Script) =>
    existing().flatMap(({ name }) =>
      operator.image.topicsByName.get(name)!.partitions.map((_, index) => (agent: Agent) => {
        return script(agent, new Route(agent, name, index));
      }),
    );
  workload.stop();
  awaitRest(stage, operator);
  if (world.work.has('transactions'))
    workload.complete('a transaction', function* (agent) {
      for (const route of workload.transactionalRoutes(agent))
        yield* awaitTransactions(agent, route);
    });
  stage.judge.audit(stage.readDisks());
  const options = { isReadCommitted: true, rackId: '', pauseMsMax: 1, stopsAtEnd: true };
  const consumers = onEachPartition((it, route) => new Consumer(it, route, options).run());
  workload.complete('the last read of the records', ...consumers);
  const offsetReads = judge.groups
    .subjects()
    .map((subject) => (it: Agent) => readLastOffset(it, subject));
  workload.complete('the last read of the offsets', ...offsetReads);
  const metadataReads = world.brokerIds.map((nodeId) => (it: Agent) => readMetadata(it, nodeId));
  workload.complete('the last read of the metadata', ...metadataReads);
  if (world.work.has('shareGroup')) drainQueue(stage, workload, operator);
  workload.stop();
  awaitRest(stage, operator);
  compareReplicas(stage, workload, operator);
}

function compareReplicas(stage: Stage, workload: Workload, operator: Operator): void {
  const disks = stage.readDisks();
  const partitions = [...operator.image.topicsById.values()].flatMap(
    ({ name, topicId, partitions }) =>
      partitions.map(({ replicas }, index) => ({ topic: name, topicId, index, nodeIds: replicas })),
  );
  const scripts = partitions.map(
    (partition) =>
      function* (agent: Agent): Script {
        const route = new Route(agent, partition.topic, partition.index);
        for (; ; yield* route.retry()) {
          const startOffset = yield* listOffset(agent, route, EARLIEST_TIMESTAMP);
          if (startOffset === null) continue;
          stage.judge.checkReplicas(disks, { ...partition, startOffset });
          return;
        }
      },
  );
  workload.complete('the comparison of the replicas', ...scripts);
}

/** Waits until the cluster is whole, and every replica has written and committed its leader's log. */
function awaitRest(stage: Stage, operator: Operator): void {
  const findBehind = (): string | undefined => {
    for (const { name, partitions } of operator.image.topicsById.values()) {
      for (const [index, { replicas, leader }] of partitions.entries()) {
        const logOf = (id: number) =>
          stage.machines.node(id).sim.broker.partitions.find(name, index)?.log;
        const endOffset = logOf(leader)?.logEndOffset;
        for (const nodeId of replicas) {
          const log = logOf(nodeId);
          if (log?.writtenEndOffset !== endOffset || log?.highWatermark !== endOffset)
            return `${name}-${index}: node ${nodeId} has not committed offset ${endOffset}`;
        }
      }
    }
    return undefined;
  };
  stage.waitFor(() => operator.findUnhealthy() ?? findBehind(), RECOVERY_MS);
}

/** Waits until no transaction is open in the partition. Even one whose marker is lost must end without an operator. */
function* awaitTransactions(agent: Agent, route: Route): Script {
  const topics = [{ name: route.topic, partitionIndexes: [route.index] }];
  for (; ; yield* route.retry()) {
    const { nodeId } = yield* route.find();
    const response = yield* agent.ask(nodeId, 'DescribeProducers', 0, { topics });
    const { errorCode, activeProducers = [] } = response?.topics[0]?.partitions[0] ?? {};
    if (errorCode === ErrorCode.NONE && activeProducers.every((it) => it.currentTxnStartOffset < 0))
      return;
  }
}

function* readLastOffset(agent: Agent, subject: string): Script {
  const [groupId, , partition] = subject.split(' ');
  const coordinator = new CoordinatorRoute(agent, groupId!);
  while (!(yield* readOffset(agent, coordinator, Number(partition)))) yield* coordinator.retry();
}

function* readMetadata(agent: Agent, nodeId: number): Script {
  const { metadata } = agent.stage.judge;
  for (const subject of metadata.names()) {
    const [kind, name, topicId] = subject.split(' ');
    let topic = yield* describeTopic(agent, name!, nodeId);
    while (topic === undefined) topic = yield* describeTopic(agent, name!, nodeId);
    const exists = topic.errorCode === ErrorCode.NONE && topic.topicId === topicId;
    metadata.check(subject, kind === 'acl' ? isHidden(topic) : exists, nodeId);
  }
}

function drainQueue(stage: Stage, workload: Workload, operator: Operator): void {
  const { topicId } = operator.image.topicsByName.get(SHARE_TOPIC)!;
  const ledger = stage.judge.ledger(SHARE_TOPIC, topicId, 0);
  if (stage.judge.deliveries.isExempt) workload.complete('the reset', resetShareOffsets);
  let member!: ShareMember;
  workload.spawn('the last share member', (agent) => {
    member = new ShareMember(agent);
    agent.hurry(RECOVERY_MS);
    return member.run();
  });
  stage.waitFor(() => {
    if (!member.hasFetched) return `${ledger.name}: the share group cannot fetch`;
    const id = stage.judge.deliveries.findUndelivered(ledger);
    return id && `${ledger.name}: the share group has not received ${id}`;
  }, RECOVERY_MS);
}

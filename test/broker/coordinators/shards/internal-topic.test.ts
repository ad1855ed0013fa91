/** Which broker adds the missing replicas of a coordinator's topic, and when none does. */
import { expect, it } from 'vitest';
import type { ControllerChannel } from '../../../../src/broker/controller/controller-channel.ts';
import { InternalTopic } from '../../../../src/broker/coordinators/shards/internal-topic.ts';
import { KafkaConfig } from '../../../../src/broker/core/config/kafka-config.ts';
import type { MetadataImageView } from '../../../../src/broker/core/metadata/image.ts';
import type { NodeView } from '../../../../src/broker/node/node-view.ts';
import { ResponseQueue } from '../../../../src/broker/node/response-queue.ts';
import type { PeerApi } from '../../../../src/broker/peers/peer-connection.ts';
import { ApiKey } from '../../../../src/protocol/api-keys.ts';
import type { AlterPartitionReassignmentsRequest } from '../../../../src/protocol/generated/alter-partition-reassignments.ts';

const NAME = '__consumer_offsets';

class Bench {
  readonly topic: InternalTopic;
  /** The replica lists of the requested reassignments. */
  readonly asked: (number[] | null)[] = [];
  private readonly node: { nowMs: number; image: unknown };

  constructor(isNewToCluster: boolean) {
    const config = new KafkaConfig(
      new Map([
        ['node.id', '1'],
        ['process.roles', 'broker'],
        ['controller.listener.names', 'CONTROLLER'],
        ['controller.quorum.bootstrap.servers', '127.0.0.1:9093'],
      ]),
    );
    this.node = { nowMs: 0, image: null };
    const node = Object.assign(this.node, { nodeId: 1, config, isNewToCluster });
    const channel = {
      send: (_ticket: number, api: PeerApi, request: AlterPartitionReassignmentsRequest) => {
        if (api.key !== ApiKey.AlterPartitionReassignments) return;
        this.asked.push(request.topics[0]!.partitions[0]!.replicas);
      },
    };
    this.topic = new InternalTopic(
      node as unknown as NodeView,
      channel as unknown as ControllerChannel,
      new ResponseQueue(),
      NAME,
    );
  }

  /** Sets the image. `replicas` is null if the topic does not exist; `live` and `fenced` are broker ids. */
  see(replicas: number[] | null, live: number[], fenced: number[] = []): this {
    const partition = { replicas, leader: 1, addingReplicas: [], removingReplicas: [] };
    const topics =
      replicas === null ? [] : [[NAME, { name: NAME, partitions: [partition] }] as const];
    const brokers = [...live, ...fenced].map((brokerId) => {
      const directories = { logDirs: [], cordonedLogDirs: [] };
      return [brokerId, { brokerId, fenced: fenced.includes(brokerId), ...directories }] as const;
    });
    const image = { topicsByName: new Map(topics), brokers: new Map(brokers) };
    this.node.image = image as unknown as MetadataImageView;
    this.topic.onImage();
    return this;
  }

  /** Runs deadlines until none is due or a reassignment is requested. */
  wait(): this {
    for (let i = 0; i < 20 && this.topic.nextDeadlineMs() !== Infinity; i++) {
      this.node.nowMs = Math.max(this.node.nowMs, this.topic.nextDeadlineMs());
      const askedBefore = this.asked.length;
      this.topic.onDeadlines(this.node.nowMs);
      if (this.asked.length > askedBefore) break;
    }
    return this;
  }
}

it('a broker that is new to the cluster adds the missing replicas', () => {
  const bench = new Bench(true).see([2], [1, 2]).wait();
  expect(bench.asked).toEqual([[2, 1]]);
  bench.see([2, 1], [1, 2]).wait();
  expect(bench.asked).toHaveLength(1);
});

it('the broker that created the topic adds the replicas when the other brokers return', () => {
  const bench = new Bench(false).see(null, [1], [2, 3]);
  bench.topic.await(1);
  bench.see([1], [1], [2, 3]).wait();
  expect(bench.asked).toEqual([]);
  bench.see([1], [1, 2, 3]).wait();
  expect(bench.asked).toEqual([[1, 2, 3]]);
});

it('no broker restores replicas that an operator has removed', () => {
  const restarted = new Bench(false).see([1], [1]).see([1], [1, 2, 3]).wait();
  expect(restarted.asked).toEqual([]);
  const complete = new Bench(true).see([1, 2, 3], [1, 2, 3]).wait();
  complete.see([1], [1, 2]).see([1], [1, 2, 3]).wait();
  expect(complete.asked).toEqual([]);
});

import { describe, expect, it } from 'vitest';
import { GROUP_METADATA_TOPIC_NAME } from '../../../../src/base/internal-topics.ts';
import { Prng } from '../../../../src/base/prng.ts';
import { javaAddress } from '../../../../src/base/text/java-address.ts';
import type { ControllerChannel } from '../../../../src/broker/controller/controller-channel.ts';
import { GroupHost } from '../../../../src/broker/coordinators/groups/group-host.ts';
import { newMetadataDelta } from '../../../../src/broker/core/metadata/delta.ts';
import type { MetadataImageView } from '../../../../src/broker/core/metadata/image.ts';
import { TickBudget } from '../../../../src/broker/log/tasks/tick-budget.ts';
import type { NodeView } from '../../../../src/broker/node/node-view.ts';
import { ResponseQueue } from '../../../../src/broker/node/response-queue.ts';
import type { Partition } from '../../../../src/broker/replication/partition.ts';
import type { PartitionTable } from '../../../../src/broker/replication/partition-table.ts';
import type { Access } from '../../../../src/broker/security/authorization/access.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { CreateTopicsRequest } from '../../../../src/protocol/generated/create-topics.ts';
import { FakePartition } from '../shards/fake-partition.ts';
import { commitCommand } from '../shards/shard-commands.ts';

const configs: Readonly<Record<string, number | boolean>> = {
  'group.min.session.timeout.ms': 6000,
  'group.max.session.timeout.ms': 1_800_000,
  'group.initial.rebalance.delay.ms': 0,
  'group.max.size': 2147483647,
  'offset.metadata.max.bytes': 4096,
  'offsets.retention.minutes': 10080,
  'offsets.retention.check.interval.ms': 600_000,
  'offsets.topic.num.partitions': 3,
  'offsets.topic.replication.factor': 3,
  'offsets.topic.segment.bytes': 104857600,
  'odradek.group.evict.on.disconnect': false,
};

class Bench {
  readonly logs: FakePartition[] = [];
  readonly created: CreateTopicsRequest[] = [];
  /** The responses by ticket. Null for a ticket that completed without a response body. */
  readonly answers: Map<number, object | null> = new Map();
  private readonly box: ResponseQueue = new ResponseQueue();
  readonly setConfigs: Set<string> = new Set();
  readonly host: GroupHost;
  private leaders: number[] = [];

  constructor() {
    const ignore = (): void => {};
    const config = {
      kafkaRelease: null,
      differsIn: () => true,
      int: value,
      long: value,
      text: (name: string) => String(configs[name]),
      boolean: (name: string) => configs[name],
      isSet: (name: string) => this.setConfigs.has(name),
      string: () => 'bidirectional',
      list: () => ['uniform'],
    };
    const bench = this;
    const node = {
      nodeId: 1,
      budget: new TickBudget(),
      nowMs: 0,
      wallMs: 0,
      config,
      get image(): MetadataImageView {
        return bench.image();
      },
      logger: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    };
    const partitions = {
      find: (_: string, index: number) => this.logs[index]?.partition,
      appendAsCoordinator: (partition: Partition, batches: Buffer) =>
        this.logs[partition.partitionIndex]!.append(batches),
    };
    const channel = {
      send: (_ticket: number, _api: object, request: CreateTopicsRequest) =>
        this.created.push(request),
    };
    this.host = new GroupHost(
      node as unknown as NodeView,
      { authorizer: null } as Access,
      partitions as unknown as PartitionTable,
      channel as unknown as ControllerChannel,
      this.box,
      new Prng(3),
    );
  }

  /** Collects the queued responses, and checks that each ticket gets only one. */
  deliver(): this {
    for (let next = this.box.take(); next !== undefined; next = this.box.take()) {
      expect(this.answers.has(next.ticket)).toBe(false);
      this.answers.set(next.ticket, next.response);
    }
    return this;
  }

  image(): MetadataImageView {
    const partitions = this.leaders.map((leader) => {
      return { leader, leaderEpoch: 0, addingReplicas: [], removingReplicas: [] };
    });
    const topics =
      this.leaders.length === 0 ? [] : [[GROUP_METADATA_TOPIC_NAME, { partitions }] as const];
    return {
      topicsByName: new Map(topics),
      brokers: new Map([[1, { fenced: false, logDirs: [] }]]),
    } as unknown as MetadataImageView;
  }

  topic(leaders: number[]): void {
    this.leaders = leaders;
    for (let i = this.logs.length; i < leaders.length; i++) {
      this.logs.push(new FakePartition(GROUP_METADATA_TOPIC_NAME, i));
    }
    leaders.forEach((leader, i) => {
      this.logs[i]!.partition.leaderId = leader;
    });
    this.host.onMetadataDelta(this.image(), newMetadataDelta(), 0, 0);
  }

  commit(): void {
    for (const log of this.logs) log.commit();
    this.host.advance(0, 0);
  }
}

function value(name: string): number {
  return configs[name] as number;
}

/** Lists the groups of all shards. */
function list(bench: Bench, statesFilter: string[] = []): string[] {
  const tickets = Array.from({ length: bench.host.shardCount }, (_, i) => -1 - i);
  bench.host.submitToAll(tickets, { kind: 'listGroups', statesFilter, typesFilter: [] });
  bench.deliver();
  return tickets.flatMap((ticket) => {
    const { groups } = bench.answers.get(ticket) as { groups: { groupId: string }[] };
    bench.answers.delete(ticket);
    return groups.map(({ groupId }) => groupId);
  });
}

describe('the group coordinator of a broker', () => {
  it('creates its topic on the first request, and parks requests until it exists', () => {
    const bench = new Bench();
    bench.host.topic.await(1);
    bench.host.topic.await(2);
    expect(bench.created).toHaveLength(1);
    expect(bench.created[0]!.topics[0]).toMatchObject({
      name: '__consumer_offsets',
      numPartitions: 3,
      replicationFactor: 1,
      configs: [
        { name: 'compression.type', value: 'producer' },
        { name: 'cleanup.policy', value: 'compact' },
        { name: 'segment.bytes', value: '104857600' },
      ],
    });
    expect(bench.deliver().answers.size).toBe(0);
    bench.host.onDeadlines(1000, 0);
    expect(bench.created).toHaveLength(2);
    bench.topic([1, 1, 1]);
    expect(bench.deliver().answers.size).toBe(2);
    bench.host.topic.await(3);
    expect(bench.deliver().answers.size).toBe(3);
  });

  it('creates its topic with an explicitly configured replication factor', () => {
    const bench = new Bench();
    bench.setConfigs.add('offsets.topic.replication.factor');
    bench.host.topic.await(1);
    expect(bench.created[0]!.topics[0]).toMatchObject({ replicationFactor: 3 });
  });

  it('times out requests that wait for its topic', () => {
    const bench = new Bench();
    bench.host.topic.await(1);
    expect(bench.host.nextDeadlineMs(0)).toBe(1000);
    bench.host.onDeadlines(10_000, 0);
    expect(bench.deliver().answers.size).toBe(1);
    expect(bench.host.topic.leaderFor('g')).toBe(-1);
  });

  it('routes each group to its shard, and merges requests that go to all shards', () => {
    const bench = new Bench();
    bench.topic([1, 2, 1]);
    const here: string[] = [];
    for (let i = 0; i < 20; i++) {
      const groupId = `group-${i}`;
      bench.host.submit(groupId, commitCommand(i, 1, groupId));
      if (bench.host.topic.leaderFor(groupId) === 1) here.push(groupId);
    }
    bench.commit();
    expect(bench.deliver().answers.size).toBe(20);
    for (let i = 0; i < 20; i++) {
      const errorCode = here.includes(`group-${i}`) ? ErrorCode.NONE : ErrorCode.NOT_COORDINATOR;
      expect(bench.answers.get(i)).toMatchObject({ topics: [{ partitions: [{ errorCode }] }] });
    }
    expect(list(bench)!.sort()).toEqual(here.sort());
  });

  it('drops a shard that moves away, fails its pending requests, and reloads it when it returns', () => {
    const bench = new Bench();
    bench.topic([1]);
    bench.host.submit('g', commitCommand(1, 1, 'g'));
    bench.commit();
    bench.host.submit('g', commitCommand(2, 1, 'g'));
    bench.topic([2]);
    expect(bench.deliver().answers.get(2)).toMatchObject({
      topics: [{ partitions: [{ errorCode: ErrorCode.NOT_COORDINATOR }] }],
    });
    expect(list(bench)).toEqual([]);
    bench.logs[0]!.commit();
    bench.topic([1]);
    expect(list(bench)).toEqual(['g']);
  });

  it('filters groups by state, ignoring case and whitespace', () => {
    const bench = new Bench();
    bench.topic([1]);
    bench.host.submit('g', commitCommand(1, 1, 'g'));
    bench.commit();
    expect(list(bench, [' EMPTY '])).toEqual(['g']);
    expect(list(bench, ['Stable'])).toEqual([]);
  });

  it('responds when it has no shards', () => {
    const bench = new Bench();
    expect(list(bench)).toEqual([]);
    bench.host.submit('g', commitCommand(1, 1, 'g'));
    expect(bench.deliver().answers.size).toBe(1);
  });
});

describe('Java compatibility', () => {
  it('formats addresses like InetAddress', () => {
    expect(javaAddress('127.0.0.1')).toBe('/127.0.0.1');
    expect(javaAddress('::ffff:10.0.0.1')).toBe('/10.0.0.1');
    expect(javaAddress('::1')).toBe('/0:0:0:0:0:0:0:1');
    expect(javaAddress('fe80::1%eth0')).toBe('/fe80:0:0:0:0:0:0:1%eth0');
  });
});

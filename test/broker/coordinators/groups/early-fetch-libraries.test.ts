/**
 * Which libraries get early responses with `odradek.fetch.early.response=auto`. The fixture has what each real library
 * has sent as a group member. The `fetch-waits` client suite runs the libraries themselves.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { clientsOf } from '../../../../src/broker/connection-handover.ts';
import { encodeEmbedded } from '../../../../src/protocol/consumer-protocol-bytes.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { writeConsumerProtocolAssignment } from '../../../../src/protocol/generated/consumer-protocol.ts';
import type { SimBroker } from '../../../simulator/sim-broker.ts';
import { createSimTopic } from '../../../support/create-topic.ts';
import { findCoordinator, NamedClient, start } from '../../inspect/named-client.ts';

type Library = {
  name: string;
  /** The ApiVersions version on the library's first connection, and on the one that fetches. */
  bootstrapHandshake: number | null;
  handshake: number | null;
  software: string;
  /** The subscription for each assignor, in hex. */
  protocols: Record<string, string>;
  fetchVersion: number;
  maxWaitMs: number;
  maxBytes: number;
  sessionEpoch: number;
  currentLeaderEpoch: number;
  logStartOffset: number;
};

const LIBRARIES: Library[] = readFileSync(
  new URL('../../../fixtures/groups/client-requests.jsonl', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line));
const EARLY = LIBRARIES.filter(({ name }) => /^(?:KafkaJS|Sarama|kafka-go|Java) /.test(name));
const OTHERS = LIBRARIES.filter((it) => !EARLY.includes(it));
const named = (name: string) => LIBRARIES.find((it) => it.name.includes(name))!;
const PARTITIONS = [0, 1, 2, 3, 4, 5];

function startBroker(value = 'auto'): SimBroker {
  const sim = start({ properties: { 'odradek.fetch.early.response': value } });
  createSimTopic(sim, sim.connect(), 'orders', PARTITIONS.length);
  findCoordinator(sim, 'any');
  return sim;
}

/** The only member of a group with the library's name. It is assigned all partitions. */
class Member {
  readonly bootstrap: NamedClient;
  memberId = '';
  private readonly sim: SimBroker;
  private readonly library: Library;
  private readonly clientId: string;

  constructor(sim: SimBroker, library: Library, clientId = 'shop') {
    this.sim = sim;
    this.library = library;
    this.clientId = clientId;
    this.bootstrap = this.connect(library.bootstrapHandshake);
    this.join();
  }

  join(partitions = PARTITIONS): void {
    const { library } = this;
    const groupId = library.name;
    const { memberId, generationId } = this.bootstrap.request('JoinGroup', 3, {
      ...{ groupId, protocolType: 'consumer', sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 1000 },
      protocols: Object.entries(library.protocols).map(([name, hex]) => ({
        name,
        metadata: Buffer.from(hex, 'hex'),
      })),
    });
    this.memberId = memberId;
    const assignedPartitions = [{ topic: 'orders', partitions }];
    const assignment = encodeEmbedded(
      { assignedPartitions, userData: null },
      0,
      writeConsumerProtocolAssignment,
    );
    const sync = { groupId, memberId, generationId, assignments: [{ memberId, assignment }] };
    expect(this.bootstrap.request('SyncGroup', 3, sync).errorCode).toBe(ErrorCode.NONE);
  }

  connect(handshake = this.library.handshake): NamedClient {
    const client = new NamedClient(this.sim, this.clientId);
    const software = {
      clientSoftwareName: this.library.software || 'other',
      clientSoftwareVersion: '1',
    };
    if (handshake !== null) client.request('ApiVersions', handshake, software);
    return client;
  }

  sendFetch(client: NamedClient, partition: number, fetchOffset: number): void {
    const { fetchVersion, maxWaitMs, maxBytes, sessionEpoch, logStartOffset } = this.library;
    const { topicId, partitions: images } = this.sim.broker.image.topicsByName.get('orders')!;
    const currentLeaderEpoch =
      this.library.currentLeaderEpoch < 0 ? -1 : images[partition]!.leaderEpoch;
    const partitions = [
      { partition, fetchOffset, currentLeaderEpoch, logStartOffset, partitionMaxBytes: 1000 },
    ];
    const topics = [{ topic: 'orders', topicId, partitions }];
    client.send('Fetch', fetchVersion, { maxWaitMs, minBytes: 1, maxBytes, sessionEpoch, topics });
  }

  /** Returns how long a Fetch waits, by default on a new connection. */
  waitMs(client = this.connect()): number {
    const startMs = this.sim.clock.nowMs;
    this.sendFetch(client, 0, 0);
    this.sim.runUntil(() => client.connection.replies.length > 0, 'the response');
    client.connection.takeReply('Fetch');
    return this.sim.clock.nowMs - startMs;
  }
}

describe("a member's empty Fetch by default", () => {
  it.each(EARLY)(
    'is answered early for $name, also after its coordinator has reloaded',
    (library) => {
      const sim = startBroker();
      const member = new Member(sim, library);
      expect(member.waitMs()).toBe(50);
      sim.broker.groups.reload(library.name);
      sim.runUntil(() => !sim.broker.groups.isLoading, 'the reload');
      expect(member.waitMs()).toBe(50);
    },
  );

  it.each(OTHERS)(
    'keeps its whole wait for $name, also with the client id of another library',
    (library) => {
      const sim = startBroker();
      const member = new Member(sim, library, 'kafkajs');
      expect(member.waitMs()).toBe(library.maxWaitMs);
      for (const other of EARLY) new Member(sim, other, 'kafkajs');
      expect(member.waitMs()).toBe(library.maxWaitMs);
    },
  );

  it('is answered early for Sarama 1.43 with user data in its subscription', () => {
    const sarama = named('Sarama 1.43');
    const range = sarama.protocols['range']!.replace(/ffffffff$/, '0000000161');
    expect(new Member(startBroker(), { ...sarama, protocols: { range } }).waitMs()).toBe(50);
  });

  const AMBIGUOUS = [named('NestJS'), named('KafkaJS 1')];
  it('is answered early beside other libraries with its client id and partitions', () => {
    const sim = startBroker();
    for (const other of OTHERS) new Member(sim, other);
    for (const library of EARLY.filter((it) => !AMBIGUOUS.includes(it)))
      expect(new Member(sim, library).waitMs(), library.name).toBe(50);
  });

  it.each(AMBIGUOUS)(
    'keeps its whole wait for $name if another library could have sent it',
    (library) => {
      const sim = startBroker();
      new Member(sim, named('aiokafka'));
      expect(new Member(sim, library).waitMs()).toBe(library.maxWaitMs);
    },
  );

  it('is answered early for KafkaJS with a custom assignor, which reconnects without a handshake', () => {
    const member = new Member(startBroker(), named('NestJS'));
    member.bootstrap.connection.cut();
    expect(member.waitMs()).toBe(50);
  });

  it("is not attributed to KafkaJS by a closed connection's handshake once another library has used the client id", () => {
    const sim = startBroker();
    const member = new Member(sim, named('NestJS'));
    member.bootstrap.connection.cut();
    sim.tick();
    const other = member.connect(0);
    expect(member.waitMs()).toBe(5000);
    other.connection.cut();
    expect(member.waitMs()).toBe(5000);
  });

  const { protocols } = named('aiokafka');
  it.each<[string, Partial<Library>]>([
    ['KafkaJS 2', { fetchVersion: 15 }],
    ['KafkaJS 2', { sessionEpoch: 0 }],
    ['KafkaJS 2', { logStartOffset: 0 }],
    ['KafkaJS 2', { currentLeaderEpoch: 0 }],
    ['KafkaJS 2', { handshake: 0 }],
    ['KafkaJS 2', { handshake: 3, software: 'fork' }],
    ['KafkaJS 2', { bootstrapHandshake: 0, protocols }],
    ['Sarama 1.43', { maxBytes: 1e6 }],
    ['Sarama 1.43', { logStartOffset: -1 }],
    ['Sarama 1.43', { handshake: 0 }],
    ['Sarama 1.43', { protocols }],
    ['Sarama 1.43', { protocols: { range: '' } }],
    ['kafka-go', { fetchVersion: 11 }],
    ['kafka-go', { logStartOffset: -1 }],
    ['kafka-go', { handshake: null }],
    ['kafka-go', { protocols: named('platformatic').protocols }],
  ])('keeps its whole wait for an unknown library that differs from %s by %j', (name, change) => {
    const library = { ...named(name), ...change };
    expect(new Member(startBroker(), library).waitMs()).toBe(library.maxWaitMs);
  });
});

describe("a member's empty Fetch after a restore has removed the member", () => {
  /** Replaces the broker instance behind its connections, and expires all members, as a restore does. */
  function restore(sim: SimBroker): void {
    sim.broker.beginStop();
    const clients = clientsOf(sim.broker);
    const consumers = sim.broker.earlyFetches?.knownConsumers();
    sim.revive();
    const { broker, clock } = sim;
    broker.takeClients(clients);
    if (consumers !== undefined) broker.intervene({ kind: 'inheritConsumers', consumers });
    sim.runUntil(() => broker.groups.shardCount > 0 && !broker.groups.isLoading, 'the groups');
    const { nowMs, wallMs } = clock;
    broker.intervene({ kind: 'expireSessions', atMs: nowMs + 3_600_000, wallMs });
    sim.settle();
    expect(broker.groups.groupIds().flatMap((it) => broker.groups.assignedMembers(it))).toEqual([]);
  }

  function restored(library: Library, value = 'auto') {
    const sim = startBroker(value);
    const member = new Member(sim, library);
    const fetcher = member.connect();
    restore(sim);
    return { sim, member, fetcher };
  }

  it.each(EARLY)('is answered early for $name, before and after it has rejoined', (library) => {
    const { sim, member, fetcher } = restored(library);
    expect(member.waitMs(fetcher)).toBe(50);
    restore(sim);
    expect(member.waitMs(fetcher)).toBe(50);
    member.join();
    expect(member.waitMs(fetcher)).toBe(50);
  });

  it('is answered after 50 ms until KafkaJS has rejoined, and only then waits longer', () => {
    const { member, fetcher } = restored(named('KafkaJS 2'));
    for (let i = 0; i < 60; i++) expect(member.waitMs(fetcher)).toBe(50);
    member.join();
    expect(member.waitMs(fetcher)).toBe(50);
    for (let i = 0; i < 20; i++) member.waitMs(fetcher);
    expect(member.waitMs(fetcher)).toBeGreaterThan(100);
  });

  it('is answered early for a custom assignor whose connection with the handshake had closed', () => {
    const sim = startBroker();
    const library = { ...named('NestJS'), bootstrapHandshake: null };
    const member = new Member(sim, library);
    member.connect(named('NestJS').bootstrapHandshake).connection.cut();
    sim.tick();
    restore(sim);
    expect(member.waitMs()).toBe(50);
  });

  it.each(OTHERS)('keeps its whole wait for $name, before and after it has rejoined', (library) => {
    const { member, fetcher } = restored(library);
    expect(member.waitMs(fetcher)).toBe(library.maxWaitMs);
    member.join();
    expect(member.waitMs(fetcher)).toBe(library.maxWaitMs);
  });

  it('keeps its whole wait without early responses, as in strict mode', () => {
    const { member, fetcher } = restored(named('KafkaJS 2'), 'false');
    expect(member.waitMs(fetcher)).toBe(5000);
  });

  it('keeps its whole wait for a reader with another client id', () => {
    const { sim, member } = restored(named('KafkaJS 2'));
    expect(member.waitMs(new NamedClient(sim, 'reader'))).toBe(5000);
  });

  it("keeps its whole wait for a reader with the member's client id that waits beside it", () => {
    const { member, fetcher } = restored(named('KafkaJS 2'));
    member.sendFetch(fetcher, 0, 0);
    expect(member.waitMs()).toBe(5000);
  });

  it.each<[string, (member: Member, sim: SimBroker) => unknown]>([
    ['has rejoined, and got other partitions', (member) => member.join([1])],
    [
      'has left',
      ({ bootstrap, memberId }) =>
        bootstrap.request('LeaveGroup', 2, { groupId: named('KafkaJS 2').name, memberId }),
    ],
    [
      'has rejoined with the consumer protocol',
      ({ bootstrap }) => bootstrap.heartbeat(named('KafkaJS 2').name, 0, ['other']),
    ],
    ['has disconnected', ({ bootstrap }) => bootstrap.connection.cut()],
    [
      'has not rejoined within its session timeout',
      ({ bootstrap }, sim) => {
        for (let minute = 0; minute < 10; minute++) {
          sim.runFor(60_000, 1000);
          bootstrap.request('Metadata', 1, { topics: [] });
        }
      },
    ],
  ])("keeps its whole wait for a reader with the member's client id once that %s", (_name, act) => {
    const { sim, member } = restored(named('KafkaJS 2'));
    expect(member.waitMs()).toBe(50);
    act(member, sim);
    expect(member.waitMs()).toBe(5000);
  });
});

it.each([
  ['true', 50, 50],
  [' TRUE ', 50, 50],
  ['Auto', 50, 500],
  ['False', 500, 500],
])(
  'odradek.fetch.early.response=%j lets Java wait %i ms, and librdkafka %i ms',
  (value, ...waitsMs) => {
    const sim = startBroker(value);
    expect(['Java', 'confluent'].map((it) => new Member(sim, named(it)).waitMs())).toEqual(waitsMs);
  },
);

it('an invalid odradek.fetch.early.response fails startup, and the error lists the values', () => {
  expect(() => startBroker('yes')).toThrow(/AUTO, TRUE, FALSE/);
});

it.each([
  ['one of six partitions', () => 0],
  ['six partitions in turn', (second: number) => second % 6],
])(
  'kafka-go gets few empty responses, and can close soon, with a record a second to %s',
  (_name, partitionAt) => {
    const sim = startBroker();
    const member = new Member(sim, named('kafka-go'));
    const writer = new NamedClient(sim, 'writer');
    const startMs = sim.clock.nowMs;
    const readers = PARTITIONS.map((partition) => ({
      partition,
      client: member.connect(),
      offset: 0,
      sentAtMs: startMs,
    }));
    for (const { client, partition } of readers) member.sendFetch(client, partition, 0);
    let emptyCount = 0;
    const fetchAgain = (reader: (typeof readers)[number]): void => {
      const { highWatermark } =
        reader.client.connection.takeReply('Fetch').responses[0]!.partitions[0]!;
      if (highWatermark === reader.offset) emptyCount++;
      if (reader.sentAtMs - startMs <= 3000)
        expect(sim.clock.nowMs - reader.sentAtMs).toBeLessThanOrEqual(300);
      Object.assign(reader, { offset: highWatermark, sentAtMs: sim.clock.nowMs });
      member.sendFetch(reader.client, reader.partition, highWatermark);
    };
    for (let second = 0; second < 21; second++) {
      writer.produce('orders', partitionAt(second), ['a']);
      for (const endMs = sim.clock.nowMs + 1000; sim.clock.nowMs < endMs; ) {
        sim.tick();
        readers.filter((it) => it.client.connection.replies.length > 0).forEach(fetchAgain);
        sim.clock.advanceTo(sim.tick(), endMs - sim.clock.nowMs);
      }
    }
    expect(readers.reduce((sum, it) => sum + it.offset, 0)).toBe(21);
    expect(emptyCount).toBeLessThan(700);
  },
);

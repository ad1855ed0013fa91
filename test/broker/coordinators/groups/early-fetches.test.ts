/** `odradek.fetch.early.response=true` on a simulated broker with a test broker's faults, in virtual time. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { apiVersionsRequest } from '../../../../src/client/request-builders.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import {
  type PendingRequest,
  pendingRequestsOf,
} from '../../../../src/testing/faults/failure-report.ts';
import { TestFaults } from '../../../../src/testing/faults/faults.ts';
import type { FaultOptions } from '../../../../src/testing/faults/types.ts';
import { openRecording } from '../../../../src/testing/library/recording.ts';
import type { PartialRequest } from '../../../simulator/messages.ts';
import type { SimBroker } from '../../../simulator/sim-broker.ts';
import { FETCH_BY_NAME, fetchRequest } from '../../../simulator/topics.ts';
import { createSimTopic } from '../../../support/create-topic.ts';
import { subscription } from '../../core/group/subscription-bytes.ts';
import { findCoordinator, NamedClient, start, why } from '../../inspect/named-client.ts';

const MAX_WAIT_MS = 5000;
/** A ConsumerProtocolAssignment of `orders-0`. */
const ASSIGNMENT = Buffer.from('00000000000100066f72646572730000000100000000ffffffff', 'hex');

function firstPartitions(
  topic: string,
  count: number,
): NonNullable<PartialRequest<'Fetch'>['topics']> {
  const partitions = Array.from({ length: count }, (_, partition) => {
    return { partition, fetchOffset: 0, partitionMaxBytes: 1000 };
  });
  return [{ topic, partitions }];
}

/** A connection that sends its next Fetch as soon as it has a response. */
class Fetcher {
  readonly client: NamedClient;
  /** The time for which each answered Fetch has waited. */
  readonly waitsMs: number[] = [];
  /** When each response with an error arrived. */
  readonly errorsAtMs: number[] = [];
  /** Whether the application keeps the client from sending its next Fetch. */
  isBusy = false;
  private readonly sim: SimBroker;
  private readonly partition: number;
  private readonly fields: PartialRequest<'Fetch'>;
  private offset = 0;
  private sessionId = 0;
  private sentAtMs: number | null = null;

  constructor(
    sim: SimBroker,
    clientId: string,
    partition: number,
    fields: PartialRequest<'Fetch'>,
  ) {
    this.sim = sim;
    this.client = new NamedClient(sim, clientId);
    this.partition = partition;
    this.fields = fields;
  }

  step(): void {
    if (this.isBusy) return;
    const { connection } = this.client;
    const { nowMs } = this.sim.clock;
    const sentOffset = this.offset;
    if (this.sentAtMs !== null) {
      if (connection.replies.length === 0) return;
      const { sessionId, responses } = connection.takeReply('Fetch');
      const answer = responses[0]?.partitions[0];
      this.waitsMs.push(nowMs - this.sentAtMs);
      this.sessionId = sessionId;
      if (answer?.errorCode === ErrorCode.NONE) this.offset = answer.highWatermark;
      else if (answer !== undefined) this.errorsAtMs.push(nowMs);
    }
    this.sentAtMs = nowMs;
    const { sessionId } = this;
    const unchanged = this.offset === sentOffset && { topics: [] };
    const session = sessionId !== 0 && {
      sessionId,
      sessionEpoch: this.waitsMs.length,
      ...unchanged,
    };
    const fields = { maxWaitMs: MAX_WAIT_MS, ...this.fields, ...session };
    this.client.send(
      'Fetch',
      FETCH_BY_NAME,
      fetchRequest('orders', this.partition, this.offset, fields),
    );
  }
}

/** A broker whose client `app` is the member of a classic group that has `orders-0`, but not `orders-1`. */
class Scene {
  readonly faults: TestFaults = new TestFaults();
  readonly sim: SimBroker;
  readonly member: NamedClient;
  readonly memberId: string;
  private readonly fetchers: Fetcher[] = [];

  constructor({ isOn = true, record = undefined as string | undefined } = {}) {
    this.sim = start({
      properties: { 'odradek.fetch.early.response': String(isOn) },
      faultPort: this.faults.newPort(),
      ...(record !== undefined && { record }),
    });
    createSimTopic(this.sim, this.sim.connect(), 'orders', 2);
    findCoordinator(this.sim, 'billing');
    this.member = new NamedClient(this.sim, 'app');
    this.memberId = this.join('billing');
  }

  join(groupId: string): string {
    const { memberId, generationId } = this.member.request('JoinGroup', 3, {
      ...{
        groupId,
        protocolType: 'consumer',
        sessionTimeoutMs: 600_000,
        rebalanceTimeoutMs: 60_000,
      },
      protocols: [{ name: 'range', metadata: subscription(['orders']) }],
    });
    const assignments = [{ memberId, assignment: ASSIGNMENT }];
    this.member.request('SyncGroup', 3, { groupId, memberId, generationId, assignments });
    return memberId;
  }

  fetcher(clientId = 'app', partition = 0, fields: PartialRequest<'Fetch'> = {}): Fetcher {
    this.fetchers.push(new Fetcher(this.sim, clientId, partition, fields));
    return this.fetchers.at(-1)!;
  }

  produce(partition = 0): void {
    new NamedClient(this.sim, 'writer').produce('orders', partition, ['a']);
  }

  pendingRequests(): PendingRequest[] {
    return pendingRequestsOf(this.sim.broker, this.sim.clock.nowMs);
  }

  run(ms: number): void {
    const { sim } = this;
    for (const endMs = sim.clock.nowMs + ms; sim.clock.nowMs < endMs; ) {
      sim.tick();
      for (const fetcher of this.fetchers) fetcher.step();
      sim.clock.advanceTo(sim.tick(), endMs - sim.clock.nowMs);
    }
  }
}

describe("a member's empty Fetch", () => {
  it('waits 50 ms, then a tenth of the idle time, and never longer than it has asked', () => {
    const scene = new Scene();
    const { waitsMs } = scene.fetcher();
    scene.run(70_000);
    let idleMs = 0;
    for (const waitMs of waitsMs) {
      const leftMs = MAX_WAIT_MS - (idleMs % MAX_WAIT_MS);
      expect(waitMs).toBe(Math.min(leftMs, Math.max(50, Math.ceil(idleMs * 0.1))));
      idleMs += waitMs;
    }
    expect(waitsMs.at(-1)).toBe(MAX_WAIT_MS);
  });

  it('waits 50 ms again only on the connection that has received a record', () => {
    const scene = new Scene();
    new NamedClient(scene.sim, 'modern').heartbeat('shipping', 0, ['orders']);
    const fetchers = [scene.fetcher('modern', 0), scene.fetcher('modern', 1)];
    scene.run(9900);
    for (const { waitsMs } of fetchers) expect(waitsMs.splice(0).at(-1)).toBeGreaterThan(800);
    for (let count = 0; count < 10; count++) {
      scene.produce(0);
      scene.run(200);
    }
    expect(fetchers[0]!.waitsMs.at(-2)).toBe(50);
    expect(fetchers[1]!.waitsMs.at(-1)).toBeGreaterThan(800);
  });

  it('is answered early although the member has left meanwhile, but its next one is not', () => {
    const scene = new Scene();
    const { waitsMs } = scene.fetcher();
    scene.run(10);
    scene.member.request('LeaveGroup', 1, { groupId: 'billing', memberId: scene.memberId });
    scene.run(6000);
    expect(waitsMs).toEqual([50, MAX_WAIT_MS - 50]);
  });

  it('is answered early for two groups with one client id', () => {
    const scene = new Scene();
    scene.join('shipping');
    const fetchers = [scene.fetcher(), scene.fetcher()];
    scene.run(120);
    for (const { waitsMs } of fetchers) expect(waitsMs).toEqual([50, 50]);
  });

  it('is answered early although a second group with its client id has begun to fetch meanwhile', () => {
    const scene = new Scene();
    const { waitsMs } = scene.fetcher();
    scene.run(10);
    scene.join('shipping');
    scene.fetcher();
    scene.run(110);
    expect(waitsMs).toEqual([50, 50]);
  });

  it.each(['stopped fetching', 'disconnected'])(
    'is answered early again after a second reader has %s',
    (how) => {
      const scene = new Scene();
      const [member, other] = [scene.fetcher(), scene.fetcher()];
      scene.run(100);
      other.isBusy = true;
      if (how === 'disconnected') other.client.connection.cut();
      scene.run(MAX_WAIT_MS + 500);
      expect(member.waitsMs).toEqual([MAX_WAIT_MS, MAX_WAIT_MS / 10]);
    },
  );

  it('makes the broker look up no more requests and groups among 40 groups with one client id than among 2', () => {
    const [few, many] = [2, 40].map((groupCount) => {
      const scene = new Scene();
      for (let index = 1; index < groupCount; index++) scene.join(`group-${index}`);
      const fetchers = Array.from({ length: groupCount }, () => scene.fetcher());
      scene.run(10);
      scene.join('late');
      const { connections, groups } = scene.sim.broker;
      const findSlot = vi.spyOn(connections, 'findSlot');
      const assignedMembers = vi.spyOn(groups, 'assignedMembers');
      scene.run(110);
      for (const { waitsMs } of fetchers) expect(waitsMs).toEqual([50, 50]);
      expect(assignedMembers.mock.calls).toEqual([['late']]);
      return findSlot.mock.calls.length / groupCount;
    });
    expect(many).toBeLessThanOrEqual(few!);
  });

  it('is not affected by a jump of the wall clock', () => {
    const scene = new Scene();
    const { waitsMs } = scene.fetcher();
    scene.run(10);
    const { broker, clock } = scene.sim;
    scene.sim.skewMs = 24 * 3_600_000;
    broker.intervene({ kind: 'followClock', wallMs: clock.wallMs + scene.sim.skewMs });
    scene.run(110);
    expect(waitsMs).toEqual([50, 50]);
  });

  it('does not make `why` report a stalled consumer', () => {
    const [early, whole] = [true, false].map((isOn) => {
      const scene = new Scene({ isOn });
      scene.fetcher();
      scene.run(8000);
      return why(scene.sim, 'billing').cause;
    });
    expect(early).toBe(whole);
  });
});

describe('the whole wait', () => {
  const setQuota = (key: string) => (scene: Scene) => {
    const entity = [{ entityType: 'client-id', entityName: 'app' }];
    scene.sim.requestOnce('AlterClientQuotas', 1, {
      entries: [{ entity, ops: [{ key, value: 1e6 }] }],
    });
    return scene.fetcher();
  };
  const cases: Record<string, (scene: Scene) => Fetcher> = {
    'another client id': (scene) => scene.fetcher('tool'),
    "the member's client id in another partition": (scene) => scene.fetcher('app', 1),
    "the member's partition and another one": (scene) =>
      scene.fetcher('app', 0, { topics: firstPartitions('orders', 2) }),
    "a further connection with the member's client id and partition": (scene) => {
      scene.fetcher();
      scene.run(120);
      return scene.fetcher();
    },
    'the client id of a member whose fetch session skips the partition': (scene) => {
      createSimTopic(scene.sim, scene.sim.connect(), 'wide', 64);
      new NamedClient(scene.sim, 'modern').heartbeat('shipping', 0, ['wide']);
      scene.fetcher('modern', 0, { sessionEpoch: 0, topics: firstPartitions('wide', 64) });
      scene.run(320);
      return scene.fetcher('modern', 0, { topics: firstPartitions('wide', 1) });
    },
    'min_bytes above 1': (scene) => scene.fetcher('app', 0, { minBytes: 2 }),
    'a fetch quota': setQuota('consumer_byte_rate'),
    'a request quota': setQuota('request_percentage'),
    "Odradek's own client, as in Streams and Connect": (scene) => {
      const fetcher = scene.fetcher();
      fetcher.client.request('ApiVersions', 3, apiVersionsRequest());
      return fetcher;
    },
    'chaos or a traffic log': (scene) => {
      scene.faults.triggers.add({
        watches: () => false,
        beforeRequest: () => [],
        beforeResponse: () => {},
      });
      return scene.fetcher();
    },
    'a fault that is still to hit a Fetch': (scene) => {
      scene.faults.add({ api: 'Fetch', delayMs: 1, nth: 9 });
      return scene.fetcher();
    },
  };

  it.each(Object.keys(cases))('remains with %s', (name) => {
    const scene = new Scene();
    const { waitsMs } = cases[name]!(scene);
    scene.run(MAX_WAIT_MS + 10);
    expect(waitsMs).toEqual([MAX_WAIT_MS]);
  });

  const outsiders: Record<string, (scene: Scene) => Fetcher> = {
    ...Object.fromEntries(
      Object.entries(cases).filter(([name]) => /client id( in|$| and)|own client/.test(name)),
    ),
    'a fetch session of another client id': (scene) =>
      scene.fetcher('tool', 0, { sessionEpoch: 0 }),
    'a member that has left': (scene) => {
      const fetcher = scene.fetcher();
      scene.run(10);
      scene.member.request('LeaveGroup', 1, { groupId: 'billing', memberId: scene.memberId });
      scene.run(MAX_WAIT_MS);
      return fetcher;
    },
    'a member whose session has expired': (scene) => {
      const fetcher = scene.fetcher();
      scene.run(610_000);
      return fetcher;
    },
  };

  it.each(Object.keys(outsiders))('lasts through idle times and records with %s', (name) => {
    const scene = new Scene();
    const { waitsMs } = outsiders[name]!(scene);
    for (const idleMs of [3 * MAX_WAIT_MS, 24 * MAX_WAIT_MS, 3 * MAX_WAIT_MS]) {
      const count = waitsMs.length;
      scene.run(idleMs + 100);
      expect(new Set(waitsMs.slice(count))).toEqual(new Set([MAX_WAIT_MS]));
      for (const partition of [0, 1]) scene.produce(partition);
      scene.run(10);
    }
  });

  it('does not return because of a fault for another API or client', () => {
    const scene = new Scene();
    scene.faults.add({ api: 'Produce', delayMs: 1 });
    scene.faults.add({ api: 'Fetch', clientId: 'tool', delayMs: 1 });
    const { waitsMs } = scene.fetcher();
    scene.run(120);
    expect(waitsMs).toEqual([50, 50]);
  });
});

describe('with and without early responses', () => {
  const error = { api: 'Fetch', error: 'NOT_LEADER_OR_FOLLOWER' } as const;
  const faults: FaultOptions[] = [
    { ...error, times: 2 },
    { ...error, nth: 3 },
    { ...error, probability: 0.5, seed: 3 },
  ];

  // At 110 ms, the fault is added between an early response and the Fetch that repeats it.
  it.each(faults.flatMap((fault) => [110, 120].map((atMs) => ({ fault, atMs }))))(
    'the fault $fault, added at $atMs ms, hits at the same times',
    ({ fault, atMs }) => {
      const [early, whole] = [true, false].map((isOn) => {
        const scene = new Scene({ isOn });
        const fetcher = scene.fetcher();
        scene.run(70);
        fetcher.isBusy = atMs === 110;
        scene.run(atMs - 70);
        scene.faults.add(fault);
        fetcher.isBusy = false;
        scene.run(30_000);
        return fetcher.errorsAtMs;
      });
      expect(whole).not.toEqual([]);
      expect(early).toEqual(whole);
    },
  );

  it('an event waits for the same Fetch', () => {
    const scene = new Scene();
    const fetcher = scene.fetcher();
    scene.run(10);
    fetcher.isBusy = true;
    scene.run(90);
    const rule = scene.faults.addRule({ api: 'Fetch', event: 'evict' });
    fetcher.isBusy = false;
    const countMatch = vi.spyOn(rule, 'countMatch');
    scene.run(MAX_WAIT_MS - 200);
    expect(countMatch).not.toHaveBeenCalled();
    scene.run(200);
    expect(countMatch).toHaveBeenCalledOnce();
  });

  it.each([
    ['without', -1],
    ['with', 0],
  ])('the request log lists the same fetches %s a session', (_name, sessionEpoch) => {
    const [early, whole] = [true, false].map((isOn) => {
      const scene = new Scene({ isOn });
      scene.fetcher('app', 0, { sessionEpoch });
      scene.run(41_000);
      return scene.faults
        .requests({ api: 'Fetch' })
        .map(({ topics, errors }) => ({ topics, errors }));
    });
    expect(whole).toHaveLength(9);
    expect(early).toEqual(whole);
  });

  it.each([
    ['during a repeat', 120, false, 1],
    ['between two repeats', 1000, true, 1],
    ['after the deadline of a Fetch that is not repeated', MAX_WAIT_MS + 100, true, 0],
  ])('a failure report and `why` are the same %s', (_name, atMs, isBusy, pendingCount) => {
    const [early, whole] = [true, false].map((isOn) => {
      const scene = new Scene({ isOn });
      const fetcher = scene.fetcher();
      scene.run(70);
      fetcher.isBusy = isBusy;
      scene.run(atMs - 70);
      return { pending: scene.pendingRequests(), why: why(scene.sim, 'app') };
    });
    expect(whole!.pending).toHaveLength(pendingCount);
    expect(early).toEqual(whole);
  });

  it('a failure report lists no Fetch that a record would have ended', () => {
    const scene = new Scene();
    const fetcher = scene.fetcher();
    scene.run(10);
    fetcher.isBusy = true;
    scene.run(100);
    scene.produce();
    expect(scene.pendingRequests()).toEqual([]);
  });

  it.each([
    ['another offset', 0, {}],
    ['min_bytes above 1', 1, { minBytes: 2 }],
    ['no wait', 1, { maxWaitMs: 0 }],
  ])('a Fetch with %s after an early response is no repeat', (_name, offset, fields) => {
    const scene = new Scene();
    scene.produce();
    const client = new NamedClient(scene.sim, 'app');
    const fetch = (at: number, more: PartialRequest<'Fetch'>) => {
      const request = fetchRequest('orders', 0, at, { maxWaitMs: MAX_WAIT_MS, ...more });
      client.request('Fetch', FETCH_BY_NAME, request);
    };
    fetch(1, {});
    fetch(1, {});
    fetch(offset, fields);
    expect(scene.faults.requests({ api: 'Fetch' })).toHaveLength(2);
  });

  it('the request log lists the Fetch after a record, and an error that a repeat gets', () => {
    const scene = new Scene();
    scene.fetcher();
    scene.run(300);
    scene.produce();
    scene.run(300);
    scene.sim.requestOnce('DeleteTopics', 5, { topicNames: ['orders'], timeoutMs: 1000 });
    scene.run(10);
    const [first, second] = scene.faults.requests({ api: 'Fetch' });
    expect([first!.errors, second!.errors]).toEqual([[], ['UNKNOWN_TOPIC_OR_PARTITION']]);
  });

  it('a recording replays exactly, and lists no repeat', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'odradek-early-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const record = join(directory, 'run.odr');
    const scene = new Scene({ record });
    const { waitsMs } = scene.fetcher();
    scene.run(120);
    scene.faults.add({ api: 'Fetch', delayMs: 1, nth: 9 });
    scene.run(MAX_WAIT_MS);
    expect(waitsMs).toEqual([50, 50, MAX_WAIT_MS - 100]);
    await scene.sim.endRecording();
    const recording = openRecording(record);
    onTestFinished(() => recording.close());
    expect(recording.run()?.kind).not.toBe('diverged');
    expect(recording.requests({ api: 'Fetch' })).toHaveLength(2);
  });
});

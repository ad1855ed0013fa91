/** The search for the ends of the logs of a broker that sends no reports, against a model of that broker. */
import { expect, it } from 'vitest';
import type { NodeView } from '../../../src/broker/node/node-view.ts';
import type { PeerRequest } from '../../../src/broker/peers/peer-connection.ts';
import { LogEndProbe } from '../../../src/broker/replication/leaderless/log-end-probe.ts';
import type { Partition } from '../../../src/broker/replication/partition.ts';
import { ApiKey } from '../../../src/protocol/api-keys.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { FetchRequest } from '../../../src/protocol/generated/fetch.ts';
import type { ListOffsetsRequest } from '../../../src/protocol/generated/list-offsets.ts';

type ModelLog = { endOffset: number; lastEpoch: number; failing?: ApiKey };

class Bench {
  readonly sent: PeerRequest<unknown>[] = [];
  readonly warnings: string[] = [];
  readonly endPoints = [{ name: 'NODES', host: 'n2', port: 9092 }];
  readonly probe: LogEndProbe;
  /** The number of partitions in all ListOffsets requests. */
  listedCount = 0;
  private readonly logs: readonly ModelLog[];

  constructor(logs: readonly ModelLog[]) {
    this.logs = logs;
    const node = {
      nowMs: 1000,
      image: { brokers: new Map([[2, { brokerEpoch: 7, endPoints: this.endPoints }]]) },
      config: { int: () => 30_000, interBrokerListenerName: 'NODES' },
      logger: { warn: (message: string) => this.warnings.push(message) },
    };
    const peers = { send: (request: PeerRequest<unknown>) => this.sent.push(request) };
    this.probe = new LogEndProbe(node as unknown as NodeView, peers, 2);
    for (const partitionIndex of logs.keys())
      this.probe.add({ topic: 't', topicId: 'id', partitionIndex, leaderEpoch: 6 } as Partition);
  }

  /** Sends a request, and responds to it and to those that follow it at once. */
  run(): void {
    this.probe.send();
    for (let next = this.sent.shift(); next !== undefined; next = this.sent.shift()) {
      const response =
        next.api.key === ApiKey.Fetch
          ? this.fetch(next.request as FetchRequest)
          : this.listOffsets(next.request as ListOffsetsRequest);
      const before = this.probe.reports.length;
      const frame = Buffer.alloc(0);
      const hasNews = this.probe.onOutcome({ kind: 'replied', tag: null, response, frame });
      expect(hasNews).toBe(this.probe.reports.length > before);
    }
  }

  get found(): ModelLog[] {
    return this.probe.reports
      .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
      .map(({ endOffset, lastEpoch }) => ({ endOffset, lastEpoch }));
  }

  private listOffsets({ topics }: ListOffsetsRequest): object {
    const partitions = topics
      .flatMap((topic) => topic.partitions)
      .map(({ partitionIndex }) => {
        const { endOffset: offset, failing } = this.logs[partitionIndex]!;
        this.listedCount++;
        const errorCode = failing === ApiKey.ListOffsets ? ErrorCode.KAFKA_STORAGE_ERROR : 0;
        return { partitionIndex, errorCode, offset };
      });
    return { topics: [{ name: 't', partitions }] };
  }

  private fetch({ topics }: FetchRequest): object {
    const partitions = topics
      .flatMap((topic) => topic.partitions)
      .map(({ partition: partitionIndex, fetchOffset, lastFetchedEpoch }) => {
        const { endOffset, lastEpoch, failing } = this.logs[partitionIndex]!;
        expect(fetchOffset).toBe(endOffset + 1);
        const inRange = lastFetchedEpoch <= lastEpoch ? 0 : ErrorCode.OFFSET_OUT_OF_RANGE;
        const errorCode = failing === ApiKey.Fetch ? ErrorCode.KAFKA_STORAGE_ERROR : inRange;
        const divergingEpoch = { epoch: lastFetchedEpoch };
        return { partitionIndex, errorCode, divergingEpoch, highWatermark: endOffset - 1 };
      });
    return { responses: [{ topicId: 'id', partitions }] };
  }
}

it('finds the end offset and the last epoch of each log, also of an empty one', () => {
  const logs = [-1, 0, 1, 2, 3, 4, 5, 6].map((lastEpoch, i) => ({ endOffset: i * 5, lastEpoch }));
  const bench = new Bench(logs);
  bench.run();
  expect(bench.found).toEqual(logs);
  expect(bench.listedCount).toBe(logs.length);
  expect(bench.probe.reports.find((it) => it.partitionIndex === 2)).toMatchObject({
    ...{ brokerId: 2, brokerEpoch: 7, leaderEpoch: 6 },
    ...{ logEndOffset: 10, highWatermark: 9 },
  });
  expect(bench.probe.retryAtMs).toBe(Infinity);
});

it.each([ApiKey.ListOffsets, ApiKey.Fetch])(
  'a partition that fails in API %i blocks no other, and is reported when it recovers',
  (failing) => {
    const good = { endOffset: 0, lastEpoch: 0 };
    const bad: ModelLog = { endOffset: 8, lastEpoch: 3, failing };
    const bench = new Bench([good, bad]);
    for (let i = 0; i < 19; i++) bench.run();
    expect(bench.found).toEqual([good]);
    expect(bench.probe.retryAtMs).toBe(1250);
    expect(bench.warnings).toEqual([]);
    for (let i = 0; i < 5; i++) bench.run();
    expect(bench.warnings).toEqual([expect.stringMatching(/on broker 2.*KAFKA_STORAGE_ERROR/)]);
    delete bad.failing;
    bench.run();
    expect(bench.found).toEqual([good, bad]);
  },
);

it('retries after a failed request, and while the broker has no endpoint', () => {
  const { probe, endPoints, sent } = new Bench([{ endOffset: 1, lastEpoch: 0 }]);
  probe.send();
  expect(probe.onOutcome({ kind: 'failed', tag: null, reason: 'timedOut' })).toBe(false);
  expect(probe.retryAtMs).toBe(1250);
  endPoints.length = 0;
  probe.send();
  expect(sent).toHaveLength(1);
  expect(probe.retryAtMs).toBe(1250);
});

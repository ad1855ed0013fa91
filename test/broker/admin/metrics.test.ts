/** Tests the metrics and health checks of single nodes and of a cluster in the simulator. */
import { describe, expect, it } from 'vitest';
import { Durations } from '../../../src/base/durations.ts';
import { MetricsText } from '../../../src/base/text/metrics-text.ts';
import { detailedSlices, type Sample } from '../../../src/broker/admin/detailed-metrics.ts';
import { health } from '../../../src/broker/admin/health.ts';
import { type MetricsDetail, metricsSlices } from '../../../src/broker/admin/metrics.ts';
import { writePartitionTotals } from '../../../src/broker/admin/partition-metrics.ts';
import { writeTrafficMetrics } from '../../../src/broker/admin/traffic-metrics.ts';
import type { Broker } from '../../../src/broker/broker.ts';
import type { ProcessView } from '../../../src/broker/inspect/process-view.ts';
import { RecentLatencies } from '../../../src/broker/node/recent-latencies.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { batchOf, fetchRequest, produceRequest } from '../../simulator/topics.ts';
import { createSimClusterTopic, createSimTopic } from '../../support/create-topic.ts';
import { parseMetrics } from './metrics-parser.ts';

function metricsOf(broker: Broker): (sample: string) => number | undefined {
  const text = new MetricsText('prometheus');
  writeTrafficMetrics(text, broker, broker.nowMs);
  writePartitionTotals(text, broker);
  const families = parseMetrics(text.take(), false);
  return (sample) => families.get(sample.replace(/\{.*/, ''))?.samples.get(sample);
}

function viewOf(broker: Broker | null, isServing = true, isStopping = false): ProcessView {
  return {
    broker,
    isServing,
    isStopping,
    tickTimes: new Durations(),
    busyTickTimes: new Durations(),
    loopDelays: new Durations(),
    receivePoolBytes: 0,
    nowMs: () => broker?.nowMs ?? 0,
    wallMs: () => broker?.wallMs ?? 0,
    nextTurn: async () => {},
    refreshEndOffsets: async () => {},
  };
}

async function scrape(view: ProcessView, detail: Partial<MetricsDetail> = {}) {
  const all = { topics: false, partitions: false, lag: false, ...detail };
  let text = '';
  const everyTopic = async (topics: readonly string[]) => new Set(topics);
  for await (const slice of metricsSlices(view, new MetricsText('prometheus'), all, everyTopic))
    text += slice;
  const families = parseMetrics(text, false);
  return (name: string) =>
    Object.fromEntries(
      [...families.get(name)!.samples].map(([sample, value]) => [sample.slice(name.length), value]),
    );
}

function viewInCluster(cluster: SimCluster, nodeId: number): ProcessView {
  const { broker } = cluster.node(nodeId).sim;
  const refreshEndOffsets = async (topics: readonly string[]) => {
    broker.intervene({ kind: 'refreshEndOffsets', topics, nowMs: broker.nowMs });
    cluster.runUntil(() => broker.leaderEndOffsets.isSettled, 'the end offsets');
  };
  return { ...viewOf(broker), refreshEndOffsets };
}

function produceInCluster(
  cluster: SimCluster,
  leaderId: number,
  partition: number,
  values: string[],
) {
  const { broker } = cluster.node(leaderId).sim;
  cluster.runUntil(
    () => broker.partitions.find('t', partition)?.leaderId === leaderId,
    'the leader',
  );
  const { responses } = requestNode(
    cluster,
    leaderId,
    'Produce',
    12,
    produceRequest('t', partition, batchOf(values)),
  );
  expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.NONE);
}

describe('consumer lag', () => {
  it("a group's coordinator reports its lag on all leaders, and no lag where the leader is silent", async () => {
    const cluster = new SimCluster().start();
    createSimClusterTopic(cluster, 1, 't', { replicas: [[1], [2], [3]] });
    for (const nodeId of [1, 2, 3])
      produceInCluster(cluster, nodeId, nodeId - 1, Array(10 * nodeId).fill('x'));
    const partitions = [0, 1, 2].map((partitionIndex) => ({ partitionIndex, committedOffset: 4 }));
    const commit = {
      groupId: 'a "group"',
      generationIdOrMemberEpoch: -1,
      topics: [{ name: 't', partitions }],
    };
    let coordinatorId = -1;
    const isCommitted = () => {
      const found = requestNode(cluster, 1, 'FindCoordinator', 3, { key: commit.groupId });
      coordinatorId = found.nodeId;
      if (found.errorCode !== ErrorCode.NONE) return false;
      return (
        requestNode(cluster, coordinatorId, 'OffsetCommit', 8, commit).topics[0]!.partitions[0]!
          .errorCode === ErrorCode.NONE
      );
    };
    cluster.runUntil(isCommitted, 'the commit');

    const ofTopic = '{consumergroup="a \\"group\\"",topic="t"';
    const lags = [1, 2, 3].map((nodeId) => [
      `${ofTopic},partition="${nodeId - 1}"}`,
      10 * nodeId - 4,
    ]);
    for (const nodeId of [1, 2, 3]) {
      const samplesOf = await scrape(viewInCluster(cluster, nodeId), { lag: true });
      const isCoordinator = nodeId === coordinatorId;
      expect(Object.entries(samplesOf('kafka_consumergroup_lag'))).toEqual(
        isCoordinator ? lags : [],
      );
      expect(samplesOf('kafka_consumergroup_lag_sum')).toEqual(
        isCoordinator ? { [`${ofTopic}}`]: 48 } : {},
      );
      expect(samplesOf('kafka_topic_partition_current_offset')).toHaveProperty(
        [`{topic="t",partition="${nodeId - 1}"}`],
        10 * nodeId,
      );
    }

    // A second Prometheus server begins its scrape while the response to the first is being written.
    const view = viewInCluster(cluster, coordinatorId);
    const overtaken = await scrape(
      {
        ...view,
        refreshEndOffsets: async (topics) => {
          await view.refreshEndOffsets(topics);
          view.broker!.leaderEndOffsets.refresh(topics, view.nowMs());
        },
      },
      { lag: true },
    );
    expect(Object.entries(overtaken('kafka_consumergroup_lag'))).toEqual(lags);
    cluster.runUntil(() => view.broker!.leaderEndOffsets.isSettled, 'the second scrape');

    const silentId = (coordinatorId % 3) + 1;
    cluster.partition([silentId]);
    const samplesOf = await scrape(viewInCluster(cluster, coordinatorId), { lag: true });
    expect(Object.entries(samplesOf('kafka_consumergroup_lag'))).toEqual(
      lags.toSpliced(silentId - 1, 1),
    );
    expect(samplesOf('kafka_consumergroup_lag_sum')).toEqual({});
    expect(samplesOf('kafka_consumergroup_current_offset_sum')).toEqual({ [`${ofTopic}}`]: 12 });
  });
});

describe('replication health', () => {
  it('the metrics and /health/in-sync follow a partition from a full ISR to an unclean election', async () => {
    const cluster = new SimCluster({ nodes: 5 }).start();
    const configs = { 'min.insync.replicas': '2', 'unclean.leader.election.enable': 'true' };
    createSimClusterTopic(cluster, 1, 't', { replicas: [[4, 5]], configs });
    produceInCluster(cluster, 4, 0, ['a']);
    const flags = async (nodeId: number) => {
      const samplesOf = await scrape(viewInCluster(cluster, nodeId), { partitions: true });
      return ['atminisr', 'underminisr', 'underreplicated'].filter(
        (name) => samplesOf(`kafka_cluster_partition_${name}`)['{topic="t",partition="0"}'] === 1,
      );
    };
    const partitionOn = (nodeId: number) => cluster.node(nodeId).sim.broker.partitions.find('t', 0);
    const uncleanElections = async () => {
      const samplesOf = await scrape(viewInCluster(cluster, cluster.findController()!.nodeId));
      return samplesOf('kafka_controller_controllerstats_uncleanleaderelections_total')[''];
    };
    expect([await flags(4), await flags(5)]).toEqual([['atminisr'], []]);

    cluster.kill(5, 'power');
    cluster.runUntil(() => partitionOn(4)!.isrCount === 1, 'the ISR to shrink');
    expect(await flags(4)).toEqual(['underminisr', 'underreplicated']);
    expect(await uncleanElections()).toBe(0);

    cluster.kill(4, 'power');
    cluster.restart(5);
    cluster.runUntil(() => partitionOn(5)?.leaderId === 5, 'the unclean election');
    expect(await uncleanElections()).toBe(1);

    cluster.restart(4);
    const restarted = viewInCluster(cluster, 4);
    cluster.runUntil(() => health(restarted).status === 'ready', 'the restart');
    expect(health(restarted, 'in-sync').missing).toEqual(['the broker is not in the ISR of t-0']);
    cluster.runUntil(() => health(restarted, 'in-sync').status === 'ready', 'the ISR to expand');
    expect(partitionOn(4)!.isrCount).toBe(2);
  });

  it('/health/in-sync fails while the quorum has lost its majority, although the last leader is still known', () => {
    const cluster = new SimCluster().start();
    const missingOn = (nodeId: number) => health(viewInCluster(cluster, nodeId), 'in-sync').missing;
    cluster.runUntil(() => [1, 2, 3].every((it) => missingOn(it).length === 0), 'the startup');
    const survivor = (cluster.findController()!.nodeId % 3) + 1;
    const others = [1, 2, 3].filter((it) => it !== survivor);
    for (const nodeId of others) cluster.kill(nodeId, 'power');
    cluster.runUntil(() => missingOn(survivor).length > 0, 'the fetch timeout');
    const { broker } = cluster.node(survivor).sim;
    const endMs = broker.nowMs + 20_000;
    cluster.runUntil(() => {
      expect(missingOn(survivor)).toContain('the active controller does not respond');
      return broker.nowMs >= endMs;
    }, 'several failed elections');
    for (const nodeId of others) cluster.restart(nodeId);
    cluster.runUntil(() => missingOn(survivor).length === 0, 'the new leader');
  });
});

describe('traffic', () => {
  it('per-topic samples appear only on request, add up to the totals, and end with their topic', async () => {
    const sim = new SimBroker();
    const connection = sim.connect();
    for (const topic of ['a', 'b', 'idle']) createSimTopic(sim, connection, topic, 2);
    const batch = batchOf(['x', 'y']);
    for (const [topic, partition] of [
      ['a', 0],
      ['a', 1],
      ['b', 1],
    ] as const) {
      sim.request(connection, 'Produce', 12, produceRequest(topic, partition, Buffer.from(batch)));
    }
    // A batch without valid framing would fail the whole request, before any topic counts it.
    const wrongCrc = Buffer.from(batch).fill(0, 17, 21);
    sim.request(connection, 'Produce', 12, produceRequest('b', 0, wrongCrc));
    sim.request(connection, 'Fetch', 12, fetchRequest('a', 1, 0));
    sim.request(connection, 'Fetch', 12, fetchRequest('b', 1, 99));
    const read = async (name: string, topics = true) =>
      (await scrape(viewOf(sim.broker), { topics }))(
        `kafka_server_brokertopicmetrics_${name}_total`,
      );
    const samples = (a: number, b: number) => ({ '': a + b, '{topic="a"}': a, '{topic="b"}': b });
    expect(await read('messagesin', false)).toEqual({ '': 6 });
    expect(await read('messagesin')).toEqual(samples(4, 2));
    expect(await read('bytesin')).toEqual(samples(2 * batch.length, batch.length));
    expect(await read('bytesout')).toEqual(samples(batch.length, 0));
    expect(await read('totalproducerequests')).toEqual(samples(2, 2));
    expect(await read('failedproducerequests')).toEqual(samples(0, 1));
    expect(await read('totalfetchrequests')).toEqual(samples(1, 1));
    expect(await read('failedfetchrequests')).toEqual(samples(0, 1));
    sim.request(connection, 'DeleteTopics', 5, { topicNames: ['a'], timeoutMs: 10_000 });
    createSimTopic(sim, connection, 'a');
    expect(await read('messagesin')).toEqual({ '': 6, '{topic="b"}': 2 });
  });

  it("a Fetch's latency includes its wait for records", async () => {
    const sim = new SimBroker();
    const connection = sim.connect();
    createSimTopic(sim, connection, 't');
    sim.request(connection, 'Fetch', 12, {
      ...fetchRequest('t', 0, 0),
      minBytes: 1,
      maxWaitMs: 500,
    });
    const times = (await scrape(viewOf(sim.broker)))('kafka_network_requestmetrics_totaltimems');
    for (const request of ['Fetch', 'FetchConsumer']) {
      expect(times[`{request="${request}",quantile="0.99"}`]).toBeGreaterThanOrEqual(500);
      expect(times[`{request="${request}",quantile="0.99"}`]).toBeLessThan(560);
    }
    expect(times['{request="FetchFollower",quantile="0.99"}']).toBe(0);
  });

  it('latency percentiles are within 9 %, and forget what is older than two minutes', () => {
    const latencies = new RecentLatencies();
    for (let ms = 1; ms <= 1000; ms++) latencies.add(ms, 0);
    for (const fraction of [0.5, 0.75, 0.99, 0.999]) {
      const ratio = latencies.percentileMs(fraction, 59_000) / (1000 * fraction);
      expect(ratio).toBeGreaterThanOrEqual(1);
      expect(ratio).toBeLessThan(1.091);
    }
    latencies.add(2, 61_000);
    expect(latencies.percentileMs(0.5, 119_000)).toBeGreaterThanOrEqual(500);
    expect(latencies.percentileMs(0.999, 121_000)).toBe(2);
    latencies.add(1e12, 122_000);
    expect(latencies.percentileMs(0.999, 122_000)).toBeGreaterThan(3_600_000);
    expect([latencies.percentileMs(0.5, 900_000), latencies.count]).toEqual([0, 1002]);
  });

  it('a metric is cut off after 100,000 samples, says so, and lets the broker run between slices', async () => {
    function* endless(): Generator<Sample> {
      for (let i = 0; ; i++) yield [1, { i }];
    }
    const text = new MetricsText('prometheus');
    const metrics = [{ name: 'endless', help: 'Endless.', samples: endless() }];
    const lineCounts: number[] = [];
    for await (const slice of detailedSlices(viewOf(null), text, metrics))
      lineCounts.push(slice.split('\n').length - 1);
    expect(lineCounts).toEqual([502, ...Array(199).fill(500)]);
    expect(text.take()).toContain('odradek_metrics_truncated{metric="endless"} 1');
  });
});

describe('a cluster', () => {
  it('/metrics counts replication bytes and under-replicated partitions', () => {
    const cluster = new SimCluster().start();
    const bootstrap = cluster.node(1).sim;
    const connection = bootstrap.connect();
    const topics = [{ name: 't', numPartitions: 1, replicationFactor: 3 }];
    connection.send('CreateTopics', 7, { topics, timeoutMs: 10_000 });
    cluster.runUntil(() => connection.replies.length === 1, 'the topic');
    const findPartition = ({ broker }: SimBroker) => broker.partitions.find('t', 0);
    cluster.runUntil(() => findPartition(bootstrap) !== undefined, 'the partition');
    const { leaderId } = findPartition(bootstrap)!;
    const leader = cluster.node(leaderId).sim;
    const producer = leader.connect();
    const batch = batchOf(['a', 'b', 'c']);
    cluster.runUntil(() => findPartition(leader)?.isrCount === 3, 'its replicas');
    producer.send('Produce', 12, produceRequest('t', 0, batch));
    cluster.runUntil(() => producer.replies.length === 1, 'the acknowledgement');
    const ofLeader = metricsOf(leader.broker);
    const bytes = 'kafka_server_brokertopicmetrics_replicationbytes';
    expect(ofLeader(`${bytes}out_total`)).toBe(2 * batch.length);
    expect(ofLeader(`${bytes}in_total`)).toBe(0);
    expect(ofLeader('kafka_server_replicamanager_leadercount')).toBe(1);
    expect(ofLeader('odradek_follower_partitions')).toBe(0);
    const others = cluster.nodes.filter(({ nodeId }) => nodeId !== leaderId);
    for (const { sim } of others) {
      const ofFollower = metricsOf(sim.broker);
      expect(ofFollower(`${bytes}in_total`)).toBe(batch.length);
      expect(ofFollower('kafka_server_replicamanager_leadercount')).toBe(0);
      expect(ofFollower('odradek_follower_partitions')).toBe(1);
    }
    const under = 'kafka_server_replicamanager_underreplicatedpartitions';
    expect(ofLeader(under)).toBe(0);
    const gone = others.find(({ sim }) => !sim.broker.controller.isActive)!;
    cluster.kill(gone.nodeId);
    cluster.runUntil(() => metricsOf(leader.broker)(under) === 1, 'the missing replica');
    cluster.restart(gone.nodeId);
    cluster.runUntil(() => metricsOf(leader.broker)(under) === 0, 'the replica in sync again');
    const expansions = 'kafka_server_replicamanager_isrexpands_total';
    cluster.runUntil(() => metricsOf(leader.broker)(expansions) === 1, "the controller's answer");
  });
});

describe('a broker', () => {
  it('a broker is not ready before startup, while it is fenced, or during shutdown', () => {
    expect(health(viewOf(null))).toMatchObject({ status: 'not ready', checks: { started: false } });
    const sim = new SimBroker();
    expect(health(viewOf(sim.broker, false)).status).toBe('not ready');
    sim.runUntil(() => sim.broker.isReady);
    expect(health(viewOf(sim.broker))).toMatchObject({ status: 'ready', missing: [] });
    expect(health(viewOf(sim.broker, false)).missing).toEqual(['the listeners are not open']);
    expect(health(viewOf(sim.broker, true, true)).missing).toEqual(['the broker is shutting down']);
  });

  it('a broker is not ready while it lags behind the metadata log, or if its broker epoch is not the registered one', () => {
    const sim = new SimBroker();
    sim.runUntil(() => sim.broker.isReady);
    const { quorum, lifecycle } = sim.broker;
    quorum.committedEndOffset += 1;
    expect(health(viewOf(sim.broker)).missing).toEqual([
      'the broker has not caught up with the metadata log',
    ]);
    quorum.committedEndOffset -= 1;
    lifecycle!.brokerEpoch += 1;
    expect(health(viewOf(sim.broker)).missing).toEqual(['the broker is fenced']);
  });

  it('a broker counts the replicas in a failed log directory as offline', () => {
    const sim = new SimBroker({ properties: { 'log.dirs': '/a,/b' } });
    createSimTopic(sim, sim.connect(), 't', 2);
    const offline = 'kafka_server_replicamanager_offlinereplicacount';
    expect(metricsOf(sim.broker)(offline)).toBe(0);
    const log = sim.broker.partitions.find('t', 1)!.log!;
    log.store.fail(log.logDirectory, 'writing', new Error('EIO'));
    expect(metricsOf(sim.broker)(offline)).toBe(1);
  });

  it('a broker stays ready when one of two log directories fails, and lists the offline one', () => {
    const sim = new SimBroker({ properties: { 'log.dirs': '/a,/b', 'metadata.log.dir': '/meta' } });
    sim.runUntil(() => sim.broker.isReady);
    const { directories } = sim.broker.logs;
    const [a, b] = ['/a', '/b'].map((path) => directories.find((one) => one.path === path));
    a!.error = 'it is broken';
    expect(health(viewOf(sim.broker))).toMatchObject({ status: 'ready', offlineLogDirs: ['/a'] });
    b!.error = 'it, too';
    expect(health(viewOf(sim.broker)).missing).toEqual(['all log directories are offline']);
  });
});

describe('the exposition format', () => {
  it('the metrics exposition format escapes label values and help texts', () => {
    for (const format of ['prometheus', 'openmetrics'] as const) {
      const text = new MetricsText(format);
      text.beginGauge('odradek_odd', 'A "quoted"\nand \\ broken line.');
      text.sample('odradek_odd', -1.5e-7, { path: 'C:\\"data"\n' });
      text.sample('odradek_odd', Infinity);
      text.sample('odradek_odd', -Infinity, { path: '-' });
      text.end();
      const samples = parseMetrics(text.take(), format === 'openmetrics').get(
        'odradek_odd',
      )!.samples;
      expect([...samples]).toEqual([
        ['odradek_odd{path="C:\\\\\\"data\\"\\n"}', -1.5e-7],
        ['odradek_odd', Infinity],
        ['odradek_odd{path="-"}', -Infinity],
      ]);
    }
  });
});

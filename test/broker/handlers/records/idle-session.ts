import type { ResponseOf } from '../../../simulator/messages.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import {
  batchOf,
  createTopicsRequest,
  FETCH_BY_NAME,
  type FetchedPartition,
  produce,
  valuesOf,
} from '../../../simulator/topics.ts';

type IdleSession = {
  sim: SimBroker;
  offsets: number[];
  send(maxWaitMs: number): void;
  receive(): FetchedPartition[] | null;
  append(partition: number): unknown;
};

/** Returns a consumer whose session has all partitions of a topic, which have become idle. */
export function idleSession(partitionCount: number): IdleSession {
  const sim = new SimBroker();
  sim.requestOnce('CreateTopics', 7, createTopicsRequest(['t'], partitionCount));
  const [consumer, producer] = [sim.connect(), sim.connect()];
  const offsets = Array.from({ length: partitionCount }, () => 0);
  let changed = [...offsets.keys()];
  let [sessionId, sessionEpoch] = [0, 0];
  const send = (maxWaitMs: number): void => {
    const partitions = changed.map((partition) => {
      return { partition, fetchOffset: offsets[partition]!, partitionMaxBytes: 1000 };
    });
    const limits = { replicaId: -1, maxWaitMs, minBytes: 1, maxBytes: 100_000 };
    const topics = [{ topic: 't', partitions }];
    consumer.send('Fetch', FETCH_BY_NAME, {
      sessionId,
      sessionEpoch: sessionEpoch++,
      topics,
      ...limits,
    });
    sim.settle();
  };
  /** Returns the partitions of the response, or null if the fetch is still parked. */
  const receive = (): FetchedPartition[] | null => {
    const response = consumer.replies.pop()?.body as ResponseOf<'Fetch'> | undefined;
    if (response === undefined) return null;
    sessionId = response.sessionId;
    const partitions = response.responses.flatMap((it) => it.partitions);
    for (const it of partitions) offsets[it.partitionIndex]! += valuesOf(it).length;
    changed = partitions.filter((it) => valuesOf(it).length > 0).map((it) => it.partitionIndex);
    return partitions;
  };
  for (let i = 0; i < 2; i++) {
    send(0);
    receive();
  }
  const append = (partition: number): unknown =>
    produce(sim, producer, 't', partition, batchOf(['v']));
  return { sim, offsets, send, receive, append };
}

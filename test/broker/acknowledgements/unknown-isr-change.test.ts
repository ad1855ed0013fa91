/**
 * A leader has asked the controller to add a follower to the ISR. If the controller may have done so, that follower can be
 * elected, so the leader must commit nothing that the follower lacks.
 */
import { expect, it } from 'vitest';
import type { Broker } from '../../../src/broker/broker.ts';
import { ApiKey } from '../../../src/protocol/api-keys.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { batchOf, produceRequest } from '../../simulator/topics.ts';
import { StallingCluster } from './stalling-cluster.ts';

const LAG_MS = 200;

/** Returns the tickets of the broker's AlterPartition requests, which then never reach the controller. */
function interceptIsrChanges({ channel }: Broker): number[] {
  const tickets: number[] = [];
  const send = channel.send.bind(channel);
  channel.send = (ticket, api, ...rest) => {
    if (api.key === ApiKey.AlterPartition) tickets.push(ticket);
    else send(ticket, api, ...rest);
  };
  return tickets;
}

type Outcome = (topicId: string) => object | null;

function partitionError(errorCode: number): Outcome {
  const partitions = [{ partitionIndex: 0, errorCode, partitionEpoch: 1000 }];
  return (topicId) => ({ errorCode: ErrorCode.NONE, topics: [{ topicId, partitions }] });
}

const ofPartition = (names: (keyof typeof ErrorCode)[], isRejection: boolean) =>
  names.map((name): [string, boolean, Outcome] => [
    name,
    isRejection,
    partitionError(ErrorCode[name]),
  ]);

it.each<[string, boolean, Outcome]>([
  ['no response', false, () => null],
  ['a failed request', false, () => ({ errorCode: ErrorCode.STALE_BROKER_EPOCH, topics: [] })],
  ['a response without the partition', false, () => ({ errorCode: ErrorCode.NONE, topics: [] })],
  // The metadata of a success is still on its way, and a retry of an applied change gets INVALID_UPDATE_VERSION.
  ...ofPartition(
    ['NONE', 'INVALID_UPDATE_VERSION', 'FENCED_LEADER_EPOCH', 'NEW_LEADER_ELECTED'],
    false,
  ),
  ...ofPartition(['UNKNOWN_SERVER_ERROR', 'REQUEST_TIMED_OUT', 'NOT_CONTROLLER'], false),
  ...ofPartition(['INELIGIBLE_REPLICA', 'OPERATION_NOT_ATTEMPTED'], true),
])(
  'after %s to AlterPartition, the leader commits without the new follower: %s',
  (_, isRejection, outcome) => {
    const cluster = new StallingCluster({
      'replica.lag.time.max.ms': String(LAG_MS),
      'replica.fetch.wait.max.ms': '20',
      'replica.fetch.backoff.ms': '10',
    });
    const { name, topicId } = cluster.newTopic();
    const { broker } = cluster.node(1).sim;
    const produce = () => cluster.send(1, 'Produce', 12, produceRequest(name, 0, batchOf(['a'])));
    cluster.stall(3, name, 'write');
    const withoutFollower = produce();
    cluster.runUntil(() => withoutFollower() !== undefined, 'a smaller ISR');

    const tickets = interceptIsrChanges(broker);
    cluster.resume();
    cluster.runUntil(() => tickets.length > 0, 'the request to expand the ISR');
    cluster.stall(3, name, 'write');
    const produced = produce();
    cluster.runFor(LAG_MS / 4);
    const response = outcome(topicId);
    if (response === null) broker.responses.putNone(tickets[0]!);
    else broker.responses.put(tickets[0]!, response);
    cluster.runFor(3 * LAG_MS);
    expect(produced() !== undefined).toBe(isRejection);
  },
);

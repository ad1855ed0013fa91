/** Explanations of Kafka Streams applications (KIP-1071) that wait for topics, for more members, or for one member. */
import { expect, it } from 'vitest';
import type { PartialRequest } from '../../simulator/messages.ts';
import type { SimBroker } from '../../simulator/sim-broker.ts';
import { FETCH_BY_NAME, fetchRequest } from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';
import { findCoordinator, NamedClient, start, why } from './named-client.ts';

const AT_ONCE = {
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.assignment.interval.ms': '0',
};

class Application {
  readonly client: NamedClient;
  private readonly memberId: string;
  private epoch = 0;

  constructor(sim: SimBroker, name: string) {
    this.client = new NamedClient(sim, name);
    this.memberId = `${name}-id`;
    this.beat({
      rebalanceTimeoutMs: 60_000,
      processId: name,
      topology: { epoch: 0, subtopologies: [readerOf('orders')] },
      ...{ activeTasks: [], standbyTasks: [], warmupTasks: [] },
    });
  }

  beat(more: PartialRequest<'StreamsGroupHeartbeat'> = {}): void {
    const { errorCode, memberEpoch } = this.client.request('StreamsGroupHeartbeat', 0, {
      ...{ groupId: 'app', memberId: this.memberId, memberEpoch: this.epoch },
      endpointInformationEpoch: 0,
      ...more,
    });
    expect(errorCode).toBe(0);
    this.epoch = memberEpoch;
  }
}

function readerOf(topic: string) {
  return {
    subtopologyId: '0',
    sourceTopics: [topic],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  };
}

it('an application waits for more members, then for missing topics', () => {
  const sim = start();
  findCoordinator(sim, 'app');
  const first = new Application(sim, 'first');
  expect(why(sim, 'app')).toEqual({
    cause: 'rebalance',
    sentence: 'app is new and waits 3 s for more members before its first rebalance',
  });
  sim.runFor(4000);
  first.beat();
  expect(why(sim, 'app')).toEqual({
    cause: 'noTopic',
    sentence: 'app is waiting for its topics: Source topics orders are missing.',
  });
  createSimTopic(sim, sim.connect(), 'orders');
  first.beat();
  expect(why(sim, 'app').cause).toBeNull();
});

it('an application that is not waiting reports its position', () => {
  const sim = start({ properties: AT_ONCE });
  createSimTopic(sim, sim.connect(), 'orders');
  findCoordinator(sim, 'app');
  const { client } = new Application(sim, 'first');
  new NamedClient(sim, 'writer').produce('orders', 0, ['a', 'b']);
  client.request('Fetch', FETCH_BY_NAME, fetchRequest('orders', 0, 0));
  expect(why(sim, 'app')).toEqual({
    cause: null,
    sentence: 'app is consuming orders-0 from offset 0, with 2 unread records',
  });
});

it('an application waits for a member that does not revoke its tasks', () => {
  const sim = start({ properties: AT_ONCE });
  createSimTopic(sim, sim.connect(), 'orders', 2);
  findCoordinator(sim, 'app');
  const first = new Application(sim, 'first');
  new Application(sim, 'second');
  first.beat();
  sim.runFor(3000);
  expect(why(sim, 'app')).toEqual({
    cause: 'rebalance',
    sentence:
      'app is rebalancing: member first-id has not revoked the tasks that were reassigned to other members: ' +
      'it is alive; the rebalance continues without it in 57 s',
  });
});

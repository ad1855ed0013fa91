/** The accepted differences that need several nodes, or a restart. */
import { ConfigSource } from '../../../../src/protocol/config/config-source.ts';
import { isMessage, valuesAt } from '../step.ts';
import { type Accepted, earlier } from './entry.ts';

export const CLUSTER_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'endpoints-of-all-brokers',
    reason:
      "With a hint at a partition's leader, Odradek sends the addresses of all brokers. Clients look up only that leader's.",
    apis: ['Produce', 'Fetch', 'ShareFetch', 'ShareAcknowledge'],
    paths: ['nodeEndpoints'],
    values: ({ difference: { kafka, odradek }, setup }) =>
      kafka === undefined && isMessage(odradek) && Number(odradek['nodeId']) <= setup.nodeCount,
    when: ({ exchange }) => valuesAt(exchange.kafka, 'nodeEndpoints').length > 0,
  },
  {
    name: 'configs-of-deleted-topic',
    reason:
      "Kafka's replay of the metadata log keeps a deleted topic's configs. An old retention or compaction would lose records.",
    manual: 'A topic with configs is deleted and recreated, and the broker restarts',
    apis: ['DescribeConfigs'],
    paths: ['results.configs.value', 'results.configs.configSource'],
    values: [
      ['compact', 'delete'],
      [ConfigSource.DYNAMIC_TOPIC_CONFIG, ConfigSource.DEFAULT_CONFIG],
    ],
    when: (scene) => earlier(scene, 'DeleteTopics').some(({ index }) => index < scene.restartIndex),
    endsSequence: true,
  },
  {
    name: 'invalid-request-to-another-node',
    reason:
      'A node of Kafka validates a request before it finds that it is not the coordinator. The coordinator of Odradek gives the same error.',
    apis: ['ConsumerGroupHeartbeat', 'ShareGroupHeartbeat', 'StreamsGroupHeartbeat', 'JoinGroup'],
    paths: ['errorCode'],
    values: [
      ['INVALID_REQUEST', 'NOT_COORDINATOR'],
      ['INVALID_SESSION_TIMEOUT', 'NOT_COORDINATOR'],
      ['UNSUPPORTED_ASSIGNOR', 'NOT_COORDINATOR'],
      ['STREAMS_INVALID_TOPOLOGY', 'NOT_COORDINATOR'],
    ],
    when: ({ exchange }) => exchange.step.isMisrouted === true,
  },
  {
    name: 'member-id-from-another-node',
    reason:
      "With NOT_COORDINATOR, Odradek repeats the request's member id. Clients keep their own.",
    apis: ['JoinGroup'],
    paths: ['memberId'],
    values: ({ difference: { kafka, odradek } }) =>
      kafka === '' && /#\d+$|^stranger$|^former$/.test(String(odradek)),
    when: ({ exchange }) => exchange.kafka['errorCode'] === 'NOT_COORDINATOR',
  },
];

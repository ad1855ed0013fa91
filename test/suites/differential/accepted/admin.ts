/** The accepted differences that concern topics, configs, ACLs, quotas and credentials. */
import { TIME_ENTRY_BYTES } from '../../../../src/broker/log/segments/time-index.ts';
import { ConfigResourceType } from '../../../../src/protocol/config/resource-type.ts';
import { isMessage, valuesAt } from '../step.ts';
import {
  type Accepted,
  earlier,
  isSurplusCopy,
  kafkaMessage,
  requested,
  type Scene,
} from './entry.ts';

const APPEND = 2;

/** Kafka's error has an entry for each name in the request, even for a repeated one or one beyond the limit, and no cursor. */
function hasFailedEveryTopic({ difference: { kafka, odradek, path } }: Scene): boolean {
  if (path === 'nextCursor') return kafka === null && isMessage(odradek);
  if (path === 'topics')
    return (
      odradek === undefined && isMessage(kafka) && kafka['errorCode'] === 'UNKNOWN_SERVER_ERROR'
    );
  const own = [
    'NONE',
    'INVALID_TOPIC_EXCEPTION',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'TOPIC_AUTHORIZATION_FAILED',
  ];
  return kafka === 'UNKNOWN_SERVER_ERROR' && own.includes(String(odradek));
}

function appendsNothing(scene: Scene): boolean {
  return requested(scene, 'resources.configs').some(
    (it) => isMessage(it) && it['configOperation'] === APPEND && it['value'] === '',
  );
}

function setsNumberWithSpaces(scene: Scene, groupId: unknown): boolean {
  return earlier(scene, 'AlterConfigs', 'IncrementalAlterConfigs')
    .flatMap(({ step }) => valuesAt(step.request, 'resources'))
    .filter((it) => valuesAt(it, 'resourceName').includes(groupId))
    .some((it) => valuesAt(it, 'configs.value').some((value) => /^ \d+ $/.test(String(value))));
}

/** Returns whether the differing topic was created with an index that has no room for an entry of the time index. */
function hasTinyIndex(scene: Scene): boolean {
  const { odradek, parents } = scene.difference;
  const names = [odradek, ...parents.map((it) => it.odradek)].flatMap((it) => valuesAt(it, 'name'));
  const isTiny = (config: unknown): boolean =>
    isMessage(config) &&
    config['name'] === 'segment.index.bytes' &&
    Number(config['value']) < TIME_ENTRY_BYTES;
  const isIt = (topic: unknown): boolean => names.includes(valuesAt(topic, 'name')[0]);
  const creation = earlier(scene, 'CreateTopics').findLast(
    ({ step, kafka }) =>
      step.request['validateOnly'] !== true &&
      valuesAt(kafka, 'topics').some((it) => isIt(it) && valuesAt(it, 'errorCode')[0] === 'NONE'),
  );
  const topic = valuesAt(creation?.step.request, 'topics').find(isIt);
  return valuesAt(topic, 'configs').some(isTiny);
}

export const ADMIN_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'index-below-one-entry',
    reason: 'Kafka accepts a topic whose index cannot hold one entry, but fails to create its log.',
    manual: 'A topic is created with `segment.index.bytes` below 12',
    apis: ['DescribeLogDirs', 'ListOffsets', 'Produce'],
    paths: [
      'results.topics',
      'topics.partitions.errorCode',
      'responses.partitionResponses.errorCode',
    ],
    values: ({ difference: { kafka, odradek } }) =>
      kafka === undefined
        ? valuesAt(odradek, 'partitions').length > 0
        : kafka === 'NOT_LEADER_OR_FOLLOWER' && odradek === 'NONE',
    when: hasTinyIndex,
    endsSequence: true,
  },
  {
    name: 'scram-empty-password',
    reason: 'Kafka crashes on an empty salted password, which no client computes.',
    apis: ['AlterUserScramCredentials'],
    paths: ['results.errorCode'],
    values: [['UNKNOWN_SERVER_ERROR', 'NONE']],
    when: (scene) => requested(scene, 'upsertions.saltedPassword').includes(''),
    endsSequence: true,
  },
  {
    name: 'confluent-topic-config',
    reason: "Odradek implements Confluent Server's topic configs for schema validation.",
    manual: 'A topic config of schema validation is set',
    apis: ['CreateTopics'],
    paths: ['topics.errorCode'],
    values: [['INVALID_CONFIG', 'NONE']],
    when: (scene) =>
      /^Unknown topic config name: confluent\.(key|value)\./.test(kafkaMessage(scene)),
    endsSequence: true,
  },
  {
    name: 'describe-empty-topic-name',
    reason: 'Kafka crashes on an empty topic name, and fails the whole request.',
    apis: ['DescribeTopicPartitions'],
    paths: ['topics', 'topics.errorCode', 'nextCursor'],
    values: hasFailedEveryTopic,
    when: (scene) => requested(scene, 'topics.name').includes(''),
  },
  {
    name: 'repeated-log-dir-move',
    reason:
      'Kafka answers once for a partition that the request repeats, and Odradek each time. Clients keep moves in a map.',
    apis: ['AlterReplicaLogDirs'],
    paths: ['results.partitions'],
    values: (scene) => isSurplusCopy(scene, 'odradek'),
    when: (scene) => requested(scene, 'dirs.topics.partitions').length > 1,
  },
  {
    name: 'append-empty-element',
    reason:
      'Kafka takes an empty value for an empty element, which makes the list invalid. Odradek appends nothing.',
    manual: 'APPEND has an empty value',
    apis: ['IncrementalAlterConfigs'],
    paths: ['responses.errorCode'],
    values: [
      ['INVALID_CONFIG', 'NONE'],
      ['INVALID_CONFIG', 'UNKNOWN_TOPIC_OR_PARTITION'],
      ['INVALID_REQUEST', 'NONE'],
    ],
    when: (scene) =>
      /values must not be empty|must be of format|Invalid value {2}for/.test(kafkaMessage(scene)) &&
      appendsNothing(scene),
    endsSequence: true,
  },
  {
    name: 'group-config-with-spaces',
    reason:
      "Kafka accepts a number with spaces around it, but its broker then fails to load the group's configs.",
    manual: 'A number in a group config has spaces around it',
    apis: ['ListConfigResources'],
    paths: ['configResources'],
    values: ({ difference: { kafka, odradek } }) =>
      kafka === undefined &&
      isMessage(odradek) &&
      odradek['resourceType'] === ConfigResourceType.GROUP,
    when: (scene) =>
      setsNumberWithSpaces(scene, valuesAt(scene.difference.odradek, 'resourceName')[0]),
  },
  {
    name: 'quota-filter-with-two-errors',
    reason:
      'The brokers name different faults of a filter with an unknown entity type and a wrong match type, which no client sends.',
    apis: ['DescribeClientQuotas'],
    paths: ['errorCode'],
    values: [['UNSUPPORTED_VERSION', 'INVALID_REQUEST']],
    when: (scene) =>
      kafkaMessage(scene).startsWith('Unsupported entity type') &&
      /match.type/i.test(String(scene.exchange.odradek['errorMessage'])),
  },
  {
    name: 'malformed-change-without-access',
    reason:
      "Kafka's broker checks the form of a config change before its controller checks the access.",
    manual: 'has a null value, and the caller is not authorized',
    apis: ['AlterConfigs', 'IncrementalAlterConfigs'],
    paths: ['responses.errorCode'],
    values: [
      ['INVALID_REQUEST', 'TOPIC_AUTHORIZATION_FAILED'],
      ['INVALID_REQUEST', 'GROUP_AUTHORIZATION_FAILED'],
    ],
    when: (scene) =>
      /^(Null value|Error due to duplicate|Each resource must)/.test(kafkaMessage(scene)),
  },
];

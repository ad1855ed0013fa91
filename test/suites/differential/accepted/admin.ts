/** The accepted differences that concern topics, configs, ACLs, quotas and credentials. */
import { type Accepted, isSurplusCopy, kafkaMessage, requested } from './entry.ts';

export const ADMIN_DIFFERENCES: readonly Accepted[] = [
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
    paths: ['topics.errorCode'],
    values: [
      ['UNKNOWN_SERVER_ERROR', 'INVALID_TOPIC_EXCEPTION'],
      ['UNKNOWN_SERVER_ERROR', 'UNKNOWN_TOPIC_OR_PARTITION'],
      ['UNKNOWN_SERVER_ERROR', 'TOPIC_AUTHORIZATION_FAILED'],
      ['UNKNOWN_SERVER_ERROR', 'NONE'],
    ],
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
];

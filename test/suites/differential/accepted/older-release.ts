/** The accepted differences between `--kafka-version 3.9` and Apache Kafka 3.9.2 in the calls of an admin client. */
import { isDeepStrictEqual } from 'node:util';
import { ConfigSource } from '../../../../src/protocol/config/config-source.ts';
import { ConfigResourceType } from '../../../../src/protocol/config/resource-type.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { isMessage, valuesAt } from '../step.ts';
import {
  type Accepted,
  isOlderRelease,
  isSurplusCopy,
  kafkaMessage,
  parent,
  requested,
  type Scene,
} from './entry.ts';

const { GROUP, CLIENT_METRICS } = ConfigResourceType;
const [INT_TYPE, LIST_TYPE] = [3, 7];
const REMOVED_BROKER_CONFIG =
  /^log\.message\.(downconversion\.enable|format\.version|timestamp\.difference\.max\.ms)$/;
const SHARE_KEY_TYPE = 2;
const UNKNOWN_ELECTION_TYPE = 2;
const TWO_PHASE_COMMIT = 15;

/** Returns whether only Odradek has a config's type, synonym or default, or only Kafka a config that was not asked for. */
function isAddedDetail(scene: Scene): boolean {
  const { kafka, odradek } = scene.difference;
  const resources = requested(scene, 'resources').filter((it) =>
    valuesAt(it, 'resourceType').includes(CLIENT_METRICS),
  );
  const namesOf = (resource: unknown): unknown[] => valuesAt(resource, 'configurationKeys');
  if (kafka === 0) return odradek === INT_TYPE || odradek === LIST_TYPE;
  if (isDeepStrictEqual(kafka, [])) return Array.isArray(odradek) && odradek.length === 1;
  if (odradek === undefined)
    return (
      isMessage(kafka) &&
      resources.map(namesOf).some((it) => !it.includes(null) && !it.includes(kafka['name']))
    );
  if (kafka !== undefined || !isMessage(odradek)) return false;
  return odradek['configSource'] === ConfigSource.DEFAULT_CONFIG || odradek['isDefault'] === true;
}

/** Returns whether the values are equal once each list in Kafka's has lost its repetitions. */
function hasOnlyRepetitions({ difference: { kafka, odradek } }: Scene): boolean {
  const distinct = (_: string, value: unknown): unknown =>
    typeof value === 'string' ? [...new Set(value.split(','))].join() : value;
  return JSON.stringify(kafka, distinct) === JSON.stringify(odradek);
}

function hasInvalidInterval(scene: Scene): boolean {
  const isInt = (text: unknown): boolean =>
    /^[+-]?\d+$/.test(String(text)) && Math.abs(Number(text)) < 2 ** 31;
  return requested(scene, 'resources.configs').some(
    (it) => isMessage(it) && it['name'] === 'interval.ms' && !isInt(it['value']),
  );
}

/** Version 0 of CreateTopics has no error messages. */
function refusesConfig(scene: Scene, config: string, message: string): boolean {
  if (kafkaMessage(scene) === '') return requested(scene, 'topics.configs.name').includes(config);
  return kafkaMessage(scene).includes(`${message} ${config}`);
}

export const OLDER_RELEASE_DIFFERENCES: readonly Accepted[] = [
  {
    name: '3.9-group-configs',
    reason:
      'The manual promises the group configs of later releases. Kafka 3.9 fails a whole description that names one.',
    manual: 'Broker and group configs** that the release lacks are accepted and described',
    apis: ['DescribeConfigs', 'AlterConfigs', 'IncrementalAlterConfigs'],
    paths: ['results.errorCode', 'responses.errorCode'],
    values: [
      ['INVALID_REQUEST', 'NONE'],
      ['INVALID_REQUEST', 'INVALID_CONFIG'],
      ['INVALID_REQUEST', 'INVALID_TOPIC_EXCEPTION'],
      ['INVALID_REQUEST', 'UNKNOWN_TOPIC_OR_PARTITION'],
    ],
    when: (scene) =>
      isOlderRelease(scene) &&
      (scene.exchange.step.api === 'DescribeConfigs'
        ? requested(scene, 'resources.resourceType').includes(GROUP)
        : parent(scene).kafka['resourceType'] === GROUP),
    endsSequence: true,
  },
  {
    name: '3.9-acl-host',
    reason:
      'Kafka 3.9 stores a subnet or an empty host, and matches no client with it. A DENY rule would then protect nothing.',
    manual: 'An ACL whose host is empty or a subnet',
    apis: ['CreateAcls'],
    paths: ['results.errorCode'],
    values: [
      ['NONE', 'UNSUPPORTED_VERSION'],
      ['NONE', 'INVALID_REQUEST'],
    ],
    when: (scene) =>
      isOlderRelease(scene) &&
      /^(CIDR|Host pattern)/.test(String(parent(scene).odradek['errorMessage'])),
    endsSequence: true,
  },
  {
    name: '3.9-two-phase-commit-acl',
    reason:
      'Only a client of Kafka 4.1 or later can name this operation, and no request of Kafka 3.9 needs it.',
    manual: 'An ACL may name the operation TWO_PHASE_COMMIT',
    apis: ['CreateAcls', 'DeleteAcls'],
    paths: ['results.errorCode', 'filterResults.errorCode'],
    values: [['INVALID_REQUEST', 'NONE']],
    when: (scene) =>
      isOlderRelease(scene) &&
      [
        ...requested(scene, 'creations.operation'),
        ...requested(scene, 'filters.operation'),
      ].includes(TWO_PHASE_COMMIT),
    endsSequence: true,
  },
  {
    name: '3.9-feature-errors',
    reason:
      'Kafka 3.9 reports an invalid update under its feature, and Odradek for the whole request, as Kafka 4 does.',
    manual: 'One invalid update fails a whole UpdateFeatures request',
    apis: ['UpdateFeatures'],
    paths: ['errorCode'],
    values: [['NONE', 'INVALID_UPDATE_VERSION']],
    when: (scene) =>
      isOlderRelease(scene) &&
      valuesAt(scene.exchange.kafka, 'results.errorCode').includes('INVALID_UPDATE_VERSION'),
  },
  {
    name: '3.9-oldest-metadata-version',
    reason:
      'Odradek cannot run the metadata versions of the previews of KRaft, and so does not advertise them.',
    manual: 'The supported range of `metadata.version` starts at 3.3-IV3',
    apis: ['ApiVersions'],
    paths: ['supportedFeatures.minVersion'],
    values: [[1, 7]],
    when: (scene) => isOlderRelease(scene) && parent(scene).kafka['name'] === 'metadata.version',
  },
  {
    name: '3.9-removed-broker-synonyms',
    reason:
      'Odradek ignores the broker configs that Kafka 4.0 has removed, so they are no synonyms of a topic config.',
    manual: 'are ignored with a warning, and are no synonyms',
    apis: ['DescribeConfigs'],
    paths: ['results.configs.synonyms'],
    values: ({ difference: { kafka, odradek } }) =>
      Array.isArray(kafka) &&
      isDeepStrictEqual(
        kafka.filter(({ name }) => !REMOVED_BROKER_CONFIG.test(name)),
        odradek,
      ),
    when: isOlderRelease,
  },
  {
    name: '3.9-default-flag',
    reason: 'Kafka 3.9 has lost the code that sets this flag, which only version 0 has.',
    manual: 'DescribeConfigs 0 sets `is_default`',
    apis: ['DescribeConfigs'],
    paths: ['results.configs.isDefault'],
    values: [[false, true]],
    when: isOlderRelease,
  },
  {
    name: '3.9-subscription-defaults',
    reason:
      'Kafka 4 has added the defaults, types and synonyms to the description of a client-metrics subscription, and describes only the requested configs.',
    manual: 'A client-metrics subscription is described with its defaults',
    apis: ['DescribeConfigs'],
    paths: ['results.configs', 'results.configs.configType', 'results.configs.synonyms'],
    values: isAddedDetail,
    when: (scene) =>
      isOlderRelease(scene) &&
      scene.difference.parents[1]!.kafka['resourceType'] === CLIENT_METRICS,
  },
  {
    name: '3.9-message-format',
    reason: 'The config has no effect on either broker, so Odradek has no table of its values.',
    manual: 'Any value of `message.format.version` is accepted',
    apis: ['CreateTopics', 'AlterConfigs', 'IncrementalAlterConfigs'],
    paths: ['topics.errorCode', 'responses.errorCode'],
    values: ({ difference: { kafka, odradek } }) =>
      kafka === 'INVALID_CONFIG' && String(odradek) in ErrorCode,
    when: (scene) =>
      isOlderRelease(scene) && refusesConfig(scene, 'message.format.version', 'for configuration'),
    endsSequence: true,
  },
  {
    name: '3.9-repeated-element',
    reason:
      'Kafka 3.9 describes a list with its repeated elements, which have no effect. Kafka 4 drops them.',
    manual: 'A list is described without its repeated elements',
    apis: ['DescribeConfigs'],
    paths: ['results.configs.value', 'results.configs.synonyms'],
    values: hasOnlyRepetitions,
    when: isOlderRelease,
  },
  {
    name: '3.9-invalid-interval',
    reason: "Kafka 3.9 crashes on a client-metrics subscription's interval that is no number.",
    manual: 'and an `interval.ms` that is no number gets INVALID_CONFIG',
    apis: ['AlterConfigs', 'IncrementalAlterConfigs'],
    paths: ['responses.errorCode'],
    values: ({ difference: { kafka, odradek } }) =>
      kafka === 'UNKNOWN_SERVER_ERROR' && String(odradek) in ErrorCode,
    when: (scene) => isOlderRelease(scene) && hasInvalidInterval(scene),
    endsSequence: true,
  },
  {
    name: '3.9-blank-match',
    reason:
      "Kafka 3.9 takes a subscription's blank `match` for one invalid pattern, and Kafka 4 for none.",
    manual: 'A blank `match` is accepted',
    apis: ['AlterConfigs', 'IncrementalAlterConfigs'],
    paths: ['responses.errorCode'],
    values: [['INVALID_CONFIG', 'NONE']],
    when: (scene) =>
      isOlderRelease(scene) && /^Illegal client matching pattern: *$/.test(kafkaMessage(scene)),
    endsSequence: true,
  },
  {
    name: '3.9-blank-metrics',
    reason:
      "Kafka 3.9 describes a subscription's blank `metrics` with its spaces, and Kafka 4 as empty.",
    manual: 'blank `metrics` are described as empty',
    apis: ['DescribeConfigs'],
    paths: ['results.configs.value'],
    values: [[' ', '']],
    when: (scene) => isOlderRelease(scene) && parent(scene).kafka['name'] === 'metrics',
  },
  {
    name: '3.9-internal-segment-bytes',
    reason: "Kafka 4.1 has added this config, which only Kafka's own tests set.",
    apis: ['CreateTopics', 'AlterConfigs', 'IncrementalAlterConfigs'],
    paths: ['topics.errorCode', 'responses.errorCode'],
    values: ({ difference: { kafka, odradek } }) =>
      kafka === 'INVALID_CONFIG' && String(odradek) in ErrorCode,
    when: (scene) =>
      isOlderRelease(scene) &&
      refusesConfig(scene, 'internal.segment.bytes', 'Unknown topic config name:'),
    endsSequence: true,
  },
  {
    name: '3.9-share-coordinator',
    reason:
      'Kafka 3.9 has no share coordinator, and Odradek checks the key first. Only a broker looks for that coordinator.',
    apis: ['FindCoordinator'],
    paths: ['coordinators.errorCode'],
    values: [['COORDINATOR_NOT_AVAILABLE', 'INVALID_REQUEST']],
    when: (scene) => isOlderRelease(scene) && requested(scene, 'keyType').includes(SHARE_KEY_TYPE),
  },
  {
    name: '3.9-unknown-election-type',
    reason:
      'Kafka checks the type of an election only for each partition, and 3.9 then has no error for the whole request. No client sends an unknown type.',
    apis: ['ElectLeaders'],
    paths: ['errorCode'],
    values: [['NONE', 'INVALID_REQUEST']],
    when: (scene) =>
      (isOlderRelease(scene) || requested(scene, 'topicPartitions.partitions').length === 0) &&
      requested(scene, 'electionType').includes(UNKNOWN_ELECTION_TYPE),
  },
  {
    name: '3.9-repeated-feature',
    reason:
      'Kafka 3.9 responds once for a feature that the request repeats. Clients keep features in a map.',
    apis: ['UpdateFeatures'],
    paths: ['results'],
    values: (scene) => isSurplusCopy(scene, 'odradek'),
    when: isOlderRelease,
  },
];

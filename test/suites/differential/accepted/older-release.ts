/** The accepted differences between `--kafka-version 3.9` and Apache Kafka 3.9.2 in the calls of an admin client. */
import { valuesAt } from '../step.ts';
import { type Accepted, isOlderRelease, parent, requested } from './entry.ts';

const GROUP_RESOURCE = 32;
const TWO_PHASE_COMMIT = 15;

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
        ? requested(scene, 'resources.resourceType').includes(GROUP_RESOURCE)
        : parent(scene).kafka['resourceType'] === GROUP_RESOURCE),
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
];

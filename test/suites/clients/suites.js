import { PREVIOUS_KAFKA, TIERED_KAFKA } from '../../support/kafka-releases.js';
import { runCheckersSuite } from './checkers.js';
import { runCompletionSuite } from './cli/completion.js';
import { runClusterKillSuite } from './cluster/cluster-kill.js';
import { runListenersSuite } from './cluster/listeners.js';
import { runLocalClusterSuite } from './cluster/local-cluster.js';
import { runNearReplicaSuite } from './cluster/near-replica.js';
import { runMixedSuite, runRegisteredSuite } from './cluster/quorum.js';
import { runCombinedSuite } from './cluster/quorum-combined.js';
import { runDisksSuite } from './cluster/quorum-disks.js';
import { runMovedSuite } from './cluster/quorum-moved.js';
import { runReplicationToolsSuite } from './cluster/replication-tools.js';
import { fetchWaitSuites } from './groups/fetch-waits.js';
import { runGroupSuite } from './groups/group-matrix.js';
import { quickRestartSuites } from './groups/quick-restart.js';
import {
  cache,
  flinkProgram,
  go,
  javaProgram,
  javaProgramOf,
  junit,
  newNode,
  python,
  smallJavaProgram,
} from './installed.js';
import { runOwnClientSuite } from './own-client/suite.js';
import { runClientMetricsSuite } from './protocol/client-metrics.js';
import { runConformanceSuite } from './protocol/conformance.js';
import { runProtocSuite } from './schemas/protoc.js';
import { runRestSuite } from './schemas/rest.js';
import { runSchemaRegistrySuite } from './schemas/schema-registry.js';
import { runValuesSuite } from './schemas/values.js';
import { runKerberosSuite } from './security/kerberos.js';
import { runKerberosClientSuite } from './security/kerberos-client.js';
import { runKerberosClusterSuite, runSecureClusterSuite } from './security/secure-cluster.js';
import { runSecuritySuite } from './security/security.js';
import { runContainersSuite } from './storage/containers.js';
import { runFilesSuite, runGoldenSuite } from './storage/files.js';
import { runHandoverSuite } from './storage/handover.js';
import { runKillSuite } from './storage/kill.js';
import { segmentEndSuites } from './storage/segment-ends.js';
import { runSendfileSuite } from './storage/sendfile.js';
import { shareHandoverSuite } from './storage/share-handover.js';
import { runTieredHandoverSuite, runTieredMixedSuite } from './storage/tiered.js';
import { chaosSuites } from './testing/chaos.js';
import { runFaultsSuite } from './testing/faults.js';
import { runHintsSuite } from './testing/hints.js';
import { runReadySuite } from './testing/ready.js';
import { runTestingSuite } from './testing/testing.js';
import { runEosSuite } from './transactions/eos-matrix.js';
import { runStreamsSuite } from './transactions/streams.js';
import { runStreamsGroupsSuite } from './transactions/streams-groups.js';
import { runStreamsToolsSuite } from './transactions/streams-tools.js';

/** Defines a consumer group suite for one client. `program` is called after the client has been installed. */
function groupSuite(name, step, program, options) {
  const run = (context) => runGroupSuite(context, program(), options);
  // Five JVMs are CPU-heavy, so the Java suites do not count as waiting.
  return { name: `group-${name}`, needs: ['node', step], waits: step !== 'java', run };
}

const javaGroup = (kind) =>
  groupSuite(`java-${kind}`, 'java', () => javaProgram('GroupMember', kind));
/**
 * If a pause interrupts the ListOffsets request of `auto.offset.reset`, librdkafka 2.16 repeats the reset 500 ms later. After
 * another pause in that time, it rereads its records, also on Apache Kafka. An incremental rebalance pauses the partitions that
 * a member keeps, so the group with the consumer protocol avoids the reset.
 */
const confluentGroup = (protocol) =>
  groupSuite(
    `confluent-${protocol}`,
    'python',
    () => [python(), ['python/group_confluent.py', protocol]],
    { startsAtCommit: protocol === 'consumer' },
  );
const pythonGroup = (name, file) => groupSuite(name, 'python', () => [python(), [file]]);
const goGroup = (name, program, ...args) => groupSuite(name, 'go', () => [go(program), args]);

const groupSuites = [
  javaGroup('range'),
  confluentGroup('classic'),
  confluentGroup('consumer'),
  javaGroup('roundrobin'),
  pythonGroup('kafka-python', 'python/group_kafka_python.py'),
  pythonGroup('aiokafka', 'python/group_aiokafka.py'),
  javaGroup('sticky'),
  groupSuite('kafkajs', 'node', () => [process.execPath, ['node/group-kafkajs.js']]),
  goGroup('franz-go-classic', 'franz-go', 'member', 'classic'),
  javaGroup('cooperative-sticky'),
  goGroup('franz-go-consumer', 'franz-go', 'member', 'consumer'),
  goGroup('sarama', 'sarama', 'newest', 'member'),
  javaGroup('consumer'),
  goGroup('kafka-go', 'kafka-go', 'member'),
];

/** Runs one group member of each client against a single test broker. */
const testingSuite = {
  name: 'testing',
  needs: ['node', 'python', 'java'],
  targets: ['odradek'],
  run: (context) =>
    runTestingSuite(context, [
      ['kafkajs', [process.execPath, ['node/group-kafkajs.js']]],
      ['platformatic', [newNode(), ['node/group-platformatic.js']], true],
      ['librdkafka', [python(), ['python/group_confluent.py', 'classic']]],
      ['librdkafka-consumer', [python(), ['python/group_confluent.py', 'consumer']]],
      ['java', javaProgram('GroupMember', 'range')],
      ['java-consumer', javaProgram('GroupMember', 'consumer')],
    ]),
};

/** The programs whose members start at the end of the log, with every group type that each client supports. */
const latestReaders = () => [
  ['java', javaProgram('LatestReader'), ['classic', 'cooperative', 'consumer', 'share', 'streams']],
  ['confluent', [python(), ['python/latest_reader.py']], ['classic', 'consumer']],
  ['franz-go', [go('latest-reader'), []], ['classic', 'consumer', 'share']],
  ['kafkajs', [process.execPath, ['node/latest-reader.js']], ['classic']],
];

const readerSuite = (name, run) => ({
  name,
  needs: ['node', 'python', 'java', 'go'],
  targets: ['odradek'],
  run: (context) => run(context, latestReaders()),
});

/** Defines a suite that tests every feature of `odradek/testing` with one Node.js client. */
function inTestsSuite(client, needs, node) {
  const run = (context) => {
    const program = [node(), ['--test', 'node/in-tests.test.js']];
    const environment = { CLIENT: client };
    return runFaultsSuite(context, { [client]: { program, folder: '.', environment } });
  };
  return { name: `in-tests-${client}`, needs, waits: true, targets: ['odradek'], run };
}

/** Defines a suite with sendfile, and a second one without it. */
function withAndWithoutSendfile(name, run) {
  const common = { needs: ['python'], waits: true };
  return [
    { ...common, name, run: (context) => run(context, python(), true) },
    {
      ...common,
      name: `${name}-without-sendfile`,
      targets: ['odradek'],
      run: (context) => run(context, python(), false),
    },
  ];
}

/** Defines an exactly-once suite for one client: transactional loops while processes are killed. */
function eosSuite(name, step, program) {
  const run = (context) => runEosSuite(context, program());
  return { name: `eos-${name}`, needs: ['node', step], waits: true, run };
}

const eosLoops = [
  eosSuite('java', 'java', () => javaProgram('EosLoop')),
  eosSuite('confluent', 'python', () => [python(), ['python/eos.py']]),
  eosSuite('franz-go', 'go', () => [go('franz-go'), ['eos']]),
  eosSuite('sarama', 'go', () => [go('sarama'), ['newest', 'eos']]),
  eosSuite('kafkajs', 'node', () => [process.execPath, ['node/eos-kafkajs.js']]),
];

const shareConfigs = {
  'group.share.min.heartbeat.interval.ms': '500',
  'group.share.heartbeat.interval.ms': '500',
  'group.share.min.record.lock.duration.ms': '1000',
  'share.coordinator.state.topic.num.partitions': '5',
};

/** Defines a share group suite for one client. All clients run the same cases. */
function shareSuite(name, step, program) {
  return { name: `${name}-share`, needs: [step], configs: shareConfigs, program };
}

/**
 * Defines a suite that kills the leaders of three controllers: a mix of both kinds, or a single kind for comparison.
 */
function mixedSuite(name, kinds, isStatic, targets) {
  const run = (context) =>
    runMixedSuite(context, javaProgramOf(context.kafkaVersion), kinds, isStatic);
  return { name: `quorum-${name}`, needs: ['java'], targets, run };
}

/** Returns a suite, and its variant with the previous release of Apache Kafka. */
function withBothReleases(suite) {
  return [
    suite,
    {
      ...suite,
      name: `${suite.name}-${PREVIOUS_KAFKA}`,
      needs: [...suite.needs, `kafka-${PREVIOUS_KAFKA}`],
      kafkaVersion: PREVIOUS_KAFKA,
    },
  ];
}

const quorumSuites = [
  {
    name: 'replication-tools',
    needs: ['java'],
    targets: ['odradek'],
    run: (context) => runReplicationToolsSuite(context, smallJavaProgram),
  },
  {
    name: 'quorum-registered',
    needs: ['java'],
    targets: ['odradek'],
    run: (context) => runRegisteredSuite(context, smallJavaProgram),
  },
  {
    name: 'quorum-moved',
    needs: ['java'],
    targets: ['odradek'],
    run: (context) => runMovedSuite(context, smallJavaProgram),
  },
  {
    name: 'quorum-combined',
    needs: ['java'],
    targets: ['odradek'],
    run: (context) => runCombinedSuite(context, smallJavaProgram),
  },
  {
    name: 'quorum-disks',
    needs: ['java'],
    targets: ['odradek'],
    run: (context) => runDisksSuite(context, smallJavaProgram),
  },
  ...withBothReleases(
    mixedSuite('two-of-ours', ['odradek', 'kafka', 'odradek'], false, ['odradek']),
  ),
  ...withBothReleases(
    mixedSuite('two-of-theirs', ['kafka', 'odradek', 'kafka'], true, ['odradek']),
  ),
  mixedSuite('all-ours', ['odradek', 'odradek', 'odradek'], false, ['odradek']),
  mixedSuite('all-theirs', ['kafka', 'kafka', 'kafka'], false, ['kafka']),
];

const tieredRuns = { handover: runTieredHandoverSuite, mixed: runTieredMixedSuite };
const tieredSuites = Object.entries(tieredRuns).map(([name, run]) => ({
  name: `tiered-${name}`,
  needs: ['java', 'aiven', `kafka-${TIERED_KAFKA}`],
  targets: ['odradek'],
  kafkaVersion: TIERED_KAFKA,
  run: (context) => run(context, javaProgramOf(TIERED_KAFKA)),
}));

const all = [
  {
    name: 'files',
    needs: ['python', 'java'],
    run: (context) => runFilesSuite(context, python(), javaProgram),
  },
  ...withBothReleases({
    name: 'handover',
    needs: ['java'],
    run: (context) =>
      runHandoverSuite(context, javaProgramOf(context.kafkaVersion), context.target, 5),
  }),
  {
    name: 'handover-formatted-by-kafka',
    needs: ['java'],
    run: (context) => runHandoverSuite(context, javaProgram, 'kafka', 2),
  },
  {
    name: 'golden',
    needs: ['java'],
    run: (context) => runGoldenSuite(context, javaProgram),
  },
  ...segmentEndSuites(javaProgram),
  ...tieredSuites,
  ...quorumSuites,
  ...withAndWithoutSendfile('cluster-kill', runClusterKillSuite),
  {
    name: 'sendfile',
    needs: ['python'],
    targets: ['odradek'],
    run: (context) => runSendfileSuite(context, python()),
  },
  { name: 'own-client', needs: [], waits: true, run: (context) => runOwnClientSuite(context) },
  {
    name: 'own-client-kafka-3.7',
    needs: [],
    targets: ['kafka'],
    run: (context) => runOwnClientSuite(context, '3.7.2'),
  },
  {
    name: 'near-replica',
    needs: ['python', 'java'],
    waits: true,
    targets: ['odradek'],
    run: (context) => runNearReplicaSuite(context, python(), javaProgram('NearReader')),
  },
  { name: 'java-quotas', needs: ['java'], waits: true, program: () => javaProgram('QuotaClient') },
  { name: 'java-console', needs: ['java'], program: () => ['bash', ['java/console.sh']] },
  {
    name: 'kafka-python',
    needs: ['python'],
    program: () => [python(), ['python/kafka_python.py']],
  },
  {
    name: 'confluent-javascript',
    needs: ['system', 'confluent-javascript'],
    program: () => [process.execPath, ['node/confluent.js']],
  },
  {
    name: 'local-cluster',
    needs: [],
    waits: true,
    targets: ['odradek'],
    run: runLocalClusterSuite,
  },
  { name: 'containers', needs: [], waits: true, targets: ['odradek'], run: runContainersSuite },
  { name: 'completion', needs: ['shells'], targets: ['odradek'], run: runCompletionSuite },
  { name: 'checkers', needs: [], run: runCheckersSuite },
  { name: 'conformance', needs: [], waits: true, run: runConformanceSuite },
  ...groupSuites,
  ...quickRestartSuites({ python, go, javaProgram }),
  ...fetchWaitSuites,
  testingSuite,
  readerSuite('ready', runReadySuite),
  readerSuite('hints', runHintsSuite),
  ...chaosSuites({ python, go }),
  ...eosLoops,
  {
    name: 'streams',
    needs: ['node', 'java'],
    run: (context) => runStreamsSuite(context, javaProgram('CountStream')),
  },
  {
    name: 'streams-groups',
    needs: ['node', 'java'],
    run: (context) =>
      runStreamsGroupsSuite(
        context,
        javaProgram('CountStream', 'streams'),
        javaProgram('StreamsTools'),
      ),
  },
  {
    name: 'streams-tools',
    needs: ['node', 'java'],
    run: (context) =>
      runStreamsToolsSuite(context, javaProgram('CountStream'), javaProgram('StreamsTools')),
  },
  ...withAndWithoutSendfile('kill', runKillSuite),
  {
    name: 'client-metrics',
    needs: ['python', 'java'],
    waits: true,
    targets: ['odradek'],
    run: (context) => runClientMetricsSuite(context, python()),
  },
  {
    name: 'why',
    needs: ['node', 'python'],
    waits: true,
    targets: ['odradek'],
    run: ({ runProgram }) => {
      return runProgram(process.execPath, ['node/why.js'], { PYTHON: python() });
    },
  },
  {
    name: 'faults',
    needs: ['java', 'python', 'node', 'examples'],
    targets: ['odradek'],
    run: (context) =>
      runFaultsSuite(context, {
        pytest: {
          program: [python(), ['-m', 'pytest', '-q', '-p', 'no:cacheprovider', 'test_orders.py']],
          folder: '../../../docs/examples/pytest',
        },
        'junit-5': { program: junit('OrdersTest'), folder: '../../../docs/examples/junit' },
        'go-testing': { program: [cache('examples', 'orders.test'), []], folder: 'go' },
        'node-test': { program: [process.execPath, ['--test', 'orders.test.js']], folder: 'node' },
        'kafkajs-broken': {
          program: [process.execPath, ['--test', 'broken.test.js']],
          folder: 'node',
        },
      }),
  },
  inTestsSuite('kafkajs', ['node'], () => process.execPath),
  inTestsSuite('confluent', ['system', 'confluent-javascript'], () => process.execPath),
  inTestsSuite('platformatic', ['node'], newNode),
  {
    name: 'schema-registry',
    needs: ['java', 'python', 'node', 'go', 'flink'],
    run: (context) =>
      runSchemaRegistrySuite(context, flinkProgram(), [
        [python(), ['python/schema_registry.py']],
        [newNode(), ['node/schema-registry.js']],
        [go('schema-registry'), []],
      ]),
  },
  {
    name: 'protoc',
    needs: ['protoc'],
    targets: ['odradek'],
    run: (context) => runProtocSuite(context, cache('protoc')),
  },
  {
    name: 'values',
    needs: ['avro', 'protoc'],
    targets: ['odradek'],
    run: (context) =>
      runValuesSuite(
        context,
        [
          'java',
          ['-XX:TieredStopAtLevel=1', '-cp', `${cache('avro')}:${cache('avro')}/*`, 'AvroValues'],
        ],
        `${cache('protoc')}/bin/python`,
      ),
  },
  {
    name: 'rest',
    needs: ['python'],
    run: (context) =>
      runRestSuite(context, [
        ['bash', ['rest/curl.sh']],
        [python(), ['python/rest.py']],
      ]),
  },
  {
    name: 'secure-cluster',
    needs: ['python', 'java'],
    targets: ['odradek'],
    run: (context) => runSecureClusterSuite(context, python(), smallJavaProgram),
  },
  {
    name: 'kerberos-cluster',
    needs: ['kerberos', 'python', 'java'],
    targets: ['odradek'],
    run: (context) => runKerberosClusterSuite(context, python(), smallJavaProgram),
  },
  {
    name: 'kerberos',
    needs: ['kerberos', 'system', 'java', 'go'],
    waits: true,
    run: (context) =>
      runKerberosSuite(context, {
        java: javaProgram('Login'),
        kcat: ['bash', ['kcat/login.sh']],
        sarama: [go('sarama'), ['newest', 'login']],
      }),
  },
  {
    name: 'listeners',
    needs: ['system', 'java'],
    run: (context) => runListenersSuite(context, smallJavaProgram),
  },
  { name: 'kerberos-client', needs: ['kerberos'], waits: true, run: runKerberosClientSuite },
  {
    name: 'security',
    needs: ['system', 'java', 'python', 'node', 'go'],
    waits: true,
    run: (context) =>
      runSecuritySuite(context, {
        java: javaProgram('Login'),
        confluent: [python(), ['python/login.py']],
        kafkajs: [process.execPath, ['node/login-kafkajs.js']],
        platformatic: [newNode(), ['node/login-platformatic.js']],
        'franz-go': [go('franz-go'), ['login']],
        sarama: [go('sarama'), ['newest', 'login']],
        // kcat's librdkafka is older than 2.6.1, and Apache Kafka 4.0 and later reject the SCRAM of those versions.
        'kcat-plain': ['bash', ['kcat/login.sh']],
      }),
  },
  {
    name: 'confluent-python',
    needs: ['python'],
    program: () => [python(), ['python/confluent.py']],
  },
  {
    name: 'java',
    needs: ['java'],
    program: () => javaProgram('JavaClient'),
  },
  {
    name: 'transactions',
    needs: ['python', 'java'],
    program: () => [python(), ['python/transactions.py']],
    nextProgram: () => javaProgram('JavaClient', 'transactions'),
  },
  {
    name: 'java-acls',
    needs: ['java'],
    configs: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin',
      'allow.everyone.if.no.acl.found': 'true',
    },
    program: () => javaProgram('Acls'),
  },
  shareHandoverSuite(javaProgram, shareConfigs),
  shareSuite('java', 'java', () => javaProgram('ShareClient')),
  shareSuite('confluent', 'python', () => [python(), ['python/share.py']]),
  shareSuite('franz-go', 'go', () => [go('franz-go'), ['share']]),
  {
    name: 'java-group-tools',
    needs: ['java'],
    // The records' timestamps are in 1970.
    configs: { 'log.retention.ms': '-1' },
    program: () => javaProgram('GroupTools'),
  },
  {
    name: 'kafkajs',
    needs: ['node'],
    program: () => [newNode(), ['node/kafkajs.js']],
  },
  {
    name: 'platformatic',
    needs: ['node'],
    program: () => [newNode(), ['node/platformatic.js']],
  },
  { name: 'franz-go', needs: ['go'], program: () => [go('franz-go'), []] },
  { name: 'sarama-2.1', needs: ['go'], program: () => [go('sarama'), ['2.1.0']] },
  { name: 'sarama-2.8', needs: ['go'], program: () => [go('sarama'), ['2.8.0']] },
  { name: 'sarama-newest', needs: ['go'], program: () => [go('sarama'), ['newest']] },
  { name: 'rskafka', needs: ['rust'], program: () => [cache('rust', 'release', 'rskafka'), []] },
  { name: 'kcat', needs: ['system'], program: () => ['bash', ['kcat/kcat.sh']] },
  { name: 'cli', needs: [], program: () => ['bash', ['cli/cli.sh']] },
  { name: 'kafka-go', needs: ['go'], program: () => [go('kafka-go'), []] },
];

/** Defines the ordinary cases of a client on a broker with `--kafka-version 3.6`. `cases` filters them. */
function olderSuite(name, step, program, cases = '') {
  return {
    name: `${name}-as-3.6`,
    needs: [step],
    targets: ['odradek'],
    configs: { 'odradek.kafka.version': '3.6' },
    program: () => [...program(), cases === '' ? {} : { CASE: cases }],
  };
}

all.push(
  olderSuite('java', 'java', () => javaProgram('JavaClient', 'older')),
  olderSuite(
    'confluent-python',
    'python',
    () => [python(), ['python/confluent.py']],
    '^(?!group-consumer)',
  ),
  olderSuite('kafkajs', 'node', () => [newNode(), ['node/kafkajs.js']]),
  olderSuite('platformatic', 'node', () => [newNode(), ['node/platformatic.js']]),
  olderSuite('franz-go', 'go', () => [go('franz-go'), []]),
  olderSuite('sarama', 'go', () => [go('sarama'), ['3.6.0']]),
  olderSuite('kcat', 'system', () => ['bash', ['kcat/kcat.sh']]),
);

/** Interleaves the lists evenly, and keeps the order within each. */
function takeTurns(...halves) {
  const places = halves.flatMap((half) =>
    half.map((suite, i) => ({ suite, place: (i + 0.5) / half.length })),
  );
  return places.sort((a, b) => a.place - b.place).map(({ suite }) => suite);
}

/**
 * The short form: each client library, each group protocol, transactions, security, crashes, the exchange of data
 * directories and a mixed quorum with Apache Kafka, the registry and the REST proxy. It compiles no C++ or Rust.
 */
const SHORT = [
  ...['java', 'confluent-python', 'kafkajs', 'platformatic', 'franz-go', 'sarama-newest', 'kcat'],
  ...['group-java-consumer', 'group-confluent-classic', 'franz-go-share', 'eos-franz-go'],
  ...['security', 'kill', 'own-client', 'checkers', 'golden', 'quorum-two-of-ours', 'verdicts'],
  ...['in-tests-kafkajs', 'schema-registry', 'rest', 'chaos', 'mistakes', 'quick-restart-node'],
  'fetch-waits-kcat',
];

export const suites = takeTurns(
  all.filter(({ waits }) => !waits),
  all.filter(({ waits }) => waits),
).map((suite) => ({ ...suite, isLong: !SHORT.includes(suite.name) }));

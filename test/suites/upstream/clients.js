// For each client: the cluster that its tests expect, the number of tests that pass, and the reason for each exclusion.
// docs/reference/compatibility.md has the same counts.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Child } from '../../support/process/child.js';
import { run, temporaryDirectory } from '../../support/run.js';
import { watchServer } from './nodes.js';
import { CACHE, goTests, kafkaPythonTests } from './runners.js';

const TOXIPROXY = 'github.com/Shopify/toxiproxy/v2/cmd/server@v2.11.0';
const SARAMA_NODES = [1, 2, 3, 4, 5];
const STOPS_CONTAINER = 'it stops a broker with `docker compose`';
const OPEN_AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': true,
};

/** Clients reach each node through Toxiproxy, with which the tests cut and delay connections. */
async function startSaramaCluster(nodes) {
  const file = join(temporaryDirectory(), 'proxies.json');
  const proxies = SARAMA_NODES.map((id) => ({
    name: `kafka${id}`,
    listen: `127.0.0.1:2909${id}`,
    upstream: `127.0.0.1:1909${id}`,
    enabled: true,
  }));
  writeFileSync(file, JSON.stringify(proxies));
  const args = ['-host', '127.0.0.1', '-config', file];
  const env = { ...process.env, LOG_LEVEL: 'fatal' };
  await watchServer(new Child(join(CACHE, 'server'), args, { env }), 8474);
  const start = (id) =>
    nodes.start(19090 + id, {
      'node.id': id,
      'broker.rack': id,
      listeners: `LOCAL://localhost:1909${id},INTERNAL://localhost:909${id},CONTROLLER://localhost:919${id}`,
      'advertised.listeners': `LOCAL://localhost:2909${id},INTERNAL://localhost:909${id}`,
      'listener.security.protocol.map': 'LOCAL:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'INTERNAL',
      'controller.quorum.voters': SARAMA_NODES.map((it) => `${it}@localhost:919${it}`).join(),
      'default.replication.factor': 2,
      'offsets.topic.replication.factor': 2,
      'transaction.state.log.replication.factor': 2,
      'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
      'auto.create.topics.enable': false,
      'group.initial.rebalance.delay.ms': 0,
    });
  await Promise.all(SARAMA_NODES.map(start));
}

function startKafkaGoBroker(nodes) {
  const jaas = (mechanism, module) => ({
    [`listener.name.sasl_plaintext.${mechanism}.sasl.jaas.config`]: `org.apache.kafka.common.security.${module};`,
  });
  const properties = {
    listeners:
      'PLAINTEXT://localhost:9092,SASL_PLAINTEXT://localhost:9093,CONTROLLER://localhost:9099',
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
    ...jaas('plain', 'plain.PlainLoginModule required user_adminplain="admin-secret"'),
    ...jaas('scram-sha-256', 'scram.ScramLoginModule required'),
    ...jaas('scram-sha-512', 'scram.ScramLoginModule required'),
    'message.max.bytes': 200_000_000,
    ...OPEN_AUTHORIZER,
  };
  const user = (bits) => [
    '--add-scram',
    `SCRAM-SHA-${bits}=[name=adminscram,password=admin-secret-${bits}]`,
  ];
  return nodes.startSingle(properties, [256, 512].flatMap(user));
}

const sarama = goTests('github.com/IBM/sarama', {
  tags: 'functional',
  env: { TOXIPROXY_ADDR: 'http://127.0.0.1:8474', KAFKA_VERSION: '4.3.1' },
});

export const CLIENTS = [
  {
    name: 'sarama',
    async install() {
      await sarama.install();
      await run('go', ['install', TOXIPROXY], { env: { GOBIN: CACHE } });
    },
    test: sarama.test,
    start: startSaramaCluster,
    passing: 73,
    excluded: {
      TestConsumerFetchFollowerFailover: STOPS_CONTAINER,
      TestFuncAdminListConsumerGroupOffsets: STOPS_CONTAINER,
      TestFuncTxnProduceWithBrokerFailure: STOPS_CONTAINER,
      TestFuncIdempotentBufferedSequence: "it reads a broker's log with `docker compose`",
    },
  },
  {
    name: 'kafka-go',
    // The tests use request versions that Kafka 4.0 has removed. Their authors also run them with KAFKA_SKIP_NETTEST.
    kafkaVersion: '3.9.2',
    ...goTests('github.com/segmentio/kafka-go', {
      env: { KAFKA_VERSION: '3.9.2', KAFKA_SKIP_NETTEST: '1' },
    }),
    start: startKafkaGoBroker,
    passing: 153,
    excluded: { TestReaderConsumerGroup: 'it also fails and panics on Apache Kafka 3.9.2' },
  },
  {
    name: 'franz-go',
    ...goTests('github.com/twmb/franz-go/pkg/kgo', {
      env: { KGO_TEST_RF: '1', KGO_TEST_RECORDS: '50000' },
    }),
    start: (nodes) => nodes.startSingle({}),
    passing: 164,
    excluded: {},
  },
  {
    name: 'kafka-python',
    // The fixture requires a folder for Kafka's distribution, even if the broker is external.
    ...kafkaPythonTests({
      KAFKA_ROOT: CACHE,
      KAFKA_URI: 'tcp://localhost:9092',
      KAFKA_VERSION: '4.3.0',
    }),
    start: (nodes) =>
      nodes.startSingle({
        'node.id': 0,
        'advertised.listeners': 'PLAINTEXT://localhost:9092',
        'controller.quorum.voters': '0@localhost:9099',
        'num.partitions': 4,
        'group.initial.rebalance.delay.ms': 0,
        'group.min.session.timeout.ms': 1000,
        ...OPEN_AUTHORIZER,
      }),
    passing: 55,
    excluded: { test_ssl_integration: 'this file starts its own Apache Kafka' },
  },
];

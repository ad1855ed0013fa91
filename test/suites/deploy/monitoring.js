// The dashboard, the alert rules and the scrape config, against a real Prometheus.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { freePort } from '../../support/free-port.js';
import { Child } from '../../support/process/child.js';
import { root, run, temporaryDirectory } from '../../support/run.js';
import { untilSucceeds } from '../../support/until.js';
import { composeNodes } from './deployments.js';
import { clientOf, consumeDuring, produceDuring, withAdmin } from './load.js';
import { TIMEOUT_MS, withNodes } from './local-nodes.js';
import { DEPLOY, tools } from './tools.js';

const read = (name) => readFileSync(join(DEPLOY, 'monitoring', name), 'utf8');
const VARIABLES = { job: 'odradek', topic: '.*', __rate_interval: '10s' };

/** The Kafka metrics that Strimzi's dashboard reads, with the labels that it filters or groups them by. */
const STRIMZI_SERIES = [
  ...['leadercount', 'partitioncount', 'underreplicatedpartitions'].map(
    (it) => `kafka_server_replicamanager_${it}`,
  ),
  ...['activecontrollercount', 'offlinepartitionscount'].map(
    (it) => `kafka_controller_kafkacontroller_${it}`,
  ),
  ...[
    'bytesin',
    'bytesout',
    'messagesin',
    'totalproducerequests',
    'failedproducerequests',
    'totalfetchrequests',
    'failedfetchrequests',
  ].map((it) => `kafka_server_brokertopicmetrics_${it}_total{topic="orders"}`),
  ...['read', 'write'].map((it) => `kafka_server_kafkaserver_linux_disk_${it}_bytes`),
  'kafka_controller_controllerstats_uncleanleaderelections_total',
  'kafka_cluster_partition_atminisr',
  'kafka_cluster_partition_underminisr',
  'kafka_network_socketserver_networkprocessoravgidle_percent',
  'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent',
  'kafka_server_socket_server_metrics_connection_count{listener!=""}',
  'kafka_log_log_size{topic="orders",partition="0"}',
  'process_open_fds',
];

export const monitoringCases = [
  {
    name: 'promtool accepts the scrape config, and each alert fires when it should',
    async run() {
      await run(tools.promtool(), ['check', 'config', join(DEPLOY, 'monitoring/prometheus.yml')]);
      const tests = join(import.meta.dirname, 'alerts.test.yml');
      await run(tools.promtool(), ['test', 'rules', tests]);
      const fired = parse(readFileSync(tests, 'utf8')).tests.flatMap((it) =>
        it.alert_rule_test
          .filter(({ exp_alerts }) => exp_alerts?.length > 0)
          .map(({ alertname }) => alertname),
      );
      assert.deepEqual(
        [...new Set(fired)].sort(),
        alertRules()
          .map(({ alert }) => alert)
          .sort(),
      );
      const reference = readFileSync(join(root, 'docs/reference/metrics.md'), 'utf8');
      for (const { expr } of alertRules()) {
        for (const [name] of expr.matchAll(/\b(kafka|odradek)_\w+/g))
          assert.ok(reference.includes(`\`${name}\``), `${name} is not a metric`);
      }
    },
  },
  {
    name: 'every query of the dashboard returns data from three nodes under load, and a killed node raises alerts',
    run: async () =>
      withNodes(await composeNodes('three-nodes.yaml'), (nodes) =>
        withPrometheus(nodes, (query) => checkQueries(nodes, query)),
      ),
  },
];

function alertRules() {
  return parse(read('alerts.yml')).groups.flatMap(({ rules }) => rules);
}

function dashboardQueries() {
  const { panels, templating } = JSON.parse(read('dashboard.json'));
  const queries = [
    ...panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr)),
    ...templating.list
      .filter(({ type }) => type === 'query')
      .map(({ query }) => query.replace(/^label_values\((.*), (\w+)\)$/, 'count by ($2) ($1)')),
  ];
  return queries.map((query) => query.replace(/\$(\w+)/g, (_, name) => VARIABLES[name]));
}

async function checkQueries(nodes, query) {
  const kafka = clientOf(nodes);
  const eventually = (what, check) => untilSucceeds(what, TIMEOUT_MS, check, 500);
  await withAdmin(kafka, async (admin) => {
    await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 3 }] });
    await admin.setOffsets({
      groupId: 'idle',
      topic: 'orders',
      partitions: [0, 1, 2].map((partition) => ({ partition, offset: '0' })),
    });
  });
  const checkAll = async () => {
    for (const expression of [...dashboardQueries(), ...STRIMZI_SERIES]) {
      await eventually(expression, async () =>
        assert.ok((await query(expression)).some(Number.isFinite)),
      );
    }
  };
  const { length } = await produceDuring(kafka, 'orders', () =>
    consumeDuring(kafka, 'billing', 'orders', checkAll),
  );
  await eventually('exact totals', async () => {
    assert.deepEqual(await query('sum(kafka_consumergroup_lag{consumergroup="idle"})'), [length]);
    assert.deepEqual(
      await query('sum(kafka_server_brokertopicmetrics_messagesin_total{topic="orders"})'),
      [length],
    );
  });
  const untilAlerts = (expected) =>
    eventually(`the alerts [${expected}]`, async () => {
      const active = [];
      for (const { alert, expr } of alertRules())
        if ((await query(expr)).length > 0) active.push(alert);
      // A loaded machine can saturate an event loop.
      assert.deepEqual(
        active.filter((it) => it !== 'OdradekEventLoopSaturated'),
        expected,
      );
    });
  await untilAlerts([]);
  await nodes[2].kill();
  await untilAlerts(['OdradekNodeDown', 'OdradekUnderReplicated']);
}

/** Runs Prometheus with the shipped config. `use` gets a function that returns the values of a query's result. */
async function withPrometheus(nodes, use) {
  const config = parse(read('prometheus.yml'));
  const [targets] = config.scrape_configs[0].static_configs;
  targets.targets = targets.targets.map(
    (target) =>
      nodes.find(({ description }) => description.published[target.split(':')[1]] === 9644)
        .adminAddress,
  );
  config.global.scrape_interval = '1s';
  config.rule_files = config.rule_files.map((name) => join(DEPLOY, 'monitoring', name));
  const cwd = temporaryDirectory('prometheus');
  writeFileSync(join(cwd, 'prometheus.yml'), stringify(config));
  const address = `127.0.0.1:${await freePort()}`;
  const args = [
    '--config.file=prometheus.yml',
    '--storage.tsdb.path=data',
    `--web.listen-address=${address}`,
    '--log.level=error',
  ];
  const server = new Child(tools.prometheus(), args, { cwd, stdio: 'inherit' });
  try {
    await use(async (query) => {
      const response = await fetch(
        `http://${address}/api/v1/query?${new URLSearchParams({ query })}`,
      );
      const { data, error } = await response.json();
      assert.equal(error, undefined);
      return data.result.map(({ value }) => Number(value[1]));
    });
  } finally {
    await server.kill();
  }
}

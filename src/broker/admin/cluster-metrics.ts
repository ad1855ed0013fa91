/** Metrics of the broker's lifecycle state, the metadata log, the quorum and the cluster. */

import { getOrMake } from '../../base/collections/maps.ts';
import type { MetricsText } from '../../base/text/metrics-text.ts';
import type { LifecyclePhase } from '../../broker/controller/broker-lifecycle.ts';
import { isAdvice } from '../../broker/inspect/cluster-health.ts';
import { type Metric, metadataMetrics } from '../../broker/inspect/metadata-metrics.ts';
import type { ProcessView } from '../../broker/inspect/process-view.ts';
import type { Parts } from '../../broker/parts.ts';
import { METADATA_METRIC_HELP } from './metadata-metric-help.ts';

/** The values of Apache Kafka's BrokerState. */
const BROKER_STATES: { readonly [phase in LifecyclePhase]: number } = {
  starting: 1,
  fenced: 2,
  running: 3,
  stopping: 6,
  stopped: 7,
};
const NOT_RUNNING = 0;

export function writeClusterMetrics(text: MetricsText, broker: Parts, view: ProcessView): void {
  const { lifecycle } = broker;
  const state = lifecycle === null ? NOT_RUNNING : BROKER_STATES[lifecycle.phase];
  const states =
    'Broker state: 0 not running, 1 starting, 2 fenced, 3 running, 6 pending controlled shutdown, 7 shutting down.';
  text.gauge('kafka_server_kafkaserver_brokerstate', states, state);
  text.gauge(
    'odradek_durability_findings',
    'Durability problems that this node has detected. /health/cluster describes them.',
    [...broker.findings.values()].filter(({ cause }) => !isAdvice(cause)).length,
  );
  if (broker.config.isController) {
    const unclean =
      'Leaders that this controller elected from outside the ISR and the ELR, which may lose records.';
    text.counter(
      'kafka_controller_controllerstats_uncleanleaderelections_total',
      unclean,
      broker.controller.uncleanElectionCount,
    );
  }
  const families = new Map<string, Metric[]>();
  for (const metric of metadataMetrics(broker, view.nowMs(), view.wallMs())) {
    const name = exportedName(metric);
    getOrMake(families, name, () => []).push(metric);
  }
  for (const [name, metrics] of families) {
    const { group, name: ownName } = metrics[0]!;
    text.beginGauge(
      name,
      METADATA_METRIC_HELP[ownName] ?? `${ownName} of Apache Kafka's ${group}.`,
    );
    for (const { value, tags } of metrics) text.sample(name, value, tags);
  }
}

/** Returns the name that the JMX exporter derives from an MBean's domain, type and name. */
function exportedName({ group, name }: Metric): string {
  // The JMX exporter's example configuration adds `_info` to the `current-state` metric, whose value is a string.
  const suffix = name === 'current-state' ? '_info' : '';
  const text = `${group.replace(':type=', '_')}_${name}${suffix}`;
  return text.replace(/[^a-zA-Z0-9]+/g, '_').toLowerCase();
}

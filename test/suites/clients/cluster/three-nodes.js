import { Cluster } from '../../../support/process/cluster.js';
import { CLUSTER_ID } from '../../../support/process/node.js';

const configs = {
  'min.insync.replicas': 2,
  // The quorum keeps Kafka's defaults. The broker session is shorter, so that a killed broker is fenced quickly.
  'broker.session.timeout.ms': 3000,
  'broker.heartbeat.interval.ms': 500,
};

/** Returns three combined brokers and controllers that are ready to start. Odradek formats its storage at startup. */
export async function threeNodes(directory, configsOf, { kind = 'odradek', ...settings } = {}) {
  const shared = kind === 'kafka' ? configs : { ...configs, 'odradek.cluster.id': CLUSTER_ID };
  const cluster = await Cluster.combined(kind, directory, 3, configsOf, {
    ...settings,
    configs: shared,
  });
  await Promise.all(cluster.all.map((it) => (it.isKafka ? it.format() : it.writeProperties())));
  return cluster;
}

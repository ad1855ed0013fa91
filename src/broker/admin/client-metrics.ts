/**
 * Exports the metrics that clients push (KIP-714), with one sample per client and series. For example,
 * `org.apache.kafka.producer.record.send.total` becomes `kafka_client_producer_record_send_total`.
 */
import type { Labels, MetricsText } from '../../base/text/metrics-text.ts';
import type { Parts } from '../../broker/parts.ts';

type Family = {
  readonly isCounter: boolean;
  readonly unit: string;
  readonly samples: { readonly labels: Labels; readonly value: number }[];
};

export function writeClientMetrics(text: MetricsText, broker: Parts): void {
  const { clientInstances, clientMetrics, config, nowMs } = broker;
  if (!config.boolean('odradek.client.metrics')) return;
  text.gauge(
    'odradek_client_metrics_instances',
    'Client instances that have requested a telemetry subscription (KIP-714).',
    clientInstances.size,
  );
  text.counter(
    'odradek_client_metrics_dropped_total',
    'Client metric values that were dropped because a limit was reached.',
    clientMetrics.droppedCount,
  );
  for (const [name, { isCounter, unit, samples }] of findFamilies(clientMetrics, nowMs)) {
    const sampleName = isCounter ? `${name}_total` : name;
    const help = `Pushed by clients${unit === '' ? '' : `, in ${unit}`}.`;
    if (isCounter) text.beginCounter(sampleName, help);
    else text.beginGauge(sampleName, help);
    for (const { labels, value } of samples) text.sample(sampleName, value, labels);
  }
}

/**
 * Groups the series by metric name. Clients can send conflicting types, so the first series under a name determines its
 * type.
 */
function findFamilies(clientMetrics: Parts['clientMetrics'], nowMs: number): Map<string, Family> {
  const families = new Map<string, Family>();
  for (const { client, series } of clientMetrics.current(nowMs)) {
    const said = Object.entries(client).filter(([, value]) => value !== null);
    const own = Object.fromEntries(said) as Labels;
    for (const { name: path, unit, isCounter, attributes, value } of series) {
      const name = `kafka_client_${nameOf(path.replace(/^org\.apache\.kafka\./, ''))}`;
      const family = name.replace(/_total$/, '');
      const known = families.get(family) ?? { isCounter, unit, samples: [] };
      families.set(family, known);
      if (known.isCounter !== isCounter) continue;
      const labels = [...attributes].map(([key, text]) => [labelOf(key), text]);
      known.samples.push({ labels: { ...Object.fromEntries(labels), ...own }, value });
    }
  }
  return families;
}

/** Returns a valid label name, which must not begin with a digit. */
function labelOf(text: string): string {
  const name = nameOf(text);
  return /^[a-zA-Z_]/.test(name) ? name : `_${name}`;
}

function nameOf(text: string): string {
  return text.replaceAll(/[^a-zA-Z0-9_]/g, '_');
}

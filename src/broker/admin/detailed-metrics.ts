/**
 * Writes the metrics that have a sample for each topic, partition or group. Their number is bounded, and they are written
 * in slices, so that 20,000 partitions do not delay a tick. The broker runs between two slices, so the result is not an
 * atomic snapshot.
 */
import type { Labels, MetricsText } from '../../base/text/metrics-text.ts';
import type { ProcessView } from '../../broker/inspect/process-view.ts';

export type Sample = readonly [value: number, labels: Labels];

/** A counter if its name ends in `_total`, and otherwise a gauge. */
export type DetailedMetric = {
  readonly name: string;
  readonly help: string;
  readonly samples: Iterable<Sample>;
};

/** The maximum number of samples of one metric. */
const SAMPLES_MAX = 100_000;
const SAMPLES_PER_SLICE = 500;

export async function* detailedSlices(
  view: Pick<ProcessView, 'nextTurn'>,
  text: MetricsText,
  metrics: readonly DetailedMetric[],
): AsyncGenerator<string> {
  const truncated: string[] = [];
  let countInSlice = 0;
  for (const { name, help, samples } of metrics) {
    text.begin(name, help);
    let count = 0;
    for (const [value, labels] of samples) {
      if (++count > SAMPLES_MAX) {
        truncated.push(name);
        break;
      }
      text.sample(name, value, labels);
      if (++countInSlice < SAMPLES_PER_SLICE) continue;
      countInSlice = 0;
      yield text.take();
      await view.nextTurn();
    }
  }
  const name = 'odradek_metrics_truncated';
  text.beginGauge(name, 'Has a sample for each `metric` that was cut off after 100,000 samples.');
  for (const metric of truncated) text.sample(name, 1, { metric });
}

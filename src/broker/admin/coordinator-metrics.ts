/** Metrics of the groups and transactions in the coordinator shards that this broker leads. */
import { sum } from '../../base/collections/sums.ts';
import type { MetricsText } from '../../base/text/metrics-text.ts';
import type { Parts } from '../../broker/parts.ts';

const GROUPS = 'kafka_server_group_coordinator_metrics';

export function writeCoordinatorMetrics(text: MetricsText, { groups, transactions }: Parts): void {
  const { classicByState, consumerByState, shareByState, streamsByState, offsets } = groups.count();
  const count = `${GROUPS}_group_count`;
  text.beginGauge(count, 'Groups, by the protocol of their members.');
  text.sample(count, sum(classicByState.values()), { protocol: 'classic' });
  text.sample(count, sum(consumerByState.values()), { protocol: 'consumer' });
  text.sample(count, sum(shareByState.values()), { protocol: 'share' });
  text.sample(count, sum(streamsByState.values()), { protocol: 'streams' });
  writeByState(
    text,
    `${GROUPS}_classic_group_count`,
    'Classic groups, by `state`.',
    classicByState,
  );
  writeByState(
    text,
    `${GROUPS}_consumer_group_count`,
    'Consumer groups, by `state`.',
    consumerByState,
  );
  writeByState(text, `${GROUPS}_share_group_count`, 'Share groups, by `state`.', shareByState);
  writeByState(
    text,
    `${GROUPS}_streams_group_count`,
    'Streams groups, by `state`.',
    streamsByState,
  );
  text.gauge(
    `${GROUPS}_offset_count`,
    'Committed offsets of the groups that this broker coordinates, one for each group and partition.',
    offsets,
  );
  const ids = 'Transactional ids, by the `state` of their last transaction.';
  writeByState(text, 'odradek_transactional_ids', ids, transactions.countByState());
}

function writeByState(
  text: MetricsText,
  name: string,
  help: string,
  byState: ReadonlyMap<string, number>,
): void {
  text.beginGauge(name, help);
  for (const [state, value] of byState) text.sample(name, value, { state });
}

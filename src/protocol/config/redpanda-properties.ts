/** The cluster properties of Redpanda that have an equivalent in Odradek. */

/** The config for each cluster property that is translated. */
export const CONFIG_BY_PROPERTY: ReadonlyMap<string, string> = new Map([
  ['auto_create_topics_enabled', 'auto.create.topics.enable'],
  ['default_topic_partitions', 'num.partitions'],
  ['default_topic_replications', 'default.replication.factor'],
  ['kafka_batch_max_bytes', 'message.max.bytes'],
  ['log_cleanup_policy', 'log.cleanup.policy'],
  ['log_compression_type', 'compression.type'],
  ['log_retention_ms', 'log.retention.ms'],
  ['log_segment_ms', 'log.roll.ms'],
]);
/** Properties that ask for what Odradek always does. */
export const ALWAYS_ON: RegExp =
  /^(?:enable_idempotence|enable_transactions|developer_mode|empty_seed_starts_cluster)$/;
/** The configs that apply, in this order, if a duration is not set in milliseconds, each with its unit. */
const LARGER_UNITS: { readonly [key: string]: { readonly [key: string]: number } } = {
  'log.retention.ms': { 'log.retention.minutes': 60_000, 'log.retention.hours': 3_600_000 },
  'log.roll.ms': { 'log.roll.hours': 3_600_000 },
};

export type ClusterProperties = { readonly [property: string]: string | number | boolean };

/** Returns the text of a property's value in the equivalent config. */
export function configText(key: string, value: string): string {
  if (key === 'log.cleanup.policy' && value === 'none') return '';
  return key === 'compression.type' && value === 'none' ? 'uncompressed' : value;
}

/** Returns the translated properties of a broker. `textOf` returns a config's effective value, if it has one. */
export function clusterProperties(textOf: (key: string) => string | null): ClusterProperties {
  const read = (key: string): ClusterProperties[string] => {
    const text = textOf(key);
    if (text === 'uncompressed') return 'none';
    if (text !== null) return /^(?:true|false|-?\d{1,15})$/.test(text) ? JSON.parse(text) : text;
    for (const [other, ms] of Object.entries(LARGER_UNITS[key] ?? {})) {
      const count = textOf(other);
      if (count !== null) return Math.max(-1, Number(count) * ms);
    }
    return '';
  };
  return Object.fromEntries([...CONFIG_BY_PROPERTY].map(([name, key]) => [name, read(key)]));
}

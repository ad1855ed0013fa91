/** Reads `group.consumer.assignors`, which lists assignors by their short names or by Apache Kafka's class names. */

const NAME_BY_ENTRY: ReadonlyMap<string, string> = new Map([
  ['uniform', 'uniform'],
  ['range', 'range'],
  ['org.apache.kafka.coordinator.group.assignor.UniformAssignor', 'uniform'],
  ['org.apache.kafka.coordinator.group.assignor.RangeAssignor', 'range'],
]);

/** Returns the names of the configured assignors that are implemented, in config order. The first is the default. */
export function assignorNames(configured: readonly string[]): string[] {
  return configured.flatMap((entry) => NAME_BY_ENTRY.get(entry) ?? []);
}

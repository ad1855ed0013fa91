/** Reads the broker configs that name the group coordinator's plug-ins, by short names or by Apache Kafka's class names. */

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

/** The name of the only task assignor for streams groups. */
export const TASK_ASSIGNOR = 'sticky';

export const TOPOLOGY_PLUGIN_CONFIG = 'group.streams.topology.description.plugin.class';
/** The only topology description plug-in that is implemented. */
export const TOPOLOGY_PLUGIN = 'org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin';

/**
 * `meta.properties` marks a log directory and holds its cluster id, node id and directory id
 * (MetaPropertiesVersion.V1). It is a Java properties file, byte for byte as Apache Kafka writes it: an empty comment,
 * the date, and the four keys in a fixed order.
 */
import { parseProperties } from '../../base/text/properties.ts';
import type { Uuid } from '../../base/uuid.ts';

export const META_PROPERTIES_FILE = 'meta.properties';

export type MetaProperties = {
  readonly clusterId: string;
  readonly nodeId: number;
  /** The directory id. Null in files from before KIP-858; one is assigned when the directory is opened. */
  readonly directoryId: Uuid | null;
};

export function formatMetaProperties(properties: MetaProperties, wallMs: number): string {
  const lines = ['#', `#${javaDateText(wallMs)}`, `node.id=${properties.nodeId}`];
  if (properties.directoryId !== null) lines.push(`directory.id=${properties.directoryId}`);
  lines.push('version=1', `cluster.id=${escapePropertyValue(properties.clusterId)}`);
  return `${lines.join('\n')}\n`;
}

/** Parses the file. Returns null if a key that version 1 requires is missing or invalid. */
export function parseMetaProperties(text: string): MetaProperties | null {
  const values = parseProperties(text);
  const clusterId = values.get('cluster.id');
  const nodeId = Number(values.get('node.id') ?? Number.NaN);
  if (values.get('version') !== '1' || clusterId === undefined) return null;
  if (!Number.isSafeInteger(nodeId) || nodeId < 0) return null;
  return { clusterId, nodeId, directoryId: values.get('directory.id') ?? null };
}

/** Formats a time like java.util.Date.toString, in UTC. It avoids `base/text/java-date`, which startup would have to load. */
function javaDateText(wallMs: number): string {
  const [weekday, day, month, year, time] = new Date(wallMs).toUTCString().split(/,? /);
  return `${weekday} ${month} ${day} ${time} UTC ${year}`;
}

/** Escapes `=`, `:`, `#`, `!`, backslashes and a leading space, like java.util.Properties.store. */
function escapePropertyValue(value: string): string {
  return value.replace(/[=:#!\\]/g, '\\$&').replace(/^ /, '\\ ');
}

/**
 * `meta.properties` marks a log directory and holds its cluster id, node id and directory id
 * (MetaPropertiesVersion.V1). It is a Java properties file as Apache Kafka writes it: a comment, the date, and the four
 * keys in a fixed order. Kafka's first comment is empty, and ours has a checksum of the ids.
 */
import { parseProperties } from '../../base/text/properties.ts';
import type { Uuid } from '../../base/uuid.ts';
import { textChecksum } from '../log/checkpoints.ts';

export const META_PROPERTIES_FILE = 'meta.properties';
/** More than the size of a file that no operator has extended. */
const CORRECTED_BYTES_MAX = 256;

export type MetaProperties = {
  readonly clusterId: string;
  readonly nodeId: number;
  /** The directory id. Null in files from before KIP-858; one is assigned when the directory is opened. */
  readonly directoryId: Uuid | null;
};

export function formatMetaProperties(properties: MetaProperties, wallMs: number): string {
  const lines = [
    checksumLine(properties),
    `#${javaDateText(wallMs)}`,
    `node.id=${properties.nodeId}`,
  ];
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

function checksumLine({ nodeId, directoryId, clusterId }: MetaProperties): string {
  return `#crc32c=${textChecksum(`${nodeId} ${directoryId} ${clusterId}`)}`;
}

/** Returns false if the file has a checksum, and its ids are malformed or have changed. */
export function matchesChecksum(text: string): boolean {
  const line = /#crc32c=\w*/.exec(text)?.[0];
  if (line === undefined) return true;
  const properties = parseMetaProperties(text);
  return properties !== null && line === checksumLine(properties);
}

/** Returns the content that matches its checksum and differs from `content` in one bit, or null if there is none. */
export function correctFlippedBit(content: Buffer): Buffer | null {
  for (let bit = 0; bit < 8 * Math.min(content.length, CORRECTED_BYTES_MAX); bit++) {
    const candidate = Buffer.from(content);
    candidate[bit >> 3]! ^= 1 << (bit & 7);
    const text = candidate.toString('utf8');
    if (text.startsWith('#crc32c=') && matchesChecksum(text)) return candidate;
  }
  return null;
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

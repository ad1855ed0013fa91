/** Generates TypeScript from `schema/features.table`, the tables of releases and `schema/kafka-version`. */
import { tableLines } from './tables.ts';

export function emitKafkaVersion(version: string): string {
  return `// Generated from ../schema/kafka-version by ../generator, do not edit.

/** The release of Apache Kafka that the tables were imported from, and that Odradek implements. */
export const KAFKA_VERSION = '${version}';
/** \`KAFKA_VERSION\` without its patch number. */
export const KAFKA_RELEASE = '${minorRelease(version)}';
`;
}

export function emitFeatureRows(table: string): string {
  const levels: string[] = [];
  const features: string[] = [];
  for (const [name, level, ...rest] of tableLines(table)) {
    if (name === 'metadata.version') {
      const changesMetadata = rest.includes('changesMetadata');
      levels.push(
        `  { level: ${level}, name: '${rest[0]}', changesMetadata: ${changesMetadata} },`,
      );
      continue;
    }
    const needs = rest
      .filter((word) => word.includes('='))
      .map((word) => word.replace(/(.*)=(.*)/, "['$1', $2]"));
    const row = `name: '${name}', level: ${level}, defaultFrom: ${rest[1]}`;
    features.push(`  { ${row}, needs: [${needs.join(', ')}] },`);
  }
  return `// Generated from ../schema/features.table by ../generator, do not edit.

export type MetadataVersionRow = {
  readonly level: number;
  readonly name: string;
  /** Whether the level added records or fields. */
  readonly changesMetadata: boolean;
};

export type FeatureRow = {
  readonly name: string;
  readonly level: number;
  /** The lowest \`metadata.version\` at which a new cluster gets this level. */
  readonly defaultFrom: number;
  readonly needs: readonly (readonly [feature: string, level: number])[];
};

/** The levels of \`metadata.version\`, ascending. */
export const metadataVersionRows: readonly MetadataVersionRow[] = [
${levels.join('\n')}
];

/** The levels above 0 of the other features, by name and then ascending. */
export const featureRows: readonly FeatureRow[] = [
${features.join('\n')}
];
`;
}

/** The rows stay text, because a broker parses at most one of them. */
export function emitReleaseRows(table: string, configTable: string): string {
  const configs = (configTable.match(/^\d.*/gm) ?? []).map((row) => `  '${row}',`);
  const rows = tableLines(table).map(
    ([version, ...words]) => `  ['${minorRelease(version!)}', '${words.join(' ')}'],`,
  );
  return `// Generated from ../schema/release*.table by ../generator, do not edit.

/** The APIs and features of each minor release, oldest first, in the table's notation. */
export const releaseRows: ReadonlyMap<string, string> = new Map([
${rows.join('\n')}
]);

/** The rows of \`release-configs.table\`. */
export const releaseConfigRows: readonly string[] = [
${configs.join('\n')}
];
`;
}

function minorRelease(version: string): string {
  return version.replace(/\.\d+$/, '');
}

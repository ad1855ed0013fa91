/** What `Definitions.java` reads from the jars of an Apache Kafka release. `test/fixtures/facts` keeps a copy. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export type FieldFact = {
  readonly name: string;
  readonly type: string;
  readonly versions?: string;
  readonly nullableVersions?: string;
  readonly tag?: number | string;
  readonly taggedVersions?: string;
  readonly default?: unknown;
  readonly ignorable?: boolean | string;
  readonly mapKey?: boolean | string;
  readonly zeroCopy?: boolean | string;
  readonly entityType?: string;
  readonly flexibleVersions?: string;
  readonly fields?: readonly FieldFact[];
};

export type MessageFact = {
  readonly name: string;
  readonly type: string;
  readonly apiKey?: number;
  readonly listeners?: readonly string[];
  readonly validVersions: string;
  readonly flexibleVersions?: string;
  readonly fields?: readonly FieldFact[];
  readonly commonStructs?: readonly {
    readonly name: string;
    readonly versions: string;
    readonly fields: readonly FieldFact[];
  }[];
};

export type ApiFact = {
  readonly key: number;
  readonly name: string;
  readonly min: number;
  /** The latest version, even if it is unstable, or -1 if the API has no version. */
  readonly max: number;
  readonly maxStable: number;
  readonly forwardable: boolean;
};

export type ErrorFact = {
  readonly code: number;
  readonly name: string;
  readonly retriable: boolean;
};

export type ConfigFact = {
  readonly set: string;
  readonly name: string;
  readonly type: string;
  readonly required: boolean;
  readonly default: string | null;
  readonly valid: string | null;
  readonly importance: string;
  readonly internal: boolean;
  readonly nonEmpty?: boolean;
  readonly updateMode?: 'cluster-wide' | 'per-broker' | null;
  readonly dynamicOnly?: boolean;
};

export type MetadataVersionFact = {
  readonly level: number;
  readonly name: string;
  readonly changesMetadata: boolean;
  /** The `is…Supported` methods of Kafka's MetadataVersion that are true from this level on. */
  readonly adds: readonly string[];
};

export type FeatureFact = {
  readonly name: string;
  readonly level: number;
  /** The lowest `metadata.version` at which a new cluster gets this level. */
  readonly defaultFrom: number;
  readonly dependencies: Readonly<Record<string, number>>;
};

export type Facts = {
  readonly messages: readonly MessageFact[];
  readonly apis: readonly ApiFact[];
  readonly errors: readonly ErrorFact[];
  readonly configs: readonly ConfigFact[];
  readonly metadataVersions: readonly MetadataVersionFact[];
  readonly features: readonly FeatureFact[];
};

export const FACTS_FOLDER = 'test/fixtures/facts';

const MESSAGE_FILES = ['protocol', 'metadata-log', 'coordinators', 'raft-and-storage'];

/** Groups the lines that `Definitions.java` prints by file, and returns the text of each file by its name. */
export function factFiles(output: string): Map<string, string> {
  const linesByFile = new Map<string, string[]>();
  for (const [, file, json] of output.matchAll(/^([a-z-]+) (\{.*\})\r?$/gm)) {
    linesByFile.set(file!, [...(linesByFile.get(file!) ?? []), json!]);
  }
  // The order of a jar's entries is arbitrary.
  const nameOf = (line: string): string => (JSON.parse(line) as MessageFact).name;
  for (const file of MESSAGE_FILES) {
    linesByFile.get(file)?.sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1));
  }
  return new Map([...linesByFile].map(([file, all]) => [`${file}.jsonl`, `${all.join('\n')}\n`]));
}

export function readFacts(root: string): Facts {
  const read = <Fact>(file: string): Fact[] =>
    readFileSync(join(root, FACTS_FOLDER, `${file}.jsonl`), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Fact);
  return {
    messages: MESSAGE_FILES.flatMap((file) => read<MessageFact>(file)),
    apis: read('apis'),
    errors: read('errors'),
    configs: read('configs'),
    metadataVersions: read('metadata-versions'),
    features: read('features'),
  };
}

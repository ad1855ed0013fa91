/** The labels of the containers that run Odradek. Later releases read them, so their names and meanings are a stored format. */

/** Its value is the image in whose place the container runs Odradek. */
export const REPLACES_LABEL = 'odradek.replaces';
/** The labels of a generation, in the order of `parseGeneration`. */
export const GENERATION_LABELS: readonly string[] = [
  'odradek.generation',
  'odradek.definition',
  'odradek.definition.compose-version',
  'odradek.definition.source',
];

/** Identifies a service as the user's own files define it. A field is empty if it is unknown. */
export type Definition = {
  /** Compose's hash of the service. */
  readonly hash: string;
  /** The version of Compose that has computed `hash`. */
  readonly composeVersion: string;
  /** Odradek's hash of the service's fields and variables. */
  readonly source: string;
};

/** The facts by which record-generations.ts decides whether a new container keeps the records. */
export type Generation = {
  /** Empty until the records are discarded for the first time. */
  readonly id: string;
  readonly definition: Definition;
};

export const NO_DEFINITION: Definition = { hash: '', composeVersion: '', source: '' };

export function generationLabels({ id, definition }: Generation): Record<string, string> {
  const values = [id, definition.hash, definition.composeVersion, definition.source];
  return Object.fromEntries(GENERATION_LABELS.map((name, at) => [name, values[at]!]));
}

export function parseGeneration(values: readonly string[]): Generation {
  const [id = '', hash = '', composeVersion = '', source = ''] = values;
  return { id, definition: { hash, composeVersion, source } };
}

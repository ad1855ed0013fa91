// Generated from ../schema/features.table by ../generator, do not edit.

export type MetadataVersionRow = {
  readonly level: number;
  readonly name: string;
  /** Whether the level added records or fields. */
  readonly changesMetadata: boolean;
};

export type FeatureRow = {
  readonly name: string;
  readonly level: number;
  /** The lowest `metadata.version` at which a new cluster gets this level. */
  readonly defaultFrom: number;
  readonly needs: readonly (readonly [feature: string, level: number])[];
};

/** The levels of `metadata.version`, ascending. */
export const metadataVersionRows: readonly MetadataVersionRow[] = [
  { level: 7, name: '3.3-IV3', changesMetadata: true },
  { level: 8, name: '3.4-IV0', changesMetadata: true },
  { level: 9, name: '3.5-IV0', changesMetadata: false },
  { level: 10, name: '3.5-IV1', changesMetadata: false },
  { level: 11, name: '3.5-IV2', changesMetadata: true },
  { level: 12, name: '3.6-IV0', changesMetadata: false },
  { level: 13, name: '3.6-IV1', changesMetadata: true },
  { level: 14, name: '3.6-IV2', changesMetadata: true },
  { level: 15, name: '3.7-IV0', changesMetadata: true },
  { level: 16, name: '3.7-IV1', changesMetadata: false },
  { level: 17, name: '3.7-IV2', changesMetadata: true },
  { level: 18, name: '3.7-IV3', changesMetadata: false },
  { level: 19, name: '3.7-IV4', changesMetadata: false },
  { level: 20, name: '3.8-IV0', changesMetadata: false },
  { level: 21, name: '3.9-IV0', changesMetadata: false },
  { level: 22, name: '4.0-IV0', changesMetadata: false },
  { level: 23, name: '4.0-IV1', changesMetadata: true },
  { level: 24, name: '4.0-IV2', changesMetadata: false },
  { level: 25, name: '4.0-IV3', changesMetadata: false },
  { level: 26, name: '4.1-IV0', changesMetadata: false },
  { level: 27, name: '4.1-IV1', changesMetadata: false },
  { level: 28, name: '4.2-IV0', changesMetadata: false },
  { level: 29, name: '4.2-IV1', changesMetadata: false },
  { level: 30, name: '4.3-IV0', changesMetadata: true },
  { level: 31, name: '4.4-IV0', changesMetadata: false },
  { level: 32, name: '4.4-IV1', changesMetadata: true },
  { level: 33, name: '4.4-IV2', changesMetadata: true },
];

/** The levels above 0 of the other features, by name and then ascending. */
export const featureRows: readonly FeatureRow[] = [
  { name: 'eligible.leader.replicas.version', level: 1, defaultFrom: 26, needs: [['metadata.version', 23]] },
  { name: 'group.version', level: 1, defaultFrom: 22, needs: [] },
  { name: 'kraft.version', level: 1, defaultFrom: 21, needs: [] },
  { name: 'share.version', level: 1, defaultFrom: 28, needs: [] },
  { name: 'share.version', level: 2, defaultFrom: 31, needs: [] },
  { name: 'streams.version', level: 1, defaultFrom: 29, needs: [] },
  { name: 'transaction.version', level: 1, defaultFrom: 24, needs: [] },
  { name: 'transaction.version', level: 2, defaultFrom: 24, needs: [] },
];

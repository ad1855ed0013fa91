/** What a replica knows about its own log, for `repair-table.ts`. A `Log` has this shape, so a sound one costs no gathering. */

export type LogEvidence = {
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly highWatermark: number;
  /** The first offset of a gap that startup has found and that is not resolved yet, or -1. */
  readonly gapStartOffset: number;
  readonly damage: readonly unknown[];
  /** Whether the producer state was built without damaged batches. */
  readonly lacksProducerState: boolean;
  /** `log/state/compaction-history.ts` defines the values. */
  readonly compaction: 'policy' | 'former' | 'gaps' | 'never';
  readonly cleanedEndOffset: number;
  /** The offset after the records and markers that compaction has relied on. */
  readonly supersedingEndOffset: number;
  readonly missing: {
    /** Where the log had ended before a torn write or a lost file shortened it. Otherwise 0. */
    readonly formerEndOffset: number;
    readonly needsCopy: boolean;
    readonly catchUp: { readonly target: { readonly endOffset: number } };
    readonly tombstones: { readonly endOffset: number };
  };
  readonly producers: { readonly firstUndecidedOffset: number };
  readonly config: { readonly remoteStorageEnable: boolean };
};

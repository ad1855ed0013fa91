/** The progress of a broker's scrubber. The console's page imports this file, so it must not depend on Node's types. */
export type ScrubFacts = {
  /** The part of the running pass that is done, from 0 to 1. Null between passes. */
  readonly ratio: number | null;
  /** The time since the last pass ended, or null if none has. */
  readonly endedAgoMs: number | null;
};

/**
 * The output of one decision of a core. The host owns the outbox and drains it in order: it replays and appends the
 * records, and sends each reply once the last record before it is committed.
 */
export type Reply = { readonly ticket: number; readonly response: object };

/** A coordinator's record as stored in its log. A null value is a tombstone. */
export type EncodedRecord = { readonly key: Buffer; readonly value: Buffer | null };

export type Outbox<Rec> = {
  readonly records: Rec[];
  readonly replies: Reply[];
};

export function newOutbox<Rec>(): Outbox<Rec> {
  return { records: [], replies: [] };
}

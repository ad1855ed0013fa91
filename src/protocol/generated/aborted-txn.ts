// Generated from ../schema/aborted-txn.schema by ../generator, do not edit.
import type { WireReader } from '../wire-reader.ts';
import type { WireWriter } from '../wire-writer.ts';

export type AbortedTxn = {
  producerId: number;
  firstOffset: number;
  lastOffset: number;
  lastStableOffset: number;
};

export function readAbortedTxn(r: WireReader, _version: number): AbortedTxn {
  const producerId = r.int64();
  const firstOffset = r.int64();
  const lastOffset = r.int64();
  const lastStableOffset = r.int64();
  return { producerId, firstOffset, lastOffset, lastStableOffset };
}

export function writeAbortedTxn(w: WireWriter, m: AbortedTxn, _version: number): void {
  w.int64(m.producerId);
  w.int64(m.firstOffset);
  w.int64(m.lastOffset);
  w.int64(m.lastStableOffset);
}

/** Selects the records that match the console's search text and filter. */
import type { DecodedRecord } from '../records/decoded-record.ts';
import { parseFilter } from './parse-filter.ts';
import { FilteredRecord } from './record-data.ts';

export type Matches = (record: DecodedRecord) => boolean;

export type MatchCriteria = {
  /** Text to find in the key, the value or a header. Empty matches every record. */
  readonly search: string;
  /** A filter expression (see `parseFilter`). Empty matches every record. */
  readonly filter: string;
};

/**
 * Returns a predicate for the records that match both the search text and the filter.
 *
 * @throws BadRequestError If the filter is invalid.
 */
export function matchesOf({ search, filter }: MatchCriteria): Matches {
  const isMet = filter.trim() === '' ? null : parseFilter(filter);
  const encoded = Buffer.from(search);
  return (opened) => {
    if (search !== '' && !contains(opened, search, encoded)) return false;
    return isMet === null || isMet(new FilteredRecord(opened));
  };
}

function contains(opened: DecodedRecord, search: string, encoded: Buffer): boolean {
  const { key, value, headers } = opened.record;
  const has = (bytes: Buffer | null): boolean =>
    bytes !== null && bytes.length >= encoded.length && bytes.includes(encoded);
  // A chosen decoder says what the bytes mean: the long 55 does not contain a 7, although its last byte is that character.
  const { decoders } = opened;
  if (has(key) && (decoders.key === null || opened.keyData?.json === null)) return true;
  if (has(value) && (decoders.value === null || opened.valueData?.json === null)) return true;
  if (headers.some((it) => it.key.includes(search) || has(it.value))) return true;
  return [opened.keyData, opened.valueData].some((it) => it?.json?.includes(search) === true);
}

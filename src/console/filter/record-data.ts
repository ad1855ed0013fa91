/**
 * Converts keys, values and headers to the data that filters compare. JSON is parsed, and other text stays a string.
 * Integers beyond 2^53 keep all their digits.
 */

import { mayHaveLongInteger } from '../../base/json/exact-json.ts';
import { parsePlainJson } from '../../base/json/plain-json.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { withNumberAsText } from '../../client/copy/dead-letter-headers.ts';
import { textIn } from '../records/display-bytes.ts';

export type Data =
  | null
  | boolean
  | number
  | bigint
  | string
  | readonly Data[]
  | { readonly [name: string]: Data };

/** A key or value as JSON. It is null, or has no JSON, if no decoder or schema has decoded the bytes. */
export type DecodedPart = { readonly json: string | null } | null;

/** A record whose parts are decoded when they are read. */
type DecodedRecord = {
  readonly record: FetchedRecord;
  readonly keyData: DecodedPart;
  readonly valueData: DecodedPart;
};

const NUMBER = /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/;
/**
 * The maximum number of digits of an integer that is parsed exactly. Longer integers are not plausible ids, and become
 * floating-point numbers.
 */
const EXACT_DIGITS_MAX = 40;
const INT_BYTES = 4;
const LONG_BYTES = 8;

/** A record whose parts are parsed lazily, at most once each. */
export class FilteredRecord {
  private readonly opened: DecodedRecord;
  private readonly known: Map<Buffer, Data>;

  constructor(opened: DecodedRecord) {
    this.opened = opened;
    this.known = new Map();
  }

  get record(): FetchedRecord {
    return this.opened.record;
  }

  get key(): Data {
    return this.read(this.record.key, () => this.opened.keyData);
  }

  get value(): Data {
    return this.read(this.record.value, () => this.opened.valueData);
  }

  /** The headers by name. For a repeated name the last one wins, as with `lastHeader` in Kafka's clients. */
  get headers(): Data {
    const { headers } = this.record;
    return Object.fromEntries(
      headers.map((it) => [it.key, this.read(withNumberAsText(it).value, () => null)]),
    );
  }

  /** The key as the page displays it. */
  get keyText(): string | null {
    return this.opened.keyData?.json ?? textOf(this.record.key);
  }

  get valueText(): string | null {
    return this.opened.valueData?.json ?? textOf(this.record.value);
  }

  private read(bytes: Buffer | null, decode: () => DecodedPart): Data {
    if (bytes === null) return null;
    const known = this.known.get(bytes);
    if (known !== undefined) return known;
    const json = decode()?.json ?? null;
    const data = json === null ? dataIn(bytes) : parseData(json);
    this.known.set(bytes, data);
    return data;
  }
}

/** Returns the bytes as text, or in hexadecimal if they are binary. */
function textOf(bytes: Buffer | null): string | null {
  return bytes === null ? null : (textIn(bytes) ?? bytes.toString('hex'));
}

function dataIn(bytes: Buffer): Data {
  const text = textIn(bytes);
  if (text !== null) return /^\s*[{["]/.test(text) ? parseData(text) : text;
  // Read 4 or 8 binary bytes as a number, as Kafka's IntegerSerializer and LongSerializer write them.
  if (bytes.length === INT_BYTES) return bytes.readInt32BE();
  if (bytes.length === LONG_BYTES) return plainNumber(bytes.readBigInt64BE());
  return bytes.toString('hex');
}

/** Parses JSON. Returns the text itself if it is not valid JSON. */
function parseData(text: string): Data {
  // `trimStart` also removes a byte-order mark.
  const json = text.trimStart();
  try {
    if (!mayHaveLongInteger(json)) return JSON.parse(json) as Data;
    return parsePlainJson(json, (number) => numberIn(number.text) ?? number.value) as Data;
  } catch {
    return text;
  }
}

/** Parses a number, or returns null if the text is not one. */
export function numberIn(text: string): number | bigint | null {
  if (!NUMBER.test(text)) return null;
  const isExact = /^-?\d+$/.test(text) && text.length <= EXACT_DIGITS_MAX;
  return isExact ? plainNumber(BigInt(text)) : Number(text);
}

function plainNumber(value: bigint): number | bigint {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}

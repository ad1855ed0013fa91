/**
 * Decodes the messages of PostgreSQL's `pgoutput` plug-in, in protocol version 1.
 *
 * The library `pg-logical-replication` does not fit: it parses values with the global parsers of `pg`, which lose
 * digits, and its acknowledgements do not follow Connect's stored offsets.
 */
import { ByteReader } from '../../../../../base/bytes/byte-reader.ts';
import { ConnectError } from '../../../../data/errors.ts';

/** A column's text. Undefined stands for an unchanged TOAST value, which the log does not contain. */
export type Tuple = readonly (string | null | undefined)[];

export type RelationColumn = {
  readonly name: string;
  readonly typeId: number;
  readonly modifier: number;
  readonly isIdentity: boolean;
};

export type Relation = {
  readonly id: number;
  readonly schema: string;
  readonly name: string;
  readonly hasFullIdentity: boolean;
  readonly columns: readonly RelationColumn[];
};

export type RowChange = {
  readonly type: 'INSERT' | 'UPDATE' | 'DELETE';
  readonly relationId: number;
  readonly before: Tuple | null;
  readonly after: Tuple | null;
};

export type LogMessage =
  | RowChange
  | { readonly type: 'BEGIN'; readonly txId: bigint; readonly timeMicros: bigint }
  | { readonly type: 'COMMIT'; readonly endLsn: bigint }
  | { readonly type: 'ORIGIN'; readonly name: string; readonly originLsn: bigint }
  | { readonly type: 'RELATION'; readonly relation: Relation }
  | { readonly type: 'TRUNCATE'; readonly relationIds: readonly number[] }
  | {
      readonly type: 'MESSAGE';
      readonly prefix: string;
      readonly content: Buffer;
    };

/** PostgreSQL counts time from the year 2000. */
const EPOCH_MICROS = 946_684_800_000_000n;
const [NULL, UNCHANGED, NEW_TUPLE] = [...'nuN'].map((letter) => letter.charCodeAt(0));

class Reader extends ByteReader {
  protected override truncatedError(): Error {
    return new ConnectError('PostgreSQL sent a pgoutput message that ends early');
  }

  int64(): bigint {
    return this.bytes.readBigInt64BE(this.skip(8));
  }

  name(): string {
    const name = this.text(this.bytes.indexOf(0, this.position) - this.position);
    this.skip(1);
    return name;
  }

  tuple(): Tuple {
    const values: (string | null | undefined)[] = [];
    for (let left = this.uintBE(2); left > 0; left--) {
      const kind = this.byte();
      values.push(
        kind === NULL ? null : kind === UNCHANGED ? undefined : this.text(this.uintBE(4)),
      );
    }
    return values;
  }
}

/** Decodes the message at `start`, and keeps no reference to `bytes`. Returns null for a message that is not needed. */
export function decodeMessage(bytes: Buffer, start: number): LogMessage | null {
  const reader = new Reader(bytes, start);
  const tag = String.fromCharCode(reader.byte());
  switch (tag) {
    case 'I':
      return readChange(reader, 'INSERT');
    case 'U':
      return readChange(reader, 'UPDATE');
    case 'D':
      return readChange(reader, 'DELETE');
    case 'B':
      reader.skip(8);
      return {
        type: 'BEGIN',
        timeMicros: reader.int64() + EPOCH_MICROS,
        txId: BigInt(reader.uintBE(4)),
      };
    case 'C':
      reader.skip(9);
      return { type: 'COMMIT', endLsn: reader.int64() };
    case 'O':
      return { type: 'ORIGIN', originLsn: reader.int64(), name: reader.name() };
    case 'R':
      return { type: 'RELATION', relation: readRelation(reader) };
    case 'T': {
      const length = reader.uintBE(4);
      reader.skip(1);
      return { type: 'TRUNCATE', relationIds: Array.from({ length }, () => reader.uintBE(4)) };
    }
    case 'M': {
      reader.skip(9);
      return {
        type: 'MESSAGE',
        prefix: reader.name(),
        content: Buffer.from(reader.take(reader.uintBE(4))),
      };
    }
    case 'Y':
      return null;
    default:
      throw new ConnectError(`PostgreSQL sent a pgoutput message of the unknown type "${tag}"`);
  }
}

function readChange(reader: Reader, type: RowChange['type']): RowChange {
  const relationId = reader.uintBE(4);
  if (reader.byte() === NEW_TUPLE) return { type, relationId, before: null, after: reader.tuple() };
  const before = reader.tuple();
  if (type === 'DELETE') return { type, relationId, before, after: null };
  reader.skip(1);
  return { type, relationId, before, after: reader.tuple() };
}

function readRelation(reader: Reader): Relation {
  return {
    id: reader.uintBE(4),
    schema: reader.name() || 'pg_catalog',
    name: reader.name(),
    hasFullIdentity: reader.text(1) === 'f',
    columns: Array.from({ length: reader.uintBE(2) }, () => ({
      isIdentity: reader.byte() === 1,
      name: reader.name(),
      typeId: reader.uintBE(4),
      modifier: reader.uintBE(4) | 0,
    })),
  };
}

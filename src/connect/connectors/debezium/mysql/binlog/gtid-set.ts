/** Sets of global transaction IDs, in the notations of MySQL and of MariaDB. */
import { ConnectError } from '../../../../data/errors.ts';

export type Gtid = {
  /** MySQL: the origin's UUID, with `:tag` if the transaction has one. MariaDB: the replication domain. */
  readonly source: string;
  readonly number: bigint;
  readonly text: string;
};

export type GtidSet = {
  add(gtid: Gtid): void;
  contains(other: GtidSet): boolean;
  toString(): string;
};

type Interval = [first: bigint, last: bigint];

const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;
const MARIADB_GTID = /^(\d+)-\d+-(\d+)$/;

export function parseGtidSet(text: string, isMariadb: boolean): GtidSet {
  return isMariadb ? new MariadbGtidSet(text) : new MysqlGtidSet(text);
}

export function isMariadbNotation(text: string): boolean {
  return MARIADB_GTID.test(itemsOf(text)[0] ?? '');
}

function itemsOf(text: string): string[] {
  return text
    .toLowerCase()
    .split(/[\s,]+/)
    .filter((item) => item !== '');
}

function invalid(text: string): ConnectError {
  return new ConnectError(`"${text}" is not a valid GTID set`);
}

/** `uuid:1-5:7:tag:1,uuid:3` */
export class MysqlGtidSet implements GtidSet {
  /** Sorted intervals that do not touch, by source. */
  private readonly sources = new Map<string, Interval[]>();

  constructor(text: string) {
    for (const item of itemsOf(text)) {
      const [uuid, ...parts] = item.split(':');
      if (!UUID.test(uuid!)) throw invalid(text);
      let source = uuid!;
      for (const part of parts) {
        const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(part) ?? [];
        if (first !== undefined) this.insert(source, BigInt(first), BigInt(last!));
        else if (/^[a-z_]\w{0,31}$/.test(part)) source = `${uuid}:${part}`;
        else throw invalid(text);
      }
    }
  }

  add({ source, number }: Gtid): void {
    const latest = this.sources.get(source)?.at(-1);
    if (latest?.[1] === number - 1n) latest[1] = number;
    else this.insert(source, number, number);
  }

  contains(other: MysqlGtidSet): boolean {
    return [...other.sources].every(([source, intervals]) =>
      intervals.every(([first, last]) =>
        this.sources.get(source)?.some((it) => it[0] <= first && last <= it[1]),
      ),
    );
  }

  toString(): string {
    let text = '';
    let uuid = '';
    for (const source of [...this.sources.keys()].sort()) {
      text += uuid !== '' && source.startsWith(uuid) ? source.slice(uuid.length) : `,${source}`;
      uuid = source.slice(0, 36);
      for (const [first, last] of this.sources.get(source)!) text += `:${first}-${last}`;
    }
    return text.slice(1);
  }

  /** Returns the set as COM_BINLOG_DUMP_GTID takes it. Servers before 8.3 know only the format without tags. */
  encode(): Buffer {
    const int64 = (value: bigint): Buffer =>
      Buffer.from(value.toString(16).padStart(16, '0'), 'hex').reverse();
    const hasTags = [...this.sources.keys()].some((source) => source.includes(':'));
    const count = BigInt(this.sources.size);
    const parts = [int64(hasTags ? (1n << 56n) | (count << 8n) | 1n : count)];
    for (const [source, intervals] of this.sources) {
      const [uuid, tag = ''] = source.split(':');
      parts.push(Buffer.from(uuid!.replaceAll('-', ''), 'hex'));
      if (hasTags) parts.push(Buffer.of(tag.length << 1), Buffer.from(tag));
      parts.push(int64(BigInt(intervals.length)));
      for (const [first, last] of intervals) parts.push(int64(first), int64(last + 1n));
    }
    return Buffer.concat(parts);
  }

  private insert(source: string, first: bigint, last: bigint): void {
    const all = [...(this.sources.get(source) ?? []), [first, last] as Interval];
    const merged: Interval[] = [];
    for (const interval of all.sort((a, b) => Number(a[0] - b[0]))) {
      const previous = merged.at(-1);
      if (previous === undefined || interval[0] > previous[1] + 1n) merged.push(interval);
      else if (interval[1] > previous[1]) previous[1] = interval[1];
    }
    this.sources.set(source, merged);
  }
}

/** `0-1-100,1-2-7`: the latest transaction of each domain, which implies the domain's earlier ones. */
class MariadbGtidSet implements GtidSet {
  private readonly latest = new Map<string, Gtid>();

  constructor(text: string) {
    for (const item of itemsOf(text)) {
      const [, source, digits] = MARIADB_GTID.exec(item) ?? [];
      if (source === undefined) throw invalid(text);
      const number = BigInt(digits!);
      if (number >= (this.latest.get(source)?.number ?? 0n))
        this.add({ source, number, text: item });
    }
  }

  add(gtid: Gtid): void {
    this.latest.set(gtid.source, gtid);
  }

  contains(other: MariadbGtidSet): boolean {
    return [...other.latest.values()].every(
      ({ source, number }) => number <= (this.latest.get(source)?.number ?? -1n),
    );
  }

  toString(): string {
    return [...this.latest.values()].map((gtid) => gtid.text).join(',');
  }
}

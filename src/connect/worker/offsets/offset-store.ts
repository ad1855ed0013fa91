/** What the offsets topic and the standalone offsets file have in common: the latest source offsets, in memory. */
import { compactJson } from '../../../base/json/json-members.ts';
import {
  flatToJson,
  InvalidOffsetsError,
  offsetKeyText,
  parseFlat,
  parseOffsetKey,
  partitionId,
} from '../../data/positions.ts';
import type { Flat, Position } from '../../data/record.ts';

/** A record of the offsets topic. A null `value` is a tombstone. */
export type OffsetEntry = { readonly key: string; readonly value: string | null };

export type OffsetStore = {
  readonly table: OffsetTable;
  /** Resolves when `table` contains everything that was written before the call. */
  refresh(): Promise<void>;
  write(entries: readonly OffsetEntry[]): Promise<void>;
  close(): Promise<void>;
};

/** `keys` are the spellings under which the partition has been stored, the latest last. They differ in member order. */
type Row = Position & { readonly keys: readonly string[] };

export class OffsetTable {
  private readonly rowsByConnector: Map<string, Map<string, Row>> = new Map();

  /** Applies a stored record. Throws if it is malformed. */
  apply({ key, value }: OffsetEntry): void {
    const { connector, partition } = parseOffsetKey(key);
    if (key !== compactJson(key)) {
      throw new InvalidOffsetsError(
        'its key has whitespace, so a Java worker would not find this offset either',
      );
    }
    const offset = value === null ? null : parseFlat(value);
    const rows = this.rowsByConnector.get(connector) ?? new Map<string, Row>();
    this.rowsByConnector.set(connector, rows);
    const id = partitionId(partition);
    const otherKeys = rows.get(id)?.keys.filter((other) => other !== key) ?? [];
    rows.set(id, { partition, offset, keys: [...otherKeys, key] });
  }

  clear(): void {
    this.rowsByConnector.clear();
  }

  offset(connector: string, partition: Flat): Flat | null {
    return this.row(connector, partition)?.offset ?? null;
  }

  /** Returns the connector's stored offsets. */
  positions(connector: string): Position[] {
    const rows = [...(this.rowsByConnector.get(connector)?.values() ?? [])];
    return rows
      .filter(({ offset }) => offset !== null)
      .map(({ partition, offset }) => ({ partition, offset }));
  }

  /** Returns the records that store the positions. They reuse known keys, so that compaction removes older offsets. */
  entriesFor(connector: string, positions: readonly Position[]): OffsetEntry[] {
    return positions.flatMap(({ partition, offset }): OffsetEntry[] => {
      const keys = this.row(connector, partition)?.keys ?? [
        offsetKeyText({ connector, partition }),
      ];
      if (offset === null) return keys.map((key) => ({ key, value: null }));
      return [{ key: keys.at(-1)!, value: flatToJson(offset) }];
    });
  }

  /** Returns the records that store the whole table. */
  allEntries(): OffsetEntry[] {
    return [...this.rowsByConnector.keys()].flatMap((name) =>
      this.entriesFor(name, this.positions(name)),
    );
  }

  private row(connector: string, partition: Flat): Row | undefined {
    return this.rowsByConnector.get(connector)?.get(partitionId(partition));
  }
}

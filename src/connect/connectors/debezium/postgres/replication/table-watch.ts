/**
 * Notices when a captured table is dropped, renamed, replaced or not published. The stream has no DDL, so this compares the
 * catalog with its earlier state: in memory while the task runs, and through a checksum in the offset after a restart.
 */
import { crc32 } from 'node:zlib';
import { nowMs } from '../../../../../platform/real-time.ts';
import { ConnectError } from '../../../../data/errors.ts';
import type { Flat } from '../../../../data/record.ts';
import { listNames } from '../../common/change-events.ts';
import type { PostgresEvents } from '../events/change-events.ts';
import type { Catalog } from './catalog.ts';

/** The captured tables' OIDs by their names. */
type Tables = ReadonlyMap<string, number>;

const REMEDY = 'An incremental snapshot captures the present rows.';
const FILTERS = [
  ...['schema.include.list', 'schema.exclude.list', 'table.include.list', 'table.exclude.list'],
  'signal.data.collection',
];

export class TableWatch {
  /** The entry of an offset: checksums of the filters and of the captured tables, and the highest OID of any table. */
  entries: Flat = {};
  private readonly catalog: Catalog;
  private readonly events: PostgresEvents;
  private readonly filters: string;
  private tables: Tables = new Map();
  private unpublished: ReadonlySet<string> = new Set();
  private idMax = 0;
  private checkedMs = 0;

  constructor(catalog: Catalog, events: PostgresEvents) {
    this.catalog = catalog;
    this.events = events;
    this.filters = String(crc32(JSON.stringify(FILTERS.map((it) => events.config.originals[it]))));
  }

  /** Warns of what has happened since the offset was stored. It must run before the connector updates the publication. */
  async compareWith(offset: Flat): Promise<void> {
    await this.read();
    this.warnOfUnpublished([...this.unpublished]);
    const [filters, idMax, checksum] = String(offset['tables']).split('-');
    if (filters !== this.filters || checksum === this.checksum(Number(idMax))) return;
    const created = [...this.tables].filter(([, id]) => id > Number(idMax)).map(([name]) => name);
    this.events.warnOnce(
      'since the stored offset, a captured table was dropped, renamed or replaced, and its topic may differ from it' +
        `${created.length === 0 ? '' : ` (new tables: ${listNames(created)})`}. ${REMEDY}`,
    );
  }

  /** Takes the present state as the one to compare with. */
  async start(): Promise<void> {
    await this.read();
    this.warnOfUnpublished([...this.unpublished]);
  }

  /** Compares the catalog with the last call, at most once in `status.update.interval.ms`. */
  async check(): Promise<void> {
    const { config, environment } = this.events;
    if (nowMs() - this.checkedMs < config['status.update.interval.ms']) return;
    const { tables, unpublished, idMax } = this;
    await this.read();
    for (const [name, id] of tables) {
      const current = this.tables.get(name);
      if (current === id) continue;
      if (this.unpublished.has(name) && !unpublished.has(name))
        throw new ConnectError(
          `The table ${name} was replaced by one that the publication ${config['publication.name']} lacks, so its changes ` +
            `are lost. Add it, unless publication.autocreate.mode is filtered, and restart the task. ${REMEDY}`,
        );
      environment.warn(
        current === undefined
          ? `the table ${name} was dropped or renamed. Its topic has no delete events for its rows.`
          : `the table ${name} was replaced by another, and its topic may differ from it. ${REMEDY}`,
      );
    }
    for (const [name, id] of this.tables)
      if (id <= idMax && !tables.has(name))
        environment.warn(
          `an existing table was renamed to ${name}, without change events for its rows. ${REMEDY}`,
        );
    this.warnOfUnpublished([...this.unpublished].filter((name) => !unpublished.has(name)));
  }

  private warnOfUnpublished(names: readonly string[]): void {
    if (names.length === 0) return;
    this.events.warnOnce(
      `the publication ${this.events.config['publication.name']} has not had ${listNames(names)}, whose changes are ` +
        `captured only while it does. ${REMEDY}`,
    );
  }

  private async read(): Promise<void> {
    const { catalog, events } = this;
    const all = await catalog.tables();
    const unpublishedIds = await catalog.unpublishedIds(events.config['publication.name']);
    const captured = all.filter((table) => events.captures(table));
    this.tables = new Map(captured.map(({ schema, name, id }) => [`${schema}.${name}`, id]));
    this.unpublished = new Set(
      [...this.tables].filter(([, id]) => unpublishedIds.has(id)).map(([name]) => name),
    );
    this.idMax = all.reduce((max, { id }) => Math.max(max, id), 0);
    this.entries = { tables: `${this.filters}-${this.idMax}-${this.checksum(this.idMax)}` };
    this.checkedMs = nowMs();
  }

  /** A table with a higher OID than `idMax` was created later, and does not count. */
  private checksum(idMax: number): string {
    return String(crc32(JSON.stringify([...this.tables].filter(([, id]) => id <= idMax))));
  }
}

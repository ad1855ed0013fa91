/** The parts of change events that are specific to PostgreSQL: the columns' schemas and the `source` block. */
import { Struct } from '../../../../data/data.ts';
import { nameFilter } from '../../../sql/name-patterns.ts';
import { ChangeEvents, type Environment, type SnapshotMarker } from '../../common/change-events.ts';
import { type ColumnMapping, TableMapping, type TableName } from '../../common/table-mapping.ts';
import { DEBEZIUM_VERSION } from '../../version.ts';
import type { SnapshotPoint } from '../offsets.ts';
import type { PostgresConfig } from '../postgres-config.ts';
import { defaultOf } from './column-defaults.ts';
import { mapType } from './column-types.ts';
import { SOURCE } from './event-schemas.ts';
import type { TableDefinition } from './table-definition.ts';

/** Where in the log, or in which snapshot, an event occurred. */
export type EventSourceInfo = SnapshotPoint & {
  /** The end of the previous transaction. Unlike an offset's `lsn_commit`, heartbeats do not advance it. */
  readonly previousLsn?: bigint | null;
  readonly origin?: { readonly name: string; readonly originLsn: bigint } | null;
};

export class PostgresEvents extends ChangeEvents<PostgresConfig> {
  constructor(config: PostgresConfig, environment: Environment) {
    const capturesSchema = nameFilter(config['schema.include.list'], config['schema.exclude.list']);
    super('postgresql', config, environment, capturesSchema);
  }

  mapTable(definition: TableDefinition): TableMapping<string> {
    const { config } = this;
    const warn = (message: string): void => this.warnOnce(message);
    const mapColumn = (index: number, id: string): ColumnMapping<string> | null => {
      const column = definition.columns[index]!;
      const { type, isRequired } = column;
      const mapping = mapType(type, config, id);
      if (mapping === null) {
        warn(
          `omitting the column ${id}, whose type is unknown; include.unknown.datatypes=true includes it`,
        );
        return null;
      }
      const hasLength = type.kind === 'scalar' && /char$/.test(type.name) && type.modifier > 4;
      const lengthMax = hasLength ? type.modifier - 4 : undefined;
      return { ...mapping, isRequired, fallback: defaultOf(column, mapping), lengthMax };
    };
    return new TableMapping(definition, { config, sourceSchema: SOURCE, warn, mapColumn });
  }

  /** The rows of an incremental snapshot have no place in the log. */
  incrementalSource(table: TableName): Struct {
    const timeMicros = BigInt(this.environment.wallMs()) * 1000n;
    return this.source(table, { lsn: null, txId: null, timeMicros }, 'incremental');
  }

  source(
    { schema, name }: TableName,
    at: Omit<EventSourceInfo, 'lsn'> & { readonly lsn: bigint | null },
    marker: SnapshotMarker | null = null,
  ): Struct {
    const { 'topic.prefix': prefix, 'database.dbname': database } = this.config;
    const { timeMicros, previousLsn, lsn, origin } = at;
    const sequence = `[${previousLsn == null ? 'null' : `"${previousLsn}"`},${lsn === null ? 'null' : `"${lsn}"`}]`;
    // biome-ignore format: the values of related fields share a line
    return new Struct(SOURCE, [
      DEBEZIUM_VERSION, 'postgresql', prefix, timeMicros / 1000n, marker, database, sequence,
      timeMicros, timeMicros * 1000n, schema, name,
      at.txId, lsn, null, origin?.name ?? null, origin?.originLsn ?? null,
    ]);
  }
}

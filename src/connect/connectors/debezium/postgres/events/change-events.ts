/** Builds the records of Debezium's PostgreSQL source. It does no I/O, and gets the time from its environment. */
import { type Data, Struct, type StructSchema, type Value } from '../../../../data/data.ts';
import type { Flat, Header, Position, SourceRecord } from '../../../../data/record.ts';
import { primitiveSchema } from '../../../../data/schemas.ts';
import { type NameFilter, nameFilter } from '../../../sql/name-patterns.ts';
import { DEBEZIUM_VERSION } from '../../version.ts';
import { type SnapshotPoint, snapshotOffset } from '../offsets.ts';
import type { PostgresConfig } from '../postgres-config.ts';
import type { Tuple } from '../replication/pgoutput.ts';
import { SOURCE } from './event-schemas.ts';
import type { TableDefinition } from './table-definition.ts';
import { TableMapping } from './table-mapping.ts';

export type SnapshotMarker =
  | 'first'
  | 'first_in_data_collection'
  | 'true'
  | 'last_in_data_collection'
  | 'last';

export type Environment = {
  readonly taskId: number;
  readonly runId: string;
  wallMs(): number;
  warn(message: string): void;
};

/** Where in the log, or in which snapshot, an event occurred. */
export type EventSourceInfo = SnapshotPoint & {
  /** The end of the previous transaction. Unlike an offset's `lsn_commit`, heartbeats do not advance it. */
  readonly previousLsn?: bigint | null;
  readonly origin?: { readonly name: string; readonly originLsn: bigint } | null;
};

export type Envelope = {
  readonly op: 'r' | 'c' | 'u' | 'd' | 't';
  readonly before: Tuple | null;
  readonly after: Tuple | null;
  readonly source: Struct;
  readonly transaction: Struct | null;
};

const STRING = primitiveSchema('string');

export function structData(schema: StructSchema, values: readonly Value[]): Data {
  return { schema, value: new Struct(schema, values) };
}

export class ChangeEvents {
  readonly partition: Flat;
  /** The headers of every change event. */
  readonly headers: readonly Header[];
  readonly environment: Environment;
  private readonly config: PostgresConfig;
  private readonly capturesSchema: NameFilter;
  private readonly capturesTable: NameFilter;
  /** Nearly all rows of a snapshot share their source block and position. */
  private lastRead: {
    table: TableMapping;
    marker: SnapshotMarker;
    source: Struct;
    position: Position;
  } | null = null;
  private now = { ms: 0, fields: [0n, 0n, 0n] };

  constructor(config: PostgresConfig, environment: Environment) {
    this.config = config;
    this.environment = environment;
    this.partition = { server: config['topic.prefix'] };
    this.capturesSchema = nameFilter(config['schema.include.list'], config['schema.exclude.list']);
    this.capturesTable = nameFilter(config['table.include.list'], config['table.exclude.list']);
    const context = {
      connectorLogicalName: config['topic.prefix'],
      taskId: String(environment.taskId),
      connectorName: 'postgresql',
      runId: environment.runId,
    };
    this.headers = Object.entries(config['extended.headers.enabled'] ? context : {}).map(
      ([name, value]) => {
        return [`__debezium.context.${name}`, { schema: STRING, value }];
      },
    );
  }

  captures({ schema, name }: Pick<TableDefinition, 'schema' | 'name'>): boolean {
    return this.capturesSchema(schema) && this.capturesTable(`${schema}.${name}`);
  }

  mapTable(definition: TableDefinition): TableMapping {
    return new TableMapping(definition, this.config, this.environment.warn);
  }

  /** Returns the record of a row that a snapshot has read. */
  read(
    table: TableMapping,
    row: Tuple,
    point: SnapshotPoint,
    marker: SnapshotMarker,
  ): SourceRecord {
    if (this.lastRead?.table !== table || this.lastRead.marker !== marker) {
      const position = {
        partition: this.partition,
        offset: snapshotOffset(point, marker === 'last'),
      };
      this.lastRead = {
        table,
        marker,
        position,
        source: this.source(table.definition, point, marker),
      };
    }
    const { source, position } = this.lastRead;
    const value = this.envelope(table, {
      op: 'r',
      before: null,
      after: row,
      source,
      transaction: null,
    });
    return sourceRecord(table.topic, table.key(row), value, this.headers, position);
  }

  source(
    { schema, name }: Pick<TableDefinition, 'schema' | 'name'>,
    at: EventSourceInfo,
    marker: SnapshotMarker | null = null,
  ): Struct {
    const { 'topic.prefix': prefix, 'database.dbname': database } = this.config;
    const { timeMicros, previousLsn, lsn, origin } = at;
    const sequence = `[${previousLsn == null ? 'null' : `"${previousLsn}"`},"${lsn}"]`;
    // biome-ignore format: the values of related fields share a line
    return new Struct(SOURCE, [
      DEBEZIUM_VERSION, 'postgresql', prefix, timeMicros / 1000n, marker, database, sequence,
      timeMicros, timeMicros * 1000n, schema, name,
      at.txId, lsn, null, origin?.name ?? null, origin?.originLsn ?? null,
    ]);
  }

  envelope(table: TableMapping, { op, before, after, source, transaction }: Envelope): Data {
    const ms = this.environment.wallMs();
    if (ms !== this.now.ms)
      this.now = { ms, fields: [1n, 1000n, 1_000_000n].map((factor) => BigInt(ms) * factor) };
    const { fields } = this.now;
    const [old, current] = [before && table.value(before), after && table.value(after)];
    return structData(table.envelopeSchema, [
      old,
      current,
      source,
      transaction,
      op,
      fields[0]!,
      fields[1]!,
      fields[2]!,
    ]);
  }
}

export function sourceRecord(
  topic: string,
  key: Data,
  value: Data,
  headers: readonly Header[],
  position: Position,
): SourceRecord {
  return { topic, partition: null, timestamp: null, key, value, headers, position };
}

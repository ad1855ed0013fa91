/** Builds the records that all of Debezium's sources have. It does no I/O, and gets the time from its environment. */
import { type Data, Struct, type StructSchema, type Value } from '../../../data/data.ts';
import type { Flat, Header, Position, SourceRecord } from '../../../data/record.ts';
import { type NameFilter, nameFilter } from '../../sql/name-patterns.ts';
import { HEARTBEAT_KEY, HEARTBEAT_VALUE, STRING } from './event-schemas.ts';
import type { CommonConfig } from './settings.ts';
import type { Row, TableMapping, TableName } from './table-mapping.ts';

export type SnapshotMarker =
  | 'first'
  | 'first_in_data_collection'
  | 'true'
  | 'last_in_data_collection'
  | 'last'
  | 'incremental';

export type Environment = {
  readonly taskId: number;
  readonly runId: string;
  wallMs(): number;
  warn(message: string): void;
};

export type Envelope<Cell> = {
  readonly op: 'r' | 'c' | 'u' | 'd' | 't';
  readonly before: Row<Cell> | null;
  readonly after: Row<Cell> | null;
  readonly source: Struct;
  readonly transaction: Struct | null;
};

export function structData(schema: StructSchema, values: readonly Value[]): Data {
  return { schema, value: new Struct(schema, values) };
}

const LISTED_NAMES_MAX = 20;

/** Joins names for a message, and counts those that would make it too long. */
export function listNames(names: readonly string[]): string {
  const rest = names.length - LISTED_NAMES_MAX;
  return names.slice(0, LISTED_NAMES_MAX).join(', ') + (rest > 0 ? ` and ${rest} more` : '');
}

export const NO_HEADERS: readonly Header[] = [];

export class ChangeEvents<Config extends CommonConfig = CommonConfig> {
  readonly partition: Flat;
  /** The headers of every change event. */
  readonly headers: readonly Header[];
  readonly config: Config;
  readonly environment: Environment;
  readonly capturesSchema: NameFilter;
  readonly signalTable: TableName | null;
  private readonly capturesTable: NameFilter;
  private readonly warned = new Set<string>();
  private now = { ms: 0, fields: [0n, 0n, 0n] };

  constructor(
    connectorName: string,
    config: Config,
    environment: Environment,
    capturesSchema: NameFilter,
  ) {
    this.config = config;
    this.environment = environment;
    this.partition = { server: config['topic.prefix'] };
    this.capturesSchema = capturesSchema;
    this.capturesTable = nameFilter(config['table.include.list'], config['table.exclude.list']);
    const [, schema, name] =
      /^(.+?)\.(.+)$/.exec(config['signal.data.collection']?.replace(/["`]/g, '') ?? '') ?? [];
    this.signalTable = name === undefined ? null : { schema: schema!, name };
    const context = {
      connectorLogicalName: config['topic.prefix'],
      taskId: String(environment.taskId),
      connectorName,
      runId: environment.runId,
    };
    this.headers = Object.entries(config['extended.headers.enabled'] ? context : {}).map(
      ([name, value]) => [`__debezium.context.${name}`, { schema: STRING, value }],
    );
  }

  /** The signal table is captured whatever the filters say, as in Debezium. */
  captures(table: TableName): boolean {
    const { schema, name } = table;
    return (
      (this.capturesSchema(schema) && this.capturesTable(`${schema}.${name}`)) ||
      this.isSignalTable(table)
    );
  }

  isSignalTable({ schema, name }: TableName): boolean {
    const { signalTable } = this;
    return (
      signalTable !== null &&
      signalTable.name.toLowerCase() === name.toLowerCase() &&
      signalTable.schema.toLowerCase() === schema.toLowerCase()
    );
  }

  /** Logs a warning, unless the task has already logged it, also before a reconnect. */
  warnOnce(message: string): void {
    if (!this.warned.has(message)) this.environment.warn(message);
    this.warned.add(message);
  }

  topicOf(suffix: string): string {
    return [this.config['topic.prefix'], suffix].join(this.config['topic.delimiter']);
  }

  /** Returns the record of a row that a snapshot has read. */
  read<Cell>(
    table: TableMapping<Cell>,
    row: Row<Cell>,
    source: Struct,
    position: Position,
  ): SourceRecord {
    const value = this.envelope(table, {
      op: 'r',
      before: null,
      after: row,
      source,
      transaction: null,
    });
    return sourceRecord(table.topic, table.key(row), value, this.headers, position);
  }

  heartbeat(position: Position): SourceRecord {
    const { config } = this;
    const prefix = config['topic.prefix'];
    const topic = [
      config['topic.heartbeat.prefix'] ?? config['heartbeat.topics.prefix'],
      prefix,
    ].join(config['topic.delimiter']);
    const value = structData(HEARTBEAT_VALUE, [BigInt(this.environment.wallMs())]);
    const key = structData(HEARTBEAT_KEY, [prefix]);
    return sourceRecord(topic, key, value, NO_HEADERS, position, 0);
  }

  envelope<Cell>(
    table: TableMapping<Cell>,
    { op, before, after, source, transaction }: Envelope<Cell>,
  ): Data {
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
  partition: number | null = null,
): SourceRecord {
  return { topic, partition, timestamp: null, key, value, headers, position };
}

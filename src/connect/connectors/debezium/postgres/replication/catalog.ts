/** Reads from PostgreSQL's catalog what the replication stream does not say: types, defaults, NOT NULL and keys. */
import type { PostgresConnection } from '../../../sql/postgres-connection.ts';
import type { ColumnDefinition, PgType, TableDefinition } from '../events/table-definition.ts';
import type { Relation } from './pgoutput.ts';

export type ListedTable = Pick<Relation, 'id' | 'schema' | 'name'> & {
  readonly isPartitioned: boolean;
};

const TABLES = `
  SELECT c.oid, nspname, relname, relkind FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE relkind IN ('r', 'p') AND nspname !~ '^pg_' AND nspname <> 'information_schema' AND relname <> 'spatial_ref_sys'
  ORDER BY nspname COLLATE "C", relname COLLATE "C"`;

/** PostgreSQL 15 introduced the publication of whole schemas. */
const PUBLISHED_SCHEMAS = `UNION SELECT c.oid FROM pg_publication_namespace JOIN pg_publication p ON p.oid = pnpubid
  JOIN pg_class c ON relnamespace = pnnspid WHERE pubname = $1 AND relpersistence = 'p'`;

/**
 * A partitioned table and its partitions are published under only one of their names, so either counts for both.
 * There are no rows unless the publication exists. The view pg_publication_tables does not fit, because it locks each table.
 */
const unpublishedQuery = (hasSchemas: boolean): string => `
  WITH RECURSIVE listed AS (
    SELECT c.oid FROM pg_class c, pg_publication p WHERE pubname = $1 AND relpersistence = 'p' AND puballtables
    UNION SELECT prrelid FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid WHERE pubname = $1
    ${hasSchemas ? PUBLISHED_SCHEMAS : ''}
  ), above AS (
    SELECT oid FROM listed
    UNION SELECT c.oid FROM above a JOIN pg_inherits ON inhrelid = a.oid JOIN pg_class c ON c.oid = inhparent AND relkind = 'p'
  ), below AS (
    SELECT oid FROM listed
    UNION SELECT c.oid FROM below b JOIN pg_inherits ON inhparent = b.oid JOIN pg_class c ON c.oid = inhrelid AND relispartition
  )
  SELECT c.oid FROM pg_class c, pg_publication
  WHERE pubname = $1 AND (relkind = 'r' OR relkind = 'p' AND relhassubclass)
  EXCEPT SELECT oid FROM above EXCEPT SELECT oid FROM below`;

/**
 * In a transaction, the catalog's rows are those of its snapshot, but these functions see the present. A query of a table
 * also reads its partitions. After TRUNCATE or a rewrite, a table has another file, and looks empty to older snapshots.
 */
const READABILITY = `
  WITH RECURSIVE tree AS (SELECT $1::oid AS id UNION SELECT inhrelid FROM tree JOIN pg_inherits ON inhparent = id)
  SELECT to_regclass($2) IS DISTINCT FROM $1::oid::regclass
    OR EXISTS (SELECT FROM pg_class JOIN tree ON oid = id
      WHERE relfilenode <> 0 AND pg_relation_filenode(oid) IS DISTINCT FROM relfilenode)
    OR EXISTS (SELECT FROM pg_attribute WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped
      AND (pg_identify_object_as_address('pg_class'::regclass, attrelid, attnum)).object_names[3] IS DISTINCT FROM attname::text),
    row_security_active($1::oid)`;

/** A snapshot has the generated columns. The stream has them only if its relation messages do. */
const COLUMNS = `
  SELECT attname, atttypid, atttypmod, attnotnull, pg_get_expr(adbin, adrelid),
    (SELECT array_position(indkey[:indnkeyatts - 1], attnum) FROM pg_index
     WHERE indrelid = attrelid AND (indisprimary OR indisreplident) ORDER BY indisprimary DESC LIMIT 1)
  FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
  WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped ORDER BY attnum`;

/** Debezium treats an array of a domain as an unknown type, so its element is not reported. */
const TYPE = `
  SELECT typname, typtype, typbasetype, typtypmod,
    (SELECT oid FROM pg_type WHERE oid = t.typelem AND t.typcategory = 'A' AND typtype <> 'd'),
    (SELECT json_agg(enumlabel ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid = t.oid)
  FROM pg_type t WHERE oid = $1`;

/** Built-in types have IDs below this one, and never change. */
const FIRST_USER_TYPE_ID = 16_384;

export class Catalog {
  private readonly connection: PostgresConnection;
  private readonly builtInTypes = new Map<string, PgType>();

  constructor(connection: PostgresConnection) {
    this.connection = connection;
  }

  async tables(): Promise<ListedTable[]> {
    return (await this.connection.rows(TABLES)).map(([id, schema, name, kind]) => ({
      id: Number(id),
      schema: schema!,
      name: name!,
      isPartitioned: kind === 'p',
    }));
  }

  /** Returns the OIDs of the tables whose changes a publication does not send. */
  async unpublishedIds(publication: string): Promise<Set<number>> {
    const [schemas] = await this.connection.rows(
      "SELECT to_regclass('pg_catalog.pg_publication_namespace')",
    );
    const rows = await this.connection.rows(unpublishedQuery(schemas![0] !== null), [publication]);
    return new Set(rows.map(([id]) => Number(id)));
  }

  /** Returns what would keep a query from seeing all rows as of the transaction's snapshot. The table must be locked. */
  async checkReadable(
    id: number,
    quotedName: string,
  ): Promise<{ readonly isAltered: boolean; readonly hidesRows: boolean }> {
    const [row] = await this.connection.rows(READABILITY, [id, quotedName]);
    return { isAltered: row![0] === 't', hidesRows: row![1] === 't' };
  }

  /**
   * Describes a table as it is now, or with the columns of a relation message. That message describes the table at the
   * time of a change, so the catalog may since have lost the table or some of its columns.
   */
  async describe(table: ListedTable | Relation): Promise<TableDefinition> {
    const rows = await this.connection.rows(COLUMNS, [table.id]);
    const current = rows.map(([name, typeId, modifier, isRequired, defaultSql, keyPosition]) => ({
      name: name!,
      typeId: Number(typeId),
      modifier: Number(modifier),
      isRequired: isRequired === 't',
      defaultSql: defaultSql ?? null,
      keyPosition: keyPosition === null ? null : Number(keyPosition),
    }));
    const columns: ColumnDefinition[] = [];
    for (const { name, typeId, modifier } of 'columns' in table ? table.columns : current) {
      const known = current.find((column) => column.name === name);
      const type = await this.typeOf(typeId, modifier);
      columns.push({
        name,
        type,
        isRequired: known?.isRequired ?? false,
        defaultSql: known?.defaultSql ?? null,
      });
    }
    let keyNames = current
      .filter(({ keyPosition }) => keyPosition !== null)
      .sort((a, b) => a.keyPosition! - b.keyPosition!)
      .map(({ name }) => name);
    const isOutdated =
      rows.length === 0 || keyNames.some((name) => !columns.some((it) => it.name === name));
    if (isOutdated && 'columns' in table) {
      keyNames = table.hasFullIdentity
        ? []
        : table.columns.filter((it) => it.isIdentity).map((it) => it.name);
    }
    return { schema: table.schema, name: table.name, columns, keyNames };
  }

  private async typeOf(id: number, modifier: number): Promise<PgType> {
    const key = `${id} ${modifier}`;
    const type = this.builtInTypes.get(key) ?? (await this.readType(id, modifier));
    if (id < FIRST_USER_TYPE_ID) this.builtInTypes.set(key, type);
    return type;
  }

  private async readType(id: number, modifier: number): Promise<PgType> {
    const [row] = await this.connection.rows(TYPE, [id]);
    // A type that was dropped after the change can only be passed on as text.
    if (row === undefined) return { kind: 'scalar', name: 'text', modifier: -1 };
    const [name, kind, baseId, baseModifier, elementId, labels] = row;
    if (kind === 'd') return this.typeOf(Number(baseId), Number(baseModifier));
    if (kind === 'e') return { kind: 'enum', labels: JSON.parse(labels ?? '[]') };
    if (elementId !== null)
      return { kind: 'array', element: await this.typeOf(Number(elementId), modifier) };
    return { kind: 'scalar', name: name!, modifier };
  }
}

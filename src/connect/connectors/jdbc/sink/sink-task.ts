/** Writes the records of each `put` in one transaction. Nothing is buffered, so whatever `put` accepted may be committed. */
import { DataError } from '../../../data/errors.ts';
import type { SinkContext, SinkTask } from '../../../data/plugin.ts';
import type { SinkRecord } from '../../../data/record.ts';
import { Connection } from '../databases/connection.ts';
import type { Database } from '../databases/database.ts';
import type { DatabaseAddress } from '../jdbc-url.ts';
import { type Change, ChangeMapper, type TableShape } from './changes.ts';
import type { SinkOptions } from './sink-options.ts';
import { type Batch, batchChanges, batchStatement } from './statements.ts';
import { TableManager } from './table-manager.ts';

type Rejection = readonly [SinkRecord, DataError];

export async function openSinkTask(
  address: DatabaseAddress,
  options: SinkOptions,
  context: SinkContext,
): Promise<SinkTask> {
  const connection = new Connection(address, 'sink', context);
  await connection.tryOpen();
  return new JdbcSinkTask(connection, options, context);
}

class JdbcSinkTask implements SinkTask {
  private readonly connection: Connection;
  private readonly options: SinkOptions;
  private readonly context: SinkContext;
  private readonly mapper: ChangeMapper;
  private readonly tables: TableManager;

  constructor(connection: Connection, options: SinkOptions, context: SinkContext) {
    this.connection = connection;
    this.options = options;
    this.context = context;
    this.mapper = new ChangeMapper(options, connection.dialect);
    this.tables = new TableManager(options, connection.dialect);
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    if (records.length === 0) return;
    try {
      await this.connection.use((database) => this.write(database, records, false));
    } catch (error) {
      this.tables.reset();
      if (!(error instanceof DataError)) throw error;
      // The transaction was rolled back. The second attempt finds the records at fault.
      await this.connection.use((database) => this.write(database, records, true));
    }
  }

  async close(): Promise<void> {
    this.connection.close();
  }

  /** With `isolates`, a `DataError` rejects only the records that cause it. Without, it fails the whole write. */
  private async write(
    database: Database,
    records: readonly SinkRecord[],
    isolates: boolean,
  ): Promise<void> {
    const rejections: Rejection[] = [];
    const reject = (record: SinkRecord, error: unknown): void => {
      if (!isolates || !(error instanceof DataError)) throw error;
      rejections.push([record, error]);
    };
    // DDL comes first, because MySQL would commit the transaction before it.
    const changes: Change[] = [];
    const namesByShape = new Map<TableShape, readonly string[]>();
    for (const record of records) {
      try {
        const change = this.mapper.map(record);
        if (change === null) continue;
        const { shape, kind } = change;
        const names =
          namesByShape.get(shape) ?? (await this.tables.prepare(database, shape, kind === 'write'));
        if (names === null) continue;
        namesByShape.set(shape, names);
        changes.push(change);
      } catch (error) {
        reject(record, error);
      }
    }

    const run = (sql: string): Promise<void> => database.execute({ sql, values: [] });
    const apply = async (batch: Batch): Promise<void> => {
      const names = namesByShape.get(batch[0].shape)!;
      const statement = batchStatement(
        batch,
        names,
        this.connection.dialect,
        this.options.insertMode,
      );
      if (statement !== null) await database.execute(statement);
    };
    // Halving a failed batch finds a few bad records among many with few statements.
    const applyIsolated = async (batch: Batch): Promise<void> => {
      await run('SAVEPOINT batch');
      const failure = await apply(batch).catch((error: Error) => error);
      if (failure !== undefined && !(failure instanceof DataError)) throw failure;
      if (failure !== undefined) await run('ROLLBACK TO SAVEPOINT batch');
      await run('RELEASE SAVEPOINT batch');
      if (failure === undefined) return;
      if (batch.length === 1) return reject(batch[0].record, failure);
      const middle = batch.length >> 1;
      for (const half of [batch.slice(0, middle), batch.slice(middle)])
        await applyIsolated(half as unknown as Batch);
    };

    await run('BEGIN');
    for (const batch of batchChanges(changes, this.options))
      await (isolates ? applyIsolated : apply)(batch);
    // If errors are not tolerated, `reject` throws, and no record behind the bad one has been written.
    for (const [record, error] of rejections) await this.context.reject(record, error);
    await run('COMMIT');
  }
}

/** Writes the records of each `put` in one transaction. Nothing is buffered, so whatever `put` accepted may be committed. */
import { DataError, RetriableError } from '../../../data/errors.ts';
import type { SinkContext, SinkTask } from '../../../data/plugin.ts';
import type { SinkRecord, TopicPartition } from '../../../data/record.ts';
import { ConflictError, RetryLimit, TableError } from '../../sql/failures.ts';
import { Connection, redacted } from '../databases/connection.ts';
import type { Database } from '../databases/database.ts';
import { tableText } from '../dialect.ts';
import type { DatabaseAddress } from '../url/jdbc-url.ts';
import { type Change, ChangeMapper, type TableShape } from './changes.ts';
import type { SinkOptions } from './sink-options.ts';
import { batchChanges, batchStatement, groupByTable, updateStatement } from './statements.ts';
import { blameTable, TableManager } from './table-manager.ts';
import { TableNames } from './table-names.ts';
import { Transaction, type Writer } from './transaction.ts';

type Rejection = readonly [SinkRecord, DataError];

/** The reason for each record that is neither written nor refused. */
type Omissions = Map<SinkRecord, string>;

/** The changes whose tables are ready, and the records that cannot be written. */
type Prepared = {
  readonly changes: readonly Change[];
  readonly rejections: readonly Rejection[];
  /** The writer adds to them, so they are final only when the transaction has committed. */
  readonly omissions: Omissions;
  readonly writer: Writer;
};

export async function openSinkTask(
  address: DatabaseAddress,
  options: SinkOptions,
  context: SinkContext,
): Promise<SinkTask> {
  const connection = new Connection(address, 'sink', options.connectRetries, context);
  await connection.tryOpen();
  return new JdbcSinkTask(connection, options, context);
}

class JdbcSinkTask implements SinkTask {
  private readonly connection: Connection;
  private readonly options: SinkOptions;
  private readonly context: SinkContext;
  private readonly names: TableNames;
  private readonly mapper: ChangeMapper;
  private readonly tables: TableManager;
  private readonly conflicts: RetryLimit;
  private readonly outages: RetryLimit;

  constructor(connection: Connection, options: SinkOptions, context: SinkContext) {
    this.connection = connection;
    this.options = options;
    this.context = context;
    this.names = new TableNames(options, connection.dialect, connection.address);
    this.mapper = new ChangeMapper(options, connection.dialect, this.names, (message) =>
      context.log.warn(message),
    );
    this.tables = new TableManager(options, connection.dialect);
    this.conflicts = new RetryLimit(options.conflictRetries, context.signal);
    this.outages = new RetryLimit(options.outageRetries, context.signal);
  }

  async assigned(partitions: readonly TopicPartition[]): Promise<void> {
    for (const { topic } of partitions) this.names.addConsumedTopic(topic);
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    if (records.length === 0) return;
    const conflict = await this.write(records).catch((error) => {
      if (error instanceof RetriableError) return this.outages.retry(this.shown(error));
      throw this.shown(error);
    });
    this.outages.reset();
    if (conflict !== null) return this.conflicts.retry(this.shown(conflict));
    this.conflicts.reset();
  }

  async close(): Promise<void> {
    this.connection.close();
  }

  /** Returns null, or a conflict that is worth another attempt. In that case nothing was written. */
  private async write(records: readonly SinkRecord[]): Promise<ConflictError | null> {
    try {
      await this.connection.use((database) => this.writeAll(database, records));
      return null;
    } catch (error) {
      this.tables.reset();
      if (!(error instanceof DataError || error instanceof TableError)) throw error;
      // The transaction was rolled back. The second attempt reads the tables again, and finds the records at fault.
      return this.connection.use((database) => this.writeAccepted(database, records));
    }
  }

  private async writeAll(database: Database, records: readonly SinkRecord[]): Promise<void> {
    const { changes, rejections, omissions, writer } = await this.prepare(database, records);
    if (rejections[0] !== undefined) throw rejections[0][1];
    const transaction = new Transaction(database, writer);
    await transaction.run('BEGIN');
    await writer.apply(groupByTable(changes));
    await transaction.run('COMMIT');
    this.report(omissions);
  }

  private async writeAccepted(
    database: Database,
    records: readonly SinkRecord[],
  ): Promise<ConflictError | null> {
    const { changes, rejections, omissions, writer } = await this.prepare(database, records);
    const transaction = new Transaction(database, writer);
    const refusals = await transaction.beginWithAccepted(changes);
    const conflict = refusals.find(([, error]) => error instanceof ConflictError);
    if (conflict !== undefined && !this.conflicts.isUsedUp) {
      await transaction.run('ROLLBACK');
      return conflict[1];
    }
    const errors = new Map([
      ...rejections,
      ...refusals.map(([it, error]) => [it.record, error] as const),
    ]);
    // If errors are not tolerated, `reject` throws, and no record of this put is written.
    for (const record of records) {
      const error = errors.get(record);
      if (error === undefined) continue;
      omissions.delete(record);
      await this.context.reject(record, this.shown(error));
    }
    await transaction.run('COMMIT');
    this.report(omissions);
    return null;
  }

  private report(omissions: Omissions): void {
    const byReason = new Map<string, SinkRecord[]>();
    for (const [record, reason] of omissions)
      (byReason.get(reason) ?? byReason.set(reason, []).get(reason)!).push(record);
    for (const [reason, records] of byReason) this.context.omit(records, reason);
  }

  /** Runs the DDL ahead of the transaction, because MySQL would commit the transaction before it. */
  private async prepare(database: Database, records: readonly SinkRecord[]): Promise<Prepared> {
    const changes: Change[] = [];
    const rejections: Rejection[] = [];
    const omissions: Omissions = new Map();
    const namesByShape = new Map<TableShape, readonly string[]>();
    for (const record of records) {
      try {
        const change = this.mapper.map(record);
        if (change.kind === 'omit') {
          omissions.set(record, change.reason);
          continue;
        }
        const { shape, kind } = change;
        const names =
          namesByShape.get(shape) ?? (await this.tables.prepare(database, shape, kind === 'write'));
        if (names === null) continue;
        namesByShape.set(shape, names);
        changes.push(change);
      } catch (cause) {
        const error = this.asRefusal(cause);
        if (!(error instanceof DataError)) throw error;
        rejections.push([record, error]);
      }
    }
    return {
      changes,
      rejections,
      omissions,
      writer: this.writerOf(database, namesByShape, omissions),
    };
  }

  private writerOf(
    database: Database,
    namesByShape: Map<TableShape, readonly string[]>,
    omissions: Omissions,
  ): Writer {
    const { options, connection } = this;
    const batches: Writer['batches'] = (changes) => batchChanges(changes, options);
    const apply = async (changes: readonly Change[]): Promise<void> => {
      for (const batch of batches(changes)) {
        const [first] = batch;
        const names = namesByShape.get(first.shape)!;
        if (
          first.kind === 'write' &&
          (options.insertMode === 'update' || first.unavailable !== null)
        ) {
          const matched = await database.execute(updateStatement(first, names, connection.dialect));
          // An earlier attempt that was rolled back may have had another result.
          omissions.delete(first.record);
          if (matched > 0) continue;
          const table = tableText(first.shape.table);
          if (options.insertMode === 'update') {
            omissions.set(first.record, `insert.mode=update finds no row of ${table}`);
            continue;
          }
          this.context.log.warn(
            `a new row of ${table} has Debezium's placeholder instead of a TOAST value; ` +
              'give the source table REPLICA IDENTITY FULL',
          );
        }
        await database
          .execute(batchStatement(batch, names, connection.dialect, options.insertMode))
          .catch((error) => Promise.reject(blameTable(error, names)));
      }
    };
    return {
      batches,
      apply: (changes) => apply(changes).catch((error) => Promise.reject(this.asRefusal(error))),
    };
  }

  /** A dead letter queue keeps the records, so with one a fault of the table counts as their refusal. */
  private asRefusal(error: unknown): unknown {
    if (!(error instanceof TableError && this.context.hasDeadLetterQueue)) return error;
    return new DataError(error.message, { cause: error.cause });
  }

  private shown<E extends Error>(error: E): E {
    return this.options.hidesMessages ? redacted(error, 'trim.sensitive.log') : error;
  }
}

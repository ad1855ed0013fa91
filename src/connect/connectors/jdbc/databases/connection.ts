import { MissingPackageError } from '../../../../platform/optional-package.ts';
import type { Problem } from '../../../data/config.ts';
import { ConnectConfigError, RetriableError } from '../../../data/errors.ts';
import type { TaskContext } from '../../../data/plugin.ts';
import { RetryLimit, type RetrySettings } from '../../sql/failures.ts';
import { loadMysqlDriver } from '../../sql/mysql-connection.ts';
import { loadPostgresDriver } from '../../sql/postgres-connection.ts';
import { DIALECTS, type Dialect } from '../dialect.ts';
import { type DatabaseAddress, type JdbcCredentials, parseJdbcUrl } from '../url/jdbc-url.ts';
import { invalidUrl } from '../url/parameters.ts';
import type { Database } from './database.ts';
import { openMysql } from './mysql.ts';
import { openPostgres } from './postgres.ts';
import { loadSqliteDriver, openSqlite } from './sqlite.ts';

const DRIVERS = { postgres: loadPostgresDriver, mysql: loadMysqlDriver, sqlite: loadSqliteDriver };

type Role = 'source' | 'sink';

/** Checks a URL, and that its driver is installed. It does not connect: a database may start after its connector. */
export function checkConnectionUrl(url: string, login: JdbcCredentials, role: Role): Problem[] {
  try {
    const address = parseJdbcUrl(url, login);
    if (role === 'sink' && address.kind === 'postgres' && address.isReadOnly)
      throw invalidUrl('a sink cannot write with readOnly=true');
    DRIVERS[address.kind]();
    return [];
  } catch (error) {
    if (!(error instanceof ConnectConfigError || error instanceof MissingPackageError)) throw error;
    return [{ key: 'connection.url', message: error.message }];
  }
}

/** A task's connection. After a failure it is closed, which rolls back, and the next use opens a new one. */
export class Connection {
  readonly address: DatabaseAddress;
  readonly dialect: Dialect;
  private readonly role: Role;
  private readonly context: TaskContext;
  private readonly attempts: RetryLimit;
  private database: Database | null = null;

  /** `retries` limits the consecutive attempts to connect. */
  constructor(address: DatabaseAddress, role: Role, retries: RetrySettings, context: TaskContext) {
    this.address = address;
    this.dialect = DIALECTS[address.kind];
    this.role = role;
    this.context = context;
    this.attempts = new RetryLimit(retries, context.signal);
  }

  /** Connects, so that a wrong password fails the task at once. A database that is down only causes a warning. */
  async tryOpen(): Promise<void> {
    const { log } = this.context;
    for (const name of this.address.unknownParameters)
      log.warn(`${name} is not a known parameter of connection.url, and has no effect`);
    try {
      await this.use(async () => {});
    } catch (error) {
      if (!(error instanceof RetriableError)) throw error;
      log.warn(`${error.message}; the task will retry`);
    }
  }

  async use<T>(work: (database: Database) => Promise<T>): Promise<T> {
    this.database ??= await this.open().catch((error) => {
      if (error instanceof RetriableError) return this.attempts.retry(error);
      throw error;
    });
    this.attempts.reset();
    try {
      return await work(this.database);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  close(): void {
    this.database?.close();
    this.database = null;
  }

  private async open(): Promise<Database> {
    const { address } = this;
    switch (address.kind) {
      case 'postgres':
        return openPostgres(address, this.context.signal);
      case 'mysql':
        return openMysql(address, this.context.signal);
      case 'sqlite':
        return openSqlite(address, this.role === 'source');
    }
  }
}

/**
 * Returns an error of the same class whose message has only the code of a database's error, because the text can quote
 * values and SQL. An error that did not come from a database is returned as it is.
 */
export function redacted<E extends Error>(error: E, setting: string): E {
  let root = error as Error & { code?: unknown };
  while (root.cause instanceof Error) root = root.cause;
  // Only the errors of sockets have `syscall`.
  if (typeof root.code !== 'string' || 'syscall' in root) return error;
  const message = `The database reported the error ${root.code}. ${setting} hides its message.`;
  return new (error.constructor as new (message: string) => E)(message);
}

import { MissingPackageError } from '../../../../platform/optional-package.ts';
import type { Problem } from '../../../data/config.ts';
import { ConnectConfigError, RetriableError } from '../../../data/errors.ts';
import type { TaskContext } from '../../../data/plugin.ts';
import { loadPostgresDriver } from '../../sql/postgres-connection.ts';
import { DIALECTS, type Dialect } from '../dialect.ts';
import { type DatabaseAddress, type JdbcCredentials, parseJdbcUrl } from '../jdbc-url.ts';
import type { Database } from './database.ts';
import { loadMysqlDriver, openMysql } from './mysql.ts';
import { openPostgres } from './postgres.ts';
import { loadSqliteDriver, openSqlite } from './sqlite.ts';

const DRIVERS = { postgres: loadPostgresDriver, mysql: loadMysqlDriver, sqlite: loadSqliteDriver };

/** Checks a URL, and that its driver is installed. It does not connect: a database may start after its connector. */
export function checkConnectionUrl(url: string, login: JdbcCredentials): Problem[] {
  try {
    DRIVERS[parseJdbcUrl(url, login).kind]();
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
  private readonly role: 'source' | 'sink';
  private readonly context: TaskContext;
  private database: Database | null = null;

  constructor(address: DatabaseAddress, role: 'source' | 'sink', context: TaskContext) {
    this.address = address;
    this.dialect = DIALECTS[address.kind];
    this.role = role;
    this.context = context;
  }

  /** Connects, so that a wrong password fails the task at once. A database that is down only causes a warning. */
  async tryOpen(): Promise<void> {
    try {
      await this.use(async () => {});
    } catch (error) {
      if (!(error instanceof RetriableError)) throw error;
      this.context.log.warn(`${error.message}; the task will retry`);
    }
  }

  async use<T>(work: (database: Database) => Promise<T>): Promise<T> {
    try {
      this.database ??= await this.open();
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
        return openSqlite(address.path, this.role === 'source');
    }
  }
}

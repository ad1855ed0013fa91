/**
 * Runs a query in DuckDB, over temporary files into which the topics of the query are copied.
 *
 * A topic is loaded when DuckDB reports its table as missing. DuckDB's `getTableNames` cannot be used for that, because it
 * returns nothing for a query with USING, NATURAL JOIN, ASOF JOIN or PIVOT.
 */

import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type * as DuckDb from '@duckdb/node-api';
import { nearestWord } from '../base/text/nearest-word.ts';
import { quoteName, quoteText } from '../base/text/sql-quoting.ts';
import { UserError } from '../base/user-error.ts';
import { Admin } from '../client/admin/admin.ts';
import type { Client } from '../client/client.ts';
import type { Feedback, ProgressLine } from '../platform/feedback.ts';
import { loadOptionalPackage } from '../platform/optional-package.ts';
import { type Column, checkOrdering } from './mixed-fields.ts';
import { applyOffsets, findZoned } from './zoned-literals.ts';

export type QueryJob = {
  /** An empty directory for the database and for the data that does not fit into memory. */
  readonly directory: string;
  readonly memoryMb: number;
  readonly feedback: Feedback;
  /** Creates the view of a topic. */
  load(connection: DuckDb.DuckDBConnection, topic: string): Promise<LoadedTopic>;
  /** Takes the result. It calls `onOutput` before each write, after which the query cannot be repeated. */
  onResult(result: DuckDb.DuckDBResult, onOutput: () => void): Promise<void>;
};

export type LoadedTopic = {
  readonly columns: readonly Column[];
  /** Defines the view again, with dates and timestamps as text. Resolves to false if it has none. */
  keepTimesAsText(): Promise<boolean>;
};

const MISSING_TABLE =
  /^(?:Failed to extract statements: )?Catalog Error: Table with name "?(.+?)"? does not exist/;
/** DuckDB treats a table name such as `orders.json` as a file if no table has that name. */
const MISSING_FILE = /^IO Error: No files found that match the pattern "([\w.-]+)"/;
/** The errors of a query that passes a date to a function for text, or compares it with a part of a date. */
const TIME_AS_TEXT = /^(?:Binder|Conversion) Error.*\b(?:date|time|timestamp|timestamp_ns)\b/i;
/** DuckDB's error for text where the query needs another type. */
const TEXT_MISUSED = /^(?:Binder|Conversion) Error.*\b(?:varchar|string)\b/i;
/** Each thread of DuckDB needs about this much memory to work when the data does not fit. */
const MEMORY_MB_PER_THREAD = 128;
const SHOW_TABLES = /^\s*show\s+tables[\s;]*$/i;
const PROGRESS_INTERVAL_MS = 250;

export async function runQuery(client: Client, query: string, job: QueryJob): Promise<void> {
  const { directory, feedback } = job;
  const duckDb = loadOptionalPackage<typeof DuckDb>('@duckdb/node-api', 'odradek sql');
  const instance = await duckDb.DuckDBInstance.create(
    join(directory, 'odradek.duckdb'),
    settingsOf(job),
  );
  const connection = await instance.connect();
  // `process.exit`, which a signal causes, waits for the thread that runs the query.
  const interrupt = (): void => connection.interrupt();
  process.prependListener('exit', interrupt);
  try {
    await connection.run('SET enable_progress_bar_print = false; SET enable_progress_bar = true');
    await connection.run("SET TimeZone = 'UTC'; SET lock_configuration = true");
    const statements = SHOW_TABLES.test(query) ? await topicListQuery(client) : query;
    const runner = queryRunner(duckDb, connection, statements, job);
    const loaded: LoadedTopic[] = [];
    const columns = new Map<string, readonly Column[]>();
    let hasTextTimes = false;
    const load = async (topic: string): Promise<void> => {
      loaded.push(await job.load(connection, topic));
      columns.set(topic.toLowerCase(), loaded.at(-1)!.columns);
      await checkOrdering(connection, query, columns);
      if (hasTextTimes) await loaded.at(-1)!.keepTimesAsText();
    };
    const run = (): Promise<void> => withTopics(client, query, runner.run, load);
    await run().catch((error: Error) => {
      if (runner.hasPrinted() || !TIME_AS_TEXT.test(error.message)) throw error;
      hasTextTimes = true;
      return runWithTextTimes(loaded, run, error, feedback);
    });
  } catch (error) {
    throw toUserError(error, query);
  } finally {
    process.off('exit', interrupt);
    connection.closeSync();
    instance.closeSync();
  }
}

/**
 * Runs a query again that uses a date as text, such as `day like '2026%'`. If the query does not work with text either,
 * it reports `cause` too, unless the second error is unrelated to text.
 */
async function runWithTextTimes(
  topics: readonly LoadedTopic[],
  run: () => Promise<void>,
  cause: Error,
  feedback: Feedback,
): Promise<void> {
  let hasTimes = false;
  for (const topic of topics) hasTimes = (await topic.keepTimesAsText()) || hasTimes;
  if (!hasTimes) throw cause;
  await run().catch((error: Error) => {
    if (!TEXT_MISUSED.test(error.message)) throw error;
    // Either error can be the one that the user has to correct.
    const [reason] = error.message.split('\n');
    throw new Error(
      `${cause.message.trimEnd()}\nWith dates and timestamps as VARCHAR, the query fails too: ${reason}`,
    );
  });
  feedback.note(
    'the query uses a date or timestamp as text, so all such fields were read as VARCHAR, which ignores time zones',
  );
}

/** Returns the replacement for `show tables`, which in DuckDB would list only the topics that are already loaded. */
async function topicListQuery(client: Client): Promise<string> {
  const names = await new Admin(client).topics.names();
  const literals = names.map(quoteText);
  return `SELECT unnest([${literals.join(', ')}]::VARCHAR[]) AS name ORDER BY name`;
}

/**
 * Returns `run`, which runs the statements of `query` and passes on the result of the last. If it is called again after a
 * failure, it resumes at the statement that failed.
 */
function queryRunner(
  duckDb: typeof DuckDb,
  connection: DuckDb.DuckDBConnection,
  query: string,
  { feedback, onResult }: QueryJob,
): { run(): Promise<void>; hasPrinted(): boolean } {
  let next = 0;
  let hasPrinted = false;
  let utcTexts: ReadonlyMap<string, string> | undefined;
  const run = async (): Promise<void> => {
    // An extracted statement can be prepared only once, even if that fails.
    const statements = await connection.extractStatements(query);
    utcTexts ??= await findZoned(connection, query);
    for (; next < statements.count; next++) {
      let statement = await statements.prepare(next);
      if (/LOAD|EXTENSION/.test(duckDb.StatementType[statement.statementType])) {
        throw new UserError('odradek sql does not install or load extensions');
      }
      const zoned = await applyOffsets(duckDb, connection, query, next, utcTexts);
      if (zoned !== query)
        statement = await (await connection.extractStatements(zoned)).prepare(next);
      await withProgress(connection, feedback.newProgress(), async () => {
        if (next < statements.count - 1) await statement.run();
        else await onResult(await statement.stream(), () => (hasPrinted = true));
      });
    }
  };
  return { run, hasPrinted: () => hasPrinted };
}

function settingsOf({ directory, memoryMb }: QueryJob): Record<string, string> {
  return {
    memory_limit: `${memoryMb}MiB`,
    threads: String(Math.min(availableParallelism(), Math.floor(memoryMb / MEMORY_MB_PER_THREAD))),
    temp_directory: join(directory, 'spill'),
    autoinstall_known_extensions: 'false',
    autoload_known_extensions: 'false',
  };
}

/** Calls `run` until it succeeds, and after each failure loads the topic that was missing. */
async function withTopics(
  client: Client,
  query: string,
  run: () => Promise<void>,
  load: (topic: string) => Promise<void>,
): Promise<void> {
  const loaded = new Set<string>();
  for (;;) {
    try {
      return await run();
    } catch (error) {
      const { message } = error as Error;
      const table = (MISSING_TABLE.exec(message) ?? MISSING_FILE.exec(message))?.[1];
      if (table === undefined || loaded.has(table)) throw error;
      if (message.includes('because schema')) {
        throw new UserError(`a topic name with a dot needs double quotes: ${quoteName(table)}`);
      }
      loaded.add(table);
      const topics = await new Admin(client).topics.names();
      const topic = findTopic(table, topics);
      checkNoCaseCollision(topic, topics, query);
      await load(topic);
    }
  }
}

/** Throws if the query also names a topic that differs only in case, because DuckDB would take both for one table. */
function checkNoCaseCollision(topic: string, topics: readonly string[], query: string): void {
  const words = query.split(/[^\w.-]+/);
  const twin = topics.find(
    (it) => it !== topic && it.toLowerCase() === topic.toLowerCase() && words.includes(it),
  );
  if (twin === undefined) return;
  throw new UserError(
    `topics ${topic} and ${twin} cannot be in one query, because SQL ignores the case of table names`,
  );
}

/** Returns the topic of a table. As in SQL, the case of the name matters only if it has to. */
function findTopic(table: string, topics: readonly string[]): string {
  if (topics.includes(table)) return table;
  const alike = topics.filter((topic) => topic.toLowerCase() === table.toLowerCase());
  if (alike.length === 1) return alike[0]!;
  const near = topics.find((topic) => topic.endsWith(`.${table}`)) ?? nearestWord(table, topics);
  const advice =
    near === null
      ? 'list the topics with "odradek topics list"'
      : `did you mean ${quoteName(near)}?`;
  throw new UserError(`topic ${table} does not exist: ${advice}`);
}

async function withProgress(
  connection: DuckDb.DuckDBConnection,
  progress: ProgressLine,
  work: () => Promise<void>,
): Promise<void> {
  const text = (): string =>
    `running the query: ${Math.max(0, connection.progress.percentage).toFixed(0)} %`;
  const timer = setInterval(() => progress.update(text), PROGRESS_INTERVAL_MS);
  try {
    await work();
  } finally {
    clearInterval(timer);
    progress.clear();
  }
}

/** Turns an error of DuckDB into a message for the user, with advice for the mistakes that topics invite. */
function toUserError(error: unknown, query: string): unknown {
  if (error instanceof UserError || !(error instanceof Error) || error.name !== 'Error')
    return error;
  const message = error.message.replace(/^Failed to extract statements: /, '');
  if (message.includes('Out of Memory Error')) {
    return new UserError(
      `the query needs more memory, even with data on disk: raise --memory-mb\n${message.split('\n')[0]}`,
    );
  }
  const needsQuotes =
    message.startsWith('Parser Error') && /\bfrom\s+[\w.]+-|(?<!")\boffset\b(?!\s+\d)/i.test(query);
  const advice =
    '\nThe column "offset", and topic names with a hyphen or a dot, need double quotes.';
  return new UserError(message.trimEnd() + (needsQuotes ? advice : ''));
}

/** How the database connectors classify failures, and how long they tolerate them. */
import { sleep, waitAtMost } from '../../../platform/timers.ts';
import { ConnectError, DataError, RetriableError } from '../../data/errors.ts';

/** The codes of socket and DNS errors, such as ECONNREFUSED. TLS and file errors are permanent. */
export const NETWORK_CODE: RegExp = /^E(CONN|PIPE|TIMEDOUT|HOST|NET|NOTFOUND|AI_|ADDR)/;

/** The database refuses a row because of other rows, as with a foreign key or a trigger. It may accept the row later. */
export class ConflictError extends DataError {}

/** The table does not fit the statement, whatever the values are. Only a dead letter queue may take such records. */
export class TableError extends ConnectError {}

export type RetrySettings = {
  /** The setting that the error message names when the retries are used up. */
  readonly setting: string;
  readonly retries: number;
  readonly delayMs: number;
};

/** Leaves both the pause and the number of attempts to the worker, which never gives up. */
export const UNLIMITED_RETRIES: RetrySettings = { setting: '', retries: Infinity, delayMs: 0 };

/** Counts consecutive failures against a connector's retry settings. */
export class RetryLimit {
  private readonly settings: RetrySettings;
  private readonly signal: AbortSignal;
  private failures = 0;

  constructor(settings: RetrySettings, signal: AbortSignal) {
    this.settings = settings;
    this.signal = signal;
  }

  get isUsedUp(): boolean {
    return this.failures >= this.settings.retries;
  }

  reset(): void {
    this.failures = 0;
  }

  /** Waits, and throws `RetriableError`, so that the worker repeats the operation. If no retry is left, the task fails. */
  async retry(cause: Error): Promise<never> {
    const { setting, delayMs } = this.settings;
    if (this.isUsedUp && !this.signal.aborted)
      throw new ConnectError(`${cause.message} (${setting} allows no further attempt)`, { cause });
    this.failures++;
    if (delayMs > 0) await sleep(delayMs, this.signal);
    throw cause instanceof RetriableError ? cause : new RetriableError(cause.message, { cause });
  }
}

/** Waits for a database's response. After `timeoutMs`, unless that is 0, it calls `close` and throws `RetriableError`. */
export async function awaitResponse<T>(
  response: Promise<T>,
  timeoutMs: number,
  close: () => void,
): Promise<T> {
  if (timeoutMs === 0 || (await waitAtMost(response, timeoutMs))) return response;
  close();
  throw new RetriableError(`The database did not respond within ${timeoutMs} ms`);
}

/** The task of a Debezium source. After a retriable failure it reconnects, and resumes after its last record. */
import { randomUUID } from 'node:crypto';
import { type Backoff, backoffMs } from '../../../../base/backoff.ts';
import { wallMs } from '../../../../platform/real-time.ts';
import { sleep } from '../../../../platform/timers.ts';
import { RetriableError } from '../../../data/errors.ts';
import type { SourceContext, SourceTask } from '../../../data/plugin.ts';
import type { Flat, SourceRecord } from '../../../data/record.ts';
import { RetryLimit } from '../../sql/failures.ts';
import type { ChangeEvents, Environment } from './change-events.ts';

const BACKOFF: Backoff = { initialMs: 100, maxMs: 5000 };
const FORMER_MODES = new Map([
  ['schema_only', 'no_data'],
  ['schema_only_recovery', 'recovery'],
  ['exported', 'initial'],
]);

/** One run of a connector, from connecting until the first failure. */
export type CaptureSession = {
  /** Where to resume after the latest batch, if the session knows that even when a batch has no record. */
  readonly offset?: Flat | null;
  /** When this resolves, every later change will be captured. */
  open(): Promise<void>;
  next(): Promise<SourceRecord[]>;
  close(): void;
};

export type SessionOptions<Events> = {
  readonly context: SourceContext;
  readonly events: Events;
  /** The offset of the last record that was emitted, by this task or an earlier one. */
  readonly offset: Flat | null;
  /** Whether the task has emitted no record yet. */
  readonly isFirst: boolean;
};

export function environmentOf({ taskId, log }: SourceContext): Environment {
  return { taskId, runId: randomUUID(), wallMs, warn: (message) => log.warn(message) };
}

export abstract class CaptureTask<Events extends ChangeEvents, Session extends CaptureSession>
  implements SourceTask
{
  protected readonly events: Events;
  protected session: Session | null = null;
  private readonly context: SourceContext;
  private readonly retries: RetryLimit;
  private offset: Flat | null = null;
  private isFirst = true;

  constructor(events: Events, context: SourceContext) {
    this.events = events;
    this.context = context;
    const retries = events.config['errors.max.retries'];
    this.retries = new RetryLimit(
      {
        setting: 'errors.max.retries',
        retries: retries < 0 ? Infinity : retries,
        delayMs: events.config['retriable.restart.connector.wait.ms'],
      },
      context.signal,
    );
  }

  /** Resolves when changes are being captured. It waits for a database that is down. */
  async start(): Promise<void> {
    const mode = this.events.config.originals['snapshot.mode']?.trim().toLowerCase() ?? '';
    if (FORMER_MODES.has(mode))
      this.context.log.warn(`snapshot.mode=${mode} is deprecated: use ${FORMER_MODES.get(mode)}`);
    this.offset = await this.context.offset(this.events.partition);
    if (this.offset !== null) this.checkOffset(this.offset);
    for (let failures = 1; this.session === null; failures++) {
      try {
        this.session = await this.openSession().catch((error) => this.retryOrFail(error));
      } catch (error) {
        if (this.context.signal.aborted) return;
        if (!(error instanceof RetriableError)) throw error;
        const delayMs = backoffMs(BACKOFF, failures);
        this.context.log.warn(`${error.message}; retrying in ${delayMs} ms`);
        await sleep(delayMs, this.context.signal);
      }
    }
  }

  async poll(): Promise<readonly SourceRecord[]> {
    try {
      this.session ??= await this.openSession();
      const records = await this.session.next();
      const offset = this.session.offset ?? records.at(-1)?.position.offset;
      this.offset = offset ?? this.offset;
      this.isFirst &&= !offset;
      this.retries.reset();
      return records;
    } catch (error) {
      this.closeSession();
      if (this.context.signal.aborted) return [];
      return this.retryOrFail(error);
    }
  }

  async close(): Promise<void> {
    this.closeSession();
  }

  /** Throws unless the offset is one that Debezium could have written. */
  protected abstract checkOffset(offset: Flat): void;

  protected abstract newSession(options: SessionOptions<Events>): Session;

  protected async openSession(): Promise<Session> {
    const { context, events, offset, isFirst } = this;
    const session = this.newSession({ context, events, offset, isFirst });
    try {
      await session.open();
      return session;
    } catch (error) {
      session.close();
      throw error;
    }
  }

  /** Throws the error, or one that fails the task if the settings allow no further attempt. */
  protected async retryOrFail(error: unknown): Promise<never> {
    if (!(error instanceof RetriableError)) throw error;
    return this.retries.retry(error);
  }

  private closeSession(): void {
    this.session?.close();
    this.session = null;
  }
}

/** The task of Debezium's PostgreSQL source. After a retriable failure it reconnects, and resumes after its last record. */
import { randomUUID } from 'node:crypto';
import { type Backoff, backoffMs } from '../../../../base/backoff.ts';
import { nowMs, wallMs } from '../../../../platform/real-time.ts';
import { sleep } from '../../../../platform/timers.ts';
import { ConnectError, RetriableError } from '../../../data/errors.ts';
import type { SourceContext, SourceTask } from '../../../data/plugin.ts';
import type { Flat, Position, SourceRecord } from '../../../data/record.ts';
import { RetryLimit } from '../../sql/failures.ts';
import { PostgresConnection } from '../../sql/postgres-connection.ts';
import { ChangeEvents } from './events/change-events.ts';
import { checkOffset, commitLsnOf } from './offsets.ts';
import { addressOf, type PostgresConfig } from './postgres-config.ts';
import { Session } from './replication/session.ts';
import { dropSlot, SlotInUseError } from './replication/slot.ts';

const BACKOFF: Backoff = { initialMs: 100, maxMs: 5000 };
const DROP_SLOT_TIMEOUT_MS = 10_000;

export class PostgresTask implements SourceTask {
  private readonly config: PostgresConfig;
  private readonly context: SourceContext;
  private readonly events: ChangeEvents;
  private readonly retries: RetryLimit;
  /** When the slot was first found in use, or null if the last attempt did not find that. */
  private slotInUseSinceMs: number | null = null;
  private session: Session | null = null;
  private offset: Flat | null = null;
  private isFirst = true;

  constructor(config: PostgresConfig, context: SourceContext) {
    this.config = config;
    this.context = context;
    const retries = config['errors.max.retries'];
    this.retries = new RetryLimit(
      {
        setting: 'errors.max.retries',
        retries: retries < 0 ? Infinity : retries,
        delayMs: config['retriable.restart.connector.wait.ms'],
      },
      context.signal,
    );
    const warn = (message: string): void => context.log.warn(message);
    this.events = new ChangeEvents(config, {
      taskId: context.taskId,
      runId: randomUUID(),
      wallMs,
      warn,
    });
  }

  /** Resolves when changes are being captured. It waits for a database that is down. */
  async start(): Promise<void> {
    this.offset = await this.context.offset(this.events.partition);
    if (this.offset !== null) checkOffset(this.offset);
    for (let failures = 1; this.session === null; failures++) {
      try {
        this.session = await this.openSession().catch((error) => this.judge(error));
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
      this.offset = records.at(-1)?.position.offset ?? this.offset;
      this.isFirst &&= records.length === 0;
      this.retries.reset();
      return records;
    } catch (error) {
      this.closeSession();
      if (this.context.signal.aborted) return [];
      return this.judge(error);
    }
  }

  async committed(positions: readonly Position[]): Promise<void> {
    const { 'lsn.flush.mode': mode, 'flush.lsn.source': flushes } = this.config;
    if (mode === null ? !flushes : mode === 'manual') return;
    const offset = positions.at(-1)?.offset;
    const lsn = offset ? commitLsnOf(offset) : null;
    if (lsn !== null) this.session?.confirm(lsn);
  }

  async close(): Promise<void> {
    this.closeSession();
    if (this.slotInUseSinceMs !== null) return;
    if (!this.config['slot.drop.on.stop'] || this.config['snapshot.mode'] === 'initial_only')
      return;
    const connection = await PostgresConnection.open(
      addressOf(this.config),
      AbortSignal.timeout(DROP_SLOT_TIMEOUT_MS),
      true,
    );
    await dropSlot(connection, this.config['slot.name']).finally(connection.close);
  }

  private async openSession(): Promise<Session> {
    const { config, context, events, offset, isFirst } = this;
    const session = new Session({ config, context, events, offset, isFirst });
    try {
      await session.open();
      this.slotInUseSinceMs = null;
      return session;
    } catch (error) {
      session.close();
      throw error;
    }
  }

  /** Throws the error, or one that fails the task if the settings allow no further attempt. */
  private async judge(error: unknown): Promise<never> {
    if (!(error instanceof RetriableError)) throw error;
    if (!(error instanceof SlotInUseError)) {
      this.slotInUseSinceMs = null;
      return this.retries.retry(error);
    }
    // A stopped task releases its slot within milliseconds, so the attempts come sooner than in Debezium, for as long.
    const { 'slot.max.retries': retries, 'slot.retry.delay.ms': delayMs } = this.config;
    this.slotInUseSinceMs ??= nowMs();
    if (nowMs() - this.slotInUseSinceMs < retries * delayMs) throw error;
    throw new ConnectError(`${error.message} (slot.max.retries allows no further attempt)`);
  }

  private closeSession(): void {
    this.session?.close();
    this.session = null;
  }
}

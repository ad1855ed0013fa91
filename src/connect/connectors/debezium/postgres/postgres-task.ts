/** The task of Debezium's PostgreSQL source, which also advances, waits for and drops its replication slot. */
import { nowMs } from '../../../../platform/real-time.ts';
import { ConnectError, RetriableError } from '../../../data/errors.ts';
import type { SourceContext } from '../../../data/plugin.ts';
import type { Flat, Position } from '../../../data/record.ts';
import { PostgresConnection } from '../../sql/postgres-connection.ts';
import { CaptureTask, environmentOf, type SessionOptions } from '../common/capture-task.ts';
import { PostgresEvents } from './events/change-events.ts';
import { checkOffset, commitLsnOf } from './offsets.ts';
import { addressOf, advancesSlot, type PostgresConfig } from './postgres-config.ts';
import { Session } from './replication/session.ts';
import { dropSlot, SlotInUseError } from './replication/slot.ts';

const DROP_SLOT_TIMEOUT_MS = 10_000;

export class PostgresTask extends CaptureTask<PostgresEvents, Session> {
  private readonly config: PostgresConfig;
  /** When the slot was first found in use, or null if the last attempt did not find that. */
  private slotInUseSinceMs: number | null = null;
  private ownsSlot = false;

  constructor(config: PostgresConfig, context: SourceContext) {
    super(new PostgresEvents(config, environmentOf(context)), context);
    this.config = config;
  }

  async committed(positions: readonly Position[]): Promise<void> {
    if (!advancesSlot(this.config)) return;
    const offset = positions.at(-1)?.offset;
    const lsn = offset ? commitLsnOf(offset) : null;
    if (lsn !== null) this.session?.confirm(lsn);
  }

  override async close(): Promise<void> {
    await super.close();
    if (!this.ownsSlot) return;
    if (!this.config['slot.drop.on.stop'] || this.config['snapshot.mode'] === 'initial_only')
      return;
    const connection = await PostgresConnection.open(
      addressOf(this.config),
      AbortSignal.timeout(DROP_SLOT_TIMEOUT_MS),
      true,
    );
    await dropSlot(connection, this.config['slot.name']).finally(connection.close);
  }

  protected checkOffset(offset: Flat): void {
    checkOffset(offset);
  }

  protected newSession(options: SessionOptions<PostgresEvents>): Session {
    return new Session(options);
  }

  protected override async openSession(): Promise<Session> {
    const session = await super.openSession();
    this.slotInUseSinceMs = null;
    this.ownsSlot = true;
    return session;
  }

  protected override async retryOrFail(error: unknown): Promise<never> {
    if (!(error instanceof SlotInUseError)) {
      if (error instanceof RetriableError) this.slotInUseSinceMs = null;
      return super.retryOrFail(error);
    }
    this.ownsSlot = false;
    // A stopped task releases its slot within milliseconds, so the attempts come sooner than in Debezium, for as long.
    const { 'slot.max.retries': retries, 'slot.retry.delay.ms': delayMs } = this.config;
    this.slotInUseSinceMs ??= nowMs();
    if (nowMs() - this.slotInUseSinceMs < retries * delayMs) throw error;
    throw new ConnectError(`${error.message} (slot.max.retries allows no further attempt)`);
  }
}

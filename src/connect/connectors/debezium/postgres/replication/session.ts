/** One run of the connector, from connecting until the first failure: the snapshot if one is due, then the stream. */

import { nowMs } from '../../../../../platform/real-time.ts';
import { sleep } from '../../../../../platform/timers.ts';
import { ConnectError } from '../../../../data/errors.ts';
import type { TaskContext } from '../../../../data/plugin.ts';
import type { Flat, SourceRecord } from '../../../../data/record.ts';
import { PostgresConnection } from '../../../sql/postgres-connection.ts';
import type { ChangeEvents } from '../events/change-events.ts';
import { StreamEvents } from '../events/stream-events.ts';
import {
  commitLsnOf,
  isSlotAhead,
  isSnapshotIncomplete,
  type SnapshotPoint,
  snapshotOffset,
} from '../offsets.ts';
import { addressOf, type PostgresConfig } from '../postgres-config.ts';
import { Catalog } from './catalog.ts';
import { ReplicationStream } from './replication-stream.ts';
import { createSlot, ensurePublication, findSlot, type Slot } from './slot.ts';
import { Snapshot } from './snapshot.ts';

const IDLE_POLL_MS = 1000;
/** pgoutput sends logical decoding messages since PostgreSQL 14. */
const MESSAGES_SINCE_VERSION = 140_000;

export type SessionOptions = {
  readonly config: PostgresConfig;
  readonly context: TaskContext;
  readonly events: ChangeEvents;
  /** The offset of the last record that was emitted, by this task or an earlier one. */
  readonly offset: Flat | null;
  /** Whether the task has emitted no record yet. */
  readonly isFirst: boolean;
};

export class Session {
  private readonly options: SessionOptions;
  private readonly connections: PostgresConnection[] = [];
  private stream: ReplicationStream | null = null;
  private batches: AsyncGenerator<SourceRecord[]> | null = null;

  constructor(options: SessionOptions) {
    this.options = options;
  }

  /** When this resolves, the slot exists, so every later change will be captured. */
  async open(): Promise<void> {
    const { config, events, offset, isFirst } = this.options;
    const mode = config['snapshot.mode'];
    const sql = await this.connect(false);
    if (config['database.initial.statements'])
      await sql.query(config['database.initial.statements']);
    const catalog = new Catalog(sql);
    let isSnapshotDue =
      offset === null || isSnapshotIncomplete(offset) || (mode === 'always' && isFirst);
    let slot: Slot = { lsn: 0n, snapshotName: null };
    let replication: PostgresConnection | null = null;
    if (mode !== 'initial_only') {
      replication = await this.connect(true);
      const existing = await findSlot(sql, config['slot.name']);
      isSnapshotDue ||= this.needsRecovery(existing, offset!);
      await ensurePublication(
        sql,
        config,
        (await catalog.tables()).filter((table) => events.captures(table)),
      );
      slot = existing ?? (await createSlot(replication, config['slot.name']));
    }
    const snapshot = new Snapshot(sql, catalog, config, events);
    const point =
      isSnapshotDue && mode !== 'no_data' && mode !== 'never' ? await snapshot.begin(slot) : null;
    this.batches = this.run({ sql, replication, catalog, slot, snapshot, point });
  }

  async next(): Promise<SourceRecord[]> {
    const { done, value } = await this.batches!.next();
    if (done) await sleep(IDLE_POLL_MS, this.options.context.signal);
    return done ? [] : value;
  }

  confirm(lsn: bigint): void {
    this.stream?.confirm(lsn);
  }

  close(): void {
    this.stream?.close();
    for (const connection of this.connections.splice(0)) connection.close();
  }

  /**
   * Returns whether a snapshot must replace changes that the slot cannot send. A slot that is ahead of the offset counts,
   * because a task may have stopped between replacing a lost slot and storing the first offset of its snapshot.
   */
  private needsRecovery(slot: Slot | null, offset: Flat): boolean {
    const { config, context } = this.options;
    if (slot !== null && !isSlotAhead(slot.lsn, offset)) return false;
    if (config['snapshot.mode'] === 'when_needed' || config['snapshot.mode'] === 'always')
      return true;
    if (config['slot.drop.on.stop']) return false;
    if (slot === null) throw lostSlotError(config);
    // This is no failure, because Java's driver can advance a slot over log records of no interest.
    context.log.warn(
      `the replication slot ${config['slot.name']} is ahead of the stored offset; changes between the two are not captured`,
    );
    return false;
  }

  private async connect(isReplication: boolean): Promise<PostgresConnection> {
    const { config, context } = this.options;
    const connection = await PostgresConnection.open(
      addressOf(config),
      context.signal,
      isReplication,
    );
    this.connections.push(connection);
    return connection;
  }

  private async *run({
    sql,
    replication,
    catalog,
    slot,
    snapshot,
    point,
  }: Opened): AsyncGenerator<SourceRecord[]> {
    const { config, context, offset } = this.options;
    if (point !== null) {
      await sleep(config['snapshot.delay.ms'], context.signal);
      yield* snapshot.records(point);
    }
    if (replication === null) return this.close();
    const isResuming = point === null && offset !== null && slot.snapshotName === null;
    const start = isResuming
      ? offset
      : snapshotOffset(point ?? { lsn: slot.lsn, txId: 0n, timeMicros: 0n }, true);
    const [version] = await sql.rows('SHOW server_version_num');
    const hasMessages = Number(version![0]) >= MESSAGES_SINCE_VERSION;
    this.stream = new ReplicationStream(replication, config, commitLsnOf(start) ?? 0n, hasMessages);
    yield* this.changes(
      this.stream,
      new StreamEvents(this.options.events, config, start),
      sql,
      catalog,
    );
  }

  private async *changes(
    stream: ReplicationStream,
    changes: StreamEvents,
    sql: PostgresConnection,
    catalog: Catalog,
  ): AsyncGenerator<SourceRecord[]> {
    const { config, events } = this.options;
    const intervalMs = config['heartbeat.interval.ms'] || Infinity;
    let heartbeatMs = intervalMs === Infinity ? Infinity : nowMs();
    while (true) {
      const records: SourceRecord[] = [];
      const waitMs = Math.max(Math.min(heartbeatMs - nowMs(), IDLE_POLL_MS), 0);
      for (const { lsn, message } of await stream.take(config['max.batch.size'], waitMs)) {
        if (message.type !== 'RELATION') {
          changes.apply(lsn, message, records);
          continue;
        }
        const { relation } = message;
        changes.define(
          relation.id,
          events.captures(relation) ? events.mapTable(await catalog.describe(relation)) : null,
        );
      }
      if (nowMs() >= heartbeatMs) {
        records.push(changes.heartbeat(stream.idleLsn));
        if (config['heartbeat.action.query']) await sql.query(config['heartbeat.action.query']);
        heartbeatMs = nowMs() + intervalMs;
      }
      yield records;
    }
  }
}

type Opened = {
  readonly sql: PostgresConnection;
  /** Null if the connector only takes a snapshot. */
  readonly replication: PostgresConnection | null;
  readonly catalog: Catalog;
  readonly slot: Slot;
  readonly snapshot: Snapshot;
  /** Null if no snapshot is due. */
  readonly point: SnapshotPoint | null;
};

function lostSlotError(config: PostgresConfig): ConnectError {
  return new ConnectError(
    `The replication slot ${config['slot.name']} no longer exists, so the changes since the stored offset are lost. ` +
      "To take a new snapshot, reset the connector's offsets or set snapshot.mode=when_needed.",
  );
}

/** One run of the connector, from connecting until the first failure: the snapshot if one is due, then the stream. */

import { sleep } from '../../../../../platform/timers.ts';
import { ConnectError } from '../../../../data/errors.ts';
import type { Flat, SourceRecord } from '../../../../data/record.ts';
import { PostgresConnection, sqlStateOf } from '../../../sql/postgres-connection.ts';
import type { CaptureSession, SessionOptions } from '../../common/capture-task.ts';
import { type ChangeStream, IDLE_POLL_MS, streamBatches } from '../../common/stream-batches.ts';
import { IncrementalSnapshots } from '../../signals/incremental-snapshots.ts';
import { signalPositionOf, withoutProgress } from '../../signals/progress.ts';
import type { PostgresEvents } from '../events/change-events.ts';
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
import { chunkSource } from './chunk-source.ts';
import { ReplicationStream } from './replication-stream.ts';
import { describeRun, findFork, runEntries, type ServerRun } from './server-run.ts';
import {
  createSlot,
  dropSlot,
  ensurePublication,
  type FoundSlot,
  findSlot,
  type Slot,
  SlotInUseError,
} from './slot.ts';
import { Snapshot } from './snapshot.ts';
import { TableWatch } from './table-watch.ts';

/** pgoutput sends logical decoding messages since PostgreSQL 14. */
const MESSAGES_SINCE_VERSION = 140_000;
/** SQLSTATEs: object_in_use, and duplicate_object if another connector has just created the slot. */
const SLOT_TAKEN = ['55006', '42710'];

export class Session implements CaptureSession {
  private readonly options: SessionOptions<PostgresEvents> & { readonly config: PostgresConfig };
  private readonly connections: PostgresConnection[] = [];
  private stream: ReplicationStream | null = null;
  /** The highest commit LSN that this session has resumed from or emitted. */
  private reachedLsn = 0n;
  /** Null if the connector only takes a snapshot. */
  private watch: TableWatch | null = null;
  private runEntries: Flat = {};
  private snapshots: IncrementalSnapshots<string> | null = null;
  private batches: AsyncGenerator<SourceRecord[]> | null = null;

  constructor(options: SessionOptions<PostgresEvents>) {
    this.options = { ...options, config: options.events.config };
  }

  /** When this resolves, the session holds the slot, so every later change will be captured. */
  async open(): Promise<void> {
    const { config, events, offset, isFirst } = this.options;
    const mode = config['snapshot.mode'];
    const sql = await this.connect(false);
    if (config['database.initial.statements'])
      await sql.query(config['database.initial.statements']);
    const catalog = new Catalog(sql);
    const snapshot = new Snapshot(sql, catalog, config, events);
    const isFreshStart =
      offset === null || isSnapshotIncomplete(offset) || (mode === 'always' && isFirst);
    if (mode === 'initial_only') {
      const point = isFreshStart ? await snapshot.begin({ lsn: 0n, snapshotName: null }) : null;
      this.batches = this.run({ sql, catalog, snapshot, point, changes: null });
      return;
    }
    try {
      const replication = await this.connect(true);
      const { slot, hasGap } = await this.prepareSlot(sql, replication, catalog, isFreshStart);
      const isSnapshotDue = (isFreshStart || hasGap) && mode !== 'no_data' && mode !== 'never';
      const point = isSnapshotDue ? await snapshot.begin(slot) : null;
      const isResuming = point === null && offset !== null && slot.snapshotName === null;
      const start = isResuming
        ? offset
        : snapshotOffset(point ?? { lsn: slot.lsn, txId: 0n, timeMicros: 0n }, true);
      // The stream starts ahead of the snapshot, so that no other connector can take the slot meanwhile.
      await this.startStream(sql, replication, start);
      const changes = new StreamEvents(events, config, {
        ...this.entries,
        ...withoutProgress(start),
      });
      this.batches = this.run({ sql, catalog, snapshot, point, changes });
    } catch (error) {
      throw SLOT_TAKEN.includes(sqlStateOf(error)!)
        ? new SlotInUseError(config['slot.name'])
        : error;
    }
  }

  async next(): Promise<SourceRecord[]> {
    const { done, value } = await this.batches!.next();
    if (done) await sleep(IDLE_POLL_MS, this.options.context.signal);
    const offset = done ? null : value.at(-1)?.position.offset;
    if (offset) this.reachedLsn = commitLsnOf(offset) ?? this.reachedLsn;
    return done ? [] : value;
  }

  confirm(lsn: bigint): void {
    // A higher LSN is that of an earlier session, perhaps on a server that has since been replaced.
    if (lsn <= this.reachedLsn) this.stream?.confirm(lsn);
  }

  close(): void {
    this.stream?.close();
    this.snapshots?.close();
    for (const connection of this.connections.splice(0)) connection.close();
  }

  /** The entries of every offset, by which a later session recognizes the server and the tables. */
  private get entries(): Flat {
    return { ...this.runEntries, ...this.watch?.entries };
  }

  /** `hasGap` means that a snapshot must replace changes which the slot cannot send. */
  private async prepareSlot(
    sql: PostgresConnection,
    replication: PostgresConnection,
    catalog: Catalog,
    isFreshStart: boolean,
  ): Promise<{ readonly slot: Slot; readonly hasGap: boolean }> {
    const { config, events } = this.options;
    const name = config['slot.name'];
    const found = await findSlot(sql, name);
    const run = await describeRun(sql, replication);
    this.runEntries = runEntries(run);
    const loss = await this.findLoss(sql, found, run, isFreshStart);
    const recovers =
      config['snapshot.mode'] === 'when_needed' || config['snapshot.mode'] === 'always';
    if (loss !== null && !recovers) {
      const reset = found?.isInvalidated ? 'drop the slot and reset' : 'reset';
      throw new ConnectError(
        `${loss}. To take a new snapshot, set snapshot.mode=when_needed, or ${reset} the connector's offsets.`,
      );
    }
    const hasGap = loss !== null || (!isFreshStart && this.isSlotPastOffset(found, recovers));
    const captured = (await catalog.tables()).filter((table) => events.captures(table));
    this.watch = new TableWatch(catalog, events);
    if (!isFreshStart && !hasGap) await this.watch.compareWith(this.options.offset!);
    await ensurePublication(sql, config, captured);
    await this.watch.start();
    if (found !== null && loss === null) return { slot: found, hasGap };
    if (loss !== null) this.options.context.log.warn(`${loss}; taking a new snapshot`);
    if (found !== null) await dropSlot(replication, name);
    return { slot: await createSlot(replication, name), hasGap };
  }

  /** Returns why the stream cannot continue, or null. */
  private async findLoss(
    sql: PostgresConnection,
    slot: FoundSlot | null,
    run: ServerRun,
    isFreshStart: boolean,
  ): Promise<string | null> {
    const { config, offset } = this.options;
    const subject = `The replication slot ${config['slot.name']}`;
    if (slot?.isInvalidated) return `${subject} has been invalidated, so changes are lost`;
    if (isFreshStart || (slot === null && config['slot.drop.on.stop'])) return null;
    if (slot === null)
      return `${subject} no longer exists, so the changes since the stored offset are lost`;
    return findFork(sql, config, { run, slot, offset: offset! });
  }

  /**
   * Returns whether a snapshot is due because the slot starts after the offset. A task may have stopped between replacing
   * a lost slot and storing the first offset of its snapshot.
   */
  private isSlotPastOffset(slot: Slot | null, recovers: boolean): boolean {
    const { config, context, offset } = this.options;
    if (slot !== null && !isSlotAhead(slot.lsn, offset!)) return false;
    if (recovers || config['slot.drop.on.stop']) return recovers;
    // This is no failure, because Java's driver can advance a slot over log records of no interest.
    context.log.warn(
      `the replication slot ${config['slot.name']} is ahead of the stored offset; changes between the two are not captured`,
    );
    return false;
  }

  private async startStream(
    sql: PostgresConnection,
    replication: PostgresConnection,
    start: Flat,
  ): Promise<void> {
    const [version] = await sql.rows('SHOW server_version_num');
    const hasMessages = Number(version![0]) >= MESSAGES_SINCE_VERSION;
    const fromLsn = commitLsnOf(start) ?? 0n;
    this.reachedLsn = fromLsn;
    this.stream = new ReplicationStream(replication, this.options.config, fromLsn, hasMessages);
    await this.stream.started();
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
    catalog,
    snapshot,
    point,
    changes,
  }: Opened): AsyncGenerator<SourceRecord[]> {
    const { config, context } = this.options;
    const signalPosition = signalPositionOf(this.options.offset);
    if (point !== null) {
      await sleep(config['snapshot.delay.ms'], context.signal);
      yield* snapshot.records(point, { ...signalPosition, ...this.entries });
      if (changes !== null) await sleep(config['streaming.delay.ms'], context.signal);
    }
    if (changes === null) return this.close();
    const { events } = this.options;
    const stream = this.stream!;
    const parts = { sql, catalog, events, changes, stream };
    const offset = point === null ? (this.options.offset ?? {}) : signalPosition;
    this.snapshots = IncrementalSnapshots.open(
      events,
      () => chunkSource(parts),
      offset,
      context.log,
    );
    changes.records.observer = this.snapshots;
    const source: ChangeStream = {
      read: (waitMs) => this.read(changes, catalog, waitMs),
      position: () => changes.currentPosition(stream.idleLsn),
      execute: (text) => sql.query(text),
    };
    yield* streamBatches(events, source, this.snapshots);
  }

  private async read(
    changes: StreamEvents,
    catalog: Catalog,
    waitMs: number,
  ): Promise<SourceRecord[]> {
    const { config, events } = this.options;
    const taken = await this.stream!.take(config['max.batch.size'], waitMs);
    await this.watch!.check();
    changes.entries = this.entries;
    for (const { lsn, message } of taken) {
      if (message.type !== 'RELATION') {
        changes.apply(lsn, message);
        continue;
      }
      const { relation } = message;
      changes.define(
        relation.id,
        events.captures(relation) ? events.mapTable(await catalog.describe(relation)) : null,
      );
    }
    return changes.records.take();
  }
}

type Opened = {
  readonly sql: PostgresConnection;
  readonly catalog: Catalog;
  readonly snapshot: Snapshot;
  /** Null if no snapshot is due. */
  readonly point: SnapshotPoint | null;
  /** Null if the connector only takes a snapshot. */
  readonly changes: StreamEvents | null;
};

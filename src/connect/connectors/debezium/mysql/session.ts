/** One run of the connector, from connecting until the first failure: the snapshot if one is due, then the binlog. */
import { randomInt } from 'node:crypto';
import { nowMs } from '../../../../platform/real-time.ts';
import { sleep } from '../../../../platform/timers.ts';
import { ConnectError, RetriableError } from '../../../data/errors.ts';
import type { Flat, SourceRecord } from '../../../data/record.ts';
import type { MysqlConnection } from '../../sql/mysql-connection.ts';
import { BATCH_BYTES } from '../../sql/row-queue.ts';
import type { CaptureSession, SessionOptions } from '../common/capture-task.ts';
import { queueBytesMax } from '../common/settings.ts';
import { type ChangeStream, IDLE_POLL_MS, streamBatches } from '../common/stream-batches.ts';
import { IncrementalSnapshots } from '../signals/incremental-snapshots.ts';
import { signalPositionOf, withoutProgress } from '../signals/progress.ts';
import { BinlogStream, BinlogUnavailableError } from './binlog/binlog-stream.ts';
import { type GtidSet, parseGtidSet } from './binlog/gtid-set.ts';
import { findBlindSpots } from './blind-spots.ts';
import { chunkSource } from './chunk-source.ts';
import { BinlogEvents } from './events/binlog-events.ts';
import { BinlogPosition } from './events/binlog-position.ts';
import type { MysqlEvents } from './events/mysql-events.ts';
import { isReplaced, readFileId } from './file-id.ts';
import { HistoryTopic } from './history-topic.ts';
import type { MysqlConfig } from './mysql-config.ts';
import {
  comparePositions,
  filePositionOf,
  gtidsOf,
  isSnapshotIncomplete,
  precedes,
} from './offsets.ts';
import { replay, statementKey } from './schema/history.ts';
import { ServerSchema } from './schema/server-schema.ts';
import {
  connect,
  describeServer,
  findLogEnd,
  initialStatements,
  type OpenServer,
  offsetAt,
  readCharsets,
  readCodeTable,
  type ServerFacts,
} from './server.ts';
import { Snapshot } from './snapshot.ts';

/** Where the stream starts, and the definitions of the tables there. */
type Start = { readonly offset: Flat; readonly schema: ServerSchema };

type OpenStream = { readonly stream: BinlogStream; close(): void };

const HEARTBEATS_PER_CHECK = 5;
const CAUSES = 'so the server was replaced or restored, or its binlog was reset';

export class Session implements CaptureSession {
  offset: Flat | null = null;
  private readonly options: SessionOptions<MysqlEvents>;
  private readonly config: MysqlConfig;
  private readonly history: HistoryTopic;
  private readonly resources: { close(): void }[];
  /** The statements that the history has. The task reads some again if it stopped before it stored their offsets. */
  private readonly recorded = new Set<string | null>();
  private sql!: MysqlConnection;
  private facts!: ServerFacts;
  private failure: unknown = null;
  private idleHeartbeats = 0;
  private batches: AsyncGenerator<SourceRecord[]> | null = null;

  constructor(options: SessionOptions<MysqlEvents>) {
    this.options = options;
    this.config = options.events.config;
    this.history = new HistoryTopic(this.config);
    this.resources = [this.history];
    options.context.signal.addEventListener('abort', this.close);
  }

  async open(): Promise<void> {
    const { events, offset, isFirst } = this.options;
    const mode = this.config['snapshot.mode'];
    this.sql = await this.connect(initialStatements(this.config));
    this.facts = await describeServer(this.sql);
    const isComplete = offset !== null && !isSnapshotIncomplete(offset);
    if (mode === 'initial_only') {
      if (!isComplete) this.batches = await this.snapshotOnly();
      return;
    }
    if (this.facts.binlogProblem !== null) throw new ConnectError(this.facts.binlogProblem);
    await this.history.prepare(events.environment.warn);
    if (mode.endsWith('recovery') && !isComplete)
      throw new ConnectError(`snapshot.mode=${mode} needs a stored offset`);
    if (isComplete && !(mode === 'always' && isFirst)) this.batches = await this.resume(offset);
    this.batches ??= await this.snapshotAndStream(offset === null || isComplete ? null : offset);
  }

  async next(): Promise<SourceRecord[]> {
    const result = await this.batches?.next();
    if (result?.done === false) return result.value;
    this.close();
    await sleep(IDLE_POLL_MS, this.options.context.signal);
    return [];
  }

  readonly close: () => void = () => {
    this.options.context.signal.removeEventListener('abort', this.close);
    for (const resource of this.resources.splice(0)) resource.close();
  };

  private get server(): OpenServer {
    const { sql, facts, config } = this;
    return {
      sql,
      facts,
      silenceMs: config['connect.keep.alive.interval.ms'],
      connect: () => connect(config, this.options.context.signal),
    };
  }

  /** Returns null if a new snapshot must replace changes that are lost. */
  private async resume(offset: Flat): Promise<AsyncGenerator<SourceRecord[]> | null> {
    const mode = this.config['snapshot.mode'];
    const opened = await this.openStream(offset);
    const schema = typeof opened === 'string' ? null : await this.recoverSchema(offset);
    if (typeof opened !== 'string') {
      if (schema !== null) {
        await this.warnOfBlindSpots(schema);
        return this.changes({ offset, schema }, opened.stream);
      }
      if (mode.endsWith('recovery'))
        return this.changes({ offset, schema: await this.rebuildHistory(offset) }, opened.stream);
      opened.close();
    }
    const loss =
      typeof opened === 'string'
        ? opened
        : `The schema history ${this.history.name} has no record up to the stored offset`;
    if (mode !== 'when_needed' && mode !== 'always') {
      const recovery =
        typeof opened === 'string'
          ? ''
          : ' If no table has been altered since, snapshot.mode=recovery rebuilds the history.';
      throw new ConnectError(
        `${loss}. To take a new snapshot, set snapshot.mode=when_needed, or reset the connector's offsets.${recovery}`,
      );
    }
    this.options.context.log.warn(`${loss}; taking a new snapshot`);
    return null;
  }

  private async snapshotOnly(): Promise<AsyncGenerator<SourceRecord[]>> {
    const { snapshot, offset } = await this.beginSnapshot();
    return snapshot.records(offset, true);
  }

  /** `interrupted` is the offset of a snapshot that did not complete. */
  private async snapshotAndStream(
    interrupted: Flat | null,
  ): Promise<AsyncGenerator<SourceRecord[]>> {
    const { snapshot, offset } = await this.beginSnapshot();
    const earlier = interrupted && (await this.findEarlierStart(interrupted, snapshot.schema));
    if (earlier === null) {
      this.recorded.clear();
      await this.history.append(snapshot.historyRecords(offset));
    }
    const start = { ...offset, ...signalPositionOf(this.options.offset) };
    return this.run(snapshot, earlier ?? { offset: start, schema: snapshot.schema });
  }

  private async beginSnapshot(): Promise<{ readonly snapshot: Snapshot; readonly offset: Flat }> {
    await sleep(this.config['snapshot.delay.ms'], this.options.context.signal);
    const snapshot = new Snapshot(this.server, this.options.events);
    const end = await snapshot.begin(() => this.connect());
    const isStreamed = this.config['snapshot.mode'] !== 'initial_only';
    if (isStreamed) await this.warnOfBlindSpots(snapshot.schema);
    const fileId = isStreamed ? await readFileId(this.server, end) : null;
    return { snapshot, offset: offsetAt(end, this.facts, fileId) };
  }

  private async warnOfBlindSpots({ tables }: ServerSchema): Promise<void> {
    const { events } = this.options;
    for (const warning of await findBlindSpots(this.sql, this.facts, events, tables))
      events.warnOnce(warning);
  }

  /**
   * Rows that an interrupted snapshot has emitted may since have been deleted. If the binlog still allows it, the stream
   * therefore starts where that snapshot did, and repeats some changes that the new one has seen.
   */
  private async findEarlierStart(interrupted: Flat, current: ServerSchema): Promise<Start | null> {
    const { snapshot: _, snapshot_completed: __, ...offset } = interrupted;
    const opened = await this.openStream(offset);
    if (typeof opened === 'string') return null;
    opened.close();
    const schema = await this.recoverSchema(offset);
    const isUsable = current.tables.every(
      (table) => !this.options.events.captures(table) || schema?.find(table) !== undefined,
    );
    return schema !== null && isUsable ? { offset, schema } : null;
  }

  private async rebuildHistory(offset: Flat): Promise<ServerSchema> {
    const { snapshot } = await this.beginSnapshot();
    await snapshot.end();
    await this.history.append(snapshot.historyRecords(withoutProgress(offset)));
    return snapshot.schema;
  }

  /** Returns the definitions at an offset, or null if the history has none. */
  private async recoverSchema(offset: Flat): Promise<ServerSchema | null> {
    const { facts, recorded } = this;
    const schema = new ServerSchema(facts);
    const [start, gtids] = [filePositionOf(offset), this.gtidsOf(offset)];
    let isEmpty = true;
    await this.history.read((record) => {
      const key = statementKey(record, gtids !== null);
      // After a snapshot, the same positions may stand for other statements, on another server.
      if (key === null) recorded.clear();
      else if (recorded.has(key)) return;
      else recorded.add(key);
      if (!precedes(record.position, start, gtids, facts.isMariadb)) return;
      replay(schema, record, (table) => this.options.events.recordsTable(table));
      isEmpty = false;
    });
    return isEmpty ? null : schema;
  }

  private gtidsOf(offset: Flat): GtidSet | null {
    return this.facts.hasGtids ? gtidsOf(offset, this.facts.isMariadb) : null;
  }

  /** Returns why the server's binlog is not the one of the offset, or null. */
  private async findFork(offset: Flat): Promise<string | null> {
    const { facts } = this;
    const gtids = this.gtidsOf(offset);
    const { file, pos } = filePositionOf(offset);
    if (
      gtids !== null &&
      !parseGtidSet((await findLogEnd(this.sql, facts)).gtids!, facts.isMariadb).contains(gtids)
    )
      return `The server lacks transactions of the stored offset (${gtids}), ${CAUSES}, or it was behind at a failover`;
    // Nothing but its UUID ties a file position, or an empty set of transactions, to a server.
    if (!gtids?.toString() && (offset['server_uuid'] ?? facts.uuid) !== facts.uuid)
      return `The stored offset ${file}:${pos} belongs to the server ${offset['server_uuid']}, not to this one`;
    if (await isReplaced(this.server, offset))
      return `The binlog ${file} of the stored offset is not this server's, ${CAUSES}`;
    return null;
  }

  /** Starts reading the binlog after an offset, or returns why the server cannot continue from there. */
  private async openStream(offset: Flat): Promise<OpenStream | string> {
    const { config, facts } = this;
    const gtids = this.gtidsOf(offset);
    const { file, pos } = filePositionOf(offset);
    const fork = await this.findFork(offset);
    if (fork !== null) return fork;
    const connection = await this.connect();
    try {
      const stream = await BinlogStream.open(connection, {
        ...{ gtids, file, position: pos, queueBytesMax: queueBytesMax(config) },
        replicaId: config['database.server.id'] || randomInt(2 ** 30, 2 ** 31),
        annotates: facts.isMariadb && config['include.query'],
        silenceMs: config['connect.keep.alive.interval.ms'],
      });
      return { stream, close: connection.close };
    } catch (error) {
      if (!(error instanceof BinlogUnavailableError)) throw error;
      connection.close();
      return `The binlog does not continue from the stored offset ${file}:${pos}, as after a purge or a reset (${error.message})`;
    }
  }

  private async *run(snapshot: Snapshot, start: Start): AsyncGenerator<SourceRecord[]> {
    const { config } = this;
    const { events, context } = this.options;
    const hasRows =
      config['snapshot.mode'] !== 'no_data' && config['snapshot.mode'] !== 'schema_only';
    yield* snapshot.records(start.offset, hasRows);
    this.offset = start.offset;
    // Without a stored offset, a restart would begin at a later position and miss the changes in between.
    const needsOffset = !hasRows && !config['include.schema.changes'];
    yield needsOffset
      ? [events.heartbeat({ partition: events.partition, offset: start.offset })]
      : [];
    await sleep(config['streaming.delay.ms'], context.signal);
    const opened = await this.openStream(start.offset);
    // The next session decides between failing and a new snapshot.
    if (typeof opened === 'string') throw new RetriableError(opened);
    yield* this.changes(start, opened.stream);
  }

  private async *changes(
    { offset, schema }: Start,
    binlog: BinlogStream,
  ): AsyncGenerator<SourceRecord[]> {
    const { sql, facts } = this;
    const { events, context } = this.options;
    const at = new BinlogPosition(offset, this.gtidsOf(offset), facts.uuid);
    const changes = new BinlogEvents(
      events,
      schema,
      await readCharsets(sql, facts),
      at,
      withoutProgress(offset),
    );
    const snapshots = IncrementalSnapshots.open(
      events,
      () => chunkSource(sql, facts, events, changes),
      offset,
      context.log,
    );
    if (snapshots !== null) this.resources.push(snapshots);
    changes.records.observer = snapshots;
    const stream: ChangeStream = {
      read: (waitMs) => this.read(binlog, changes, waitMs),
      position: () => changes.currentPosition(),
      execute: (text) => sql.run(text),
    };
    try {
      for await (const records of streamBatches(events, stream, snapshots)) {
        this.offset = (snapshots?.withProgress(stream.position()) ?? stream.position()).offset;
        yield records;
        if (this.idleHeartbeats >= HEARTBEATS_PER_CHECK) await this.checkForReset(at);
      }
    } catch (error) {
      if (!(error instanceof BinlogUnavailableError)) throw error;
      // The next session decides between failing and a new snapshot, unless it would only meet this error again.
      const opened = await this.openStream(this.offset ?? offset);
      throw typeof opened === 'string' ? new RetriableError(opened) : error;
    }
  }

  /** After a reset of the binlog, the server may keep waiting at the end of the deleted file, and only send heartbeats. */
  private async checkForReset(at: BinlogPosition): Promise<void> {
    this.idleHeartbeats = 0;
    if (comparePositions(await findLogEnd(this.sql, this.facts), at.current) === 0) return;
    const fork = await this.findFork(this.offset!);
    if (fork !== null) throw new RetriableError(fork);
  }

  private async read(
    binlog: BinlogStream,
    changes: BinlogEvents,
    waitMs: number,
  ): Promise<SourceRecord[]> {
    const { records, history, at } = changes;
    const countMax = this.config['max.batch.size'];
    if (this.failure !== null) throw this.failure;
    try {
      const endMs = nowMs() + waitMs;
      for (let bytes = 0, hasWaited = false; records.count < countMax && bytes < BATCH_BYTES; ) {
        const event = binlog.next();
        if (event !== null) {
          for (
            let name = changes.findMissingCharset(event);
            name;
            name = changes.findMissingCharset(event)
          )
            changes.charsets.add(name, await readCodeTable(this.sql, name));
          changes.apply(event);
          this.idleHeartbeats = event.body.type === 'HEARTBEAT' ? this.idleHeartbeats + 1 : 0;
          bytes += event.decodedBytes;
        } else if (records.count > 0 || (hasWaited && nowMs() >= endMs)) break;
        else {
          await binlog.wait(Math.max(endMs - nowMs(), 0));
          hasWaited = true;
        }
      }
    } catch (error) {
      // The changes that precede a failure are emitted first.
      records.discard();
      changes.halt();
      if (records.count === 0) throw error;
      this.failure = error;
    }
    await this.history.append(
      history.splice(0).filter((it) => !this.recorded.has(statementKey(it, at.gtids !== null))),
    );
    return records.take();
  }

  private async connect(statements: readonly string[] = []): Promise<MysqlConnection> {
    const connection = await connect(this.config, this.options.context.signal, statements);
    this.resources.push(connection);
    return connection;
  }
}

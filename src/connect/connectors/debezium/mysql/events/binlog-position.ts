/** Tracks where the stream is in the binlog, and from which offset it could resume there. */
import type { Flat } from '../../../../data/record.ts';
import type { BinlogEvent } from '../binlog/events.ts';
import type { Gtid, GtidSet } from '../binlog/gtid-set.ts';
import { comparePositions, type FilePosition, filePositionOf } from '../offsets.ts';

export class BinlogPosition {
  /** The current event's place, as change events name it. */
  readonly place: {
    timeMicros: bigint;
    file: string;
    pos: number;
    serverId: number;
    gtid: string | null;
    row: number;
    threadId: bigint | null;
    query: string | null;
  };
  /** The complete transactions, or null if the stream follows file positions. */
  readonly gtids: GtidSet | null;
  latestGtid: Gtid | null = null;
  /** Whether the current statement has not taken effect, or never will. */
  isTentative = false;
  private readonly serverUuid: string | null;
  private fileId: Flat[string];
  private gtidsText: string | null = null;
  /** The position after the current event. */
  private end: number;
  private seconds: number;
  /** The group of events that a GTID event has opened: a transaction, or a single statement. */
  private group: { readonly gtid: Gtid | null; readonly hasTime: boolean } | null = null;
  /** Where the current transaction starts, and how many of its events precede the current one. */
  private transaction: { readonly pos: number; eventCount: number } | null = null;
  /** The stored offset, until the stream has repeated what its transaction had emitted. */
  private resumed: (FilePosition & { readonly event: number; readonly row: number }) | null;

  constructor(start: Flat, gtids: GtidSet | null, serverUuid: string | null) {
    const { file, pos } = filePositionOf(start);
    const [event, row] = [Number(start['event'] ?? 0), Number(start['row'] ?? 0)];
    this.seconds = Number(start['ts_sec'] ?? 0);
    this.place = {
      timeMicros: 0n,
      file,
      pos,
      serverId: 0,
      gtid: null,
      row: 0,
      threadId: null,
      query: null,
    };
    this.gtids = gtids;
    this.serverUuid = serverUuid;
    this.fileId = start['file_id'] ?? null;
    this.end = pos;
    this.resumed = event + row > 0 ? { file, pos, event, row } : null;
  }

  get isInTransaction(): boolean {
    return this.transaction !== null;
  }

  /** Whether the stream is between transactions, and has nothing left to repeat. */
  get isSettled(): boolean {
    return this.group === null && this.transaction === null && this.resumed === null;
  }

  get current(): FilePosition {
    return { file: this.place.file, pos: this.end };
  }

  get transactionId(): string | null {
    if (this.transaction === null) return null;
    return this.place.gtid ?? `file=${this.place.file},pos=${this.transaction.pos}`;
  }

  advance({ seconds, serverId, end, sizeBytes, body }: BinlogEvent): void {
    const { place } = this;
    if (body.type === 'HEARTBEAT') {
      if (body.file === place.file && this.group === null)
        this.end = Math.max(this.end, body.position);
      return;
    }
    if (body.type === 'ROTATE') {
      this.fileId = null;
      [place.file, this.end] = [body.file, body.position];
      // A transaction lies in one file. Only a crash of the server can have cut one off, which is then rolled back.
      [this.group, this.transaction] = [null, null];
      return;
    }
    if (body.type === 'FORMAT') this.fileId = body.fileId;
    if (this.transaction !== null) this.transaction.eventCount++;
    if (end >= this.end) [place.pos, this.end] = [end - sizeBytes, end];
    place.serverId = serverId;
    place.row = 0;
    if (body.type === 'GTID') {
      this.group = { gtid: body.gtid, hasTime: body.commitMicros !== null };
      this.latestGtid = body.gtid;
      this.isTentative = body.isTentative === true;
      place.gtid = body.gtid?.text ?? null;
      if (body.commitMicros !== null) this.setTime(body.commitMicros);
    }
    if (this.group?.hasTime !== true && seconds !== 0) this.setTime(BigInt(seconds) * 1_000_000n);
  }

  begin(threadId: number | null): void {
    const { place, resumed } = this;
    this.transaction = { pos: place.pos, eventCount: 0 };
    place.threadId = threadId === null ? null : BigInt(threadId);
    // After a failover, the transaction's events may be split differently, so they are emitted again.
    if (resumed !== null && comparePositions(resumed, place) !== 0) this.resumed = null;
  }

  /** Ends a transaction, or a statement outside of one. */
  commit(): void {
    const gtid = this.group?.gtid ?? null;
    if (gtid !== null) this.gtids?.add(gtid);
    [this.gtidsText, this.group, this.transaction, this.resumed] = [null, null, null, null];
    [this.place.threadId, this.place.query] = [null, null];
  }

  /** Returns whether the current event, or a row of it, was emitted before the stored offset was. */
  wasEmitted(row: number = Infinity): boolean {
    const { resumed, transaction } = this;
    if (resumed === null || transaction === null) return false;
    return (
      transaction.eventCount < resumed.event ||
      (transaction.eventCount === resumed.event && row < resumed.row)
    );
  }

  /** Returns the offset after the current event, or after its first `rowCount` rows. */
  offset(rowCount: number = 0): Flat {
    const { place, transaction } = this;
    const offset: Record<string, Flat[string]> = {
      ts_sec: this.seconds,
      file: place.file,
      pos: transaction?.pos ?? this.end,
    };
    this.gtidsText ??= this.gtids?.toString() ?? null;
    if (this.gtidsText !== null) offset['gtids'] = this.gtidsText;
    if (rowCount > 0) offset['row'] = rowCount;
    if (place.serverId !== 0) offset['server_id'] = place.serverId;
    if (transaction !== null) offset['event'] = transaction.eventCount + (rowCount > 0 ? 0 : 1);
    if (this.serverUuid !== null) offset['server_uuid'] = this.serverUuid;
    if (this.fileId !== null) [offset['file_id'], offset['file_id_of']] = [this.fileId, place.file];
    return offset;
  }

  private setTime(micros: bigint): void {
    this.place.timeMicros = micros;
    this.seconds = Number(micros / 1_000_000n);
  }
}

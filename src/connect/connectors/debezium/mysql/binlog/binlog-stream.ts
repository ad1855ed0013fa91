/**
 * Requests the binlog as a replica does, and reads its events into a bounded queue. `mysql2` connects and authenticates;
 * it has no supported way to read a binlog, so this class then takes over its socket.
 */
import type { Duplex } from 'node:stream';
import { crc32 } from 'node:zlib';
import { messageOf } from '../../../../../base/error-message.ts';
import { nowMs } from '../../../../../platform/real-time.ts';
import { waitAtMost, yieldToEventLoop } from '../../../../../platform/timers.ts';
import { ConnectError, RetriableError } from '../../../../data/errors.ts';
import { type MysqlConnection, mysqlError } from '../../../sql/mysql-connection.ts';
import { BATCH_BYTES } from '../../../sql/row-queue.ts';
import { type BinlogEvent, CHECKSUM_BYTES, decodeEvent, FORMAT_DESCRIPTION } from './events.ts';
import { type GtidSet, MysqlGtidSet } from './gtid-set.ts';

export type StreamOptions = {
  readonly replicaId: number;
  /** The stream starts after these transactions, or else at the file position. */
  readonly gtids: GtidSet | null;
  readonly file: string;
  readonly position: number;
  /** Whether MariaDB sends the statement of each row change. */
  readonly annotates: boolean;
  /** Whether the server ends the stream at the end of the binlog. */
  readonly ends?: boolean;
  readonly queueBytesMax: number;
  /** The connection counts as lost if the server, which sends heartbeats, is silent for this long. */
  readonly silenceMs: number;
};

/** The server cannot send the binlog from the requested position. */
export class BinlogUnavailableError extends ConnectError {}

/** The server has ended the stream, as it does at the end of the binlog if it was asked to. */
class StreamEndedError extends RetriableError {}

const [DUMP, DUMP_GTID] = [0x12, 0x1e];
const [NON_BLOCKING, SEND_ANNOTATIONS, THROUGH_GTID] = [1, 2, 4];
const [END_PACKET, ERROR_PACKET] = [0xfe, 0xff];
const FATAL_READ_ERROR = 1236;
const PACKET_HEADER_BYTES = 4;
/** A packet of this size is continued by the next one. */
const FULL_PACKET_BYTES = 0xff_ffff;
const HEARTBEAT_MS = 1000;
/** MariaDB's capability level from which a replica receives GTID events. */
const MARIADB_GTID_CAPABILITY = 4;

export class BinlogStream {
  private readonly socket: Duplex;
  private readonly options: StreamOptions;
  /** Received bytes that have not been split into packets. */
  private chunks: Buffer[] = [];
  private chunkBytes = 0;
  /** How many bytes `chunks` needs to complete the next packet, which may be larger than the queue. */
  private missingBytes = 0;
  private current: Buffer = Buffer.alloc(0);
  private at = 0;
  /** The leading packets of an event of more than 16 MiB. */
  private parts: Buffer[] = [];
  /** The rest of a compressed transaction. */
  private payload: { events: Buffer; readonly outer: BinlogEvent } | null = null;
  /** The event that `open` has waited for. */
  private first: BinlogEvent | null = null;
  private hasChecksums = false;
  private heardAtMs = nowMs();
  private failure: Error | null = null;
  private wake: (() => void) | null = null;

  /** Resolves when the server has accepted the position. Throws `BinlogUnavailableError` if it does not. */
  static async open(connection: MysqlConnection, options: StreamOptions): Promise<BinlogStream> {
    const { gtids } = options;
    const variables = [
      // No event has a checksum until a format description says so.
      ...['master', 'source'].map((name) => `@${name}_binlog_checksum = 'NONE'`),
      ...['master', 'source'].map(
        (name) =>
          `@${name}_heartbeat_period = ${Math.min(HEARTBEAT_MS, options.silenceMs / 2) * 1e6}`,
      ),
      `@mariadb_slave_capability = ${MARIADB_GTID_CAPABILITY}`,
      ...(gtids === null || gtids instanceof MysqlGtidSet
        ? []
        : [`@slave_connect_state = '${gtids}'`, '@slave_gtid_strict_mode = 1']),
    ];
    await connection.run(`SET ${variables.join(', ')}`);
    const stream = new BinlogStream(connection.socket, options);
    for (stream.first = stream.next(); stream.first === null; stream.first = stream.next())
      await stream.wait(options.silenceMs);
    return stream;
  }

  private constructor(socket: Duplex, options: StreamOptions) {
    this.socket = socket;
    this.options = options;
    socket.removeAllListeners('data');
    socket.on('data', (chunk: Buffer) => {
      this.chunks.push(chunk);
      this.chunkBytes += chunk.length;
      this.heardAtMs = nowMs();
      if (this.chunkBytes < this.missingBytes) return;
      if (this.chunkBytes >= Math.min(options.queueBytesMax, BATCH_BYTES)) socket.pause();
      this.wake?.();
    });
    socket.on('close', () => {
      this.failure ??= new RetriableError('MySQL: the binlog connection is closed');
      this.wake?.();
    });
    socket.write(dumpRequest(options));
  }

  /** Returns the next event that has arrived, or null. */
  next(): BinlogEvent | null {
    try {
      const event = this.first ?? this.nextInPayload() ?? this.nextInStream();
      this.first = null;
      if (event?.body.type !== 'PAYLOAD') return event;
      this.payload = { events: event.body.events, outer: event };
      return this.next();
    } catch (cause) {
      if (cause instanceof ConnectError) throw cause;
      throw new ConnectError(`Cannot decode an event of the binlog: ${messageOf(cause)}`, {
        cause,
      });
    }
  }

  /** Waits at most `waitMs` for more bytes, after `next` has returned null. Throws if the connection is lost. */
  async wait(waitMs: number): Promise<void> {
    if (this.failure !== null) throw this.failure;
    if (this.socket.isPaused()) this.heardAtMs = nowMs();
    this.socket.resume();
    const before = this.chunkBytes;
    await waitAtMost(
      new Promise<void>((resolve) => {
        this.wake = resolve;
      }),
      waitMs,
    );
    // One turn of the event loop lets the socket deliver what it has, so that batches are large under load.
    await yieldToEventLoop();
    if (this.chunkBytes === before && nowMs() - this.heardAtMs >= this.options.silenceMs)
      throw new RetriableError(`MySQL has sent nothing for ${this.options.silenceMs} ms`);
  }

  /** An event of a compressed transaction has the position of the whole transaction. */
  private nextInPayload(): BinlogEvent | null {
    const { payload } = this;
    if (payload === null) return null;
    const length = payload.events.readUInt32LE(9);
    const event = decodeEvent(payload.events.subarray(0, length));
    payload.events = payload.events.subarray(length);
    if (payload.events.length === 0) this.payload = null;
    return { ...event, end: payload.outer.end, sizeBytes: payload.outer.sizeBytes };
  }

  private nextInStream(): BinlogEvent | null {
    const packet = this.nextPacket();
    if (packet === null) return null;
    if (packet[0] === ERROR_PACKET) throw serverError(packet);
    if (packet[0] === END_PACKET) throw new StreamEndedError('MySQL ended the binlog stream');
    // A format description always has room for a checksum, and names the algorithm just before it.
    if (packet[5] === FORMAT_DESCRIPTION) this.hasChecksums = packet.at(-CHECKSUM_BYTES - 1) === 1;
    else if (this.hasChecksums) {
      const end = packet.length - CHECKSUM_BYTES;
      const bytes = packet.subarray(1, end);
      if (crc32(bytes) !== packet.readUInt32LE(end)) throw new RangeError('its checksum is wrong');
      return decodeEvent(bytes);
    }
    return decodeEvent(packet.subarray(1));
  }

  private nextPacket(): Buffer | null {
    while (this.has(PACKET_HEADER_BYTES)) {
      const length = this.current.readUIntLE(this.at, 3);
      if (!this.has(PACKET_HEADER_BYTES + length)) break;
      const start = this.at + PACKET_HEADER_BYTES;
      this.at = start + length;
      const packet = this.current.subarray(start, this.at);
      if (length === FULL_PACKET_BYTES) this.parts.push(packet);
      else
        return this.parts.length === 0 ? packet : Buffer.concat([...this.parts.splice(0), packet]);
    }
    return null;
  }

  /** Makes `current` hold `length` unread bytes, if that many have arrived. */
  private has(length: number): boolean {
    const unread = this.current.length - this.at;
    if (unread >= length) return true;
    if (unread + this.chunkBytes < length) {
      this.missingBytes = length - unread;
      return false;
    }
    this.current = Buffer.concat([this.current.subarray(this.at), ...this.chunks]);
    [this.at, this.chunks, this.chunkBytes, this.missingBytes] = [0, [], 0, 0];
    return true;
  }
}

/** Reads the binlog up to its end at most, and then closes the connection. */
export async function* scanBinlog(
  connection: MysqlConnection,
  options: Pick<StreamOptions, 'gtids' | 'file' | 'position' | 'silenceMs'>,
): AsyncGenerator<BinlogEvent> {
  try {
    // The ID 0 displaces no other replica.
    const reader = { replicaId: 0, annotates: false, ends: true, queueBytesMax: BATCH_BYTES };
    const stream = await BinlogStream.open(connection, { ...options, ...reader });
    for (;;) {
      const event = stream.next();
      if (event === null) await stream.wait(options.silenceMs);
      else yield event;
    }
  } catch (error) {
    if (!(error instanceof StreamEndedError)) throw error;
  } finally {
    connection.close();
  }
}

function dumpRequest({ replicaId, gtids, file, position, annotates, ends }: StreamOptions): Buffer {
  const int = (value: number, length: number): Buffer => {
    const bytes = Buffer.alloc(length);
    bytes.writeUIntLE(value, 0, Math.min(length, 6));
    return bytes;
  };
  const set = gtids instanceof MysqlGtidSet ? gtids.encode() : null;
  const [name, start] = gtids === null ? [file, position] : ['', 4];
  const body = Buffer.concat(
    set === null
      ? [
          int(DUMP, 1),
          int(start, 4),
          int((annotates ? SEND_ANNOTATIONS : 0) | (ends ? NON_BLOCKING : 0), 2),
          int(replicaId, 4),
          Buffer.from(name),
        ]
      : [
          int(DUMP_GTID, 1),
          int(THROUGH_GTID | (ends ? NON_BLOCKING : 0), 2),
          int(replicaId, 4),
          int(0, 4),
          int(start, 8),
          int(set.length, 4),
          set,
        ],
  );
  return Buffer.concat([int(body.length, PACKET_HEADER_BYTES), body]);
}

function serverError(packet: Buffer): ConnectError {
  const errno = packet.readUInt16LE(1);
  const message = packet.toString('utf8', 3).replace(/^#.{5}/, '');
  if (/same server_uuid\/server_id/.test(message))
    return new ConnectError(
      'Another replica or connector has connected with the same database.server.id',
    );
  return errno === FATAL_READ_ERROR
    ? new BinlogUnavailableError(`MySQL: ${message}`)
    : mysqlError({ errno, message });
}

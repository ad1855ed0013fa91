/** Reads a replication slot into a bounded queue, and reports to the server how far the slot may advance. */

import { quoteName, quoteText } from '../../../../../base/text/sql-quoting.ts';
import {
  clearInterval,
  clearTimeout,
  setInterval,
  setTimeout,
} from '../../../../../platform/real-time.ts';
import { yieldToEventLoop } from '../../../../../platform/timers.ts';
import { RetriableError } from '../../../../data/errors.ts';
import { type PostgresConnection, postgresError } from '../../../sql/postgres-connection.ts';
import { queueBytesMax } from '../../common/settings.ts';
import { formatLsn } from '../offsets.ts';
import type { PostgresConfig } from '../postgres-config.ts';
import { decodeMessage, type LogMessage } from './pgoutput.ts';

export type LogEntry = {
  readonly lsn: bigint;
  readonly message: LogMessage;
  readonly sizeBytes: number;
};

const [XLOG_DATA, KEEPALIVE] = [...'wk'].map((letter) => letter.charCodeAt(0));
const XLOG_HEADER_BYTES = 25;
/** A CopyData message with a standby status update: tag, length, tag, three LSNs, a time and a flag. */
const STATUS = { bytes: 39, writeLsnAt: 6, flushLsnAt: 14 } as const;

export class ReplicationStream {
  private readonly connection: PostgresConnection;
  private readonly queueLengthMax: number;
  private readonly queueBytesMax: number;
  private readonly statusTimer: NodeJS.Timeout;
  private readonly queue: LogEntry[] = [];
  private queueBytes = 0;
  /** The server has sent every transaction that committed before this LSN. */
  private sentLsn = 0n;
  private isStarted = false;
  private awaitsKeepalive = false;
  private failure: Error | null = null;
  private wake: (() => void) | null = null;

  /** Streams the transactions that commit after `fromLsn`, or after the slot's position if that is later. */
  constructor(
    connection: PostgresConnection,
    config: PostgresConfig,
    fromLsn: bigint,
    hasMessages: boolean,
  ) {
    this.connection = connection;
    this.queueLengthMax = config['max.queue.size'];
    this.queueBytesMax = queueBytesMax(config);
    connection.client.connection.once('replicationStart', () => {
      this.isStarted = true;
      this.notify();
    });
    const publication = quoteText(quoteName(config['publication.name']));
    const options = `proto_version '1', publication_names ${publication}${hasMessages ? ", messages 'true'" : ''}`;
    const command = `START_REPLICATION SLOT ${quoteName(config['slot.name'])} LOGICAL ${formatLsn(fromLsn)} (${options})`;
    // The driver passes the messages of a COPY to a query object that it does not know.
    connection.client.query({
      submit: (wire: { query(text: string): void }) => wire.query(command),
      handleCopyData: ({ chunk }: { chunk: Buffer }) => this.receive(chunk),
      handleError: (error: Error) => this.fail(postgresError(error)),
      handleCommandComplete: () =>
        this.fail(new RetriableError('PostgreSQL ended the replication stream')),
      handleReadyForQuery: () => {},
    } as never);
    // While the queue is full, the server's requests for a status are not read.
    this.statusTimer = setInterval(() => this.sendStatus(0n), config['status.update.interval.ms']);
  }

  /** The LSN up to which the log has nothing left for this slot, or null while entries are queued. */
  get idleLsn(): bigint | null {
    return this.queue.length === 0 ? this.sentLsn : null;
  }

  /** Resolves when this connection holds the slot. */
  async started(): Promise<void> {
    if (!this.isStarted && this.failure === null) await this.nextEvent();
    if (!this.isStarted) throw this.failure;
  }

  /** Returns up to `count` entries. It returns none if none arrives within `waitMs`. */
  async take(count: number, waitMs: number): Promise<LogEntry[]> {
    if (this.queue.length === 0 && this.failure === null) {
      const timer = setTimeout(() => this.wake?.(), waitMs);
      await this.nextEvent();
      clearTimeout(timer);
    }
    // One turn of the event loop lets the socket deliver what it has, so that batches are large under load.
    if (this.queue.length < count) await yieldToEventLoop();
    if (this.queue.length === 0 && this.failure !== null) throw this.failure;
    const entries = this.queue.splice(0, count);
    for (const { sizeBytes } of entries) this.queueBytes -= sizeBytes;
    if (!this.isFull()) this.connection.client.connection.stream.resume();
    return entries;
  }

  /** Lets the server discard the transactions that committed before `lsn`. */
  confirm(lsn: bigint): void {
    this.sendStatus(lsn);
  }

  /** Asks the server how far it has read the log, which updates `idleLsn` and ends a pending `take`. */
  requestKeepalive(): void {
    if (!this.awaitsKeepalive) this.sendStatus(0n, true);
    this.awaitsKeepalive = true;
  }

  close(): void {
    clearInterval(this.statusTimer);
  }

  private isFull(): boolean {
    return this.queue.length >= this.queueLengthMax || this.queueBytes >= this.queueBytesMax;
  }

  private receive(chunk: Buffer): void {
    if (this.failure !== null) return;
    try {
      if (chunk[0] === KEEPALIVE) {
        this.sentLsn = chunk.readBigUInt64BE(1);
        if (chunk[17] === 1) this.sendStatus(0n);
        if (this.awaitsKeepalive) this.notify();
        this.awaitsKeepalive = false;
      } else if (chunk[0] === XLOG_DATA) {
        const message = decodeMessage(chunk, XLOG_HEADER_BYTES);
        if (message === null) return;
        this.queue.push({ lsn: chunk.readBigUInt64BE(1), message, sizeBytes: chunk.length });
        this.queueBytes += chunk.length;
        if (this.isFull()) this.connection.client.connection.stream.pause();
        this.notify();
      }
    } catch (error) {
      this.fail(error as Error);
    }
  }

  private fail(error: Error): void {
    this.failure ??= error;
    this.notify();
  }

  private nextEvent(): Promise<void> {
    return new Promise((resolve) => {
      this.wake = resolve;
    });
  }

  private notify(): void {
    this.wake?.();
    this.wake = null;
  }

  /**
   * A `flushLsn` of 0 leaves the slot where it is. The server then goes by the written LSN when it shuts down;
   * otherwise its shutdown would wait for a confirmation that only a new record could bring.
   */
  private sendStatus(flushLsn: bigint, wantsReply: boolean = false): void {
    const status = Buffer.alloc(STATUS.bytes);
    status.write('d\0\0\0\x26r', 'latin1');
    status.writeBigUInt64BE(flushLsn > this.sentLsn ? flushLsn : this.sentLsn, STATUS.writeLsnAt);
    status.writeBigUInt64BE(flushLsn, STATUS.flushLsnAt);
    status[STATUS.bytes - 1] = Number(wantsReply);
    const { stream } = this.connection.client.connection;
    if (stream.writable) stream.write(status);
  }
}

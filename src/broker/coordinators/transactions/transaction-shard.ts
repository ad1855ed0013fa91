/** Adapts the transaction coordinator's core to `ShardCore`: its state, record encoding and error responses. */

import type { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ListTransactionsResponse } from '../../../protocol/generated/list-transactions.ts';
import type { EncodedRecord } from '../../core/outbox.ts';
import { addPartitionsReply } from '../../core/transaction/add-partitions.ts';
import { endErrorReply } from '../../core/transaction/end-transaction.ts';
import { initErrorResponse } from '../../core/transaction/init-producer-id.ts';
import { MarkerReceipts } from '../../core/transaction/marker-receipts.ts';
import { countTransactions, describedError } from '../../core/transaction/transaction-admin.ts';
import type {
  TransactionCommand,
  TransactionRequest,
  TransactionSend,
} from '../../core/transaction/transaction-command.ts';
import {
  committed,
  decide,
  newTransactionSoft,
  nextDeadlineMs,
  revertSoftState,
} from '../../core/transaction/transaction-coordinator.ts';
import {
  newTransactionHard,
  replay,
  type TransactionHard,
  type TransactionMetadata,
  type TransactionRecord,
  TransactionStatus,
} from '../../core/transaction/transaction-hard.ts';
import {
  decodeTransactionRecord,
  encodeTransactionRecord,
} from '../../core/transaction/transaction-record-codec.ts';
import type {
  TransactionConfig,
  TransactionContinuation,
  TransactionSoft,
} from '../../core/transaction/transaction-state.ts';
import type { ShardCore, ShardOutbox } from '../shards/shard-core.ts';

type Outbox = ShardOutbox<TransactionRecord, TransactionContinuation>;

export class TransactionCore
  implements ShardCore<TransactionCommand, TransactionRecord, TransactionContinuation>
{
  readonly activated: TransactionCommand;
  readonly deadline: TransactionCommand;
  /** These are not hard state, because compaction removes most of them. */
  readonly receipts: MarkerReceipts = new MarkerReceipts();
  private readonly hard: TransactionHard;
  private readonly soft: TransactionSoft;
  private readonly config: () => TransactionConfig;
  /**
   * The queue of effects that the core requests: sending markers and allocating producer ids. `TransactionHost` drains
   * it between decisions.
   */
  private readonly sends: TransactionSend[];
  private readonly batchBytesMax: () => number;

  constructor(
    config: () => TransactionConfig,
    sends: TransactionSend[],
    batchBytesMax: () => number = () => Infinity,
  ) {
    this.batchBytesMax = batchBytesMax;
    this.activated = { kind: 'activated' };
    this.deadline = { kind: 'deadline' };
    this.hard = newTransactionHard();
    this.soft = newTransactionSoft(config());
    this.config = config;
    this.sends = sends;
  }

  decide(command: TransactionCommand, nowMs: number, wallMs: number, out: Outbox): void {
    const { hard, soft, sends } = this;
    soft.config = this.config();
    decide(hard, soft, command, nowMs, wallMs, { sends, ...out });
  }

  committed(
    continuation: TransactionContinuation,
    nowMs: number,
    wallMs: number,
    out: Outbox,
  ): void {
    const { hard, soft, sends } = this;
    committed(hard, soft, continuation, nowMs, wallMs, { sends, ...out });
  }

  countTransactions(byState: Map<string, number>): void {
    countTransactions(this.hard, byState);
  }

  get metadataById(): ReadonlyMap<string, TransactionMetadata> {
    return this.hard.metadataById;
  }

  replay(record: TransactionRecord): void {
    const expired = record.value === null && this.metadataById.get(record.transactionalId);
    if (expired) this.receipts.forget(record.transactionalId, expired.producerId);
    replay(this.hard, record);
    if (record.receipts !== undefined) this.receipts.add(record.transactionalId, record.receipts);
    if (record.value?.status === TransactionStatus.COMPLETE_COMMIT && !record.receipts?.length)
      this.receipts.unconfirmed.add(record.value);
  }

  revertSoftState(records: readonly TransactionRecord[], nowMs: number): boolean {
    revertSoftState(this.soft, records, nowMs);
    return false;
  }

  /** Returns the transaction's own timeout, as in Apache Kafka, or `request.timeout.ms` if there is no record. */
  writeTimeoutMs(records: readonly TransactionRecord[]): number {
    return records[0]?.value?.transactionTimeoutMs ?? this.soft.config.requestTimeoutMs;
  }

  nextDeadlineMs(): number {
    return nextDeadlineMs(this.soft);
  }

  encode(record: TransactionRecord): EncodedRecord {
    return encodeTransactionRecord(
      record,
      this.soft.config.transactionVersion,
      this.batchBytesMax() / 2,
    );
  }

  load(key: Buffer, value: Buffer | null): void {
    const record = decodeTransactionRecord(key, value);
    if (record !== undefined) this.replay(record);
  }

  loadMarker(): void {
    // The transaction log has no transactional records.
  }

  errorResponse(command: TransactionCommand, errorCode: ErrorCode): object {
    return 'ticket' in command ? transactionErrorResponse(command, errorCode) : {};
  }

  isReadOnly({ kind }: TransactionCommand): boolean {
    return kind === 'describeTransaction' || kind === 'listTransactions';
  }
}

/** Builds the error response to a transaction request that no shard could handle. */
export function transactionErrorResponse(
  command: TransactionRequest,
  errorCode: ErrorCode,
): object {
  switch (command.kind) {
    case 'initProducerId':
      return initErrorResponse(errorCode);
    case 'addPartitions':
      return addPartitionsReply(command.topics, errorCode);
    case 'endTransaction':
      return endErrorReply(errorCode);
    case 'describeTransaction':
      return describedError(command.transactionalId, errorCode);
    default:
      return {
        throttleTimeMs: 0,
        errorCode,
        unknownStateFilters: [],
        transactionStates: [],
      } satisfies ListTransactionsResponse;
  }
}

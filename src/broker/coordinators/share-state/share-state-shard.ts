/** Adapts the share coordinator's core to `ShardCore`: its state, record encoding and error responses. */

import type { ErrorCode } from '../../../protocol/error-codes.ts';
import { errorMessageOf } from '../../../protocol/error-messages.ts';
import type { EncodedRecord, Outbox } from '../../core/outbox.ts';
import {
  decide,
  newShareStateSoft,
  type ShareStateCommand,
  type ShareStateConfig,
  type ShareStateResult,
  type ShareStateSoft,
  shareStateError,
} from '../../core/share-state/share-state-coordinator.ts';
import {
  newShareStateHard,
  redundantBefore,
  replay,
  type ShareStateHard,
  type ShareStateRecord,
} from '../../core/share-state/share-state-hard.ts';
import {
  decodeShareStateRecord,
  encodeShareStateRecord,
} from '../../core/share-state/share-state-record-codec.ts';
import type { ShardCore } from '../shards/shard-core.ts';

export class ShareStateCore implements ShardCore<ShareStateCommand, ShareStateRecord, never> {
  readonly activated: ShareStateCommand;
  readonly deadline: ShareStateCommand;
  private readonly hard: ShareStateHard;
  private readonly soft: ShareStateSoft;
  private readonly config: () => ShareStateConfig;

  constructor(config: () => ShareStateConfig) {
    this.activated = { kind: 'activated' };
    this.deadline = { kind: 'deadline' };
    this.hard = newShareStateHard();
    this.soft = newShareStateSoft(config());
    this.config = config;
  }

  decide(
    command: ShareStateCommand,
    nowMs: number,
    wallMs: number,
    out: Outbox<ShareStateRecord>,
  ): void {
    this.soft.config = this.config();
    decide(this.hard, this.soft, command, nowMs, wallMs, out);
  }

  /** Does nothing: this core has no continuations, and only responses wait for a commit. */
  committed(): void {}

  replay(record: ShareStateRecord, recordOffset: number): void {
    replay(this.hard, record, recordOffset);
  }

  revertSoftState(): boolean {
    return false;
  }

  writeTimeoutMs(): number {
    return this.soft.config.writeTimeoutMs;
  }

  nextDeadlineMs(): number {
    return this.soft.nextSnapshotsAtMs;
  }

  encode(record: ShareStateRecord): EncodedRecord {
    return encodeShareStateRecord(record);
  }

  load(key: Buffer, value: Buffer | null, _producerId: number, recordOffset: number): void {
    const record = decodeShareStateRecord(key, value);
    if (record !== undefined) replay(this.hard, record, recordOffset);
  }

  loadMarker(): void {
    // This log has no transactional records.
  }

  /** Returns the offset before which all records are redundant and can be deleted. */
  redundantBefore(committedEndOffset: number): number {
    return redundantBefore(this.hard, committedEndOffset);
  }

  errorResponse(command: ShareStateCommand, errorCode: ErrorCode): object {
    return 'ticket' in command ? unavailable(command.kind, command.partition, errorCode) : {};
  }
}

const OPERATION_NAMES = {
  initialize: 'initialize share group state',
  read: 'read share group state',
  write: 'write share group state',
  delete: 'delete share group state',
  summarize: 'read share group state summary',
} as const;

/** Builds the error result for a request that no shard could handle. */
export function unavailable(
  kind: keyof typeof OPERATION_NAMES,
  partition: number,
  errorCode: ErrorCode,
): ShareStateResult {
  return shareStateError(
    partition,
    errorCode,
    `Unable to ${OPERATION_NAMES[kind]}: ${errorMessageOf(errorCode)}`,
  );
}

/** Feeds the audit's core without a broker. */
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { recordCount } from '../../../src/protocol/records/record-batch.ts';
import type { Audit } from '../../../src/testing/audit/core/audit.ts';

export const CLIENT = { clientId: 'shop', connection: { isOpen: true } };
export const NAME = { topic: 'orders', topicId: 'id', partition: 0 };

/** A batch is stored at `offset`, if it has one. */
type Fate = {
  offset?: number;
  isDuplicate?: boolean;
  errorCode?: number | null;
  acks?: number;
  partition?: number;
  name?: typeof NAME;
  client?: typeof CLIENT;
};

export function send(audit: Audit, bytes: Buffer, fate: Fate): void {
  const {
    offset,
    isDuplicate = false,
    errorCode = ErrorCode.NONE,
    acks = -1,
    partition = 0,
    name = NAME,
    client = CLIENT,
  } = fate;
  const batch = {
    client,
    name: { ...name, partition },
    acks,
    bytes,
    transaction: null,
    append: null,
  };
  if (offset !== undefined) {
    audit.onAppend(
      batch,
      { firstOffset: offset, lastOffset: offset + recordCount(bytes, 0) - 1, isDuplicate },
      2,
    );
  }
  audit.onResult(batch, { errorCode, isAcknowledged: errorCode === ErrorCode.NONE });
}

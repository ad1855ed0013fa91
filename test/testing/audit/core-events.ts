/** Feeds the audit's core without a broker. */
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { recordCount } from '../../../src/protocol/records/record-batch.ts';
import type { Audit } from '../../../src/testing/verdict/audit.ts';
import type { Commit } from '../../../src/testing/verdict/model/commits.ts';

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
    audit.apply({
      type: 'appended',
      batch,
      append: { firstOffset: offset, lastOffset: offset + recordCount(bytes, 0) - 1, isDuplicate },
      partitionCount: 2,
    });
  }
  audit.apply({
    type: 'answered',
    batch,
    result: { errorCode, isAcknowledged: errorCode === ErrorCode.NONE },
    wallMs: 0,
  });
}

export function deliver(
  audit: Audit,
  client: typeof CLIENT,
  name: typeof NAME,
  endOffset: number,
  isCommittedOnly: boolean,
): void {
  const offsets = { startOffset: 0, endOffset, highWatermark: -1 };
  audit.apply({ type: 'delivered', client, name, isCommittedOnly, ...offsets });
}

export function commit(audit: Audit, { history: { name }, ...fields }: Commit): void {
  audit.apply({ type: 'committed', name, isStored: true, transactionalId: null, ...fields });
}

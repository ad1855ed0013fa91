/** The fix of each kind of finding, in the terms of the client's library. */

import {
  type ClientLibrary,
  type Terms,
  termsOf,
} from '../../../protocol/libraries/known-clients.ts';
import type { AuditKind } from './report-types.ts';

const NEXT_OFFSET = 'Commit the offset of the last processed record plus one';
const NOT_MORE = `${NEXT_OFFSET}. A call that takes the record itself adds the one.`;

const FIXES: Readonly<Record<AuditKind, (terms: Terms) => string>> = {
  sequenceReused: (it) => it.sequences,
  offsetReset: (it) =>
    `Set ${it.earliest}. If retention has deleted the records, also keep them for longer than the group can lag.`,
  refusedWithoutAck: (it) =>
    `Set ${it.allAcks}, so that the producer sees the error and can retry.`,
  outputMissing: () =>
    'Commit a record only after its output has been acknowledged: wait for the send, and then commit. ' +
    'If auto-commit is on, it does not wait.',
  notResent: (it) => it.retries,
  storedTwice: (it) => `${it.idempotence}, or make consumers tolerate duplicates.`,
  restartSkipped: (it) =>
    `Set ${it.earliest}, or commit the position as soon as a partition is assigned.`,
  keySplit: (it) => `Give all producers of the topic one partitioner, ${it.partitioner}.`,
  transactionAbandoned: () =>
    'Commit or abort on every path, also at shutdown. An open transaction blocks read_committed consumers.',
  abortedRead: (it) => `Set ${it.readCommitted}.`,
  commitSkipped: () => NOT_MORE,
  commitAhead: () => NOT_MORE,
  commitBehind: () => `${NEXT_OFFSET}.`,
  commitBackwards: () =>
    'Commit an offset only when all earlier records of its partition have been processed.',
  commitNotOwned: (it) => `Drop the pending work and the offsets of a partition ${it.revocation}.`,
  sendErrorIgnored: (it) =>
    `${it.sendResult} before the input is committed. After an error, retry, write a dead letter or stop.`,
  notFlushed: (it) => `${it.flush} before the process exits.`,
  notIdempotent: () =>
    'Make the handler idempotent, for example with a unique key for each record. ' +
    'If only the test forbids a repeat, as one that counts records does, add --accept notIdempotent:TOPIC.',
  resultMissing: () =>
    'Commit a record only after its result is durable, and finish pending work before a partition is revoked.',
  outputRepeated: () =>
    'Commit the offsets in the transaction that writes the output, or skip input whose output exists.',
  consumerStuck: () =>
    'Skip a record that can never be handled, or write it to a dead-letter topic, and commit it. ' +
    "If this group is a test's own consumer, add --accept consumerStuck:TOPIC.",
  writeNotRetried: (it) =>
    `${it.sendResult} before you delete a record or report success. ` +
    'If your code does, add --accept writeNotRetried:TOPIC. To fail the check instead, add --fail-on writeNotRetried.',
};

export function fixOf(kind: AuditKind, library: ClientLibrary | null): string {
  return FIXES[kind](termsOf(library));
}

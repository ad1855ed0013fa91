/** The severity, the sentence and the fix of each kind of finding. */
import {
  formatCount,
  formatList,
  formatName,
  formatPartition,
} from '../../../broker/core/why/formatting.ts';
import type { Ranges } from './offset-ranges.ts';
import type { AuditFinding, AuditKind } from './report-types.ts';

/** What a rule has observed. */
export type Evidence = Omit<AuditFinding, 'severity' | 'offsets' | 'sentence' | 'fix'> & {
  readonly offsets: Ranges;
  /** The part of the sentence that only the rule knows, such as an error's name. */
  readonly detail: string;
};

type Words = {
  readonly [name in 'client' | 'group' | 'place' | 'records' | 'offsets' | 'detail']: string;
};

type Kind = Pick<AuditFinding, 'severity' | 'fix'> & {
  readonly sentence: (words: Words) => string;
};

const RESET_TO_EARLIEST = 'Set auto.offset.reset=earliest (kafkajs: fromBeginning: true)';

const KINDS: { readonly [kind in AuditKind]: Kind } = {
  sequenceReused: {
    severity: 'loss',
    sentence: ({ client, place, records, offsets }) =>
      `${client} reused a sequence number on ${place}, so the broker acknowledged ${records} as a duplicate ` +
      `of ${offsets}, and stored nothing`,
    fix: 'With kafkajs, await each send before the next one. For another client, report the bug to its maintainers.',
  },
  offsetReset: {
    severity: 'loss',
    sentence: ({ client, group, place, records, offsets, detail }) =>
      `${client} reset the offset of group ${group} on ${place} ${detail}, ` +
      `and skipped ${records} that the group never read (${offsets})`,
    fix: `${RESET_TO_EARLIEST}, and keep records for longer than the group can lag.`,
  },
  refusedWithoutAck: {
    severity: 'loss',
    sentence: ({ client, place, records, detail }) =>
      `${client} sent ${records} to ${place} with acks=0, and was not told that the write failed (${detail})`,
    fix: 'Set acks=all, so that the producer sees the error and can retry.',
  },
  notResent: {
    severity: 'risk',
    sentence: ({ client, place, records, detail }) =>
      `${client} did not send ${records} for ${place} again after a retriable error (${detail})`,
    fix:
      'Enable retries, and check the result of every send. ' +
      'With kafkajs, send to one partition per call: a send that spans several brokers can resolve without its retry.',
  },
  storedTwice: {
    severity: 'risk',
    sentence: ({ client, place, records, offsets, detail }) =>
      `${client} retried a write that had succeeded, so ${place} has a second copy of ${records} at ${offsets} (${detail})`,
    fix:
      'Set enable.idempotence=true and leave retries to the client (kafkajs: idempotent: true, and await each send), ' +
      'or make consumers tolerate duplicates.',
  },
  restartSkipped: {
    severity: 'risk',
    sentence: ({ client, group, place, records, offsets }) =>
      `${client} took over ${place} for group ${group}, found no committed offset, ` +
      `and skipped ${records} after the previous member's position (${offsets})`,
    fix: `${RESET_TO_EARLIEST}, or commit the position as soon as a partition is assigned.`,
  },
  keySplit: {
    severity: 'risk',
    sentence: ({ client, place, records, offsets, detail }) =>
      `${client} wrote ${records} to ${place} (${offsets}) whose key is in another partition too: ${detail}`,
    fix:
      "Give all producers of the topic one partitioner. Java's is partitioner=murmur2_random in librdkafka, " +
      'and Partitioners.DefaultPartitioner in kafkajs.',
  },
  transactionAbandoned: {
    severity: 'risk',
    sentence: ({ client, place, records, offsets, detail }) =>
      `${client} neither committed nor aborted a transaction with ${records} in ${place} (${offsets}): ${detail}`,
    fix: 'Commit or abort on every path, also at shutdown. An open transaction blocks read_committed consumers.',
  },
  abortedRead: {
    severity: 'risk',
    sentence: ({ client, group, place, records, offsets }) =>
      `${client} in group ${group} received ${records} of an aborted transaction from ${place} (${offsets})`,
    fix: 'Set isolation.level=read_committed.',
  },
};

export function findingOf({ detail, ...evidence }: Evidence): AuditFinding {
  const { kind, clientId, group, topic, partition, recordCount } = evidence;
  const { severity, sentence, fix } = KINDS[kind];
  const words = {
    client: clientText(clientId),
    group: formatName(group ?? ''),
    place: formatPartition(topic, partition),
    records: formatCount(recordCount, 'record'),
    offsets: offsetsText(evidence.offsets),
    detail,
  };
  const offsets = evidence.offsets.map(([first, end]) => ({ first, last: end - 1 }));
  return {
    kind,
    severity,
    clientId,
    group,
    topic,
    partition,
    offsets,
    recordCount,
    sentence: sentence(words),
    fix,
  };
}

export function clientText(clientId: string): string {
  return clientId === '' ? 'a client without an id' : `client ${formatName(clientId)}`;
}

/** Formats offsets: `offset 3`, `offsets 0 to 4 and 7`. */
export function offsetsText(ranges: Ranges): string {
  const parts = ranges.map(([start, end]) =>
    end - start === 1 ? `${start}` : `${start} to ${end - 1}`,
  );
  const isOne = ranges.length === 1 && ranges[0]![1] - ranges[0]![0] === 1;
  return `${isOne ? 'offset' : 'offsets'} ${formatList(parts)}`;
}

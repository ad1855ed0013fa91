/** The severity and the sentence of each kind of finding. */
import {
  formatCount,
  formatList,
  formatName,
  formatPartition,
} from '../../../broker/core/why/formatting.ts';
import {
  type ClientLibrary,
  findDefaultIdOrigin,
} from '../../../protocol/libraries/known-clients.ts';
import type { Ranges } from '../offset-ranges.ts';
import { fixOf } from './fixes.ts';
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

type Kind = Pick<AuditFinding, 'severity'> & {
  readonly sentence: (words: Words) => string;
};

const KINDS: { readonly [kind in AuditKind]: Kind } = {
  sequenceReused: {
    severity: 'loss',
    sentence: ({ client, place, records, offsets }) =>
      `${client} reused a sequence number on ${place}, so the broker acknowledged ${records} as a duplicate ` +
      `of ${offsets}, and stored nothing`,
  },
  offsetReset: {
    severity: 'loss',
    sentence: ({ client, group, place, records, offsets, detail }) =>
      `${client} reset the offset of group ${group} on ${place} ${detail}, ` +
      `and skipped ${records} that the group never read (${offsets})`,
  },
  refusedWithoutAck: {
    severity: 'loss',
    sentence: ({ client, place, records, detail }) =>
      `${client} sent ${records} to ${place} with acks=0, and was not told that the write failed (${detail})`,
  },
  outputMissing: {
    severity: 'loss',
    sentence: ({ group, place, records, offsets, detail }) =>
      `group ${group} committed ${records} of ${place} (${offsets}) ${detail}`,
  },
  notResent: {
    severity: 'risk',
    sentence: ({ client, place, records, detail }) =>
      `${client} did not send ${records} for ${place} again after a retriable error (${detail})`,
  },
  storedTwice: {
    severity: 'risk',
    sentence: ({ client, place, records, offsets, detail }) =>
      `${client} retried a write that had succeeded, so ${place} has a second copy of ${records} at ${offsets} (${detail})`,
  },
  restartSkipped: {
    severity: 'risk',
    sentence: ({ client, group, place, records, offsets }) =>
      `${client} took over ${place} for group ${group}, found no committed offset, ` +
      `and skipped ${records} after the previous member's position (${offsets})`,
  },
  keySplit: {
    severity: 'risk',
    sentence: ({ client, place, records, offsets, detail }) =>
      `${client} wrote ${records} to ${place} (${offsets}) whose key is in another partition too: ${detail}`,
  },
  transactionAbandoned: {
    severity: 'risk',
    sentence: ({ client, place, records, offsets, detail }) =>
      `${client} neither committed nor aborted a transaction with ${records} in ${place} (${offsets}): ${detail}`,
  },
  abortedRead: {
    severity: 'risk',
    sentence: ({ client, group, place, records, offsets }) =>
      `${client} in group ${group} received ${records} of an aborted transaction from ${place} (${offsets})`,
  },
  commitSkipped: {
    severity: 'risk',
    sentence: ({ group, place, records, offsets }) =>
      `group ${group} resumed ${place} from a commit that was too high, so no member received ${records} (${offsets})`,
  },
  commitAhead: {
    severity: 'risk',
    sentence: ({ client, group, place, offsets, detail }) =>
      `${client} in group ${group} committed past ${offsets} of ${place}, which it had not yet received: ${detail}`,
  },
  commitBehind: {
    severity: 'risk',
    sentence: ({ group, place, offsets, detail }) =>
      `the commits of group ${group} stay one record behind, so its next member receives ${offsets} of ${place} again${detail}`,
  },
  commitBackwards: {
    severity: 'risk',
    sentence: ({ client, group, place, detail }) =>
      `${client} in group ${group} committed offsets of ${place} out of order, without a seek: ${detail}`,
  },
  commitNotOwned: {
    severity: 'risk',
    sentence: ({ client, group, place, offsets, detail }) =>
      `${client} committed ${offsets} of ${place} while group ${group} had assigned that partition to another member, ${detail}`,
  },
  sendErrorIgnored: {
    severity: 'risk',
    sentence: ({ client, place, records, detail }) =>
      `${client} failed to write ${records} to ${place} ${detail}, and neither a retry nor a dead letter was stored`,
  },
  notFlushed: {
    severity: 'risk',
    sentence: ({ client, place, records }) =>
      `${client} disconnected without waiting for the acknowledgement of ${records} for ${place}`,
  },
  notIdempotent: {
    severity: 'risk',
    sentence: ({ client, group, place, detail }) =>
      `${client} in group ${group} received records of ${place} twice, and ${detail}`,
  },
  resultMissing: {
    severity: 'risk',
    sentence: ({ client, group, place, detail }) =>
      `${client} in group ${group} committed every record of ${place} despite a fault, but ${detail}`,
  },
  outputRepeated: {
    severity: 'risk',
    sentence: ({ client, records, detail }) =>
      `${client} wrote ${records} to ${detail} a second time after a fault`,
  },
  consumerStuck: {
    severity: 'risk',
    sentence: ({ client, group, place, offsets, detail }) =>
      `${client} in group ${group} received a bad record at ${offsets} of ${place}, committed no record behind it, and ${detail}`,
  },
  writeNotRetried: {
    severity: 'risk',
    sentence: ({ client, place, detail }) =>
      `${client} never repeated a write to ${place} that the broker had refused, and ${detail}. ` +
      'Does your code keep such a record, or report the error to its caller?',
  },
};

export function findingOf(
  { detail, ...evidence }: Evidence,
  library: ClientLibrary | null,
): AuditFinding {
  const { kind, clientId, group, topic, partition, recordCount } = evidence;
  const { severity, sentence } = KINDS[kind];
  const words = {
    client: clientText(clientId, library),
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
    fix: fixOf(kind, library),
  };
}

/** An id that the library has chosen means little to the application's author, so the library is named too. */
export function clientText(clientId: string, library: ClientLibrary | null = null): string {
  if (clientId === '') return `a ${library === null ? '' : `${library} `}client without an id`;
  const origin = findDefaultIdOrigin(clientId, library);
  return `client ${formatName(clientId)}${origin === null ? '' : ` (${origin})`}`;
}

/** Formats offsets: `offset 3`, `offsets 0 to 4 and 7`. */
export function offsetsText(ranges: Ranges): string {
  const parts = ranges.map(([start, end]) =>
    end - start === 1 ? `${start}` : `${start} to ${end - 1}`,
  );
  const isOne = ranges.length === 1 && ranges[0]![1] - ranges[0]![0] === 1;
  return `${isOne ? 'offset' : 'offsets'} ${formatList(parts)}`;
}

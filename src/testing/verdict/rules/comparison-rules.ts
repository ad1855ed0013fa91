/** The findings that only a comparison of runs shows: `outputRepeated`, and those that rest on the command's result. */

import type { ChaosKind } from '../faults/chaos-kinds.ts';
import { findingOf } from '../findings/finding-kinds.ts';
import type { AuditFinding, AuditKind } from '../findings/report-types.ts';
import type { Trial } from '../judge/trial.ts';
import type { Baseline } from '../model/baseline.ts';
import { type Reader, type Traffic, topicOf, type Writer } from '../model/traffic.ts';
import { rangeOf } from '../offset-ranges.ts';

const FAILURE_KINDS: Readonly<Partial<Record<ChaosKind, AuditKind>>> = {
  redeliver: 'notIdempotent',
  badRecord: 'consumerStuck',
};

export function repeatedOutputs(
  baseline: Baseline,
  { inject, traffic, audit }: Trial,
): AuditFinding[] {
  // An inserted record has the key of a real one, and may have an output of its own.
  if (inject === 'badRecord') return [];
  return baseline.grownOutputs(traffic).flatMap(({ before, after }) => {
    const recordCount = after.repeatedKeyCount - before.repeatedKeyCount;
    const topic = topicOf(after.name);
    const isKnown = [...audit.risks, ...audit.accepted].some(
      (it) => it.kind === 'storedTwice' && it.topic === topic,
    );
    if (recordCount <= 0 || isKnown) return [];
    const clientId = after.name.slice(topic.length + 1);
    return [
      findingOf(
        {
          kind: 'outputRepeated',
          clientId,
          group: null,
          topic,
          partition: after.partition,
          offsets: [],
          recordCount,
          detail: topic,
        },
        after.library,
      ),
    ];
  });
}

/** Returns the finding for a command that fails with a fault. `detail` says how, and what the control runs have shown. */
export function failedCommandFinding(
  trial: Trial,
  { name, clientId, group, topic, partition, library }: Reader,
  detail: string,
): AuditFinding {
  const kind = FAILURE_KINDS[trial.inject!] ?? 'resultMissing';
  const inserted = trial.faults.find((it) => it.reader === name)?.inserted;
  const place = inserted
    ? { partition: inserted.partition, offsets: rangeOf(inserted.offset, inserted.offset + 1) }
    : { partition, offsets: [] };
  return findingOf({ kind, clientId, group, topic, ...place, recordCount: 1, detail }, library);
}

/** Returns the question about a refused write that follows no read. `ending` says how the command has ended. */
export function abandonedWriteFinding(
  { readers, ungroupedTopics = [] }: Traffic,
  { name, partition, library }: Writer,
  ending: string,
): AuditFinding {
  const topic = topicOf(name);
  const isRead = ungroupedTopics.includes(topic) || readers.some((it) => it.topic === topic);
  const detail = isRead
    ? `${ending}. A client reads that topic, so the write may be a test's own input`
    : ending;
  const clientId = name.slice(topic.length + 1);
  const kind = 'writeNotRetried';
  return findingOf(
    { kind, clientId, group: null, topic, partition, offsets: [], recordCount: 1, detail },
    library,
  );
}

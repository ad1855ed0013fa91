/** The findings that only a comparison of runs shows: `outputRepeated`, and those that rest on the command's result. */

import { formatName } from '../../../broker/core/why/formatting.ts';
import type { ChaosKind } from '../faults/chaos-kinds.ts';
import { clientText, findingOf } from '../findings/finding-kinds.ts';
import type { AuditFinding, AuditKind } from '../findings/report-types.ts';
import type { Trial } from '../judge/trial.ts';
import type { Baseline } from '../model/baseline.ts';
import { isObserver } from '../model/roles.ts';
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

/** Returns the finding for a group that has not committed again after a rebalance or a failed fetch. */
export function stalledFinding(trial: Trial, reader: Reader, detail: string): AuditFinding {
  const { clientId, group, topic, partition, library } = reader;
  const isFetch = trial.inject === 'rollingRestart';
  const cause = isFetch ? 'one retriable Fetch error' : 'a rebalance';
  const evidence = { clientId, group, topic, partition, offsets: [], recordCount: 1, detail };
  return {
    ...findingOf({ kind: 'consumerStuck', ...evidence }, library),
    sentence:
      `${clientText(clientId, library)} in group ${formatName(group)} kept running after ${cause}, ` +
      `but never committed a record of ${topic} again, and ${detail}`,
    fix:
      `${isFetch ? 'Read again after a retriable error' : 'Consume again after a rebalance'}, or end the process. ` +
      "If this group is a test's own consumer, add --accept consumerStuck:TOPIC.",
  };
}

/** Returns `commitBehind` if every group of the application that commits has ended exactly one record behind. */
export function oneBehindFindings({ scenes }: Baseline): AuditFinding[] {
  const readers = scenes.flatMap((scene) =>
    scene.readers.filter((it) => it.commits !== 'never' && !isObserver(scene, it)),
  );
  if (readers.some((it) => it.lastUncommitted === undefined)) return [];
  return readers.slice(0, 1).map(({ clientId, group, topic, lastUncommitted, library }) => {
    const { partition, offset } = lastUncommitted!;
    const offsets = rangeOf(offset, offset + 1);
    const detail = ', unless the tests only end before the last commit';
    const evidence = { clientId, group, topic, partition, offsets, recordCount: 1, detail };
    return findingOf({ kind: 'commitBehind', ...evidence }, library);
  });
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

/** The findings that only a comparison of runs shows: `outputRepeated`, `notIdempotent` and `resultMissing`. */

import { findingOf } from '../findings/finding-kinds.ts';
import type { AuditFinding } from '../findings/report-types.ts';
import type { Trial } from '../judge/trial.ts';
import type { Baseline } from '../model/baseline.ts';
import { type Reader, topicOf } from '../model/traffic.ts';

export function repeatedOutputs(baseline: Baseline, { traffic, audit }: Trial): AuditFinding[] {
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
  { clientId, group, topic, partition, library }: Reader,
  detail: string,
): AuditFinding {
  const kind = trial.inject === 'redeliver' ? 'notIdempotent' : 'resultMissing';
  return findingOf(
    { kind, clientId, group, topic, partition, offsets: [], recordCount: 1, detail },
    library,
  );
}

/** The findings that no later request can withdraw, and what the audit has had to forget. */
import { assert } from '../../../base/assert.ts';
import { boundedSubset, union } from '../offset-ranges.ts';
import type { Evidence } from './finding-kinds.ts';
import type { AuditKind } from './report-types.ts';

/** The limit is per kind, so that many risks do not hide a loss. */
export const FINDINGS_PER_KIND_MAX = 1000;

export class FindingLog {
  readonly gaps: Set<string> = new Set();
  private readonly byKind: Map<AuditKind, Map<string, Evidence>> = new Map();

  add(evidence: Evidence): void {
    const { kind, clientId, group, topic, partition, recordCount, offsets } = evidence;
    assert(recordCount > 0, 'a finding concerns a record');
    const ofKind = this.byKind.get(kind) ?? new Map<string, Evidence>();
    this.byKind.set(kind, ofKind);
    const key = JSON.stringify([clientId, group, topic, partition]);
    const known = ofKind.get(key);
    if (known === undefined && ofKind.size === FINDINGS_PER_KIND_MAX) {
      this.gaps.add(
        `only the first ${FINDINGS_PER_KIND_MAX} findings of the kind ${kind} are listed`,
      );
      return;
    }
    ofKind.set(key, {
      ...(known ?? evidence),
      recordCount: (known?.recordCount ?? 0) + recordCount,
      offsets: boundedSubset(union(known?.offsets ?? [], offsets)),
    });
  }

  /** Returns a copy that also has `pending`, the evidence that later requests may still withdraw. */
  including(pending: Iterable<Evidence>): FindingLog {
    const copy = new FindingLog();
    for (const gap of this.gaps) copy.gaps.add(gap);
    for (const evidence of [...this.list(), ...pending]) copy.add(evidence);
    return copy;
  }

  list(): Evidence[] {
    return [...this.byKind.values()].flatMap((ofKind) => [...ofKind.values()]);
  }
}

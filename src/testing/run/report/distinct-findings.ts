/** Collects the distinct findings of all runs, each with the first run that had it. */
import type { AuditFinding, AuditReport } from '../../verdict/findings/report-types.ts';
import type { Trial } from '../../verdict/judge/trial.ts';
import type { RunFinding } from './verdict.ts';

export class DistinctFindings {
  private readonly open: Map<string, RunFinding> = new Map();
  private readonly accepted: Map<string, RunFinding> = new Map();
  private readonly gaps: Set<string> = new Set();

  /** Returns the losses and risks that no earlier run had. */
  add({
    seed,
    inject,
    audit,
  }: Pick<Trial, 'inject' | 'audit'> & Pick<RunFinding, 'seed'>): RunFinding[] {
    const addNew = (
      known: Map<string, RunFinding>,
      findings: readonly AuditFinding[],
    ): RunFinding[] => {
      const added = findings
        .filter((it) => !known.has(keyOf(it)))
        .map((it) => ({ ...it, seed, inject }));
      for (const it of added) known.set(keyOf(it), it);
      return added;
    };
    for (const gap of audit.gaps) this.gaps.add(gap);
    addNew(this.accepted, audit.accepted);
    return addNew(this.open, [...audit.losses, ...audit.risks]);
  }

  report(): Omit<AuditReport, 'producedRecords' | 'fetchedRecords'> {
    const open = [...this.open.values()];
    return {
      losses: open.filter(({ severity }) => severity === 'loss'),
      risks: open.filter(({ severity }) => severity === 'risk'),
      accepted: [...this.accepted.values()],
      gaps: [...this.gaps],
    };
  }
}

function keyOf({ kind, broker, clientId, group, topic, partition, fails }: RunFinding): string {
  return JSON.stringify([kind, broker, clientId, group, topic, partition, fails]);
}

/**
 * The audit of one broker or cluster: the model, and the report of what the rules find in it. A false alarm costs more
 * than a miss, so a rule stays silent when it is in doubt.
 */
import { AUDIT_KINDS, isAccepted } from './findings/acceptance.ts';
import { findingOf } from './findings/finding-kinds.ts';
import type { AuditReport } from './findings/report-types.ts';
import type { AuditEvent } from './model/events.ts';
import { Model } from './model/model.ts';
import { findAll, findInLogs } from './rules/audit-rules.ts';
import { findUnknownFates } from './rules/output-rules.ts';

export class Audit {
  model: Model;
  /** Whether acknowledgements are slow, but within every request timeout, so that a producer must wait for them. */
  expectsFlushes: boolean = false;
  /** The number of requests and closed connections that the audit has seen. */
  eventCount: number = 0;
  /** The ids of the brokers whose container has stopped. Their clients have not chosen to disconnect. */
  readonly unreachableIds: Set<number> = new Set();

  constructor(model: Model = new Model()) {
    this.model = model;
  }

  apply(event: AuditEvent): void {
    this.model.apply(event);
  }

  /** Forgets what the logs contain and where groups are, because a snapshot or a power cut has taken both back. */
  onRewind(): void {
    for (const evidence of findInLogs(this.model)) this.model.log.add(evidence);
    this.model = new Model(this.model);
  }

  /** Returns the findings so far, losses first. It changes nothing. The entries of `accept` must be valid. */
  report(wallMs: number, accept: readonly string[] = []): AuditReport {
    const { model } = this;
    const log = model.log.including(findAll(model, wallMs));
    const all = log
      .list()
      .map((it) => findingOf(it, model.libraries.of(it.clientId)))
      .sort((a, b) => AUDIT_KINDS.indexOf(a.kind) - AUDIT_KINDS.indexOf(b.kind));
    const open = all.filter((it) => !isAccepted(it, accept));
    const unknown = findUnknownFates(model).map(
      (topic) => `the audit cannot tell whether a failed write to ${topic} was given up`,
    );
    return {
      losses: open.filter(({ severity }) => severity === 'loss'),
      risks: open.filter(({ severity }) => severity === 'risk'),
      accepted: all.filter((it) => isAccepted(it, accept)),
      gaps: [...log.gaps, ...unknown],
      producedRecords: model.producedRecords,
      fetchedRecords: model.fetchedRecords,
    };
  }
}

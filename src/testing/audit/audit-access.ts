/** The public methods of the audit. */
import type { AuditOptions, AuditReport } from '../verdict/findings/report-types.ts';

/** The audit of a test broker or cluster. */
export type AuditAccess = {
  /**
   * Returns where clients have lost records so far, or risk losing them. The requests of this object's own helpers are
   * not judged. Call it when the clients have finished: a retry that is still to come counts as missing.
   *
   * @throws {TypeError} If an entry of `accept` is invalid.
   * @example
   * ```ts
   * expect(kafka.audit().losses).toEqual([]);
   * ```
   */
  audit(options?: AuditOptions): AuditReport;
  /** Starts a new audit, which knows nothing of earlier requests. */
  clearAudit(): void;
};

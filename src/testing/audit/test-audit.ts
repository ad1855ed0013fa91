/** Implements `kafka.audit()`. All brokers of a cluster share one audit, because a retry may reach another leader. */
import type { FaultPort } from '../../broker/server/fault-port.ts';
import type { TestClock } from '../time/test-clock.ts';
import type { AuditAccess } from './audit-access.ts';
import { acceptedOf } from './audit-options.ts';
import { AuditedPort } from './audited-port.ts';
import { Audit } from './core/audit.ts';
import type { AuditOptions, AuditReport } from './core/report-types.ts';

export class TestAudit {
  private rules: Audit = new Audit();

  /** Returns a port that passes everything on to `port`, and shows it to the audit. */
  watching(port: FaultPort): FaultPort {
    return new AuditedPort(port, () => this.rules);
  }

  onRewind(): void {
    this.rules.onRewind();
  }

  clear(): void {
    this.rules = new Audit();
  }

  report(wallMs: number, options: AuditOptions = {}): AuditReport {
    return this.rules.report(wallMs, acceptedOf(options));
  }

  /** Returns the methods for a test. They still work when the brokers have stopped. */
  access(clock: TestClock): AuditAccess {
    return {
      audit: (options) => this.report(clock.nowMs(), options),
      clearAudit: () => this.clear(),
    };
  }
}

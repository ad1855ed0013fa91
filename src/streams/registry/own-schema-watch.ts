/**
 * Notices that the id of a codec's own schema has lost its meaning. The codec cannot just load the schema again, because
 * the application's stores and internal topics have that id too.
 */
import type { RegisteredSchema } from '../../schema/core/registered-schema.ts';
import type { Lease } from '../../schema/schema-checks.ts';
import type { Serde } from '../../schema/serde.ts';
import { StreamsError } from '../core/errors.ts';

/** An id counts as lost only after this many checks in a row, because an instance of the registry may be behind its leader. */
const MISSING_CHECKS_MAX = 2;

export class OwnSchemaWatch {
  private readonly serde: Serde;
  private readonly subject: string;
  private readonly own: RegisteredSchema;
  private readonly lease: Lease;
  private missingCount = 0;

  constructor(serde: Serde, subject: string, own: RegisteredSchema) {
    this.serde = serde;
    this.subject = subject;
    this.own = own;
    this.lease = serde.checks.newLease();
  }

  /** Returns a promise while the schema is being checked. */
  renew(): Promise<void> | null {
    return this.serde.checks.renew(this.lease, this.confirm);
  }

  /**
   * Throws a `StreamsError`, which `onError` cannot skip, if an earlier check has found a fault. A codec is synchronous,
   * so it cannot wait for a check that starts now.
   */
  check(use: 'encode' | 'decode'): void {
    void this.renew();
    const { isValid } = this.lease;
    if (isValid && (use === 'decode' || this.missingCount < MISSING_CHECKS_MAX)) return;
    throw new StreamsError(
      `the registry has ${isValid ? 'no' : 'another'} schema with the id ${this.own.id} of subject "${this.subject}": ` +
        'the registry was restored or recreated, or the schema was deleted. ' +
        'Import the schema with that id, or reset the application',
    );
  }

  private readonly confirm = async (): Promise<boolean> => {
    const status = await this.serde.statusOf(this.own, this.subject);
    this.missingCount = status === 'missing' ? this.missingCount + 1 : 0;
    return status !== 'changed';
  };
}

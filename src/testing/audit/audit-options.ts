/** Validates the options of `kafka.audit()`. */
import { checkOptions, type OptionTypes } from '../../start/option-validation.ts';
import { findAcceptanceError } from '../verdict/findings/acceptance.ts';
import type { AuditOptions } from '../verdict/findings/report-types.ts';

const OPTION_TYPES: OptionTypes<AuditOptions> = { accept: 'any' };

/** Returns the findings to accept. Throws a `TypeError` for invalid options. */
export function acceptedOf(options: AuditOptions): readonly string[] {
  checkOptions('audit', options, OPTION_TYPES);
  const { accept = [] } = options;
  if (!Array.isArray(accept)) throw new TypeError('the option accept of audit must be an array');
  for (const text of accept) {
    const error = findAcceptanceError(text);
    if (error !== null) throw new TypeError(`cannot accept ${JSON.stringify(text)}: ${error}`);
  }
  return accept;
}

import { DerError } from '../../../base/der/der.ts';
import { UserError } from '../../../base/user-error.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import type { GssapiResult } from '../../../protocol/sasl/sasl-work.ts';

/** A Kerberos token, file or setting was rejected, or the KDC is unavailable. The message never contains a key. */
export class KerberosError extends UserError {
  /** Whether a new attempt may succeed without any change by an operator. */
  readonly isRetriable: boolean;

  constructor(message: string, isRetriable: boolean = false) {
    super(message);
    this.isRetriable = isRetriable;
  }
}

/** A `sasl.kerberos.*` config is invalid. Other errors at startup concern the options of the login module. */
export class KerberosConfigError extends KerberosError {
  readonly key: string;

  /** `message` must name the config. */
  constructor(key: string, message: string) {
    super(message);
    this.key = key;
  }
}

/** Turns any error into a failed authentication, because an unauthenticated peer must not be able to stop the process. */
export function failureOf(error: unknown): GssapiResult {
  const reason = error instanceof UserError ? error.message : String(error);
  return {
    status: 'failed',
    reason,
    isRetriable: error instanceof KerberosError && error.isRetriable,
  };
}

/** Runs a parser, and reports malformed input as a `KerberosError` that names `what` was parsed. */
export function parsing<Result>(what: string, parse: () => Result): Result {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof DerError || error instanceof ProtocolError)) throw error;
    throw new KerberosError(`${what} is malformed: ${error.message}`);
  }
}

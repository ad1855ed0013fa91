import { UserError } from '../../../base/user-error.ts';

/** A request that the worker rejects. `status` is the HTTP status of the response. */
export class ApiError extends UserError {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** The message is Apache Kafka's response, which ends with advice for a user of the REST API. */
export class InvalidConnectorError extends ApiError {
  readonly errors: readonly string[];

  constructor(errors: readonly string[]) {
    super(
      400,
      `${invalidConnectorText(errors)}\n` +
        'You can also find the above list of errors at the endpoint `/connector-plugins/{connectorType}/config/validate`',
    );
    this.errors = errors;
  }
}

export function invalidConnectorText(errors: readonly string[]): string {
  const heading = `Connector configuration is invalid and contains the following ${errors.length} error(s):`;
  return [heading, ...errors].join('\n');
}

/** The request must be handled by another worker, or after the current rebalance. */
export class WrongWorkerError extends ApiError {
  constructor() {
    super(409, 'Cannot complete request momentarily because a rebalance is in progress');
  }
}

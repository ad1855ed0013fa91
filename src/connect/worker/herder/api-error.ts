import { UserError } from '../../../base/user-error.ts';

/** A request that the worker rejects. `status` is the HTTP status of the response. */
export class ApiError extends UserError {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** The request must be handled by another worker, or after the current rebalance. */
export class WrongWorkerError extends ApiError {
  constructor() {
    super(409, 'Cannot complete request momentarily because a rebalance is in progress');
  }
}

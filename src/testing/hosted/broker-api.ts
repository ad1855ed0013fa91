/** The client of one hosted broker, which validates all parameters. */
import { types } from 'node:util';
import type { AdminResponse } from '../../http/admin-response.ts';
import type { Credentials } from '../../http/basic-authentication.ts';
import { ApiError, hasCode } from '../api/api-error.ts';
import type { QueryOf, ResultOf, Route } from '../api/routes.ts';
import { type Call, TestingClient } from '../api/testing-client.ts';
import { findLoss } from '../topics/json-loss.ts';
import { WaitError, type WaitOptions } from '../wait.ts';

export class BrokerApi extends TestingClient {
  /** Another broker may get the port of one that has stopped. */
  isStopped: boolean = false;
  readonly timeoutMs: number;
  private readonly log: () => string;

  constructor(adminUrl: string, timeoutMs: number, log: () => string, login?: Credentials) {
    super(adminUrl, { login });
    this.timeoutMs = timeoutMs;
    this.log = log;
  }

  /** Calls a route that waits, with the default timeout unless the query has one. */
  wait<Name extends Route>(route: Name, call: Call<Name>): Promise<ResultOf<Name>> {
    const { timeoutMs = this.timeoutMs, ...rest } = (call.query ?? {}) as WaitOptions;
    const query: object = { ...rest, timeoutMs };
    return this.call(route, { ...call, query: query as QueryOf<Name> });
  }

  checkRunning(): void {
    if (this.isStopped) throw new ApiError('STOPPED', 'the broker has stopped');
  }

  protected override request<Name extends Route>(
    route: Name,
    call: Call<Name>,
  ): Promise<AdminResponse> {
    this.checkRunning();
    JSON.stringify(call.body, refuseLoss);
    return super.request(route, call);
  }

  protected override convertError(error: unknown): unknown {
    if (hasCode(error, 'WAIT_TIMEOUT'))
      return Object.assign(new WaitError(error.message), { code: error.code });
    const isExplained = hasCode(error, 'UNREACHABLE') && this.log() !== '';
    return isExplained ? new ApiError(error.code, `${error.message}\n${this.log()}`) : error;
  }
}

/** A replacer that throws for what JSON would silently omit, or turn into `null` or `{}`. */
export function refuseLoss(this: Record<string, unknown>, name: string, value: unknown): unknown {
  const isLost = ['function', 'symbol'].includes(typeof value) || types.isArrayBufferView(value);
  const loss = isLost
    ? `JSON has no ${(value as object).constructor.name}`
    : findLoss(this[name], value);
  if (loss === null) return typeof value === 'bigint' ? null : value;
  throw new TypeError(`cannot send ${name} to a hosted broker: ${loss}`);
}

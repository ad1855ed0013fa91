/** Calls the testing HTTP API of one hosted broker, which validates all parameters. */
import { exchange, UnreachableError } from './exchange.ts';

export class BrokerApi {
  /** Another broker may get the port of one that has stopped. */
  isStopped: boolean = false;
  private readonly adminUrl: string;
  private readonly timeoutMs: number;
  private readonly log: () => string;

  constructor(adminUrl: string, timeoutMs: number, log: () => string) {
    this.adminUrl = adminUrl;
    this.timeoutMs = timeoutMs;
    this.log = log;
  }

  /** `route` is a method and a path below `/testing`, such as `GET faults`. */
  async call<Result = void>(route: string, query: object = {}, body?: unknown): Promise<Result> {
    if (this.isStopped) throw new Error('the broker has stopped');
    const [method, path] = route.split(' ');
    const given = Object.entries(query).filter(([, value]) => value !== undefined);
    const url = `${this.adminUrl}/testing/${path}?${new URLSearchParams(given)}`;
    return exchange<Result>(method!, url, body).catch((error: Error) => {
      const isExplained = error instanceof UnreachableError && this.log() !== '';
      throw isExplained ? new Error(`${error.message}\n${this.log()}`) : error;
    });
  }

  /** Calls a route that waits, with the default timeout unless `query` has one. */
  wait<Result = void>(route: string, query: object = {}, body?: unknown): Promise<Result> {
    const { timeoutMs = this.timeoutMs } = query as { readonly timeoutMs?: number };
    return this.call(route, { ...query, timeoutMs }, body);
  }
}

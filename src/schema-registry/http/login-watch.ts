/** Reports the failed logins of a registry's clients, until the client is admitted. This file loads none of the routes. */
import type { IncomingHttpHeaders } from 'node:http';
import { RecentItems } from '../../base/collections/recent-items.ts';
import { parseCredentials } from '../../http/basic-authentication.ts';
import { clientKindOf } from '../../protocol/client-kind.ts';
import {
  REGISTRY_REFUSALS_MAX,
  type RegistryEventListener,
  registryRequestKey,
} from '../../protocol/libraries/registry-events.ts';
import { registryRequestOf } from './request-kind.ts';

type Head = {
  readonly method: string;
  /** The result of `resolveContextPath`. */
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
};

/** The test helpers, the console and the commands send their client id as the user agent. They show their own errors. */
export function isFromApplication({ headers }: Pick<Head, 'headers'>): boolean {
  return clientKindOf(headers['user-agent'] ?? null) === 'application';
}

export class LoginWatch {
  private readonly report: RegistryEventListener;
  private readonly failedKeys: RecentItems<true> = new RecentItems(REGISTRY_REFUSALS_MAX);
  hasSeenFailure = false;

  constructor(report: RegistryEventListener) {
    this.report = report;
  }

  /** `status` is 401, or 403 for a user who may not use the registry at all. */
  onRefused({ method, url, headers }: Head, status: number): void {
    const request = registryRequestOf(method, url);
    // A health check needs no credentials to see that the registry is up.
    if (request === null && headers.authorization === undefined) return;
    const user = parseCredentials(headers.authorization)?.name ?? null;
    const key = keyOf(user, request && registryRequestKey(request));
    this.hasSeenFailure = true;
    this.failedKeys.put(key, true);
    const error = { status, errorCode: status, message: '' };
    this.report({ kind: 'registryRefusal', key, request, user, ...error });
  }

  /** Clients may share a user, so only the same request counts. Some clients send credentials only after a challenge. */
  onAdmitted({ method, url, headers }: Head): void {
    if (!this.hasSeenFailure) return;
    const request = registryRequestOf(method, url);
    const user = parseCredentials(headers.authorization)?.name ?? null;
    const target = request && registryRequestKey(request);
    for (const key of [keyOf(user, target), keyOf(null, target), keyOf(user, null)]) {
      if (this.failedKeys.find(key) === undefined) continue;
      this.failedKeys.delete(key);
      this.report({ kind: 'registryContinued', key });
    }
  }
}

function keyOf(user: string | null, target: string | null): string {
  return JSON.stringify([user, target]);
}

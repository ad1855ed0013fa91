/** Reports the failed logins of a registry whose callers are authenticated before they reach its thread. */
import type { IncomingMessage } from 'node:http';
import type { RegistryEventListener } from '../../protocol/libraries/registry-events.ts';
import { resolveContextPath } from '../http/context-path.ts';
import { isFromApplication, LoginWatch } from '../http/login-watch.ts';

/** The listener takes the status of a refused request, or null for one that was admitted. */
export function loginListener(
  report: RegistryEventListener,
): (request: IncomingMessage, status: number | null) => void {
  const watch = new LoginWatch(report);
  return ({ method = 'GET', url = '/', headers }, status) => {
    if ((status === null && !watch.hasSeenFailure) || !isFromApplication({ headers })) return;
    const head = { method, url: resolveContextPath(url), headers };
    if (status === null) watch.onAdmitted(head);
    else watch.onRefused(head, status);
  };
}

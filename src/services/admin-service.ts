/** A service whose routes are on the admin server, such as the console's API. */
import type { ReachableProcess } from '../broker/inspect/process-view.ts';
import type { CallerAccess } from '../client/caller-authorization.ts';
import { LazyApp } from '../http/lazy-server.ts';
import { BadRequestError } from '../http/query.ts';
import {
  callerAccess,
  chooseClientListener,
  isLoopback,
  NO_CLIENT_LISTENER,
} from './client-listener.ts';
import type { ServiceWorkerOptions } from './worker/service-worker.ts';

/**
 * Returns a function that lazily creates the `CallerAccess`: the Kafka connection options with which a service acts for
 * its HTTP callers. That function rejects with a `BadRequestError` while the broker is starting, or if there is no
 * suitable client listener.
 */
export function adminCallerAccess(
  view: ReachableProcess,
  adminHost: string,
  clientId: string,
): () => Promise<CallerAccess> {
  let access: CallerAccess | null = null;
  return async () => {
    if (!view.isServing) throw new BadRequestError('the broker is still starting');
    if (access !== null) return access;
    try {
      const listener = chooseClientListener(view.config, adminHost);
      if (listener === null) throw new Error(NO_CLIENT_LISTENER);
      access = await callerAccess(view, listener, clientId);
      return access;
    } catch (error) {
      throw new BadRequestError((error as Error).message);
    }
  };
}

/** Returns whether the admin server can be reached from other machines while no Kafka listener can. */
export function isMoreExposed({ config }: ReachableProcess, adminHost: string): boolean {
  return !isLoopback(adminHost) && config.brokerListeners.every(({ host }) => isLoopback(host));
}

/** Returns an app that starts its worker thread on first use. `settings` must reject while the broker is starting. */
export function adminService<Settings>(
  view: ReachableProcess,
  options: Pick<ServiceWorkerOptions<Settings>, 'name' | 'host'>,
  settings: () => Promise<Settings>,
): LazyApp {
  return new LazyApp(async () => {
    const { ServiceWorker, HEAP_CONFIG } = await import('./worker/service-worker.ts');
    return new ServiceWorker({
      ...options,
      settings: await settings(),
      heapMegabytes: view.config.int(HEAP_CONFIG),
      logger: view.broker!.logger,
      errorBody: (_status, message) => ({ error: message }),
    });
  });
}

/** Starts the admin server. It listens immediately, and loads its routes at the first request. */
import type { AskOtherBrokers } from '../broker/admin/inspect-why.ts';
import type { ReachableProcess, StartAdmin } from '../broker/inspect/process-view.ts';
import type { ConsoleRoutes } from '../console/console-routes.ts';

export const startAdmin: StartAdmin = async (view, host, port) => {
  const { listenLazily } = await import('../http/lazy-server.ts');
  return listenLazily(host, port, async () => {
    const { newAdminApp } = await import('../broker/admin/admin-server.ts');
    return newAdminApp(view, otherBrokersOf(view, host), await routesOfConsole(view, host));
  });
};

/** Returns the function with which `/inspect/why` asks the other brokers. It loads the Kafka client on first use. */
export function otherBrokersOf(view: ReachableProcess, host: string): AskOtherBrokers {
  return async (login) => {
    const { askOtherBrokers } = await import('../services/cluster-facts.ts');
    return askOtherBrokers(view, host, login);
  };
}

/**
 * Returns the console's routes, or none unless `odradek.console` is set. `isTested` is true if the admin server also
 * serves the `/testing` routes.
 */
export async function routesOfConsole(
  view: ReachableProcess,
  host: string,
  isTested: boolean = false,
): Promise<ConsoleRoutes[]> {
  if (!view.config.boolean('odradek.console')) return [];
  const { embeddedConsole } = await import('../console/start/embedded-console.ts');
  return [embeddedConsole(view, host, isTested)];
}

/** Starts the admin server. It listens immediately, and loads its routes at the first request. */
import type { OtherBrokers } from '../broker/admin/other-brokers.ts';
import type { ReachableProcess, StartAdmin } from '../broker/inspect/process-view.ts';
import type { ConsoleRoutes } from '../console/console-routes.ts';

export const startAdmin: StartAdmin = async (view, host, port) => {
  const { listenLazily } = await import('../http/lazy-server.ts');
  return listenLazily(host, port, async () => {
    const { newAdminApp } = await import('../broker/admin/admin-server.ts');
    return newAdminApp(view, otherBrokersOf(view, host), await routesOfConsole(view, host));
  });
};

/** Returns the admin server's access to the other brokers. It loads the Kafka client on first use. */
export function otherBrokersOf(view: ReachableProcess, host: string): OtherBrokers {
  const load = () => import('../services/cluster-facts.ts');
  return {
    facts: async (login, scope) => (await load()).askOtherBrokers(view, host, login, scope),
    countUnread: async (login, facts) =>
      (await load()).countUnreadForCaller(view, host, login, facts),
    describableTopics: async (login, topics) =>
      (await load()).findDescribableTopics(view, host, login, topics),
  };
}

/**
 * Returns the console's routes, or none unless `odradek.console` is set. `tested` is what the `/testing` routes
 * control, or null if the admin server does not serve them.
 */
export async function routesOfConsole(
  view: ReachableProcess,
  host: string,
  tested: 'broker' | 'cluster' | null = null,
): Promise<ConsoleRoutes[]> {
  if (!view.config.boolean('odradek.console')) return [];
  const { embeddedConsole } = await import('../console/start/embedded-console.ts');
  return [embeddedConsole(view, host, tested)];
}

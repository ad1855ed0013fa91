/** Starts the admin server. It listens immediately, and loads its routes at the first request. */
import type { ReachableProcess, StartAdmin } from '../broker/inspect/process-view.ts';
import type { ConsoleRoutes } from '../console/console-routes.ts';

export const startAdmin: StartAdmin = async (view, host, port) => {
  const { listenLazily } = await import('../http/lazy-server.ts');
  return listenLazily(host, port, async () => {
    const { newAdminApp } = await import('../broker/admin/admin-server.ts');
    return newAdminApp(view, await routesOfConsole(view, host));
  });
};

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

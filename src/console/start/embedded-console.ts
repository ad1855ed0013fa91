/** The console in the broker's process. */
import type { ReachableProcess } from '../../broker/inspect/process-view.ts';
import type { CallerAccess } from '../../client/caller-authorization.ts';
import { CONSOLE_CLIENT_ID } from '../../console/api-types.ts';
import type { ConsoleSettings } from '../../console/console-app.ts';
import type { ConsoleHost, LocalService } from '../../console/console-host.ts';
import { type ConsoleRoutes, consoleRoutes } from '../../console/console-routes.ts';
import { flowClients } from '../../console/flow-clients.ts';
import { BadRequestError } from '../../http/query.ts';
import { adminCallerAccess, adminService, isMoreExposed } from '../../services/admin-service.ts';
import { findService } from '../../services/local-services.ts';

export function embeddedConsole(
  view: ReachableProcess,
  adminHost: string,
  isTested: boolean,
): ConsoleRoutes {
  const findAccess = adminCallerAccess(view, adminHost, CONSOLE_CLIENT_ID);
  const access = async (): Promise<CallerAccess> => {
    if (!isMoreExposed(view, adminHost)) return findAccess();
    throw new BadRequestError(
      'the console is reachable from other machines but no listener is, so it gives no access to the broker',
    );
  };
  const host: ConsoleHost = {
    flowClients: async () => flowClients(view.broker!, view.nowMs()),
    findService: async (name) => findService(view.config, name),
  };
  const api = adminService<ConsoleSettings>(view, { name: 'console', host }, async () => ({
    access: await access(),
    registryUrl: view.config.nullableString('odradek.console.registry') ?? '',
  }));
  const hasService = (name: LocalService): boolean => findService(view.config, name) !== null;
  return consoleRoutes({ view, adminHost, isTested, hasService, access, api });
}

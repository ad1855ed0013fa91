/** The console in the broker's process. */

import { adminPolicy } from '../../broker/admin/admin-policy.ts';
import type { ReachableProcess } from '../../broker/inspect/process-view.ts';
import type { CallerAccess } from '../../client/caller-authorization.ts';
import type { ConsoleHost } from '../../console/console-host.ts';
import { type ConsoleRoutes, consoleRoutes } from '../../console/console-routes.ts';
import { flowClients } from '../../console/flow-clients.ts';
import type { ConsoleSettings } from '../../console/user-clients.ts';
import { BadRequestError } from '../../http/query.ts';
import { CONSOLE_CLIENT_ID } from '../../protocol/client-kind.ts';
import { adminCallerAccess, adminService, isMoreExposed } from '../../services/admin-service.ts';
import { findService } from '../../services/local-services.ts';

export function embeddedConsole(
  view: ReachableProcess,
  adminHost: string,
  tested: 'broker' | 'cluster' | null,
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
  const registryUrl = view.config.nullableString('odradek.console.registry') ?? '';
  const api = adminService<ConsoleSettings>(view, { name: 'console', host }, async () => ({
    access: await access(),
    services: { 'schema-registry': registryUrl, connect: '' },
    isStandalone: false,
  }));
  const fixed = {
    broker: true,
    testing: tested !== null,
    'test-cluster': tested === 'cluster',
    'schema-registry': registryUrl !== '',
    connect: false,
  };
  return consoleRoutes({
    policy: adminPolicy('local', view, adminHost),
    hasFeature: (name) => fixed[name] || findService(view.config, name) !== null,
    access,
    api,
  });
}

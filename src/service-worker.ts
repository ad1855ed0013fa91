/**
 * The entry file of every service's worker thread (`services/worker/service-worker.ts`), and of a child process that holds
 * such a thread. A thread loads only its own service.
 */
import { isMainThread } from 'node:worker_threads';
import { runService, type ServiceCatalog } from './services/worker/run-service.ts';
import { superviseService } from './services/worker/supervise-service.ts';

const SERVICES: ServiceCatalog = {
  connect: async () => (await import('./connect/start/connect-service.ts')).openConnectService,
  'connect-check': async () =>
    (await import('./connect/start/connect-service.ts')).openConnectCheck,
  console: async () => (await import('./console/console-app.ts')).openConsoleApp,
  rest: async () => (await import('./rest/start/rest-service.ts')).openRestService,
  'schema-registry': async () =>
    (await import('./schema-registry/start/registry-service.ts')).openRegistryService,
  testing: async () => (await import('./testing/http/data-app.ts')).openDataApp,
};

if (isMainThread) superviseService();
else runService(SERVICES);

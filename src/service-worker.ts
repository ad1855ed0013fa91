/** The entry file of every service's worker thread (`services/worker/service-worker.ts`). A thread loads only its own service. */
import { runService } from './services/worker/run-service.ts';

runService({
  connect: async () => (await import('./connect/start/connect-service.ts')).openConnectService,
  'connect-check': async () =>
    (await import('./connect/start/connect-service.ts')).openConnectCheck,
  console: async () => (await import('./console/console-app.ts')).openConsoleApp,
  rest: async () => (await import('./rest/start/rest-service.ts')).openRestService,
  'schema-registry': async () =>
    (await import('./schema-registry/start/registry-service.ts')).openRegistryService,
  testing: async () => (await import('./testing/http/data-app.ts')).openDataApp,
});

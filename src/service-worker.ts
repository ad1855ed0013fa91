/** The entry file of every service's worker thread (`start/worker/service-worker.ts`). A thread loads only its own service. */
import { runService } from './start/worker/run-service.ts';

runService({
  connect: async () => (await import('./start/connect/connect-service.ts')).openConnectService,
  'connect-check': async () =>
    (await import('./start/connect/connect-service.ts')).openConnectCheck,
  console: async () => (await import('./console/console-app.ts')).openConsoleApp,
  rest: async () => (await import('./start/services/rest-app.ts')).openRestService,
  'schema-registry': async () => (await import('./start/registry-app.ts')).openRegistryService,
  testing: async () => (await import('./testing/http/data-app.ts')).openDataApp,
});

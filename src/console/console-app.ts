/**
 * The console's HTTP API, which runs in a worker thread if it is beside a broker. `console-routes.ts` has already
 * checked the origin and the CSRF token of each request.
 */
import type { FastifyInstance } from 'fastify';
import type { BrokerLogger } from '../base/logger.ts';
import { sendErrorsAsJson, userErrorsAsBadRequests } from '../broker/admin/json-errors.ts';
import { newApp, type Url } from '../http/fastify.ts';
import { stringParam } from '../http/query.ts';
import { CONSOLE_ROUTES, DOWNLOAD_PATH } from './api-types.ts';
import { routeHandlers } from './console-api.ts';
import type { ConsoleHost } from './console-host.ts';
import { PAGE_HEADERS } from './page-files.ts';
import { Downloads } from './records/downloads.ts';
import { attachedLogin } from './sessions.ts';
import { StreamedBody } from './streamed-body.ts';
import { type ConsoleSettings, UserClients } from './user-clients.ts';

/** The maximum size of a request body. The largest bodies are records to produce. */
const BODY_BYTES_MAX = 2 * 1024 * 1024;

export async function openConsoleApp(
  settings: ConsoleSettings,
  logger: BrokerLogger,
  host: ConsoleHost,
): Promise<FastifyInstance> {
  const onFailure = (stack: string | undefined): void =>
    logger.error('the console failed', { stack });
  const clients = new UserClients(settings, host, ({ stack }) => onFailure(stack));
  const context = { host, downloads: new Downloads() };
  const app = newApp({ bodyBytesMax: BODY_BYTES_MAX });
  sendErrorsAsJson(app, onFailure);
  app.addHook('onClose', () => clients.close());
  for (const route of CONSOLE_ROUTES) {
    const [method = '', path = ''] = route.split(' ');
    app.route<Url>({
      method,
      url: `/console/api/${path}`,
      onRequest: async ({ headers }) => clients.of(attachedLogin(headers)).checkLogin(),
      handler: async (request, reply) => {
        const own = clients.of(attachedLogin(request.headers));
        const answer = await userErrorsAsBadRequests(() =>
          routeHandlers[route](own, request, context),
        );
        if (answer instanceof StreamedBody) return answer.send(reply);
        return reply.headers(PAGE_HEADERS).send(answer ?? {});
      },
    });
  }
  app.get<Url>(DOWNLOAD_PATH, ({ query }, reply) =>
    context.downloads.redeem(stringParam('ticket', query['ticket']) ?? '').send(reply),
  );
  app.delete('/console/api/login', async ({ headers }) => {
    await clients.logOut(attachedLogin(headers));
    return {};
  });
  await app.ready();
  // Without a login, the charts can begin before the first visit.
  if (settings.isStandalone && !settings.access.authenticates) void clients.of(null).monitor.read();
  return app;
}

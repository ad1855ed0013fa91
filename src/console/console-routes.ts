/**
 * The console's outer routes, which serve the page's files, check origins and tokens, and keep the sessions. They relay
 * the API to `console-app.ts`. On an admin server they run in the broker's thread, and the API in a worker thread.
 */
import type { IncomingHttpHeaders } from 'node:http';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { ExtraRoutes } from '../broker/admin/admin-server.ts';
import { userErrorsAsBadRequests } from '../broker/admin/json-errors.ts';
import type { CallerAccess, Login } from '../client/caller-authorization.ts';
import type { LazyApp } from '../http/lazy-server.ts';
import { BadRequestError } from '../http/query.ts';
import { addRelayRoute } from '../http/relay-route.ts';
import { type GuardPolicy, guardRequest } from '../http/request-guard.ts';
import { CONSOLE_ROUTES, DOWNLOAD_PATH, type NewLogin } from './api-types.ts';
import { PAGE_HEADERS, type PageFileName, readPageFile } from './page-files.ts';
import { PageToken, TOKEN_HEADER } from './page-token.ts';
import { bodyOf } from './request-fields.ts';
import { Sessions } from './sessions.ts';

const FILES: readonly (readonly [path: string, name: PageFileName])[] = [
  ['/', 'index.html'],
  ['/console/console.js', 'console.js'],
  ['/console/console.css', 'console.css'],
];
/** What the page may offer: the two services, the `/testing` routes and those for a cluster, and the broker in this process. */
const FEATURES = ['schema-registry', 'connect', 'testing', 'test-cluster', 'broker'] as const;
const LOGIN_PATH = '/console/api/login';

export type ConsoleOptions = {
  readonly policy: GuardPolicy;
  readonly hasFeature: (name: (typeof FEATURES)[number]) => boolean;
  readonly access: () => Promise<CallerAccess>;
  readonly api: LazyApp;
};

export type ConsoleRoutes = ExtraRoutes & {
  /** Returns whether a request comes from the console's page. Throws a `ForbiddenError` if its CSRF token is wrong. */
  isFromPage(headers: IncomingHttpHeaders): boolean;
  /** Returns the credentials of the request's console session, if it has one. */
  findLogin(headers: IncomingHttpHeaders): Login | null;
};

export function consoleRoutes(options: ConsoleOptions): ConsoleRoutes {
  const { policy, hasFeature, access, api } = options;
  const token = new PageToken();
  const sessions = new Sessions();
  const checkPage = async ({ headers }: FastifyRequest): Promise<void> => {
    guardRequest(headers, policy);
    token.check(headers);
  };
  const checkAndAttachLogin = async (request: FastifyRequest): Promise<void> => {
    await checkPage(request);
    sessions.attachLogin(request.headers);
  };
  const filled = (page: Buffer): string => {
    const html = page.toString('utf8').replace('{{token}}', token.text);
    return html.replace('{{features}}', FEATURES.filter(hasFeature).join(' '));
  };
  const add = (app: FastifyInstance): void => {
    for (const [path, name] of FILES) {
      app.get(path, async ({ headers }, reply) => {
        // Check only the Host header, not Origin: browsers do not let a page of another origin read these files.
        guardRequest({ host: headers.host }, policy);
        const { type, content } = readPageFile(name);
        const sent = name === 'index.html' ? filled(content) : content;
        return reply.headers({ ...PAGE_HEADERS, 'content-type': type }).send(sent);
      });
    }
    for (const route of CONSOLE_ROUTES) {
      addRelayRoute(app, route.replace(' ', ' /console/api/'), api, checkAndAttachLogin);
    }
    // The ticket in the URL authorizes a download, in place of the token and the session.
    addRelayRoute(app, `GET ${DOWNLOAD_PATH}`, api, ({ headers }) => guardRequest(headers, policy));
    app.post(LOGIN_PATH, { onRequest: checkPage }, async ({ body }, reply) => {
      const session = sessions.open(await authenticate(await access(), body));
      return reply.headers(PAGE_HEADERS).send({ session });
    });
    addRelayRoute(app, `DELETE ${LOGIN_PATH}`, api, async (request) => {
      await checkAndAttachLogin(request);
      sessions.close(request.headers);
    });
    app.addHook('onClose', () => api.close());
  };
  const isFromPage = (headers: IncomingHttpHeaders): boolean => {
    if (headers[TOKEN_HEADER] === undefined) return false;
    token.check(headers);
    return true;
  };
  return { paths: ['/'], add, isFromPage, findLogin: (headers) => sessions.find(headers) };
}

/**
 * Verifies the user name and password in a login request against the broker, and returns them. Rejects with a
 * `BadRequestError` if the broker refuses them.
 */
async function authenticate(access: CallerAccess, body: unknown): Promise<Login> {
  const { user, password } = bodyOf<NewLogin>(body);
  if (typeof user !== 'string' || typeof password !== 'string') {
    throw new BadRequestError('user and password are required and must be strings');
  }
  const login = { name: user, password };
  const { asCaller } = await import('../client/caller-authorization.ts');
  await userErrorsAsBadRequests(() => asCaller(access, login, (it) => it.fetchMetadata([])));
  return login;
}

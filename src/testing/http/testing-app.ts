/** The admin server of `odradek start --testing`: a node's usual routes, and the testing API under `/testing`. */

import type { FastifyInstance, FastifyRequest } from 'fastify';
import { adminPolicy } from '../../broker/admin/admin-policy.ts';
import { newAdminApp } from '../../broker/admin/admin-server.ts';
import type { CallerAccess } from '../../client/caller-authorization.ts';
import type { ConsoleRoutes } from '../../console/console-routes.ts';
import type { Url } from '../../http/fastify.ts';
import { BadRequestError, booleanParam, ForbiddenError, stringParam } from '../../http/query.ts';
import { addRelayRoute } from '../../http/relay-route.ts';
import { guardRequest } from '../../http/request-guard.ts';
import { adminCallerAccess, adminService } from '../../services/admin-service.ts';
import { clientOptionsOf } from '../../services/client-listener.ts';
import { otherBrokersOf, routesOfConsole } from '../../start/admin.ts';
import type { BodyOf } from '../api/routes.ts';
import { CLIENT_ID } from '../client-id.ts';
import type { TestTarget } from '../control/test-target.ts';
import { reportOf } from '../faults/failure-report.ts';
import { type GroupInspector, localGroupInspector } from '../groups/group-inspector.ts';
import { addAuditRoutes } from './audit-routes.ts';
import { addBrokerRoutes } from './broker-routes.ts';
import { addChaosRoutes } from './chaos-routes.ts';
import { checkQuery } from './check-request.ts';
import { addClusterRoutes } from './cluster-routes.ts';
import { addConnectRoutes } from './connect-routes.ts';
import { DataAccess } from './data-access.ts';
import type { DataHost } from './data-app.ts';
import { addFaultRoutes } from './fault-routes.ts';
import { acceptJsonBodies } from './json-bodies.ts';
import { openApi } from './open-api.ts';
import { DATA_ROUTES, OPERATIONS } from './operations.ts';
import { timeoutOf } from './waits.ts';

const OPEN_API_PATH = '/testing/openapi.json';

export async function newTestingApp(target: TestTarget, host: string): Promise<FastifyInstance> {
  const tested = target.cluster === null ? 'broker' : 'cluster';
  const consoles = await routesOfConsole(target.view, host, tested);
  const paths = new Set(Object.keys(OPERATIONS).map((route) => route.split(' ')[1]!));
  const add = (app: FastifyInstance): void => {
    app.register(async (scope) => addRoutes(scope, target, host, consoles[0]));
  };
  return newAdminApp(target.view, otherBrokersOf(target.view, host), [
    { paths: [...paths, OPEN_API_PATH], add },
    ...consoles,
  ]);
}

function addRoutes(
  app: FastifyInstance,
  target: TestTarget,
  adminHost: string,
  console: ConsoleRoutes | undefined,
): void {
  const { view, faults } = target;
  const policy = adminPolicy('local', view, adminHost);
  app.addHook('onRequest', async (request: FastifyRequest) => {
    const { method, headers } = request;
    guardRequest(headers, policy);
    const isFromPage = console?.isFromPage(headers) ?? false;
    if (!isFromPage && method !== 'GET' && headers.origin !== undefined) {
      throw new ForbiddenError("no web page other than the console's may change the broker");
    }
    checkQuery(request);
  });
  acceptJsonBodies(app);
  const insight = localGroupInspector(target.running, faults);
  app.get(OPEN_API_PATH, () => openApi());
  addReportRoutes(app, target);
  addPositionRoutes(app, insight);
  addChangeRoute(app, target);
  addFaultRoutes(app, faults);
  addAuditRoutes(app, target);
  addClusterRoutes(app, target);
  const findAccess = adminCallerAccess(view, adminHost, CLIENT_ID);
  const access = new DataAccess(view.config, findAccess, console);
  addChaosRoutes(app, faults, target.nodeClient ? () => nodeAccess(target) : findAccess);
  addBrokerRoutes(app, target, access);
  addConnectRoutes(app, target, access);
  const host: DataHost = {
    ...insight,
    awaitChange: target.awaitChange,
    status: async () => ({
      wallMs: target.time.now().getTime(),
      registry: target.findRegistry(),
      preferredServer: target.cluster?.preferredServer() ?? null,
    }),
  };
  const data = adminService(view, { name: 'testing', host }, findAccess);
  for (const route of DATA_ROUTES) {
    addRelayRoute(app, route, data, (request, reply) => access.authenticate(request, reply));
  }
  app.addHook('onClose', () => data.close());
}

function addReportRoutes(app: FastifyInstance, { faults, running }: TestTarget): void {
  app.get<Url>('/testing/report', ({ query }) => {
    const hints = faults.causes.reportLines({
      name: stringParam('name', query['name']),
      newCausesOnly: booleanParam('newCausesOnly', query['newCausesOnly']),
    });
    return { report: reportOf(faults.sent.listReported(), running(), hints), hints };
  });
  app.post<Url>('/testing/causes', ({ body }) => ({
    hints: faults.causes.waitLines((body ?? {}) as BodyOf<'POST /testing/causes'>),
  }));
}

function addChangeRoute(app: FastifyInstance, { awaitChange }: TestTarget): void {
  app.get<Url>('/testing/changes', async ({ query }) => {
    const [topic, group, since] = ['topic', 'group', 'since'].map((it) =>
      stringParam(it, query[it]),
    );
    if ((topic === undefined) === (group === undefined))
      throw new BadRequestError('either topic or group is required');
    return { version: await awaitChange({ topic, group, since, timeoutMs: timeoutOf(query, 0) }) };
  });
}

function addPositionRoutes(app: FastifyInstance, insight: GroupInspector): void {
  const groupOf = (query: Url['Querystring']): string => {
    const groupId = stringParam('group', query['group']);
    if (groupId === undefined) throw new BadRequestError('group is required');
    return groupId;
  };
  app.get<Url>('/testing/positions', ({ query }) => insight.positions(groupOf(query)));
  app.post<Url>('/testing/positions', async ({ query }, reply) => {
    await insight.noteReady(groupOf(query));
    return reply.code(204).send();
  });
}

/** The caller of a container's chaos knows none of the users that the container defines. */
async function nodeAccess({ view, nodeClient }: TestTarget): Promise<CallerAccess> {
  const listener = view.config.brokerListeners.find(({ name }) => name === nodeClient!.listener)!;
  const client = { ...(await clientOptionsOf(view, listener)), properties: nodeClient!.properties };
  return { client, authenticates: false };
}

/**
 * The admin server of a node: health checks (/health), metrics (/metrics) and internal state (/inspect). All routes are
 * read-only and run between two ticks. There is no authentication, only a Host check against DNS rebinding.
 */

import type { FastifyInstance } from 'fastify';
import type { ProcessView } from '../../broker/inspect/process-view.ts';
import type { Parts } from '../../broker/parts.ts';
import { parseCredentials } from '../../http/basic-authentication.ts';
import { newApp, type Reply, type Request, type Url } from '../../http/fastify.ts';
import { guardRequest } from '../../http/request-guard.ts';
import { clusterProperties } from '../../protocol/config/redpanda-properties.ts';
import { adminPolicy } from './admin-policy.ts';
import { clusterHealth } from './cluster-health.ts';
import { health } from './health.ts';
import { inspectConnections } from './inspect-connections.ts';
import { inspectPartitions } from './inspect-partitions.ts';
import { inspectDeliveries, inspectSharePartitions } from './inspect-share-partitions.ts';
import { inspectTicket, inspectTickets } from './inspect-tickets.ts';
import { inspectWhy } from './inspect-why.ts';
import { sendErrorsAsJson } from './json-errors.ts';
import { metricsReply } from './metrics.ts';
import type { OtherBrokers } from './other-brokers.ts';
import { addRedpandaHealth } from './redpanda-health.ts';

const PATHS: readonly string[] = [
  '/health/live',
  '/health/ready',
  '/health/in-sync',
  '/health/cluster',
  '/metrics',
  '/metrics?partitions=true',
  '/metrics?topics=true',
  '/metrics?lag=true',
  '/inspect/tickets',
  '/inspect/tickets/:ticket',
  '/inspect/connections',
  '/inspect/partitions',
  '/inspect/share-partitions',
  '/inspect/share-partitions/deliveries',
  '/inspect/why',
];

type Inspect = (
  broker: Parts,
  request: Request,
  nowMs: number,
  reply: Reply,
) => object | Promise<object>;

/** Additional routes on the admin server, such as those of the console. */
export type ExtraRoutes = {
  readonly paths: readonly string[];
  add(app: FastifyInstance): void;
};

/** Builds the admin app. It does not listen itself: a server that already listens routes requests to it. */
export async function newAdminApp(
  view: ProcessView,
  others: OtherBrokers,
  more: readonly ExtraRoutes[] = [],
): Promise<FastifyInstance> {
  const app = newApp();
  const paths = [...PATHS, ...more.flatMap((it) => it.paths)];
  app.setNotFoundHandler((request, reply) => {
    // The message includes the HTTP method, because the path may exist for a different method.
    const { method, url } = request;
    const how = method === 'GET' ? '' : ` for ${method}`;
    return reply.code(404).send({ error: `there is nothing at ${url}${how}`, paths });
  });
  sendErrorsAsJson(app, (stack) => view.broker?.logger.error('the admin server failed', { stack }));
  // The liveness check tests nothing: any response shows that the process is alive.
  app.get('/health/live', () => ({ status: 'live' }));
  for (const level of ['ready', 'in-sync'] as const) {
    app.get(`/health/${level}`, (_request, reply) => {
      const report = health(view, level);
      return reply.code(report.status === 'ready' ? 200 : 503).send(report);
    });
  }
  addRedpandaHealth(app, view);
  const policy = adminPolicy('api', view);
  const guard = {
    onRequest: async ({ headers }: Pick<Request, 'headers'>) => guardRequest(headers, policy),
  };
  app.get<Url>('/health/cluster', guard, async ({ headers }, reply) => {
    const report = await clusterHealth(view, others, parseCredentials(headers.authorization));
    return reply.code(report.status === 'unhealthy' ? 503 : 200).send(report);
  });
  app.get<Url>('/v1/cluster_config', guard, (request, reply) =>
    respond(view, ({ config }) => clusterProperties((key) => config.text(key)), request, reply),
  );
  app.get<Url>('/metrics', guard, (request, reply) => metricsReply(view, others, request, reply));
  const inspections: readonly (readonly [string, Inspect])[] = [
    ['/inspect/tickets', inspectTickets],
    ['/inspect/tickets/:ticket', inspectTicket],
    ['/inspect/connections', inspectConnections],
    ['/inspect/partitions', inspectPartitions],
    ['/inspect/share-partitions', inspectSharePartitions],
    ['/inspect/share-partitions/deliveries', inspectDeliveries],
    [
      '/inspect/why',
      (broker, request, _nowMs, reply) => inspectWhy(view, broker, others, request, reply),
    ],
  ];
  for (const [path, inspect] of inspections) {
    app.get<Url>(path, guard, (request, reply) => respond(view, inspect, request, reply));
  }
  for (const it of more) it.add(app);
  await app.ready();
  return app;
}

async function respond(
  view: ProcessView,
  inspect: Inspect,
  request: Request,
  reply: Reply,
): Promise<Reply> {
  const { broker } = view;
  if (broker === null) return reply.code(503).send({ error: 'the broker is starting' });
  return reply.send(await inspect(broker, request, view.nowMs(), reply));
}

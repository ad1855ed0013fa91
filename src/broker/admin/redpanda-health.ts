/** The routes of Redpanda's admin API that health checks request, directly or through `rpk cluster health`. */
import type { FastifyInstance } from 'fastify';
import type { ProcessView } from '../inspect/process-view.ts';
import { health } from './health.ts';

export type HealthOverview = {
  readonly is_healthy: boolean;
  readonly controller_id: number;
  readonly all_nodes: readonly number[];
  readonly nodes_down: readonly number[];
};

export function addRedpandaHealth(app: FastifyInstance, view: ProcessView): void {
  app.get('/v1/status/ready', (_request, reply) => {
    const isReady = health(view).status === 'ready';
    return reply.code(isReady ? 200 : 503).send({ status: isReady ? 'ready' : 'booting' });
  });
  app.get('/v1/cluster/health_overview', (): HealthOverview => {
    const { status, leaderId = -1 } = health(view);
    const brokers = [...(view.broker?.image.brokers ?? [])].sort(([a], [b]) => a - b);
    const down = brokers.filter(([, { fenced }]) => fenced).map(([id]) => id);
    return {
      is_healthy: status === 'ready' && down.length === 0,
      controller_id: leaderId,
      all_nodes: brokers.map(([id]) => id),
      nodes_down: down,
    };
  });
  // Redpanda Console exits at startup without this route.
  app.get('/v1/brokers', () =>
    [...(view.broker?.image.brokers ?? [])]
      .sort(([a], [b]) => a - b)
      .map(([id, { fenced }]) => ({ node_id: id, membership_status: 'active', is_alive: !fenced })),
  );
}

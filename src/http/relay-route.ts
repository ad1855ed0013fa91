/** A route that another app serves, such as one in a worker thread. */
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { LazyApp } from './lazy-server.ts';

/**
 * Adds a route that passes its requests to the app `target`. `route` is a method and a path, such as `GET /topics`.
 * `check` throws to refuse a request. The request is relayed before its body is read, so this thread never parses it.
 */
export function addRelayRoute(
  app: FastifyInstance,
  route: string,
  target: LazyApp,
  check: (request: FastifyRequest, reply: FastifyReply) => unknown,
): void {
  const [method = '', url = ''] = route.split(' ');
  const relay = async (request: FastifyRequest, reply: FastifyReply): Promise<void> => {
    await check(request, reply);
    const made = await target.open();
    reply.hijack();
    made.routing(request.raw, reply.raw);
  };
  app.route({ method, url, onRequest: relay, handler: () => {} });
}

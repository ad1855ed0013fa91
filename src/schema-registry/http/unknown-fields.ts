/** Warns of the request fields that the registry ignores. Newer clients add fields, so a request with one must succeed. */
import type { FastifyInstance } from 'fastify';
import type { BrokerLogger } from '../../base/logger.ts';
import { type BodyKind, findUnknownFields } from '../core/read-requests.ts';

/** Each field is logged once, because a client repeats it in every request. This bounds the memory and the log. */
const WARNINGS_MAX = 100;

export function warnOfUnknownFields(app: FastifyInstance, logger: BrokerLogger): void {
  const logged = new Set<string>();
  app.addHook('preHandler', async ({ body, method, routeOptions: { url } }) => {
    if (url === undefined || logged.size === WARNINGS_MAX) return;
    let leftCount = WARNINGS_MAX;
    for (const field of findUnknownFields(kindOf(url), body)) {
      const warning = `${method} ${url}: ignored the unknown field ${field}`;
      if (!logged.has(warning)) logger.warn(warning);
      if (logged.add(warning).size === WARNINGS_MAX || --leftCount === 0) return;
    }
  });
}

function kindOf(route: string): BodyKind {
  if (route.startsWith('/config')) return 'config';
  if (route.startsWith('/mode')) return 'mode';
  return route.endsWith('/tags') ? 'tags' : 'draft';
}

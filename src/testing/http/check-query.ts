/**
 * Rejects unknown query parameters. A misspelled one would otherwise be ignored, and the test would get a misleading
 * result.
 */
import type { FastifyRequest } from 'fastify';
import { BadRequestError } from '../../http/query.ts';
import { OPERATIONS } from './operations.ts';

/** The route that `checkQuery` skips, because its handler validates the query itself and suggests corrections. */
const CHECKED_ELSEWHERE = 'GET /testing/requests';

export function checkQuery({ method, query, routeOptions }: FastifyRequest): void {
  const route = `${method === 'HEAD' ? 'GET' : method} ${routeOptions.url}`;
  if (route === CHECKED_ELSEWHERE) return;
  const names = Object.keys(OPERATIONS[route]?.query ?? {});
  const unknown = Object.keys(query as object).find((name) => !names.includes(name));
  if (unknown === undefined) return;
  const known = names.length === 0 ? 'none' : names.join(', ');
  throw new BadRequestError(
    `unknown query parameter ${unknown}: this ${method} route accepts ${known}`,
  );
}

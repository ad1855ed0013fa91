/** The HTTP routes of the audit. */
import type { FastifyInstance } from 'fastify';
import type { Url } from '../../http/fastify.ts';
import { BadRequestError } from '../../http/query.ts';
import type { TestTarget } from '../control/test-target.ts';
import { findAcceptanceError } from '../verdict/findings/acceptance.ts';

export function addAuditRoutes(
  app: FastifyInstance,
  { faults: { audit }, time }: TestTarget,
): void {
  app.get<Url>('/testing/audit', async ({ query }) => {
    const accept = [query['accept'] ?? []].flat().flatMap((text) => String(text).split(','));
    for (const text of accept) {
      const error = findAcceptanceError(text);
      if (error !== null)
        throw new BadRequestError(`cannot accept ${JSON.stringify(text)}: ${error}`);
    }
    const gaps = await audit.catchUp();
    const report = audit.report(time.now().getTime(), { accept });
    return { ...report, gaps: [...report.gaps, ...gaps] };
  });
  app.delete('/testing/audit', (_request, reply) => {
    audit.clear();
    return reply.code(204).send();
  });
}

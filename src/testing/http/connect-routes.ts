/** The `/testing` route that waits for a connector. Connect's own REST API creates and changes connectors. */
import type { FastifyInstance } from 'fastify';
import type { Url } from '../../http/fastify.ts';
import { BadRequestError, booleanParam, NotFoundError } from '../../http/query.ts';
import { testConnector } from '../connect/test-connector.ts';
import type { TestTarget } from '../control/test-target.ts';
import type { DataAccess } from './data-access.ts';
import { timeoutOf, withHttpErrors } from './waits.ts';

export function addConnectRoutes(
  app: FastifyInstance,
  target: TestTarget,
  access: DataAccess,
): void {
  app.get<Url>('/testing/connectors/:name', async (request, reply) => {
    await access.authenticate(request, reply);
    const connect = target.findConnect();
    if (connect === null)
      throw new BadRequestError('this route requires Connect: start the broker with --connect');
    const { params, query } = request;
    const connector = testConnector(connect, params['name']!, timeoutOf(query), async (asked) =>
      target.faults.causes.waitLines(asked),
    );
    const waits = booleanParam('ready', query['ready']);
    const status = await withHttpErrors(() => (waits ? connector.ready() : connector.status()));
    if (status === null) throw new NotFoundError(`there is no connector ${params['name']}`);
    return status;
  });
}

/**
 * The HTTP routes for fault injection and the request log, on the admin port of `odradek start --testing`. Faults and
 * filters are the same as in `odradek/testing`.
 */
import type { FastifyInstance } from 'fastify';
import type { Request, Url } from '../../http/fastify.ts';
import { BadRequestError, integerParam, NotFoundError } from '../../http/query.ts';
import { FaultError, fieldsFromText, REQUEST_FIELDS } from '../faults/fault-fields.ts';
import type { ListedFault, TestFaults } from '../faults/faults.ts';
import { timeoutOf, withHttpErrors } from './waits.ts';

/** The maximum size of a request body. It is low because a fault is a small JSON object. */
const BODY_BYTES_MAX = 16 * 1024;

export function addFaultRoutes(app: FastifyInstance, faults: TestFaults): void {
  const options = { bodyLimit: BODY_BYTES_MAX };
  // Clearing the faults ends pending waits for hits, which would otherwise keep the process alive until their timeout.
  app.addHook('onClose', async () => faults.clear());
  app.get('/testing/faults', () => ({ items: faults.list() }));
  app.post('/testing/faults', options, (request, reply) => {
    const { id } = withBadRequestErrors(() => faults.addRule(request.body));
    return reply.code(201).send(find(faults, id));
  });
  app.delete('/testing/faults', (_request, reply) => {
    faults.clear();
    return reply.code(204).send();
  });
  app.get<Url>('/testing/faults/:id', (request) => faultReply(faults, request));
  app.delete<Url>('/testing/faults/:id', (request, reply) => {
    const id = idOf(request);
    find(faults, id);
    faults.remove(id);
    return reply.code(204).send();
  });
  app.get<Url>('/testing/requests', ({ query }) => ({
    items: withBadRequestErrors(() =>
      faults.requests(fieldsFromText('a request filter', query, REQUEST_FIELDS)),
    ),
  }));
  app.delete('/testing/requests', (_request, reply) => {
    faults.clearRequests();
    return reply.code(204).send();
  });
}

/**
 * Returns a fault. With `hits`, it first waits for that many hits. If the fault is removed meanwhile, the response is
 * 404.
 */
async function faultReply(faults: TestFaults, request: Request): Promise<ListedFault> {
  const id = idOf(request);
  const count = integerParam('hits', request.query['hits'], 0);
  find(faults, id);
  await withHttpErrors(() => faults.untilHit(id, count, timeoutOf(request.query)));
  return find(faults, id);
}

function idOf({ params }: Request): number {
  return integerParam('id', params['id']);
}

function find(faults: TestFaults, id: number): ListedFault {
  const fault = faults.list().find((it) => it.id === id);
  if (fault === undefined) throw new NotFoundError(`there is no fault ${id}`);
  return fault;
}

/** Runs `act` and converts a `FaultError` to a 400 response. */
function withBadRequestErrors<Result>(act: () => Result): Result {
  try {
    return act();
  } catch (error) {
    throw error instanceof FaultError ? new BadRequestError(error.message) : error;
  }
}

/** Error responses of the admin server and of the services behind it: `{ "error": message }`. */
import type { FastifyInstance } from 'fastify';
import { UserError } from '../../base/user-error.ts';
import { BadRequestError } from '../../http/query.ts';

/**
 * Installs an error handler that responds with JSON. `onFailure` is called for errors that are not the client's fault.
 */
export function sendErrorsAsJson(
  app: FastifyInstance,
  onFailure: (stack: string | undefined) => void,
): void {
  app.setErrorHandler((error: Error & { readonly statusCode?: number }, _request, reply) => {
    const { statusCode = 500, message, stack } = error;
    if (statusCode >= 500) onFailure(stack);
    return reply.code(statusCode).send({ error: message });
  });
}

/** Runs `work`, and converts a `UserError` to a `BadRequestError` (HTTP 400). */
export async function userErrorsAsBadRequests<Result>(
  work: () => Promise<Result>,
): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    throw error instanceof UserError ? new BadRequestError(error.message) : error;
  }
}

/** Waits in the HTTP API. They have the same default timeout and the same messages as in `odradek/testing`. */
import type { Request } from '../../http/fastify.ts';
import { BadRequestError, integerParam } from '../../http/query.ts';
import { WAIT_TIMEOUT_MS, WaitError } from '../wait.ts';

export const WAIT_MS_MAX = 60_000;

class WaitTimeoutError extends Error {
  readonly statusCode = 408;
}

export function timeoutOf(query: Request['query'], defaultMs: number = WAIT_TIMEOUT_MS): number {
  const timeoutMs = integerParam('timeoutMs', query['timeoutMs'], defaultMs);
  if (timeoutMs > WAIT_MS_MAX)
    throw new BadRequestError(`timeoutMs must be at most ${WAIT_MS_MAX}`);
  return timeoutMs;
}

/**
 * Runs a test helper and maps its errors to HTTP: a timeout becomes 408, and any other error without a status becomes
 * 400.
 */
export async function withHttpErrors<Result>(act: () => Promise<Result>): Promise<Result> {
  try {
    return await act();
  } catch (error) {
    if (error instanceof WaitError) throw new WaitTimeoutError(error.message);
    const { message, statusCode } = error as Error & { readonly statusCode?: number };
    throw statusCode === undefined ? new BadRequestError(message) : error;
  }
}

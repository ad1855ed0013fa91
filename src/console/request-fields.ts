/** Validates the parameters and bodies of the console's requests. */
import type { Request } from '../http/fastify.ts';
import { BadRequestError, integerParam, type Page, stringParam } from '../http/query.ts';

export function nameOf({ query }: Request): string {
  const name = stringParam('name', query['name']);
  if (name === undefined) throw new BadRequestError('the query parameter name is required');
  return name;
}

/** Checks only that the body is an object. Its fields are validated where they are used. */
export function bodyOf<Body extends object>(body: unknown): Partial<Body> {
  if (typeof body === 'object' && body !== null && !Array.isArray(body)) return body;
  throw new BadRequestError('the body must be a JSON object');
}

export function integerOf(name: string, value: unknown, min: number = 0): number {
  if (Number.isSafeInteger(value) && (value as number) >= min) return value as number;
  throw new BadRequestError(
    `${name} must be an integer of at least ${min}, not ${JSON.stringify(value)}`,
  );
}

/** Parses `offset` and `limit`. The limit has no maximum, because the page sorts a list by loading all of it. */
export function pageOf(query: Request['query'], defaultLimit: number): Page {
  return {
    offset: integerParam('offset', query['offset'], 0),
    limit: integerParam('limit', query['limit'], defaultLimit),
  };
}

/** Parses query parameters. Each function throws a `BadRequestError` for an invalid value. */
import type { Request } from './fastify.ts';

export class BadRequestError extends Error {
  readonly statusCode = 400;
}

export class UnauthorizedError extends Error {
  readonly statusCode = 401;
}

export class ForbiddenError extends Error {
  readonly statusCode = 403;
}

export class NotFoundError extends Error {
  readonly statusCode = 404;
}

/** One page of a long list. */
export type Page = { readonly offset: number; readonly limit: number };

const LIMIT_DEFAULT = 100;
const LIMIT_MAX = 1000;

export function pageOf({ query }: Request): Page {
  const offset = integerParam('offset', query['offset'], 0);
  const limit = integerParam('limit', query['limit'], LIMIT_DEFAULT);
  if (limit < 1 || limit > LIMIT_MAX)
    throw new BadRequestError(`limit must be from 1 to ${LIMIT_MAX}`);
  return { offset, limit };
}

/** Returns a string parameter, or undefined if it is absent. */
export function stringParam(name: string, text: unknown): string | undefined {
  if (text === undefined || typeof text === 'string') return text;
  throw new BadRequestError(`${name} is given more than once`);
}

export function booleanParam(name: string, text: unknown): boolean {
  if (text === undefined || text === 'false') return false;
  if (text === 'true') return true;
  throw new BadRequestError(`${name} must be true or false, not ${JSON.stringify(text)}`);
}

export function integerParam(name: string, text: unknown, fallback?: number): number {
  if (text === undefined && fallback !== undefined) return fallback;
  if (typeof text !== 'string' || !/^\d{1,15}$/.test(text)) {
    throw new BadRequestError(
      `${name} must be a non-negative integer, not ${JSON.stringify(text)}`,
    );
  }
  return Number(text);
}

/** Returns the items of one page. `nextOffset` is null on the last page. */
export function paginate<T>(
  items: readonly T[],
  { offset, limit }: Page,
): { count: number; offset: number; nextOffset: number | null; items: readonly T[] } {
  const end = offset + limit;
  const nextOffset = end < items.length ? end : null;
  return { count: items.length, offset, nextOffset, items: items.slice(offset, end) };
}

/** Returns all values of a query parameter that may be repeated. */
export function queryValues({ query }: Request, name: string): string[] {
  return [query[name] ?? []].flat().map(String);
}

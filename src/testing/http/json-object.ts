import { isObject } from '../../base/json/is-object.ts';
import { BadRequestError } from '../../http/query.ts';

/** Checks that a request body is a JSON object with no fields other than `names`. Null allows any field. */
export function objectOf<Body extends object>(
  body: unknown,
  names: readonly string[] | null,
): Body {
  if (!isObject(body)) {
    throw new BadRequestError('the body must be a JSON object');
  }
  const unknown = Object.keys(body).find((name) => names !== null && !names.includes(name));
  if (unknown === undefined) return body as Body;
  throw new BadRequestError(`unknown field ${unknown}: expected one of ${names!.join(', ')}`);
}

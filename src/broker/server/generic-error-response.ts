/**
 * Builds a response for any API that contains only an error, if the response has an error field, and is otherwise
 * empty. It is for requests that are rejected before they are parsed, whose items are therefore unknown.
 */
import type { ErrorCode } from '../../protocol/error-codes.ts';

/**
 * The value of every other response field. The encoders write an empty string as an empty array or as 0 where the field
 * needs one; only byte fields need a real buffer.
 */
const EMPTY = '';
const NO_BYTES = Buffer.alloc(0);

export function genericErrorResponse(errorCode: ErrorCode, errorMessage: string): object {
  const fields = { errorCode, errorMessage, hmac: NO_BYTES, assignment: NO_BYTES };
  return new Proxy(fields, { get: (_, name) => Reflect.get(fields, name) ?? EMPTY });
}

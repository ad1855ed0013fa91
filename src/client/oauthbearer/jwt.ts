/** Encodes and decodes JSON Web Tokens. `jose` does not fit, because the claims of a template may have large integers. */

import { stringifyExactly } from '../../base/json/exact-json.ts';
import { tryParseObject } from '../../base/json/try-parse.ts';

export type JsonRecord = { readonly [name: string]: unknown };

/** Returns the part of a token that is signed. */
export function encodeJwtParts(header: JsonRecord, claims: JsonRecord): string {
  const encode = (part: JsonRecord): string =>
    Buffer.from(stringifyExactly(part)).toString('base64url');
  return `${encode(header)}.${encode(claims)}`;
}

/** Returns the claims without verifying them. An opaque token has none. */
export function claimsOf(token: string): JsonRecord {
  return tryParseObject(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()) ?? {};
}

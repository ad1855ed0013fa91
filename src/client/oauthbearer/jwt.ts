/** Encodes and decodes JSON Web Tokens. `jose` does not fit, because the claims of a template may have large integers. */

import { stringifyExactly } from '../../base/json/exact-json.ts';
import { isObject } from '../../base/json/is-object.ts';

export type JsonRecord = { readonly [name: string]: unknown };

/** Returns the part of a token that is signed. */
export function encodeJwtParts(header: JsonRecord, claims: JsonRecord): string {
  const encode = (part: JsonRecord): string =>
    Buffer.from(stringifyExactly(part)).toString('base64url');
  return `${encode(header)}.${encode(claims)}`;
}

/** Returns the claims without verifying them. An opaque token has none. */
export function claimsOf(token: string): JsonRecord {
  return fieldsOf(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString());
}

/** Returns the fields of a JSON object. Any other text has none. */
export function fieldsOf(text: string): JsonRecord {
  try {
    const value: unknown = JSON.parse(text);
    return isObject(value) ? value : {};
  } catch {
    return {};
  }
}

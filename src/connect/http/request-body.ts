/** Parses request bodies. Values keep their source text, so `"batch.size": 10.0` and large offsets are not rounded. */

import { jsonMembers } from '../../base/json/json-members.ts';
import { decodeText } from '../../base/text/decode-text.ts';
import type { Request } from '../../http/fastify.ts';
import { ApiError } from '../worker/herder/api-error.ts';
import type { SubmittedConfig } from '../worker/herder/validate.ts';

/** The members of a JSON object, each as its source text. */
export type JsonMembers = ReadonlyMap<string, string>;

/** Returns the members of the request's body, which must be a JSON object. */
export function bodyOf({ body, headers }: Request, allowedNames?: readonly string[]): JsonMembers {
  const text = Buffer.isBuffer(body) ? decodeBody(body).trim() : '';
  if (text === '') throw new ApiError(400, 'The request needs a JSON object as its body');
  // A web page can send other types to any origin without a CORS preflight.
  if (!/^application\/json\s*(;|$)/i.test(headers['content-type'] ?? '')) {
    throw new ApiError(415, 'HTTP 415 Unsupported Media Type');
  }
  try {
    JSON.parse(text);
  } catch (error) {
    throw new ApiError(400, `The request body is not valid JSON: ${(error as Error).message}`);
  }
  return membersOf(text, 'The request body', allowedNames);
}

function decodeBody(body: Buffer): string {
  try {
    return decodeText(body);
  } catch (error) {
    throw new ApiError(400, `The request body is not valid JSON: ${(error as Error).message}`);
  }
}

export function membersOf(
  json: string | undefined,
  subject: string,
  allowedNames?: readonly string[],
): JsonMembers {
  if (!json?.startsWith('{')) throw new ApiError(400, `${subject} must be a JSON object`);
  const members = new Map(jsonMembers(json).map(({ name, text }) => [name, text]));
  const unknown = [...members.keys()].find((name) => allowedNames?.includes(name) === false);
  if (unknown === undefined) return members;
  throw new ApiError(
    400,
    `${subject} has the unknown field "${unknown}": expected ${allowedNames!.join(', ')}`,
  );
}

/** Returns a scalar member as text, or null if it is absent or null. */
export function textOf(members: JsonMembers, name: string): string | null {
  const json = members.get(name) ?? 'null';
  if (/^[[{]/.test(json)) {
    throw new ApiError(400, `The value of "${name}" must be a string, a number or a boolean`);
  }
  return json.startsWith('"') || json === 'null' ? (JSON.parse(json) as string | null) : json;
}

export function configOf(members: JsonMembers): SubmittedConfig {
  return new Map([...members.keys()].map((name) => [name, textOf(members, name)]));
}

/** Parses and validates the request bodies of the testing API. */

import type { FastifyInstance, FastifyRequest } from 'fastify';
import { decodeText } from '../../base/text/decode-text.ts';
import { BadRequestError } from '../../http/query.ts';
import { checkBody } from './check-request.ts';

class MediaTypeError extends Error {
  readonly statusCode = 415;
}

const textByRequest: WeakMap<object, string> = new WeakMap();

/**
 * Accepts JSON bodies. An empty body counts as no body, whatever its type, because many HTTP clients send a content
 * type with every request. Any other body gets an error that names the required header, because `curl -d` sends a form
 * type by default.
 */
export function acceptJsonBodies(app: FastifyInstance): void {
  app.addHook('preHandler', async (request) => checkBody(request));
  app.removeAllContentTypeParsers();
  const options = { parseAs: 'buffer' } as const;
  app.addContentTypeParser(
    'application/json',
    options,
    async (request: FastifyRequest, body: Buffer) => {
      try {
        const text = decodeText(body);
        if (text.trim() === '') return undefined;
        textByRequest.set(request, text);
        return JSON.parse(text);
      } catch (error) {
        throw new BadRequestError(`the body is not valid JSON: ${(error as Error).message}`);
      }
    },
  );
  app.addContentTypeParser('*', options, async ({ headers }: FastifyRequest, body: Buffer) => {
    if (body.length === 0) return undefined;
    const { 'content-type': type = 'missing' } = headers;
    throw new MediaTypeError(`content-type must be application/json, but it is ${type}`);
  });
}

/** Returns the source text of a request's JSON body, which has the digits that `JSON.parse` has rounded. */
export function bodyText(request: object): string {
  return textByRequest.get(request) ?? '';
}

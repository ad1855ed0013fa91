/** Parses request bodies, and checks their depth and the size of their schema before any other work. */

import type { FastifyInstance, FastifyRequest } from 'fastify';
import { decodeText } from '../../base/text/decode-text.ts';
import { RegistryError, schemaTooLarge } from '../../schema/core/registry/registry-error.ts';
import { isRequestType } from './media-types.ts';
import type { RegistryPort } from './registry-port.ts';

/**
 * The maximum nesting depth of a request body. A valid request has at most six levels, because the schema itself is a
 * string.
 */
const LEVELS_MAX = 32;
/** Kafka's default `max.message.bytes`. The topic's own limit is read only for a larger schema. */
const DEFAULT_RECORD_BYTES_MAX = 1_048_588;

/**
 * Installs the body parser, which accepts JSON under any of the registry's media types, with or without a byte order
 * mark.
 */
export function parseJsonBodies(app: FastifyInstance, registry: RegistryPort): void {
  app.removeAllContentTypeParsers();
  const parse = async ({ headers }: FastifyRequest, bytes: Buffer): Promise<unknown> => {
    if (!isRequestType(headers)) throw new RegistryError(415, 'HTTP 415 Unsupported Media Type');
    const body = parseBody(decodeBody(bytes));
    await checkSchemaSize(body, registry);
    return body;
  };
  app.addContentTypeParser('*', { parseAs: 'buffer' }, parse);
}

function decodeBody(bytes: Buffer): string {
  try {
    return decodeText(bytes);
  } catch (error) {
    throw new RegistryError(400, `the body is not valid JSON: ${(error as Error).message}`);
  }
}

function parseBody(text: string): unknown {
  if (text.trim() === '') return null;
  if (isDeeperThan(LEVELS_MAX, text)) {
    throw new RegistryError(400, `the body is nested more than ${LEVELS_MAX} levels deep`);
  }
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new RegistryError(400, `the body is not valid JSON: ${(error as Error).message}`);
  }
}

function isDeeperThan(levelsMax: number, json: string): boolean {
  let level = 0;
  let isInString = false;
  for (let at = 0; at < json.length && level <= levelsMax; at++) {
    const char = json[at];
    if (char === '"') isInString = !isInString;
    else if (isInString) at += char === '\\' ? 1 : 0;
    else if (char === '[' || char === '{') level++;
    else if (char === ']' || char === '}') level--;
  }
  return level > levelsMax;
}

/** Rejects a schema that cannot fit into a record of the schemas topic, before time is spent on parsing it. */
async function checkSchemaSize(body: unknown, registry: RegistryPort): Promise<void> {
  const schema = (body as { readonly schema?: unknown } | null)?.schema;
  if (typeof schema !== 'string' || schema.length <= DEFAULT_RECORD_BYTES_MAX) return;
  // Count only characters other than whitespace, because the registry removes formatting before it stores a schema.
  let size = 0;
  for (let at = 0; at < schema.length; at++) if (schema.charCodeAt(at) > 0x20) size++;
  if (size > DEFAULT_RECORD_BYTES_MAX && size > (await registry.readRecordBytesMax())) {
    throw schemaTooLarge();
  }
}

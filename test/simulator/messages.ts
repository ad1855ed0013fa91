/**
 * Encodes requests and decodes responses for tests. A request specifies only the relevant fields, and the rest get
 * their schema defaults.
 */
import type { Api } from '../../src/protocol/api.ts';
import { responseHeaderVersion } from '../../src/protocol/api-keys.ts';
import * as everyApi from '../../src/protocol/generated/every-api.ts';
import { readResponseHeader } from '../../src/protocol/generated/headers.ts';
import { readCodecSchemas } from '../../src/protocol/generator/generate.ts';
import type { Field, Message } from '../../src/protocol/generator/parse-schema.ts';
import { writeRequest } from '../../src/protocol/request-frame.ts';
import { WireReader } from '../../src/protocol/wire-reader.ts';
import { WireWriter } from '../../src/protocol/wire-writer.ts';
import { defaultOf, type JsonObject } from '../protocol/message-json.ts';

type EveryApi = typeof everyApi;

/** The request and response types, by API name. */
export type Messages = {
  [Variable in keyof EveryApi as Capitalize<Variable>]: EveryApi[Variable] extends Api<
    infer Response,
    infer Request
  >
    ? [Request, Response]
    : never;
};

export type ApiName = keyof Messages;

/** A message whose fields are optional at every depth. */
export type DeepPartial<T> = T extends Uint8Array
  ? T
  : T extends (infer Element)[]
    ? DeepPartial<Element>[]
    : T extends object
      ? { [Key in keyof T]?: DeepPartial<T[Key]> }
      : T;

export type PartialRequest<A extends ApiName> = DeepPartial<Messages[A][0]>;
export type ResponseOf<A extends ApiName> = Messages[A][1];

const CLIENT_ID = 'sim';

const apis: ReadonlyMap<string, Api<unknown, never>> = new Map(
  Object.values(everyApi).map((api): [string, Api<unknown, never>] => [api.name, api]),
);

const messages: ReadonlyMap<string, Message> = new Map(
  [...readCodecSchemas().values()].flat().map((message) => [message.name, message]),
);

export function schemaOf(name: string): Message {
  const message = messages.get(name);
  if (message === undefined) throw new Error(`no message ${name}`);
  return message;
}

export function encodeRequest(
  apiName: string,
  apiVersion: number,
  body: object,
  correlationId: number,
  clientId: string | null = CLIENT_ID,
): Buffer {
  const api = apis.get(apiName)!;
  const writer = new WireWriter();
  const filled = fillFields(schemaOf(`${apiName}Request`).fields, body as JsonObject);
  if ('extension' in body) Object.assign(filled, { extension: body.extension });
  writeRequest(writer, api, apiVersion, correlationId, clientId, filled as never);
  return writer.toBuffer();
}

/** Decodes a response frame that has no length prefix. */
export function decodeResponse(apiName: string, apiVersion: number, frame: Buffer): unknown {
  const reader = new WireReader(frame, 0, frame.length, Number.POSITIVE_INFINITY);
  const api = apis.get(apiName)!;
  readResponseHeader(reader, responseHeaderVersion(api.key, apiVersion));
  const body = api.read(reader, apiVersion);
  if (reader.position !== frame.length) {
    throw new Error(`${apiName} v${apiVersion}: ${frame.length - reader.position} bytes too many`);
  }
  return body;
}

function fillFields(fields: readonly Field[], given: JsonObject): object {
  const filled: Record<string, unknown> = {};
  for (const field of fields) filled[field.name] = fillField(field, given[field.name]);
  return filled;
}

function fillField(field: Field, given: unknown): unknown {
  if (given === undefined) return defaultOf(field);
  const { struct } = field;
  if (given === null || struct === null) return given;
  return Array.isArray(given)
    ? given.map((each) => fillFields(struct.fields, each))
    : fillFields(struct.fields, given as JsonObject);
}

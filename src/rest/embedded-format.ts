/**
 * Converts between the JSON of requests and responses and the bytes of records, in the embedded format of the content
 * type.
 */
import { isUtf8 } from 'node:buffer';
import { compactJson } from '../base/json/json-members.ts';
import { excerpt } from '../base/text/excerpt.ts';
import { framedPart, type RecordPart, type RecordParts } from '../schema/core/schema-id.ts';
import { topicSubject } from '../schema/core/subject-strategy.ts';
import { parseText } from './json-body.ts';
import { badRequest, KAFKA_ERROR, RestError } from './rest-error.ts';
import type { SchemaFormat, SchemaPort } from './schema-port.ts';

export type EmbeddedFormat = 'binary' | 'json' | SchemaFormat;

const FORMATS: readonly EmbeddedFormat[] = ['binary', 'json', 'avro', 'jsonschema', 'protobuf'];

export function findFormat(name: string): EmbeddedFormat | undefined {
  return FORMATS.find((format) => format === name.toLowerCase());
}

export function needsSchema(format: EmbeddedFormat | 'string'): format is SchemaFormat {
  return format !== 'binary' && format !== 'json' && format !== 'string';
}

/** Encodes a value without a schema. `json` is its source text, so that numbers keep all their digits. */
export function encodePlain(format: 'binary' | 'json' | 'string', json: string): Buffer | null {
  if (json === 'null') return null;
  if (format === 'json') return Buffer.from(compactJson(json));
  return format === 'string' ? encodeText(json) : decodeBase64(json);
}

function encodeText(json: string): Buffer {
  if (!json.startsWith('"')) throw badRequest(`data=${excerpt(json)} is not a string.`);
  return Buffer.from(parseText(json, 'data'));
}

export function decodeBase64(json: string): Buffer {
  if (!json.startsWith('"')) throw badRequest(`data=${excerpt(json)} is not a base64 string.`);
  const text: string = JSON.parse(json);
  // Validate the base64 first, because Node's decoder silently skips invalid characters.
  if (!/^[A-Za-z0-9+/]*={0,2}$/.test(text) || text.replace(/=+$/, '').length % 4 === 1) {
    throw badRequest(`data=${excerpt(json)} is not a valid base64 string.`);
  }
  return Buffer.from(text, 'base64');
}

/** Returns the JSON text for a record's key or value. */
export async function decodeEmbedded(
  format: EmbeddedFormat,
  record: RecordParts & { readonly topic: string },
  part: RecordPart,
  schemas: SchemaPort | null,
): Promise<string> {
  const bytes = record[part];
  if (bytes === null) return 'null';
  if (format === 'binary') return `"${bytes.toString('base64')}"`;
  if (format === 'json') return jsonOf(bytes);
  const port = schemasOf(schemas);
  const framed = framedPart(record, part);
  if (framed !== null) return port.decode(format, framed, topicSubject(record.topic, part));
  const reason = part === 'key' ? `: the ${format} format applies to keys too` : '';
  throw new RestError(
    KAFKA_ERROR,
    `Kafka error: the ${part} of a record does not begin with a schema id${reason}`,
  );
}

export function schemasOf(schemas: SchemaPort | null): SchemaPort {
  if (schemas !== null) return schemas;
  const why = 'Schema Registry must be configured when using schemas.';
  throw new RestError(42206, `Payload error. ${why}`);
}

function jsonOf(bytes: Buffer): string {
  const text = bytes.toString('utf8');
  try {
    if (!isUtf8(bytes)) throw new SyntaxError('it is not UTF-8');
    JSON.parse(text);
    return text;
  } catch (error) {
    const why = `${(error as Error).message}: use a consumer with the binary format to read it`;
    throw new RestError(KAFKA_ERROR, `Kafka error: a record is not valid JSON: ${why}`);
  }
}

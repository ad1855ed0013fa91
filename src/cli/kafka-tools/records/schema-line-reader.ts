/** Confluent's line readers: they encode JSON with the given schemas, and register each schema with its first record. */
import { isUtf8 } from 'node:buffer';
import { findJsonError, parseJson } from '../../../base/json/lossless-json.ts';
import { UserError } from '../../../base/user-error.ts';
import { readUserText } from '../../../platform/files/user-file.ts';
import {
  CONSOLE_READER_PROPERTY,
  type CONSOLE_READERS,
  printAsJackson,
  UNENCODED_LINE,
} from '../../../schema/core/console-readers.ts';
import { InvalidRecordError, InvalidSchemaError } from '../../../schema/core/parsed-schema.ts';
import { RegisteredSchema } from '../../../schema/core/registered-schema.ts';
import { topicSubject } from '../../../schema/core/subject-strategy.ts';
import { Serde } from '../../../schema/serde.ts';
import type { WaitingLineParser } from '../../records/produce-input.ts';
import { registryOf } from '../../schemas/registry-client.ts';
import { isTrue } from '../client-properties.ts';
import { newLineReader } from './line-reader.ts';

type SchemaType = (typeof CONSOLE_READERS)[number]['schemaType'];
type Encode = (json: Buffer | null) => Promise<Buffer | null>;

/** Confluent's scripts have this default. */
const REGISTRY_URL = 'http://localhost:8081';

export async function openSchemaLineReader(
  schemaType: SchemaType,
  topic: string,
  properties: ReadonlyMap<string, string>,
): Promise<WaitingLineParser> {
  for (const [key, value] of properties)
    if (!CONSOLE_READER_PROPERTY.test(`${key}=${value}`))
      throw new UserError(`the reader property ${key} is not supported, or not with this value`);
  const parse = newLineReader(properties);
  const [registry = ''] = (properties.get('schema.registry.url') ?? REGISTRY_URL).split(',');
  const serde = new Serde(registryOf({ registry }));
  const open = async (part: 'key' | 'value'): Promise<Encode> => {
    const subject = topicSubject(topic, part);
    const [id, text, file] = ['.id', '', '.file'].map((it) =>
      properties.get(`${part}.schema${it}`),
    );
    if (id === undefined && text === undefined && file === undefined)
      throw new UserError(
        `the ${part} schema is missing: set ${part}.schema, ${part}.schema.id or ${part}.schema.file`,
      );
    const schema =
      id === undefined
        ? new RegisteredSchema(null, { schemaType, schema: text ?? readUserText(file!) }, [])
        : await serde.byId(Number(id), subject);
    if (schema.type !== schemaType)
      throw new UserError(`the schema with id ${id} is not of type ${schemaType}`);
    const codec = schema.compile();
    if (codec instanceof InvalidSchemaError) throw new UserError(`${subject}: ${codec.message}`);
    let registered: RegisteredSchema | undefined;
    return async (json) => {
      const payload = json && encode(json, schema, subject);
      if (payload === null) return null;
      registered ??= await serde.register(subject, schema.stored);
      return registered.frame(payload);
    };
  };
  const encodeValue = await open('value');
  const hasKeySchema = isTrue(properties.get('parse.key')) && !properties.has('key.serializer');
  const encodeKey: Encode = hasKeySchema ? await open('key') : async (text) => text;
  return async (line, lineNumber) => {
    if (!isUtf8(line)) throw new UserError(`${UNENCODED_LINE}: it is not valid UTF-8`);
    const record = parse(line, lineNumber)!;
    return { ...record, key: await encodeKey(record.key), value: await encodeValue(record.value) };
  };
}

function encode(bytes: Buffer, { type, codec }: RegisteredSchema, subject: string): Buffer | null {
  const json = bytes.toString();
  if (json.trim() === '' && type !== 'JSON') throw new UserError('expected JSON, found no text');
  try {
    const problem = findJsonError(json);
    if (problem !== null) throw new InvalidRecordError(`Invalid JSON: ${problem}`);
    if (type === 'PROTOBUF' && /"@type"\s*:/.test(json))
      throw new InvalidRecordError("Confluent's reader cannot resolve the type of an Any");
    const payload = codec.encode(json, 'encoded');
    if (type === 'JSON') return Buffer.from(printAsJackson(parseJson(json)));
    // Confluent's Avro serializer turns a valid null into a tombstone.
    return type === 'AVRO' && json.trim() === 'null' ? null : payload;
  } catch (error) {
    if (error instanceof InvalidSchemaError) throw new UserError(`${subject}: ${error.message}`);
    if (!(error instanceof InvalidRecordError)) throw error;
    throw new UserError(
      `${UNENCODED_LINE}: the data does not match the schema of ${subject}: ${error.message}`,
    );
  }
}

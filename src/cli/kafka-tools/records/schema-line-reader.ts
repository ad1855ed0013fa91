/** Confluent's line readers: they register the given schemas, and encode JSON with them as `produce --schema` does. */
import { UserError } from '../../../base/user-error.ts';
import { readUserText } from '../../../platform/files/user-file.ts';
import {
  CONSOLE_READER_PROPERTY,
  type CONSOLE_READERS,
} from '../../../schema/core/console-readers.ts';
import type { StoredSchema } from '../../../schema/core/registered-schema.ts';
import { topicSubject } from '../../../schema/core/subject-strategy.ts';
import { Serde } from '../../../schema/serde.ts';
import type { LineParser } from '../../records/produce-input.ts';
import { encoderOf } from '../../records/schema-encoder.ts';
import { registryOf } from '../../schemas/registry-client.ts';
import { isTrue } from '../client-properties.ts';
import { newLineReader } from './line-reader.ts';

type SchemaType = (typeof CONSOLE_READERS)[number]['schemaType'];
type Encode = (json: Buffer | null) => Buffer | null;

/** Confluent's scripts have this default. */
const REGISTRY_URL = 'http://localhost:8081';

export async function openSchemaLineReader(
  schemaType: SchemaType,
  topic: string,
  properties: ReadonlyMap<string, string>,
): Promise<LineParser> {
  for (const [key, value] of properties)
    if (!CONSOLE_READER_PROPERTY.test(`${key}=${value}`))
      throw new UserError(`the reader property ${key} is not supported, or not with this value`);
  const parse = newLineReader(properties);
  const [registry = ''] = (properties.get('schema.registry.url') ?? REGISTRY_URL).split(',');
  const serde = new Serde(registryOf({ registry }));
  const findSchema = async (part: 'key' | 'value'): Promise<StoredSchema> => {
    const [id, text, file] = ['.id', '', '.file'].map((it) =>
      properties.get(`${part}.schema${it}`),
    );
    if (id !== undefined) {
      const { stored } = await serde.byId(Number(id), topicSubject(topic, part));
      if ((stored.schemaType ?? 'AVRO') === schemaType) return stored;
      throw new UserError(`the schema with id ${id} is not of type ${schemaType}`);
    }
    if (text === undefined && file === undefined)
      throw new UserError(
        `the ${part} schema is missing: set ${part}.schema, ${part}.schema.id or ${part}.schema.file`,
      );
    return { schemaType, schema: text ?? readUserText(file!) };
  };
  const hasKeySchema = isTrue(properties.get('parse.key')) && !properties.has('key.serializer');
  const [keySchema, valueSchema] = [
    hasKeySchema ? await findSchema('key') : null,
    await findSchema('value'),
  ];
  const open = async (part: 'key' | 'value', schema: StoredSchema): Promise<Encode> => {
    const subject = topicSubject(topic, part);
    const { encode } = encoderOf(
      await serde.register(subject, schema),
      subject,
      undefined,
      'encoded',
    );
    return (json) => {
      const bytes = json && encode(json);
      // Confluent's Avro serializer turns a valid null into a tombstone.
      return schemaType === 'AVRO' && json?.toString().trim() === 'null' ? null : bytes;
    };
  };
  const encodeKey: Encode = keySchema === null ? (text) => text : await open('key', keySchema);
  const encodeValue = await open('value', valueSchema);
  return (line, lineNumber) => {
    const record = parse(line, lineNumber)!;
    return { ...record, key: encodeKey(record.key), value: encodeValue(record.value) };
  };
}

/**
 * Converts Protobuf data between ProtoJSON (https://protobuf.dev/programming-guides/json/) and the format of Confluent's
 * serializers: the indexes that identify the message in its schema, then the message.
 */
import { isJsonObject, type Json, JsonNumber } from '../../../base/json/lossless-json.ts';
import { InvalidRecordError, type NamedSchema } from '../parsed-schema.ts';
import { compileProto } from '../protobuf/compile.ts';
import { type DescMessage, type JsonValue, loadProtobuf } from '../protobuf/protobuf-runtime.ts';
import { ByteWriter } from './byte-writer.ts';
import { type DataCodec, parseData } from './codec.ts';
import { DataReader } from './data-reader.ts';
import { MessageIndexes, writeIndexes } from './message-indexes.ts';

/**
 * The file that defines `google.protobuf.Value`. `toJsonValue` does not convert large integers to strings inside this
 * file's types, because their numbers are doubles.
 */
const STRUCT_FILE = 'google/protobuf/struct';

/**
 * Returns the codec for a Protobuf schema.
 * @param messageName The message that `encode` writes, with or without its package. Null selects the first message.
 */
export function openProtobufCodec(
  text: string,
  references: readonly NamedSchema[],
  messageName: string | null,
): DataCodec {
  const { fromBinary, fromJson, toBinary, toJsonString } = loadProtobuf();
  const { source, linker } = compileProto(text, references, true);
  const registry = linker.registry();
  const messages = new MessageIndexes(source, registry.getFile(source.descriptor.name)!);
  const { type: written, indexes } = messages.select(messageName);
  return {
    recordName: written.typeName,
    encode(json) {
      const value = toJsonValue(parseData(json), written);
      const message = asRecordError(written, () => fromJson(written, value, { registry }));
      const out = new ByteWriter();
      writeIndexes(out, indexes);
      out.bytes(asRecordError(written, () => toBinary(written, message)));
      return out.toBuffer();
    },
    decode(bytes) {
      const from = new DataReader(bytes);
      const type = messages.read(from);
      return asRecordError(type, () => {
        const message = fromBinary(type, from.take(from.left));
        return toJsonString(type, message, { registry, alwaysEmitImplicit: true });
      });
    },
    messageNameOf(bytes) {
      const type = messages.read(new DataReader(bytes));
      return type === written ? null : type.typeName;
    },
  };
}

/**
 * Returns what `JSON.parse` would, except that integers that a JavaScript number would round become strings, as ProtoJSON allows.
 * @param type The message type of the value, if it is a message.
 */
function toJsonValue(json: Json, type: DescMessage | undefined): JsonValue {
  if (json instanceof JsonNumber) {
    const isRounded = /^-?\d+$/.test(json.text) && !Number.isSafeInteger(json.value);
    return isRounded && type?.file.name !== STRUCT_FILE ? json.text : json.value;
  }
  if (Array.isArray(json)) return json.map((item) => toJsonValue(item, type));
  if (!isJsonObject(json)) return json;
  const members = [...json].map(([name, value]): [string, JsonValue] => {
    if (type?.file.name === STRUCT_FILE) return [name, toJsonValue(value, type)];
    const field =
      type?.field[name] ?? type?.fields.find((it) => it.name === name || it.jsonName === name);
    if (field?.fieldKind !== 'map' || !isJsonObject(value))
      return [name, toJsonValue(value, field?.message)];
    const entries = [...value].map(([key, each]) => [key, toJsonValue(each, field.message)]);
    return [name, Object.fromEntries(entries)];
  });
  return Object.fromEntries(members);
}

function asRecordError<Result>(type: DescMessage, convert: () => Result): Result {
  try {
    return convert();
  } catch (error) {
    throw new InvalidRecordError(`not a valid ${type.typeName}: ${(error as Error).message}`);
  }
}

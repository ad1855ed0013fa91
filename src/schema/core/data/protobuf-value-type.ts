/** Describes the ProtoJSON of a Protobuf message. */
import { type DescField, type DescMessage, loadProtobuf } from '../protobuf/protobuf-runtime.ts';
import { ANY, type ValueType } from './value-type.ts';

/** The well-known types that ProtoJSON does not write as objects of their fields, apart from the wrappers. */
const WELL_KNOWN_TYPES: ReadonlyMap<string, ValueType> = new Map<string, ValueType>([
  ['google.protobuf.Timestamp', { kind: 'timestamp' }],
  ['google.protobuf.Duration', { kind: 'text' }],
  ['google.protobuf.FieldMask', { kind: 'text' }],
  ...['Any', 'Struct', 'Value', 'ListValue'].map((it) => [`google.protobuf.${it}`, ANY] as const),
]);

export function describeMessage(message: DescMessage): ValueType {
  if (message.file.name === 'google/protobuf/wrappers') return describeElement(message.fields[0]!);
  return (
    WELL_KNOWN_TYPES.get(message.typeName) ?? {
      kind: 'record',
      isOpen: false,
      fields: () =>
        message.fields.map((field) => ({
          name: field.jsonName,
          type: describeField(field),
          isNullable: false,
          isOptional: true,
        })),
    }
  );
}

function describeField(field: DescField): ValueType {
  const { fieldKind: kind } = field;
  if (kind === 'list' || kind === 'map') return { kind, items: () => describeElement(field) };
  return describeElement(field);
}

/** Describes the value of a field, or each of its values if it is repeated or a map. */
export function describeElement(field: DescField): ValueType {
  if (field.message !== undefined) return describeMessage(field.message);
  // An enum value is its name, or its number.
  if (field.enum !== undefined) return ANY;
  const { ScalarType } = loadProtobuf();
  switch (field.scalar) {
    case ScalarType.BOOL:
      return { kind: 'boolean' };
    case ScalarType.FLOAT:
    case ScalarType.DOUBLE:
      return { kind: 'float' };
    case ScalarType.STRING:
    case ScalarType.BYTES:
      return { kind: 'text' };
    default:
      return { kind: 'integer' };
  }
}

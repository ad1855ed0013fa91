/** Converts a Protobuf message type to the Connect schema that Confluent's `ProtobufData` derives from it. */
import {
  type DescField,
  type DescMessage,
  type FileRegistry,
  loadProtobuf,
} from '../../../schema/core/protobuf/protobuf-runtime.ts';
import {
  type Field,
  LogicalName,
  type PrimitiveType,
  type Schema,
  type StructSchema,
} from '../data.ts';
import {
  arraySchema,
  dateSchema,
  decimalSchema,
  mapSchema,
  structSchema,
  timeSchema,
  timestampSchema,
} from '../schemas.ts';
import { parametersOf } from './data-format.ts';
import { LOGICAL_MESSAGES, ProtobufMarker } from './protobuf-constants.ts';

/** Connect's type for each `FieldDescriptorProto.Type` of a scalar. An unsigned int32 needs an int64. */
const SCALARS: Readonly<Record<number, PrimitiveType>> = {
  1: 'float64',
  2: 'float32',
  8: 'boolean',
  9: 'string',
  12: 'bytes',
  5: 'int32',
  15: 'int32',
  17: 'int32',
  3: 'int64',
  4: 'int64',
  6: 'int64',
  7: 'int64',
  13: 'int64',
  16: 'int64',
  18: 'int64',
};

/** Returns the fields that are in no `oneof`. A struct has a field for each `oneof` first, and then these. */
export function plainFieldsOf(type: DescMessage): readonly DescField[] {
  return type.fields.filter((field) => field.oneof === undefined);
}

export class ProtobufSchemaReader {
  readonly #registry: FileRegistry;
  readonly #isEnhanced: boolean;
  /** The fields of each message. A message that contains itself gets the array while it is still being filled. */
  readonly #fields = new Map<DescMessage, Field[]>();

  constructor(registry: FileRegistry, isEnhanced: boolean) {
    this.#registry = registry;
    this.#isEnhanced = isEnhanced;
  }

  message(type: DescMessage): StructSchema {
    const name = this.#isEnhanced ? type.typeName : type.name;
    let fields = this.#fields.get(type);
    if (fields === undefined) {
      fields = [];
      this.#fields.set(type, fields);
      for (const [index, oneof] of type.oneofs.entries()) {
        const members = oneof.fields.map((field) => [field.name, this.#field(field)] as const);
        const fieldName = `${oneof.name}_${index}`;
        fields.push({
          name: fieldName,
          schema: structSchema(members, { name: ProtobufMarker.union + fieldName, optional: true }),
        });
      }
      for (const field of plainFieldsOf(type))
        fields.push({ name: field.name, schema: this.#field(field) });
    }
    return {
      type: 'struct',
      name: type.name.startsWith('ConnectDefault') ? undefined : name,
      fields,
    };
  }

  #field(field: DescField): Schema {
    let schema: Schema = { ...this.#item(field), optional: true };
    if (field.fieldKind === 'list') schema = arraySchema(schema, { optional: true });
    if (field.fieldKind === 'map')
      schema = mapSchema({ type: SCALARS[field.mapKey]! }, schema, { optional: true });
    const parameters = parametersOf([
      ...Object.entries(schema.parameters ?? {}),
      [ProtobufMarker.tag, String(field.number)],
    ]);
    return { ...schema, parameters };
  }

  #item(field: DescField): Schema {
    if (field.enum !== undefined) {
      const name = this.#isEnhanced ? field.enum.typeName : field.enum.name;
      const values = field.enum.values.map(
        (value) => [`${ProtobufMarker.enum}.${value.name}`, String(value.number)] as const,
      );
      return {
        type: 'string',
        name,
        parameters: parametersOf([[ProtobufMarker.enum, name], ...values]),
      };
    }
    if (field.message === undefined) {
      const narrow = this.#metaOf(field)['connect.type'];
      const type = SCALARS[field.scalar!]!;
      return {
        type: type === 'int32' && (narrow === 'int8' || narrow === 'int16') ? narrow : type,
      };
    }
    switch (
      [...LOGICAL_MESSAGES].find(([, [message]]) => message === field.message.typeName)?.[0]
    ) {
      case LogicalName.decimal:
        return decimalSchema(Number(this.#metaOf(field)['scale'] ?? 0));
      case LogicalName.date:
        return dateSchema();
      case LogicalName.time:
        return timeSchema();
      case LogicalName.timestamp:
        return timestampSchema();
      default:
        return this.message(field.message);
    }
  }

  /** Returns the `params` of a field's option `confluent.field_meta`. */
  #metaOf({ proto: { options } }: DescField): Readonly<Record<string, string>> {
    const extension = this.#registry.getExtension('confluent.field_meta');
    if (options === undefined || extension === undefined) return {};
    return (
      (loadProtobuf().getExtension(options, extension) as { params?: Record<string, string> })
        .params ?? {}
    );
  }
}

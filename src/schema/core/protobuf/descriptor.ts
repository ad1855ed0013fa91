/** Constants and helpers for `FileDescriptorProto`, the one model that parsing, printing, compatibility checks and data share. */
import {
  type DescMessage,
  type DescriptorProto,
  type EnumDescriptorProto,
  type EnumValueDescriptorProto,
  type ExtensionRange,
  type FieldDescriptorProto,
  type FileDescriptorProto,
  loadDescriptors,
  loadProtobuf,
  type MethodDescriptorProto,
  type OneofDescriptorProto,
  type ServiceDescriptorProto,
} from './protobuf-runtime.ts';

export const Label = { OPTIONAL: 1, REQUIRED: 2, REPEATED: 3 } as const;
export const FieldType = { STRING: 9, GROUP: 10, MESSAGE: 11, BYTES: 12, ENUM: 14 } as const;
export const Visibility = { LOCAL: 1, EXPORT: 2 } as const;

/** The values of `FieldDescriptorProto.Type` by keyword. */
export const SCALAR_TYPES: ReadonlyMap<string, number> = new Map([
  ['double', 1],
  ['float', 2],
  ['int64', 3],
  ['uint64', 4],
  ['int32', 5],
  ['fixed64', 6],
  ['fixed32', 7],
  ['bool', 8],
  ['string', 9],
  ['bytes', 12],
  ['uint32', 13],
  ['sfixed32', 15],
  ['sfixed64', 16],
  ['sint32', 17],
  ['sint64', 18],
]);
const SCALAR_NAMES = new Map([...SCALAR_TYPES].map(([name, type]) => [type, name]));

/** The values of `Edition` by name. */
export const EDITIONS: ReadonlyMap<string, number> = new Map([
  ['2023', 1000],
  ['2024', 1001],
]);

export const FIELD_NUMBER_MAX = 536_870_911;
export const INT32_MAX = 2_147_483_647;

type ProtoByKind = {
  file: FileDescriptorProto;
  message: DescriptorProto;
  field: FieldDescriptorProto;
  extension: FieldDescriptorProto;
  oneof: OneofDescriptorProto;
  'extension range': ExtensionRange;
  enum: EnumDescriptorProto;
  'enum value': EnumValueDescriptorProto;
  service: ServiceDescriptorProto;
  method: MethodDescriptorProto;
};

/** A part of a file that can have options. */
export type Element<Kind extends keyof ProtoByKind = keyof ProtoByKind> = {
  [Each in Kind]: {
    readonly kind: Each;
    readonly proto: ProtoByKind[Each];
    readonly file: FileDescriptorProto;
    /**
     * The fully qualified name, without a leading dot. For a file it is the package name, and for an extension range
     * the name of its message.
     */
    readonly fullName: string;
    /** The innermost scope in which the element's type names and option names are resolved. */
    readonly scope: string;
  };
}[Kind];

/** Lists the file and everything in it. A parent precedes its children. */
export function elementsOf(file: FileDescriptorProto): Element[] {
  const elements: Element[] = [
    { kind: 'file', proto: file, file, fullName: file.package, scope: file.package },
  ];
  const add = (kind: Element['kind'], proto: { name: string }, scope: string): string => {
    const fullName = qualify(scope, proto.name);
    elements.push({ kind, proto, file, fullName, scope } as Element);
    return fullName;
  };
  const addMessage = (message: DescriptorProto, scope: string): void => {
    const fullName = add('message', message, scope);
    for (const field of message.field) add('field', field, fullName);
    for (const oneof of message.oneofDecl) add('oneof', oneof, fullName);
    for (const proto of message.extensionRange) {
      elements.push({ kind: 'extension range', proto, file, fullName, scope });
    }
    addMembers(message, fullName);
  };
  const addMembers = (parent: FileDescriptorProto | DescriptorProto, scope: string): void => {
    for (const message of messagesIn(parent)) addMessage(message, scope);
    for (const enumType of parent.enumType) {
      add('enum', enumType, scope);
      // As in C++, enum values are siblings of their enum.
      for (const value of enumType.value) add('enum value', value, scope);
    }
    for (const extension of parent.extension) add('extension', extension, scope);
  };
  addMembers(file, file.package);
  for (const service of file.service) {
    const fullName = add('service', service, file.package);
    for (const method of service.method) add('method', method, fullName);
  }
  return elements;
}

export function messagesIn(parent: FileDescriptorProto | DescriptorProto): DescriptorProto[] {
  return 'messageType' in parent ? parent.messageType : parent.nestedType;
}

/** Returns the type of an element's `options`, such as `FieldOptions`. */
export function optionsSchemaOf({ kind }: Element): DescMessage {
  const schemas = loadDescriptors();
  switch (kind) {
    case 'file':
      return schemas.FileOptionsSchema;
    case 'message':
      return schemas.MessageOptionsSchema;
    case 'field':
    case 'extension':
      return schemas.FieldOptionsSchema;
    case 'oneof':
      return schemas.OneofOptionsSchema;
    case 'extension range':
      return schemas.ExtensionRangeOptionsSchema;
    case 'enum':
      return schemas.EnumOptionsSchema;
    case 'enum value':
      return schemas.EnumValueOptionsSchema;
    case 'service':
      return schemas.ServiceOptionsSchema;
    case 'method':
      return schemas.MethodOptionsSchema;
  }
}

export function qualify(scope: string, name: string): string {
  return scope === '' ? name : `${scope}.${name}`;
}

/** Returns the name of a field's message or enum, or the keyword of its scalar type. */
export function typeNameOf(field: FieldDescriptorProto): string {
  return field.typeName === '' ? (SCALAR_NAMES.get(field.type) ?? '') : field.typeName;
}

/** Returns the index of the field's oneof, or null. The synthetic oneof of a proto3 `optional` field does not count. */
export function oneofIndexOf(field: FieldDescriptorProto): number | null {
  return isSet(field, 'oneofIndex') && !field.proto3Optional ? field.oneofIndex : null;
}

export function isSet(field: FieldDescriptorProto, name: 'oneofIndex' | 'defaultValue'): boolean {
  return loadProtobuf().isFieldSet(field, loadDescriptors().FieldDescriptorProtoSchema.field[name]);
}

/** Returns the default JSON name of a field: `order_id` becomes `orderId`. */
export function jsonNameOf(name: string): string {
  return name.replace(/_+(.?)/g, (_, next: string) => next.toUpperCase());
}

export function isProto2(file: FileDescriptorProto): boolean {
  return file.syntax === '' || file.syntax === 'proto2';
}

/** The Protobuf runtime (`@bufbuild/protobuf`), loaded on first use, and its types. */
import type * as Protobuf from '@bufbuild/protobuf';
import type * as Reflection from '@bufbuild/protobuf/reflect';
import type * as TextFormat from '@bufbuild/protobuf/txtpb';
import type * as Descriptors from '@bufbuild/protobuf/wkt';
import { loadPackage } from '../../../base/load-package.ts';

export type {
  DescEnum,
  DescExtension,
  DescField,
  DescFile,
  DescMessage,
  FileRegistry,
  JsonValue,
  Message,
  MessageShape,
} from '@bufbuild/protobuf';
export type { ReflectList, ReflectMap, ReflectMessage } from '@bufbuild/protobuf/reflect';
export type {
  DescriptorProto,
  DescriptorProto_ExtensionRange as ExtensionRange,
  EnumDescriptorProto,
  EnumValueDescriptorProto,
  FieldDescriptorProto,
  FileDescriptorProto,
  MethodDescriptorProto,
  OneofDescriptorProto,
  ServiceDescriptorProto,
  UninterpretedOption,
} from '@bufbuild/protobuf/wkt';

let protobuf: typeof Protobuf | undefined;
let reflection: typeof Reflection | undefined;
let textFormat: typeof TextFormat | undefined;
let descriptors: typeof Descriptors | undefined;

/** Lazily loads the Protobuf module for reflection and for the binary and JSON formats. */
export function loadProtobuf(): typeof Protobuf {
  protobuf ??= loadPackage('@bufbuild/protobuf') as typeof Protobuf;
  return protobuf;
}

/** Lazily loads the module that reads and writes the fields of a message by their descriptors. */
export function loadReflection(): typeof Reflection {
  reflection ??= loadPackage('@bufbuild/protobuf/reflect') as typeof Reflection;
  return reflection;
}

/** Lazily loads the module for the Protobuf text format, in which .proto files write option values. */
export function loadTextFormat(): typeof TextFormat {
  textFormat ??= loadPackage('@bufbuild/protobuf/txtpb') as typeof TextFormat;
  return textFormat;
}

/** Lazily loads the Protobuf well-known types, including the messages of `descriptor.proto`. */
export function loadDescriptors(): typeof Descriptors {
  descriptors ??= loadPackage('@bufbuild/protobuf/wkt') as typeof Descriptors;
  return descriptors;
}

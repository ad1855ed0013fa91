import { InvalidSchemaError, type NamedSchema, type SchemaText } from '../parsed-schema.ts';
import { compileProto, findLegacyText } from './compile.ts';
import { removeLostNumbers } from './legacy-text.ts';
import { printProto } from './print-proto.ts';
import { type FileDescriptorProto, loadDescriptors, loadProtobuf } from './protobuf-runtime.ts';
import type { SymbolTable } from './symbols.ts';

/** A descriptor, with the definitions of everything that it imports. */
export type LinkedProto = { readonly file: FileDescriptorProto; readonly symbols: SymbolTable };

export type ProtobufSchema = SchemaText & {
  readonly type: 'PROTOBUF';
  readonly proto: LinkedProto;
  /**
   * The incomplete text that `_schemas` may hold for this schema, for example without a descriptor's custom
   * options. Null if that text would lack nothing.
   */
  readonly legacyText: string | null;
};

/**
 * Parses a Protobuf schema together with the schemas that it imports.
 * @param text A .proto file, or the base64 of its `FileDescriptorProto`.
 * @param isStored Accepts everything that `_schemas` may hold, including files that protoc rejects.
 * @throws InvalidSchemaError
 */
export function parseProtobufSchema(
  text: string,
  references: readonly NamedSchema[],
  isStored: boolean,
): ProtobufSchema {
  const { source, linker } = compileProto(text, references, isStored);
  const canonicalText = printProto(source, 'canonical');
  return {
    type: 'PROTOBUF',
    canonicalText,
    normalizedText: printProto(source, 'normalized'),
    proto: { file: source.descriptor, symbols: linker.symbols },
    legacyText: findLegacyText(text, canonicalText),
  };
}

/**
 * Returns the base64 of a stored schema's `FileDescriptorProto`.
 * @throws InvalidSchemaError
 */
export function serializeProtobufSchema(text: string, references: readonly NamedSchema[]): string {
  const { descriptor } = compileProto(text, references, true).source;
  removeLostNumbers(descriptor);
  try {
    const bytes = loadProtobuf().toBinary(loadDescriptors().FileDescriptorProtoSchema, descriptor);
    return Buffer.from(bytes).toString('base64');
  } catch (error) {
    throw new InvalidSchemaError((error as Error).message);
  }
}

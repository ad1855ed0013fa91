/** Compiles a Protobuf schema, given as a .proto file or as a serialized descriptor, into a complete `FileDescriptorProto`. */
import { InvalidSchemaError, type NamedSchema } from '../parsed-schema.ts';
import { builtInFiles, CONFLUENT_META } from './built-in-files.ts';
import { descriptorToSource, hasCustomOptions } from './descriptor-to-source.ts';
import { legacyTextOfDescriptor, legacyTextOfFile } from './legacy-text.ts';
import { ProtoSourceError } from './lexer.ts';
import { Linker } from './linker.ts';
import { parseProto } from './parser.ts';
import { printProto } from './print-proto.ts';
import { type FileDescriptorProto, loadDescriptors, loadProtobuf } from './protobuf-runtime.ts';
import type { ProtoSource } from './source.ts';
import { validateProto } from './validate.ts';

/** The file name that Confluent Schema Registry gives every serialized schema. */
const FILE_NAME = 'default';

export type CompiledProto = { readonly source: ProtoSource; readonly linker: Linker };

/**
 * Parses and links a Protobuf schema and its references.
 * @param text A .proto file, or the base64 of its `FileDescriptorProto`.
 * @param references The imported schemas, each listed after the schemas that it imports.
 * @param isLenient Accepts the invalid files that `_schemas` may hold. Use it for schemas that may be stored already.
 * @throws InvalidSchemaError
 */
export function compileProto(
  text: string,
  references: readonly NamedSchema[],
  isLenient: boolean,
): CompiledProto {
  if (!isBase64(text)) return compileText(text, references, isLenient);
  // The registry stores text, so a descriptor is printed and then compiled like any other schema.
  const descriptor = decodeDescriptor(text);
  try {
    const plainText = printProto(descriptorToSource(descriptor, null), 'canonical');
    if (!hasCustomOptions(descriptor)) return compileText(plainText, references, isLenient);
    const { source, linker } = compileText(plainText, references, true);
    linker.addBuiltIn(CONFLUENT_META);
    const resolve = linker.resolverOf(source.descriptor, descriptor.optionDependency);
    const spelled = descriptorToSource(descriptor, {
      registry: linker.registry(),
      resolve,
      isLenient,
    });
    return compileText(printProto(spelled, 'canonical'), references, isLenient);
  } catch (error) {
    // Omit the line and column from the error: they refer to the printed text, which the caller never saw.
    const reason = error instanceof ProtoSourceError ? error.reason : (error as Error).message;
    throw new InvalidSchemaError(`invalid FileDescriptorProto: ${reason}`);
  }
}

/**
 * Returns the incomplete text that `_schemas` may hold for this schema, for example without its custom options (see
 * `legacy-text.ts`). Returns null if that text would lack nothing.
 * @param text A schema that `compileProto` has accepted.
 */
export function findLegacyText(text: string, canonicalText: string): string | null {
  if (!isBase64(text)) return legacyTextOfFile(text);
  const legacyText = legacyTextOfDescriptor(decodeDescriptor(text));
  return legacyText === canonicalText ? null : legacyText;
}

function compileText(
  text: string,
  references: readonly NamedSchema[],
  isLenient: boolean,
): CompiledProto {
  const source = parseProto(FILE_NAME, text, isLenient);
  const linker = new Linker();
  // Ignore references that would replace a built-in `google/protobuf` file, because options are decoded with the
  // Protobuf library's own `descriptor.proto`.
  const imported = references
    .filter(({ name }) => typeof builtInFiles().get(name) !== 'object')
    .map((reference) => inReference(reference.name, () => parseReference(reference)));
  for (const each of imported) linker.add(each, true);
  linker.add(source, isLenient);
  for (const each of imported) inReference(each.descriptor.name, () => linker.link(each, true));
  linker.link(source, isLenient);
  if (!isLenient) validateProto(source, linker.symbols);
  linker.linkCustomOptions(source, isLenient);
  return { source, linker };
}

function parseReference({ name, text }: NamedSchema): ProtoSource {
  if (!isBase64(text)) return parseProto(name, text, true);
  return parseProto(
    name,
    printProto(descriptorToSource(decodeDescriptor(text), null), 'canonical'),
    true,
  );
}

function inReference<Result>(name: string, run: () => Result): Result {
  try {
    return run();
  } catch (error) {
    throw error instanceof InvalidSchemaError
      ? new InvalidSchemaError(`${name}: ${error.message}`)
      : error;
  }
}

/**
 * Returns true if the schema text is base64 and not .proto source. Every statement of a .proto file has a semicolon or
 * a brace, and base64 has neither.
 */
function isBase64(text: string): boolean {
  return /^[\w+/-]+=*$/.test(text.replace(/\s/g, ''));
}

function decodeDescriptor(base64: string): FileDescriptorProto {
  const schema = loadDescriptors().FileDescriptorProtoSchema;
  try {
    return loadProtobuf().fromBinary(schema, Buffer.from(base64, 'base64'));
  } catch (error) {
    throw new InvalidSchemaError(
      `Neither a .proto file nor the base64 of a FileDescriptorProto: ${(error as Error).message}`,
    );
  }
}

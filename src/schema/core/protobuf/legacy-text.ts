/**
 * A `_schemas` topic from before 1.0.0 may hold Protobuf schemas without some parts, such as custom options. These
 * functions reproduce that incomplete text, so that a client that registers the same schema at every startup still
 * finds its existing version.
 */
import { elementsOf, FieldType } from './descriptor.ts';
import { descriptorToSource } from './descriptor-to-source.ts';
import { tokenize } from './lexer.ts';
import { printProto } from './print-proto.ts';
import { type FileDescriptorProto, loadDescriptors, loadProtobuf } from './protobuf-runtime.ts';

/**
 * Returns the incomplete text of a descriptor: custom options are omitted, groups are printed as
 * message fields, and weak imports as plain imports.
 */
export function legacyTextOfDescriptor(descriptor: FileDescriptorProto): string {
  const copy = loadProtobuf().clone(loadDescriptors().FileDescriptorProtoSchema, descriptor);
  copy.weakDependency = [];
  for (const { kind, proto } of elementsOf(copy)) {
    if (proto.options !== undefined) proto.options.uninterpretedOption = [];
    const isField = kind === 'field' || kind === 'extension';
    if (isField && proto.type === FieldType.GROUP) proto.type = FieldType.MESSAGE;
  }
  return printProto(descriptorToSource(copy, null), 'canonical');
}

/**
 * Returns the incomplete text of a .proto file: each negative hexadecimal enum number is replaced
 * with `NaN`. Returns null if the file has no such number.
 */
export function legacyTextOfFile(text: string): string | null {
  if (!text.includes('-0x')) return null;
  const words = tokenize(text).map((token) => token.text);
  let isChanged = false;
  for (const [at, word] of words.entries()) {
    // Enum values are recognized by their form, `NAME = -0x1`, which no other statement has.
    const isEnumValue = words[at - 2] === '=' && /^[{;}]$/.test(words[at - 4] ?? '');
    if (!isEnumValue || words[at - 1] !== '-' || !word.startsWith('0x')) continue;
    words.splice(at - 1, 2, '', 'NaN');
    isChanged = true;
  }
  return isChanged ? words.join(' ') : null;
}

/** Removes the fields and enum values whose number was stored as `NaN`, which a serialized descriptor cannot hold. */
export function removeLostNumbers(descriptor: FileDescriptorProto): void {
  const isKnown = ({ number }: { readonly number: number }): boolean => !Number.isNaN(number);
  for (const { kind, proto } of elementsOf(descriptor)) {
    if (kind === 'enum') proto.value = proto.value.filter(isKnown);
    if (kind === 'message') proto.field = proto.field.filter(isKnown);
  }
}

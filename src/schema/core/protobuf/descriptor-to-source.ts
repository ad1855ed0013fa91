/**
 * Reconstructs the source form of options and declarations (the `Spelling`) for a serialized descriptor, so that it can
 * be printed as a .proto file. Clients that have only compiled messages, such as Confluent's Python client, register
 * descriptors.
 */
import { InvalidSchemaError } from '../parsed-schema.ts';
import {
  EDITIONS,
  type Element,
  elementsOf,
  FieldType,
  isSet,
  jsonNameOf,
  Label,
  messagesIn,
  optionsSchemaOf,
} from './descriptor.ts';
import { escapeBytes, quote } from './literals.ts';
import {
  type DescMessage,
  type DescriptorProto,
  type FieldDescriptorProto,
  type FileDescriptorProto,
  type FileRegistry,
  loadDescriptors,
  loadProtobuf,
  loadTextFormat,
  type Message,
  type UninterpretedOption,
} from './protobuf-runtime.ts';
import { ProtoSource } from './source.ts';
import type { Resolver } from './symbols.ts';
import { parseOption } from './token-reader.ts';

/**
 * The lowest field number of a custom option. An unknown field with a lower number is a standard option from another
 * version of `descriptor.proto`.
 */
const CUSTOM_OPTION_MIN = 1000;

/** The definitions that give names to custom options, which a descriptor stores by number. */
export type CustomOptions = {
  readonly registry: FileRegistry;
  readonly resolve: Resolver;
  /** If true, a custom option that no file defines is omitted. If false, it causes an `InvalidSchemaError`. */
  readonly isLenient: boolean;
};

/**
 * Returns a `ProtoSource` for a descriptor that has no source text, so that it can be printed as a .proto file.
 * @param custom The definitions of custom options. Null omits the custom options.
 * @throws InvalidSchemaError
 */
export function descriptorToSource(
  file: FileDescriptorProto,
  custom: CustomOptions | null,
): ProtoSource {
  const source = new ProtoSource(file, '');
  const edition = [...EDITIONS].find(([, number]) => number === file.edition)?.[0] ?? '';
  source.syntaxStatement =
    file.syntax === 'editions'
      ? `edition = ${quote(edition)}`
      : `syntax = ${quote(file.syntax === '' ? 'proto2' : file.syntax)}`;
  const elements = elementsOf(file);
  for (const element of elements) {
    const spelling = source.detailsOf(element.proto);
    spelling.options = optionTexts(element, custom).map(parseOption);
    if (element.kind === 'extension') spelling.extendBlock = { extendee: element.proto.extendee };
    if (element.kind === 'file' || element.kind === 'message') findBodies(source, element);
  }
  for (const { kind, proto } of elements) {
    if (kind !== 'message' && kind !== 'enum') continue;
    const spelling = source.detailsOf(proto);
    const ranges = proto.reservedRange.map(({ start, end }) => {
      if (kind === 'enum') return `${start} to ${end}`;
      return start === end - 1 ? `${start}` : `${start} to ${end - 1}`;
    });
    const names = proto.reservedName.map((it) => (file.syntax === 'editions' ? it : quote(it)));
    spelling.reserved = [...ranges, ...names].map((item) => [item]);
    if (kind === 'enum') continue;
    spelling.extensions = proto.extensionRange.map((range) => {
      const options = source.detailsOf(range).options.map(({ text }) => text);
      const list = options.length === 0 ? '' : ` [${options.join(', ')}]`;
      return `${range.start} to ${range.end - 1}${list}`;
    });
  }
  return source;
}

/** Returns whether the descriptor has options that `descriptorToSource` omits when its `custom` argument is null. */
export function hasCustomOptions(file: FileDescriptorProto): boolean {
  const { isFieldSet } = loadProtobuf();
  return elementsOf(file).some((element) => {
    const { options } = element.proto;
    if (options === undefined) return false;
    if (options.$unknown?.length || options.features?.$unknown?.length) return true;
    return optionsSchemaOf(element).fields.some(
      (field) => isStructured(field) && isFieldSet(options as Message, field),
    );
  });
}

/**
 * Returns whether a standard option has a list or message value, like `targets`. Such options are treated like custom
 * options, because the text of `legacy-text.ts` lacks both kinds.
 */
function isStructured({ name, fieldKind }: DescMessage['fields'][number]): boolean {
  const isKept = name === 'features' || name === 'uninterpreted_option';
  return !isKept && (fieldKind === 'list' || fieldKind === 'message');
}

/**
 * Links each map or group field of a file or message to the nested message that it implicitly declares
 * (`Spelling.body`).
 */
function findBodies(
  source: ProtoSource,
  { proto: parent, fullName }: Element<'file' | 'message'>,
): void {
  const unclaimed = new Map(messagesIn(parent).map((message) => [message.name, message]));
  for (const field of [...('field' in parent ? parent.field : []), ...parent.extension]) {
    const name = field.typeName.slice(field.typeName.lastIndexOf('.') + 1);
    const body = unclaimed.get(name);
    const isInScope =
      `.${fullName}.${name}`.endsWith(field.typeName) || field.typeName === `.${name}`;
    if (body === undefined || !isInScope) continue;
    if (field.type !== FieldType.GROUP && !isMap(field, body)) continue;
    source.detailsOf(field).body = body;
    unclaimed.delete(name);
  }
}

function isMap(field: FieldDescriptorProto, type: DescriptorProto): boolean {
  return (
    field.label === Label.REPEATED && type.options?.mapEntry === true && type.field.length === 2
  );
}

/** Returns `name = value` for each option of an element. */
function optionTexts(element: Element, custom: CustomOptions | null): string[] {
  const { options } = element.proto;
  const isField = element.kind === 'field' || element.kind === 'extension';
  return [
    ...(options === undefined
      ? []
      : fieldTexts(element, optionsSchemaOf(element), options, custom)),
    ...(options?.uninterpretedOption.map(uninterpretedText) ?? []),
    ...(isField ? pseudoOptionTexts(element.proto) : []),
  ];
}

/** Returns `name = value` for each field that is set in an options message, or in its `features`. */
function fieldTexts(
  element: Element,
  schema: DescMessage,
  message: Message,
  custom: CustomOptions | null,
): string[] {
  const { create, isFieldSet } = loadProtobuf();
  const standard = schema.fields.flatMap((field) => {
    if (!isFieldSet(message, field) || field.name === 'uninterpreted_option') return [];
    const value = (message as Record<string, unknown>)[field.localName];
    if (typeof value === 'string') return [`${field.name} = ${quote(value)}`];
    if (field.name === 'features') {
      const features = fieldTexts(element, field.message!, value as Message, custom);
      return features.map((text) => `features.${text}`);
    }
    if (custom === null && isStructured(field)) return [];
    const single = Object.assign(create(schema), { [field.localName]: value });
    return valueTexts(schema, single, undefined).map((text) => `${field.name} = ${text}`);
  });
  return custom === null
    ? standard
    : [...standard, ...extensionTexts(element, schema, message, custom)];
}

function extensionTexts(
  element: Element,
  schema: DescMessage,
  message: Message,
  { registry, resolve, isLenient }: CustomOptions,
): string[] {
  const fieldsByNumber = new Map<number, NonNullable<Message['$unknown']>>();
  for (const field of message.$unknown ?? []) {
    if (!fieldsByNumber.has(field.no)) fieldsByNumber.set(field.no, []);
    fieldsByNumber.get(field.no)!.push(field);
  }
  // Sort the options by field number, because compilers write them in different orders.
  const sorted = [...fieldsByNumber].sort(([a], [b]) => a - b);
  return sorted.flatMap(([number, $unknown]) => {
    const extension = registry.getExtensionFor(schema, number);
    if (extension === undefined) {
      if (isLenient || number < CUSTOM_OPTION_MIN) return [];
      throw new InvalidSchemaError(
        `${element.kind} "${element.fullName}" has custom option ${number}, which no reference defines: ` +
          'add the file that defines it as a reference',
      );
    }
    const { typeName } = extension;
    const isShadowed =
      resolve(typeName, element.scope, () => true) !== resolve(`.${typeName}`, '', () => true);
    const single = Object.assign(loadProtobuf().create(schema), { $unknown });
    const name = `(${isShadowed ? '.' : ''}${typeName})`;
    return valueTexts(schema, single, registry).map((text) => `${name} = ${text}`);
  });
}

/**
 * Returns the values of the only field that is set in `message`, each in Protobuf's text format. A subfield that the
 * field's type does not define is printed by its number, so that compiling the text later fails with an error.
 */
export function valueTexts(
  schema: DescMessage,
  message: Message,
  registry: FileRegistry | undefined,
): string[] {
  const text = loadTextFormat().toText(schema, message, { registry, printUnknownFields: true });
  // Each value starts on a line of its own that is not indented.
  return text
    .split(/\n(?![ }])/)
    .filter((entry) => entry !== '')
    .map((entry) => entry.slice(entry.indexOf(':') + 1));
}

function pseudoOptionTexts(field: FieldDescriptorProto): string[] {
  const texts: string[] = [];
  if (isSet(field, 'defaultValue')) {
    const { type, defaultValue } = field;
    // The default of a `bytes` field is escaped already.
    const text = type === FieldType.BYTES ? `"${defaultValue}"` : defaultValue;
    texts.push(`default = ${type === FieldType.STRING ? quote(defaultValue) : text}`);
  }
  if (field.jsonName !== '' && field.jsonName !== jsonNameOf(field.name) && field.extendee === '') {
    texts.push(`json_name = ${quote(field.jsonName)}`);
  }
  return texts;
}

function uninterpretedText(option: UninterpretedOption): string {
  const { field } = loadDescriptors().UninterpretedOptionSchema;
  const has = (name: keyof typeof field): boolean => loadProtobuf().isFieldSet(option, field[name]);
  const name = option.name
    .map((it) => (it.isExtension ? `(${it.namePart})` : it.namePart))
    .join('.');
  if (has('stringValue')) return `${name} = "${escapeBytes(option.stringValue)}"`;
  if (has('aggregateValue')) return `${name} = { ${option.aggregateValue} }`;
  if (has('positiveIntValue')) return `${name} = ${option.positiveIntValue}`;
  if (has('negativeIntValue')) return `${name} = ${option.negativeIntValue}`;
  if (!has('doubleValue')) return `${name} = ${option.identifierValue}`;
  return `${name} = ${String(option.doubleValue)
    .replace(/^-?\d+$/, '$&.0')
    .replace('Infinity', 'inf')}`;
}

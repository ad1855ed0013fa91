/**
 * The inline tags of a Protobuf schema: `tags` in the options `(confluent.message_meta)` and `(confluent.field_meta)`.
 * An entity's path is its name within the package, such as `Order.Line.sku`. An edit may add the package and a leading dot.
 */
import type { EntityTags } from '../inline-tags.ts';
import { InvalidSchemaError, type NamedSchema } from '../parsed-schema.ts';
import { CONFLUENT_META } from './built-in-files.ts';
import { type CompiledProto, compileProto } from './compile.ts';
import { type Element, elementsOf, optionsSchemaOf } from './descriptor.ts';
import { valueTexts } from './descriptor-to-source.ts';
import { printProto } from './print-proto.ts';
import { type DescExtension, loadProtobuf, type Message } from './protobuf-runtime.ts';
import { parseOption } from './token-reader.ts';

type Taggable = Element<'message' | 'field'>;
type Meta = Message & { tags: string[] };

/**
 * Lists the messages and fields of a stored schema that have tags.
 * @throws InvalidSchemaError
 */
export function listProtobufTags(text: string, references: readonly NamedSchema[]): EntityTags[] {
  const compiled = compileWithMeta(text, references);
  return [...taggablesOf(compiled)].flatMap(([entityPath, element]): EntityTags[] => {
    const tags =
      element.proto.options?.$unknown === undefined ? [] : metaOf(compiled, element).tags;
    return tags.length === 0 ? [] : [{ entityType: entityTypeOf(element), entityPath, tags }];
  });
}

/**
 * Returns the canonical text of a stored schema after adding, then removing, tags. The rest of each option is kept.
 * @throws InvalidSchemaError if a path names no message or field of the schema.
 */
export function editProtobufTags(
  text: string,
  references: readonly NamedSchema[],
  toAdd: readonly EntityTags[],
  toRemove: readonly EntityTags[],
): string {
  const compiled = compileWithMeta(text, references);
  const { descriptor } = compiled.source;
  const taggables = taggablesOf(compiled);
  const edited = new Map<Taggable, Set<string>>();
  const tagsAt = ({ entityType, entityPath }: EntityTags): Set<string> => {
    const path = entityPath.replace(/^\./, '');
    const prefix = `${descriptor.package}.`;
    const element =
      taggables.get(path) ??
      (path.startsWith(prefix) ? taggables.get(path.slice(prefix.length)) : undefined);
    if (element === undefined || entityTypeOf(element) !== entityType) {
      throw new InvalidSchemaError(`No matching path '${entityPath}' found in the schema`);
    }
    if (!edited.has(element)) edited.set(element, new Set(metaOf(compiled, element).tags));
    return edited.get(element)!;
  };
  for (const each of toAdd) {
    const tags = tagsAt(each);
    for (const tag of each.tags) tags.add(tag);
  }
  for (const each of toRemove) {
    const tags = tagsAt(each);
    for (const tag of each.tags) tags.delete(tag);
  }
  for (const [element, tags] of edited) setTags(compiled, element, [...tags]);
  const hasTags = [...edited.values()].some(({ size }) => size > 0);
  const imports = [...descriptor.dependency, ...descriptor.optionDependency];
  if (hasTags && !imports.includes(CONFLUENT_META)) descriptor.dependency.push(CONFLUENT_META);
  return printProto(compiled.source, 'canonical');
}

function compileWithMeta(text: string, references: readonly NamedSchema[]): CompiledProto {
  const compiled = compileProto(text, references, true);
  compiled.linker.addBuiltIn(CONFLUENT_META);
  return compiled;
}

/**
 * Returns the messages and fields that can have tags, by entity path. The implicit entry types of maps are left out,
 * because they have no declaration to put an option on.
 */
function taggablesOf({ source }: CompiledProto): Map<string, Taggable> {
  const file = source.descriptor;
  const start = file.package === '' ? 0 : file.package.length + 1;
  const implicit = new Set<object>();
  const taggables = new Map<string, Taggable>();
  for (const element of elementsOf(file)) {
    if ((element.kind !== 'message' && element.kind !== 'field') || implicit.has(element.proto))
      continue;
    const { body } = source.detailsOf(element.proto);
    if (body?.options?.mapEntry) for (const each of [body, ...body.field]) implicit.add(each);
    taggables.set(element.fullName.slice(start), element);
  }
  return taggables;
}

function entityTypeOf({ kind }: Taggable): EntityTags['entityType'] {
  return kind === 'field' ? 'sr_field' : 'sr_record';
}

function extensionOf({ linker }: CompiledProto, { kind }: Taggable): DescExtension {
  const extension = linker.registry().getExtension(`confluent.${kind}_meta`);
  if (extension?.message?.field['tags']?.fieldKind === 'list') return extension;
  throw new InvalidSchemaError(`the reference ${CONFLUENT_META} does not define tags`);
}

function metaOf(compiled: CompiledProto, element: Taggable): Meta {
  const { create, getExtension } = loadProtobuf();
  const options = element.proto.options ?? create(optionsSchemaOf(element));
  return getExtension(options, extensionOf(compiled, element)) as Meta;
}

/**
 * Sets the tags of a message or field. Its `confluent.message_meta` or `confluent.field_meta` option, which may be
 * spread over several statements, is rewritten as a single option with a `{ … }` value.
 */
function setTags(compiled: CompiledProto, element: Taggable, tags: string[]): void {
  const { create, setExtension } = loadProtobuf();
  const { source, linker } = compiled;
  const extension = extensionOf(compiled, element);
  const meta = metaOf(compiled, element);
  if (tags.length === meta.tags.length && tags.every((tag, index) => tag === meta.tags[index]))
    return;
  const isMeta = (name: string, isExtension: boolean): boolean => {
    const found = linker.symbols.findAnywhere(
      name,
      element.scope,
      ({ kind }) => kind === 'extension',
    );
    return isExtension && found?.fullName === extension.typeName;
  };
  const invalid = element.proto.options?.uninterpretedOption ?? [];
  if (invalid.some(({ name: [first] }) => isMeta(first!.namePart, first!.isExtension))) {
    throw new InvalidSchemaError(
      `"${element.fullName}" has an invalid (${extension.typeName}) option`,
    );
  }
  const spelling = source.detailsOf(element.proto);
  spelling.options = spelling.options.filter(
    ({ name: [first] }) => !isMeta(first!.name, first!.isExtension),
  );
  const schema = optionsSchemaOf(element);
  const options = create(schema);
  setExtension(options, extension, { ...meta, tags } as Meta);
  const [value] = valueTexts(schema, options, linker.registry());
  // In a package such as `io.confluent.demo`, `confluent` would resolve to `io.confluent`, so the option name needs a
  // leading dot.
  const dot = element.scope.split('.').indexOf('confluent', 1) > 0 ? '.' : '';
  const option = parseOption(`(${dot}${extension.typeName}) = ${value}`);
  const isEmpty = option.value.length === 2;
  if (!isEmpty) spelling.options.push(option);
}

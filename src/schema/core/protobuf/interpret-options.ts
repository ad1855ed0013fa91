/**
 * Turns written options into an element's `options` message. An option's value is in Protobuf's text format, and so is the whole
 * option once its name is rewritten: `(a.b).c = 1` becomes `[a.b] { c: 1 }`. The runtime's text format parser does the rest.
 *
 * An option that no known file defines is valid, as in Confluent Schema Registry. The descriptor keeps it as an
 * `uninterpreted_option`, so that no option is ever lost.
 */
import { type Element, optionsSchemaOf } from './descriptor.ts';
import { joinTokens, shorten, type Token } from './lexer.ts';
import { bytesOf, integerOf } from './literals.ts';
import {
  type DescMessage,
  type FileRegistry,
  loadDescriptors,
  loadProtobuf,
  loadTextFormat,
  type Message,
  type UninterpretedOption,
} from './protobuf-runtime.ts';
import { isPseudoOption, type ProtoSource, type SourceOption } from './source.ts';

export type Extensions = {
  /**
   * Resolves an extension name as written in `scope` to its full name. Returns undefined if no such extension exists.
   */
  readonly findExtension: (name: string, scope: string) => string | undefined;
  readonly registry: () => FileRegistry;
};

/** An option with its name resolved to `path`, a list of field names in Protobuf's text format. */
type Assignment = { readonly option: SourceOption; readonly path: readonly string[] };
type OptionsMessage = Message & { uninterpretedOption: UninterpretedOption[] };

/**
 * Interprets either the standard options of an element (`extensions` is null) or its custom ones. The standard options come
 * first, because `packed` and `features` determine how the values of custom options are encoded.
 *
 * @param isLenient Keeps an option with an invalid value uninterpreted instead of throwing.
 * @throws InvalidSchemaError
 */
export function interpretOptions(
  source: ProtoSource,
  element: Element,
  extensions: Extensions | null,
  isLenient: boolean,
): void {
  const isField = element.kind === 'field' || element.kind === 'extension';
  const written = source.detailsOf(element.proto).options.filter((option) => {
    return isCustom(option) === (extensions !== null) && !(isField && isPseudoOption(option));
  });
  if (written.length === 0) return;
  const schema = optionsSchemaOf(element);
  const owner = element.proto as { options?: OptionsMessage };
  owner.options ??= loadProtobuf().create(schema) as OptionsMessage;
  const { options } = owner;
  const assignments: Assignment[] = [];
  for (const option of written) {
    const path = pathOf(option, schema, (name) => extensions?.findExtension(name, element.scope));
    if (path !== null) {
      assignments.push({ option, path });
    } else if (isLenient || !/^\(\.?confluent\.\w+\)/.test(option.text)) {
      options.uninterpretedOption.push(uninterpreted(option));
    } else {
      // An unknown `confluent.*` option is rejected, because a misspelled tag option would leave personal data
      // unmasked.
      throw source.errorAt(
        option,
        `option ${nameOf(option)} is not defined in confluent/meta.proto`,
      );
    }
  }
  for (const group of groupByField(assignments, 0)) {
    try {
      const valueText = (value: readonly Token[]) => textOf(value, element.scope, extensions);
      const settings = extensions === null ? {} : { registry: extensions.registry() };
      const parsed = loadTextFormat().fromText(schema, fieldText(group, 0, valueText), settings);
      loadProtobuf().merge(schema, options, parsed);
    } catch (error) {
      const { option } = group[0]!;
      const reason = `invalid option ${nameOf(option)}: ${shorten((error as Error).message)}`;
      if (!isLenient) throw source.errorAt(option, reason);
      for (const each of group) options.uninterpretedOption.push(uninterpreted(each.option));
    }
  }
}

/** Returns whether an option is a custom option: its name or its value may refer to an extension. */
function isCustom({ name, value }: SourceOption): boolean {
  return name.some(({ isExtension }) => isExtension) || value.some(({ text }) => text === '[');
}

function nameOf({ text }: SourceOption): string {
  return shorten(text.slice(0, text.indexOf(' = ')));
}

/**
 * Resolves an option's name to a list of field names in Protobuf's text format. Returns null if the option is unknown.
 */
function pathOf(
  { name }: SourceOption,
  schema: DescMessage,
  findExtension: (name: string) => string | undefined,
): string[] | null {
  const first = name[0]!;
  if (!first.isExtension && !schema.fields.some((field) => field.name === first.name)) return null;
  const path: string[] = [];
  for (const part of name) {
    const found = part.isExtension ? findExtension(part.name) : part.name;
    if (found === undefined) return null;
    path.push(part.isExtension ? `[${found}]` : found);
  }
  return path;
}

function groupByField(assignments: readonly Assignment[], depth: number): Assignment[][] {
  const groups = new Map<string, Assignment[]>();
  for (const assignment of assignments) {
    const name = assignment.path[depth]!;
    const group = groups.get(name);
    if (group === undefined) groups.set(name, [assignment]);
    else group.push(assignment);
  }
  return [...groups.values()];
}

/**
 * Returns the text format for all assignments to one field and its subfields. They are merged into one value, because
 * the text format allows a singular field only once.
 */
function fieldText(
  group: readonly Assignment[],
  depth: number,
  valueText: (value: readonly Token[]) => string,
): string {
  const name = group[0]!.path[depth]!;
  const values = group.filter(({ path }) => path.length === depth + 1).map((it) => it.option.value);
  const deeper = group.filter(({ path }) => path.length > depth + 1);
  if (deeper.length === 0) return values.map((value) => `${name}: ${valueText(value)}`).join(' ');
  if (values.some((value) => value[0]!.text !== '{')) {
    throw new Error(
      `${name} is set to a scalar value, but another option sets one of its subfields`,
    );
  }
  const members = [
    ...values.map((value) => valueText(value).slice(1, -1)),
    ...groupByField(deeper, depth + 1).map((each) => fieldText(each, depth + 1, valueText)),
  ];
  return `${name} { ${members.join(' ')} }`;
}

/** Returns a value in the text format, which needs full extension names where a .proto file may have relative ones. */
function textOf(value: readonly Token[], scope: string, extensions: Extensions | null): string {
  const tokens: Token[] = [];
  for (let index = 0; index < value.length; index++) {
    const token = value[index]!;
    tokens.push(token);
    if (token.text !== '[' || index === 0 || value[index - 1]!.text === ':') continue;
    let end = index + 1;
    while (value[end]?.kind === 'word' || value[end]?.text === '.') end++;
    if (value[end]?.text !== ']') continue;
    const fullName = extensions?.findExtension(joinTokens(value.slice(index + 1, end)), scope);
    if (fullName === undefined) continue;
    tokens.push({ ...token, kind: 'word', text: fullName });
    index = end - 1;
  }
  return joinTokens(tokens);
}

function uninterpreted({ name, value }: SourceOption): UninterpretedOption {
  return loadProtobuf().create(loadDescriptors().UninterpretedOptionSchema, {
    name: name.map((part) => ({ namePart: part.name, isExtension: part.isExtension })),
    ...uninterpretedValue(value),
  });
}

function uninterpretedValue(value: readonly Token[]): object {
  const first = value[0]!;
  const last = value.at(-1)!;
  if (first.kind === 'string') return { stringValue: bytesOf(value) };
  if (first.text === '{') return { aggregateValue: joinTokens(value.slice(1, -1)) };
  // A list is stored as an identifier too, because `UninterpretedOption` has no field for lists.
  if (last.kind !== 'number') return { identifierValue: joinTokens(value) };
  const size = integerOf(last.text);
  const isNegative = first.text === '-';
  if (size !== null && !isNegative && size < 2n ** 64n) return { positiveIntValue: size };
  if (size !== null && isNegative && size <= 2n ** 63n) return { negativeIntValue: -size };
  return { doubleValue: Number.parseFloat(joinTokens(value)) };
}

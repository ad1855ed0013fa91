/**
 * The rules that protoc checks on a linked file, as far as they affect data or whether clients can load the descriptor.
 * Style rules, such as the naming conventions of edition 2024, are not checked.
 * Only new schemas are validated: a stored schema must always load.
 */
import { partitionPoint } from '../../../base/collections/binary-search.ts';
import {
  type Element,
  elementsOf,
  FIELD_NUMBER_MAX,
  FieldType,
  INT32_MAX,
  isProto2,
  isSet,
  jsonNameOf,
  Label,
  typeNameOf,
} from './descriptor.ts';
import {
  type DescriptorProto,
  type FieldDescriptorProto,
  loadDescriptors,
} from './protobuf-runtime.ts';
import type { ProtoSource } from './source.ts';
import type { SymbolTable } from './symbols.ts';

/** A range of field or enum numbers. Both ends are inclusive. */
type Range = { readonly start: number; readonly end: number };
type Member = { readonly name: string; readonly number: number };

const IMPLEMENTATION_RANGE: Range = { start: 19_000, end: 19_999 };
const MAP_KEY_TYPES = /^(?:[su]?int\d\d|s?fixed\d\d|bool|string)$/;
const UNPACKABLE_TYPES: readonly number[] = [
  FieldType.STRING,
  FieldType.BYTES,
  FieldType.MESSAGE,
  FieldType.GROUP,
];

/**
 * Validates a linked .proto file by protoc's rules.
 * @throws InvalidSchemaError for the first rule that the file breaks.
 */
export function validateProto(source: ProtoSource, symbols: SymbolTable): void {
  const validator = new Validator(source, symbols);
  for (const element of elementsOf(source.descriptor)) validator.validate(element);
}

class Validator {
  private readonly source: ProtoSource;
  private readonly symbols: SymbolTable;
  private readonly extensionRanges: Map<DescriptorProto, Range[]> = new Map();
  private readonly extensionNumbers: Set<string> = new Set();

  constructor(source: ProtoSource, symbols: SymbolTable) {
    this.source = source;
    this.symbols = symbols;
  }

  validate(element: Element): void {
    if (element.proto.options?.features !== undefined && element.file.syntax !== 'editions') {
      throw this.error(element, 'has features, which are allowed only in editions');
    }
    if (element.kind === 'message') this.message(element);
    if (element.kind === 'enum') this.enum(element);
    if (element.kind === 'field' || element.kind === 'extension') this.field(element);
    if (element.kind === 'extension') this.extension(element);
  }

  private message(element: Element<'message'>): void {
    const { proto: message, file } = element;
    const ranges = inclusive([...message.reservedRange, ...message.extensionRange]);
    const end = message.options?.messageSetWireFormat ? INT32_MAX : FIELD_NUMBER_MAX;
    this.ranges(element, ranges, { start: 1, end });
    this.members(element, message.field, ranges, false);
    if (file.syntax === 'proto3' && message.extensionRange.length > 0) {
      throw this.error(element, 'has an extension range, which proto3 does not allow');
    }
    if (message.options?.mapEntry) {
      const [key, value] = [1, 2].map((wanted) => message.field.find((it) => it.number === wanted));
      if (key === undefined || value === undefined || !MAP_KEY_TYPES.test(typeNameOf(key))) {
        throw this.error(element, 'is a map entry: its key must be an integer, a bool or a string');
      }
    }
    if (!isProto2(file) && !this.hasLegacyJson(element)) {
      this.jsonNames(element, ({ name }) => jsonNameOf(name));
      this.jsonNames(element, ({ jsonName }) => jsonName);
    }
  }

  private hasLegacyJson({ proto, file, scope }: Element<'message'>): boolean {
    if (proto.options?.deprecatedLegacyJsonFieldConflicts) return true;
    const { LEGACY_BEST_EFFORT } = loadDescriptors().FeatureSet_JsonFormat;
    const own = proto.options?.features?.jsonFormat;
    if (own) return own === LEGACY_BEST_EFFORT;
    const parent = this.symbols.get(scope);
    if (parent?.kind === 'message') return this.hasLegacyJson(parent);
    return file.options?.features?.jsonFormat === LEGACY_BEST_EFFORT;
  }

  private jsonNames(
    element: Element<'message'>,
    nameOf: (field: FieldDescriptorProto) => string,
  ): void {
    const seen = new Map<string, string>();
    for (const field of element.proto.field) {
      const name = nameOf(field);
      const other = seen.get(name);
      if (other !== undefined) {
        const problem = `has two fields with the JSON name "${name}": "${other}" and "${field.name}"`;
        throw this.error(element, problem, field);
      }
      seen.set(name, field.name);
    }
  }

  private field(element: Element<'field' | 'extension'>): void {
    const { proto: field, file } = element;
    // An extension's number is checked separately, against the extension ranges of the message that it extends.
    const end = element.kind === 'field' ? FIELD_NUMBER_MAX : INT32_MAX;
    if (field.number < 1 || field.number > end) {
      throw this.error(element, `must have a number from 1 to ${FIELD_NUMBER_MAX}`);
    }
    if (contains([IMPLEMENTATION_RANGE], field.number)) {
      throw this.error(element, 'has a number from 19000 to 19999, which Protobuf reserves');
    }
    const isPackable = field.label === Label.REPEATED && !UNPACKABLE_TYPES.includes(field.type);
    if (field.options?.packed && !isPackable) {
      throw this.error(element, 'cannot be packed: only repeated numbers, bools and enums can');
    }
    const type = this.symbols.get(field.typeName);
    if (type?.kind === 'message' && type.proto.options?.mapEntry) {
      if (field.label !== Label.REPEATED || type.file !== file) {
        throw this.error(element, `cannot have the map entry type "${type.fullName}"`);
      }
    }
    if (file.syntax !== 'proto3') return;
    if (isSet(field, 'defaultValue')) {
      throw this.error(element, 'has a default value, which proto3 does not allow');
    }
    if (element.kind === 'field' && type?.kind === 'enum' && isProto2(type.file)) {
      throw this.error(element, `cannot use the proto2 enum "${type.fullName}" in proto3`);
    }
  }

  private extension(element: Element<'extension'>): void {
    const { number, extendee } = element.proto;
    const { proto, fullName } = this.symbols.get(extendee) as Element<'message'>;
    const ranges = this.extensionRanges.get(proto) ?? inclusive(proto.extensionRange);
    this.extensionRanges.set(proto, ranges);
    if (!contains(ranges, number)) {
      throw this.error(
        element,
        `has number ${number}, which is in no extension range of "${fullName}"`,
      );
    }
    const key = `${number} ${fullName}`;
    if (this.extensionNumbers.has(key)) {
      throw this.error(
        element,
        `has number ${number}, which another extension of "${fullName}" uses`,
      );
    }
    this.extensionNumbers.add(key);
  }

  private enum(element: Element<'enum'>): void {
    const { proto: enumType, file } = element;
    const bounds = { start: -INT32_MAX - 1, end: INT32_MAX };
    const ranges = enumType.reservedRange.toSorted(byStart);
    this.ranges(element, ranges, bounds);
    const [first] = enumType.value;
    if (first === undefined) throw this.error(element, 'must have at least one value');
    const outside = enumType.value.find(({ number }) => !contains([bounds], number));
    if (outside !== undefined) throw this.error(element, 'has a value outside of 32 bits', outside);
    const { CLOSED } = loadDescriptors().FeatureSet_EnumType;
    const openness = enumType.options?.features?.enumType || file.options?.features?.enumType;
    if (!isProto2(file) && openness !== CLOSED && first.number !== 0) {
      throw this.error(element, 'must have 0 as its first value', first);
    }
    this.members(element, enumType.value, ranges, enumType.options?.allowAlias === true);
  }

  /**
   * Throws if a reserved or extension range is empty, outside `bounds`, or overlaps another. `ranges` must be sorted by
   * start.
   */
  private ranges(element: Element, ranges: readonly Range[], bounds: Range): void {
    for (const [index, { start, end }] of ranges.entries()) {
      if (start > end || start < bounds.start || end > bounds.end) {
        throw this.error(element, `has the invalid range ${start} to ${end}`);
      }
      if (index > 0 && start <= ranges[index - 1]!.end) {
        throw this.error(element, `has ranges that overlap at ${start}`);
      }
    }
  }

  private members(
    element: Element<'message' | 'enum'>,
    members: readonly Member[],
    unavailable: readonly Range[],
    allowsAliases: boolean,
  ): void {
    const reservedNames = new Set(element.proto.reservedName);
    const names = new Map<number, string>();
    for (const member of members) {
      const { name, number } = member;
      const refuse = (problem: string): Error => this.error(element, problem, member);
      if (reservedNames.has(name)) throw refuse(`uses the reserved name "${name}"`);
      if (contains(unavailable, number))
        throw refuse(`uses the reserved number ${number} for "${name}"`);
      const other = names.get(number);
      if (other !== undefined && !allowsAliases) {
        const hint = element.kind === 'enum' ? ' without "option allow_alias = true"' : '';
        throw refuse(`uses number ${number} for both "${other}" and "${name}"${hint}`);
      }
      names.set(number, name);
    }
  }

  private error(element: Element, problem: string, at: object = element.proto): Error {
    const subject = element.kind === 'file' ? 'the file' : `${element.kind} "${element.fullName}"`;
    return this.source.errorIn(at, `${subject} ${problem}`);
  }
}

/** Converts a message's ranges, whose ends are exclusive, to inclusive ranges sorted by start. */
function inclusive(ranges: readonly Range[]): Range[] {
  return ranges.map(({ start, end }) => ({ start, end: end - 1 })).sort(byStart);
}

function byStart(a: Range, b: Range): number {
  return a.start - b.start;
}

/**
 * Returns whether one of the ranges contains `number`, by binary search. The ranges must be sorted and must not
 * overlap.
 */
function contains(ranges: readonly Range[], number: number): boolean {
  const index = partitionPoint(0, ranges.length, (i) => ranges[i]!.end < number);
  return index < ranges.length && ranges[index]!.start <= number;
}

/**
 * Checks whether one .proto file can read data written with another, by the rules of Confluent Schema Registry. Fields
 * are identified by number, so names may change and fields may be added or removed. Only changes that would cause data
 * to be misread are reported.
 */
import { ComparisonCache } from '../comparison-cache.ts';
import { type Incompatibility, reasonText } from '../incompatibility.ts';
import type { ReaderWriterLabels } from '../roles.ts';
import {
  type Element,
  FieldType,
  isProto2,
  Label,
  messagesIn,
  oneofIndexOf,
  typeNameOf,
} from './descriptor.ts';
import {
  type DescriptorProto,
  type FieldDescriptorProto,
  loadDescriptors,
} from './protobuf-runtime.ts';
import type { LinkedProto } from './protobuf-schema.ts';

type Path = readonly string[];
type MessageElement = Element<'message'>;

type Field = {
  readonly proto: FieldDescriptorProto;
  readonly number: number;
  /** The field's `Label`, such as REPEATED. Null if it is declared without one, like a plain proto3 field. */
  readonly label: number | null;
  readonly oneof: string | null;
};

/**
 * The wire encoding of each scalar type. Types with the same encoding can replace each other:
 * https://protobuf.dev/programming-guides/proto3/#updating
 */
const ENCODINGS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    varint: ['int32', 'int64', 'uint32', 'uint64', 'bool'],
    zigzag: ['sint32', 'sint64'],
    fixed32: ['fixed32', 'sfixed32'],
    fixed64: ['fixed64', 'sfixed64'],
    float: ['float'],
    double: ['double'],
    bytes: ['string', 'bytes'],
  }).flatMap(([encoding, types]) => types.map((type) => [type, encoding] as const)),
);

type Difference = {
  readonly errorType: keyof typeof DESCRIPTIONS;
  readonly path: readonly string[];
  /** The field, oneof or message, as in `Order.id (field 1)`. */
  readonly element?: string;
  /** The writer's and the reader's form of what has changed, such as a type. */
  readonly change?: readonly [written: string, read: string] | undefined;
};

const DESCRIPTIONS = {
  PACKAGE_CHANGED: (path, { reader, writer }) =>
    `The package at '${path}' in the ${reader} schema does not match the package in the ${writer} schema`,
  MESSAGE_REMOVED: (path, { reader, writer }) =>
    `The ${reader} schema is missing a MESSAGE type at path '${path}' in the ${writer} schema`,
  FIELD_KIND_CHANGED: (path, { reader, writer }) =>
    `The type of a field at path '${path}' in the ${reader} schema does not match the ${writer} schema`,
  FIELD_SCALAR_KIND_CHANGED: (path, { reader, writer }) =>
    `The kind of a SCALAR field at path '${path}' in the ${reader} schema does not match its kind in the ${writer} schema`,
  FIELD_NAMED_TYPE_CHANGED: (path, { reader, writer }) =>
    `The type of a MESSAGE field at path '${path}' in the ${reader} schema does not match its type in the ${writer} schema`,
  FIELD_NUMERIC_LABEL_CHANGED: (path, { reader, writer }) =>
    `The label for a NUMERIC field at path '${path}' in the ${reader} schema does not match its label in the ` +
    `${writer} schema`,
  REQUIRED_FIELD_ADDED: (path, { reader, writer }) =>
    `A required field  at path '${path}' in the ${reader} schema is missing in the ${writer} schema`,
  REQUIRED_FIELD_REMOVED: (path, { reader, writer }) =>
    `The ${reader} schema is missing a required field at path: '${path}' in the ${writer} schema`,
  ONEOF_FIELD_REMOVED: (path, { reader, writer }) =>
    `The ${reader} schema is missing a oneof field at path '${path}' in the ${writer} schema`,
  MULTIPLE_FIELDS_MOVED_TO_ONEOF: (path, { reader, writer }) =>
    `Multiple fields in the oneof at path '${path}' in the ${reader} schema are outside a oneof in the ${writer} schema`,
  FIELD_MOVED_TO_EXISTING_ONEOF: (path, { reader, writer }) =>
    `A field in the oneof at path '${path}' in the ${reader} schema is outside an existing oneof in the ${writer} schema`,
} as const satisfies {
  readonly [errorType: string]: (path: string, roles: ReaderWriterLabels) => string;
};

export function protobufIncompatibilities(
  reader: LinkedProto,
  writer: LinkedProto,
  roles: ReaderWriterLabels,
): Incompatibility[] {
  return new ProtobufComparison(writer, reader).compareFiles().map((each) => {
    const { errorType, path, element } = each;
    const description = DESCRIPTIONS[errorType](`#/${path.join('/')}`, roles);
    return {
      message: `{errorType:"${errorType}", description:"${description}"}`,
      reasons: () => [reasonText(element, problemOf(each, roles), errorType)],
    };
  });
}

function problemOf(
  { errorType, change: [written, read] = ['', ''] }: Difference,
  roles: ReaderWriterLabels,
): string {
  const [reader, writer] = [`the ${roles.reader} schema`, `the ${roles.writer} schema`];
  switch (errorType) {
    case 'PACKAGE_CHANGED':
      return `${reader} has the package "${read}", and ${writer} "${written}"`;
    case 'MESSAGE_REMOVED':
      return `${reader} lacks this message`;
    case 'REQUIRED_FIELD_ADDED':
      return `${reader} requires this field, which data of ${writer} may lack`;
    case 'REQUIRED_FIELD_REMOVED':
      return `${reader} lacks this required field`;
    case 'FIELD_NUMERIC_LABEL_CHANGED':
      return `this numeric field is ${read} in ${reader}, and ${written} in ${writer}`;
    case 'ONEOF_FIELD_REMOVED':
      return `${reader} lacks this field in the oneof ${written}`;
    case 'MULTIPLE_FIELDS_MOVED_TO_ONEOF':
    case 'FIELD_MOVED_TO_EXISTING_ONEOF':
      return `${reader} has fields in this oneof that ${writer} allows to be set together`;
    default:
      return written === read
        ? `${reader} has an incompatible version of the message ${read}`
        : `${reader} cannot read ${written} as ${read}`;
  }
}

class ProtobufComparison {
  private readonly writer: LinkedProto;
  private readonly reader: LinkedProto;
  /** The memoized comparisons of imported messages, which are compared only when a field uses them. */
  private readonly imported: ComparisonCache<MessageElement, Difference> = new ComparisonCache();

  constructor(writer: LinkedProto, reader: LinkedProto) {
    this.writer = writer;
    this.reader = reader;
  }

  compareFiles(): Difference[] {
    const [writer, reader] = [this.writer.file, this.reader.file];
    const found = this.compareScopes(
      { proto: writer, fullName: writer.package },
      { proto: reader, fullName: reader.package },
      [],
    );
    return writer.package === reader.package
      ? found
      : [difference('PACKAGE_CHANGED', [], [writer.package, reader.package]), ...found];
  }

  /** Compares the messages that two files or two messages declare. */
  private compareScopes(writer: Scope, reader: Scope, path: Path): Difference[] {
    const readable = declaredMessages(this.reader, reader);
    return [...declaredMessages(this.writer, writer)].flatMap(([name, before]) => {
      const now = readable.get(name);
      const place = [...path, name];
      return now === undefined
        ? [{ element: localNameOf(before), ...difference('MESSAGE_REMOVED', place) }]
        : this.compareMessages(before, now, place);
    });
  }

  private compareMessages(
    writer: MessageElement,
    reader: MessageElement,
    path: Path,
  ): Difference[] {
    const before = fieldsOf(writer);
    const now = fieldsOf(reader);
    const oneofs = oneofsOf(now.values());
    const found = compareOneofs(before, oneofs, path).map((it): Difference => {
      return { element: `${localNameOf(reader)}.${it.path.at(-1)}`, ...it };
    });
    // A difference within an imported message keeps its own field.
    const add = ({ name, number }: FieldDescriptorProto, it: Difference): void => {
      found.push({ element: `${localNameOf(reader)}.${name} (field ${number})`, ...it });
    };
    for (const { number, label, oneof, proto } of before.values()) {
      const next = now.get(number);
      if (next !== undefined) {
        const isInSameOneof = oneof !== null && oneof === next.oneof;
        const place = [...path, ...(isInSameOneof ? [oneof] : []), `${number}`];
        const changes = this.compareTypes(proto, next.proto, place);
        for (const change of changes) add(next.proto, change);
        if (changes.length === 0 && isNumericLabelChange(label, next)) {
          add(
            next.proto,
            difference('FIELD_NUMERIC_LABEL_CHANGED', place, [
              labelName(label),
              labelName(next.label),
            ]),
          );
        }
      } else if (label === Label.REQUIRED) {
        add(proto, difference('REQUIRED_FIELD_REMOVED', [...path, `${number}`]));
      }
      if (oneof !== null && oneofs.has(oneof) && next?.oneof !== oneof) {
        add(proto, difference('ONEOF_FIELD_REMOVED', [...path, oneof, `${number}`], [oneof, '']));
      }
    }
    for (const { number, label, proto } of now.values()) {
      // Old data may lack the field if the writer schema does not have it, or has it in a oneof.
      const mayBeMissing = before.get(number)?.oneof !== null;
      if (label === Label.REQUIRED && mayBeMissing) {
        add(proto, difference('REQUIRED_FIELD_ADDED', [...path, `${number}`]));
      }
    }
    return [...found, ...this.compareScopes(writer, reader, path)];
  }

  private compareTypes(
    writer: FieldDescriptorProto,
    reader: FieldDescriptorProto,
    path: Path,
  ): readonly Difference[] {
    const changed = (errorType: Difference['errorType']): Difference =>
      difference(errorType, path, [typeName(this.writer, writer), typeName(this.reader, reader)]);
    const [written, read] = [encodingOf(writer), encodingOf(reader)];
    if (written !== null && read !== null) {
      return written === read ? [] : [changed('FIELD_SCALAR_KIND_CHANGED')];
    }
    const before = messageNamed(this.writer, writer.typeName);
    const now = messageNamed(this.reader, reader.typeName);
    if (written !== read || isMapEntry(before?.proto) !== isMapEntry(now?.proto)) {
      return [changed('FIELD_KIND_CHANGED')];
    }
    // A stored schema may name a type that does not exist.
    if (before === undefined || now === undefined) {
      return writer.typeName === reader.typeName ? [] : [changed('FIELD_NAMED_TYPE_CHANGED')];
    }
    if (isMapEntry(before.proto)) {
      const members = fieldsOf(now);
      return before.proto.field.flatMap((member) => {
        const next = members.get(member.number)?.proto;
        return next === undefined ? [] : this.compareTypes(member, next, path);
      });
    }
    const isSame = localNameOf(before) === localNameOf(now);
    const found = isSame ? this.compareImported(before, now) : [];
    return isSame && found.length === 0 ? [] : [...found, changed('FIELD_NAMED_TYPE_CHANGED')];
  }

  private compareImported(writer: MessageElement, reader: MessageElement): readonly Difference[] {
    // Skip messages that both schemas declare themselves, which `compareFiles` compares, and messages from built-in
    // files, which are identical in both schemas.
    const areLocal = writer.file === this.writer.file && reader.file === this.reader.file;
    if (areLocal || writer.proto === reader.proto) return [];
    return this.imported.memoize(reader, writer, () =>
      this.compareMessages(writer, reader, localNameOf(reader).split('.')),
    );
  }
}

type Scope = Pick<Element<'file' | 'message'>, 'proto' | 'fullName'>;

/** Returns the messages of a scope by name, without the entry types of maps. */
function declaredMessages(schema: LinkedProto, scope: Scope): Map<string, MessageElement> {
  const messages = new Map<string, MessageElement>();
  for (const { name } of messagesIn(scope.proto).filter((each) => !isMapEntry(each))) {
    const message = messageNamed(schema, `${scope.fullName}.${name}`);
    if (message !== undefined) messages.set(name, message);
  }
  return messages;
}

function messageNamed({ symbols }: LinkedProto, fullName: string): MessageElement | undefined {
  const found = symbols.get(fullName);
  return found?.kind === 'message' ? found : undefined;
}

/** Returns the name within the package, such as `Order.Line`. */
function localNameOf({ fullName, file }: MessageElement): string {
  return file.package === '' ? fullName : fullName.slice(file.package.length + 1);
}

function typeName(schema: LinkedProto, field: FieldDescriptorProto): string {
  return isMapEntry(messageNamed(schema, field.typeName)?.proto)
    ? 'map'
    : typeNameOf(field).replace(/^\./, '');
}

function labelName(label: number | null): string {
  if (label === Label.REPEATED) return 'repeated';
  return label === Label.REQUIRED ? 'required' : 'optional';
}

function isMapEntry(message: DescriptorProto | undefined): boolean {
  return message?.options?.mapEntry === true;
}

/** Returns the wire encoding of a scalar or enum field, such as `varint`. Returns null for a message field. */
function encodingOf(field: FieldDescriptorProto): string | null {
  return field.type === FieldType.ENUM ? 'varint' : (ENCODINGS.get(typeNameOf(field)) ?? null);
}

/**
 * Returns true if a numeric field changed its label. Repeated numbers are packed, so a singular field cannot read them.
 * Strings and messages are never packed.
 */
function isNumericLabelChange(before: number | null, { label, proto }: Field): boolean {
  const isNumeric = (encodingOf(proto) ?? 'bytes') !== 'bytes';
  return isNumeric && before !== null && label !== null && before !== label;
}

function fieldsOf({ proto: message, file }: MessageElement): Map<number, Field> {
  const { LEGACY_REQUIRED } = loadDescriptors().FeatureSet_FieldPresence;
  const fields = message.field.map((proto): [number, Field] => {
    const oneof = message.oneofDecl[oneofIndexOf(proto) ?? -1]?.name ?? null;
    const hasLabel = proto.label !== Label.OPTIONAL || proto.proto3Optional || isProto2(file);
    const written = hasLabel && oneof === null ? proto.label : null;
    const isRequired = proto.options?.features?.fieldPresence === LEGACY_REQUIRED;
    const { number } = proto;
    return [number, { proto, number, oneof, label: isRequired ? Label.REQUIRED : written }];
  });
  return new Map(fields);
}

/**
 * Returns the incompatibilities caused by moving existing fields into a oneof. Moving a single field into a new oneof
 * is compatible. Moving several fields, or moving a field into a oneof with existing members, is not, because old data
 * may have more than one of those fields set.
 */
function compareOneofs(
  before: ReadonlyMap<number, Field>,
  oneofs: ReadonlyMap<string, readonly number[]>,
  path: Path,
): Difference[] {
  return [...oneofs].flatMap(([name, numbers]) => {
    const known = numbers
      .map((number) => before.get(number))
      .filter((field) => field !== undefined);
    const movedCount = known.filter(({ oneof }) => oneof === null).length;
    if (movedCount > 1) return [difference('MULTIPLE_FIELDS_MOVED_TO_ONEOF', [...path, name])];
    const joinsOthers = movedCount === 1 && known.length > 1;
    return joinsOthers ? [difference('FIELD_MOVED_TO_EXISTING_ONEOF', [...path, name])] : [];
  });
}

/** Returns the field numbers of each oneof. */
function oneofsOf(fields: Iterable<Field>): Map<string, number[]> {
  const oneofs = new Map<string, number[]>();
  for (const { oneof, number } of fields) {
    if (oneof === null) continue;
    const numbers = oneofs.get(oneof);
    if (numbers === undefined) oneofs.set(oneof, [number]);
    else numbers.push(number);
  }
  return oneofs;
}

function difference(
  errorType: Difference['errorType'],
  path: Path,
  change?: Difference['change'],
): Difference {
  return { errorType, path, change };
}

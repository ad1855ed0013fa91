/**
 * Parses a .proto file (proto2, proto3, editions 2023 and 2024) into a `FileDescriptorProto`, by the language specification:
 * https://protobuf.com/docs/language-spec. As in protoc, type names stay unresolved and options uninterpreted until linking.
 *
 * No JavaScript library fits: protobufjs and protocol-buffers-schema reject valid files and lose option values, and
 * `@bufbuild/protobuf` has no parser for .proto files.
 */
import {
  EDITIONS,
  FIELD_NUMBER_MAX,
  FieldType,
  INT32_MAX,
  isProto2,
  jsonNameOf,
  Label,
  messagesIn,
  SCALAR_TYPES,
  Visibility,
} from './descriptor.ts';
import {
  type DescMessage,
  type DescriptorProto,
  type EnumDescriptorProto,
  type FieldDescriptorProto,
  type FileDescriptorProto,
  loadDescriptors,
  loadProtobuf,
  type MessageShape,
  type MethodDescriptorProto,
} from './protobuf-runtime.ts';
import { type ExtendBlock, isOption, ProtoSource, type SourceDetails } from './source.ts';
import { TokenReader } from './token-reader.ts';

/** The limits on message nesting and on the parts of a package name, the same as in protoc. */
const MESSAGE_DEPTH_MAX = 32;
const PACKAGE_PARTS_MAX = 101;
/**
 * The maximum length of a nested message's dotted name, such as `Order.Line`. It bounds memory, because the full name
 * of every member repeats it.
 */
const PATH_CHARS_MAX = 1000;
const RANGES_WITH_OPTIONS_MAX = 100;

const LABELS = new Map<string, number>([
  ['optional', Label.OPTIONAL],
  ['required', Label.REQUIRED],
  ['repeated', Label.REPEATED],
]);

type Parent = FileDescriptorProto | DescriptorProto;
type FieldContext = 'message' | 'oneof' | 'extend';
/** A range of numbers in a `reserved` or `extensions` statement. Both ends are inclusive. */
type Range = { readonly start: number; readonly end: number | 'max' };

/**
 * Parses the text of a .proto file into an unlinked descriptor, together with its original spelling.
 * @param isLenient Accepts the invalid syntax that a schema in `_schemas` may contain.
 * @throws InvalidSchemaError
 */
export function parseProto(name: string, text: string, isLenient: boolean): ProtoSource {
  return new Parser(name, text, isLenient).parseFile();
}

class Parser {
  private readonly create = loadProtobuf().create;
  private readonly schemas = loadDescriptors();
  private readonly reader: TokenReader;
  private readonly file: FileDescriptorProto;
  private readonly source: ProtoSource;
  private readonly isLenient: boolean;
  /** The names of the messages that enclose the current position. */
  private readonly path: string[] = [];

  constructor(name: string, text: string, isLenient: boolean) {
    this.reader = new TokenReader(text);
    this.file = this.create(this.schemas.FileDescriptorProtoSchema, { name });
    this.source = new ProtoSource(this.file, text);
    this.isLenient = isLenient;
  }

  parseFile(): ProtoSource {
    const { reader, file } = this;
    for (let isFirst = true; reader.peek().kind !== 'end'; isFirst = false) {
      const keyword = reader.peek().text;
      if (keyword === 'syntax' || keyword === 'edition') {
        this.check(isFirst, `"${keyword}" must be the first statement of the file`);
        this.source.syntaxStatement = reader.spell(() => this.syntax(keyword));
        reader.expect(';');
      } else if (reader.accept('package')) {
        this.package();
      } else if (reader.accept('import')) {
        this.importStatement();
      } else if (reader.accept('option')) {
        this.source.detailsOf(file).options.push(reader.option());
        if (!this.isLenient) reader.expect(';');
      } else if (reader.accept('service')) {
        this.service();
      } else if (!reader.accept(';') && !this.definition(file)) {
        throw reader.unexpected('a top-level statement such as "message"');
      }
    }
    return this.source;
  }

  private syntax(keyword: string): void {
    const { reader, file } = this;
    reader.expect(keyword);
    reader.expect('=');
    const start = reader.peek();
    const name = reader.string('a string');
    if (keyword === 'edition') {
      const edition = EDITIONS.get(name);
      const known = [...EDITIONS.keys()].join(' or ');
      if (edition === undefined) throw this.source.errorAt(start, `the edition must be ${known}`);
      file.syntax = 'editions';
      file.edition = edition;
    } else if (name !== 'proto2') {
      this.check(name === 'proto3', 'the syntax must be "proto2" or "proto3"', start);
      file.syntax = 'proto3';
    }
  }

  private package(): void {
    const { reader, file } = this;
    if (file.package !== '') throw reader.error('the file has more than one package statement');
    this.check(reader.peek().text !== '.', 'a package name cannot start with a dot');
    file.package = reader.dottedName('a package name').replace(/^\./, '');
    if (file.package.split('.').length > PACKAGE_PARTS_MAX) {
      throw reader.error(`the package name has more than ${PACKAGE_PARTS_MAX} parts`);
    }
    reader.expect(';');
  }

  private importStatement(): void {
    const { reader, file } = this;
    const isOptionOnly = this.isEdition2024() && reader.accept('option');
    if (!isOptionOnly) {
      if (reader.accept('public')) file.publicDependency.push(file.dependency.length);
      else if (reader.accept('weak')) file.weakDependency.push(file.dependency.length);
    }
    (isOptionOnly ? file.optionDependency : file.dependency).push(reader.string('a file name'));
    reader.expect(';');
  }

  /** Parses a message, an enum or an `extend` block. Returns false if none follows. */
  private definition(parent: Parent): boolean {
    const { reader } = this;
    const visibility = this.visibility();
    if (reader.accept('message')) {
      const message = this.named(this.schemas.DescriptorProtoSchema, 'a message name');
      messagesIn(parent).push(Object.assign(message, visibility));
      this.messageBody(message);
    } else if (reader.accept('enum')) {
      parent.enumType.push(Object.assign(this.enum(), visibility));
    } else if (reader.accept('extend')) {
      const block: ExtendBlock = { extendee: reader.dottedName('a message name') };
      this.block(null, () => {
        const field = this.field(parent, 'extend');
        field.extendee = block.extendee;
        this.source.detailsOf(field).extendBlock = block;
        parent.extension.push(field);
      });
    } else {
      return false;
    }
    return true;
  }

  private visibility(): { visibility?: number } {
    const { reader } = this;
    const isModifier = /^(?:message|enum)$/.test(reader.peek(1).text);
    if (!this.isEdition2024() || !isModifier) return {};
    if (reader.accept('export')) return { visibility: Visibility.EXPORT };
    return reader.accept('local') ? { visibility: Visibility.LOCAL } : {};
  }

  private messageBody(message: DescriptorProto): void {
    const { reader, path } = this;
    if (path.push(message.name) > MESSAGE_DEPTH_MAX) {
      throw reader.error(`messages are nested more than ${MESSAGE_DEPTH_MAX} levels deep`);
    }
    if (path.join('.').length > PATH_CHARS_MAX) {
      throw reader.error(`a nested message's name is longer than ${PATH_CHARS_MAX} characters`);
    }
    const spelling = this.source.detailsOf(message);
    const openEnded: { end: number }[] = [];
    const add = <Proto extends { end: number }>(list: Proto[], proto: Proto, range: Range) => {
      list.push(proto);
      if (range.end === 'max') openEnded.push(proto);
      else proto.end = range.end + 1;
    };
    this.block(message, () => {
      if (reader.accept('oneof')) {
        this.oneof(message);
      } else if (reader.accept('reserved')) {
        for (const range of this.reserved(message)) {
          const schema = this.schemas.DescriptorProto_ReservedRangeSchema;
          add(message.reservedRange, this.create(schema, { start: range.start }), range);
        }
      } else if (reader.accept('extensions')) {
        const { ranges, ...written } = this.extensions(spelling);
        for (const range of ranges) {
          const schema = this.schemas.DescriptorProto_ExtensionRangeSchema;
          const proto = this.create(schema, { start: range.start });
          Object.assign(this.source.detailsOf(proto), written);
          add(message.extensionRange, proto, range);
        }
      } else if (!this.definition(message)) {
        message.field.push(this.field(message, 'message'));
      }
    });
    const isMessageSet = spelling.options.some((option) => {
      return isOption(option, 'message_set_wire_format') && option.value[0]!.text === 'true';
    });
    for (const range of openEnded) range.end = isMessageSet ? INT32_MAX : FIELD_NUMBER_MAX + 1;
    this.addSyntheticOneofs(message);
    path.pop();
  }

  /** Adds the synthetic oneof that each proto3 `optional` field needs, after the message's declared oneofs. */
  private addSyntheticOneofs(message: DescriptorProto): void {
    const names = new Set([...message.field, ...message.oneofDecl].map(({ name }) => name));
    for (const field of message.field.filter(({ proto3Optional }) => proto3Optional)) {
      let name = field.name.startsWith('_') ? field.name : `_${field.name}`;
      while (names.has(name)) name = `X${name}`;
      names.add(name);
      field.oneofIndex = message.oneofDecl.length;
      message.oneofDecl.push(this.create(this.schemas.OneofDescriptorProtoSchema, { name }));
    }
  }

  private oneof(message: DescriptorProto): void {
    const oneof = this.named(this.schemas.OneofDescriptorProtoSchema, 'a oneof name');
    const oneofIndex = message.oneofDecl.push(oneof) - 1;
    const countBefore = message.field.length;
    this.block(oneof, () => {
      message.field.push(Object.assign(this.field(message, 'oneof'), { oneofIndex }));
    });
    const reason = `oneof "${oneof.name}" must have at least one field`;
    this.check(message.field.length > countBefore, reason, this.source.detailsOf(oneof));
  }

  private field(parent: Parent, context: FieldContext): FieldDescriptorProto {
    const { reader } = this;
    const field = this.create(this.schemas.FieldDescriptorProtoSchema, { label: Label.OPTIONAL });
    const spelling = this.source.detailsOf(field);
    spelling.offset = reader.peek().offset;
    const isMap = this.label(field, context);
    const isGroup = !isMap && reader.accept('group');
    const entry = isMap ? this.mapEntry() : null;
    if (!isMap && !isGroup) this.type(field);
    const name = reader.identifier('a field name');
    field.name = isGroup ? name.toLowerCase() : name;
    field.jsonName = jsonNameOf(field.name);
    reader.expect('=');
    field.number = this.memberNumber('a field number');
    spelling.options = reader.compactOptions();
    if (isGroup) {
      this.check(isProto2(this.file), 'groups are allowed only in proto2', spelling);
      this.check(/^[A-Z]/.test(name), 'a group name must start with a capital letter', spelling);
      const group = this.create(this.schemas.DescriptorProtoSchema, { name });
      field.type = FieldType.GROUP;
      this.declareBody(parent, field, group);
      this.messageBody(group);
      return field;
    }
    this.endOfMember(field);
    if (entry !== null) {
      entry.name = `${jsonNameOf(`_${name}`)}Entry`;
      field.label = Label.REPEATED;
      this.declareBody(parent, field, entry);
      // The key and the value inherit the features of the map field.
      const features = spelling.options.filter(({ name: [first] }) => {
        return first!.name === 'features' && !first!.isExtension;
      });
      for (const each of entry.field) this.source.detailsOf(each).options = features;
    }
    return field;
  }

  /**
   * Parses a field's label, such as `repeated`, if it has one, and checks that the label is allowed there. Returns
   * whether a map type follows.
   */
  private label(field: FieldDescriptorProto, context: FieldContext): boolean {
    const { reader, file } = this;
    const start = reader.peek();
    const label = LABELS.get(start.text);
    if (label !== undefined) reader.expect(start.text);
    const isMap = reader.peek().text === 'map' && reader.peek(1).text === '<';
    if (isMap && context !== 'message') {
      throw reader.error(`map fields are not allowed in "${context}" blocks`);
    }
    if (label === undefined) {
      const needsLabel = isProto2(file) && !isMap && context !== 'oneof';
      if (needsLabel) throw reader.unexpected('"optional", "required" or "repeated"');
      return isMap;
    }
    const refuse = (where: string): Error => {
      return this.source.errorAt(start, `the label "${start.text}" is not allowed ${where}`);
    };
    if (isMap) throw refuse('on a map field');
    if (context === 'oneof') throw refuse('in a oneof');
    if (label !== Label.REPEATED && file.syntax === 'editions') {
      throw refuse('in editions: use features.field_presence');
    }
    if (label === Label.REQUIRED && !this.isLenient) {
      if (!isProto2(file)) throw refuse('in proto3');
      if (context === 'extend') throw refuse('on an extension');
    }
    field.label = label;
    if (label === Label.OPTIONAL && file.syntax === 'proto3') field.proto3Optional = true;
    return false;
  }

  private type(field: FieldDescriptorProto): void {
    const { reader } = this;
    // A scalar keyword such as `int32` is the whole type name, even if a dot follows it.
    const scalar = SCALAR_TYPES.get(reader.peek().text);
    const name = scalar === undefined ? reader.dottedName('a type') : reader.identifier('a type');
    if (scalar === undefined) field.typeName = name;
    else field.type = scalar;
    this.source.detailsOf(field).typeNames = [name];
  }

  private mapEntry(): DescriptorProto {
    const { reader } = this;
    const member = (name: string, number: number, end: string): FieldDescriptorProto => {
      const values = { name, number, jsonName: name, label: Label.OPTIONAL };
      const field = this.create(this.schemas.FieldDescriptorProtoSchema, values);
      this.source.detailsOf(field).offset = reader.peek().offset;
      this.type(field);
      reader.expect(end);
      return field;
    };
    reader.expect('map');
    reader.expect('<');
    return this.create(this.schemas.DescriptorProtoSchema, {
      field: [member('key', 1, ','), member('value', 2, '>')],
      options: { mapEntry: true },
    });
  }

  private declareBody(parent: Parent, field: FieldDescriptorProto, body: DescriptorProto): void {
    const spelling = this.source.detailsOf(field);
    spelling.body = body;
    field.typeName = body.name;
    this.source.detailsOf(body).offset = spelling.offset;
    messagesIn(parent).push(body);
  }

  private enum(): EnumDescriptorProto {
    const { reader } = this;
    const enumType = this.named(this.schemas.EnumDescriptorProtoSchema, 'an enum name');
    this.block(enumType, () => {
      if (reader.accept('reserved')) {
        for (const { start, end } of this.reserved(enumType)) {
          const schema = this.schemas.EnumDescriptorProto_EnumReservedRangeSchema;
          const range = this.create(schema, { start, end: end === 'max' ? INT32_MAX : end });
          enumType.reservedRange.push(range);
        }
        return;
      }
      const value = this.named(this.schemas.EnumValueDescriptorProtoSchema, 'an enum value name');
      reader.expect('=');
      value.number = this.memberNumber('an enum number');
      this.source.detailsOf(value).options = reader.compactOptions();
      this.endOfMember(value);
      enumType.value.push(value);
    });
    return enumType;
  }

  /** Parses a `reserved` statement: adds its names to the parent and returns its ranges. */
  private reserved(parent: DescriptorProto | EnumDescriptorProto): Range[] {
    const { reader } = this;
    const ranges: Range[] = [];
    const items: string[] = [];
    const readItem = (): void => {
      const { kind } = reader.peek();
      if (kind !== 'string' && kind !== 'word') {
        ranges.push(this.range());
        return;
      }
      const wanted = this.file.syntax === 'editions' ? 'an identifier' : 'a string';
      if ((kind === 'word') !== (wanted === 'an identifier') && !this.isLenient) {
        throw reader.unexpected(`a number or ${wanted}`);
      }
      parent.reservedName.push(kind === 'word' ? reader.identifier(wanted) : reader.string(wanted));
    };
    do items.push(reader.spell(readItem));
    while (reader.accept(','));
    const isMixed = ranges.length > 0 && ranges.length < items.length;
    this.check(!isMixed, 'a reserved statement cannot have both numbers and names');
    if (this.isLenient) reader.compactOptions();
    reader.expect(';');
    this.source.detailsOf(parent).reserved.push(items);
    return ranges;
  }

  private extensions(
    message: SourceDetails,
  ): { ranges: Range[] } & Pick<SourceDetails, 'offset' | 'options'> {
    const { reader } = this;
    const { offset } = reader.peek();
    const ranges: Range[] = [];
    const items: string[] = [];
    do items.push(reader.spell(() => ranges.push(this.range())));
    while (reader.accept(','));
    const options = reader.compactOptions();
    reader.expect(';');
    // Limit the number of ranges, because each one gets its own copy of the options.
    if (options.length > 0 && ranges.length > RANGES_WITH_OPTIONS_MAX) {
      throw reader.error(`more than ${RANGES_WITH_OPTIONS_MAX} extension ranges share options`);
    }
    const suffix = options.length === 0 ? '' : ` [${options.map(({ text }) => text).join(', ')}]`;
    message.extensions.push(`${items.join(', ')}${suffix}`);
    return { ranges, offset, options };
  }

  private range(): Range {
    const { reader } = this;
    const start = reader.integer('a number');
    if (!reader.accept('to')) return { start, end: start };
    const isMax =
      reader.accept('max') || (this.isLenient && ['MAX', 'Max'].some((it) => reader.accept(it)));
    return { start, end: isMax ? 'max' : reader.integer('a number or "max"') };
  }

  private service(): void {
    const service = this.named(this.schemas.ServiceDescriptorProtoSchema, 'a service name');
    this.block(service, () => service.method.push(this.method()));
    this.file.service.push(service);
  }

  private method(): MethodDescriptorProto {
    const { reader } = this;
    reader.expect('rpc');
    const method = this.named(this.schemas.MethodDescriptorProtoSchema, 'a method name');
    const messageType = (streaming: 'clientStreaming' | 'serverStreaming'): string => {
      reader.expect('(');
      if (reader.accept('stream')) method[streaming] = true;
      const name = reader.dottedName('a message name');
      reader.expect(')');
      return name;
    };
    method.inputType = messageType('clientStreaming');
    reader.expect('returns');
    method.outputType = messageType('serverStreaming');
    this.source.detailsOf(method).typeNames = [method.inputType, method.outputType];
    if (reader.peek().text === '{') {
      method.options = this.create(this.schemas.MethodOptionsSchema);
      this.optionsBlock(method);
    } else {
      reader.expect(';');
    }
    return method;
  }

  /**
   * Parses the number of a field or enum value. Lenient mode also accepts `NaN` and `max`, and returns NaN: earlier
   * releases stored `NaN` for `max` and for negative hexadecimal numbers. See `legacy-text.ts`.
   */
  private memberNumber(what: string): number {
    const { reader } = this;
    const isLost = this.isLenient && ['NaN', 'max', 'Max', 'MAX'].some((it) => reader.accept(it));
    return isLost ? Number.NaN : reader.integer(what);
  }

  /**
   * Parses the semicolon that ends a field or enum value. Lenient mode accepts a block of options instead, as earlier
   * releases did.
   */
  private endOfMember(member: object): void {
    if (this.isLenient && this.reader.peek().text === '{') this.optionsBlock(member);
    else this.reader.expect(';');
  }

  private optionsBlock(owner: object): void {
    this.block(owner, () => {
      throw this.reader.unexpected('"option" or "}"');
    });
  }

  /** Parses `{ … }`. Option statements go to `owner`, and `statement` parses the others. */
  private block(owner: object | null, statement: () => void): void {
    const { reader } = this;
    reader.expect('{');
    while (!reader.accept('}')) {
      if (reader.peek().kind === 'end') throw reader.unexpected('"}"');
      if (owner !== null && reader.accept('option')) {
        this.source.detailsOf(owner).options.push(reader.option());
        reader.expect(';');
      } else if (!reader.accept(';')) {
        statement();
      }
    }
  }

  /** Reads a name and creates the descriptor that it declares. */
  private named<Schema extends DescMessage>(schema: Schema, what: string): MessageShape<Schema> {
    const { offset } = this.reader.peek();
    const proto = Object.assign(this.create(schema), { name: this.reader.identifier(what) });
    this.source.detailsOf(proto).offset = offset;
    return proto;
  }

  private isEdition2024(): boolean {
    return this.file.edition >= EDITIONS.get('2024')!;
  }

  /**
   * Throws a syntax error with `reason` if `isValid` is false. Does nothing in lenient mode, which is used for stored
   * schemas, because they may violate the rule.
   */
  private check(
    isValid: boolean,
    reason: string,
    at: { offset: number } = this.reader.peek(),
  ): void {
    if (!isValid && !this.isLenient) throw this.source.errorAt(at, reason);
  }
}

/**
 * Prints a descriptor as Confluent Schema Registry does: without comments, and with the sections in a fixed order. Stored schemas
 * are found by this text, so its layout must not change.
 *
 * The normalized form has full type names and sorts whatever may appear in any order. Messages keep their order, because a record
 * identifies its message by index.
 */
import {
  FIELD_NUMBER_MAX,
  FieldType,
  isProto2,
  Label,
  messagesIn,
  oneofIndexOf,
  typeNameOf,
  Visibility,
} from './descriptor.ts';
import { quote } from './literals.ts';
import type {
  DescriptorProto,
  EnumDescriptorProto,
  FieldDescriptorProto,
  FileDescriptorProto,
  MethodDescriptorProto,
  ServiceDescriptorProto,
} from './protobuf-runtime.ts';
import { type ExtendBlock, isPseudoOption, type ProtoSource } from './source.ts';

type Lines = readonly string[];

export function printProto(source: ProtoSource, form: 'canonical' | 'normalized'): string {
  return new ProtoPrinter(source, form === 'normalized').print();
}

class ProtoPrinter {
  private readonly source: ProtoSource;
  private readonly file: FileDescriptorProto;
  private readonly normalizes: boolean;

  constructor(source: ProtoSource, normalizes: boolean) {
    this.source = source;
    this.file = source.descriptor;
    this.normalizes = normalizes;
  }

  print(): string {
    const { file } = this;
    const { syntaxStatement } = this.source;
    const sections = [
      this.imports(),
      this.optionStatements(file),
      this.types(file),
      this.extendBlocks(file.extension),
      file.service.flatMap((service) => this.service(service)),
    ];
    const lines = [
      ...(syntaxStatement === null ? [] : [`${syntaxStatement};`]),
      ...(file.package === '' ? [] : [`package ${file.package};`]),
      ...sections.flatMap((section) => (section.length === 0 ? [] : ['', ...section])),
    ];
    return `${lines.join('\n')}\n`;
  }

  private imports(): Lines {
    const { dependency, publicDependency, weakDependency, optionDependency } = this.file;
    const modifiers = new Map([
      ...publicDependency.map((index) => [index, 'public '] as const),
      ...weakDependency.map((index) => [index, 'weak '] as const),
    ]);
    const lines = dependency.map(
      (path, index) => `import ${modifiers.get(index) ?? ''}${quote(path)};`,
    );
    const groups = [
      lines.filter((_, index) => !modifiers.has(index)),
      lines.filter((_, index) => modifiers.has(index)),
      optionDependency.map((path) => `import option ${quote(path)};`),
    ];
    return groups.flatMap((group) => (this.normalizes ? [...new Set(group)].sort() : group));
  }

  /**
   * Prints the messages and enums of a file or message. It skips the messages that `map` and `group` fields declare
   * implicitly, which are printed with those fields.
   */
  private types(parent: FileDescriptorProto | DescriptorProto): Lines {
    const fields = [...('field' in parent ? parent.field : []), ...parent.extension];
    const implicit = new Set(fields.map((field) => this.source.detailsOf(field).body));
    const messages = messagesIn(parent).filter((message) => !implicit.has(message));
    return [
      ...messages.flatMap((each) => block(heading('message', each), this.messageBody(each))),
      ...parent.enumType.flatMap((each) => this.enum(each)),
    ];
  }

  private messageBody(message: DescriptorProto): Lines[] {
    const plain = message.field.filter((field) => oneofIndexOf(field) === null);
    const isGroup = (field: FieldDescriptorProto): boolean => this.groupOf(field) !== null;
    return [
      this.reservedInMessage(message),
      this.optionStatements(message),
      this.byNumber(plain.filter((it) => !isGroup(it))).flatMap((field) => this.field(field)),
      this.oneofs(message),
      plain.filter(isGroup).flatMap((field) => this.field(field)),
      this.source.detailsOf(message).extensions.map((text) => `extensions ${text};`),
      this.types(message),
      this.extendBlocks(message.extension),
    ];
  }

  private reservedInMessage(message: DescriptorProto): Lines {
    const max = message.options?.messageSetWireFormat ? 'max' : FIELD_NUMBER_MAX;
    const statements = this.source
      .detailsOf(message)
      .reserved.map((items) => items.map((item) => item.replace(/ to max$/, ` to ${max}`)));
    if (!this.normalizes) return statements.map((items) => `reserved ${items.join(', ')};`);
    const start = (item: string): number =>
      /^\d/.test(item) ? Number.parseInt(item, 10) : FIELD_NUMBER_MAX + 1;
    return statements
      .flat()
      .sort((a, b) => start(a) - start(b) || compare(a, b))
      .map((item) => `reserved ${item};`);
  }

  private oneofs(message: DescriptorProto): Lines {
    const all = message.oneofDecl.map((oneof) => ({ oneof, fields: [] as FieldDescriptorProto[] }));
    const synthetic = new Set<number>();
    for (const field of this.byNumber(message.field)) {
      if (field.proto3Optional) synthetic.add(field.oneofIndex);
      all[oneofIndexOf(field) ?? -1]?.fields.push(field);
    }
    const declared = all.filter((_, index) => !synthetic.has(index));
    if (this.normalizes) {
      const first = ({ fields }: (typeof all)[number]) => fields[0]?.number ?? FIELD_NUMBER_MAX;
      declared.sort((a, b) => first(a) - first(b));
    }
    return declared.flatMap(({ oneof, fields }) =>
      block(`oneof ${oneof.name}`, [
        this.optionStatements(oneof),
        fields.flatMap((field) => this.field(field)),
      ]),
    );
  }

  private extendBlocks(extensions: readonly FieldDescriptorProto[]): Lines {
    const blocks = new Map<ExtendBlock, Lines[]>();
    for (const field of extensions) {
      const extendBlock = this.source.detailsOf(field).extendBlock!;
      if (!blocks.has(extendBlock)) blocks.set(extendBlock, []);
      blocks.get(extendBlock)!.push(this.field(field));
    }
    return [...blocks].flatMap(([{ extendee }, fields]) =>
      block(`extend ${extendee}`, [fields.flat()]),
    );
  }

  private field(field: FieldDescriptorProto): Lines {
    const { body, options } = this.source.detailsOf(field);
    const group = this.groupOf(field);
    if (group !== null) {
      const list = options.length === 0 ? '' : ` [${options.map(({ text }) => text).join(', ')}]`;
      const head = `${this.label(field)}group ${group.name} = ${field.number}${list}`;
      return block(head, this.messageBody(group));
    }
    const type =
      body === null
        ? `${this.label(field)}${this.typeName(field)}`
        : `map<${body.field
            .toSorted((a, b) => a.number - b.number)
            .map((it) => this.typeName(it))
            .join(', ')}>`;
    return this.withOptions(`${type} ${field.name} = ${field.number}`, field);
  }

  private groupOf(field: FieldDescriptorProto): DescriptorProto | null {
    return field.type === FieldType.GROUP ? this.source.detailsOf(field).body : null;
  }

  private label(field: FieldDescriptorProto): string {
    if (field.label === Label.REPEATED) return 'repeated ';
    if (field.label === Label.REQUIRED) return 'required ';
    const isOptional =
      field.proto3Optional || (isProto2(this.file) && oneofIndexOf(field) === null);
    return isOptional ? 'optional ' : '';
  }

  private typeName(field: FieldDescriptorProto): string {
    const [written] = this.normalizes ? [] : this.source.detailsOf(field).typeNames;
    return written ?? typeNameOf(field);
  }

  private enum(enumType: EnumDescriptorProto): Lines {
    const values = this.normalizes
      ? enumType.value.toSorted((a, b) => a.number - b.number || compare(a.name, b.name))
      : enumType.value;
    const lines = [
      ...this.optionStatements(enumType),
      ...this.source.detailsOf(enumType).reserved.map((items) => `reserved ${items.join(', ')};`),
      ...values.flatMap((value) => this.withOptions(`${value.name} = ${value.number}`, value)),
    ];
    return block(heading('enum', enumType), [lines]);
  }

  private service(service: ServiceDescriptorProto): Lines {
    return block(`service ${service.name}`, [
      this.optionStatements(service),
      service.method.flatMap((method) => this.method(method)),
    ]);
  }

  private method(method: MethodDescriptorProto): Lines {
    const written = this.normalizes ? [] : this.source.detailsOf(method).typeNames;
    const input = `${method.clientStreaming ? 'stream ' : ''}${written[0] ?? method.inputType}`;
    const output = `${method.serverStreaming ? 'stream ' : ''}${written[1] ?? method.outputType}`;
    const head = `rpc ${method.name} (${input}) returns (${output})`;
    const options = this.optionStatements(method);
    return options.length === 0 ? [`${head};`] : [`${head} {`, ...indent(options), '};'];
  }

  private optionStatements(owner: object): Lines {
    const lines = this.source.detailsOf(owner).options.map(({ text }) => `option ${text};`);
    return this.normalizes ? lines.sort() : lines;
  }

  private withOptions(head: string, owner: object): Lines {
    const { options } = this.source.detailsOf(owner);
    // Confluent prints `default` and `json_name` last.
    const texts = options
      .toSorted((a, b) => Number(isPseudoOption(a)) - Number(isPseudoOption(b)))
      .map(({ text }) => text);
    if (this.normalizes) texts.sort();
    if (texts.length === 0) return [`${head};`];
    if (texts.length === 1) return [`${head} [${texts[0]}];`];
    const lines = texts.map((text, index) => (index === texts.length - 1 ? text : `${text},`));
    return [`${head} [`, ...indent(lines), '];'];
  }

  private byNumber(fields: readonly FieldDescriptorProto[]): readonly FieldDescriptorProto[] {
    return this.normalizes ? fields.toSorted((a, b) => a.number - b.number) : fields;
  }
}

function heading(
  keyword: string,
  { name, visibility }: DescriptorProto | EnumDescriptorProto,
): string {
  if (visibility === Visibility.EXPORT) return `export ${keyword} ${name}`;
  return visibility === Visibility.LOCAL ? `local ${keyword} ${name}` : `${keyword} ${name}`;
}

/** Prints `head { … }` with a blank line between the sections that are not empty. */
function block(head: string, sections: readonly Lines[]): Lines {
  const filled = sections.filter((section) => section.length > 0);
  if (filled.length === 0) return [`${head} {}`];
  const lines = filled.flatMap((section, index) => (index === 0 ? section : ['', ...section]));
  return [`${head} {`, ...indent(lines), '}'];
}

function indent(lines: Lines): Lines {
  return lines.map((line) => (line === '' ? '' : `  ${line}`));
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Links a schema with its references and the built-in files: resolves type names, and applies defaults and standard options. */
import { InvalidSchemaError } from '../parsed-schema.ts';
import { builtInFiles } from './built-in-files.ts';
import { type Element, elementsOf, FieldType, Label } from './descriptor.ts';
import { interpretOptions } from './interpret-options.ts';
import { bytesOf, scalarDefault } from './literals.ts';
import { parseProto } from './parser.ts';
import {
  type FieldDescriptorProto,
  type FileDescriptorProto,
  type FileRegistry,
  loadDescriptors,
  loadProtobuf,
} from './protobuf-runtime.ts';
import { isOption, type ProtoSource, type SourceOption } from './source.ts';
import { isType, type Resolver, SymbolTable } from './symbols.ts';

/**
 * The packages in which a schema in `_schemas` may name an undefined type.
 */
const UNCHECKED_PACKAGES = /^\.?(?:google\.protobuf|google\.type|confluent\.type)\./;

/** The state of linking one file. */
type Unit = {
  readonly source: ProtoSource;
  readonly resolve: Resolver;
  readonly isLenient: boolean;
};

export class Linker {
  readonly symbols: SymbolTable = new SymbolTable();
  private readonly filesByName: Map<string, FileDescriptorProto> = new Map();
  private readonly builtIns: Set<FileDescriptorProto> = new Set();
  /** The descriptors of the references and of the schema itself, each listed after the files that it imports. */
  private readonly files: FileDescriptorProto[] = [];
  private cachedRegistry: FileRegistry | null = null;

  /** Adds a file's definitions to the symbol table. Call it for every file before the first call of `link`. */
  add(source: ProtoSource, isLenient: boolean): void {
    const file = source.descriptor;
    for (const name of [...file.dependency, ...file.optionDependency]) this.addBuiltIn(name);
    this.files.push(file);
    this.filesByName.set(file.name, file);
    for (const element of elementsOf(file)) {
      const other = this.symbols.define(element);
      if (other === undefined || isLenient) continue;
      const where = other.file === file ? '' : ` in "${other.file.name}"`;
      const isValue = element.kind === 'enum value' || other.kind === 'enum value';
      const hint = isValue ? ': enum values are siblings of their enum, as in C++' : '';
      const reason = `"${element.fullName}" is already defined${where}${hint}`;
      throw source.errorIn(element.proto, reason);
    }
  }

  /**
   * Resolves the type names in a file's descriptor, and applies its field defaults and standard options.
   * `linkCustomOptions` applies the custom options afterwards.
   */
  link(source: ProtoSource, isLenient: boolean): void {
    const unit = { source, resolve: this.resolverOf(source.descriptor), isLenient };
    for (const element of elementsOf(source.descriptor)) {
      if (element.kind === 'field' || element.kind === 'extension') {
        this.linkField(unit, element);
      } else if (element.kind === 'method') {
        const { proto } = element;
        proto.inputType = this.resolveMessage(unit, element, proto.inputType);
        proto.outputType = this.resolveMessage(unit, element, proto.outputType);
      }
      interpretOptions(source, element, null, isLenient);
    }
  }

  /** Adds the custom options of a linked file to its descriptor. */
  linkCustomOptions(source: ProtoSource, isLenient: boolean): void {
    const resolve = this.resolverOf(source.descriptor, source.descriptor.optionDependency);
    const isExtension = ({ kind }: Element): boolean => kind === 'extension';
    // Extensions are also found in files that are not imported, because Confluent's registry accepts
    // `(confluent.field_meta)` without an import.
    const findExtension = (name: string, scope: string): string | undefined =>
      (resolve(name, scope, isExtension) ?? this.findUnimported(name, scope, isExtension))
        ?.fullName;
    const extensions = { findExtension, registry: () => this.registry() };
    for (const element of elementsOf(source.descriptor)) {
      interpretOptions(source, element, extensions, isLenient);
    }
  }

  /**
   * Returns the name resolver for a file. It finds the definitions in the file, in its imports, and in their public
   * imports.
   */
  resolverOf(file: FileDescriptorProto, optionImports: readonly string[] = []): Resolver {
    const visible = new Set([file]);
    const names = new Set([...file.dependency, ...optionImports]);
    for (const name of names) {
      const imported = this.filesByName.get(name);
      if (imported === undefined) continue;
      visible.add(imported);
      for (const index of imported.publicDependency) names.add(imported.dependency[index]!);
    }
    // If an import matches no reference by name, it could mean any of them, so all references become visible.
    if ([...names].some((name) => !this.filesByName.has(name))) {
      for (const each of this.files) visible.add(each);
    }
    return this.symbols.resolverFor(visible);
  }

  /**
   * Returns the reflection objects of all linked files, for reading and writing messages.
   * @throws InvalidSchemaError if a stored schema is too broken for that.
   */
  registry(): FileRegistry {
    if (this.cachedRegistry !== null) return this.cachedRegistry;
    const { create, createFileRegistry } = loadProtobuf();
    const set = create(loadDescriptors().FileDescriptorSetSchema);
    // The imports are cleared, so that option-only imports need not be registered. Type names are already resolved.
    set.file = [...this.builtIns, ...this.files].map((file) => {
      return Object.assign(Object.create(file) as FileDescriptorProto, { dependency: [] });
    });
    try {
      this.cachedRegistry = createFileRegistry(set);
    } catch (error) {
      throw new InvalidSchemaError((error as Error).message || 'a field has an invalid type');
    }
    return this.cachedRegistry;
  }

  /**
   * Adds a built-in file and its imports. Does nothing if no built-in file has this name, or if a reference replaces
   * it.
   */
  addBuiltIn(name: string): void {
    const file = this.filesByName.has(name) ? undefined : loadBuiltIn(name);
    if (file === undefined) return;
    for (const each of file.dependency) this.addBuiltIn(each);
    this.filesByName.set(name, file);
    this.builtIns.add(file);
    this.cachedRegistry = null;
    for (const element of elementsOf(file)) {
      if (this.symbols.get(element.fullName) === undefined) this.symbols.define(element);
    }
  }

  private linkField(unit: Unit, element: Element<'field' | 'extension'>): void {
    const { proto: field } = element;
    if (element.kind === 'extension') {
      field.extendee = this.resolveMessage(unit, element, field.extendee);
    }
    if (field.typeName !== '') {
      field.typeName = this.resolveType(unit, element, field.typeName);
      const isEnum = this.symbols.get(field.typeName)?.kind === 'enum';
      if (field.type !== FieldType.GROUP) field.type = isEnum ? FieldType.ENUM : FieldType.MESSAGE;
    }
    const seen = new Set<string>();
    for (const option of unit.source.detailsOf(field).options) {
      const name = ['default', 'json_name'].find((each) => isOption(option, each));
      if (name === undefined) continue;
      const apply = name === 'default' ? this.applyDefault : applyJsonName;
      const problem = seen.has(name) ? 'is set twice' : apply.call(this, field, option);
      seen.add(name);
      if (problem !== null && !unit.isLenient) {
        throw unit.source.errorAt(option, `"${name}" of field "${element.fullName}" ${problem}`);
      }
    }
  }

  /**
   * Sets a field's default value from its `default` option. Returns the reason if the value is invalid, otherwise null.
   */
  private applyDefault(field: FieldDescriptorProto, { value }: SourceOption): string | null {
    const type = this.symbols.get(field.typeName);
    if (field.label === Label.REPEATED) return 'is not allowed on a repeated field';
    if (field.typeName !== '' && type?.kind !== 'enum') return 'is not allowed on a message field';
    const text =
      type?.kind === 'enum'
        ? type.proto.value.find(({ name }) => value.length === 1 && name === value[0]!.text)?.name
        : scalarDefault(field, value);
    if (text === null || text === undefined) return 'is not a value of its type';
    field.defaultValue = text;
    return null;
  }

  private resolveMessage(unit: Unit, element: Element, name: string): string {
    // In a schema from `_schemas`, the target of `extend` may be undefined.
    const fullName = this.resolveType(unit, element, name, element.kind !== 'field');
    if (unit.isLenient || this.symbols.get(fullName)?.kind === 'message') return fullName;
    throw unit.source.errorIn(element.proto, `"${name}" is not a message type.`);
  }

  /** Returns the full name of a message or enum, with a leading dot. */
  private resolveType(unit: Unit, element: Element, name: string, mayBeMissing = false): string {
    const found = unit.resolve(name, element.scope, isType);
    if (found !== undefined) return `.${found.fullName}`;
    const hidden = this.findUnimported(name, element.scope, isType);
    if (unit.isLenient) {
      const guess = hidden ?? this.symbols.findBySuffix(name);
      if (guess !== undefined) return `.${guess.fullName}`;
      if (mayBeMissing || UNCHECKED_PACKAGES.test(name)) return name.replace(/^\.?/, '.');
    }
    let hint = '';
    if (hidden !== undefined) {
      const isShadowed = unit.resolve(`.${hidden.fullName}`, '', isType) !== undefined;
      hint = isShadowed
        ? ` An inner scope shadows it: write ".${hidden.fullName}".`
        : ` Import "${hidden.file.name}".`;
    }
    throw unit.source.errorIn(element.proto, `"${name}" is not defined.${hint}`);
  }

  private findUnimported(
    name: string,
    scope: string,
    isWanted: (element: Element) => boolean,
  ): Element | undefined {
    const found = this.symbols.findAnywhere(name, scope, isWanted);
    if (found !== undefined) return found;
    const builtIn = builtInSymbols().findAnywhere(name, scope, isWanted);
    if (builtIn !== undefined) this.addBuiltIn(builtIn.file.name);
    return builtIn;
  }
}

function applyJsonName(field: FieldDescriptorProto, { value }: SourceOption): string | null {
  if (value[0]!.kind !== 'string') return 'must be a string';
  if (field.extendee !== '') return 'is not allowed on an extension';
  field.jsonName = bytesOf(value).toString();
  return null;
}

const linkedBuiltIns: Map<string, FileDescriptorProto> = new Map();
let allBuiltIns: Linker | undefined;

function loadBuiltIn(name: string): FileDescriptorProto | undefined {
  const file = linkedBuiltIns.get(name) ?? builtInFiles().get(name);
  if (typeof file !== 'string') return file;
  const source = parseProto(name, file, false);
  const linker = new Linker();
  linker.add(source, false);
  linker.link(source, false);
  linkedBuiltIns.set(name, source.descriptor);
  return source.descriptor;
}

function builtInSymbols(): SymbolTable {
  if (allBuiltIns === undefined) {
    allBuiltIns = new Linker();
    for (const name of builtInFiles().keys()) allBuiltIns.addBuiltIn(name);
  }
  return allBuiltIns.symbols;
}

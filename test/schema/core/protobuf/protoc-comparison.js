// Compares the registry's descriptors with protoc's. `npm test` uses protoc's recorded output, and the clients suite runs protoc.
import { deepStrictEqual, strictEqual } from 'node:assert';
import { createFileRegistry, fromBinary, toJson } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';

/** Lists that the canonical text may reorder. */
const REORDERED = ['field', 'nestedType', 'messageType'];

export class ProtocComparison {
  /**
   * @param schemas The module `schema/core/schema`.
   * @param descriptorSet The output of `protoc --include_imports --retain_options --descriptor_set_out`.
   * @param readText Returns the text of a file by its import path.
   */
  constructor(schemas, descriptorSet, readText) {
    this.schemas = schemas;
    this.registry = createFileRegistry(fromBinary(FileDescriptorSetSchema, descriptorSet));
    this.readText = readText;
    this.storedTexts = new Map();
  }

  /** Throws unless the file has protoc's descriptor, and printing and compiling it again changes nothing. */
  check(name) {
    const { parseSchema, serializeProtobufSchema } = this.schemas;
    const references = this.referencesOf(name);
    const expected = this.toJson(this.registry.getFile(name).proto);
    const descriptor = serializeProtobufSchema(this.readText(name), references);
    deepStrictEqual(this.decode(descriptor), expected);

    // Both forms register as new schemas, and the stored text of each describes the same file.
    const printed = parseSchema('PROTOBUF', descriptor, references).canonicalText;
    const again = serializeProtobufSchema(printed, references);
    deepStrictEqual(withoutLayout(this.decode(again)), withoutLayout(expected));
    const stored = parseSchema('PROTOBUF', this.storedText(name), references, true);
    strictEqual(stored.canonicalText, this.storedText(name));
    deepStrictEqual(withoutLayout(this.toJson(stored.proto.file)), withoutLayout(expected));

    const printedAgain = parseSchema('PROTOBUF', again, references).canonicalText;
    strictEqual(printedAgain, printed);
  }

  storedText(name) {
    if (!this.storedTexts.has(name)) {
      const parsed = this.schemas.parseSchema(
        'PROTOBUF',
        this.readText(name),
        this.referencesOf(name),
      );
      this.storedTexts.set(name, parsed.canonicalText);
    }
    return this.storedTexts.get(name);
  }

  /** The file's transitive imports, each after its own. Serializers do not register the built-in files. */
  referencesOf(name) {
    const references = new Map();
    const visit = (importer) => {
      const { dependency, optionDependency } = this.registry.getFile(importer).proto;
      for (const each of [...dependency, ...optionDependency]) {
        if (references.has(each) || /^google\/(?:protobuf|type)\//.test(each)) continue;
        visit(each);
        references.set(each, { name: each, text: this.storedText(each) });
      }
    };
    visit(name);
    return [...references.values()];
  }

  decode(base64) {
    return this.toJson(fromBinary(FileDescriptorProtoSchema, Buffer.from(base64, 'base64')));
  }

  /** With custom options by name, as protoc's descriptors define them. The registry names every file "default". */
  toJson(descriptor) {
    return {
      ...toJson(FileDescriptorProtoSchema, descriptor, { registry: this.registry }),
      name: '',
    };
  }
}

/** Removes what the canonical text does not keep: the order of imports, fields and implicit messages, and an empty `rpc … {}`. */
function withoutLayout(file) {
  const { dependency = [], publicDependency = [], weakDependency = [], ...rest } = file;
  const imports = dependency.map((name, index) => [
    name,
    publicDependency.includes(index),
    weakDependency.includes(index),
  ]);
  const revive = (key, value) => {
    if (key === 'options' && Object.keys(value).length === 0) return undefined;
    if (!REORDERED.includes(key) || !Array.isArray(value)) return value;
    return Object.fromEntries(value.map((each) => [each.name, each]));
  };
  return { imports: imports.sort(), ...JSON.parse(JSON.stringify(rest), revive) };
}

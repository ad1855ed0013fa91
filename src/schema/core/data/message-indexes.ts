/**
 * The message indexes of Confluent's Protobuf format: the position of a message in its file, then that of a nested message in
 * it, and so on.
 *
 * Confluent's serializers disagree about the entry types of maps. Java's counts the messages that the schema's text declares:
 * it counts an entry type that is spelled out with `option map_entry = true`, and none for a `map<…>` field. Those for Python
 * and Go count every entry type, and the one for JavaScript counts none. Records are written as Java writes them. A record
 * whose indexes select no message in Java's numbering is read in the other two.
 */
import { InvalidRecordError, InvalidSchemaError } from '../parsed-schema.ts';
import type { DescFile, DescMessage, DescriptorProto } from '../protobuf/protobuf-runtime.ts';
import type { ProtoSource } from '../protobuf/source.ts';
import type { ByteWriter } from './byte-writer.ts';
import type { DataReader } from './data-reader.ts';

const NESTED_MAX = 100;
const SHOWN_MAX = 10;

/**
 * Lists the nested messages of `parent` in the order in which one serializer numbers them. A map entry type occupies an
 * index but is listed as undefined, because it is never the type of a record.
 */
type Numbering = (parent: DescMessage) => readonly (DescMessage | undefined)[];

export type IndexedMessage = { readonly type: DescMessage; readonly indexes: readonly number[] };

export class MessageIndexes {
  private readonly file: DescFile;
  private readonly source: ProtoSource;

  constructor(source: ProtoSource, file: DescFile) {
    this.source = source;
    this.file = file;
  }

  /**
   * Returns the message type with this name, and its message indexes.
   * @param name The name, with or without the package. Null selects the first message.
   * @throws InvalidSchemaError
   */
  select(name: string | null): IndexedMessage {
    const [first] = this.file.messages;
    if (first === undefined) throw new InvalidSchemaError('The schema has no message');
    if (name === null) return { type: first, indexes: [0] };
    const known: string[] = [];
    for (const each of this.walk(this.file.messages, [])) {
      const { typeName } = each.type;
      if (name === typeName || `${this.file.proto.package}.${name}` === typeName) return each;
      known.push(typeName);
    }
    const shown = known.slice(0, SHOWN_MAX).join(', ');
    throw new InvalidSchemaError(`The schema has no message ${name}: expected one of ${shown}`);
  }

  /**
   * Reads the message indexes of a record, and returns the message type that they select.
   * @throws InvalidRecordError
   */
  read(from: DataReader): DescMessage {
    const indexes = readIndexes(from);
    const outer = indexes.length === 1 ? this.file.messages[indexes[0]!] : undefined;
    if (outer !== undefined) return outer;
    const [top, ...nested] = indexes;
    const follow = (numbering: Numbering): DescMessage | undefined => {
      let type: DescMessage | undefined = this.file.messages[top!];
      for (const index of nested) type &&= numbering(type)[index];
      return type;
    };
    const found =
      follow((parent) => this.declaredIn(parent)) ??
      follow((parent) => resolve(parent, parent.proto.nestedType)) ??
      follow((parent) => parent.nestedMessages);
    if (found !== undefined) return found;
    throw new InvalidRecordError(
      `the schema has no message at index ${[top, ...nested].join('.')}`,
    );
  }

  private *walk(types: ReturnType<Numbering>, above: readonly number[]): Generator<IndexedMessage> {
    for (const [index, type] of types.entries()) {
      if (type === undefined) continue;
      const indexes = [...above, index];
      yield { type, indexes };
      yield* this.walk(this.declaredIn(type), indexes);
    }
  }

  /**
   * Lists nested messages as Confluent's Java serializer numbers them: without the implicit entry types of `map`
   * fields.
   */
  private declaredIn(parent: DescMessage): ReturnType<Numbering> {
    const { field, nestedType } = parent.proto;
    const bodies = new Set(field.map((each) => this.source.detailsOf(each).body));
    const isImplicit = (type: DescriptorProto) => type.options?.mapEntry && bodies.has(type);
    return resolve(
      parent,
      nestedType.filter((type) => !isImplicit(type)),
    );
  }
}

function resolve(parent: DescMessage, types: readonly DescriptorProto[]): ReturnType<Numbering> {
  const byProto = new Map(parent.nestedMessages.map((type) => [type.proto, type]));
  return types.map((type) => byProto.get(type));
}

export function writeIndexes(out: ByteWriter, indexes: readonly number[]): void {
  // The indexes `[0]`, which select the file's first message, are written as a single zero byte.
  if (indexes.length === 1 && indexes[0] === 0) {
    out.byte(0);
    return;
  }
  out.zigzag(BigInt(indexes.length));
  for (const index of indexes) out.zigzag(BigInt(index));
}

function readIndexes(from: DataReader): number[] {
  const count = from.remaining === 0 ? -1 : Number(from.zigzag());
  if (count === 0) return [0];
  const isCount = count > 0 && count <= Math.min(NESTED_MAX, from.remaining);
  const indexes = isCount ? Array.from({ length: count }, () => Number(from.zigzag())) : [-1];
  // If a producer leaves out the indexes, the first bytes of its message are read in their place.
  if (indexes.some((it) => it < 0))
    throw new InvalidRecordError('the Protobuf message indexes are missing or invalid');
  return indexes;
}

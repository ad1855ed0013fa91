/**
 * Converts Protobuf data between ProtoJSON (https://protobuf.dev/programming-guides/json/) and the format of Confluent's
 * serializers: the indexes that identify the message in its schema, then the message.
 */
import { InvalidRecordError, type NamedSchema } from '../parsed-schema.ts';
import { compileProto } from '../protobuf/compile.ts';
import {
  type DescMessage,
  type FileRegistry,
  type JsonValue,
  loadProtobuf,
} from '../protobuf/protobuf-runtime.ts';
import { ByteWriter } from './byte-writer.ts';
import { type DataCodec, parseData, withNestingLimit } from './codec.ts';
import { DataReader } from './data-reader.ts';
import { type IndexedMessage, MessageIndexes, writeIndexes } from './message-indexes.ts';
import { toProtoJson } from './protobuf-input.ts';
import { describeMessage } from './protobuf-value-type.ts';
import type { ValueType } from './value-type.ts';
import type { NaturalView } from './view.ts';

export class ProtobufCodec implements DataCodec {
  readonly recordName: string;
  private readonly registry: FileRegistry;
  private readonly messages: MessageIndexes;
  private readonly written: IndexedMessage;

  /** @param messageName The message that is written, with or without its package. Null selects the first message. */
  constructor(text: string, references: readonly NamedSchema[], messageName: string | null) {
    const { source, linker } = compileProto(text, references, true);
    this.registry = linker.registry();
    this.messages = new MessageIndexes(source, this.registry.getFile(source.descriptor.name)!);
    this.written = this.messages.select(messageName);
    this.recordName = this.written.type.typeName;
  }

  encode(json: string): Buffer {
    return this.encodeValue(parseData(json));
  }

  decode(payload: Buffer): string {
    const from = new DataReader(payload);
    return JSON.stringify(this.read(this.messages.read(from), from));
  }

  findMessage(json: string): string | undefined {
    const fits = (type: DescMessage): boolean => {
      try {
        this.write({ type, indexes: [] }, parseData(json));
        return true;
      } catch (error) {
        if (error instanceof InvalidRecordError) return false;
        throw error;
      }
    };
    return this.written.type.file.messages.find(fits)?.typeName;
  }

  encodeValue(value: unknown): Buffer {
    return this.write(this.written, value);
  }

  private write({ type, indexes }: IndexedMessage, value: unknown): Buffer {
    const { fromJson, toBinary } = loadProtobuf();
    const { registry } = this;
    const json = withNestingLimit(() => toProtoJson(type, value, registry));
    const out = new ByteWriter();
    writeIndexes(out, indexes);
    out.bytes(asRecordError(type, () => toBinary(type, fromJson(type, json, { registry }))));
    return out.toBuffer();
  }

  /** The writer's schema only identifies the message type: Protobuf's wire format is the same in every version. */
  decodeValue(payload: Buffer, _view: NaturalView, writer: DataCodec): unknown {
    const from = new DataReader(payload);
    const { typeName } = (writer as ProtobufCodec).messages.read(from);
    if (typeName === this.recordName) return this.read(this.written.type, from);
    throw new InvalidRecordError(`the message is ${typeName}, not ${this.recordName}`);
  }

  messageNameOf(payload: Buffer): string | null {
    const type = this.messages.read(new DataReader(payload));
    return type === this.written.type ? null : type.typeName;
  }

  valueType(payload?: Buffer): ValueType {
    return describeMessage(
      payload ? this.messages.read(new DataReader(payload)) : this.written.type,
    );
  }

  private read(type: DescMessage, from: DataReader): JsonValue {
    const { fromBinary, toJson } = loadProtobuf();
    const options = { registry: this.registry, alwaysEmitImplicit: true };
    return asRecordError(type, () => toJson(type, fromBinary(type, from.rest()), options));
  }
}

function asRecordError<Result>(type: DescMessage, convert: () => Result): Result {
  try {
    return convert();
  } catch (error) {
    throw new InvalidRecordError(`not a valid ${type.typeName}: ${(error as Error).message}`);
  }
}

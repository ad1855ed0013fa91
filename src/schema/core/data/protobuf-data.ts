/**
 * Converts Protobuf data between ProtoJSON (https://protobuf.dev/programming-guides/json/) and the format of Confluent's
 * serializers: the indexes that identify the message in its schema, then the message.
 */
import { InvalidRecordError, type NamedSchema } from '../parsed-schema.ts';
import { compileProto } from '../protobuf/compile.ts';
import type { DescMessage, FileRegistry } from '../protobuf/protobuf-runtime.ts';
import type { DataCodec, JsonSource } from './codec.ts';
import { DataReader } from './data-reader.ts';
import { encoded, type Input } from './input/input.ts';
import type { Token } from './input/json-scanner.ts';
import { type IndexedMessage, MessageIndexes, writeIndexes } from './message-indexes.ts';
import { ProtobufEncoder } from './protobuf/protobuf-encoder.ts';
import { type MessagePlan, planOf } from './protobuf/protobuf-plan.ts';
import { printProtobuf, readProtobuf } from './protobuf/protobuf-text.ts';
import { describeMessage } from './protobuf-value-type.ts';
import type { ValueType } from './value-type.ts';
import type { NaturalView } from './view.ts';

export class ProtobufCodec implements DataCodec {
  readonly recordName: string;
  private readonly registry: FileRegistry;
  private readonly messages: MessageIndexes;
  private readonly written: IndexedMessage;
  private readonly plan: MessagePlan;

  /** @param messageName The message that is written, with or without its package. Null selects the first message. */
  constructor(text: string, references: readonly NamedSchema[], messageName: string | null) {
    const { source, linker } = compileProto(text, references, true);
    this.registry = linker.registry();
    this.messages = new MessageIndexes(source, this.registry.getFile(source.descriptor.name)!);
    this.written = this.messages.select(messageName);
    this.plan = planOf(this.written.type, this.registry);
    this.recordName = this.written.type.typeName;
  }

  encode(json: JsonSource): Buffer {
    return this.write(this.plan, (input) => input.parse(json));
  }

  decode(payload: Buffer): string {
    return this.decodeToUtf8(payload).toString();
  }

  decodeToUtf8(payload: Buffer): Buffer {
    const from = new DataReader(payload);
    const type = this.messages.read(from);
    return printProtobuf(type === this.plan.type ? this.plan : planOf(type, this.registry), from);
  }

  findMessage(json: string): string | undefined {
    const fits = (type: DescMessage): boolean => {
      try {
        this.write(planOf(type, this.registry), (input) => input.parse(json));
        return true;
      } catch (error) {
        if (error instanceof InvalidRecordError) return false;
        throw error;
      }
    };
    return this.written.type.file.messages.find(fits)?.typeName;
  }

  encodeValue(value: unknown): Buffer {
    return this.write(this.plan, (input) => input.add(value));
  }

  private write(plan: MessagePlan, read: (input: Input) => Token): Buffer {
    return encoded((input, out) => {
      writeIndexes(out, this.written.indexes);
      new ProtobufEncoder(input, out).message(plan, read(input));
    });
  }

  /** The writer's schema only identifies the message type, because a field has the same number in every version. */
  decodeValue(payload: Buffer, _view: NaturalView, writer: DataCodec): unknown {
    const from = new DataReader(payload);
    const { typeName } = (writer as ProtobufCodec).messages.read(from);
    if (typeName !== this.recordName)
      throw new InvalidRecordError(`the message is ${typeName}, not ${this.recordName}`);
    if (writer === this) return readProtobuf(this.plan, from);
    // Another version may give a field another wire type, from which the runtime would read a wrong value.
    return JSON.parse(printProtobuf(this.plan, from).toString());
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
}

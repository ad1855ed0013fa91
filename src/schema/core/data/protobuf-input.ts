/** Converts parsed JSON or a JavaScript value to ProtoJSON, and refuses what the Protobuf runtime would change silently. */
import { isPrintedDouble } from '../../../base/json/exact-json.ts';
import { JsonNumber } from '../../../base/json/lossless-json.ts';
import { toBuffer } from '../../../base/to-buffer.ts';
import type {
  DescField,
  DescMessage,
  FileRegistry,
  JsonValue,
} from '../protobuf/protobuf-runtime.ts';
import { parseDateTime } from './avro-logical-types.ts';
import {
  checkExact,
  fieldPath,
  InputDate,
  type InputNode,
  type InputObject,
  inputNode,
  isInputObject,
  unexpected,
  wellFormed,
} from './input-node.ts';
import { describeElement, describeMessage } from './protobuf-value-type.ts';
import type { ValueType } from './value-type.ts';

/** The file of `google.protobuf.Value`, which holds any JSON, with doubles as its numbers. */
const STRUCT_FILE = 'google/protobuf/struct';
const ANY_TYPE = 'google.protobuf.Any';
const DURATION_TYPE = 'google.protobuf.Duration';
const DURATION = /^-?\d+(?:\.\d{1,9})?s$/;
const NANOSECOND_DIGITS = 9;

/** What a value must be. Both members are undefined where the runtime decides alone, as for an unknown field. */
type Slot = { readonly message?: DescMessage | undefined; readonly kind?: ValueType['kind'] };

type FieldSlot = Slot & { readonly isMap: boolean };

const slotsByMessage: WeakMap<DescMessage, ReadonlyMap<string, FieldSlot>> = new WeakMap();

/** @param registry Has the message types that an `Any` may contain. */
export function toProtoJson(
  message: DescMessage,
  value: unknown,
  registry: FileRegistry,
): JsonValue {
  return new Conversion(registry).value(messageSlot(message), value, '');
}

class Conversion {
  private readonly registry: FileRegistry;

  constructor(registry: FileRegistry) {
    this.registry = registry;
  }

  value(slot: Slot, value: unknown, path: string): JsonValue {
    const node = inputNode(value, path);
    if (node instanceof JsonNumber) return convertNumber(slot, node, path);
    if (node instanceof InputDate) return convertDate(slot, node, path);
    if (typeof node === 'string') return convertText(slot, node, path);
    if (Array.isArray(node))
      return Array.from(node, (it, at) => this.value(slot, it, `${path}[${at}]`));
    if (ArrayBuffer.isView(node)) return toBuffer(node).toString('base64');
    if (!isInputObject(node)) return node as null | boolean;
    const { message } = slot;
    if (message === undefined || isStruct(slot)) return this.members(node, path, () => slot);
    const slots = message.typeName === ANY_TYPE ? this.slotsOfAny(node) : slotsOf(message);
    return this.members(node, path, (name) => slots.get(name) ?? {});
  }

  /** An `Any` has the fields of its message. A well-known type with a JSON form of its own is in the member `value`. */
  private slotsOfAny(any: InputObject): ReadonlyMap<string, Slot | FieldSlot> {
    const url = any.get('@type');
    const message = typeof url === 'string' && this.registry.getMessage(url.split('/').at(-1)!);
    if (!message) return new Map();
    const slot = messageSlot(message);
    return slot.kind === 'record' ? slotsOf(message) : new Map([['value', slot]]);
  }

  private members(
    members: InputObject,
    path: string,
    slotOf: (name: string) => Slot | FieldSlot,
  ): JsonValue {
    const converted: [string, JsonValue][] = [];
    for (const [name, value] of members) {
      if (value === undefined) continue;
      const slot = slotOf(wellFormed(name, path));
      const place = fieldPath(path, name);
      const entries: InputNode = 'isMap' in slot && slot.isMap ? inputNode(value, place) : null;
      const entrySlot = { ...slot, isMap: false };
      converted.push([
        name,
        isInputObject(entries)
          ? this.members(entries, place, () => entrySlot)
          : this.value(slot, value, place),
      ]);
    }
    return Object.fromEntries(converted);
  }
}

function messageSlot(message: DescMessage): Slot {
  return { message, kind: describeMessage(message).kind };
}

function convertNumber(slot: Slot, number: JsonNumber, path: string): JsonValue {
  const { text, value } = number;
  const isUnsafe = Number.isInteger(value) && !Number.isSafeInteger(value);
  if (isStruct(slot)) {
    if (Number.isFinite(value) && (!isUnsafe || isPrintedDouble(number))) return value;
    throw unexpected('a number that a double can hold', number, path);
  }
  if (slot.kind === 'integer') {
    checkExact(number, path);
    // The double of 1.0000000000000001 is a whole number.
    const isRounded = Number.isSafeInteger(value) && !isPrintedDouble(number);
    if (isRounded) throw unexpected('a whole number', number, path);
  }
  // ProtoJSON takes any number as a string too, which keeps all digits, and is the only form of NaN and the infinities.
  const isText = slot.kind === 'float' ? /^-?[IN]/.test(text) : isUnsafe && slot.kind !== 'text';
  return isText ? text : value;
}

function convertDate(slot: Slot, date: InputDate, path: string): string {
  const { kind = 'any', message } = slot;
  const holdsText =
    ['timestamp', 'text', 'any'].includes(kind) && message?.typeName !== DURATION_TYPE;
  if (holdsText) return convertText(slot, date.text, path);
  throw unexpected(
    message?.typeName ?? (kind === 'boolean' ? 'true or false' : 'a number'),
    date,
    path,
  );
}

function convertText({ kind, message }: Slot, text: string, path: string): string {
  // The runtime would read "" as 0, February 30 as a day in March, and "1s500ms" as one second.
  if (kind === 'integer' && !/^-?\d/.test(text)) throw unexpected('a whole number', text, path);
  if (kind === 'timestamp' && parseDateTime(text, NANOSECOND_DIGITS, true) === undefined) {
    throw unexpected('a timestamp such as "2026-01-31T23:59:00Z"', text, path);
  }
  if (message?.typeName === DURATION_TYPE && !DURATION.test(text)) {
    throw unexpected('a duration such as "1.5s"', text, path);
  }
  return wellFormed(text, path);
}

function isStruct({ message }: Slot): boolean {
  return message?.file.name === STRUCT_FILE;
}

/** Returns the slot of each field, by both of its names. */
function slotsOf(message: DescMessage): ReadonlyMap<string, FieldSlot> {
  const slotOf = (field: DescField): FieldSlot => ({
    message: field.message,
    kind: describeElement(field).kind,
    isMap: field.fieldKind === 'map',
  });
  let slots = slotsByMessage.get(message);
  if (slots === undefined) {
    slots = new Map(
      message.fields.flatMap((it) => [it.name, it.jsonName].map((name) => [name, slotOf(it)])),
    );
    slotsByMessage.set(message, slots);
  }
  return slots;
}

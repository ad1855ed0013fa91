/** Converts parsed JSON or a JavaScript value to ProtoJSON, and refuses what the Protobuf runtime would change silently. */
import { isPrintedDouble } from '../../../base/json/exact-json.ts';
import { JsonNumber } from '../../../base/json/lossless-json.ts';
import { toBuffer } from '../../../base/to-buffer.ts';
import type { DescField, DescMessage, JsonValue } from '../protobuf/protobuf-runtime.ts';
import { parseDateTime } from './avro-logical-types.ts';
import {
  checkExact,
  fieldPath,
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
const NANOSECOND_DIGITS = 9;

/** What a value must be. Both members are undefined where the runtime decides alone, as inside an `Any`. */
type Slot = { readonly message?: DescMessage | undefined; readonly kind?: ValueType['kind'] };

type FieldSlot = Slot & { readonly isMap: boolean };

const slotsByMessage: WeakMap<DescMessage, ReadonlyMap<string, FieldSlot>> = new WeakMap();

export function toProtoJson(message: DescMessage, value: unknown): JsonValue {
  return convert({ message, kind: describeMessage(message).kind }, value, '');
}

function convert(slot: Slot, value: unknown, path: string): JsonValue {
  const node = inputNode(value, path);
  if (node instanceof JsonNumber) return convertNumber(slot, node, path);
  if (typeof node === 'string') return convertText(slot, node, path);
  if (Array.isArray(node)) return Array.from(node, (it, at) => convert(slot, it, `${path}[${at}]`));
  if (ArrayBuffer.isView(node)) return toBuffer(node).toString('base64');
  if (!isInputObject(node)) return node as null | boolean;
  const { message } = slot;
  if (message === undefined || isStruct(slot)) return convertMembers(node, path, () => slot);
  const slots = slotsOf(message);
  return convertMembers(node, path, (name) => slots.get(name) ?? {});
}

function convertMembers(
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
        ? convertMembers(entries, place, () => entrySlot)
        : convert(slot, value, place),
    ]);
  }
  return Object.fromEntries(converted);
}

function convertNumber(slot: Slot, number: JsonNumber, path: string): JsonValue {
  const { text, value } = number;
  const isUnsafe = Number.isInteger(value) && !Number.isSafeInteger(value);
  if (isStruct(slot)) {
    if (Number.isFinite(value) && (!isUnsafe || isPrintedDouble(number))) return value;
    throw unexpected('a number that a double can hold', number, path);
  }
  if (slot.kind === 'integer') checkExact(number, path);
  // ProtoJSON takes any number as a string too, which keeps all digits, and is the only form of NaN and the infinities.
  const isText = slot.kind === 'float' ? /^-?[IN]/.test(text) : isUnsafe && slot.kind !== 'text';
  return isText ? text : value;
}

function convertText({ kind }: Slot, text: string, path: string): string {
  // The runtime would read "" as 0, and February 30 as a day in March.
  if (kind === 'integer' && !/^-?\d/.test(text)) throw unexpected('a whole number', text, path);
  if (kind === 'timestamp' && parseDateTime(text, NANOSECOND_DIGITS, true) === undefined) {
    throw unexpected('a timestamp such as "2026-01-31T23:59:00Z"', text, path);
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

/** What the encoder and the printer need to know about a message type, worked out once and not for each record. */
import {
  type DescEnum,
  type DescExtension,
  type DescField,
  type DescMessage,
  type FileRegistry,
  loadDescriptors,
  loadProtobuf,
} from '../../protobuf/protobuf-runtime.ts';
import { Names } from '../input/input.ts';

/** https://protobuf.dev/programming-guides/encoding/#structure */
export const Wire = { VARINT: 0, I64: 1, LEN: 2, START_GROUP: 3, END_GROUP: 4, I32: 5 } as const;
/** The limit on nested messages in Protobuf's own libraries. */
export const DEPTH_MAX = 100;
/** The seconds that a `Timestamp` may have: the years 1 to 9999. */
export const TIMESTAMP_SECONDS = { first: -62_135_596_800, last: 253_402_300_799 } as const;

/** The well-known types that ProtoJSON does not write as objects of their fields, with the number of those fields. */
const FORMS = {
  Any: 2,
  Timestamp: 2,
  Duration: 2,
  FieldMask: 1,
  Struct: 1,
  Value: 6,
  ListValue: 1,
};

export type EnumPlan = {
  readonly type: DescEnum;
  readonly names: Names;
  /** The number of each of `names`. */
  readonly numbers: readonly number[];
  /** The JSON of each number. */
  readonly labels: ReadonlyMap<number, Buffer>;
};

/** A single value of a field, which is an item if the field is repeated or a map. */
export class ValuePlan {
  readonly number: number;
  readonly kind: 'integer' | 'float' | 'bool' | 'string' | 'bytes' | 'enum' | 'message';
  readonly wire: number;
  readonly bits: 32 | 64;
  readonly isSigned: boolean;
  readonly isZigzag: boolean;
  readonly checksUtf8: boolean;
  /** Whether JSON's null is a value of the type, and not the absence of one. */
  readonly takesNull: boolean;
  readonly enum: EnumPlan | null;
  private readonly messageType: DescMessage | undefined;
  private readonly registry: FileRegistry;
  private resolved: MessagePlan | null = null;

  constructor(field: DescField | DescExtension, part: 'key' | 'value', registry: FileRegistry) {
    const isMap = field.fieldKind === 'map';
    const isKey = isMap && part === 'key';
    const scalar = isKey ? field.mapKey : field.scalar;
    const name = scalar === undefined ? '' : loadProtobuf().ScalarType[scalar];
    const isGroup = 'delimitedEncoding' in field && field.delimitedEncoding;
    this.number = isMap ? (isKey ? 1 : 2) : field.number;
    this.messageType = isKey ? undefined : field.message;
    this.enum = isKey || field.enum === undefined ? null : enumPlanOf(field.enum);
    this.registry = registry;
    this.bits = /64|DOUBLE/.test(name) ? 64 : 32;
    this.isSigned = !/^(?:UINT|FIXED)/.test(name);
    this.isZigzag = name.startsWith('SINT');
    this.checksUtf8 = field.utf8Validation;
    const typeName = (this.messageType ?? this.enum?.type)?.typeName ?? '';
    this.takesNull = /^google\.protobuf\.(?:Null)?Value$/.test(typeName);
    if (name === '') this.kind = this.enum === null ? 'message' : 'enum';
    else if (/\d/.test(name)) this.kind = 'integer';
    else if (name === 'BOOL') this.kind = 'bool';
    else this.kind = name === 'STRING' ? 'string' : name === 'BYTES' ? 'bytes' : 'float';
    if (/FIXED|FLOAT|DOUBLE/.test(name)) this.wire = this.bits === 64 ? Wire.I64 : Wire.I32;
    else if (this.kind === 'message') this.wire = isGroup ? Wire.START_GROUP : Wire.LEN;
    else this.wire = this.kind === 'string' || this.kind === 'bytes' ? Wire.LEN : Wire.VARINT;
  }

  /** It is found late, because a type can be recursive. */
  get message(): MessagePlan {
    this.resolved ??= planOf(this.messageType!, this.registry);
    return this.resolved;
  }
}

/** The fields of a message or of a map's entry, in the order in which they are written. */
export type FieldList = {
  readonly fields: readonly FieldPlan[];
  /** The index in `fields` for each field number. */
  readonly indexes: ReadonlyMap<number, number>;
};

export type FieldPlan = {
  readonly name: string;
  /** The name as JSON, with a colon. */
  readonly label: Buffer;
  readonly number: number;
  readonly shape: 'single' | 'list' | 'packed' | 'map';
  /** An `implicit` field is not written if it is zero or empty, and is printed although it is absent. */
  readonly presence: 'implicit' | 'explicit' | 'required';
  readonly value: ValuePlan;
  /** The key and the value of a map. */
  readonly entry: FieldList | null;
  /** The indexes of all fields of the field's `oneof`. */
  readonly oneof: readonly number[] | null;
};

export type MessagePlan = FieldList & {
  readonly type: DescMessage;
  readonly registry: FileRegistry;
  readonly form: keyof typeof FORMS | 'wrapper' | 'object';
  /** Both names of each field, and for each name the index of its field. */
  readonly names: Names;
  readonly targets: readonly number[];
};

/** A built-in type is shared by registries, which differ in their extensions and in what an `Any` can hold. */
const plans: WeakMap<FileRegistry, Map<DescMessage, MessagePlan>> = new WeakMap();
const enumPlans: WeakMap<DescEnum, EnumPlan> = new WeakMap();

export function planOf(type: DescMessage, registry: FileRegistry): MessagePlan {
  if (!plans.has(registry)) plans.set(registry, new Map());
  const known = plans.get(registry)!;
  if (!known.has(type)) known.set(type, newPlan(type, registry));
  return known.get(type)!;
}

function newPlan(type: DescMessage, registry: FileRegistry): MessagePlan {
  const extensions = (type.proto.extensionRange.length === 0 ? [] : [...registry]).filter(
    (it): it is DescExtension => it.kind === 'extension' && it.extendee.typeName === type.typeName,
  );
  const all = [type.fields, extensions].flatMap((it): (DescField | DescExtension)[] =>
    it.toSorted((a, b) => a.number - b.number),
  );
  const indexes = new Map(all.map(({ number }, at) => [number, at]));
  const targets = new Map(all.map(({ jsonName }, at) => [jsonName, at]));
  for (const { name, jsonName, number } of type.fields)
    targets.set(name, indexes.get(number)!).set(jsonName, indexes.get(number)!);
  return {
    type,
    registry,
    form: formOf(type),
    fields: all.map((it) => fieldPlanOf(it, indexes, registry)),
    indexes,
    names: new Names([...targets.keys()]),
    targets: [...targets.values()],
  };
}

function formOf({ typeName, fields }: DescMessage): MessagePlan['form'] {
  const name = /^google\.protobuf\.(\w+)$/.exec(typeName)?.[1] as keyof typeof FORMS;
  if (FORMS[name] === fields.length) return name;
  const isWrapper = /^(?:Double|Float|U?Int(?:32|64)|Bool|String|Bytes)Value$/.test(name);
  return isWrapper && fields.length === 1 ? 'wrapper' : 'object';
}

function fieldPlanOf(
  field: DescField | DescExtension,
  indexes: FieldList['indexes'],
  registry: FileRegistry,
): FieldPlan {
  const Presence = loadDescriptors().FeatureSet_FieldPresence;
  const { fieldKind } = field;
  const isRepeated = fieldKind === 'list' || fieldKind === 'map';
  const isImplicit = field.kind === 'field' && (isRepeated || field.presence === Presence.IMPLICIT);
  const isRequired = field.presence === Presence.LEGACY_REQUIRED;
  const plan: FieldPlan = {
    name: field.jsonName,
    label: Buffer.from(`${JSON.stringify(field.jsonName)}:`),
    number: field.number,
    shape: fieldKind === 'list' && field.packed ? 'packed' : isRepeated ? fieldKind : 'single',
    presence: isImplicit ? 'implicit' : isRequired ? 'required' : 'explicit',
    value: new ValuePlan(field, 'value', registry),
    entry: null,
    oneof: field.oneof?.fields.map(({ number }) => indexes.get(number)!) ?? null,
  };
  if (fieldKind !== 'map') return plan;
  const fields = [new ValuePlan(field, 'key', registry), plan.value].map(
    (value): FieldPlan => ({ ...plan, shape: 'single', number: value.number, value }),
  );
  return { ...plan, entry: { fields, indexes: new Map(fields.map((it, at) => [it.number, at])) } };
}

function enumPlanOf(type: DescEnum): EnumPlan {
  const known = enumPlans.get(type);
  if (known !== undefined) return known;
  // A stored schema may have lost the number of a value (`legacy-text.ts`).
  const values = type.values.filter(({ number }) => !Number.isNaN(number));
  const plan = {
    type,
    names: new Names([...values.map((it) => it.name), ...values.map((it) => it.jsonName)]),
    numbers: [...values, ...values].map((it) => it.number),
    labels: new Map(
      values.map(({ number }) => [
        number,
        Buffer.from(JSON.stringify(type.value[number]!.jsonName)),
      ]),
    ),
  };
  enumPlans.set(type, plan);
  return plan;
}

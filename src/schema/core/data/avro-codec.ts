/** The `DataCodec` of an Avro schema. */
import { parseAvroSchema } from '../avro/avro-schema.ts';
import {
  type AvroDefinition,
  type AvroType,
  branchName,
  definitionOf,
  isNullable,
  soleBranch,
} from '../avro/avro-type.ts';
import type { NamedSchema } from '../parsed-schema.ts';
import { decodeAvro } from './avro-decoder.ts';
import { AvroEncoder } from './avro-encoder.ts';
import { logicalTypeOf } from './avro-logical-types.ts';
import { type AvroPlan, planOf } from './avro-plan.ts';
import { printAvro } from './avro-text.ts';
import { AvroValueBuilder } from './avro-values.ts';
import type { DataCodec, JsonSource, Warn } from './codec.ts';
import { encoded } from './input/input.ts';
import { ANY, type ValueType } from './value-type.ts';
import type { NaturalView, View } from './view.ts';

const SCALAR_TYPES = {
  null: ANY,
  boolean: { kind: 'boolean' },
  int: { kind: 'integer' },
  long: { kind: 'integer' },
  float: { kind: 'float' },
  double: { kind: 'float' },
  string: { kind: 'text' },
  enum: { kind: 'text' },
  bytes: { kind: 'text' },
  fixed: { kind: 'text' },
} as const;

export class AvroCodec implements DataCodec {
  readonly recordName: string | null;
  private readonly type: AvroDefinition;
  private readonly plan: AvroPlan;

  constructor(text: string, references: readonly NamedSchema[]) {
    this.type = definitionOf(parseAvroSchema(text, references, true).avro);
    this.plan = planOf(this.type);
    this.recordName = 'name' in this.type ? this.type.name.fullName : null;
  }

  encode(json: JsonSource, view: View = 'encoded', warn?: Warn): Buffer {
    return encoded((input, out) =>
      new AvroEncoder(input, out, view, warn).encode(this.plan, input.parse(json)),
    );
  }

  decode(payload: Buffer, view: View = 'encoded'): string {
    return this.decodeToUtf8(payload, view).toString();
  }

  decodeToUtf8(payload: Buffer, view: View): Buffer {
    return printAvro(this.plan, payload, view);
  }

  encodeValue(value: unknown, view: NaturalView): Buffer {
    return encoded((input, out) =>
      new AvroEncoder(input, out, view).encode(this.plan, input.add(value)),
    );
  }

  decodeValue(payload: Buffer, view: NaturalView, writer: DataCodec): unknown {
    const written = (writer as AvroCodec).type;
    return decodeAvro(payload, written, this.type, new AvroValueBuilder(view));
  }

  messageNameOf(): null {
    return null;
  }

  valueType(): ValueType {
    return describe(this.type);
  }
}

function describe(avro: AvroType): ValueType {
  const type = definitionOf(avro);
  switch (type.kind) {
    case 'array':
      return { kind: 'list', items: () => describe(type.items) };
    case 'map':
      return { kind: 'map', items: () => describe(type.values) };
    case 'record':
      return {
        kind: 'record',
        isOpen: false,
        fields: () =>
          type.fields.map((field) => ({
            name: field.name,
            type: describe(field.type),
            isNullable: isNullable(field.type),
            isOptional: field.default !== undefined,
          })),
      };
    case 'union': {
      const sole = soleBranch(type);
      if (sole !== null) return describe(sole);
      const branches = type.branches
        .filter(({ kind }) => kind !== 'null')
        .map((branch) => ({ name: branchName(branch), type: describe(branch) }));
      return { kind: 'union', branches };
    }
    default:
      if (type.kind === 'string' && type.properties.get('logicalType') === 'uuid') {
        return { kind: 'uuid' };
      }
      return logicalTypeOf(type)?.type ?? SCALAR_TYPES[type.kind];
  }
}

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
import { encodeAvro } from './avro-data.ts';
import { decodeAvro } from './avro-decoder.ts';
import { fromNatural } from './avro-input.ts';
import { logicalTypeOf } from './avro-logical-types.ts';
import { AvroTextBuilder } from './avro-text.ts';
import { AvroValueBuilder } from './avro-values.ts';
import { type DataCodec, parseData, type Warn, withNestingLimit } from './codec.ts';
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

  constructor(text: string, references: readonly NamedSchema[]) {
    this.type = definitionOf(parseAvroSchema(text, references, true).avro);
    this.recordName = 'name' in this.type ? this.type.name.fullName : null;
  }

  encode(json: string, view: View = 'encoded', warn?: Warn): Buffer {
    const value = parseData(json);
    return view === 'encoded' ? encodeAvro(this.type, value, warn) : this.encodeValue(value, view);
  }

  decode(payload: Buffer, view: View = 'encoded'): string {
    return decodeAvro(payload, this.type, this.type, new AvroTextBuilder(view));
  }

  encodeValue(value: unknown, view: NaturalView): Buffer {
    return withNestingLimit(() => encodeAvro(this.type, fromNatural(this.type, value, view)));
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

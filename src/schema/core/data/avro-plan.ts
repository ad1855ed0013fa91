/** What the encoder and the printer need to know about an Avro type, worked out once and not for each record. */
import {
  type AvroDefinition,
  type AvroField,
  type AvroType,
  branchName,
  definitionOf,
  soleBranch,
} from '../avro/avro-type.ts';
import { type LogicalType, logicalTypeOf } from './avro-logical-types.ts';
import { Names } from './input/input.ts';

export type EncodedDefault = { readonly bytes: Buffer; readonly valueCount: number };

const plans: WeakMap<AvroDefinition, AvroPlan> = new WeakMap();

export class AvroPlan {
  readonly type: AvroDefinition;
  readonly kind: AvroDefinition['kind'];
  readonly logical: LogicalType | null;
  readonly fields: readonly AvroField[];
  /** The names of the fields, symbols or branches. */
  readonly names: Names;
  /** Each of `names` as a JSON string. For a field or a union branch, a colon follows the string. */
  readonly labels: readonly Buffer[];
  /** The index of a union's only branch that is not null, or -1. */
  readonly soleIndex: number;
  readonly nullIndex: number;
  /** The defaults of fields, as far as they have been needed. */
  readonly defaults: Map<number, EncodedDefault> = new Map();
  private readonly partTypes: readonly AvroType[];
  private resolved: readonly AvroPlan[] | null = null;

  constructor(type: AvroDefinition) {
    this.type = type;
    this.kind = type.kind;
    this.logical = logicalTypeOf(type);
    this.fields = type.kind === 'record' ? type.fields : [];
    const branches = type.kind === 'union' ? type.branches : [];
    const members = [...this.fields.map(({ name }) => name), ...branches.map(branchName)];
    this.names = new Names(type.kind === 'enum' ? type.symbols : members);
    const colon = type.kind === 'enum' ? '' : ':';
    this.labels = this.names.texts.map((it) => Buffer.from(JSON.stringify(it) + colon));
    this.soleIndex = type.kind === 'union' ? branches.indexOf(soleBranch(type)!) : -1;
    this.nullIndex = branches.findIndex(({ kind }) => kind === 'null');
    if (type.kind === 'array') this.partTypes = [type.items];
    else if (type.kind === 'map') this.partTypes = [type.values];
    else this.partTypes = [...this.fields.map((it) => it.type), ...branches];
  }

  /** The plans of the fields or branches, or the one of the items. They are found late, because a type can be recursive. */
  get parts(): readonly AvroPlan[] {
    this.resolved ??= this.partTypes.map(planOf);
    return this.resolved;
  }
}

export function planOf(type: AvroType): AvroPlan {
  const defined = definitionOf(type);
  if (!plans.has(defined)) plans.set(defined, new AvroPlan(defined));
  return plans.get(defined)!;
}

/** Builds JavaScript values in the natural view from decoded Avro data. */
import { shortestFloat } from '../../../base/text/shortest-float.ts';
import { type AvroRecord, type AvroType, type AvroUnion, branchName } from '../avro/avro-type.ts';
import { InvalidRecordError } from '../parsed-schema.ts';
import type { AvroBuilder, AvroScalar, NonUnion } from './avro-decoder.ts';
import { logicalTypeOf } from './avro-logical-types.ts';
import { planOf } from './avro-plan.ts';
import type { NaturalView } from './view.ts';

type Members = Record<string, unknown>;

export class AvroValueBuilder implements AvroBuilder<unknown> {
  private readonly view: NaturalView;

  constructor(view: NaturalView) {
    this.view = view;
  }

  scalar(value: AvroScalar, type: NonUnion, written: NonUnion): unknown {
    switch (type.kind) {
      case 'int':
      case 'long':
        return this.integer(value as number | bigint, written, type);
      case 'float':
        return shortestFloat(Math.fround(Number(value)));
      case 'double':
        return Number(value);
      case 'bytes':
      case 'fixed':
        return binary(value as Buffer, written, type);
      default:
        return value;
    }
  }

  array(items: unknown[]): unknown {
    return items;
  }

  map(entries: [string, unknown][]): Members {
    const members: Members = {};
    for (const [name, value] of entries) setMember(members, name, value);
    return members;
  }

  record(fields: unknown[], type: AvroRecord): Members {
    const members: Members = {};
    for (let at = 0; at < fields.length; at++)
      setMember(members, type.fields[at]!.name, fields[at]);
    return members;
  }

  union(value: unknown, branch: AvroType, type: AvroUnion): unknown {
    const isPlain =
      branch.kind === 'null' || (this.view.namesBranches !== true && planOf(type).soleIndex >= 0);
    return isPlain ? value : { [branchName(branch)]: value };
  }

  private integer(written: number | bigint, writer: NonUnion, reader: NonUnion): unknown {
    const logical = logicalTypeOf(reader);
    const value = logical === null ? written : inReaderUnit(written, writer, reader);
    const text = this.view.hasNumericTimes === true ? null : logical?.format(value);
    if (typeof text === 'string') return text.slice(1, -1);
    return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  }
}

/** Converts a date or time whose unit differs between the schemas. Throws if the reader's unit cannot hold it. */
function inReaderUnit(value: number | bigint, writer: NonUnion, reader: NonUnion): number | bigint {
  const [written, wanted] = [logicalTypeOf(writer), logicalTypeOf(reader)!];
  if (written === null || written === wanted) return value;
  const text = written.format(value);
  const converted = text === null ? undefined : wanted.parse(text.slice(1, -1));
  if (typeof converted === 'bigint') return converted;
  throw new InvalidRecordError(`expected ${wanted.expected}, found ${text ?? value}`);
}

function binary(bytes: Buffer, writer: NonUnion, reader: NonUnion): unknown {
  const wanted = logicalTypeOf(reader);
  // Only the writer's scale gives the bytes of a decimal their meaning.
  const logical = wanted && (logicalTypeOf(writer) ?? wanted);
  const text = logical?.format(bytes) ?? null;
  if (text === null) return bytes.toString('latin1');
  return logical!.type.kind === 'decimal' ? text : JSON.parse(text);
}

/** Sets a property. Assigning to `__proto__` would replace the prototype instead. */
function setMember(members: Members, name: string, value: unknown): void {
  if (name !== '__proto__') members[name] = value;
  else {
    const property = { value, enumerable: true, writable: true, configurable: true };
    Object.defineProperty(members, name, property);
  }
}

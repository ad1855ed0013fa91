/** Turns the JSON that a person writes into Avro's JSON encoding: applies field defaults and parses readable logical types. */

import { isJsonObject, type Json, type JsonObject } from '../../../base/json/lossless-json.ts';
import { isValidDefault } from '../avro/avro-default.ts';
import {
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  branchName,
  definitionOf,
} from '../avro/avro-type.ts';
import { InvalidRecordError } from '../parsed-schema.ts';
import { fieldPath, unexpected } from './avro-data.ts';
import { logicalTypeOf } from './avro-logical-types.ts';
import type { WarningListener } from './codec.ts';

/**
 * Limits on the values that field defaults expand to. A default may omit fields that have defaults of their own, so a
 * small schema can describe a huge or infinite value.
 */
const DEFAULT_VALUES_MAX = 1_000_000;
const DEFAULT_DEPTH_MAX = 500;

/**
 * Returns the Avro JSON encoding of user input, with field defaults filled in and readable logical types converted. A
 * value that does not fit its type is returned unchanged, for the encoder to report.
 * @throws InvalidRecordError
 */
export function completeAvro(type: AvroType, json: Json, onWarning?: WarningListener): Json {
  return new Completion(onWarning).value(type, json, '');
}

class Completion {
  private readonly onWarning: WarningListener | undefined;
  private defaultValues = 0;
  /** The nesting depth of the current value within a field default; 0 while the value comes from the user's input. */
  private defaultDepth = 0;

  constructor(onWarning: WarningListener | undefined) {
    this.onWarning = onWarning;
  }

  value(type: AvroType, json: Json, path: string): Json {
    const defined = definitionOf(type);
    if (defined.kind === 'union') return this.union(defined, json, path);
    if (defined.kind === 'array' && Array.isArray(json)) {
      return json.map((item, index) => this.member(defined.items, item, `${path}[${index}]`));
    }
    if (defined.kind === 'map' && isJsonObject(json)) {
      return new Map(
        [...json].map(([key, it]) => [key, this.member(defined.values, it, fieldPath(path, key))]),
      );
    }
    if (defined.kind === 'record' && isJsonObject(json)) return this.record(defined, json, path);
    const logical = logicalTypeOf(defined);
    if (logical === null) return json;
    const parsed = logical.parse(json);
    if (parsed === undefined) throw unexpected(logical.expected, json, path);
    const warning = this.defaultDepth === 0 ? logical.warningFor?.(json) : null;
    if (warning) this.onWarning?.(path === '' ? warning : `${path}: ${warning}`);
    return parsed;
  }

  private member(type: AvroType, json: Json, path: string): Json {
    return this.defaultDepth === 0 ? this.value(type, json, path) : this.default(type, json, path);
  }

  private default(type: AvroType, json: Json, path: string): Json {
    if (++this.defaultValues > DEFAULT_VALUES_MAX || ++this.defaultDepth > DEFAULT_DEPTH_MAX) {
      throw new InvalidRecordError('the defaults of the omitted fields are recursive or too large');
    }
    const value = this.value(type, json, path);
    this.defaultDepth--;
    return value;
  }

  private record({ fields }: AvroRecord, json: JsonObject, path: string): Json {
    const members = new Map(json);
    for (const { name, type, default: fallback } of fields) {
      const given = json.get(name);
      const place = fieldPath(path, name);
      if (given !== undefined) members.set(name, this.member(type, given, place));
      else if (fallback !== undefined) members.set(name, this.default(type, fallback, place));
    }
    return members;
  }

  /**
   * Completes a value of a union type. User input names its branch, as in `{"int": 1}`. A field default does not, so it
   * takes the first branch that it fits.
   */
  private union({ branches }: AvroUnion, json: Json, path: string): Json {
    if (json === null) return json;
    if (this.defaultDepth > 0) {
      const branch = branches.find((it) => isValidDefault(it, json));
      return branch === undefined
        ? json
        : new Map([[branchName(branch), this.member(branch, json, path)]]);
    }
    if (!isJsonObject(json) || json.size !== 1) return json;
    const [name, value] = [...json][0]!;
    const branch = branches.find((it) => branchName(it) === name);
    return branch === undefined ? json : new Map([[name, this.value(branch, value, path)]]);
  }
}

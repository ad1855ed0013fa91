/** Converts natural input to Avro's JSON encoding: applies field defaults, selects branches and parses logical types. */

import { type Json, JsonNumber } from '../../../base/json/lossless-json.ts';
import { toBuffer } from '../../../base/to-buffer.ts';
import { isValidDefault } from '../avro/avro-default.ts';
import {
  type AvroDefinition,
  type AvroField,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  branchName,
  definitionOf,
  isNullable,
  soleBranch,
} from '../avro/avro-type.ts';
import { InvalidRecordError } from '../parsed-schema.ts';
import { branchForms, encodeAvro, kindMismatch } from './avro-data.ts';
import { isInstant, type LogicalType, logicalTypeOf } from './avro-logical-types.ts';
import {
  checkExact,
  errorAt,
  fieldPath,
  InputDate,
  type InputNode,
  type InputObject,
  type InputScalar,
  inputNode,
  isInputObject,
  unexpected,
} from './input-node.ts';
import { NATURAL, type NaturalView } from './view.ts';

/**
 * Limits on the values that field defaults expand to. A default may omit fields that have defaults of their own, so a
 * small schema can describe a huge or infinite value.
 */
const DEFAULT_VALUES_MAX = 1_000_000;
const DEFAULT_DEPTH_MAX = 500;
/** Matches a control character other than white space. No text that people write has one. */
const BINARY = /[^\P{Cc}\t\n\r]/u;

/**
 * Returns the Avro JSON encoding of parsed JSON or of a JavaScript value. The encoder checks the primitive values.
 * @throws InvalidRecordError
 */
export function fromNatural(type: AvroType, value: unknown, view: NaturalView): Json {
  return new Conversion(view).value(type, value, '');
}

/** Returns the Avro JSON encoding of a field's default, which must exist. */
export function encodedDefault(field: AvroField): Json {
  return new Conversion(NATURAL).default(field.type, field.default, field.name);
}

class AmbiguousValueError extends InvalidRecordError {}

class Conversion {
  private readonly view: NaturalView;
  /** The results of `fitsWholly`, without which nested unions would take exponential time. */
  private trials: Map<unknown, Map<AvroType, boolean>> | undefined;
  private defaultValues = 0;
  /** The nesting depth of the current value within a field default; 0 while the value comes from the user's input. */
  private defaultDepth = 0;

  constructor(view: NaturalView) {
    this.view = view;
  }

  value(type: AvroType, value: unknown, path: string): Json {
    const defined = definitionOf(type);
    const node = inputNode(value, path);
    if (defined.kind === 'union') return this.union(defined, value, node, path);
    if (Array.isArray(node)) {
      if (defined.kind !== 'array') throw kindMismatch(defined, node, path);
      return Array.from(node, (item, at) => this.member(defined.items, item, `${path}[${at}]`));
    }
    if (!isInputObject(node)) return this.scalar(defined, node as InputScalar, path);
    if (defined.kind === 'record') return this.record(defined, node, path);
    if (defined.kind !== 'map') return this.logical(defined, node, path);
    const entries = new Map<string, Json>();
    for (const [key, item] of node) {
      entries.set(key, this.member(defined.values, item, fieldPath(path, key)));
    }
    return entries;
  }

  default(type: AvroType, json: unknown, path: string): Json {
    if (++this.defaultValues > DEFAULT_VALUES_MAX || ++this.defaultDepth > DEFAULT_DEPTH_MAX) {
      throw new InvalidRecordError('the defaults of the omitted fields are recursive or too large');
    }
    const value = this.value(type, json, path);
    this.defaultDepth--;
    return value;
  }

  private member(type: AvroType, value: unknown, path: string): Json {
    return this.defaultDepth > 0 ? this.default(type, value, path) : this.value(type, value, path);
  }

  private scalar(type: AvroDefinition, node: InputScalar, path: string): Json {
    const isBinary = type.kind === 'bytes' || type.kind === 'fixed';
    if (ArrayBuffer.isView(node)) {
      if (type.kind === 'fixed' && node.length !== type.sizeBytes)
        throw unexpected(`${type.sizeBytes} bytes`, node, path);
      if (isBinary) return toBuffer(node).toString('latin1');
      throw kindMismatch(type, node, path);
    }
    if (isBinary || type.kind === 'long') checkExact(node, path);
    const logical = logicalTypeOf(type);
    if (node instanceof InputDate) {
      const isText = logical === null && (type.kind === 'string' || type.kind === 'bytes');
      return isText ? node.text : this.logical(type, node, path);
    }
    if (logical === null) return node;
    const isBytes = isBinary && typeof node === 'string' && this.holdsBytes(logical, node, path);
    return isBytes ? node : this.logical(type, node, path);
  }

  /** Returns whether a string is the bytes of a logical type, and not its text. */
  private holdsBytes(logical: LogicalType, text: string, path: string): boolean {
    // A schema states its defaults in Avro's JSON encoding.
    if (this.defaultDepth > 0) return true;
    if (this.view.acceptsBinaryStrings === true && BINARY.test(text)) return true;
    if (this.view.refusesQuotedDecimals !== true || logical.type.kind !== 'decimal') return false;
    const problem = unexpected(logical.expected, text, path).message;
    throw new InvalidRecordError(`${problem}: omit the quotes, or say what they mean with --view`);
  }

  private logical(type: AvroDefinition, node: InputNode, path: string): Json {
    const logical = logicalTypeOf(type);
    if (logical === null) throw kindMismatch(type, node, path);
    const parsed = logical.parse(node);
    if (parsed === undefined)
      throw unexpected(logical.expected, node, path, instantProblem([type], node));
    // Only nanoseconds can overflow. The encoder would quote their number, which the caller has never seen.
    if (parsed !== node && parsed instanceof JsonNumber && !fitsLong(parsed)) {
      throw unexpected('a timestamp from 1677 to 2262', node, path);
    }
    return parsed;
  }

  private record(record: AvroRecord, input: InputObject, path: string): Json {
    const members = new Map<string, Json>();
    let knownCount = 0;
    for (const { name, type, default: fallback } of record.fields) {
      const given = input.get(name);
      const place = fieldPath(path, name);
      const isPresent = given !== undefined || input.has(name);
      if (isPresent) knownCount++;
      // An explicit `undefined` is null if the field allows that, and is otherwise an omitted field.
      if (given !== undefined || (isPresent && isNullable(type))) {
        members.set(name, this.member(type, given, place));
      } else if (fallback !== undefined) members.set(name, this.default(type, fallback, place));
      else throw new InvalidRecordError(`${place} is missing`);
    }
    for (const [name, value] of knownCount < input.size ? input : []) {
      if (members.has(name) || value === undefined) continue;
      const place = fieldPath(path, name);
      throw new InvalidRecordError(`${place} is not a field of ${record.name.fullName}`);
    }
    return members;
  }

  private union(union: AvroUnion, given: unknown, node: InputNode, path: string): Json {
    if (node === null) return node;
    const [branch, value] = this.selectBranch(union, given, node, path);
    return new Map([[branchName(branch), this.member(branch, value, path)]]);
  }

  /** Returns the branch of a value that is not null, and the value without an object that names the branch. */
  private selectBranch(
    union: AvroUnion,
    given: unknown,
    node: InputNode,
    path: string,
  ): [AvroType, unknown] {
    const { branches } = union;
    if (this.defaultDepth > 0) {
      const first = branches.find((it) => isValidDefault(it, node as Json));
      if (first !== undefined) return [first, node];
      throw unexpected(branchForms(branches), node, path);
    }
    const sole = soleBranch(union);
    if (isInputObject(node) && node.size === 1) {
      const [name, value] = [...node][0]!;
      const named = branches.find((it) => it.kind !== 'null' && branchName(it) === name);
      if (named !== undefined && (sole === null || this.isWrapper(sole, name, value, path))) {
        return [named, value];
      }
    }
    if (sole !== null) return [sole, node];
    let fitting = bestBranches(
      branches.filter((it) => this.fits(definitionOf(it), node)),
      node,
    );
    if (isInputObject(node)) {
      // If one branch remains after a step, its conversion names the field that is wrong.
      if (fitting.length > 1) fitting = fitting.filter((it) => hasFieldsOf(definitionOf(it), node));
      if (fitting.length > 1) fitting = fitting.filter((it) => this.fitsWholly(it, given));
    }
    if (fitting.length === 1) return [fitting[0]!, node];
    if (fitting.length === 0)
      throw unexpected(branchForms(branches), node, path, instantProblem(branches, node));
    const { message } = errorAt(
      path,
      `the value fits several branches: write ${branchForms(fitting)}`,
    );
    throw new AmbiguousValueError(message);
  }

  /** Returns whether an object and all that it contains can belong to a branch. */
  private fitsWholly(branch: AvroType, value: unknown): boolean {
    this.trials ??= new Map();
    const results = this.trials.get(value) ?? new Map<AvroType, boolean>();
    this.trials.set(value, results);
    if (!results.has(branch)) {
      try {
        encodeAvro(branch, this.value(branch, value, ''));
        results.set(branch, true);
      } catch (error) {
        if (!(error instanceof InvalidRecordError)) throw error;
        this.defaultDepth = 0;
        results.set(branch, error instanceof AmbiguousValueError);
      }
    }
    return results.get(branch)!;
  }

  /**
   * Returns whether `{name: value}` names the only branch of a nullable type. It could also be a plain map with that
   * key, or a plain record with that field. If both readings are possible, the view's own form applies.
   */
  private isWrapper(branch: AvroType, name: string, value: unknown, path: string): boolean {
    const defined = definitionOf(branch);
    let inner: AvroType | undefined;
    if (defined.kind === 'map') inner = defined.values;
    if (defined.kind === 'record') inner = defined.fields.find((it) => it.name === name)?.type;
    if (inner === undefined) return true;
    if (!isInputObject(inputNode(value, path))) return false;
    const holdsObjects = ['record', 'map', 'union', 'fixed'].includes(definitionOf(inner).kind);
    return !holdsObjects || this.view.namesBranches === true;
  }

  /** Returns whether a plain value can belong to a branch. It does not look into arrays and objects. */
  private fits(branch: AvroDefinition, node: InputNode): boolean {
    if (Array.isArray(node)) return branch.kind === 'array';
    if (isInputObject(node) && (branch.kind === 'record' || branch.kind === 'map')) return true;
    // A string that was meant as text or as a number must not end up as bytes because no other branch took it.
    const isPlainBytes = /^(?:bytes|fixed)$/.test(branch.kind) && logicalTypeOf(branch) === null;
    if (isPlainBytes && !ArrayBuffer.isView(node)) return false;
    try {
      encodeAvro(branch, this.value(branch, node, ''));
      return true;
    } catch (error) {
      if (error instanceof InvalidRecordError) return false;
      throw error;
    }
  }
}

/** Returns false if the type is a record that lacks a member of the object, or requires another field. */
function hasFieldsOf(type: AvroDefinition, input: InputObject): boolean {
  if (type.kind !== 'record') return true;
  const names = new Set(type.fields.map(({ name }) => name));
  return (
    type.fields.every((it) => it.default !== undefined || input.has(it.name)) &&
    [...input].every(([name, value]) => value === undefined || names.has(name))
  );
}

/**
 * Narrows the branches that an instant fits. A `Date` prefers a timestamp to a string. A `date` is the last choice, so
 * that an instant does not change its branch at midnight.
 */
function bestBranches(fitting: readonly AvroType[], node: InputNode): readonly AvroType[] {
  if (fitting.length < 2 || !isInstant(node)) return fitting;
  const kindOf = (branch: AvroType): string | undefined =>
    logicalTypeOf(definitionOf(branch))?.type.kind;
  const timestamp = fitting.find((it) => kindOf(it) === 'timestamp');
  if (node instanceof InputDate && timestamp !== undefined) return [timestamp];
  return fitting.filter((it) => kindOf(it) !== 'date');
}

/** Returns the end of the error message for an instant that one of the types refuses, and otherwise an empty string. */
function instantProblem(types: readonly AvroType[], node: InputNode): string {
  const problems = types.flatMap((it) => logicalTypeOf(definitionOf(it))?.instantProblem ?? []);
  return isInstant(node) ? (problems[0] ?? '') : '';
}

function fitsLong({ text }: JsonNumber): boolean {
  return text.length < 19 || BigInt.asIntN(64, BigInt(text)) === BigInt(text);
}

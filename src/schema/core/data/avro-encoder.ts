/**
 * Encodes input in either view as binary Avro, in one pass: https://avro.apache.org/docs/1.12.0/specification/#encodings
 *
 * In the natural view, it applies the defaults of fields and selects the branches of unions.
 */
import type { Json } from '../../../base/json/lossless-json.ts';
import { isValidDefault } from '../avro/avro-default.ts';
import { type AvroField, branchName, isNullable } from '../avro/avro-type.ts';
import { InvalidRecordError } from '../parsed-schema.ts';
import { isInstant } from './avro-logical-types.ts';
import { type AvroPlan, planOf } from './avro-plan.ts';
import { instantProblem, NON_FINITE, ScalarEncoder } from './avro-scalars.ts';
import type { ByteWriter } from './byte-writer.ts';
import type { Warn } from './codec.ts';
import { encoded, type Input } from './input/input.ts';
import { errorAt, fieldPath, InputDate, type InputNode, unexpected } from './input/input-node.ts';
import { Kind, NONE, type Token } from './input/json-scanner.ts';
import { NATURAL, type View } from './view.ts';

/**
 * Limits on the values that field defaults expand to. A default may omit fields that have defaults of their own, so a
 * small schema can describe a huge or infinite value.
 */
const DEFAULT_VALUES_MAX = 1_000_000;
const DEFAULT_DEPTH_MAX = 500;
const CACHED_DEFAULT_BYTES_MAX = 1024;

class AmbiguousValueError extends InvalidRecordError {}

/** Returns the payload of a field's default, which must exist. */
export function encodeDefault(field: AvroField): Buffer {
  return encoded((input, out) => {
    input.enter(field.name);
    new AvroEncoder(input, out, NATURAL, undefined, 1).encode(
      planOf(field.type),
      input.add(field.default),
    );
  });
}

export class AvroEncoder {
  private readonly input: Input;
  private readonly out: ByteWriter;
  private readonly view: View;
  private readonly scalars: ScalarEncoder;
  /** The used part of `input.members`. */
  private memberCount = 0;
  /** The results of `fits`, without which nested unions would take exponential time. */
  private trials: Map<Token, Map<AvroPlan, boolean>> | null = null;
  private defaultValues = 0;
  /** The number of field defaults that the current value is in; 0 while the value comes from the user's input. */
  private defaultDepth: number;

  constructor(input: Input, out: ByteWriter, view: View, warn?: Warn, defaultDepth: number = 0) {
    this.input = input;
    this.out = out;
    this.view = view;
    this.scalars = new ScalarEncoder(input, out, view, warn);
    this.defaultDepth = defaultDepth;
  }

  /** A schema that is only `bytes` has no length prefix, as in Confluent's serializers. */
  encode(plan: AvroPlan, token: Token): void {
    if (plan.kind !== 'bytes') this.write(plan, token);
    else this.out.bytes(this.scalars.binary(plan, token, this.defaultDepth > 0));
  }

  private write(plan: AvroPlan, token: Token): void {
    if (this.defaultDepth > 0) this.countDefaults(1);
    const kind = this.input.kind(token);
    if (plan.kind === 'union') this.union(plan, token, kind);
    else if (kind === Kind.OBJECT && plan.kind === 'record') this.record(plan, token);
    else if (kind === Kind.OBJECT && plan.kind === 'map') this.items(plan, token, true);
    else if (kind === Kind.ARRAY && plan.kind === 'array') this.items(plan, token, false);
    else this.scalars.write(plan, token, kind, this.defaultDepth > 0);
  }

  /** Writes all items as one block, followed by the empty block that ends an array or map. */
  private items({ parts }: AvroPlan, token: Token, isMap: boolean): void {
    const { input, out } = this;
    if (input.size(token) > 0) out.zigzag(input.size(token));
    for (let item = input.first(token), at = 0; item !== NONE; item = input.next(item)) {
      if (isMap) {
        this.scalars.string(input.nameOf(item));
        input.enterKey(item);
      } else input.enter(at++);
      this.write(parts[0]!, item);
      input.depth--;
    }
    out.byte(0);
  }

  private record(plan: AvroPlan, token: Token): void {
    const { input, memberCount: base } = this;
    const { fields, parts } = plan;
    const unknown = this.sortMembers(plan, token);
    this.memberCount += fields.length;
    for (let at = 0; at < fields.length; at++) {
      const field = fields[at]!;
      const given = input.members[base + at]!;
      input.enter(field.name);
      // An explicit `undefined` is null if the field allows that, and is otherwise an omitted field.
      if (given !== NONE && (!input.isUndefined(given) || isNullable(field.type)))
        this.write(parts[at]!, given);
      else if (field.default !== undefined && this.view !== 'encoded') this.default(plan, at);
      else throw new InvalidRecordError(`${input.path} is missing`);
      input.depth--;
    }
    this.memberCount = base;
    if (unknown === NONE) return;
    const place = fieldPath(input.path, input.text(input.nameOf(unknown)));
    throw new InvalidRecordError(`${place} is not a field of ${branchName(plan.type)}`);
  }

  /** Puts the member of each field on top of `input.members`. Returns the first member that is no field, or `NONE`. */
  private sortMembers({ fields, names }: AvroPlan, token: Token): Token {
    const { input, memberCount: base } = this;
    const { members } = input;
    for (let at = 0; at < fields.length; at++) members[base + at] = NONE;
    let unknown = NONE;
    for (let member = input.first(token), at = NONE; member !== NONE; member = input.next(member)) {
      at = input.indexIn(names, input.nameOf(member), at + 1);
      if (at !== NONE) members[base + at] = member;
      else if (unknown === NONE && !input.isUndefined(member)) unknown = member;
    }
    return unknown;
  }

  private default({ fields, parts, defaults }: AvroPlan, at: number): void {
    const { out, defaultValues } = this;
    const known = defaults.get(at);
    if (known !== undefined) {
      this.countDefaults(known.valueCount);
      out.bytes(known.bytes);
      return;
    }
    const start = out.sizeBytes;
    this.defaultDepth++;
    this.write(parts[at]!, this.input.add(fields[at]!.default));
    this.defaultDepth--;
    if (out.sizeBytes - start > CACHED_DEFAULT_BYTES_MAX) return;
    const bytes = Buffer.from(out.toBuffer().subarray(start));
    defaults.set(at, { bytes, valueCount: this.defaultValues - defaultValues });
  }

  private countDefaults(valueCount: number): void {
    this.defaultValues += valueCount;
    if (this.defaultValues > DEFAULT_VALUES_MAX || this.defaultDepth > DEFAULT_DEPTH_MAX)
      throw new InvalidRecordError('the defaults of the omitted fields are recursive or too large');
  }

  private union(plan: AvroPlan, token: Token, kind: number): void {
    const { input } = this;
    const named = kind === Kind.OBJECT ? this.namedBranch(plan, token) : NONE;
    let index = named;
    if (kind === Kind.NULL) index = plan.nullIndex;
    else if (named === NONE && this.view !== 'encoded')
      index = this.selectBranch(plan, token, kind);
    if (index === NONE) throw unexpected(branchForms(plan.parts), input.node(token), input);
    this.out.zigzag(index);
    this.write(plan.parts[index]!, named === NONE ? token : input.first(token));
  }

  /** Returns the branch that an object names with its only key, or `NONE`. */
  private namedBranch(plan: AvroPlan, token: Token): number {
    const { input, view } = this;
    if (input.size(token) !== 1 || this.defaultDepth > 0) return NONE;
    const member = input.first(token);
    const index = input.indexIn(plan.names, input.nameOf(member), Math.max(0, plan.soleIndex));
    if (index === NONE || index === plan.nullIndex) return NONE;
    if (view === 'encoded' || plan.soleIndex === NONE) return index;
    // The object could also be a plain map with that key, or a plain record with that field. If both readings are
    // possible, the view's own form applies.
    const { kind, parts, names } = plan.parts[index]!;
    const at = kind === 'record' ? input.indexIn(names, input.nameOf(member), 0) : NONE;
    if (kind !== 'map' && at === NONE) return index;
    if (input.kind(member) !== Kind.OBJECT) return NONE;
    const holdsObjects = ['record', 'map', 'union', 'fixed'].includes(parts[Math.max(0, at)]!.kind);
    return !holdsObjects || view.namesBranches === true ? index : NONE;
  }

  /** Returns the branch of a plain value that is not null. */
  private selectBranch({ parts, soleIndex }: AvroPlan, token: Token, kind: number): number {
    const { input } = this;
    if (this.defaultDepth > 0)
      return parts.findIndex((it) => isValidDefault(it.type, input.node(token) as Json));
    if (soleIndex !== NONE) return soleIndex;
    let fitting = parts.filter((it) => this.fitsOutwardly(it, token, kind));
    if (kind === Kind.OBJECT) {
      // If one branch remains after a step, its encoder names the field that is wrong.
      if (fitting.length > 1) fitting = fitting.filter((it) => this.hasFieldsOf(it, token));
      if (fitting.length > 1) fitting = fitting.filter((it) => this.fits(it, token));
    } else if (fitting.length > 1) fitting = bestBranches(fitting, input.node(token));
    if (fitting.length === 1) return parts.indexOf(fitting[0]!);
    const node = input.node(token);
    if (fitting.length === 0)
      throw unexpected(branchForms(parts), node, input, instantProblem(parts, node));
    const problem = `the value fits several branches: write ${branchForms(fitting)}`;
    throw new AmbiguousValueError(errorAt(input, problem).message);
  }

  /** Returns whether a value can belong to a branch. It does not look into arrays and objects, and avoids failing trials. */
  private fitsOutwardly(branch: AvroPlan, token: Token, kind: number): boolean {
    const { input } = this;
    const type = branch.kind;
    if (kind === Kind.ARRAY) return type === 'array';
    if (branch.logical !== null) return this.fits(branch, token);
    switch (type) {
      case 'record':
      case 'map':
        return kind === Kind.OBJECT;
      case 'boolean':
        return kind === Kind.TRUE || kind === Kind.FALSE;
      case 'string':
        return (kind === Kind.TEXT || kind === Kind.OTHER) && this.fits(branch, token);
      case 'enum':
        return kind === Kind.TEXT && input.indexIn(branch.names, token, 0) !== NONE;
      case 'int':
      case 'long':
        return (
          kind === Kind.NUMBER && Number.isInteger(input.double(token)) && this.fits(branch, token)
        );
      case 'float':
      case 'double':
        if (kind === Kind.TEXT) return input.indexIn(NON_FINITE, token, 0) !== NONE;
        return kind === Kind.NUMBER && this.fits(branch, token);
      default:
        // A string that was meant as text or as a number must not end up as bytes because no other branch took it.
        return (
          kind === Kind.OTHER && ArrayBuffer.isView(input.node(token)) && this.fits(branch, token)
        );
    }
  }

  /** Returns false if the branch is a record that lacks a member of the object, or requires another field. */
  private hasFieldsOf(branch: AvroPlan, token: Token): boolean {
    if (branch.kind !== 'record') return true;
    const isGiven = (at: number): boolean => this.input.members[this.memberCount + at] !== NONE;
    return (
      this.sortMembers(branch, token) === NONE &&
      branch.fields.every((it, at) => it.default !== undefined || isGiven(at))
    );
  }

  /** Returns whether a value and all that it contains can belong to a branch, by writing it and discarding the bytes. */
  private fits(branch: AvroPlan, token: Token): boolean {
    const { input, out, memberCount } = this;
    const known = this.trials?.get(token)?.get(branch);
    if (known !== undefined) return known;
    const { depth } = input;
    const { sizeBytes } = out;
    let isFitting = true;
    try {
      this.write(branch, token);
    } catch (error) {
      if (!(error instanceof InvalidRecordError)) throw error;
      input.depth = depth;
      this.memberCount = memberCount;
      this.defaultDepth = 0;
      isFitting = error instanceof AmbiguousValueError;
    }
    out.truncate(sizeBytes);
    if (input.kind(token) === Kind.OBJECT) {
      this.trials ??= new Map();
      this.trials.set(token, (this.trials.get(token) ?? new Map()).set(branch, isFitting));
    }
    return isFitting;
  }
}

/** Lists the forms that the value of a union can have, for error messages. */
function branchForms(branches: readonly AvroPlan[]): string {
  return branches
    .map(({ type }) => branchName(type))
    .map((it) => (it === 'null' ? it : `{"${it}": …}`))
    .join(' or ');
}

/**
 * Narrows the branches that an instant fits. A `Date` prefers a timestamp to a string. A `date` is the last choice, so
 * that an instant does not change its branch at midnight.
 */
function bestBranches(fitting: AvroPlan[], node: InputNode): AvroPlan[] {
  if (!isInstant(node)) return fitting;
  const timestamp = fitting.find((it) => it.logical?.type.kind === 'timestamp');
  if (node instanceof InputDate && timestamp !== undefined) return [timestamp];
  return fitting.filter((it) => it.logical?.type.kind !== 'date');
}

/**
 * Finds the error code fields in an API's responses, and their level: partition, topic, group or the whole response.
 * Everything is derived from the message shapes.
 */
import type { FieldShape, MessageShape } from '../../protocol/message-shape.ts';
import type { ErrorLevel } from './error-level.ts';
import { type Fields, isInVersion, type ResourceSelector } from './resource-ids.ts';

export type ErrorLocation = {
  readonly level: ErrorLevel;
  /** The arrays that lead from the top of the response to the struct with the error code. */
  readonly path: readonly FieldShape[];
  /** The name of the error code field. */
  readonly name: string;
};

/** Errors that apply to a whole group or response, even if its partitions have error codes of their own. */
const COORDINATOR_ERROR = /COORDINATOR|GROUP|MEMBER|GENERATION|REBALANCE/;
const TOP_LEVEL_ERROR = /^(NOT_CONTROLLER|REBOOTSTRAP_REQUIRED|.*SESSION.*)$/;

export function levelOf(array: FieldShape): ErrorLevel {
  const own = array.fields.filter(({ kind }) => kind === 'value').map(({ role }) => role);
  const roles = new Set([array.role, ...own]);
  if (roles.has('partition')) return 'partition';
  if (roles.has('topic') || roles.has('topicId')) return 'topic';
  if (roles.has('group')) return 'group';
  return roles.has('transactionalId') ? 'transaction' : 'item';
}

export function errorLocations(response: MessageShape, version: number): ErrorLocation[] {
  return locationsBelow(response, version, []);
}

function locationsBelow(
  shape: MessageShape,
  version: number,
  path: readonly FieldShape[],
): ErrorLocation[] {
  const array = path.at(-1);
  const level = array === undefined ? 'response' : levelOf(array);
  return shape.flatMap((field) => {
    if (!isInVersion(field, version)) return [];
    if (field.role === 'error') return [{ level, path, name: field.name }];
    return field.kind === 'structs' ? locationsBelow(field.fields, version, [...path, field]) : [];
  });
}

/** Returns the distinct error codes in a response. `places` lists the error code fields to read. */
export function errorsAt(places: readonly ErrorLocation[], answer: Fields): readonly number[] {
  const found = new Set<number>();
  for (const { path, name } of places) collectErrors(answer, path, name, found);
  return [...found];
}

function collectErrors(
  fields: Fields,
  [array, ...rest]: readonly FieldShape[],
  name: string,
  found: Set<number>,
): void {
  if (array === undefined) {
    if (fields[name]) found.add(fields[name] as number);
    return;
  }
  const items = (fields[array.name] ?? []) as readonly Fields[];
  for (const item of items) collectErrors(item, rest, name, found);
}

/**
 * Returns the request arrays that correspond to the given response arrays, such as topics and their partitions. Returns
 * null if the request does not list those items individually.
 */
export function requestArraysFor(
  request: MessageShape,
  version: number,
  answered: readonly FieldShape[],
): readonly FieldShape[] | null {
  const [first, ...rest] = answered;
  if (first === undefined) return [];
  for (const field of request) {
    if (!isInVersion(field, version) || !isArray(field) || levelOf(field) !== levelOf(first))
      continue;
    const inner = requestArraysFor(field.fields, version, rest);
    if (inner !== null) return [field, ...inner];
  }
  return null;
}

function isArray({ kind }: FieldShape): boolean {
  return kind === 'structs' || kind === 'values';
}

/**
 * Returns the response field in which Kafka reports this error. That is the field at the deepest level that the request
 * lists, such as the partition, but coordinator errors are reported per group. Returns undefined if this API version
 * has no error code at the required level.
 */
export function locationOf(
  error: string,
  places: readonly ErrorLocation[],
  isAsked: (place: ErrorLocation) => boolean,
  { partition }: ResourceSelector,
  level: ErrorLevel | undefined,
): ErrorLocation | undefined {
  if (level !== undefined) return places.find((place) => place.level === level);
  const asked = places.filter(isAsked);
  const at = (wanted: ErrorLevel): ErrorLocation | undefined =>
    asked.find((place) => place.level === wanted);
  if (partition !== undefined) return at('partition');
  const ofWhole = at('response');
  if (TOP_LEVEL_ERROR.test(error) && ofWhole !== undefined) return ofWhole;
  if (COORDINATOR_ERROR.test(error)) {
    const ofGroup = at('group') ?? ofWhole;
    if (ofGroup !== undefined) return ofGroup;
  }
  return asked.reduce<ErrorLocation | undefined>(
    (deepest, place) =>
      deepest === undefined || place.path.length > deepest.path.length ? place : deepest,
    undefined,
  );
}

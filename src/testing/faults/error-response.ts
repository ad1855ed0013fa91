/**
 * Builds error responses for any API from its message schema, like `getErrorResponse` in Apache Kafka. If the request
 * must not take effect, the error response is built from the request. Otherwise the errors replace parts of the real
 * response.
 */
import type { FieldShape, MessageShape } from '../../protocol/message-shape.ts';
import type { ErrorLocation } from './error-location.ts';
import { type Fields, isInVersion, type ResourceIds, resourceIdsOf } from './resource-ids.ts';

export type IsTargeted = (subject: ResourceIds) => boolean;

/** Returns a message of this shape in which every field has its empty value. */
export function emptyMessage(shape: MessageShape): Fields {
  const message: Fields = {};
  for (const field of shape) message[field.name] = emptyField(field);
  return message;
}

function emptyField({ kind, empty, fields }: FieldShape): unknown {
  if (kind === 'value') return empty;
  return kind === 'struct' ? emptyMessage(fields) : [];
}

/** A request without the items that a fault selects (`rest`), and the error response for those items. */
export type Split = { readonly rest: Fields | null; readonly answer: Fields };

type Walk = {
  readonly place: ErrorLocation;
  readonly errorCode: number;
  readonly version: number;
  readonly isTargeted: IsTargeted;
};

/**
 * Removes the items that a fault selects from a request, and builds the error response for them. `asked` lists the
 * request's nested arrays that lead to those items, such as topics and then partitions. The result's `rest` is the
 * remaining request, or null if no item remains.
 */
export function splitRequest(
  shapes: { readonly request: MessageShape; readonly response: MessageShape },
  request: Fields,
  asked: readonly FieldShape[],
  walk: Walk,
): Split {
  const answer = emptyMessage(shapes.response);
  const [first] = asked;
  const [answered] = walk.place.path;
  if (first === undefined || answered === undefined) {
    answer[walk.place.name] = walk.errorCode;
    return { rest: null, answer };
  }
  const around = resourceIdsOf(shapes.request, request, {}, walk.version);
  const { kept, errors } = splitArray(request, asked, 0, around, walk);
  answer[answered.name] = errors;
  return { rest: kept.length === 0 ? null : { ...request, [first.name]: kept }, answer };
}

function splitArray(
  parent: Fields,
  asked: readonly FieldShape[],
  depth: number,
  around: ResourceIds,
  walk: Walk,
): { kept: unknown[]; errors: Fields[] } {
  const { place, errorCode, version, isTargeted } = walk;
  const field = asked[depth]!;
  const answered = place.path[depth]!;
  const kept: unknown[] = [];
  const errors: Fields[] = [];
  for (const each of (parent[field.name] as readonly unknown[] | null) ?? []) {
    const fields: Fields = field.kind === 'values' ? { [field.name]: each } : (each as Fields);
    const subject =
      field.kind === 'values'
        ? { ...around, ...(field.role === null ? {} : { [field.role]: each as string | number }) }
        : resourceIdsOf(field.fields, fields, around, version);
    if (depth === asked.length - 1) {
      if (isTargeted(subject)) {
        errors.push({ ...named(answered, field, fields, subject), [place.name]: errorCode });
      } else {
        kept.push(each);
      }
      continue;
    }
    const inner = splitArray(fields, asked, depth + 1, subject, walk);
    if (inner.kept.length > 0) kept.push({ ...fields, [asked[depth + 1]!.name]: inner.kept });
    if (inner.errors.length > 0) {
      const error = named(answered, field, fields, subject);
      errors.push({ ...error, [place.path[depth + 1]!.name]: inner.errors });
    }
  }
  return { kept, errors };
}

/**
 * Returns the response struct for one item of the request, such as a partition. The fields that identify the item are
 * copied from the request, and all other fields are empty.
 */
function named(
  answered: FieldShape,
  asked: FieldShape,
  fields: Fields,
  subject: ResourceIds,
): Fields {
  const message = emptyMessage(answered.fields);
  const hasRole = answered.fields.some(({ role }) => role !== null && role !== 'error');
  for (const { name, kind, role } of answered.fields) {
    if (kind !== 'value' || role === 'error') continue;
    if (role !== null) message[name] = subject[role] ?? message[name];
    else if (!hasRole && asked.fields.some((it) => it.name === name)) message[name] = fields[name];
  }
  return message;
}

/**
 * Returns the response `into` with the items of the error response `errors` added. `path` lists the nested arrays to
 * merge, such as topics and then partitions.
 */
export function mergeResponses(
  into: Fields,
  errors: Fields,
  path: readonly FieldShape[],
  version: number,
): Fields {
  const [first, ...rest] = path;
  if (first === undefined) return into;
  const structs = [...(into[first.name] as readonly Fields[])];
  for (const error of errors[first.name] as readonly Fields[]) {
    const index =
      rest.length === 0 ? -1 : structs.findIndex((it) => isSame(first, it, error, version));
    if (index < 0) structs.push(error);
    else structs[index] = mergeResponses(structs[index]!, error, rest, version);
  }
  return { ...into, [first.name]: structs };
}

function isSame({ fields }: FieldShape, a: Fields, b: Fields, version: number): boolean {
  return fields
    .filter((field) => field.role !== null && field.role !== 'error' && isInVersion(field, version))
    .every(({ name }) => a[name] === b[name]);
}

/** Replaces the selected items of a response with the error. Returns null if the response contains none of them. */
export function editResponse(shape: MessageShape, answer: Fields, walk: Walk): Fields | null {
  return editBelow(shape, answer, 0, {}, walk);
}

function editBelow(
  shape: MessageShape,
  fields: Fields,
  depth: number,
  around: ResourceIds,
  walk: Walk,
): Fields | null {
  const { place, errorCode, version, isTargeted } = walk;
  const subject = resourceIdsOf(shape, fields, around, version);
  const array = place.path[depth];
  if (array === undefined) {
    if (depth > 0 && !isTargeted(subject)) return null;
    const message = emptyMessage(shape);
    for (const { name, role } of shape) {
      if (depth > 0 && role !== null) message[name] = fields[name];
    }
    if (depth > 0 && shape.every(({ role }) => role === null || role === 'error')) {
      for (const { name, kind } of shape) if (kind === 'value') message[name] = fields[name];
    }
    return { ...message, [place.name]: errorCode };
  }
  let hasChanged = false;
  const structs = (fields[array.name] as readonly Fields[]).map((each) => {
    const edited = editBelow(array.fields, each, depth + 1, subject, walk);
    if (edited !== null) hasChanged = true;
    return edited ?? each;
  });
  return hasChanged ? { ...fields, [array.name]: structs } : null;
}

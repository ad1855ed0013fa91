/**
 * Finds the errors in any response, with the topic and partition of each, using the field names of Kafka's messages.
 */
import type { Uuid } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { errorPathsByApiKey } from '../../protocol/generated/error-paths.ts';

export type LocatedError = {
  readonly errorCode: ErrorCode;
  /** The topic name. Null if the error is not about a topic; empty if the response has only the topic id. */
  readonly topic: string | null;
  readonly topicId: Uuid | null;
  readonly partition: number | null;
  readonly message: string | null;
};

type Fields = { readonly [field: string]: unknown };
type ErrorLocation = Omit<LocatedError, 'errorCode'>;
type Visit = (errorCode: ErrorCode, place: ErrorLocation) => boolean;

const NO_LOCATION: ErrorLocation = { topic: null, topicId: null, partition: null, message: null };
/** The maximum number of errors that are collected from one response. Further errors usually repeat the same cause. */
const ERRORS_MAX = 20;

export function errorsIn(apiKey: number, response: object): LocatedError[] {
  const errors: LocatedError[] = [];
  findOutcome(apiKey, response, (errorCode, place) => {
    if (errorCode !== ErrorCode.NONE) errors.push({ errorCode, ...place });
    return errors.length === ERRORS_MAX;
  });
  return errors;
}

/** Returns the first topics for which the response reports success. A response may name a topic only by its id. */
export function successfulTopics(
  apiKey: number,
  response: object,
  countMax: number,
): Pick<LocatedError, 'topic' | 'topicId'>[] {
  const found: ErrorLocation[] = [];
  findOutcome(apiKey, response, (errorCode, place) => {
    const { topic, topicId } = found.at(-1) ?? NO_LOCATION;
    const isNew = place.topic !== topic || place.topicId !== topicId;
    if (errorCode === ErrorCode.NONE && isNew) found.push(place);
    return found.length === countMax;
  });
  return found;
}

/** Returns whether the response reports success for the given topic and partition. */
export function isSuccessFor(
  apiKey: number,
  response: object,
  { topic, topicId, partition }: Omit<ErrorLocation, 'message'>,
): boolean {
  // Named topics are matched by name alone, because a topic that did not exist had no id in the earlier error.
  const isNamed = topic !== null && topic !== '';
  return findOutcome(apiKey, response, (errorCode, place) => {
    if (errorCode !== ErrorCode.NONE || place.partition !== partition) return false;
    return place.topic === topic && (isNamed || place.topicId === topicId);
  });
}

/** Returns whether `isFound` accepts any error code in the response, including NONE. */
function findOutcome(apiKey: number, response: object, isFound: Visit): boolean {
  const paths = errorPathsByApiKey.get(apiKey) ?? [];
  return paths.some((path) => visit(response as Fields, path, 0, NO_LOCATION, isFound));
}

function visit(
  node: Fields,
  path: readonly string[],
  depth: number,
  above: ErrorLocation,
  isFound: Visit,
): boolean {
  const place = locationIn(node, above);
  const value = node[path[depth]!];
  if (typeof value === 'number') return isFound(value as ErrorCode, place);
  if (Array.isArray(value)) {
    return value.some((item) => visit(item, path, depth + 1, place, isFound));
  }
  if (typeof value !== 'object' || value === null) return false;
  return visit(value as Fields, path, depth + 1, place, isFound);
}

function locationIn(node: Fields, above: ErrorLocation): ErrorLocation {
  return {
    topic: textOf(node['name'] ?? node['topic'] ?? node['topicName']) ?? above.topic,
    topicId: textOf(node['topicId']) ?? above.topicId,
    partition:
      numberOf(node['index'] ?? node['partitionIndex'] ?? node['partition']) ?? above.partition,
    message: recordErrorIn(node) ?? textOf(node['errorMessage']) ?? above.message,
  };
}

/** The `errorMessage` of a Produce response quotes the records' errors only after a long preamble. */
function recordErrorIn(node: Fields): string | null {
  const errors = node['recordErrors'] as readonly Fields[] | undefined;
  return textOf(errors?.[0]?.['batchIndexErrorMessage']);
}

function textOf(value: unknown): string | null {
  return typeof value === 'string' ? value : null;
}

function numberOf(value: unknown): number | null {
  return typeof value === 'number' ? value : null;
}

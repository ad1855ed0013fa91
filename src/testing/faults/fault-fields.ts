/**
 * Validates the fields of faults and request filters. The JavaScript API, the HTTP API and the CLI share these rules.
 */
import { isObject } from '../../base/json/is-object.ts';
import { nearestWord } from '../../base/text/nearest-word.ts';
import { apis } from '../../protocol/api-keys.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { ERROR_LEVELS } from './error-level.ts';

/**
 * Maps former error names, from old Kafka documentation and KafkaJS, to the current ones. Two entries follow Java's
 * exception names.
 */
const FORMER_ERRORS: ReadonlyMap<string, keyof typeof ErrorCode> = new Map([
  ['UNKNOWN', 'UNKNOWN_SERVER_ERROR'],
  ['INVALID_MESSAGE', 'CORRUPT_MESSAGE'],
  ['CORRUPT_RECORD', 'CORRUPT_MESSAGE'],
  ['NOT_LEADER_FOR_PARTITION', 'NOT_LEADER_OR_FOLLOWER'],
  ['RECORD_TOO_LARGE', 'MESSAGE_TOO_LARGE'],
  ['OFFSET_LOAD_IN_PROGRESS', 'COORDINATOR_LOAD_IN_PROGRESS'],
  ['GROUP_LOAD_IN_PROGRESS', 'COORDINATOR_LOAD_IN_PROGRESS'],
  ['CONSUMER_COORDINATOR_NOT_AVAILABLE', 'COORDINATOR_NOT_AVAILABLE'],
  ['GROUP_COORDINATOR_NOT_AVAILABLE', 'COORDINATOR_NOT_AVAILABLE'],
  ['NOT_COORDINATOR_FOR_CONSUMER', 'NOT_COORDINATOR'],
  ['NOT_COORDINATOR_FOR_GROUP', 'NOT_COORDINATOR'],
]);

/** The type of a field. An array lists the allowed values. */
type FieldKind = 'text' | 'number' | 'whole number' | 'flag' | readonly string[];

export type FieldRule = { readonly kind: FieldKind; readonly meaning: string };
export type FieldRules = { readonly [name: string]: FieldRule };

/** The fields that select requests. */
export const REQUEST_FIELDS: FieldRules = {
  api: {
    kind: apis.filter(({ maxVersion }) => maxVersion >= 0).map(({ name }) => name),
    meaning: 'Kafka API name, such as Produce',
  },
  version: { kind: 'whole number', meaning: 'API version' },
  broker: { kind: 'whole number', meaning: 'id of the broker that receives the request' },
  topic: { kind: 'text', meaning: 'topic in the request' },
  partition: { kind: 'whole number', meaning: 'partition in the request' },
  group: { kind: 'text', meaning: 'group id in the request' },
  transactionalId: { kind: 'text', meaning: 'transactional id in the request' },
  clientId: { kind: 'text', meaning: 'client id of the sender' },
};

export const FAULT_FIELDS: FieldRules = {
  ...REQUEST_FIELDS,
  hasRecords: {
    kind: 'flag',
    meaning: 'match a Fetch or ShareFetch only if its response contains records',
  },
  nth: { kind: 'whole number', meaning: 'first matching request to hit, counted from 1' },
  times: {
    kind: 'whole number',
    meaning: 'number of requests to hit; by default 1 with nth or event, and otherwise unlimited',
  },
  probability: {
    kind: 'number',
    meaning: 'chance that a matching request is hit: above 0, at most 1',
  },
  seed: {
    kind: 'whole number',
    meaning: 'random seed for probability: the same seed hits the same requests',
  },
  disk: {
    kind: ['full', 'failing', 'slow'],
    meaning:
      'disk fault instead of a request fault, for an in-memory broker; slow requires delayMs',
  },
  tier: {
    kind: ['down', 'denied', 'slow'],
    meaning:
      'fault of the object store of tiered storage instead of a request fault; slow requires delayMs',
  },
  registry: {
    kind: ['any', 'register', 'read'],
    meaning:
      'requests to the schema registry to hit instead of Kafka requests; requires status or delayMs',
  },
  subject: { kind: 'text', meaning: 'subject in the request; requires registry' },
  status: {
    kind: 'whole number',
    meaning: 'HTTP status to return, from 400 to 599; requires registry',
  },
  error: {
    kind: Object.keys(ErrorCode).filter((name) => name !== 'NONE'),
    meaning: 'error code to return; requires api',
  },
  level: {
    kind: ERROR_LEVELS,
    meaning: 'part of the response that carries the error; by default, where Kafka reports it',
  },
  delayMs: { kind: 'number', meaning: 'delay of the response in ms' },
  connection: {
    kind: ['close', 'cut', 'silent'],
    meaning:
      'close the connection instead of responding, cut it mid-response, or keep it open and silent',
  },
  event: {
    kind: ['evict', 'rebalance', 'moveCoordinator'],
    meaning: 'real event in the cluster: at a request of api, or at once without api',
  },
  when: {
    kind: ['before', 'after'],
    meaning: 'whether the fault strikes before or after the request takes effect',
  },
};

/**
 * Thrown for an invalid fault or request filter. The message says what is wrong. For a misspelled name, it suggests the
 * nearest valid name, if there is one.
 */
export class FaultError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'FaultError';
  }
}

/** Checks that every field is known and has the right type. Returns the fields that are not undefined. */
export function checkFields(what: string, given: unknown, rules: FieldRules): object {
  if (!isObject(given)) {
    throw new FaultError(
      `${what} must be an object with some of these fields: ${Object.keys(rules).join(', ')}`,
    );
  }
  const fields = Object.entries(given).filter(([, value]) => value !== undefined);
  for (const [name, value] of fields) checkValue(name, value, ruleOf(what, name, rules).kind);
  return Object.fromEntries(fields);
}

/** Converts fields from a URL or a command line, where numbers and flags arrive as strings. */
export function fieldsFromText(
  what: string,
  texts: Readonly<Record<string, unknown>>,
  rules: FieldRules,
): object {
  return Object.fromEntries(
    Object.entries(texts).map(([name, text]) => {
      const { kind } = ruleOf(what, name, rules);
      if (kind === 'flag' && (text === 'true' || text === 'false')) return [name, text === 'true'];
      const isNumber = kind === 'number' || kind === 'whole number';
      return [name, isNumber && /^\d+(\.\d+)?$/.test(String(text)) ? Number(text) : text];
    }),
  );
}

function ruleOf(what: string, name: string, rules: FieldRules): FieldRule {
  const rule = Object.hasOwn(rules, name) ? rules[name] : undefined;
  if (rule !== undefined) return rule;
  throw new FaultError(`${what} has no field ${name}${didYouMean(name, Object.keys(rules))}`);
}

function checkValue(name: string, value: unknown, kind: FieldKind): void {
  if (kind === 'text') {
    if (typeof value === 'string') return;
  } else if (kind === 'flag') {
    if (typeof value === 'boolean') return;
    throw new FaultError(`${name} must be true or false, not ${JSON.stringify(value)}`);
  } else if (typeof kind === 'object') {
    if (typeof value === 'string' && kind.includes(value)) return;
    throw new FaultError(`invalid ${name} ${JSON.stringify(value)}${didYouMean(value, kind)}`);
  } else if (typeof value === 'number' && value >= 0 && Number.isFinite(value)) {
    if (kind === 'number' || Number.isSafeInteger(value)) return;
  }
  throw new FaultError(
    `${name} must be a ${kind === 'text' ? 'string' : kind}, not ${JSON.stringify(value)}`,
  );
}

/**
 * Returns a hint for an error message: the nearest valid word, or else all valid words if there are at most 20. Returns
 * an empty string if neither applies.
 */
function didYouMean(word: unknown, words: readonly string[]): string {
  const text = String(word);
  const renamed = FORMER_ERRORS.get(text.toUpperCase());
  if (renamed !== undefined && words.includes(renamed)) return `: did you mean ${renamed}?`;
  // Matches prefixes too: users often write `NOT_LEADER` for NOT_LEADER_OR_FOLLOWER.
  const longer = text.length < 3 ? undefined : words.find((it) => it.startsWith(text));
  const nearest = nearestWord(text, words) ?? longer ?? null;
  if (nearest !== null) return `: did you mean ${nearest}?`;
  return words.length > 20 ? '' : `: expected one of ${words.join(', ')}`;
}

/**
 * Client quotas for users, client ids and IP addresses (ClientQuotaControlManager, KIP-546): validates changes, and
 * finds the quotas that match a filter (ClientQuotasImage.describe).
 */
import { isIP } from '../../../../base/ip-address.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  AlterClientQuotasRequest,
  AlterClientQuotasRequestOpData,
  AlterClientQuotasResponse,
} from '../../../../protocol/generated/alter-client-quotas.ts';
import type {
  DescribeClientQuotasRequest,
  DescribeClientQuotasResponse,
} from '../../../../protocol/generated/describe-client-quotas.ts';
import {
  type ClientQuotaEntity,
  clientQuotaKey,
  type MetadataImageView,
} from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import { type ApiError, apiError, invalidRequest, NO_ERROR } from '../api-error.ts';
import { recordsError } from '../record-limits.ts';

type QuotaType = 'LONG' | 'INT' | 'DOUBLE';

const USER_AND_CLIENT_QUOTAS: ReadonlyMap<string, QuotaType> = new Map([
  ['producer_byte_rate', 'LONG'],
  ['consumer_byte_rate', 'LONG'],
  ['request_percentage', 'DOUBLE'],
  ['controller_mutation_rate', 'DOUBLE'],
]);
const IP_QUOTAS: ReadonlyMap<string, QuotaType> = new Map([['connection_creation_rate', 'INT']]);

const ENTITY_TYPES: readonly string[] = ['user', 'client-id', 'ip'];

/**
 * The order of entity types and quota keys in responses, which imitates the iteration order of Apache Kafka's hash
 * maps. Names with the same position keep their insertion order.
 */
const ENTITY_RANKS: ReadonlyMap<string, number> = new Map([
  ['client-id', 0],
  ['user', 1],
]);
const KEY_RANKS_PARTIAL: ReadonlyMap<string, number> = new Map([
  ['consumer_byte_rate', 0],
  ['controller_mutation_rate', 1],
]);
/**
 * The order of quota keys in a response when all four quotas are set. It differs from the order of fewer keys, because
 * the fourth entry makes Apache Kafka's hash map resize.
 */
const KEY_RANKS_FULL: ReadonlyMap<string, number> = new Map([
  ['producer_byte_rate', 0],
  ['consumer_byte_rate', 1],
  ['controller_mutation_rate', 2],
]);
const LAST_KEY_RANK = 3;
/**
 * The order in which records are written for these two quotas when one request sets both. It imitates Apache Kafka, and
 * determines their order in later DescribeClientQuotas responses.
 */
const RECORD_ORDER_IN_ONE_REQUEST: readonly string[] = ['request_percentage', 'producer_byte_rate'];

export function decideAlterClientQuotas(
  image: MetadataImageView,
  request: AlterClientQuotasRequest,
  records: MetadataRecord[],
): AlterClientQuotasResponse {
  const newRecords: MetadataRecord[] = [];
  // The results by entity. As in Apache Kafka, if a request lists an entity twice, the first entry is applied, but the
  // response reports only the duplicate error.
  const answers = new Map<string, AlterClientQuotasResponse['entries'][number]>();
  for (const { entity: asked, ops } of request.entries) {
    const entity = withoutDuplicates(asked);
    const key = clientQuotaKey(entity);
    const keys = ops.map((op) => op.key);
    const isRepeated = answers.has(key) || new Set(keys).size < keys.length;
    const error = isRepeated
      ? invalidRequest(`Ignoring duplicate entity ${entityText(entity)}`)
      : alterOne(image, entity, ops, newRecords);
    answers.set(key, { ...error, entity });
  }
  const excess = recordsError(image, newRecords);
  if (excess !== null) {
    const entries = request.entries.map(({ entity }) => ({ ...excess, entity }));
    return { throttleTimeMs: 0, entries };
  }
  if (!request.validateOnly) for (const record of newRecords) records.push(record);
  return { throttleTimeMs: 0, entries: [...answers.values()] };
}

type RequestedEntity = AlterClientQuotasRequest['entries'][number]['entity'];

/**
 * Returns the quota entity with only the last name given for each entity type, because Apache Kafka stores an entity as
 * a map.
 */
function withoutDuplicates(entity: RequestedEntity): RequestedEntity {
  const nameByType = new Map(entity.map(({ entityType, entityName }) => [entityType, entityName]));
  return inReplyOrder(
    [...nameByType].map(([entityType, entityName]) => ({ entityType, entityName })),
  );
}

function inReplyOrder(entity: ClientQuotaEntity): RequestedEntity {
  const copy = entity.map((part) => ({ ...part }));
  return sortByRank(copy, ENTITY_RANKS, (part) => part.entityType);
}

function sortByRank<T>(
  items: T[],
  places: ReadonlyMap<string, number>,
  nameOf: (item: T) => string,
): T[] {
  const placeOf = (item: T): number => places.get(nameOf(item)) ?? LAST_KEY_RANK;
  return items.sort((a, b) => placeOf(a) - placeOf(b));
}

function alterOne(
  image: MetadataImageView,
  entity: ClientQuotaEntity,
  ops: readonly AlterClientQuotasRequestOpData[],
  records: MetadataRecord[],
): ApiError {
  const types = quotaTypesFor(entity);
  if ('errorCode' in types) return types;
  const current = image.clientQuotas.get(clientQuotaKey(entity))?.values;
  const changes: Extract<MetadataRecord, { kind: 'ClientQuotaRecord' }>[] = [];
  for (const { key, value, remove } of ops) {
    const copy = entity.map((part) => ({ ...part }));
    if (remove) {
      if (current?.has(key) !== true) continue;
      changes.push({ kind: 'ClientQuotaRecord', entity: copy, key, value: 0, remove });
      continue;
    }
    const error = valueError(types, key, value);
    if (error !== null) return error;
    if (current?.get(key) === value) continue;
    changes.push({ kind: 'ClientQuotaRecord', entity: copy, key, value, remove });
  }
  changes.sort(
    (a, b) =>
      RECORD_ORDER_IN_ONE_REQUEST.indexOf(a.key) - RECORD_ORDER_IN_ONE_REQUEST.indexOf(b.key),
  );
  for (const change of changes) records.push(change);
  return NO_ERROR;
}

function quotaTypesFor(entity: ClientQuotaEntity): ReadonlyMap<string, QuotaType> | ApiError {
  if (entity.length === 0) return invalidRequest('Invalid empty client quota entity');
  const nameByType = new Map<string, string | null>();
  for (const { entityType, entityName } of entity) {
    if (!ENTITY_TYPES.includes(entityType)) {
      return invalidRequest(`Unhandled client quota entity type: ${entityType}`);
    }
    if (entityName === '') return invalidRequest(`Empty ${entityType} not supported`);
    nameByType.set(entityType, entityName);
  }
  const ip = nameByType.get('ip');
  if (ip === undefined) return USER_AND_CLIENT_QUOTAS;
  if (nameByType.size > 1) {
    const what = 'IP entity shouldnot be combined with User or ClientId';
    return invalidRequest(`Invalid quota entity combination, ${what}`);
  }
  // Departure from Apache Kafka: host names are rejected, because the controller does no DNS lookups.
  if (ip !== null && !isIP(ip))
    return invalidRequest(`${ip} is not a valid IP or resolvable host.`);
  return IP_QUOTAS;
}

function valueError(
  types: ReadonlyMap<string, QuotaType>,
  key: string,
  value: number,
): ApiError | null {
  const type = types.get(key);
  if (type === undefined) return invalidRequest(`Invalid configuration key ${key}`);
  if (value <= 0) return invalidRequest(`Quota ${key} must be greater than 0`);
  if (type === 'DOUBLE') return null;
  if (type === 'INT' && value > 0x7fffffff) {
    return invalidRequest(`Proposed value for ${key} is too large for an INT.`);
  }
  if (type === 'LONG' && value > 2 ** 63) {
    return invalidRequest(`Proposed value for ${key} is too large for a LONG.`);
  }
  const epsilon = 1e-6;
  const whole = Math.trunc(value + epsilon);
  return Math.abs(whole - value) > epsilon
    ? invalidRequest(`${key} cannot be a fractional value.`)
    : null;
}

/** Formats a quota entity as ClientQuotaEntity.toString does. */
function entityText(entity: ClientQuotaEntity): string {
  const parts = entity.map(({ entityType, entityName }) => `${entityType}=${entityName}`);
  return `ClientQuotaEntity(entries={${parts.join(', ')}})`;
}

/** DescribeClientQuotasRequest's match types. */
const MatchType = { EXACT: 0, DEFAULT: 1, SPECIFIED: 2 } as const;

export function describeClientQuotas(
  image: MetadataImageView,
  request: DescribeClientQuotasRequest,
): DescribeClientQuotasResponse {
  const error = filterError(request);
  if (error !== null) return { throttleTimeMs: 0, ...error, entries: null };
  const entries: NonNullable<DescribeClientQuotasResponse['entries']> = [];
  for (const { entity, values } of image.clientQuotas.values()) {
    if (request.strict && entity.length !== request.components.length) continue;
    const isMatch = request.components.every(({ entityType, matchType, match }) => {
      const part = entity.find((it) => it.entityType === entityType);
      if (part === undefined) return false;
      if (matchType === MatchType.EXACT) return part.entityName === match;
      return matchType === MatchType.SPECIFIED || part.entityName === null;
    });
    if (!isMatch) continue;
    entries.push({
      entity: inReplyOrder(entity),
      values: valuesInReplyOrder(values),
    });
  }
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, errorMessage: '', entries };
}

function valuesInReplyOrder(values: ReadonlyMap<string, number>): { key: string; value: number }[] {
  const places = values.size < USER_AND_CLIENT_QUOTAS.size ? KEY_RANKS_PARTIAL : KEY_RANKS_FULL;
  const list = [...values].map(([key, value]) => ({ key, value }));
  return sortByRank(list, places, ({ key }) => key);
}

function filterError({ components }: DescribeClientQuotasRequest): ApiError | null {
  const seen = new Set<string>();
  for (const { entityType, matchType, match } of components) {
    if (entityType === '') return invalidRequest('Invalid empty entity type.');
    if (seen.has(entityType)) {
      return invalidRequest(
        `Entity type ${entityType} cannot appear more than once in the filter.`,
      );
    }
    seen.add(entityType);
    if (matchType === MatchType.EXACT) {
      if (match === null)
        return invalidRequest('Request specified MATCH_TYPE_EXACT, but set match string to null.');
    } else if (matchType === MatchType.DEFAULT || matchType === MatchType.SPECIFIED) {
      const name = matchType === MatchType.DEFAULT ? 'DEFAULT' : 'SPECIFIED';
      if (match !== null) {
        return invalidRequest(
          `Request specified MATCH_TYPE_${name}, but also specified a match string.`,
        );
      }
    } else {
      return invalidRequest(`Unknown match type ${matchType}`);
    }
  }
  const types = [...seen];
  const unknown = types.find((type) => !ENTITY_TYPES.includes(type));
  if (unknown !== undefined) {
    return apiError(ErrorCode.UNSUPPORTED_VERSION, `Unsupported entity type ${unknown}`);
  }
  if (seen.has('ip') && seen.size > 1) {
    const message =
      'Invalid entity filter component combination. IP filter component should not be used with ' +
      'user or clientId filter component.';
    return invalidRequest(message);
  }
  return null;
}

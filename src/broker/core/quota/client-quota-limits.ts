/**
 * Selects the quota that applies to a client from those set on users, client ids and (user, client id) pairs
 * (ClientQuotaManager's precedence, KIP-13, KIP-55, KIP-546). The most specific wins: a user before a client id, and a
 * name before a default.
 *
 * A user's quota is shared by all of its client ids, and a client id's quota by all users. A pair's quota, even a
 * default one, is shared only by the connections of that pair.
 */
import type { ClientQuotaView } from '../metadata/image.ts';

export const CLIENT_QUOTA_KINDS = [
  'producer_byte_rate',
  'consumer_byte_rate',
  'request_percentage',
  'controller_mutation_rate',
] as const;
export type ClientQuotaKind = (typeof CLIENT_QUOTA_KINDS)[number];

export type ClientQuotaLimits = {
  /**
   * A bit mask of `Level` values that says which kinds of entity have a quota: client ids, users, or (user, client id)
   * pairs.
   */
  readonly levels: number;
  readonly limitByEntity: ReadonlyMap<string, number>;
};

/**
 * The user and client id under which a client's usage is measured. An empty `user` means that all users share the
 * quota, and an empty `clientId` that all client ids do.
 */
export type QuotaMetricTags = { readonly user: string; readonly clientId: string };

const Level = { CLIENT_ID: 1, USER: 2, USER_AND_CLIENT_ID: 4 } as const;

export const NO_LIMITS: ClientQuotaLimits = { levels: 0, limitByEntity: new Map() };

/**
 * The name of the default user or default client id in a quota entity. It is null, so it cannot clash with a real name.
 */
const DEFAULT = null;

/**
 * The user or client id of a quota entity: a name, null for the default, or undefined if the entity has no such part.
 */
type EntityPart = string | null | undefined;

function entityKey(user: EntityPart, clientId: EntityPart): string {
  return JSON.stringify([user === undefined ? 0 : user, clientId === undefined ? 0 : clientId]);
}

export function clientQuotaLimits(
  quotas: Iterable<ClientQuotaView>,
  kind: ClientQuotaKind,
): ClientQuotaLimits {
  const limitByEntity = new Map<string, number>();
  let levels = 0;
  for (const { entity, values } of quotas) {
    const value = values.get(kind);
    if (value === undefined) continue;
    // As Apache Kafka did before 4.4, the controller accepts NaN as a quota value. NaN means no limit.
    const limit = Number.isNaN(value) ? Infinity : value;
    const user = entity.find(({ entityType }) => entityType === 'user')?.entityName;
    const clientId = entity.find(({ entityType }) => entityType === 'client-id')?.entityName;
    if (user !== undefined && clientId !== undefined) levels |= Level.USER_AND_CLIENT_ID;
    else if (user !== undefined) levels |= Level.USER;
    else if (clientId !== undefined) levels |= Level.CLIENT_ID;
    else continue;
    limitByEntity.set(entityKey(user, clientId), limit);
  }
  return { levels, limitByEntity };
}

/** Returns the group of clients with which this client shares a quota (DefaultQuotaCallback.quotaMetricTags). */
export function quotaMetricTags(
  limits: ClientQuotaLimits,
  user: string,
  clientId: string,
): QuotaMetricTags {
  const both = { user, clientId };
  const userOnly = { user, clientId: '' };
  const clientIdOnly = { user: '', clientId };
  switch (limits.levels) {
    case 0:
    case Level.CLIENT_ID:
      return clientIdOnly;
    case Level.USER:
      return userOnly;
    case Level.USER_AND_CLIENT_ID:
      return both;
    default: {
      const has = (a: EntityPart, b: EntityPart): boolean =>
        limits.limitByEntity.has(entityKey(a, b));
      if (has(user, clientId) || has(user, DEFAULT)) return both;
      if (has(user, undefined)) return userOnly;
      if (has(DEFAULT, clientId) || has(DEFAULT, DEFAULT)) return both;
      return has(DEFAULT, undefined) ? userOnly : clientIdOnly;
    }
  }
}

/** Returns the quota of a group of clients, or `Infinity` if it has none. */
export function limitOf(limits: ClientQuotaLimits, { user, clientId }: QuotaMetricTags): number {
  const find = (a: EntityPart, b: EntityPart): number | undefined =>
    limits.limitByEntity.get(entityKey(a, b));
  if (user !== '' && clientId !== '') {
    const ofUser = find(user, clientId) ?? find(user, DEFAULT);
    return ofUser ?? find(DEFAULT, clientId) ?? find(DEFAULT, DEFAULT) ?? Infinity;
  }
  if (user !== '') return find(user, undefined) ?? find(DEFAULT, undefined) ?? Infinity;
  if (clientId !== '') return find(undefined, clientId) ?? find(undefined, DEFAULT) ?? Infinity;
  return Infinity;
}

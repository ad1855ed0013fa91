/** Prints and alters quotas for `odradek kafka-configs`. */

import { javaNumberText } from '../../../base/text/java-number.ts';
import { UserError } from '../../../base/user-error.ts';
import { CLIENT_QUOTA_KINDS } from '../../../broker/core/quota/client-quota-limits.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import type { QuotaEntityType } from '../../../client/admin/quotas.ts';
import { printLine } from '../../output.ts';
import type { ConfigChanges, Entity, EntityType } from './config-entities.ts';

const ENTITY_TYPES: { readonly [type in EntityType]?: QuotaEntityType } = {
  users: 'user',
  clients: 'client-id',
  ips: 'ip',
};
const ENTITY_LABELS: { readonly [type in QuotaEntityType]: string } = {
  user: 'user-principal',
  'client-id': 'client-id',
  ip: 'ip',
};
const IP_QUOTAS = ['connection_creation_rate'];

export function isQuota(type: EntityType, key: string): boolean {
  const keys: readonly string[] = type === 'ips' ? IP_QUOTAS : CLIENT_QUOTA_KINDS;
  return keys.includes(key);
}

export async function describeQuotas(admin: Admin, entities: readonly Entity[]): Promise<void> {
  const filters = entities.map(({ type, name }) => ({
    type: ENTITY_TYPES[type]!,
    name: name === '' ? null : name,
  }));
  for (const { entity, values } of await admin.quotas.describe(filters, true)) {
    const names = entity.map(({ type, name }) =>
      name === null ? `the default ${ENTITY_LABELS[type]}` : `${ENTITY_LABELS[type]} '${name}'`,
    );
    const quotas = values.map(({ key, value }) => `${key}=${javaNumberText(value)}`).sort();
    printLine(`Quota configs for ${names.join(', ')} are ${quotas.join(', ')}`);
  }
}

export async function alterQuotas(
  admin: Admin,
  entities: readonly Entity[],
  { added, deleted }: ConfigChanges,
): Promise<void> {
  const entity = entities.map(({ type, name }) => ({
    type: ENTITY_TYPES[type]!,
    name: name || null,
  }));
  await admin.quotas.alter(entity, { set: parseQuotaValues(added), deleted });
}

export function parseQuotaValues(
  texts: ReadonlyMap<string, string>,
): [key: string, value: number][] {
  return Array.from(texts, ([key, text]) => {
    const value = Number(text);
    if (text !== '' && Number.isFinite(value)) return [key, value];
    throw new UserError(`Cannot parse quota configuration value for ${key}: ${text}`);
  });
}

/** Adds and removes the SCRAM users, ACLs and quotas that the tables of `cluster-tables.ts` show. */
import type { AclBinding } from '../client/admin/acls.ts';
import { parsePrincipal } from '../client/admin/acls.ts';
import type { Admin } from '../client/admin/admin.ts';
import type { QuotaEntityPart, QuotaEntityType } from '../client/admin/quotas.ts';
import { checkResult } from '../client/admin/result.ts';
import { BadRequestError, NotFoundError } from '../http/query.ts';
import { AclOperation, AclPermissionType, PatternType, ResourceType } from '../protocol/acl.ts';
import { SCRAM_MECHANISMS } from '../protocol/sasl/scram-mechanism.ts';
import type { Acl, NewQuota, NewUser, QuotaTarget, UserTarget } from './api-types.ts';
import { bodyOf } from './request-fields.ts';

export type Change = (admin: Admin, body: unknown) => Promise<unknown>;

/** The handlers that add a user, an ACL or a quota, by the name of the console table. */
export const ADDITIONS: ReadonlyMap<string, Change> = new Map<string, Change>([
  ['users', setUser],
  ['acls', addAcl],
  ['quotas', setQuota],
]);

export const REMOVALS: ReadonlyMap<string, Change> = new Map<string, Change>([
  ['users', deleteUser],
  ['acls', deleteAcl],
  ['quotas', deleteQuota],
]);

function textOf(what: string, value: unknown): string {
  if (typeof value === 'string' && value.trim() !== '') return value;
  throw new BadRequestError(`${what} is missing`);
}

function setUser(admin: Admin, body: unknown): Promise<void> {
  const given = bodyOf<NewUser>(body);
  const { user, mechanism } = userOf(given);
  const password = textOf('the password', given.password);
  return admin.users.alter(user, { set: [{ mechanism, password }] });
}

function deleteUser(admin: Admin, body: unknown): Promise<void> {
  const { user, mechanism } = userOf(bodyOf<UserTarget>(body));
  return admin.users.alter(user, { deleted: [mechanism] });
}

function userOf({ user, mechanism }: Partial<UserTarget>): UserTarget {
  const names = SCRAM_MECHANISMS.map(({ name }) => name);
  const name = names.find((it) => it === mechanism);
  if (name === undefined) throw new BadRequestError(`mechanism must be ${names.join(' or ')}`);
  return { user: textOf('the name', user), mechanism: name };
}

async function addAcl(admin: Admin, body: unknown): Promise<void> {
  const acl = aclOf(body);
  parsePrincipal(acl.principal);
  for (const result of await admin.acls.create([acl])) checkResult(result);
}

async function deleteAcl(admin: Admin, body: unknown): Promise<void> {
  const { deleted, results } = await admin.acls.delete([aclOf(body)]);
  for (const result of results) checkResult(result);
  if (deleted.length === 0) throw new NotFoundError('the ACL no longer exists');
}

function aclOf(body: unknown): AclBinding {
  const acl = bodyOf<Acl>(body);
  return {
    principal: textOf('the principal', acl.principal),
    host: textOf('the host', acl.host),
    operation: numberOf(AclOperation, 'operation', acl.operation),
    permissionType: numberOf(AclPermissionType, 'permission', acl.permission),
    resourceType: numberOf(ResourceType, 'resource', acl.resourceType),
    resourceName: textOf('the resource name', acl.resourceName),
    patternType: numberOf(PatternType, 'pattern', acl.patternType),
  };
}

/** The ACL enum names that are valid in an ACL filter, but not in an ACL. */
const FILTER_ONLY: readonly unknown[] = ['UNKNOWN', 'ANY', 'MATCH'];

function numberOf(
  numbers: { readonly [name: string]: number },
  what: string,
  name: unknown,
): number {
  const names = Object.keys(numbers).filter((it) => !FILTER_ONLY.includes(it));
  const found = names.find((it) => it === name);
  if (found !== undefined) return numbers[found]!;
  throw new BadRequestError(`${what} must be one of ${names.join(', ')}`);
}

const ENTITY_TYPES: readonly (readonly [keyof QuotaTarget, QuotaEntityType])[] = [
  ['user', 'user'],
  ['clientId', 'client-id'],
  ['ip', 'ip'],
];

function setQuota(admin: Admin, body: unknown): Promise<void> {
  const given = bodyOf<NewQuota>(body);
  const { quota, entity } = quotaOf(given);
  if (typeof given.value !== 'number')
    throw new BadRequestError('the quota value must be a number');
  return admin.quotas.alter(entity, { set: [[quota, given.value]] });
}

function deleteQuota(admin: Admin, body: unknown): Promise<void> {
  const { quota, entity } = quotaOf(bodyOf<QuotaTarget>(body));
  return admin.quotas.alter(entity, { deleted: [quota] });
}

function quotaOf(target: Partial<QuotaTarget>): {
  readonly quota: string;
  readonly entity: readonly QuotaEntityPart[];
} {
  const entity = ENTITY_TYPES.flatMap(([field, type]): QuotaEntityPart[] => {
    const name = target[field];
    if (name === undefined) return [];
    return [{ type, name: name === null ? null : textOf(`the ${field}`, name) }];
  });
  if (entity.length === 0) {
    throw new BadRequestError('a quota requires a user, a client id or an IP address');
  }
  return { quota: textOf('the quota', target.quota), entity };
}

/** `odradek quotas`: manages the quotas of users, client ids and IP addresses (KIP-546). */

import { isIP } from 'node:net';
import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import type { QuotaEntityPart } from '../../client/admin/quotas.ts';
import { QUOTA_ENTITY_TYPES } from '../../client/admin/quotas.ts';
import { parseQuotaValues } from '../kafka-tools/configs/quotas.ts';
import { splitKeyValue } from '../key-values.ts';
import { type OutputOptions, printJson, printLine, printTable } from '../output.ts';

type AlterOptions = OutputOptions & {
  readonly set: readonly string[];
  readonly delete: readonly string[];
};

export async function listQuotas(
  admin: Admin,
  words: readonly string[],
  options: OutputOptions,
): Promise<void> {
  const found = await admin.quotas.describe(words.map(parseEntity), false);
  const quotas = found.map(({ entity, values }) => ({
    entity: Object.fromEntries(entity.map(({ type, name }) => [type, name])),
    quotas: Object.fromEntries(values.map(({ key, value }) => [key, value])),
  }));
  if (options.json) printJson(quotas);
  else if (quotas.length === 0) printLine('no quotas');
  else {
    const rows = quotas.flatMap(({ entity, quotas: values }) => {
      const who = Object.entries(entity).map(([type, name]) =>
        name === null ? type : `${type}=${name}`,
      );
      return Object.entries(values).map(([key, value]) => [who.join(' '), key, value]);
    });
    printTable(['ENTITY', 'QUOTA', 'VALUE'], rows);
  }
}

export async function alterQuota(
  admin: Admin,
  words: readonly string[],
  options: AlterOptions,
): Promise<void> {
  if (options.set.length + options.delete.length === 0) {
    throw new UserError('nothing to change: specify --set KEY=VALUE or --delete KEY');
  }
  const set = parseQuotaValues(new Map(options.set.map(splitKeyValue)));
  await admin.quotas.alter(words.map(parseEntity), { set, deleted: options.delete });
  if (options.json) printJson({ altered: words });
  else printLine(`altered the quotas of ${words.join(' ')}`);
}

/**
 * Parses a quota entity such as `user=alice`. A type without a name, such as `user`, selects that type's default
 * entity.
 */
function parseEntity(word: string): QuotaEntityPart {
  const end = word.indexOf('=');
  const type = QUOTA_ENTITY_TYPES.find((it) => it === (end < 0 ? word : word.slice(0, end)));
  const name = end < 0 ? null : word.slice(end + 1);
  if (type === undefined || name === '') {
    throw new UserError(`invalid entity "${word}": expected user=NAME, client-id=ID or ip=ADDRESS`);
  }
  if (type === 'ip' && name !== null && isIP(name) === 0)
    throw new UserError(`invalid IP address "${name}"`);
  return { type, name };
}

/** `odradek acls`: manages ACLs, with the options of kafka-acls.sh. */
import { countText } from '../../base/text/plural.ts';
import { parsePrincipal } from '../../client/admin/acls.ts';
import type { Admin } from '../../client/admin/admin.ts';
import {
  operationName,
  patternTypeName,
  permissionTypeName,
  resourceTypeName,
} from '../../protocol/acl.ts';
import { parseAcls } from '../kafka-tools/acl-options.ts';
import {
  aclsTool,
  checkAclOptions,
  checkAclsToAdd,
  checkUnconfirmedRemoval,
  createEntries,
  deleteEntries,
  findAcls,
  warnAboutRemovalHosts,
} from '../kafka-tools/acls.ts';
import { ToolOptions } from '../kafka-tools/tool-options.ts';
import { type OutputOptions, printJson, printLine, printTable } from '../output.ts';

/** The options as commander parses them: names in camel case, and arrays for repeatable options. */
type AclCommandOptions = OutputOptions & { readonly [name: string]: unknown };

export async function listAcls(admin: Admin, options: AclCommandOptions): Promise<void> {
  const words = asToolOptions(options);
  const found = await findAcls(admin, words);
  const principals = words.all('principal').map(parsePrincipal);
  const rows = found.flatMap(({ resource, entries }) =>
    entries
      .filter(({ principal }) => principals.length === 0 || principals.includes(principal))
      .map((entry) => ({
        resourceType: resourceTypeName(resource.resourceType),
        name: resource.resourceName,
        patternType: patternTypeName(resource.patternType),
        principal: entry.principal,
        host: entry.host,
        operation: operationName(entry.operation),
        permission: permissionTypeName(entry.permissionType),
      })),
  );
  if (options.json) printJson(rows);
  else if (rows.length === 0) printLine('no ACLs');
  else {
    printTable(
      ['RESOURCE', 'NAME', 'PATTERN', 'PRINCIPAL', 'HOST', 'OPERATION', 'PERMISSION'],
      rows.map((row) => Object.values(row)),
    );
  }
}

export async function addAcls(admin: Admin, options: AclCommandOptions): Promise<void> {
  const words = asToolOptions(options);
  checkAclOptions(words);
  const acls = parseAcls(words);
  checkAclsToAdd(acls, words);
  for (const one of acls) await createEntries(admin, one);
  const count = acls.reduce((sum, { entries }) => sum + entries.length, 0);
  if (options.json) printJson({ added: count });
  else printLine(`added ${countText(count, 'ACL')}`);
}

export async function removeAcls(admin: Admin, options: AclCommandOptions): Promise<void> {
  const words = asToolOptions(options);
  checkAclOptions(words);
  checkUnconfirmedRemoval(words);
  warnAboutRemovalHosts(words);
  let count = 0;
  for (const one of parseAcls(words)) count += await deleteEntries(admin, one);
  if (options.json) printJson({ removed: count });
  else printLine(`removed ${countText(count, 'ACL')}`);
}

function asToolOptions(options: AclCommandOptions): ToolOptions {
  const words = Object.entries(options).flatMap(([key, value]) => {
    const name = key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    if (!Object.hasOwn(aclsTool.options, name)) return [];
    if (typeof value === 'boolean') return value ? [`--${name}`] : [];
    const values = Array.isArray(value) ? value : [value];
    return values.map((one) => `--${name}=${one}`);
  });
  return ToolOptions.parse(aclsTool.options, words);
}

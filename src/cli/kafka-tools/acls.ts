/** `odradek kafka-acls`: AclCommand of Apache Kafka. */

import { createInterface } from 'node:readline';
import { isIP, parseSubnet } from '../../base/ip-address.ts';
import { UserError } from '../../base/user-error.ts';
import type { AclEntry, ResourceAcls, ResourcePattern } from '../../client/admin/acls.ts';
import { bindingsOf, parsePrincipal } from '../../client/admin/acls.ts';
import type { Admin } from '../../client/admin/admin.ts';
import { checkResult } from '../../client/admin/result.ts';
import {
  AclOperation,
  operationName,
  PatternType,
  patternTypeName,
  permissionTypeName,
  resourceTypeName,
  WILDCARD,
} from '../../protocol/acl.ts';
import { printLine, printNote } from '../output.ts';
import { parseAcls, parseOperation, parsePatternType, parseResources } from './acl-options.ts';
import {
  CONNECTION_OPTIONS,
  CONTROLLER_OPTION,
  hasBootstrapServer,
  type KafkaTool,
  withToolAdmin,
} from './kafka-tool.ts';
import { type ToolOptions, UsageError } from './tool-options.ts';

export const aclsTool: KafkaTool = {
  about: 'This tool helps to manage acls on kafka.',
  options: {
    ...CONNECTION_OPTIONS,
    ...CONTROLLER_OPTION,
    add: 'Add ACLs.',
    remove: 'Remove ACLs.',
    list: 'List the ACLs of all or selected resources.',
    topic: ['topic', "Topic name, or '*' for all topics. Resource options may be repeated."],
    group: ['group', 'Consumer group id.'],
    'transactional-id': ['id', 'Transactional id.'],
    'delegation-token': ['id', 'Delegation token id.'],
    'user-principal': ['principal', 'User resource, for token ACLs.'],
    cluster: 'Select the cluster resource.',
    'resource-pattern-type': [
      'type',
      'How names are matched: literal (default) or prefixed; with --list and --remove also any or match.',
    ],
    operation: ['operation', 'Operation, such as Read or Write (default: All).'],
    'allow-principal': ['principal', 'Principal to allow, such as User:alice.'],
    'deny-principal': ['principal', 'Principal to deny, such as User:alice.'],
    'allow-host': ['address', 'Client address to allow (default: any).'],
    'deny-host': ['address', 'Client address to deny (default: any).'],
    principal: ['principal', 'With --list: filter by principal.'],
    producer: 'Select the operations that a producer needs on a topic and a transactional id.',
    consumer: 'Select the operations that a consumer needs on a topic and a group.',
    idempotent: 'With --producer: also select IdempotentWrite on the cluster.',
    force: 'Do not ask for confirmation.',
  },
  actionsByOption: { force: ['remove'], operation: ['add', 'remove'] },
  async run(options) {
    checkOptions(options);
    try {
      const acls = options.has('list') ? [] : parseAcls(options);
      if (options.has('add')) checkAclsToAdd(acls, options);
      if (options.has('remove')) warnAboutRemovalHosts(options);
      await withToolAdmin(options, async (admin) => {
        if (options.has('add')) await add(admin, acls);
        else if (options.has('remove')) await remove(admin, acls, options);
        else await list(admin, options);
      });
      return 0;
    } catch (error) {
      if (!(error instanceof UserError) || error instanceof UsageError) throw error;
      printLine(`Error while executing ACL command: ${error.message}`);
      return 1;
    }
  },
};

function checkOptions(options: ToolOptions): void {
  if (!hasBootstrapServer(options)) {
    throw new UsageError('One of --bootstrap-server or --bootstrap-controller must be specified');
  }
  if (['add', 'remove', 'list'].filter((action) => options.has(action)).length !== 1) {
    throw new UsageError('Command must include exactly one action: --list, --add, --remove. ');
  }
  checkAclOptions(options);
  if (options.has('remove') && options.has('force')) checkUnconfirmedRemoval(options);
}

/** Rejects invalid combinations of options. */
export function checkAclOptions(options: ToolOptions): void {
  const principals = ['allow-host', 'allow-principal', 'deny-host', 'deny-principal'];
  options.checkExclusive('list', ['producer', 'consumer', ...principals]);
  options.checkExclusive('producer', ['operation', 'deny-principal', 'deny-host']);
  options.checkExclusive('consumer', ['operation', 'deny-principal', 'deny-host']);
  const refuse = (isWrong: boolean, why: string): void => {
    if (isWrong) throw new UsageError(why);
  };
  const has = (name: string): boolean => options.has(name);
  refuse(
    has('principal') && !has('list'),
    'The --principal option is only available if --list is set',
  );
  refuse(has('producer') && !has('topic'), 'With --producer you must specify a --topic');
  refuse(
    has('idempotent') && !has('producer'),
    'The --idempotent option is only available if --producer is set',
  );
  const isOnlyConsumer = has('consumer') && !has('producer');
  refuse(
    (has('consumer') && !(has('topic') && has('group'))) ||
      (isOnlyConsumer && (has('cluster') || has('transactional-id'))),
    'With --consumer you must specify a --topic and a --group and no --cluster or --transactional-id option should be specified.',
  );
}

export function checkAclsToAdd(acls: readonly ResourceAcls[], options: ToolOptions): void {
  const patternType = parsePatternType(options);
  if (patternType !== PatternType.LITERAL && patternType !== PatternType.PREFIXED) {
    throw new UsageError(
      `A '--resource-pattern-type' value of '${patternTypeName(patternType)}' is not valid when adding acls.`,
    );
  }
  if (acls.some(({ entries }) => entries.length === 0)) {
    throw new UsageError(
      'You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.',
    );
  }
  warnAboutHosts(options);
}

/**
 * Without a principal, all ACLs of the resource are removed, whatever else the options select. A command that does not
 * ask first therefore refuses such options. Apache Kafka's tool accepts them with `--force`.
 */
export function checkUnconfirmedRemoval(options: ToolOptions): void {
  if (options.has('allow-principal') || options.has('deny-principal')) return;
  const isSomeOperations = options
    .all('operation')
    .some((it) => parseOperation(it) !== AclOperation.ALL);
  const ignored = isSomeOperations
    ? 'operation'
    : ['allow-host', 'deny-host', 'producer', 'consumer'].find((name) => options.has(name));
  if (ignored === undefined) return;
  throw new UsageError(
    `--${ignored} needs --allow-principal or --deny-principal. To remove all ACLs of a resource, name only the resource`,
  );
}

/** Warns about a host without a principal of its kind. It is accepted, so that the options of an `--add` also undo it. */
export function warnAboutRemovalHosts(options: ToolOptions): void {
  for (const [word, other] of [
    ['allow', 'deny'],
    ['deny', 'allow'],
  ]) {
    if (options.has(`${word}-principal`)) continue;
    const selected = options.has(`${other}-principal`)
      ? `the ${other} ACLs for host ${options.all(`${other}-host`).join(', ') || WILDCARD}`
      : 'all ACLs of the resource';
    for (const host of options.all(`${word}-host`)) {
      printNote(
        `warning: --${word}-host ${host} has no effect without --${word}-principal: the removal selects ${selected}`,
      );
    }
  }
}

/** Warns about hosts that have no effect. Apache Kafka's tool accepts them without a message. */
function warnAboutHosts(options: ToolOptions): void {
  for (const word of ['allow', 'deny']) {
    for (const host of options.all(`${word}-host`).map((it) => it.trim())) {
      const warning = `warning: --${word}-host ${host}`;
      // The broker refuses an empty host and an invalid subnet.
      const isName = /^[^/]+$/.test(host) && !isIP(host) && parseSubnet(host) === null;
      if (!options.has(`${word}-principal`)) {
        printNote(`${warning} has no effect without --${word}-principal`);
      } else if (isName && host !== WILDCARD) {
        printNote(`${warning} matches no client: use an IP address or a subnet`);
      }
    }
  }
}

/** Returns the ACLs of the resources that the options name, or all ACLs if they name none. */
export async function findAcls(admin: Admin, options: ToolOptions): Promise<ResourceAcls[]> {
  const resources = parseResources(options);
  if (resources.length === 0) return admin.acls.list();
  const acls: ResourceAcls[] = [];
  for (const resource of resources) acls.push(...(await admin.acls.list(resource)));
  return acls;
}

async function add(admin: Admin, acls: readonly ResourceAcls[]): Promise<void> {
  for (const { resource, entries } of acls) {
    const existing = (await admin.acls.list(resource)).flatMap((one) => one.entries.map(entryText));
    const added: AclEntry[] = [];
    for (const entry of entries) {
      const text = entryText(entry);
      if (!existing.includes(text)) added.push(entry);
      else {
        const binding = `(pattern=${resourceText(resource)}, entry=${text})`;
        printLine(`Acl ${binding} already exists.`);
      }
    }
    if (added.length === 0) continue;
    printLine(`Adding ACLs for resource \`${resourceText(resource)}\`: \n ${entriesText(added)}\n`);
    await createEntries(admin, { resource, entries: added });
  }
}

export async function createEntries(admin: Admin, acls: ResourceAcls): Promise<void> {
  for (const result of await admin.acls.create(bindingsOf(acls))) checkResult(result);
}

async function remove(
  admin: Admin,
  acls: readonly ResourceAcls[],
  options: ToolOptions,
): Promise<void> {
  for (const one of options.has('force') ? acls : await selectConfirmed(acls))
    await deleteEntries(admin, one);
}

/** Deletes the entries, or all ACLs of the resource if there are no entries. Returns the number of deleted ACLs. */
export async function deleteEntries(admin: Admin, acls: ResourceAcls): Promise<number> {
  const filters = acls.entries.length === 0 ? [acls.resource] : bindingsOf(acls);
  const { deleted, results } = await admin.acls.delete(filters);
  for (const result of results) checkResult(result);
  return deleted.length;
}

/** Asks for each resource. One reader takes all answers, because a pipe may deliver them at once. */
async function selectConfirmed(acls: readonly ResourceAcls[]): Promise<ResourceAcls[]> {
  const lines = createInterface({ input: process.stdin });
  const answers = lines[Symbol.asyncIterator]();
  const confirmed: ResourceAcls[] = [];
  try {
    for (const one of acls) {
      printLine(removalQuestion(one));
      const { done, value } = await answers.next();
      if (done) throw new UserError('the input has no answer, so nothing was removed: add --force');
      if (value.trim().toLowerCase() === 'y') confirmed.push(one);
    }
    return confirmed;
  } finally {
    lines.close();
  }
}

function removalQuestion({ resource, entries }: ResourceAcls): string {
  const pattern = `\`${resourceText(resource, 'ResourcePatternFilter')}\``;
  return entries.length === 0
    ? `Are you sure you want to delete all ACLs for resource filter ${pattern}? (y/n)`
    : `Are you sure you want to remove ACLs: \n ${entriesText(entries)}\n from resource filter ${pattern}? (y/n)`;
}

async function list(admin: Admin, options: ToolOptions): Promise<void> {
  const acls = await findAcls(admin, options);
  const principals = options.all('principal').map(parsePrincipal);
  if (principals.length === 0) printAcls(acls);
  for (const principal of principals) {
    printLine(`ACLs for principal \`${principal}\``);
    printAcls(
      acls
        .map(({ resource, entries }) => ({
          resource,
          entries: entries.filter((entry) => entry.principal === principal),
        }))
        .filter(({ entries }) => entries.length > 0),
    );
  }
}

function printAcls(acls: readonly ResourceAcls[]): void {
  for (const { resource, entries } of acls) {
    printLine(
      `Current ACLs for resource \`${resourceText(resource)}\`:\n${entriesText(entries)}\n`,
    );
  }
}

function resourceText(resource: ResourcePattern, what: string = 'ResourcePattern'): string {
  const { resourceType, resourceName: name, patternType } = resource;
  return `${what}(resourceType=${resourceTypeName(resourceType)}, name=${name}, patternType=${patternTypeName(patternType)})`;
}

function entryText({ principal, host, operation, permissionType }: AclEntry): string {
  const permission = permissionTypeName(permissionType);
  return `(principal=${principal}, host=${host}, operation=${operationName(operation)}, permissionType=${permission})`;
}

function entriesText(entries: readonly AclEntry[]): string {
  return entries.map((entry) => `\t${entryText(entry)}`).join('\n');
}

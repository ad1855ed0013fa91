/** Parses the options of `odradek kafka-acls` into resource patterns and ACL entries. */
import type { AclEntry, ResourceAcls, ResourcePattern } from '../../client/admin/acls.ts';
import { parsePrincipal } from '../../client/admin/acls.ts';
import {
  AclOperation,
  AclPermissionType,
  CLUSTER_NAME,
  PatternType,
  ResourceType,
  resourceTypeName,
  WILDCARD,
} from '../../protocol/acl.ts';
import { type ToolOptions, UsageError } from './tool-options.ts';

const { READ, WRITE, CREATE, DESCRIBE, IDEMPOTENT_WRITE } = AclOperation;

const RESOURCE_OPTIONS: readonly (readonly [string, number])[] = [
  ['topic', ResourceType.TOPIC],
  ['group', ResourceType.GROUP],
  ['transactional-id', ResourceType.TRANSACTIONAL_ID],
  ['delegation-token', ResourceType.DELEGATION_TOKEN],
  ['user-principal', ResourceType.USER],
];

/** The operations that each resource type supports, as in Kafka's AclEntry.supportedOperations. */
const OPERATIONS_OF: { readonly [resourceType: number]: readonly (keyof typeof AclOperation)[] } = {
  [ResourceType.TOPIC]: [
    ...(['READ', 'WRITE', 'CREATE', 'DESCRIBE', 'DELETE', 'ALTER'] as const),
    ...(['DESCRIBE_CONFIGS', 'ALTER_CONFIGS'] as const),
  ],
  [ResourceType.GROUP]: ['READ', 'DESCRIBE', 'DELETE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  [ResourceType.CLUSTER]: [
    ...(['CREATE', 'CLUSTER_ACTION', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'] as const),
    ...(['IDEMPOTENT_WRITE', 'ALTER', 'DESCRIBE'] as const),
  ],
  [ResourceType.TRANSACTIONAL_ID]: ['DESCRIBE', 'WRITE', 'TWO_PHASE_COMMIT'],
  [ResourceType.DELEGATION_TOKEN]: ['DESCRIBE'],
  [ResourceType.USER]: ['CREATE_TOKENS', 'DESCRIBE_TOKENS'],
};

export function parsePatternType(options: ToolOptions): number {
  const text = options.find('resource-pattern-type') ?? 'literal';
  const found = Object.entries(PatternType).find(([name]) => name === text.toUpperCase());
  if (found === undefined || found[1] === PatternType.UNKNOWN) {
    throw new UsageError(`Cannot parse argument '${text}' of option resource-pattern-type`);
  }
  return found[1];
}

export function parseResources(options: ToolOptions): ResourcePattern[] {
  const patternType = parsePatternType(options);
  const resources = RESOURCE_OPTIONS.flatMap(([option, resourceType]) =>
    options.all(option).map((name) => ({ resourceType, resourceName: name.trim(), patternType })),
  );
  const isOfCluster = options.has('cluster') || options.has('idempotent');
  if (isOfCluster && patternType === PatternType.LITERAL) resources.push(clusterResource());
  return resources;
}

function clusterResource(): ResourcePattern {
  return {
    resourceType: ResourceType.CLUSTER,
    resourceName: CLUSTER_NAME,
    patternType: PatternType.LITERAL,
  };
}

/**
 * Returns the ACLs for `--add` or `--remove`, grouped by resource. An empty list of entries means all ACLs of that
 * resource.
 */
export function parseAcls(options: ToolOptions): ResourceAcls[] {
  const resources = parseResources(options);
  if (resources.length === 0) {
    throw new UsageError(
      'You must provide at least one resource: --topic <topic> or --cluster or --group <group> or ' +
        '--delegation-token <Delegation Token ID>',
    );
  }
  const isProducer = options.has('producer');
  const isConsumer = options.has('consumer');
  const acls: ResourceAcls[] = [];
  for (const resource of resources) {
    const operations = new Set<number>();
    if (!isProducer && !isConsumer) {
      for (const name of options.all('operation')) operations.add(parseOperation(name));
      if (operations.size === 0) operations.add(AclOperation.ALL);
    }
    for (const operation of roleOperations(resource.resourceType, isProducer, isConsumer)) {
      operations.add(operation);
    }
    if (operations.size > 0) acls.push({ resource, entries: entriesOf(options, [...operations]) });
  }
  for (const one of acls) checkOperations(one);
  return acls;
}

function roleOperations(
  resourceType: number,
  isProducer: boolean,
  isConsumer: boolean,
): readonly number[] {
  switch (resourceType) {
    case ResourceType.TOPIC:
      return [
        ...(isProducer ? [WRITE, DESCRIBE, CREATE] : []),
        ...(isConsumer ? [READ, DESCRIBE] : []),
      ];
    case ResourceType.TRANSACTIONAL_ID:
      return isProducer ? [WRITE, DESCRIBE] : [];
    case ResourceType.GROUP:
      return isConsumer ? [READ] : [];
    case ResourceType.CLUSTER:
      return isProducer ? [IDEMPOTENT_WRITE] : [];
    default:
      return [];
  }
}

function entriesOf(options: ToolOptions, operations: readonly number[]): AclEntry[] {
  const entries: AclEntry[] = [];
  for (const [word, permissionType] of [
    ['allow', AclPermissionType.ALLOW],
    ['deny', AclPermissionType.DENY],
  ] as const) {
    const hosts = options.all(`${word}-host`);
    for (const principal of options.all(`${word}-principal`).map(parsePrincipal)) {
      for (const host of hosts.length === 0 ? [WILDCARD] : hosts) {
        for (const operation of operations) {
          entries.push({ principal, host: host.trim(), operation, permissionType });
        }
      }
    }
  }
  return entries;
}

/** Parses an operation name such as `Read` or `DescribeConfigs`. Returns UNKNOWN for any other text. */
export function parseOperation(text: string): AclOperation {
  const word = text.trim().toUpperCase();
  const found = Object.entries(AclOperation).find(([name]) => name.replaceAll('_', '') === word);
  return found?.[1] ?? AclOperation.UNKNOWN;
}

function checkOperations({ resource, entries }: ResourceAcls): void {
  const names = [...(OPERATIONS_OF[resource.resourceType] ?? []), 'ALL'] as const;
  const supported: readonly number[] = names.map((name) => AclOperation[name]);
  if (entries.every(({ operation }) => supported.includes(operation))) return;
  throw new UsageError(
    `ResourceType ${resourceTypeName(resource.resourceType)} only supports operations [${names.join(', ')}]`,
  );
}

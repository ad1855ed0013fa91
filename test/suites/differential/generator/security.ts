/** ACLs, quotas and SCRAM credentials. The requests of a sequence come from User:ANONYMOUS. */
import type { Operation, Script } from './script.ts';

/** The codes of the protocol. */
const Resource = { ANY: 1, TOPIC: 2, GROUP: 3, CLUSTER: 4, TRANSACTIONAL_ID: 5, TOKEN: 6, USER: 7 };
const Pattern = { ANY: 1, MATCH: 2, LITERAL: 3, PREFIXED: 4 };
const Permission = { ANY: 1, DENY: 2, ALLOW: 3 };
const Match = { EXACT: 0, DEFAULT: 1, ANY: 2, UNKNOWN: 3 };
const ANY_OPERATION = 1;

/** Kafka 3.9 differs on `value` in a way that ends the sequence, so it usually gets the substitute. */
function sinceKafka4<Value>(s: Script, value: Value, substitute: Value): Value {
  return s.isOlderRelease && s.chance(0.9) ? substitute : value;
}

function aclResource(s: Script): readonly [type: number, name: string] {
  const { TOPIC, GROUP, TRANSACTIONAL_ID } = Resource;
  const topic = [TOPIC, s.pick(s.existingTopic(), s.existingTopic(), '~c')] as const;
  return s.pick(topic, topic, topic, [GROUP, '~g'], [GROUP, '~sg'], [TRANSACTIONAL_ID, '~tx']);
}

function principal(s: Script): string {
  const usual = s.pick('User:ANONYMOUS', 'User:ANONYMOUS', 'User:*', 'User:~u');
  return s.mostly(usual, 'alice', '', 'user:ANONYMOUS', 'Group:~u');
}

/** Usually returns the code of an operation on topics or groups, from ALL (2) to ALTER_CONFIGS (11). */
function operation(s: Script): number {
  return s.mostly(
    s.pick(2, 3, 3, 4, 4, 5, 6, 7, 8, 8, 10, 11),
    ANY_OPERATION,
    9,
    12,
    13,
    sinceKafka4(s, 15, 14),
  );
}

export function createAcls(s: Script): void {
  const { ALLOW, DENY } = Permission;
  const creations = s.some(() => {
    const [type, name] = aclResource(s);
    const oddHost = sinceKafka4(s, s.pick('', '127.0.0.0/8', '127.0.0.0/99'), 'localhost');
    const isPrefixed = s.chance(0.15);
    return {
      resourceName: s.mostly(isPrefixed ? '~' : name, ''),
      resourceType: s.mostly(type, Resource.CLUSTER, Resource.TOKEN, Resource.USER, Resource.ANY),
      resourcePatternType: s.mostly(
        isPrefixed ? Pattern.PREFIXED : Pattern.LITERAL,
        Pattern.ANY,
        Pattern.MATCH,
      ),
      principal: principal(s),
      host: s.mostly('*', '127.0.0.1', '127.0.0.2', oddHost, oddHost, oddHost),
      operation: operation(s),
      permissionType: s.mostly(s.pick(ALLOW, ALLOW, ALLOW, DENY), Permission.ANY),
    };
  });
  s.add('CreateAcls', { creations });
}

function aclFilter(s: Script) {
  const [type, name] = aclResource(s);
  return {
    resourceTypeFilter: s.sometimes(type, Resource.ANY),
    resourceNameFilter: s.sometimes(name, '~'),
    patternTypeFilter: s.pick(Pattern.ANY, ...Object.values(Pattern)),
    principalFilter: s.sometimes(null, principal(s)),
    hostFilter: s.sometimes(null, '*', '127.0.0.1'),
    operation: s.sometimes(ANY_OPERATION, operation(s)),
    permissionType: s.sometimes(Permission.ANY, Permission.DENY, Permission.ALLOW),
  };
}

function entity(s: Script): { entityType: string; entityName: string | null }[] {
  const of = (entityType: string, entityName: string | null) => ({ entityType, entityName });
  const user = of('user', '~u');
  const client = of('client-id', s.sometimes('~q', '~q/ *%'));
  const usual = s.pick([user], [client], [user, client], [user, of('client-id', null)]);
  const wrong = s.pick(of('user', ''), of('users', '~u'), of('ip', '127.0.0.300'));
  return [
    ...s.mostly(
      usual,
      [],
      [wrong],
      [wrong],
      [user, of('user', '~v')],
      [of('ip', '127.0.0.9'), user],
    ),
  ];
}

function quotaChange(s: Script) {
  const usual = s.pick(
    'producer_byte_rate',
    'consumer_byte_rate',
    'request_percentage',
    'controller_mutation_rate',
  );
  return {
    key: s.mostly(usual, 'connection_creation_rate', 'producer.byte.rate', ''),
    value: s.sometimes(s.pick(1e6, 2e6), 0, -1, 0.5, 1000.5, 1e19, 3e9),
    remove: s.chance(0.25),
  };
}

function quotaFilter(s: Script) {
  return entity(s).map(({ entityType, entityName }) => {
    if (s.chance(0.3)) return { entityType, matchType: Match.ANY, match: s.mostly(null, 'x') };
    const usual = entityName === null ? Match.DEFAULT : Match.EXACT;
    return {
      entityType,
      matchType: s.mostly(usual, Match.EXACT, Match.DEFAULT, Match.UNKNOWN),
      match: entityName,
    };
  });
}

function scramUser(s: Script): string {
  return s.mostly(s.pick('~u', '~v'), '', '~u with=odd,chars');
}

function credential(s: Script) {
  return { name: scramUser(s), mechanism: s.mostly(s.pick(1, 2), 0, 3) };
}

export const SECURITY_OPERATIONS: Record<string, Operation> = {
  CreateAcls: createAcls,
  DescribeAcls: (s) =>
    s.add('DescribeAcls', { ...aclFilter(s), ...(s.chance(0.3) && { resourceNameFilter: null }) }),
  DeleteAcls: (s) => s.add('DeleteAcls', { filters: s.some(() => aclFilter(s)) }),
  AlterClientQuotas: (s) =>
    s.add('AlterClientQuotas', {
      validateOnly: s.chance(0.15),
      entries: s.some(() => ({ entity: entity(s), ops: s.some(() => quotaChange(s)) })),
    }),
  DescribeClientQuotas: (s) =>
    s.add('DescribeClientQuotas', {
      strict: s.chance(0.4),
      components: s.chance(0.1) ? [] : quotaFilter(s),
    }),
  AlterUserScramCredentials: (s) => {
    const upsertion = () => ({
      ...credential(s),
      iterations: s.sometimes(4096, 8192, 4095, 16384, 16385, 0, -1),
      salt: s.mostly('salt', ''),
      saltedPassword: s.chance(0.002) ? '' : 'p'.repeat(32),
    });
    s.add('AlterUserScramCredentials', {
      // When Kafka replays a deletion at a restart, it can drop the credentials of other sequences (ScramDelta.apply).
      deletions: s.setup.hasRestarts || s.chance(0.6) ? [] : s.some(() => credential(s)),
      upsertions: s.chance(0.3) ? [] : s.some(upsertion),
    });
  },
  DescribeUserScramCredentials: (s) =>
    s.add('DescribeUserScramCredentials', {
      users: s.chance(0.3) ? null : s.some(() => ({ name: scramUser(s) })),
    }),
};

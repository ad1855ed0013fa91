import { describe, expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { KafkaConfig } from '../../../../src/broker/core/config/kafka-config.ts';
import {
  newAuthorizer,
  type StandardAuthorizer,
} from '../../../../src/broker/core/metadata/authorizer.ts';
import { newMetadataDelta, noteChangedAcl } from '../../../../src/broker/core/metadata/delta.ts';
import { metadataDeltaBetween } from '../../../../src/broker/core/metadata/delta-between.ts';
import { type AclImage, newMetadataImage } from '../../../../src/broker/core/metadata/image.ts';
import {
  AclOperation,
  AclPermissionType,
  PatternType,
  ResourceType,
} from '../../../../src/protocol/acl.ts';

const STANDARD = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
const NODE = {
  'node.id': '1',
  'process.roles': 'broker,controller',
  listeners: 'PLAINTEXT://127.0.0.1:0',
  'controller.listener.names': 'CONTROLLER',
};

function configOf(properties: Record<string, string>): KafkaConfig {
  return new KafkaConfig(new Map(Object.entries({ ...NODE, ...properties })));
}

/** `allow User:alice@* READ TOPIC foo*`: a name that ends in `*` is a prefix, unless it is only that. */
function parseAcl(text: string, id: string): AclImage {
  const [permission, who, operation, type, pattern] = text.split(' ');
  const [principal, host] = who!.split('@');
  const isPrefix = pattern!.length > 1 && pattern!.endsWith('*');
  return {
    id,
    principal: principal!,
    host: host!,
    permissionType: permission === 'allow' ? AclPermissionType.ALLOW : AclPermissionType.DENY,
    operation: AclOperation[operation as keyof typeof AclOperation],
    resourceType: ResourceType[type as keyof typeof ResourceType],
    resourceName: isPrefix ? pattern!.slice(0, -1) : pattern!,
    patternType: isPrefix ? PatternType.PREFIXED : PatternType.LITERAL,
  };
}

function authorizerWith(
  acls: readonly AclImage[],
  properties: Record<string, string> = {},
): StandardAuthorizer {
  const authorizer = newAuthorizer(configOf({ 'authorizer.class.name': STANDARD, ...properties }))!;
  const image = newMetadataImage();
  for (const acl of acls) image.acls.set(acl.id, acl);
  authorizer.onMetadataDelta(image, metadataDeltaBetween(newMetadataImage(), image));
  authorizer.isLoaded = true;
  return authorizer;
}

function asks(authorizer: StandardAuthorizer, question: string): boolean {
  const [who, operation, type, name] = question.split(' ');
  const [principal, host] = who!.split('@');
  return authorizer.allows(
    principal!,
    host!,
    AclOperation[operation as keyof typeof AclOperation],
    ResourceType[type as keyof typeof ResourceType],
    name!,
  );
}

describe('StandardAuthorizer', () => {
  it.each<[string, string[], string, boolean]>([
    ['no ACL', [], 'User:alice@h READ TOPIC foo', false],
    ['literal', ['allow User:alice@* READ TOPIC foo'], 'User:alice@h READ TOPIC foo', true],
    ['another name', ['allow User:alice@* READ TOPIC foo'], 'User:alice@h READ TOPIC fo', false],
    ['a longer name', ['allow User:alice@* READ TOPIC foo'], 'User:alice@h READ TOPIC foob', false],
    ['another type', ['allow User:alice@* READ TOPIC foo'], 'User:alice@h READ GROUP foo', false],
    ['another user', ['allow User:alice@* READ TOPIC foo'], 'User:bob@h READ TOPIC foo', false],
    ['another kind', ['allow Role:alice@* READ TOPIC foo'], 'User:alice@h READ TOPIC foo', false],
    ['any user', ['allow User:*@* READ TOPIC foo'], 'User:bob@h READ TOPIC foo', true],
    [
      'host',
      ['allow User:alice@1.2.3.4 READ TOPIC foo'],
      'User:alice@1.2.3.4 READ TOPIC foo',
      true,
    ],
    [
      'other host',
      ['allow User:alice@1.2.3.4 READ TOPIC foo'],
      'User:alice@h READ TOPIC foo',
      false,
    ],
    ['any name', ['allow User:alice@* READ TOPIC *'], 'User:alice@h READ TOPIC foo', true],
    ['prefix', ['allow User:alice@* READ TOPIC fo*'], 'User:alice@h READ TOPIC foo', true],
    ['prefix alone', ['allow User:alice@* READ TOPIC foo*'], 'User:alice@h READ TOPIC foo', true],
    [
      'too long a prefix',
      ['allow User:alice@* READ TOPIC foob*'],
      'User:alice@h READ TOPIC foo',
      false,
    ],
    ['all operations', ['allow User:alice@* ALL TOPIC foo'], 'User:alice@h ALTER TOPIC foo', true],
    [
      'DENY first',
      ['allow User:alice@* READ TOPIC foo', 'deny User:*@* READ TOPIC f*'],
      'User:alice@h READ TOPIC foo',
      false,
    ],
    [
      'DENY of all',
      ['allow User:alice@* READ TOPIC foo', 'deny User:alice@* ALL TOPIC *'],
      'User:alice@h READ TOPIC foo',
      false,
    ],
    [
      'DENY elsewhere',
      ['allow User:alice@* READ TOPIC foo', 'deny User:alice@x READ TOPIC foo'],
      'User:alice@h READ TOPIC foo',
      true,
    ],
    [
      'READ describes',
      ['allow User:alice@* READ TOPIC foo'],
      'User:alice@h DESCRIBE TOPIC foo',
      true,
    ],
    [
      'WRITE describes',
      ['allow User:alice@* WRITE TOPIC foo'],
      'User:alice@h DESCRIBE TOPIC foo',
      true,
    ],
    [
      'DELETE describes',
      ['allow User:alice@* DELETE TOPIC foo'],
      'User:alice@h DESCRIBE TOPIC foo',
      true,
    ],
    [
      'ALTER describes',
      ['allow User:alice@* ALTER TOPIC foo'],
      'User:alice@h DESCRIBE TOPIC foo',
      true,
    ],
    [
      'CREATE does not',
      ['allow User:alice@* CREATE TOPIC foo'],
      'User:alice@h DESCRIBE TOPIC foo',
      false,
    ],
    [
      'DESCRIBE does not imply READ',
      ['allow User:alice@* DESCRIBE TOPIC foo'],
      'User:alice@h READ TOPIC foo',
      false,
    ],
    [
      'ALTER_CONFIGS describes them',
      ['allow User:alice@* ALTER_CONFIGS TOPIC foo'],
      'User:alice@h DESCRIBE_CONFIGS TOPIC foo',
      true,
    ],
    [
      'ALTER_CONFIGS does not imply DESCRIBE',
      ['allow User:alice@* ALTER_CONFIGS TOPIC foo'],
      'User:alice@h DESCRIBE TOPIC foo',
      false,
    ],
    [
      'a DENY implies nothing',
      ['allow User:alice@* DESCRIBE TOPIC foo', 'deny User:alice@* READ TOPIC foo'],
      'User:alice@h DESCRIBE TOPIC foo',
      true,
    ],
  ])('applies the ACLs (%s): %j, %s', (_what, acls, question, expected) => {
    const authorizer = authorizerWith(acls.map((text, i) => parseAcl(text, `id${i}`)));
    expect(asks(authorizer, question)).toBe(expected);
  });

  it('the authorizer allows a super user everything, even before the ACLs are loaded', () => {
    const denial = parseAcl('deny User:*@* ALL TOPIC *', 'id');
    const superUsers = { 'super.users': ' User:admin; User:CN=a,O=b ;' };
    const authorizer = authorizerWith([denial], superUsers);
    expect(asks(authorizer, 'User:admin@h READ TOPIC foo')).toBe(true);
    expect(asks(authorizer, 'User:CN=a,O=b@h READ TOPIC foo')).toBe(true);
    expect(asks(authorizer, 'User:alice@h READ TOPIC foo')).toBe(false);
    authorizer.isLoaded = false;
    expect(asks(authorizer, 'User:admin@h READ TOPIC foo')).toBe(true);
  });

  it('the authorizer denies all other principals until the ACLs are loaded', () => {
    const authorizer = authorizerWith([], { 'allow.everyone.if.no.acl.found': 'true' });
    expect(asks(authorizer, 'User:alice@h READ TOPIC foo')).toBe(true);
    const { WRITE } = AclOperation;
    expect(authorizer.allowsSome('User:alice', 'h', WRITE, ResourceType.TOPIC)).toBe(true);
    authorizer.isLoaded = false;
    expect(asks(authorizer, 'User:alice@h READ TOPIC foo')).toBe(false);
    expect(authorizer.allowsSome('User:alice', 'h', WRITE, ResourceType.TOPIC)).toBe(false);
  });

  it('a super user may write to some topic, even against an ACL and before the ACLs are loaded', () => {
    const acls = [parseAcl('deny User:root@* ALL TOPIC *', 'id')];
    const authorizer = authorizerWith(acls, { 'super.users': 'User:root' });
    const { WRITE } = AclOperation;
    expect(authorizer.allowsSome('User:root', 'h', WRITE, ResourceType.TOPIC)).toBe(true);
    authorizer.isLoaded = false;
    expect(authorizer.allowsSome('User:root', 'h', WRITE, ResourceType.TOPIC)).toBe(true);
    expect(authorizer.explainDenial('User:alice', 'h', WRITE, ResourceType.TOPIC, 't')).toContain(
      'the ACLs are not loaded yet',
    );
  });

  it('allow.everyone.if.no.acl.found allows access only to resources that have no ACL for any principal', () => {
    const acls = [parseAcl('allow User:bob@* READ TOPIC foo', 'id')];
    const authorizer = authorizerWith(acls, { 'allow.everyone.if.no.acl.found': 'TRUE' });
    expect(asks(authorizer, 'User:alice@h READ TOPIC other')).toBe(true);
    expect(asks(authorizer, 'User:alice@h READ TOPIC foo')).toBe(false);
    expect(asks(authorizer, 'User:bob@h WRITE TOPIC foo')).toBe(false);
  });

  it('the authorizer names the ACL that caused a denial', () => {
    const acls = [parseAcl('deny User:bob@* READ TOPIC foo', 'id')];
    const authorizer = authorizerWith(acls);
    const why = (principal: string): string =>
      authorizer.explainDenial(principal, 'h', AclOperation.READ, ResourceType.TOPIC, 'foo');
    expect(why('User:bob')).toBe(
      'MatchingAcl(acl=StandardAcl[resourceType=TOPIC, resourceName=foo, patternType=LITERAL, ' +
        'principal=User:bob, host=*, operation=READ, permissionType=DENY])',
    );
    expect(why('User:alice')).toBe('DefaultDeny');
  });

  it('the authorizer ignores an operation of a later version, whatever its number', () => {
    for (const operation of [16, 31, 35, 127]) {
      const acl = { ...parseAcl('allow User:alice@* ALL TOPIC foo', 'id'), operation };
      expect(asks(authorizerWith([acl]), 'User:alice@h READ TOPIC foo')).toBe(false);
    }
  });
});

describe('authorization by resource type', () => {
  const { WRITE } = AclOperation;
  it.each<[string[], boolean]>([
    [[], false],
    [['allow User:alice@* WRITE TOPIC foo'], true],
    [['allow User:alice@* ALL TOPIC foo'], true],
    [['allow User:*@* WRITE TOPIC fo*'], true],
    [['allow User:bob@* WRITE TOPIC foo'], false],
    [['allow User:alice@x WRITE TOPIC foo'], false],
    [['allow User:alice@* READ TOPIC foo'], false],
    [['allow User:alice@* WRITE GROUP foo'], false],
    [['allow User:alice@* WRITE TOPIC foo', 'deny User:alice@* WRITE TOPIC *'], false],
    [['allow User:alice@* WRITE TOPIC foo', 'deny User:alice@* WRITE TOPIC foo'], false],
    [['allow User:alice@* WRITE TOPIC foo', 'deny User:alice@* WRITE TOPIC f*'], false],
    [['allow User:alice@* WRITE TOPIC foo', 'deny User:alice@* WRITE TOPIC foob*'], true],
    [['allow User:alice@* WRITE TOPIC foo*', 'deny User:alice@* WRITE TOPIC foo'], true],
    [['allow User:alice@* WRITE TOPIC foo*', 'deny User:alice@* WRITE TOPIC foo*'], false],
    [['allow User:alice@* WRITE TOPIC *', 'deny User:alice@* WRITE TOPIC f*'], true],
    [['allow User:alice@* WRITE TOPIC foo', 'deny User:bob@* WRITE TOPIC *'], true],
    [['allow User:alice@* WRITE TOPIC *', 'deny User:alice@* WRITE TOPIC h*'], true],
  ])('authorization by resource type with the ACLs %j returns %s', (acls, expected) => {
    const authorizer = authorizerWith(acls.map((text, i) => parseAcl(text, `id${i}`)));
    expect(authorizer.allowsSome('User:alice', 'h', WRITE, ResourceType.TOPIC)).toBe(expected);
  });
});

describe('the host of an ACL', () => {
  const V6_LOOPBACK = '0:0:0:0:0:0:0:1';
  const withHosts = (rules: string[], properties: Record<string, string> = {}) =>
    authorizerWith(
      rules.map((rule) => parseAcl(`${rule.replace(' ', ' User:a@')} WRITE TOPIC t`, rule)),
      properties,
    );
  const writes = (authorizer: StandardAuthorizer, host: string): boolean => {
    const isAllowed = asks(authorizer, `User:a@${host} WRITE TOPIC t`);
    expect(authorizer.allowsSome('User:a', host, AclOperation.WRITE, ResourceType.TOPIC)).toBe(
      isAllowed,
    );
    return isAllowed;
  };

  it.each<[string, string, boolean]>([
    ['10.1.16.0/20', '10.1.16.0', true],
    ['10.1.16.0/20', '10.1.31.255', true],
    ['10.1.16.0/20', '10.1.32.0', false],
    ['10.1.16.0/20', '10.1.15.255', false],
    ['010.1.2.3/8', '10.9.9.9', true],
    ['0.0.0.0/0', '192.0.2.1', true],
    ['0.0.0.0/0', V6_LOOPBACK, false],
    ['::/0', '192.0.2.1', false],
    ['10.0.0.0/33', '10.0.0.0', false],
    ['2001:DB8::/33', '2001:db8:7fff:0:0:0:0:1', true],
    ['2001:db8::/33', '2001:db8:8000:0:0:0:0:1', false],
    ['[fe80::%1]/64', 'fe80:0:0:0:0:0:0:5%eth0', true],
    ['fe80::5%eth1', 'fe80:0:0:0:0:0:0:5%eth0', false],
    ['64:ff9b::10.0.0.0/104', '64:ff9b:0:0:0:0:a01:203', true],
    ['::ffff:10.0.0.0/104', '10.1.2.3', true],
    ['::1', V6_LOOPBACK, true],
    ['127.0.0.1', V6_LOOPBACK, false],
  ])('%s matches %s in an ALLOW and in a DENY: %s', (pattern, host, isMatch) => {
    expect(writes(withHosts([`allow ${pattern}`]), host)).toBe(isMatch);
    expect(writes(withHosts(['allow *', `deny ${pattern}`]), host)).toBe(!isMatch);
  });

  it.each([{ 'odradek.ipv6.loopback': 'true' }, { listeners: 'PLAINTEXT://localhost:0' }])(
    '127.0.0.1 also matches a client at ::1 with %o',
    (properties) => {
      for (const pattern of ['127.0.0.1', '127.0.0.0/8', V6_LOOPBACK]) {
        expect(writes(withHosts([`allow ${pattern}`], properties), V6_LOOPBACK)).toBe(true);
        expect(writes(withHosts(['allow *', `deny ${pattern}`], properties), V6_LOOPBACK)).toBe(
          false,
        );
      }
      expect(writes(withHosts(['allow ::1'], properties), '127.0.0.1')).toBe(false);
    },
  );
});

describe('newAuthorizer', () => {
  it('newAuthorizer returns null without authorizer.class.name', () => {
    expect(newAuthorizer(configOf({ 'super.users': 'nonsense' }))).toBeNull();
  });

  it.each([
    [{ 'authorizer.class.name': 'com.example.Mine' }, /only org.apache.kafka/],
    [
      { 'authorizer.class.name': STANDARD, 'super.users': 'User:a,bob;carol' },
      /expected a string in format principalType:principalName but got carol/,
    ],
  ])('newAuthorizer rejects %j', (properties, message) => {
    expect(() => newAuthorizer(configOf(properties as Record<string, string>))).toThrow(message);
  });
});

describe('the ACL index', () => {
  const { ALLOW } = AclPermissionType;
  const IMPLIED = new Map<number, readonly number[]>([
    [AclOperation.DESCRIBE, [3, 4, 6, 7, 8]],
    [AclOperation.DESCRIBE_CONFIGS, [10, 11]],
  ]);

  /** The reference implementation: a linear scan of all ACLs. */
  function decideSlowly(
    acls: Iterable<AclImage>,
    principal: string,
    host: string,
    operation: number,
    type: number,
    name: string,
  ): boolean {
    let isNamed = false;
    let isAllowed = false;
    for (const acl of acls) {
      if (acl.resourceType !== type) continue;
      const isLiteral = acl.patternType === PatternType.LITERAL;
      const matches = isLiteral
        ? acl.resourceName === name || acl.resourceName === '*'
        : name.startsWith(acl.resourceName);
      if (!matches) continue;
      isNamed = true;
      if (acl.principal !== principal && acl.principal !== 'User:*') continue;
      if (acl.host !== host && acl.host !== '*') continue;
      const isAllow = acl.permissionType === ALLOW;
      const by = (isAllow ? IMPLIED.get(operation) : undefined) ?? [operation];
      if (acl.operation !== AclOperation.ALL && !by.includes(acl.operation)) continue;
      if (!isAllow) return false;
      isAllowed = true;
    }
    return isNamed ? isAllowed : true;
  }

  it('the ACL index agrees with a linear scan while ACLs are added and removed', () => {
    const prng = new Prng(11);
    const pick = <T>(from: readonly T[]): T => from[prng.below(from.length)]!;
    const names = ['*', 'a', 'ab', 'abc', 'abd', 'b', 'hardcode', ''];
    const principals = ['User:*', 'User:a', 'User:b'];
    const hosts = ['*', '1.1.1.1', '2.2.2.2'];
    const image = newMetadataImage();
    const authorizer = newAuthorizer(
      configOf({ 'authorizer.class.name': STANDARD, 'allow.everyone.if.no.acl.found': 'true' }),
    )!;
    authorizer.isLoaded = true;
    for (let step = 0; step < 3000; step++) {
      const delta = newMetadataDelta();
      const id = `id${prng.below(12)}`;
      if (!image.acls.delete(id)) {
        image.acls.set(id, {
          id,
          resourceType: pick([ResourceType.TOPIC, ResourceType.GROUP]),
          resourceName: pick(names.slice(0, -1)),
          patternType: pick([PatternType.LITERAL, PatternType.PREFIXED]),
          principal: pick(principals),
          host: pick(hosts),
          operation: 2 + prng.below(14),
          permissionType: pick([AclPermissionType.DENY, ALLOW, ALLOW]),
        });
      }
      noteChangedAcl(delta, id);
      authorizer.onMetadataDelta(image, delta);
      for (let question = 0; question < 5; question++) {
        const principal = pick(principals.slice(1));
        const host = pick(hosts.slice(1));
        const operation = 3 + prng.below(13);
        const type = pick([ResourceType.TOPIC, ResourceType.GROUP]);
        const name = pick(names);
        const expected = decideSlowly(image.acls.values(), principal, host, operation, type, name);
        // Ask twice, so that the second result comes from the cache.
        for (let again = 0; again < 2; again++) {
          const answer = authorizer.allows(principal, host, operation as AclOperation, type, name);
          if (answer !== expected) expect.fail(`step ${step}: expected ${expected}`);
        }
      }
    }
  });
});

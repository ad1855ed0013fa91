import { expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { randomUuid } from '../../../../src/base/uuid.ts';
import { decideDeleteAcls } from '../../../../src/broker/core/controller/security/acls.ts';
import { type AclFilter, matchesFilter } from '../../../../src/broker/core/metadata/acl.ts';
import { AclIndex } from '../../../../src/broker/core/metadata/acl-index.ts';
import { AclSearch } from '../../../../src/broker/core/metadata/acl-search.ts';
import { type AclImage, newMetadataImage } from '../../../../src/broker/core/metadata/image.ts';
import {
  AclOperation,
  AclPermissionType,
  PatternType,
  ResourceType,
} from '../../../../src/protocol/acl.ts';
import { byTier } from '../../../support/tier.ts';

const { LITERAL, PREFIXED, MATCH } = PatternType;
const { TOPIC, GROUP } = ResourceType;
const { READ, WRITE } = AclOperation;
const { ALLOW, DENY } = AclPermissionType;
const ANY = 1;
const ALL: AclFilter = {
  resourceTypeFilter: ANY,
  resourceNameFilter: null,
  patternTypeFilter: ANY,
  principalFilter: null,
  hostFilter: null,
  operation: ANY,
  permissionType: ANY,
};
const COUNT = 1000;

it('finds the same ACLs in the same order as a scan', () => {
  const names = ['*', 'a', 'ab', 'abc', 'b', '*a'];
  for (let seed = 1; seed <= byTier(10, 100); seed++) {
    const prng = new Prng(seed);
    const pick = <T>(...values: T[]): T => values[prng.below(values.length)]!;
    const acls = Array.from({ length: pick(5, 50, 1500) }, () => ({
      id: randomUuid(prng),
      resourceType: pick(TOPIC, GROUP),
      resourceName: pick(...names),
      patternType: pick(LITERAL, PREFIXED),
      principal: pick('User:a', 'User:*'),
      host: pick('*', '10.0.0.1'),
      operation: pick(READ, WRITE),
      permissionType: pick(ALLOW, DENY),
    }));
    const search = new AclSearch(acls);
    for (let i = 0; i < 100; i++) {
      const filter = {
        resourceTypeFilter: pick(ANY, TOPIC, GROUP),
        resourceNameFilter: pick(null, '', 'abcd', ...names),
        patternTypeFilter: pick(ANY, MATCH, LITERAL, PREFIXED),
        principalFilter: pick(null, 'User:a', 'User:*', 'User:b'),
        hostFilter: pick(null, '*', '10.0.0.1'),
        operation: pick(ANY, READ, WRITE),
        permissionType: pick(ANY, ALLOW, DENY),
      };
      expect(search.find(filter), `seed ${seed}`).toEqual(
        acls.filter((it) => matchesFilter(it, filter)),
      );
    }
  }
});

/** Returns `COUNT` ACLs that count the reads of their fields. */
function watchedAcls(fieldsOf: (name: string) => Partial<AclImage>) {
  const prng = new Prng(1);
  const reads = { count: 0 };
  const get = (acl: AclImage, field: keyof AclImage) => {
    reads.count++;
    return acl[field];
  };
  const usual = {
    resourceType: TOPIC,
    resourceName: '*',
    patternType: LITERAL,
    principal: 'User:a',
    host: '*',
    operation: READ,
    permissionType: ALLOW,
  };
  const names = Array.from({ length: COUNT }, (_, i) => `n${i}.`);
  const acls = names.map(
    (name) => new Proxy<AclImage>({ id: randomUuid(prng), ...usual, ...fieldsOf(name) }, { get }),
  );
  return { names, acls, reads };
}

it.each<[string, (name: string) => Partial<AclImage>, (name: string) => Partial<AclFilter>]>([
  ['name', (it) => ({ resourceName: it }), (it) => ({ resourceNameFilter: it })],
  [
    'principal',
    (it) => ({ principal: it }),
    (it) => ({ resourceNameFilter: '*', principalFilter: it }),
  ],
  ['host', (it) => ({ host: it }), (it) => ({ hostFilter: it })],
  [
    'matching prefix',
    (it) => ({ resourceName: it, patternType: PREFIXED }),
    (it) => ({ resourceNameFilter: `${it}x`, patternTypeFilter: MATCH }),
  ],
])('deletes ACLs by %s without comparing each filter with each ACL', (_, fieldsOf, filterOf) => {
  const { names, acls, reads } = watchedAcls(fieldsOf);
  const image = { ...newMetadataImage(), acls: new Map(acls.map((it) => [it.id, it])) };
  const filters = names.map((name) => ({ ...ALL, ...filterOf(name) }));
  const { filterResults } = decideDeleteAcls(image, { aclKeys: new Set() }, { filters }, []);
  expect(filterResults.map((it) => it.matchingAcls.length)).toEqual(names.map(() => 1));
  expect(reads.count).toBeLessThan(50 * COUNT);
});

it("authorizes a list of resources without reading other principals' ACLs for each", () => {
  const { names, acls, reads } = watchedAcls((it) => ({ principal: `User:${it}` }));
  const index = new AclIndex(false, false);
  for (const acl of acls) index.set(acl.id, acl);
  const mayRead = (name: string) =>
    index.allowedOperations('User:n7.', '10.0.0.1', TOPIC, name) & (1 << READ);
  expect(names.filter(mayRead)).toEqual(names);
  expect(reads.count).toBeLessThan(50 * COUNT);
});

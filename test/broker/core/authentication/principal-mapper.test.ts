/** The rules and names are those of Apache Kafka's documentation and SslPrincipalMapperTest. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { PrincipalMapper } from '../../../../src/broker/core/authentication/principal-mapper.ts';

const DOCUMENTED =
  'RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/, ' +
  'RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L, ' +
  'RULE:^cn=(.*?),ou=(.*?),dc=(.*?),dc=(.*?)$/$1@$2/U, ' +
  'RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U, DEFAULT';

function map(rules: string, subject: string): string | undefined {
  return new PrincipalMapper('ssl.principal.mapping.rules', rules).map(subject);
}

describe('principal mapping', () => {
  it.each([
    ['CN=Duke,OU=ServiceUsers,O=Org,C=US', 'Duke'],
    ['CN=Duke,OU=SME,O=mycp,L=Fulton,ST=MD,C=US', 'duke@sme'],
    ['cn=duke,ou=sme,dc=mycp,dc=com', 'DUKE@SME'],
    ['cN=duke,OU=JavaSoft,O=Sun Microsystems', 'DUKE'],
    ['OU=JavaSoft,O=Sun Microsystems', 'OU=JavaSoft,O=Sun Microsystems'],
  ])('the principal mapper maps %s to %s', (subject, name) => {
    expect(map(DOCUMENTED, subject)).toBe(name);
  });

  it.each([
    ['DEFAULT', 'CN=a'],
    ['RULE:CN=b/x/', undefined],
    ['RULE:C/x/', undefined],
    ['RULE:^CN=(.*)$/$1-$2-\\$1-$10/', 'a-$2-$1-a0'],
    ['RULE:(?i)^cn=(.*)$/x\\/$1/', 'x/a'],
    ['', undefined],
  ])('the principal mapping rules %s map CN=a to %s', (rules, name) => {
    expect(map(rules, 'CN=a')).toBe(name);
  });

  it.each([
    'DEFAULT, nonsense',
    'RULE:CN=(.*)',
    'RULE:CN=(.*)/$1',
    'RULE:CN=(.*/$1/',
    'RULE:a/b/X',
    'RULE:^CN=(\\p{InGreek}+)$/$1/',
    'RULE:^(?:CN=([^,]+),?|[^,]+,?)+$/$1/',
  ])('the principal mapper rejects the invalid rules %s', (rules) => {
    expect(() => map(rules, 'CN=a')).toThrow('ssl.principal.mapping.rules: Invalid rule');
  });
});

describe("rules in Java's syntax, recorded from SslPrincipalMapper", () => {
  const rows = readFileSync(
    new URL('../../../fixtures/java-regex/results.jsonl', import.meta.url),
    'utf8',
  )
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
    .filter((row) => 'rules' in row);

  it.each(rows.filter((row) => 'names' in row))(
    '$rules gives the same principals as SslPrincipalMapper',
    ({ rules, names }) => {
      const mapped = Object.keys(names).map((subject) => [
        subject,
        map(`${rules},DEFAULT`, subject),
      ]);
      expect(Object.fromEntries(mapped)).toEqual(names);
    },
  );

  it.each(rows.filter((row) => 'error' in row))(
    'the principal mapping rule $rules fails startup',
    ({ rules }) => {
      expect(() => map(rules, 'CN=a')).toThrow('ssl.principal.mapping.rules: Invalid rule');
    },
  );
});

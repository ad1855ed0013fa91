import { expect, it } from 'vitest';
import { ShortNames } from '../../../src/platform/kerberos/protocol/short-names.ts';
import { principal, REALM } from './test-realm.ts';

const map = (rules: string, name: string): string =>
  new ShortNames(rules.split(','), REALM).map(principal(name));

it.each([
  ['DEFAULT', 'kafka/host', 'kafka'],
  ['RULE:[1:$1](App\\..*)s/App\\.(.*)/$1/g,DEFAULT', 'App.orders', 'orders'],
  ['RULE:[1:$1](App)s/App/x/,DEFAULT', 'App.orders', 'App.orders'],
  ['RULE:[1:$1]/U,RULE:[2:$2]/L', 'kafka/HOST', 'host'],
  ['RULE:[1:$1]/U', 'alice@OTHER', 'ALICE'],
  ['RULE:[1:$1]s/a/X/', 'banana', 'bXnana'],
  ['RULE:[1:$1]s/a/X/g/L', 'Banana', 'bxnxnx'],
  ['RULE:[2:$1@$0](.*@OTHER)s/@.*//', 'kafka/host@OTHER', 'kafka'],
  ['RULE:[1:$1-$0]', '$0@OTHER', '$0-OTHER'],
])('%s maps %s to %s', (rules, name, user) => {
  expect(map(rules, name)).toBe(user);
});

it.each([
  ['DEFAULT', 'alice@OTHER', 'no rule'],
  ['DEFAULT', 'a/b/c', 'no rule'],
  ['RULE:[1:$1@$0],DEFAULT', 'alice', 'contains / or @'],
  ['RULE:[1:$1]s/.*//', 'alice', 'is empty'],
  ['RULE:[1:$2]', 'alice', 'no component $2'],
  ['RULE:[1:$1]s/a/$1/g', 'alice', 'no group 1'],
  ['RULE:[1:$1]([)', 'alice', 'Invalid rule'],
  ['RULE:[1:$1]x', 'alice', 'Invalid rule'],
  ['DEFAULT/L', 'Alice', 'Invalid rule'],
])('%s refuses %s: %s', (rules, name, message) => {
  expect(() => map(rules, name)).toThrow(message);
});

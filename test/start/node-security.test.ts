/** Tests the configs that `--user` and `--tls` give to the nodes of a local cluster, and the need for a JAAS file. */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { parseJaasConfig } from '../../src/protocol/sasl/jaas.ts';
import { jaasFileProperties } from '../../src/start/jaas-file.ts';
import {
  clusterSecurity,
  NODE_USER,
  nodeSecurity,
} from '../../src/start/security/node-security.ts';

const USERS = new Map([['ann', 'a']]);
const CERTIFICATE = { key: 'KEY', certificate: 'CERTIFICATE', ca: 'CA' };

function optionsOf(jaasConfig: string | undefined): Record<string, string> {
  return Object.fromEntries(parseJaasConfig(jaasConfig!).options);
}

it.each([
  ['SASL_PLAINTEXT', USERS, null],
  ['SSL', null, CERTIFICATE],
  ['SASL_SSL', USERS, CERTIFICATE],
])('the controller listener uses %s like that of the clients', (protocol, users, certificate) => {
  const { properties, nodeClient } = clusterSecurity(users, certificate);
  expect(properties.get('listener.security.protocol.map')).toBe(
    `${protocol}:${protocol},CONTROLLER:${protocol}`,
  );
  expect(nodeClient.get('security.protocol')).toBe(protocol);
  expect(nodeClient.get('ssl.truststore.certificates')).toBe(certificate?.ca);
  expect([...nodeClient.values()]).not.toContain('KEY');
});

it('the controller listener admits only the nodes, whose password is new at each startup', () => {
  const { properties, nodeClient, nodePrincipal } = clusterSecurity(USERS, null);
  const login = optionsOf(nodeClient.get('sasl.jaas.config'));
  const ofNodes = { ...login, [`user_${NODE_USER}`]: login['password'] };
  expect(login).toEqual({ username: NODE_USER, password: expect.stringMatching(/^.{32,}$/) });
  expect(nodePrincipal).toBe(`User:${NODE_USER}`);
  const ofListener = (name: string, key: string) => properties.get(`listener.name.${name}.${key}`);
  expect(optionsOf(ofListener('controller', 'plain.sasl.jaas.config'))).toEqual(ofNodes);
  expect(ofListener('controller', 'sasl.enabled.mechanisms')).toBe('PLAIN');
  expect(optionsOf(ofListener('sasl_plaintext', 'plain.sasl.jaas.config'))).toEqual({
    ...ofNodes,
    user_ann: 'a',
  });
  expect(clusterSecurity(USERS, null).nodeClient).not.toEqual(nodeClient);
});

it("no user can take the nodes' name", () => {
  expect(() => clusterSecurity(new Map([[NODE_USER, 'a']]), null)).toThrow('is reserved');
});

it.each<[string, unknown]>([
  ['', 'a'],
  ['a\0b', 'a'],
  ['ann', ''],
  ['ann', 'a\0b'],
  ['ann', undefined],
  ['ann', ['a']],
])('the user %j with the password %j is rejected', (name, password) => {
  const users = new Map([['bob', 'b']]).set(name, password as string);
  expect(() => nodeSecurity(users, null)).toThrow('must be a non-empty string');
});

it.each([
  ['listeners', 'PLAINTEXT://:9092,sasl_ssl://:9093'],
  ['listener.security.protocol.map', 'OUT:SASL_PLAINTEXT'],
])('with %s=%s, a missing JAAS file fails startup', (key, value) => {
  const file = pathToFileURL(join(import.meta.dirname, 'absent.conf'));
  const options = `-Djava.security.auth.login.config=${file}`;
  expect(() => jaasFileProperties(new Map([[key, value]]), options)).toThrow('cannot read');
});

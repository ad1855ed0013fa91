/** Tests that the settings of a container reach only the container's own files. */
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterEach, expect, it } from 'vitest';
import { MemoryFiles } from '../../../src/containers/image/memory-files.ts';
import { checkServable } from '../../../src/containers/stack/brokers/broker-plan.ts';
import { Confinement } from '../../../src/containers/stack/confinement.ts';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const KERBEROS = 'com.sun.security.auth.module.Krb5LoginModule required;';
const HOST_FILE = fileURLToPath(import.meta.url);
const OPTION = '-Djava.security.auth.login.config';

const files = new MemoryFiles();
files.write('/secret', Buffer.from('of the container'));
files.write(
  '/jaas',
  Buffer.from(`KafkaServer { ${PLAIN} username="node"; }; KafkaClient { ${PLAIN} username=ann; };`),
);
files.write('/kerberos', Buffer.from(`KafkaClient { ${KERBEROS} };`));
const confinement = new Confinement(files);

afterEach(() => confinement.close());

it.each([
  'ssl.keystore.location',
  'listener.name.out.ssl.truststore.location',
  'sasl.oauthbearer.assertion.private.key.file',
])('%s gets a copy of a file of the container, and no file of the host', (key) => {
  const copy = confinement.confineAll(new Map([[key, ' secret ']])).get(key)!;
  expect(readFileSync(copy, 'utf8')).toBe('of the container');
  expect(() => confinement.confine(key, HOST_FILE)).toThrow('was not copied into the container');
  confinement.close();
  expect(existsSync(copy)).toBe(false);
});

it('a file URL gets a copy too', () => {
  const url = confinement.confine('sasl.oauthbearer.jwks.endpoint.url', 'file:/secret');
  expect(readFileSync(new URL(url), 'utf8')).toBe('of the container');
});

it.each([
  ['sasl.oauthbearer.token.endpoint.url', 'http://127.0.0.1:1/token'],
  ['config.providers', 'file'],
  ['kafkastore.config.providers', 'env'],
  ['sasl.jaas.config', KERBEROS],
  ['listener.name.out.plain.sasl.jaas.config', `${PLAIN} username=a keyTab="/secret";`],
  ['sasl.jaas.config', `${PLAIN} ssl.truststore.location="/secret";`],
])('%s=%s is refused', (key, value) => {
  expect(() => confinement.confine(key, value)).toThrow(key);
});

it.each([
  ['ssl.keystore.location', ' '],
  ['ssl.keystore.password', 'file:/secret'],
  ['ssl.key.password', KERBEROS],
  ['sasl.jaas.config', `${PLAIN} username=a;`],
  ['sasl.jaas.config', 'invalid {'],
])('%s=%s stays as it is', (key, value) => {
  expect(confinement.confine(key, value)).toBe(value);
});

it.each([
  [{ 'security.protocol': 'sasl_ssl' }, `${OPTION}=/jaas`, `${PLAIN} username=ann;`],
  [{ 'security.protocol': 'SASL_SSL' }, `${OPTION}==file:/jaas`, `${PLAIN} username=ann;`],
  [{ 'security.protocol': 'SASL_SSL' }, '', ''],
  [{ 'security.protocol': 'SASL_SSL', 'sasl.jaas.config': 'own' }, `${OPTION}=/jaas`, 'own'],
  [{ 'security.protocol': 'SSL' }, `${OPTION}=/jaas`, undefined],
])('a client with %j and the options "%s" has the login %s', (client, options, expected) => {
  const properties = confinement.withLogin(new Map(Object.entries(client)), options);
  expect(properties.get('sasl.jaas.config')).toBe(expected);
});

it.each([
  ['/kerberos', 'uses Kerberos'],
  ['/missing', 'was not copied into the container'],
])("a client's JAAS file %s is refused", (path, reason) => {
  const client = new Map([['security.protocol', 'SASL_SSL']]);
  expect(() => confinement.withLogin(client, `${OPTION}=${path}`)).toThrow(reason);
});

it.each([
  ['log.dirs', '/a,/b', '/a'],
  ['config.providers', 'file', 'false'],
  ['remote.log.storage.system.enable', 'true', 'false'],
  ['odradek.tier', '/tier', 'false'],
])('a broker with %s=%s needs a real container', (key, refused, served) => {
  expect(() => checkServable(new Map([[key, refused]]))).toThrow(/^it (?:sets|has several)/);
  expect(() => checkServable(new Map([[key, served]]))).not.toThrow();
});

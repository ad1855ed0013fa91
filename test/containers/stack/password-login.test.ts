/** Tests the Basic authentication of a replaced registry or REST proxy, without the service behind it. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { expect, it } from 'vitest';
import { MemoryFiles } from '../../../src/containers/image/memory-files.ts';
import { Confinement } from '../../../src/containers/stack/confinement.ts';
import {
  type PasswordLogin,
  requireLogin,
  takePasswordLogin,
} from '../../../src/containers/stack/services/password-login.ts';

type Texts = Record<string, string>;

const MODULE = 'org.eclipse.jetty.jaas.spi.PropertyFileLoginModule required file="/users";';
/** The MD5 hash of "abc" in RFC 1321. */
const HASH = '900150983cd24fb0d6963f7d28e17f72';
const FILES = {
  '/jaas': `Other { com.example.Module required; }; Callers { ${MODULE} };`,
  '/users': `ann: se:cret , guest, writer\nbob: MD5:${HASH.toUpperCase()},owner\neve: e,guest\njoe: j`,
};
const BASIC = {
  X_AUTHENTICATION_METHOD: 'BASIC ',
  X_AUTHENTICATION_REALM: 'Callers',
  X_AUTHENTICATION_ROLES: 'owner, writer',
};
const SERVED = 200;

function loginOf(variables: Texts, texts: Texts = {}): PasswordLogin | null {
  const files = new MemoryFiles();
  for (const [path, text] of Object.entries({ ...FILES, ...texts }))
    files.write(path, Buffer.from(text));
  const options = '-Djava.security.auth.login.config=/jaas';
  return takePasswordLogin(variables, 'X_', options, new Confinement(files));
}

/** Returns each status that the guard or the service has answered with, and the guard's challenge. */
function answersTo(line: string, credentials: string | null, variables: Texts = {}): unknown[] {
  const answers: unknown[] = [];
  const app = { routing: () => void answers.push(SERVED), close: async () => {} };
  const [method, url] = line.split(' ');
  const headers = credentials === null ? {} : { authorization: `Basic ${btoa(credentials)}` };
  const response = {
    setHeader: (_: string, value: string) => answers.push(value),
    writeHead: (status: number) => ({ end: () => answers.push(status) }),
  };
  requireLogin(app, loginOf({ ...BASIC, ...variables })!).routing(
    { method, url, headers } as IncomingMessage,
    response as unknown as ServerResponse,
  );
  return answers;
}

const expected = (status: number): unknown[] =>
  status === 401 ? ['basic realm="Callers"', 401] : [status];

it.each([
  ['ann:se:cret', SERVED],
  ['bob:abc', SERVED],
  ['eve:e', 403],
  ['joe:j', 403],
  ['eve:wrong', 401],
  ['ann:se', 401],
  ['ann:SE:CRET', 401],
  ['ANN:se:cret', 401],
  ['ann:', 401],
  ['ann:writer', 401],
  ['ann:abc', 401],
  [`bob:MD5:${HASH.toUpperCase()}`, 401],
  ['nobody:', 401],
  ['ann', 401],
  [null, 401],
])('the credentials %s get the status %i', (credentials, status) => {
  expect(answersTo('GET /subjects', credentials)).toEqual(expected(status));
});

it.each([
  ['**', 'joe:j', SERVED],
  ['**', 'joe:wrong', 401],
  ['owner,**', 'eve:e', SERVED],
  ['*', 'ann:se:cret', 403],
  ['', 'ann:se:cret', 403],
  ['write', 'ann:se:cret', 403],
  ['e', 'eve:e', 403],
])('with the roles "%s", %s gets the status %i', (roles, credentials, status) => {
  const variables = { X_AUTHENTICATION_ROLES: roles };
  expect(answersTo('GET /subjects', credentials, variables)).toEqual(expected(status));
});

it.each([
  ['/schemas', SERVED],
  ['/schemas/ids/1', SERVED],
  ['/config', SERVED],
  ['/config?verbose=true', SERVED],
  ['/schemas-old', 401],
  ['/config/orders', 401],
  ['/confi', 401],
  ['/subjects/schemas/', 401],
  ['/subjects?/schemas/', 401],
  ['/', 401],
])('if /schemas/* and /config need no login, %s gets the status %i', (path, status) => {
  const variables = { X_AUTHENTICATION_SKIP_PATHS: '/schemas/*, /config' };
  expect(answersTo(`GET ${path}`, null, variables)).toEqual(expected(status));
});

it.each([
  ['OPTIONS', '*', SERVED],
  ['OPTIONS', '', 401],
  ...['GET', 'HEAD', 'POST', 'DELETE'].map((it) => [it, '*', 401] as [string, string, number]),
])('%s without a login and with the CORS origin "%s" gets %i', (method, origin, status) => {
  const variables = { X_ACCESS_CONTROL_ALLOW_ORIGIN: origin };
  expect(answersTo(`${method} /subjects`, null, variables)).toEqual(expected(status));
});

it.each(['NONE', 'BEARER', 'basic'])('the method %s is left for the service to judge', (method) => {
  const variables = { ...BASIC, X_AUTHENTICATION_METHOD: method };
  expect(loginOf(variables)).toBeNull();
  expect(variables).toEqual({ ...BASIC, X_AUTHENTICATION_METHOD: method });
});

it.each<[Texts, string]>([
  [{ '/jaas': `Other { ${MODULE} };` }, 'no JAAS file with its authentication realm "Callers"'],
  [{ '/jaas': `Callers { ${MODULE} ${MODULE} };` }, 'not a single PropertyFileLoginModule'],
  [{ '/jaas': `Callers { ${MODULE.replace('org.eclipse', 'com')} };` }, 'not a single'],
  [{ '/jaas': `Callers { ${MODULE.replace(/ file.*"/, '')} };` }, 'names /realm.properties'],
  ...['OBF:1v2j', 'CRYPT:anXX', 'MD:SHA-256:00', `MD5:${HASH}0`].map((it): [Texts, string] => [
    { '/users': `ann: ${it},writer` },
    'neither plain text nor an MD5 hash',
  ]),
])('the files %j are refused', (texts, reason) => {
  expect(() => loginOf({ ...BASIC }, texts)).toThrow(reason);
});

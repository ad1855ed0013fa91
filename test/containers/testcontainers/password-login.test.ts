/** A schema registry and a REST proxy with Basic authentication, whose JAAS file and password file the suite copies in. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { buildProgram } from '../../cli/program-process.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { DockerRun } from './docker-client.ts';
import { STORE, type Started, SuiteNetwork } from './suite-network.ts';

const directory = temporaryDirectory();
const hostFile = join(directory, 'users');
const jaas = (file: string, module = 'PropertyFileLoginModule'): string =>
  `Callers { org.eclipse.jetty.jaas.spi.${module} required file="${file}"; };`;
const OPTIONS = '-Djava.security.auth.login.config=/jaas';
const FILES = {
  jaas: jaas('/users'),
  // The hash is that of "abc" in RFC 1321.
  users:
    'ann: secret, guest, writer\nbob: MD5:900150983cd24fb0d6963f7d28e17f72,writer\neve: secret,guest',
};
const REGISTRY_VARIABLES = {
  [`${STORE}_BOOTSTRAP_SERVERS`]: 'kafka:9093',
  SCHEMA_REGISTRY_OPTS: OPTIONS,
  SCHEMA_REGISTRY_AUTHENTICATION_METHOD: 'BASIC',
  SCHEMA_REGISTRY_AUTHENTICATION_REALM: 'Callers',
  SCHEMA_REGISTRY_AUTHENTICATION_ROLES: 'owner,writer',
  SCHEMA_REGISTRY_AUTHENTICATION_SKIP_PATHS: '/schemas/*',
};
let run: DockerRun;
let network: SuiteNetwork;

beforeAll(async () => {
  buildProgram();
  writeFileSync(hostFile, FILES.users);
  run = await DockerRun.start(join(directory, 'none.sock'));
  network = new SuiteNetwork(run);
  await network.kafka('kafka');
});
afterAll(() => run.end());

async function statusOf({ port }: Started, path: string, login = ''): Promise<number> {
  const headers = login ? { authorization: `Basic ${btoa(login)}` } : {};
  return (await fetch(`http://127.0.0.1:${port}${path}`, { headers })).status;
}

it('the registry admits only a user with the right password and one of its roles', async () => {
  const registry = await network.registry(REGISTRY_VARIABLES, FILES);
  await network.logged(registry, /Server started/);
  const expected = {
    'ann:secret': 200,
    'bob:abc': 200,
    'eve:secret': 403,
    'ann:abc': 401,
    'joe:secret': 401,
    '': 401,
  };
  for (const [login, status] of Object.entries(expected))
    expect(await statusOf(registry, '/subjects', login), login).toBe(status);
  expect(await statusOf(registry, '/schemas/types')).toBe(200);
  expect(run.program.output).not.toContain('ignored');
});

it('the REST proxy admits every user with the role **', async () => {
  const variables = {
    KAFKAREST_OPTS: OPTIONS,
    KAFKA_REST_LISTENERS: 'http://0.0.0.0:9092',
    KAFKA_REST_BOOTSTRAP_SERVERS: 'kafka:9093',
    KAFKA_REST_AUTHENTICATION_METHOD: 'BASIC',
    KAFKA_REST_AUTHENTICATION_REALM: 'Callers',
    KAFKA_REST_AUTHENTICATION_ROLES: '**',
  };
  const proxy = await network.start('rest', 'confluentinc/cp-kafka-rest', variables, FILES);
  await network.logged(proxy, /Server started/);
  expect(await statusOf(proxy, '/topics', 'eve:secret')).toBe(200);
  expect(await statusOf(proxy, '/topics', 'eve:wrong')).toBe(401);
});

it.each([
  ['which was not copied into the container', { jaas: jaas(hostFile) }],
  ['is not a single PropertyFileLoginModule', { jaas: jaas('/users', 'LdapLoginModule') }],
  ['no JAAS file with its authentication realm', { jaas: FILES.jaas.replace('Callers', 'Other') }],
  ['is neither plain text nor an MD5 hash', { users: 'ann: CRYPT:anXXXXXXXXXXX,writer' }],
])('a login that cannot be applied fails the container: %s', async (reason, files) => {
  await expect(network.registry(REGISTRY_VARIABLES, { ...FILES, ...files })).rejects.toThrow(
    reason,
  );
});

it("a failed run names the registry's refusals, and the logins that have not succeeded since", async () => {
  const own = await DockerRun.start(join(directory, 'none.sock'));
  onTestFinished(() => void own.program.child.kill());
  const containers = new SuiteNetwork(own);
  await containers.kafka('kafka');
  const registry = await containers.registry(REGISTRY_VARIABLES, FILES);
  await containers.logged(registry, /Server started/);
  for (const login of ['', 'ann:wrong', 'eve:secret', 'bob:wrong', 'ann:secret'])
    await statusOf(registry, '/subjects/a/versions/1', login);
  expect((await own.end(3)).split('Possible causes:\n  ')[1]!.trim().split('\n  ')).toEqual([
    'a client requested subject a, which the schema registry did not have: register its schema first',
    'the schema registry refused the login of user bob: the user name or password is wrong',
    'the schema registry refused the login of user eve: it has no permitted role',
  ]);
});

// Tests real clients with each security protocol and SASL mechanism that they support. Valid logins must produce and
// consume a record, and invalid ones must be rejected. Each client is one process that reads one login per line and
// prints its outcome (see `node/logins.js`).
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '../../../support/free-port.js';
import { launcher } from '../../../support/process/odradek.js';
import { Program } from '../../../support/process/program.js';
import { startTarget } from '../../../support/process/target.js';
import { until } from '../../../support/until.js';
import { tryCase } from '../run-case.js';

const keystores = fileURLToPath(new URL('../../../fixtures/keystores', import.meta.url));
const topic = 'secured';
const mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'];
/** The timeout is long because some clients keep retrying for a while after they have been rejected. */
const loginTimeoutMs = 120_000;

const loginModules = {
  PLAIN: 'plain.PlainLoginModule required user_alice="alice-secret" user_bob="bob-secret"',
  'SCRAM-SHA-256': 'scram.ScramLoginModule required',
  'SCRAM-SHA-512': 'scram.ScramLoginModule required',
  OAUTHBEARER: 'oauthbearer.OAuthBearerLoginModule required',
};
const jaasTexts = ['sasl_plaintext', 'sasl_ssl'].flatMap((listener) =>
  Object.entries(loginModules).map(([mechanism, module]) => [
    `listener.name.${listener}.${mechanism.toLowerCase()}.sasl.jaas.config`,
    `org.apache.kafka.common.security.${module};`,
  ]),
);

/** Each listener is named after its security protocol. */
const protocols = ['SSL', 'SASL_PLAINTEXT', 'SASL_SSL'];

const configs = {
  'listener.security.protocol.map': ['PLAINTEXT', ...protocols]
    .map((name) => `${name}:${name}`)
    .concat('CONTROLLER:PLAINTEXT')
    .join(),
  'sasl.enabled.mechanisms': Object.keys(loginModules).join(','),
  'delegation.token.secret.key': 'token-secret',
  ...Object.fromEntries(jaasTexts),
  // Only the re-authentication case uses this listener and mechanism, because some clients lose the connection when a
  // session expires.
  'listener.name.sasl_plaintext.oauthbearer.connections.max.reauth.ms': '2000',
  'ssl.keystore.location': join(keystores, 'broker.p12'),
  'ssl.keystore.password': 'store-secret',
  'ssl.keystore.type': 'PKCS12',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};

/** Runs an `odradek` command against `server`, a listener of either kind of broker, and returns its stdout. */
export function odradek(server, ...words) {
  const args = [launcher, ...words, '--bootstrap-server', server];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`odradek ${words.join(' ')}: ${stderr || stdout}`);
  return stdout;
}

export class Client {
  constructor(context, name, program, portByProtocol, moreEnvironment = {}) {
    this.context = context;
    this.name = name;
    this.portByProtocol = portByProtocol;
    this.outcomes = [];
    this.loginCount = 0;
    const environment = {
      CA_FILE: join(keystores, 'ca.pem'),
      TOPIC: topic,
      DIRECTORY: context.directory,
      ...moreEnvironment,
    };
    this.program = new Program(name, program, environment, ([kind, ...words]) => {
      if (kind === 'outcome') this.outcomes.push(words.join(' '));
      return kind === 'outcome';
    });
  }

  /**
   * Checks one login. `wanted` is `in`, `authentication` or `authorization`. `login` is protocol, mechanism, user,
   * password and seconds.
   */
  expect(wanted, what, ...login) {
    return this.check(wanted, what, login, 1);
  }

  /** Like `expect`, but with retries: Apache Kafka's brokers apply a change shortly after it is acknowledged. */
  expectSoon(wanted, what, ...login) {
    return this.check(wanted, what, login, 10);
  }

  check(wanted, what, login, triesMax) {
    return tryCase(this.context, `${this.name}-${what}`, async () => {
      for (let tries = 1; ; tries++) {
        const outcome = await this.logIn(...login);
        if (outcome.split(' ')[0] === wanted) return;
        if (tries === triesMax) throw new Error(`${outcome} instead of ${wanted}`);
      }
    });
  }

  async logIn(protocol, mechanism = '', user = '', password = '', seconds = '') {
    // A Kerberos client names the listener's service in place of a password, and needs a host name.
    const server =
      mechanism === 'GSSAPI'
        ? `localhost:${this.portByProtocol.get(password)}`
        : `127.0.0.1:${this.portByProtocol.get(protocol)}`;
    // Outcomes are matched by index, so that a late one is not attributed to the next login.
    const index = this.loginCount++;
    this.program.command([server, protocol, mechanism, user, password, seconds].join('\t'));
    await until(`an outcome of ${this.name}`, loginTimeoutMs, () => {
      this.program.assertAlive();
      return this.outcomes.length > index;
    });
    return this.outcomes[index];
  }
}

/** The clients whose SCRAM implementation supports delegation tokens. */
const withTokens = ['java', 'franz-go'];

/** Returns an unsecured JWT, which a listener accepts if it has no keys for verifying signatures. */
function unsignedToken(sub) {
  const now = Math.floor(Date.now() / 1000);
  const parts = [{ alg: 'none' }, { sub, iat: now, exp: now + 3600 }];
  const texts = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'));
  return `${texts.join('.')}.`;
}

async function runClient(client, server) {
  const isPlainOnly = client.name.endsWith('-plain');
  await client.expect('in', 'ssl', 'SSL');
  for (const protocol of ['SASL_PLAINTEXT', 'SASL_SSL']) {
    for (const mechanism of isPlainOnly ? ['PLAIN'] : mechanisms) {
      const what = `${protocol}-${mechanism}`.toLowerCase();
      await client.expect('in', what, protocol, mechanism, 'alice', 'alice-secret');
    }
  }
  await client.expect('authentication', 'wrong-plain', 'SASL_SSL', 'PLAIN', 'alice', 'wrong');
  await client.expect('authorization', 'no-acl', 'SASL_SSL', 'PLAIN', 'bob', 'bob-secret');
  if (isPlainOnly) return;
  const [, scram256, scram512] = mechanisms;
  const anybody = ['SASL_PLAINTEXT', scram256];
  await client.expect('authentication', 'wrong-scram', ...anybody, 'alice', 'wrong');
  await client.expect('authentication', 'unknown-user', ...anybody, 'dave', 'wrong');
  const name = `carol-${client.name}`;
  const login = ['SASL_SSL', scram512, name];
  await client.expect('in', 'first-password', ...login, 'first');
  odradek(server.bootstrap, 'users', 'set', `${name}:second`);
  await client.expectSoon('in', 'changed-password', ...login, 'second');
  await client.expectSoon('authentication', 'old-password', ...login, 'first');
  const bearer = ['OAUTHBEARER', 'alice', unsignedToken('alice')];
  await client.expect('in', 'oauthbearer', 'SASL_SSL', ...bearer);
  // kafkajs keeps sending while it re-authenticates, which Apache Kafka rejects too. The others run for over three
  // sessions.
  if (client.name === 'kafkajs') return;
  await client.expect('in', 're-authentication', 'SASL_PLAINTEXT', ...bearer, 7);
  if (!withTokens.includes(client.name)) return;
  const secured = `127.0.0.1:${client.portByProtocol.get('SASL_PLAINTEXT')}`;
  const alice = ['--user', 'alice:alice-secret', '--json'];
  const [{ tokenId, hmac }] = JSON.parse(odradek(secured, 'tokens', 'create', ...alice));
  await client.expectSoon('in', 'delegation-token', 'SASL_SSL', 'TOKEN', tokenId, hmac);
  odradek(secured, 'tokens', 'expire', '--hmac', hmac, ...alice);
  await client.expectSoon('authentication', 'expired-token', 'SASL_SSL', 'TOKEN', tokenId, hmac);
}

/**
 * `programs` maps each client's name to its command. A client whose name ends in `-plain` is tested with PLAIN only.
 */
export async function runSecuritySuite(context, programs) {
  const portByProtocol = new Map();
  for (const protocol of protocols) portByProtocol.set(protocol, await freePort());
  context.server = await startTarget(context.target, join(context.directory, 'data'), {
    configs,
    listeners: portByProtocol,
  });
  const { server } = context;
  const { bootstrap } = server;
  const names = Object.keys(programs);
  odradek(bootstrap, 'topics', 'create', topic, '-p', '1');
  const users = ['alice', ...names.map((name) => `carol-${name}`)];
  const principals = users.flatMap((user) => ['--allow-principal', `User:${user}`]);
  odradek(bootstrap, 'acls', 'add', '--topic', topic, '--group', '*', ...principals);
  odradek(bootstrap, 'users', 'set', 'alice:alice-secret');
  for (const name of names) odradek(bootstrap, 'users', 'set', `carol-${name}:first`);
  const clients = names.map((name) => new Client(context, name, programs[name], portByProtocol));
  await Promise.all(clients.map((client) => runClient(client, server)));
  for (const client of clients) await client.program.kill();
}

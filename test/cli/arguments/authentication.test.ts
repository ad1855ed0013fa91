/** Tests commands that authenticate to brokers started with `startBroker({ users, tls })`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

const users = { alice: 'alice-secret', 'böb "b"': 'p=a,s\\s:"ö' };
let directory = '';
let encrypted: Broker;
let plain: Broker;

beforeAll(async () => {
  directory = temporaryDirectory();
  encrypted = await startBroker({ port: 0, users, tls: true });
  plain = await startBroker({ port: 0, users });
});
afterAll(() => Promise.all([encrypted.stop(), plain.stop()]));

async function run(broker: Broker, words: readonly string[]): Promise<string> {
  const all = [...words, '--bootstrap-server', broker.bootstrapServers];
  const { stdout, stderr } = await runCommand(all, [], () => runCommandLine(all));
  return stdout.toString() + stderr;
}

const LIST = ['topics', 'list'];

describe('commands', () => {
  it('commands authenticate with and without TLS', async () => {
    const trust = ['--tls-ca', encrypted.tls!.caFile];
    for (const [name, password] of Object.entries(users)) {
      const login = ['--user', `${name}:${password}`];
      expect(await run(plain, [...LIST, ...login])).toBe('no topics\n');
      expect(await run(encrypted, [...LIST, ...trust, ...login])).toBe('no topics\n');
    }
  });

  it('commands accept a Java client properties file', async () => {
    for (const broker of [plain, encrypted]) {
      for (const name of Object.keys(users)) {
        const file = join(directory, 'client.properties');
        const properties = Object.entries(broker.clientSettings(name).java);
        const lines = properties.map(
          ([key, value]) => `${key}=${value.replaceAll('\\', '\\\\')}\n`,
        );
        writeFileSync(file, lines.join(''));
        expect(await run(broker, [...LIST, '--command-config', file])).toBe('no topics\n');
        const versions = ['kafka-broker-api-versions', '--command-config', file];
        expect(await run(broker, versions)).toContain('Produce(0)');
      }
    }
  });

  const OAUTH = 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER';
  const OAUTH_MODULE = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule';

  it.each([
    ['security.protocol=TLS', ':1: security.protocol: TLS is not one of'],
    ['security.protocol=SSL\nssl.truststore.location=/no/such', ':2: ssl.truststore.location: '],
    [`${OAUTH}\nsasl.jaas.config=${OAUTH_MODULE} required;`, ':3: sasl.jaas.config: the token has'],
    [
      `${OAUTH}\nsasl.jaas.config=${OAUTH_MODULE} required;\nsasl.oauthbearer.token.endpoint.url=file:///no/such`,
      ':4: sasl.oauthbearer.token.endpoint.url: ',
    ],
    [
      'security.protocol=SASL_PLAINTEXT\nsasl.kerberos.ticket.renew.jitter=x\n' +
        'sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required;',
      ':2: Invalid value x for configuration sasl.kerberos.ticket.renew.jitter',
    ],
  ])('an error about a client property names its line in %j', async (text, message) => {
    const file = join(directory, 'invalid.properties');
    writeFileSync(file, text);
    await expect(run(plain, [...LIST, '--command-config', file])).rejects.toThrow(file + message);
  });

  it.each(['ssl.ca.location', 'ssl.certificate.location', 'ssl.key.location'])(
    "an error about the file of librdkafka's %s has that name and its line",
    async (key) => {
      const [file, pem] = [join(directory, 'invalid.properties'), join(directory, 'invalid.pem')];
      writeFileSync(pem, 'no PEM');
      writeFileSync(file, `security.protocol=ssl\n${key}=${pem.replaceAll('\\', '/')}`);
      const listed = run(encrypted, [...LIST, '--command-config', file]);
      await expect(listed).rejects.toThrow(`${file}:2: ${key}: `);
    },
  );

  it.each(['PLAIN', 'SCRAM-SHA-512'])(
    "commands accept librdkafka's properties with %s",
    async (name) => {
      const file = join(directory, 'librdkafka.properties');
      const lines = [
        'security.protocol=sasl_ssl',
        `sasl.mechanisms=${name}`,
        'sasl.username=alice',
        'sasl.password=alice-secret',
        `ssl.ca.location=${encrypted.tls!.caFile.replaceAll('\\', '/')}`,
      ];
      writeFileSync(file, lines.join('\r\n'));
      expect(await run(encrypted, [...LIST, '--command-config', file])).toBe('no topics\n');
    },
  );

  it('a TLS connection that closes before any response gets no hint', async () => {
    await using kafka = await startTestBroker({ tls: true });
    kafka.faults.add({ api: 'ApiVersions', connection: 'close' });
    const words = [...LIST, '-b', kafka.bootstrapServers, '--tls-ca', kafka.tls!.caFile];
    await expect(runCommand(words, [], runCommandLine)).rejects.toThrow(/closed the connection$/);
  });

  it('commands explain TLS and authentication failures', async () => {
    const trust = ['--tls-ca', encrypted.tls!.caFile];
    const why = 'closed the connection: it may require authentication (--user)';
    await expect(run(plain, LIST)).rejects.toThrow(why);
    await expect(run(encrypted, LIST)).rejects.toThrow(
      /before any response: it is not ready, or it requires TLS \(--tls-ca\)$/,
    );
    await expect(run(encrypted, [...LIST, ...trust])).rejects.toThrow(why);
    await expect(run(encrypted, [...LIST, '--tls'])).rejects.toThrow('untrusted certificate');
    await expect(run(plain, [...LIST, '--tls'])).rejects.toThrow(/TLS/);
    await expect(run(plain, [...LIST, '--user', 'alice:wrong'])).rejects.toThrow(
      'as alice: Authentication failed: Invalid username or password',
    );
    await expect(run(plain, [...LIST, '--user', 'alice'])).rejects.toThrow('ODRADEK_PASSWORD');
    const login = ['--user', 'alice:alice-secret'];
    await expect(run(plain, ['tokens', 'create', ...login])).rejects.toThrow(
      'delegation tokens are disabled: set delegation.token.secret.key on the broker (DELEGATION_TOKEN_AUTH',
    );
  });
});

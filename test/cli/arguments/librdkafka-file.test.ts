/** Tests `--command-config` with the files of librdkafka's clients. */
import { createPrivateKey } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { clientOptions } from '../../../src/cli/client-options.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

const directory = temporaryDirectory().replaceAll('\\', '/');
const commandConfig = join(directory, 'client.properties');
const fixture = (name: string): string =>
  fileURLToPath(new URL(`../../fixtures/keystores/${name}`, import.meta.url)).replaceAll('\\', '/');
const inline = (name: string): string =>
  readFileSync(fixture(name), 'utf8').replace(/\r?\n/g, '\\n');
const SILENT = 'no topics\n';
let broker: Broker;

beforeAll(async () => {
  broker = await startBroker({
    config: {
      listeners: ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT'].map((it) => `${it}://127.0.0.1:0`).join(),
      'ssl.keystore.location': fixture('broker.p12'),
      'ssl.keystore.password': 'store-secret',
      'ssl.truststore.location': fixture('truststore.jks'),
      'ssl.truststore.password': 'store-secret',
      'ssl.client.auth': 'required',
      // A list of ciphers applies only up to TLS 1.2.
      'ssl.enabled.protocols': 'TLSv1.2',
      'sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER',
      'listener.name.sasl_plaintext.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="a secret";',
      'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config':
        'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;',
    },
  });
});
afterAll(() => broker.stop());

function write(name: string, content: string | Buffer): string {
  writeFileSync(`${directory}/${name}`, content);
  return `${directory}/${name}`;
}

/** Lists the topics through a listener, and returns all output. */
async function list(
  protocol: string,
  lines: readonly string[],
  ...words: string[]
): Promise<string> {
  const { port } = broker.listeners.find(({ name }) => name === protocol.toUpperCase())!;
  writeFileSync(commandConfig, [...lines, `security.protocol=${protocol}`].join('\n'));
  const options = ['-b', `127.0.0.1:${port}`, '--command-config', commandConfig, ...words];
  const { stdout, stderr } = await runCommand(['topics', 'list', ...options]);
  return stdout.toString() + stderr;
}

describe('the address', () => {
  function addressOf(text: string, bootstrapServer?: string): string {
    writeFileSync(commandConfig, text);
    return clientOptions({ commandConfig, bootstrapServer }, {}).bootstrapServers;
  }

  it.each([
    ['metadata.broker.list=a:1,b:2 ', 'a:1,b:2'],
    ['metadata.broker.list=a:1, b:2,', 'a:1,b:2'],
    ['bootstrap.servers=a:1, b:2\nmetadata.broker.list=a:1,b:2', 'a:1,b:2'],
    ['bootstrap.servers=a:1\nspring.kafka.bootstrap-servers=b:2', 'a:1'],
  ])('the address of %j is %s', (text, address) => {
    expect(addressOf(text)).toBe(address);
  });

  it.each([
    [
      'bootstrap.servers=a:1\nmetadata.broker.list=b:2',
      ':2: metadata.broker.list: bootstrap.servers names other brokers',
    ],
    ['bootstrap.server=a:1', ':1: bootstrap.server: this is not read as the address'],
    ['metadata.brokers.list=a:1', 'set bootstrap.servers, or use -b'],
    ['spring.kafka.bootstrap-servers=a:1', 'set bootstrap.servers, or use -b'],
  ])('%j does not send the command to the default broker', (text, message) => {
    expect(() => addressOf(text)).toThrow(message);
    expect(addressOf(text, 'c:3')).toBe('c:3');
  });
});

describe('PEM files', () => {
  const CA = `ssl.ca.location=${fixture('ca.pem')}`;
  const CERTIFICATE = `ssl.certificate.location=${fixture('chain.pem')}`;
  const OWN = [CERTIFICATE, `ssl.key.location=${fixture('key-plain.pem')}`];
  const DER = `ssl.ca.location=${write('ca.der', Buffer.of(0x30, 0x82, 0, 1))}`;

  it('a connection without TLS reads no PEM file', async () => {
    const lines = [DER, `ssl.key.location=${directory}/ca.der/key.pem`, 'ssl.crl.location=crl.pem'];
    expect(await list('plaintext', lines)).toBe(SILENT);
  });

  it("--tls-ca replaces the file's CA, which is not read", async () => {
    expect(await list('ssl', [DER, ...OWN], '--tls-ca', fixture('ca.pem'))).toBe(SILENT);
  });

  it.each([
    [DER, 'ca.der is binary, but must be a PEM file'],
    ['ssl.ca.location=absent.pem', 'cannot read absent.pem'],
    [`ssl.ca.location=${directory}/ca.der/ca.pem`, 'cannot read'],
    [`ssl.ca.location=${directory}`, `run "openssl rehash ${directory}", or name a file`],
    ['ssl.crl.location=crl.pem', 'revocation lists are not supported'],
  ])('a TLS connection refuses an unusable file, with its line (%#)', async (line, message) => {
    const listed = list('ssl', [line, ...OWN]);
    await expect(listed).rejects.toThrow(`${commandConfig}:1: ${line.split('=')[0]}: `);
    await expect(listed).rejects.toThrow(message);
  });

  it('the CA may be a directory with hashed names', async () => {
    mkdirSync(`${directory}/certs`);
    write('certs/0a1b2c3d.0', readFileSync(fixture('ca.pem')));
    write('certs/java.der', Buffer.of(0));
    expect(await list('ssl', [`ssl.ca.location=${directory}/certs`, ...OWN])).toBe(SILENT);
  });

  it('certificates and keys may be in the file', async () => {
    const lines = [
      `ssl.ca.pem=${inline('ca.pem')}`,
      `ssl.certificate.pem=${inline('chain.pem')}`,
      `ssl.key.pem=${inline('key-plain.pem')}`,
    ];
    expect(await list('ssl', lines)).toBe(SILENT);
  });

  it.each(['aes-256-cbc', 'des-ede3-cbc'])(
    "a key may have OpenSSL's traditional %s",
    async (cipher) => {
      const key = createPrivateKey(readFileSync(fixture('key-plain.pem')));
      const type = key.asymmetricKeyType === 'rsa' ? 'pkcs1' : 'sec1';
      const pem = key.export({ type, format: 'pem', cipher, passphrase: 'secret' }).toString();
      const lines = [
        CA,
        CERTIFICATE,
        `ssl.key.location=${write('key.pem', pem.replaceAll('\n', '\r\n'))}`,
      ];
      expect(await list('ssl', [...lines, 'ssl.key.password=secret '])).toBe(SILENT);
      await expect(list('ssl', lines)).rejects.toThrow('ssl.key.password is not set');
      await expect(list('ssl', [...lines, 'ssl.key.password=x'])).rejects.toThrow(
        'may be incorrect',
      );
    },
  );

  it("ssl.cipher.suites may have OpenSSL's syntax", async () => {
    const withCiphers = (text: string) => list('ssl', [CA, ...OWN, `ssl.cipher.suites=${text}`]);
    expect(await withCiphers('ECDHE+AESGCM:!aNULL')).toBe(SILENT);
    await expect(withCiphers('DHE-DSS-AES256-GCM-SHA384')).rejects.toThrow('handshake failure');
    await expect(withCiphers('NOSUCH')).rejects.toThrow('unknown cipher suite NOSUCH');
  });
});

describe('SASL', () => {
  it('the spaces after a credential are dropped, as by kcat', async () => {
    const lines = ['sasl.mechanisms=PLAIN ', 'sasl.username=alice \t', 'sasl.password=a secret  '];
    expect(await list('sasl_plaintext', lines)).toBe(SILENT);
  });

  it('the OIDC method fetches a token with the client credentials', async () => {
    const part = (json: object) => Buffer.from(JSON.stringify(json)).toString('base64url');
    const iat = Math.floor(Date.now() / 1000);
    const token = `${part({ alg: 'none' })}.${part({ sub: 'alice', iat, exp: iat + 3600 })}.`;
    const logins: unknown[] = [];
    const issuer = createServer(({ headers }, response) => {
      logins.push(headers.authorization);
      response.setHeader('connection', 'close').end(JSON.stringify({ access_token: token }));
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void issuer.close());
    await once(issuer, 'listening');
    const lines = [
      'sasl.mechanisms=OAUTHBEARER',
      'sasl.oauthbearer.method=oidc',
      'sasl.oauthbearer.client.id=shop',
      'sasl.oauthbearer.client.secret=secret',
      'sasl.oauthbearer.extensions=cluster=a,pool=b',
      `sasl.oauthbearer.token.endpoint.url=http://127.0.0.1:${(issuer.address() as AddressInfo).port}`,
    ];
    expect(await list('sasl_plaintext', lines)).toBe(SILENT);
    expect(logins).toEqual([`Basic ${btoa('shop:secret')}`]);
    expect(
      clientOptions({ commandConfig, bootstrapServer: 'a:1' }, {}).properties!.get(
        'sasl.jaas.config',
      ),
    ).toContain('extension_cluster=a extension_pool=b');
  });
});

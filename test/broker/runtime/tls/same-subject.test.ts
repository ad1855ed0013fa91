/**
 * Certificates that have their CA's subject, which OpenSSL takes for self-signed. The reference is OpenSSL's own verdict
 * on a twin that differs only in its subject, so the comparison follows the security level of each Node version.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import {
  type ConnectionOptions,
  connect,
  createServer as createTlsServer,
  type SecureContextOptions,
  type SecureVersion,
  type TLSSocket,
} from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { Handshakes } from '../../../../src/broker/runtime/tls/handshakes.ts';
import { sendHttpRequest } from '../../../../src/http/http-request.ts';
import { type ConfigOptions, startBroker } from '../../../../src/index.ts';
import { clientTlsOf, connectTls, tlsProblemOf } from '../../../../src/platform/tls/client-tls.ts';
import { certificatesOf } from '../../../../src/platform/tls/pem.ts';
import { SameSubjectVerifier } from '../../../../src/platform/tls/same-subject.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { tryCreateTopicOverTcp } from '../../../support/create-topic.ts';
import { TcpClient } from '../../../support/tcp-client.ts';

type Case = Readonly<Record<'signer' | 'signerKey' | 'key' | 'same' | 'twin', string>>;

/** Every signer has the same subject. `make-same-subject.sh` describes the cases. */
const CASES: Readonly<Record<string, Case>> = JSON.parse(
  readFileSync(new URL('../../../fixtures/keystores/same-subject.json', import.meta.url), 'utf8'),
);
const GOOD = CASES['an address']!;
const OTHER = CASES['both purposes']!;
const VERSIONS: readonly SecureVersion[] = ['TLSv1.3', 'TLSv1.2'];
const ADMITTED = 'admitted as CN=shared,O=Odradek';
/** Lets the other side of a test present a weak certificate. */
const ANY_STRENGTH = { ciphers: 'DEFAULT:@SECLEVEL=0' };

const VALID: readonly string[] = [
  'version 1 with RSA',
  'an address',
  'both purposes',
  'Ed25519',
  'RSA-PSS',
  'another key type than the signer',
  'an intermediate CA',
  'a root that signed itself with SHA-1',
  'a signer with another purpose',
  'an unknown extension',
];
const VALID_FOR = {
  client: [...VALID, 'only clientAuth'],
  server: [...VALID, 'only serverAuth', "only Netscape's server type"],
};
/** OpenSSL accepts these at security level 1, which Node 20 has, and refuses them at level 2. */
const LEVEL_DEPENDENT: readonly string[] = [
  'a key of 1024 bits',
  'a signer with a key of 1024 bits',
];
/** OpenSSL lets a trusted root of version 1 sign, but nothing distinguishes it from a pinned leaf. */
const VERSION_1_SIGNER = 'a pinned leaf of version 1 as signer';

async function listen(server: Server): Promise<number> {
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

function optionsTrusting(...ca: string[]): ConstructorParameters<typeof Handshakes>[0] {
  const context = { key: GOOD.key, cert: GOOD.twin, ca, allowPartialTrustChain: true };
  return { context, ownCertificates: [] };
}

type Visit = { readonly verdict: string; readonly isResumed: boolean; readonly session: Buffer };

/** Connects once, and returns the listener's verdict after the connection has closed. */
async function visit(handshakes: Handshakes, options: ConnectionOptions): Promise<Visit> {
  const server = createServer();
  const verdict = new Promise<string>((resolve) => {
    server.once('connection', (accepted) => {
      handshakes.begin(
        accepted,
        ({ socket, subject }) => {
          socket.on('error', () => {}).end('served');
          resolve(`admitted as ${subject}`);
        },
        resolve,
      );
    });
  });
  const port = await listen(server);
  const address = { port, host: '127.0.0.1', rejectUnauthorized: false };
  const socket = connect({ ...address, ...ANY_STRENGTH, ...options }).resume();
  let [isResumed, session]: [boolean, Buffer] = [false, Buffer.alloc(0)];
  socket.on('secureConnect', () => (isResumed = socket.isSessionReused()));
  socket.on('session', (it) => (session = it));
  await new Promise((resolve) => socket.on('error', () => {}).on('close', resolve));
  return { verdict: await verdict, isResumed, session };
}

async function listenerVerdict(trusted: string[], options: ConnectionOptions): Promise<string> {
  return (await visit(new Handshakes(optionsTrusting(...trusted), 'required'), options)).verdict;
}

/** Connects Odradek's client to a server that has this certificate. Returns the verdict, and what the server received. */
async function clientVerdict(
  trusted: string,
  options: SecureContextOptions,
  properties: Record<string, string> = { 'ssl.endpoint.identification.algorithm': '' },
): Promise<{ readonly verdict: string; readonly received: string }> {
  const server = createTlsServer({ ...ANY_STRENGTH, ...options });
  const received = new Promise<string>((resolve) => {
    server.on('tlsClientError', () => resolve(''));
    server.on('secureConnection', (socket: TLSSocket) => {
      let text = '';
      socket.on('data', (data) => (text += data)).on('error', () => {});
      socket.on('close', () => resolve(text));
    });
  });
  const store = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': trusted };
  const tls = clientTlsOf(new Map(Object.entries({ ...store, ...properties })));
  const socket = connectTls('127.0.0.1', await listen(server), tls).end('password');
  const verdict = await once(socket.resume(), 'secureConnect').then(
    () => 'accepted',
    (error: Error) => `refused: ${tlsProblemOf(error)}`,
  );
  return { verdict, received: await received };
}

it.each(Object.entries(CASES))(
  "a listener judges a client certificate with its CA's subject as it judges another: %s",
  async (name, { signer, key, same, twin }) => {
    for (const clientAuth of ['required', 'requested'] as const) {
      const handshakes = new Handshakes(optionsTrusting(signer), clientAuth);
      for (const maxVersion of VERSIONS) {
        const reference = await visit(handshakes, { key, cert: twin, maxVersion });
        const isValid = reference.verdict.startsWith('admitted') && name !== VERSION_1_SIGNER;
        if (!LEVEL_DEPENDENT.includes(name))
          expect(isValid, reference.verdict).toBe(VALID_FOR.client.includes(name));
        for (const cert of [same, same + signer]) {
          const { verdict } = await visit(handshakes, { key, cert, maxVersion });
          expect(verdict).toMatch(isValid ? ADMITTED : /^TLS handshake: /);
        }
      }
    }
  },
);

it.each(Object.entries(CASES))(
  "a client judges a broker certificate with its CA's subject as it judges another: %s",
  async (name, { signer, key, same, twin }) => {
    for (const maxVersion of VERSIONS) {
      const reference = await clientVerdict(signer, { key, cert: twin, maxVersion });
      const isValid = reference.verdict === 'accepted' && name !== VERSION_1_SIGNER;
      if (!LEVEL_DEPENDENT.includes(name))
        expect(isValid, reference.verdict).toBe(VALID_FOR.server.includes(name));
      expect(await clientVerdict(signer, { key, cert: same, maxVersion })).toEqual(
        isValid
          ? { verdict: 'accepted', received: 'password' }
          : { verdict: expect.stringMatching(/^refused: /), received: '' },
      );
    }
  },
);

it.each(['client', 'server'] as const)(
  "the checks of a %s's certificate with its CA's subject do not rely on which error OpenSSL reports",
  (role) => {
    const trusted = Object.entries(CASES).filter(
      ([name, { signer, same }]) =>
        !LEVEL_DEPENDENT.includes(name) &&
        new SameSubjectVerifier({ ca: signer }).verify(certificatesOf(same)[0]!, role).isTrusted,
    );
    expect(trusted.map(([name]) => name)).toEqual(VALID_FOR[role]);
  },
);

it.each([
  ['expired', 'CERT_HAS_EXPIRED'],
  ['only serverAuth', 'INVALID_PURPOSE'],
  ['SHA-1', 'its signature algorithm is weak'],
  ['a signer with a key of 768 bits', 'key too small'],
  ['an expired signer', 'its signer is expired or not yet valid'],
  ['a pinned leaf as signer', 'its signer is not a CA'],
  ['a name outside the constraints', 'its signer has the extension 2.5.29.30'],
])(
  "a listener names its reason to refuse a certificate with its CA's subject: %s",
  async (name, reason) => {
    const { signer, key, same } = CASES[name]!;
    expect(await listenerVerdict([signer], { key, cert: same })).toContain(reason);
  },
);

it("a self-signed certificate with a trusted CA's subject is refused in both directions", async () => {
  const { signer, signerKey } = CASES['a pinned leaf as signer']!;
  const identity = { key: signerKey, cert: signer };
  expect(await listenerVerdict([GOOD.signer], identity)).toBe(
    'TLS handshake: DEPTH_ZERO_SELF_SIGNED_CERT',
  );
  expect(await clientVerdict(GOOD.signer, identity)).toEqual({
    verdict: expect.stringMatching(/^refused: self-signed certificate/),
    received: '',
  });
});

it("another CA with a trusted CA's subject certifies no peer, even if the peer sends it", async () => {
  const reason =
    /the certificate has its issuer's subject, and no certificate in the trust store has signed it/;
  for (const cert of [OTHER.same, OTHER.same + OTHER.signer, OTHER.same + GOOD.signer]) {
    const identity = { key: OTHER.key, cert };
    expect(await listenerVerdict([GOOD.signer], identity)).toMatch(reason);
    expect(await clientVerdict(GOOD.signer, identity)).toEqual({
      verdict: expect.stringMatching(reason),
      received: '',
    });
  }
});

it('a trust store may have several certificates with the subject, and only the signer counts', async () => {
  const pinned = CASES['a pinned leaf as signer']!;
  const trusted = [pinned.signer, CASES['an expired signer']!.signer, OTHER.signer, GOOD.signer];
  for (const { key, same } of [GOOD, OTHER])
    expect(await listenerVerdict(trusted, { key, cert: same })).toBe(ADMITTED);
  expect(await listenerVerdict(trusted, { key: pinned.key, cert: pinned.same })).toContain(
    'its signer is not a CA',
  );
});

it("a client checks the host name of a broker certificate with its CA's subject", async () => {
  expect(await clientVerdict(GOOD.signer, { key: GOOD.key, cert: GOOD.same }, {})).toEqual({
    verdict: 'accepted',
    received: 'password',
  });
  expect(await clientVerdict(OTHER.signer, { key: OTHER.key, cert: OTHER.same }, {})).toEqual({
    verdict: expect.stringContaining('does not match'),
    received: '',
  });
});

it.each(VERSIONS)(
  "a resumed session of %s keeps the verdict on a certificate with its CA's subject, until its CA is removed",
  async (maxVersion) => {
    const handshakes = new Handshakes(optionsTrusting(GOOD.signer), 'required');
    const identity = { key: GOOD.key, cert: GOOD.same, maxVersion };
    const { session } = await visit(handshakes, identity);
    expect(await visit(handshakes, { session, maxVersion })).toMatchObject({
      verdict: ADMITTED,
      isResumed: true,
    });
    const refused = await visit(handshakes, { key: OTHER.key, cert: OTHER.same, maxVersion });
    expect(await visit(handshakes, { session: refused.session, maxVersion })).toMatchObject({
      verdict: refused.verdict,
      isResumed: true,
    });
    handshakes.renew(optionsTrusting(OTHER.signer));
    expect((await visit(handshakes, { ...identity, session })).verdict).toContain('has signed it');
  },
);

it.each(['required', 'requested'])(
  "a certificate with its CA's subject gives its principal, and follows a reloaded trust store (%s)",
  async (clientAuth) => {
    const config: ConfigOptions = {
      listeners: 'SSL://127.0.0.1:0,PLAINTEXT://127.0.0.1:0',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': GOOD.key,
      'ssl.keystore.certificate.chain': GOOD.twin,
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': GOOD.signer,
      'ssl.client.auth': clientAuth,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:CN=shared,O=Odradek',
    };
    const broker = await startBroker({ config });
    onTestFinished(() => broker.stop());
    const open = async (key: string, cert: string): Promise<TcpClient> => {
      const { port, host } = broker.listeners[0]!;
      const socket = connect({ port, host, ca: GOOD.signer, key, cert });
      const client = await TcpClient.over(socket, 'secureConnect');
      onTestFinished(() => client.close());
      return client;
    };
    const create = async (key: string, cert: string, topic: string): Promise<number> =>
      tryCreateTopicOverTcp(await open(key, cert), topic);

    expect(await create(GOOD.key, GOOD.same, 'a')).toBe(ErrorCode.NONE);
    expect(await create(GOOD.key, GOOD.twin, 'b')).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    await expect(create(OTHER.key, OTHER.same, 'c')).rejects.toThrow('was closed');

    const name = 'listener.name.ssl.ssl.truststore.certificates';
    const configs = [{ name, configOperation: 0, value: OTHER.signer }];
    const resources = [{ resourceType: 4, resourceName: '1', configs }];
    const admin = await open(GOOD.key, GOOD.same);
    const { responses } = await admin.request('IncrementalAlterConfigs', 1, { resources });
    expect(responses[0]!.errorCode).toBe(ErrorCode.NONE);
    expect(await create(OTHER.key, OTHER.same, 'c')).toBe(ErrorCode.NONE);
    await expect(create(GOOD.key, GOOD.same, 'd')).rejects.toThrow('was closed');
  },
);

it("an HTTPS request says that a certificate with its CA's subject counts as self-signed", async () => {
  const port = await listen(createTlsServer({ key: GOOD.key, cert: GOOD.same }));
  const request = { method: 'GET', headers: {}, body: null, ca: GOOD.signer };
  await expect(sendHttpRequest(new URL(`https://127.0.0.1:${port}`), request)).rejects.toThrow(
    /self-signed certificate.* it needs a subject that differs from the CA's/,
  );
});

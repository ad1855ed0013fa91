/** SASL GSSAPI on a real listener, with tickets that the test issues. Real clients and a KDC are in the client suite. */
import { randomBytes } from 'node:crypto';
import fs, { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { expect, it, onTestFinished, vi } from 'vitest';
import { KafkaConfig } from '../../../../src/broker/core/config/kafka-config.ts';
import { Replay } from '../../../../src/broker/recorder/replay.ts';
import { ThreadSaslWorker } from '../../../../src/broker/runtime/sasl-worker.ts';
import { securityChangeError } from '../../../../src/broker/security/authentication/check-access-config.ts';
import { startBroker } from '../../../../src/index.ts';
import { Initiator } from '../../../../src/platform/kerberos/protocol/initiator.ts';
import { ConfigResourceType } from '../../../../src/protocol/config/resource-type.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { KERBEROS_MODULE, PLAIN_MODULE } from '../../../../src/protocol/sasl/login-modules.ts';
import {
  fileWriter,
  issueTicket,
  keytabBytes,
  keytabEntry,
  principal,
  type TicketOptions,
} from '../../../platform/kerberos/test-realm.ts';
import { framed, TcpClient } from '../../../support/tcp-client.ts';

const JAAS_KEY = 'listener.name.sasl_plaintext.gssapi.sasl.jaas.config';
const REFUSED =
  'Authentication failed during authentication due to invalid credentials with SASL mechanism GSSAPI';

function newInitiator(options: TicketOptions = {}): Initiator {
  return new Initiator(issueTicket(Date.now(), options), Date.now(), randomBytes);
}

function keytabLogin(keytab: string): string {
  return `${KERBEROS_MODULE} required useKeyTab=true keyTab=${JSON.stringify(keytab)} principal="kafka/localhost@ODRADEK.TEST";`;
}

async function start(config: Record<string, string> = {}, isRecorded = false) {
  const write = fileWriter();
  vi.stubEnv('KRB5_CONFIG', write('krb5.conf', ''));
  onTestFinished(() => void vi.unstubAllEnvs());
  const keytab = write('keytab', keytabBytes(keytabEntry()));
  const record = `${keytab}.recording`;
  const broker = await startBroker({
    logLevel: 'silent',
    ...(isRecorded && { record }),
    config: {
      listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
      'security.inter.broker.protocol': 'SASL_PLAINTEXT',
      'connection.failed.authentication.delay.ms': 0,
      'delegation.token.secret.key': 'secret',
      [JAAS_KEY]: keytabLogin(keytab),
      ...config,
    },
  });
  onTestFinished(() => broker.stop());
  const open = async (handshakeVersion = 1): Promise<TcpClient> => {
    const client = await TcpClient.open(broker.listeners[0]!.port);
    onTestFinished(() => client.close());
    await client.request('SaslHandshake', handshakeVersion, { mechanism: 'GSSAPI' });
    return client;
  };
  /** Returns the name of the authenticated principal, or else the broker's error message. */
  const logIn = async (initiator: Initiator): Promise<string | null> => {
    const client = await open();
    for (let step = { token: initiator.firstToken, isLast: false }; ; ) {
      const response = await client.request('SaslAuthenticate', 2, { authBytes: step.token });
      if (response.errorCode !== ErrorCode.NONE) return response.errorMessage;
      if (step.isLast) break;
      step = initiator.next(response.authBytes);
    }
    const request = { ownerPrincipalType: null, ownerPrincipalName: null, renewers: [] };
    return (await client.request('CreateDelegationToken', 3, request)).principalName;
  };
  return { broker, write, open, logIn, record };
}

it("maps the client's principal to a user, and refuses one of another realm", async () => {
  const { logIn } = await start({
    'sasl.kerberos.principal.to.local.rules': 'RULE:[2:$2]/U,DEFAULT',
  });
  const names = ['alice', 'batch/nightly', 'alice@OTHER.TEST'];
  const results = await Promise.all(
    names.map((name) => logIn(newInitiator({ client: principal(name) }))),
  );
  expect(results).toEqual(['alice', 'NIGHTLY', REFUSED]);
});

it('applies a dynamic change of the rules, and rejects invalid ones', async () => {
  const { broker, logIn } = await start({
    listeners: 'SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0',
  });
  const admin = await TcpClient.open(broker.listeners[1]!.port);
  onTestFinished(() => admin.close());
  const alter = async (value: string): Promise<string | null> => {
    const configs = [{ name: 'sasl.kerberos.principal.to.local.rules', configOperation: 0, value }];
    const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: '1', configs }];
    return (await admin.request('IncrementalAlterConfigs', 1, { resources })).responses[0]!
      .errorMessage;
  };
  expect(await alter('RULE:[1]')).toMatch('Invalid rule');
  expect(await alter('RULE:[1:$1]/U')).toBeNull();
  expect(await logIn(newInitiator())).toBe('ALICE');
});

it('rejects a dynamic switch to GSSAPI between brokers if the node could not log in', async () => {
  const write = fileWriter();
  vi.stubEnv('KRB5_CONFIG', write('krb5.conf', ''));
  onTestFinished(() => void vi.unstubAllEnvs());
  const mechanismKey = 'sasl.mechanism.inter.broker.protocol';
  const properties = {
    'process.roles': 'broker',
    'node.id': '1',
    'controller.quorum.voters': '2@127.0.0.1:9093',
    'controller.listener.names': 'CONTROLLER',
    listeners: 'SASL_PLAINTEXT://127.0.0.1:9092',
    'listener.security.protocol.map': 'SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'security.inter.broker.protocol': 'SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN,GSSAPI',
    [mechanismKey]: 'PLAIN',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${PLAIN_MODULE} required username="a" password="b" user_a="b";`,
    [JAAS_KEY]: keytabLogin(write('keytab', keytabBytes(keytabEntry()))),
  };
  const now = new KafkaConfig(new Map(Object.entries(properties)));
  const worker = new ThreadSaslWorker(() => {}, { debug() {}, info() {}, warn() {}, error() {} });
  await worker.open(now);
  const errorOf = (changes: Record<string, string>): string | null => {
    const next = now.withDynamic(new Map(), new Map(Object.entries(changes)));
    return securityChangeError(now, next, (config, name) => worker.findProblem(config, name));
  };
  expect(errorOf({ [mechanismKey]: 'GSSAPI' })).toMatch('sasl.kerberos.service.name is not set');
  expect(errorOf({ [mechanismKey]: 'GSSAPI', 'sasl.kerberos.service.name': 'kafka' })).toBeNull();
});

it('closes the connection of a replay without a response, so that a client retries', async () => {
  const { logIn } = await start();
  const initiator = newInitiator();
  expect(await logIn(initiator)).toBe('alice');
  await expect(logIn(initiator)).rejects.toThrow('the connection was closed');
});

it('sends no frame after the last raw token of SaslHandshake version 0', async () => {
  const [client, initiator] = [await (await start()).open(0), newInitiator()];
  const empty = initiator.next((await client.exchange(initiator.firstToken))!).token;
  client.socket.write(framed(initiator.next((await client.exchange(empty))!).token));
  expect((await client.request('Metadata', 12, { topics: [] })).brokers).toHaveLength(1);
});

it('follows the keytab as keys are added and removed, and keeps its keys while the file is corrupt', async () => {
  const { logIn, write } = await start();
  const keys = [keytabEntry(), keytabEntry('kafka/localhost', 2)];
  const results = () => Promise.all(keys.map((service) => logIn(newInitiator({ service }))));
  expect(await results()).toEqual(['alice', REFUSED]);
  write('keytab', keytabBytes(...keys));
  expect(await results()).toEqual(['alice', 'alice']);
  write('keytab', keytabBytes(keys[1]!));
  expect(await results()).toEqual([REFUSED, 'alice']);
  write('keytab', 'x');
  expect(await results()).toEqual([REFUSED, 'alice']);
});

it('keeps the keys from startup if the keytab is corrupt before the first client arrives', async () => {
  const { logIn, write } = await start();
  write('keytab', 'x');
  expect(await logIn(newInitiator())).toBe('alice');
});

it('reads a rotated keytab again after a read has failed', async () => {
  const { logIn, write } = await start();
  expect(await logIn(newInitiator())).toBe('alice');
  const service = keytabEntry('kafka/localhost', 2);
  write('keytab', keytabBytes(service));
  const read = vi.spyOn(fs, 'openSync').mockImplementation(() => {
    throw new Error('EMFILE: too many open files');
  });
  syncBuiltinESMExports();
  try {
    expect(await logIn(newInitiator({ service }))).toBe(REFUSED);
  } finally {
    read.mockRestore();
    syncBuiltinESMExports();
  }
  expect(await logIn(newInitiator({ service }))).toBe('alice');
  expect(await logIn(newInitiator())).toBe(REFUSED);
});

it('a recording has no ticket or key, and can be replayed', async () => {
  const { broker, logIn, record } = await start({}, true);
  const initiator = newInitiator();
  expect(await logIn(initiator)).toBe('alice');
  await broker.stop();
  const { ticket, sessionKey } = initiator.credential;
  const recording = readFileSync(record);
  for (const secret of [ticket.subarray(-24), sessionKey.bytes, keytabEntry().key.bytes]) {
    expect(recording.includes(secret)).toBe(false);
  }
  const replay = new Replay(record);
  while (replay.step());
  expect(replay.ending).toEqual({ kind: 'end' });
});

it.each([
  [
    { [JAAS_KEY]: `${KERBEROS_MODULE} required useTicketCache=true;` },
    'a listener requires useKeyTab=true',
  ],
  [
    { [JAAS_KEY]: `${KERBEROS_MODULE} required useKeyTab=true keyTab="/missing" principal="a@B";` },
    `${JAAS_KEY}: cannot read /missing`,
  ],
  [
    { [JAAS_KEY]: `${KERBEROS_MODULE} required useKeyTab=true keyTab="/missing" principal="a";` },
    'has no realm',
  ],
  [{ 'sasl.kerberos.principal.to.local.rules': 'RULE:[1]' }, 'Invalid rule: RULE:[1]'],
])('startup fails on %j', async (config, message) => {
  await expect(start(config)).rejects.toThrow(message);
});

/** The SASL worker serves successive broker instances, outside their ticks. */
import { pbkdf2Sync } from 'node:crypto';
import { pathToFileURL } from 'node:url';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { expect, it, onTestFinished, vi } from 'vitest';
import { SIGNED_HANDLER } from '../../../src/broker/core/authentication/bearer-config.ts';
import { KafkaConfig } from '../../../src/broker/core/config/kafka-config.ts';
import { ThreadSaslWorker } from '../../../src/broker/runtime/sasl-worker.ts';
import { BEARER_MODULE } from '../../../src/protocol/sasl/login-modules.ts';
import type { SaltPassword } from '../../../src/protocol/sasl/sasl-work.ts';
import { findScramMechanism } from '../../../src/protocol/sasl/scram-mechanism.ts';
import { nodeProperties } from '../../../src/start/node-properties.ts';
import { fileWriter } from '../../platform/kerberos/test-realm.ts';

const SALT: Buffer = Buffer.from('salt');
const ITERATIONS = 4096;
const LISTENER = 'SASL_PLAINTEXT';

function newWorker(): ThreadSaslWorker {
  const worker = new ThreadSaslWorker(() => {}, { debug() {}, info() {}, warn() {}, error() {} });
  onTestFinished(() => worker.close());
  return worker;
}

function configWithKeys(path: string): KafkaConfig {
  const prefix = 'listener.name.sasl_plaintext.oauthbearer.';
  const overrides = new Map([
    ['listeners', `${LISTENER}://127.0.0.1:0`],
    ['security.inter.broker.protocol', LISTENER],
    ['sasl.enabled.mechanisms', 'OAUTHBEARER'],
    [`${prefix}sasl.jaas.config`, `${BEARER_MODULE} required;`],
    [`${prefix}sasl.server.callback.handler.class`, SIGNED_HANDLER],
    [`${prefix}sasl.oauthbearer.jwks.endpoint.url`, pathToFileURL(path).href],
  ]);
  return new KafkaConfig(nodeProperties({ memory: true, overrides }));
}

/** Returns a config that trusts a new issuer, and a token of that issuer. */
async function newIssuer(): Promise<{ config: KafkaConfig; token: string }> {
  const { publicKey, privateKey } = await generateKeyPair('ES256', { extractable: true });
  const keySet = JSON.stringify({ keys: [await exportJWK(publicKey)] });
  const token = await new SignJWT({ sub: 'alice' })
    .setProtectedHeader({ alg: 'ES256' })
    .setIssuedAt()
    .setExpirationTime('1h')
    .sign(privateKey);
  return { config: configWithKeys(fileWriter()('keys.json', keySet)), token };
}

async function accepts(worker: ThreadSaslWorker, token: string): Promise<boolean> {
  worker.start(1, { kind: 'verifyToken', listenerName: LISTENER, token });
  await vi.waitUntil(() => worker.hasDone, 60_000);
  const { outcome } = worker.takeDone()[0]!;
  return 'isValid' in outcome && outcome.isValid;
}

function saltPassword(password: string): SaltPassword {
  const mechanism = findScramMechanism('SCRAM-SHA-256')!;
  return { kind: 'saltPassword', mechanism, password, salt: SALT, iterations: ITERATIONS };
}

it('the SASL worker does not deliver results of the previous broker instance, which used the same work ids', async () => {
  const worker = newWorker();
  worker.start(1, saltPassword('under way'));
  worker.start(2, saltPassword('not begun'));
  worker.reset();
  worker.start(1, saltPassword('new'));
  // Passwords are salted in order, so all earlier work is done when this one is.
  worker.start(2, saltPassword('newer'));
  const done: unknown[] = [];
  await vi.waitFor(() => {
    done.push(...worker.takeDone());
    expect(done.length).toBeGreaterThan(1);
  }, 60_000);
  const salted = (password: string): Buffer => pbkdf2Sync(password, SALT, ITERATIONS, 32, 'sha256');
  expect(done).toEqual([
    { workId: 1, outcome: salted('new') },
    { workId: 2, outcome: salted('newer') },
  ]);
});

it("a listener keeps its issuer's keys until a new key set has loaded", async () => {
  const [worker, first, second] = [newWorker(), await newIssuer(), await newIssuer()];
  const verdicts = async () => [
    await accepts(worker, first.token),
    await accepts(worker, second.token),
  ];
  await worker.openListener(first.config, LISTENER);
  const unusable = configWithKeys(fileWriter()('keys.json', 'x'));
  await expect(worker.openListener(unusable, LISTENER)).rejects.toThrow('not a readable');
  expect(await verdicts()).toEqual([true, false]);
  await worker.openListener(second.config, LISTENER);
  expect(await verdicts()).toEqual([false, true]);
});

it('a listener that is closed while its keys are loading accepts no token', async () => {
  const [worker, { config, token }] = [newWorker(), await newIssuer()];
  const opening = worker.openListener(config, LISTENER);
  worker.closeListener(LISTENER);
  await opening;
  expect(await accepts(worker, token)).toBe(false);
});

/** Authenticates the users of other services by checking their passwords against the brokers. */
import { writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { BrokerPasswordVerifier } from '../../src/client/broker-password-verifier.ts';
import { startBroker } from '../../src/index.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

it('checks the password, even for a server that authenticates with a token itself', async () => {
  const directory = temporaryDirectory();
  const token = join(directory, 'token');
  writeFileSync(token, 'a.b.c');
  const broker = await startBroker({ port: 0, users: { alice: 'secret' } });
  try {
    const properties = new Map([
      ['security.protocol', 'SASL_PLAINTEXT'],
      ['sasl.mechanism', 'OAUTHBEARER'],
      ['sasl.oauthbearer.token.endpoint.url', pathToFileURL(token).href],
    ]);
    const { bootstrapServers } = broker;
    const passwords = new BrokerPasswordVerifier({ bootstrapServers, properties });
    expect(await passwords.check('alice', 'secret')).toBe(true);
    expect(await passwords.check('alice', 'wrong')).toBe(false);
  } finally {
    await broker.stop();
  }
});

it('accepts a new password at once, and the old one for at most a minute', async () => {
  let broker = await startBroker({ port: 0, users: { alice: 'old' } });
  onTestFinished(() => broker.stop());
  let nowMs = 0;
  const options = {
    bootstrapServers: broker.bootstrapServers,
    properties: new Map([['security.protocol', 'SASL_PLAINTEXT']]),
  };
  const passwords = new BrokerPasswordVerifier(options, () => nowMs);
  const checkBoth = () => Promise.all(['old', 'new'].map((it) => passwords.check('alice', it)));
  expect(await checkBoth()).toEqual([true, false]);
  expect(await passwords.check('bob', 'old')).toBe(false);
  await broker.stop();
  broker = await startBroker({ port: 0, users: { alice: 'new' } });
  options.bootstrapServers = broker.bootstrapServers;
  nowMs = 59_999;
  expect(await checkBoth()).toEqual([true, true]);
  nowMs = 60_000;
  expect(await checkBoth()).toEqual([false, true]);
});

it('limits concurrent password checks, and completes all of them', async () => {
  let openCount = 0;
  let openMax = 0;
  let answeredCount = 0;
  const broker = createServer((socket) => {
    openCount++;
    openMax = Math.max(openMax, openCount);
    socket.on('error', () => {});
    // The delay gives other checks time to connect, if the limit lets them.
    setTimeout(() => {
      openCount--;
      answeredCount++;
      socket.destroy();
    }, 20);
  });
  await new Promise<void>((resolve) => broker.listen(0, '127.0.0.1', resolve));
  const { port } = broker.address() as AddressInfo;
  const properties = new Map([['security.protocol', 'SASL_PLAINTEXT']]);
  const passwords = new BrokerPasswordVerifier({
    bootstrapServers: `127.0.0.1:${port}`,
    properties,
  });
  const names = Array.from({ length: 100 }, (_, at) => `user${at}`);
  const answers = await Promise.allSettled(names.map((name) => passwords.check(name, 'secret')));
  broker.close();
  expect(new Set(answers.map(({ status }) => status))).toEqual(new Set(['rejected']));
  expect(answeredCount).toBe(100);
  expect(openMax).toBeLessThanOrEqual(20);
});

it('rejects a wrong password when only one of the brokers is reachable', async () => {
  const gone = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve) => gone.listen(0, '127.0.0.1', resolve));
  const { port } = gone.address() as AddressInfo;
  const broker = await startBroker({ port: 0, users: { alice: 'secret' } });
  const passwords = new BrokerPasswordVerifier({
    bootstrapServers: `127.0.0.1:${port},${broker.bootstrapServers}`,
    properties: new Map([['security.protocol', 'SASL_PLAINTEXT']]),
  });
  const wrong = await passwords.check('alice', 'wrong');
  const right = await passwords.check('alice', 'secret');
  gone.close();
  await broker.stop();
  expect([wrong, right]).toEqual([false, true]);
});

/** What `odradek why` reports about a client that finds the listener's SASL mechanism by trying several. */
import { expect, it } from 'vitest';
import { RejectedConnections } from '../../../src/broker/connections/rejected-connections.ts';
import { startBroker } from '../../../src/index.ts';
import { runCommand } from '../../cli/run-command.ts';

const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule';

it('forgets a rejection once the client has authenticated, also after it has disconnected', async () => {
  await using broker = await startBroker({
    adminPort: 0,
    config: {
      listeners: 'SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${PLAIN_MODULE} required user_alice="secret";`,
    },
  });
  const { port } = broker.listeners.find(({ name }) => name === 'SASL_PLAINTEXT')!;
  const list = (user: string) =>
    runCommand(['topics', 'list', '-b', `127.0.0.1:${port}`, '--user', user]);
  const why = () =>
    runCommand(['why', 'odradek-cli', '--admin', broker.adminUrl!]).then(
      ({ stdout }) => String(stdout),
      String,
    );
  await expect(list('alice:wrong')).rejects.toThrow('cannot authenticate');
  expect(await why()).toContain('was rejected by listener SASL_PLAINTEXT');
  expect(await why()).not.toContain('security.protocol');
  await expect(runCommand(['topics', 'list', '-b', `127.0.0.1:${port}`])).rejects.toThrow();
  expect(await why()).toContain('its clients need security.protocol=SASL_PLAINTEXT');
  await list('alice:secret');
  // An open connection hides the rejections, so the test waits until the broker has seen the disconnect.
  await expect.poll(why).toMatch(/has no .*odradek-cli/);
});

it('keeps the rejections that an authentication does not resolve', () => {
  const rejected = new RejectedConnections();
  const client = { clientId: 'app', host: '127.0.0.1', listenerName: 'SASL_PLAINTEXT' };
  rejected.note(client, 'wrong password', 1, 'authentication');
  rejected.note(client, 'malformed request', 2);
  rejected.note({ ...client, host: '127.0.0.2' }, 'malformed request', 3, 'authentication');
  rejected.onAuthenticated(client);
  const kept = [...rejected.values()].map(({ host, reason }) => `${host} ${reason}`);
  expect(kept).toEqual(['127.0.0.1 malformed request', '127.0.0.2 malformed request']);
});

/** `odradek rpk` applies the credentials and the TLS settings of its `-X` options and its variables. */
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { runCommand } from '../run-command.ts';

let broker: Broker;

async function rpk(command: string, ...settings: string[]): Promise<string> {
  const given = [`brokers=${broker.bootstrapServers}`, ...settings].flatMap((it) => ['-X', it]);
  const words = ['rpk', ...command.split(' '), ...given];
  const { stdout, stderr } = await runCommand(words, [], runCommandLine);
  expect(stderr).toBe('');
  return String(stdout);
}

beforeAll(async () => {
  broker = await startBroker({ port: 0, memory: true, tls: true, users: { alice: 'a=b:c' } });
});
afterAll(() => broker.stop());

it('authenticates over TLS', async () => {
  const login = ['user=alice', 'pass=a=b:c', 'sasl.mechanism=SCRAM-SHA-256'];
  const settings = [...login, 'tls.enabled=true', `tls.ca=${broker.tls!.caFile}`];
  expect(await rpk('topic create orders', ...settings)).toMatch(/^orders +OK/m);
  expect(await rpk('topic delete orders', ...settings)).toContain('orders');
  expect(await rpk('cluster info', ...settings)).toContain('BROKERS');
  expect(await rpk('cluster health', ...settings)).toMatch(/^Healthy: +true/m);
  await expect(rpk('topic list', ...settings, 'pass=wrong')).rejects.toThrow(/authentication/i);
});

it.each([
  ['RPK_USER', 'RPK_PASS', 'RPK_TLS_CA'],
  ['REDPANDA_SASL_USERNAME', 'REDPANDA_SASL_PASSWORD', 'REDPANDA_TLS_TRUSTSTORE'],
])('authenticates with %s, %s and %s, unless -X overrides them', async (user, pass, ca) => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv(user, 'alice').stubEnv(pass, 'a=b:c').stubEnv(ca, broker.tls!.caFile);
  expect(await rpk('topic create variables')).toMatch(/^variables +OK/m);
  expect(await rpk('topic delete variables')).toContain('variables');
  await expect(rpk('topic list', 'pass=wrong')).rejects.toThrow(/authentication/i);
});

it('sends no plaintext request if TLS is enabled', async () => {
  const plain = await startBroker({ port: 0, memory: true });
  onTestFinished(() => plain.stop());
  const address = `brokers=${plain.bootstrapServers}`;
  await expect(rpk('topic create orders', address, 'tls.enabled=true')).rejects.toThrow(/TLS/);
  expect(await rpk('topic list', address, 'tls.enabled=false')).not.toContain('orders');
});

it('refuses a client certificate', async () => {
  await expect(rpk('topic list', 'tls.cert=client.pem')).rejects.toThrow('--command-config');
});

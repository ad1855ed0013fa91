/** A command uses the services of the broker that it addresses, while another project's are running too. */
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { registryOf } from '../../../src/cli/schemas/registry-client.ts';
import { startBroker, startCluster } from '../../../src/index.ts';
import { startTestBroker, type TestBroker } from '../../../src/testing/index.ts';
import { startTestingBroker } from '../../console/testing-broker.ts';
import { runCommand } from '../run-command.ts';

let shop: TestBroker;
let blog: TestBroker;

async function startProject(number: string, text: string, connect: boolean): Promise<TestBroker> {
  const broker = await startTestBroker({ schemaRegistry: true, connect });
  const fields = [
    { name: number, type: 'int' },
    { name: text, type: 'string' },
  ];
  const schema = JSON.stringify({ type: 'record', name: 'Item', fields });
  await registryOf({ registry: broker.schemaRegistryUrl! }).register('posts-value', { schema });
  return broker;
}

beforeAll(async () => {
  [shop, blog] = await Promise.all([
    startProject('id', 'customer', false),
    startProject('likes', 'title', true),
  ]);
});
afterAll(() => Promise.all([shop.stop(), blog.stop()]));
afterEach(() => vi.unstubAllEnvs());

async function run(
  line: string,
  broker: { bootstrapServers: string } | null = blog,
): Promise<string> {
  const { stdout, stderr } = await runCommand([
    ...line.split(' '),
    ...(broker ? ['-b', broker.bootstrapServers] : []),
  ]);
  return `${stdout}${stderr}`;
}

it("produce and consume use their broker's registry, unless an option or a variable names one", async () => {
  await run('produce posts --schema {"likes":7,"title":"Hello"}');
  expect(await run('consume posts --schema -x')).toBe('{"likes":7,"title":"Hello"}\n');
  expect(await run(`consume posts --schema -x --registry ${shop.schemaRegistryUrl}`)).toContain(
    'customer',
  );
  vi.stubEnv('SCHEMA_REGISTRY_URL', shop.schemaRegistryUrl!);
  expect(await run('consume posts --schema -x')).toContain('customer');
});

it('schemas and connectors follow -b and the bootstrap variable', async () => {
  vi.stubEnv('ODRADEK_BOOTSTRAP_SERVERS', blog.bootstrapServers);
  expect(await run('schemas show posts-value', null)).toContain('likes');
  expect(await run('schemas show posts-value', shop)).toContain('customer');
  expect(await run('connectors list --json', null)).toBe(
    await run(`connectors list --json --url ${blog.connectUrl}`, null),
  );
});

it('a broker still names its registry after a restore', async () => {
  await shop.restore(await shop.snapshot());
  expect(await run('schemas show posts-value', shop)).toContain('customer');
});

it('each broker of a cluster names the registry, also after a restart', async () => {
  await using cluster = await startCluster({ brokers: 3, schemaRegistry: true });
  await cluster.brokers[2]!.restart();
  for (const broker of cluster.brokers)
    expect(await run('schemas list', broker)).toBe('no schemas\n');
});

it("the testing commands use their broker's admin server", async () => {
  const broker = await startTestingBroker();
  expect(await run('testing faults list --json', broker).finally(() => broker.stop())).toBe('[]\n');
});

it('a command for a service fails if -b is down', async () => {
  const broker = await startBroker({ port: 0 });
  await broker.stop();
  await expect(run('schemas list', broker)).rejects.toThrow(broker.bootstrapServers);
});

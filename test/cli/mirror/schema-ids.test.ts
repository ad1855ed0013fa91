/** `odradek mirror` writes no schema id that means another schema in the target. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { registryOf } from '../../../src/cli/schemas/registry-client.ts';
import { Admin } from '../../../src/client/admin/admin.ts';
import { Client } from '../../../src/client/client.ts';
import { withSchemaId } from '../../../src/schema/core/schema-id.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { startRegistry } from '../../schema-registry/registry-client.ts';
import { runCommand } from '../run-command.ts';

type Registry = 'embedded' | 'standalone' | 'none';
type Cluster = Awaited<ReturnType<typeof startCluster>>;

const recordOf = (name: string, ...fields: string[]) => ({
  schema: JSON.stringify({
    type: 'record',
    name,
    fields: fields.map((it) => ({ name: it, type: 'long' })),
  }),
});
const ORDER = recordOf('Order', 'id', 'total');
const STOCK = recordOf('Stock', 'shelf', 'count');
/** `{"id":7,"total":300}`, which has the size of an int64. */
const EIGHT_BYTES = withSchemaId(1, Buffer.from('0ed804', 'hex'));
/** `{"id":7,"total":3}`. */
const SEVEN_BYTES = withSchemaId(1, Buffer.from('0e06', 'hex'));
const REFUSAL = /has schema id 1 in its value.*--from-registry.*--keep-schema-ids/;

function int64(value: bigint): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(value);
  return bytes;
}

async function startCluster(kind: Registry, schema?: { schema: string }) {
  const kafka = await startTestBroker({ schemaRegistry: kind === 'embedded' });
  const standalone = kind === 'standalone' ? await startRegistry(kafka.bootstrapServers) : null;
  onTestFinished(async () => {
    await standalone?.close();
    await kafka.stop();
  });
  const url = standalone?.url ?? kafka.schemaRegistryUrl!;
  if (schema !== undefined) await registryOf({ registry: url }).register('orders-value', schema);
  return { kafka, url };
}

async function mirror(source: Cluster, target: Cluster, ...words: string[]): Promise<string> {
  const servers = ['--from', source.kafka.bootstrapServers, '-b', target.kafka.bootstrapServers];
  const { stdout, stderr } = await runCommand(['mirror', ...words, ...servers]);
  return `${stderr}${stdout}`;
}

async function write({ kafka }: Cluster, topic: string, ...values: Buffer[]): Promise<void> {
  await kafka.produce(
    topic,
    values.map((value) => ({ value })),
  );
}

async function decoded({ kafka, url }: Cluster, topic: string): Promise<string> {
  const words = ['consume', topic, '-x', '--schema', '--registry', url];
  return String((await runCommand([...words, '-b', kafka.bootstrapServers])).stdout);
}

async function topicsOf({ kafka }: Cluster): Promise<string[]> {
  const client = new Client({ bootstrapServers: kafka.bootstrapServers });
  return new Admin(client).topics.names().finally(() => client.close());
}

it.each([
  ['embedded', 'embedded'],
  ['standalone', 'standalone'],
  ['none', 'embedded'],
] as const)('refuses an id of another schema, from the registry %s to %s', async (from, to) => {
  const source = await startCluster(from, from === 'none' ? undefined : ORDER);
  const target = await startCluster(to, STOCK);
  await write(source, 'plain', Buffer.from('a'));
  await write(source, 'orders', EIGHT_BYTES);
  await expect(mirror(source, target, 'plain', 'orders')).rejects.toThrow(REFUSAL);
  expect((await topicsOf(target)).filter((it) => !it.startsWith('_'))).toEqual([]);
  const kept = ['orders', '--keep-schema-ids'];
  expect(await mirror(source, target, ...kept)).toBe('copied 1 record of orders\n');
  await expect(mirror(source, target, 'orders', '--verify')).rejects.toThrow(REFUSAL);
  expect(await mirror(source, target, ...kept, '--verify')).toBe('verified 1 record of orders\n');
});

it('refuses an id that the target has yet to assign, also far into a partition', async () => {
  const [source, target] = [await startCluster('none'), await startCluster('embedded')];
  await write(source, 'orders', SEVEN_BYTES);
  await expect(mirror(source, target, 'orders')).rejects.toThrow(REFUSAL);
  await registryOf({ registry: target.url }).register('stock-value', STOCK);
  const plain = Array(500).fill(Buffer.from('{}'));
  await write(source, 'migrated', ...plain, SEVEN_BYTES);
  await expect(mirror(source, target, 'migrated')).rejects.toThrow(
    /^offset 500 of migrated-0 has schema id 1/,
  );
  expect(await topicsOf(target)).not.toContain('migrated');
  await write(source, 'migrated', ...plain);
  await expect(mirror(source, target, 'migrated')).rejects.toThrow(
    /^the copy of migrated is incomplete: offset 500 of migrated-0 has schema id 1/,
  );
});

it("refuses before it writes if the source's registry has another schema for the topic", async () => {
  const source = await startCluster('embedded', ORDER);
  const target = await startCluster('embedded');
  await registryOf({ registry: target.url }).register('stock-value', STOCK);
  const plain = Array(500).fill(Buffer.from('{}'));
  await write(source, 'orders', ...plain, SEVEN_BYTES, ...plain);
  await expect(mirror(source, target, 'orders')).rejects.toThrow(/^offset 500 of orders-0/);
  expect(await topicsOf(target)).not.toContain('orders');
  const rewrites = ['orders', '--from-registry', source.url];
  expect(await mirror(source, target, ...rewrites)).toContain('copied 1001 records');
});

it('copies binary numbers and hashes in silence', async () => {
  const [source, target] = [await startCluster('none'), await startCluster('embedded', STOCK)];
  const topics = {
    counts: [EIGHT_BYTES, int64(7n)],
    sums: [int64(1n << 24n)],
    times: [int64(1_700_000_000_000n)],
    hashes: [withSchemaId(1, Buffer.alloc(27, 9)), Buffer.alloc(32, 9)],
  };
  for (const [topic, values] of Object.entries(topics)) await write(source, topic, ...values);
  await source.kafka.produce('keyed', { key: EIGHT_BYTES, value: 'a' });
  expect(await mirror(source, target, ...Object.keys(topics), 'keyed')).toMatch(
    /^(copied.*\n){5}$/,
  );
});

it("reads the target's schemas from their topic if only the broker gets credentials", async () => {
  const source = await startCluster('none');
  const kafka = await startTestBroker({ schemaRegistry: true, users: { ann: 'secret' } });
  const directory = mkdtempSync(join(tmpdir(), 'odradek-mirror-'));
  onTestFinished(async () => {
    await kafka.stop();
    rmSync(directory, { recursive: true });
  });
  const target = { kafka, url: kafka.schemaRegistryUrl! };
  await registryOf({ registry: target.url, user: 'ann:secret' }).register('orders-value', STOCK);
  const file = join(directory, 'client.properties');
  writeFileSync(
    file,
    'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=ann\nsasl.password=secret',
  );
  await write(source, 'times', int64(1_700_000_000_000n));
  await write(source, 'orders', EIGHT_BYTES);
  const login = ['--command-config', file];
  expect(await mirror(source, target, 'times', ...login)).toBe('copied 1 record of times\n');
  await expect(mirror(source, target, 'orders', ...login)).rejects.toThrow(REFUSAL);
});

it('keeps the ids in silence if the registry is shared, equal or absent', async () => {
  const source = await startCluster('embedded', ORDER);
  const [bare, equal] = [await startCluster('none'), await startCluster('embedded', ORDER)];
  const shared = ['--registry', source.url];
  for (const [topic, target, ...options] of [
    ['absent', bare],
    ['equal', equal],
    ['shared', bare, ...shared],
    ['named', bare, ...shared, '--from-registry', source.url],
    ['address', bare, ...shared, '--from-registry', new URL(source.url).host],
    ['port', bare, ...shared, '--from-registry', new URL(source.url).port],
  ] as const) {
    await write(source, topic, SEVEN_BYTES, EIGHT_BYTES);
    expect(await mirror(source, target, topic, ...options)).toBe(`copied 2 records of ${topic}\n`);
  }
});

it("--from-registry rewrites the ids of dead letters, which belong to another topic's subject", async () => {
  const source = await startCluster('embedded', ORDER);
  const target = await startCluster('embedded');
  await registryOf({ registry: target.url }).register('stock-value', STOCK);
  const copy = (topic: string) => mirror(source, target, topic, '--from-registry', source.url);
  await write(source, 'orders-dlt', EIGHT_BYTES, SEVEN_BYTES);
  expect(await copy('orders-dlt')).toBe('copied 2 records of orders-dlt\ncopied 1 schema\n');
  expect(await decoded(target, 'orders-dlt')).toBe('{"id":7,"total":300}\n{"id":7,"total":3}\n');
  await write(source, 'parked', SEVEN_BYTES);
  await copy('parked');
  expect(await decoded(target, 'parked')).toBe('{"id":7,"total":3}\n');
  await write(source, 'unclear', EIGHT_BYTES);
  await expect(copy('unclear')).rejects.toThrow(/may be a number.*--keep-schema-ids/);
});

/** Tests `odradek mirror TOPIC --from`. */
import { expect, it, onTestFinished } from 'vitest';
import { SchemaCopier } from '../../src/cli/mirror/schema-copier.ts';
import { registryOf } from '../../src/cli/schemas/registry-client.ts';
import { Admin } from '../../src/client/admin/admin.ts';
import { Client } from '../../src/client/client.ts';
import { newTopicReader } from '../../src/client/consumer/topic-reader.ts';
import { Producer } from '../../src/client/producer/producer.ts';
import { readTopicConfig } from '../../src/client/topic-setup.ts';
import { withSchemaId } from '../../src/schema/core/schema-id.ts';
import { startTestBroker } from '../../src/testing/index.ts';
import { runCommand } from './run-command.ts';

async function startCluster(schemaRegistry = false) {
  const kafka = await startTestBroker({ schemaRegistry });
  const client = new Client({ bootstrapServers: kafka.bootstrapServers });
  onTestFinished(() => client.close().then(() => kafka.stop()));
  return { kafka, client };
}

type Cluster = Awaited<ReturnType<typeof startCluster>>;

function run(source: Cluster, target: Cluster, ...words: string[]) {
  const servers = ['--from', source.kafka.bootstrapServers, '-b', target.kafka.bootstrapServers];
  return runCommand(['mirror', ...words, ...servers]);
}

async function copy(source: Cluster, target: Cluster, ...words: string[]): Promise<string> {
  return String((await run(source, target, ...words)).stdout);
}

function recordOf(value: Buffer, timestampMs = Date.now(), key: Buffer | null = null) {
  return { key, value, headers: [], partition: 1, timestampMs };
}

it('copies the committed records since a time, with the partitions and configs of their topic', async () => {
  const [source, target] = [await startCluster(), await startCluster()];
  await new Admin(source.client).topics.createOne({
    name: 'orders',
    partitions: 3,
    configs: [['retention.ms', '-1']],
  });
  const producer = new Producer(source.client, { transactionalId: 'writer' });
  await producer.initTransactions();
  for (const value of ['old', 'new', 'aborted']) {
    producer.beginTransaction();
    await producer.send(
      'orders',
      recordOf(Buffer.from(value), Date.now() - (value === 'old' ? 7_200_000 : 0)),
    );
    await (value === 'aborted' ? producer.abortTransaction() : producer.commitTransaction());
  }
  await producer.close();
  expect(await copy(source, target, 'orders', '--since', '1h')).toBe('copied 1 record of orders\n');
  expect(await target.kafka.records('orders')).toMatchObject([{ partition: 1, value: 'new' }]);
  expect((await target.client.getTopic('orders', false)).partitions).toHaveLength(3);
  expect(await readTopicConfig(target.client, 'orders', 'retention.ms')).toBe('-1');
  await expect(copy(source, target, 'orders')).rejects.toThrow(
    'your topic orders already has records',
  );
  await expect(copy(source, target, 'missing')).rejects.toThrow('missing');
  expect(await new Admin(source.client).topics.names()).not.toContain('missing');
});

it('continues after a lost connection, and never mistakes the source or an unreadable topic for its target', async () => {
  const [source, target] = [await startCluster(), await startCluster()];
  await source.kafka.produce('orders', [{ value: 'a' }]);
  await expect(copy(source, source, 'orders')).rejects.toThrow('the same id in both clusters');

  const fault = source.kafka.faults.add({ api: 'Fetch', connection: 'close', times: 2 });
  expect(await copy(source, target, 'orders')).toBe('copied 1 record of orders\n');
  expect(fault.hits).toBe(2);

  target.kafka.faults.add({ api: 'ListOffsets', error: 'UNKNOWN_SERVER_ERROR' });
  await expect(copy(source, target, 'orders')).rejects.toThrow('offsets of orders-0');
});

it('finishes listing the schemas of a registry that ignores the offset of a page', async () => {
  let count = 0;
  const registry = {
    async request() {
      expect(++count).toBeLessThan(5);
      return [{ id: 1 }];
    },
  } as never;
  const record = { key: null, value: withSchemaId(2, Buffer.of(0)), headers: [] };
  expect(await new SchemaCopier(registry, registry).translate('t', record, 'value')).toBe(
    record.value,
  );
});

it("gives schemas the target's ids, and leaves a key that only looks like an id", async () => {
  const [source, target] = [await startCluster(true), await startCluster(true)];
  const [fromUrl, url] = [source.kafka.schemaRegistryUrl!, target.kafka.schemaRegistryUrl!];
  const [from, to] = [registryOf({ registry: fromUrl }), registryOf({ registry: url })];
  const unit = (symbols: string[]) => ({
    schema: JSON.stringify({ type: 'enum', name: 'Unit', symbols }),
  });
  await to.register('unit', unit(['kg']));
  await to.register('other', { schema: '"string"' });
  await from.register('unit', unit(['kg', 'g']));
  const schema = '{"type":"record","name":"Order","fields":[{"name":"unit","type":"Unit"}]}';
  const id = await from.register('orders-value', {
    schema,
    references: [{ name: 'Unit', subject: 'unit', version: 1 }],
  });
  await new Admin(source.client).topics.createOne({ name: 'orders', partitions: 2 });
  const numberKey = withSchemaId(id, Buffer.alloc(3));
  await new Producer(source.client).send(
    'orders',
    recordOf(withSchemaId(id, Buffer.of(2)), Date.now(), numberKey),
  );

  const output = await run(source, target, 'orders', '--from-registry', fromUrl, '--registry', url);
  expect(String(output.stdout)).toContain('copied 1 schema\n');
  expect(output.stderr).toContain(`warning: keys of orders begin like schema id ${id},`);
  const copied = await to.versionOf('orders-value', 'latest');
  expect(copied).toMatchObject({ id: 4, references: [{ subject: 'unit', version: 2 }] });
  const reader = newTopicReader(target.client, await target.client.getTopic('orders', false));
  reader.assign([{ topic: 'orders', partition: 1, nextOffset: 0 }]);
  expect(await reader.pollRecords()).toMatchObject([
    { key: numberKey, value: withSchemaId(4, Buffer.of(2)) },
  ]);
});

it("leaves an int64 value that begins like the id of a record type's schema", async () => {
  const [source, target] = [await startCluster(true), await startCluster(true)];
  const [from, to] = [source, target].map(({ kafka }) =>
    registryOf({ registry: kafka.schemaRegistryUrl! }),
  );
  await to!.register('other', { schema: '"long"' });
  const id = await from!.register('com.example.Name', { schema: '"string"' });
  const copier = new SchemaCopier(from!, to!);
  const translate = (value: Buffer) =>
    copier.translate('t', { key: null, value, headers: [] }, 'value');
  const number = Buffer.alloc(8);
  number.writeBigInt64BE(BigInt(id) << 24n);

  expect(await translate(withSchemaId(id, Buffer.of(0)))).toEqual(withSchemaId(2, Buffer.of(0)));
  expect(await translate(number)).toEqual(number);
  expect(copier.warnings).toEqual([
    expect.stringContaining(`values of t begin like schema id ${id},`),
  ]);
});

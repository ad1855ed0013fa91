/** Tests `odradek mirror TOPIC --from`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Progress } from '../../../src/cli/progress.ts';
import { registryOf } from '../../../src/cli/schemas/registry-client.ts';
import { Admin } from '../../../src/client/admin/admin.ts';
import { Client } from '../../../src/client/client.ts';
import { newTopicReader } from '../../../src/client/consumer/topic-reader.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { readTopicConfig } from '../../../src/client/topic-setup.ts';
import { SchemaCopier } from '../../../src/mirror/schema-copier.ts';
import { withSchemaId } from '../../../src/schema/core/schema-id.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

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
  const writes = [
    'Produce',
    'CreateTopics',
    'OffsetCommit',
    'JoinGroup',
    'InitProducerId',
  ] as const;
  let bar = '';
  const progress = vi.spyOn(Progress.prototype, 'update').mockImplementation((textOf) => {
    bar = textOf();
  });
  onTestFinished(() => progress.mockRestore());
  const faults = writes.map((api) => source.kafka.faults.add({ api, delayMs: 1 }));
  expect(await copy(source, target, 'orders', '--since', '1h')).toBe('copied 1 record of orders\n');
  expect(bar).toBe(`orders [${'#'.repeat(30)}] 100%, 1 records`);
  expect(writes.filter((_, index) => faults[index]!.hits > 0)).toEqual([]);
  expect(await target.kafka.records('orders')).toMatchObject([{ partition: 1, value: 'new' }]);
  expect((await target.client.getTopic('orders', false)).partitions).toHaveLength(3);
  expect(await readTopicConfig(target.client, 'orders', 'retention.ms')).toBe('-1');
  await expect(copy(source, target, 'orders')).rejects.toThrow(
    'your topic orders already has records',
  );
  await expect(copy(source, target, 'missing')).rejects.toThrow('missing');
  expect(await new Admin(source.client).topics.names()).not.toContain('missing');
});

it('selects topics by regular expression, and explains a selection that is wrong', async () => {
  const [source, target] = [await startCluster(), await startCluster()];
  for (const topic of ['eu.orders', 'eu.users', 'orders'])
    await source.kafka.produce(topic, { value: 'a' });
  await expect(copy(source, target, 'orders', 'us.*')).rejects.toThrow(
    'no topic of the source cluster matches us.*',
  );
  await expect(copy(source, target, 'ordrs')).rejects.toThrow('Did you mean orders?');
  await expect(runCommand(['mirror', 'orders'])).rejects.toThrow('mirror orders --from HOST:PORT');
  expect(await new Admin(target.client).topics.names()).toEqual([]);
  expect(await copy(source, target, 'eu.users', 'eu[.].*')).toBe(
    'copied 1 record of eu.users\ncopied 1 record of eu.orders\n',
  );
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
  expect(String(output.stdout)).toContain('copied 2 schemas\n');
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

it('does not give the source the credentials of the JAAS file', async () => {
  const [source, target] = [await startCluster(), await startCluster()];
  const directory = temporaryDirectory();
  const [jaas, config] = [join(directory, 'jaas.conf'), join(directory, 'source.properties')];
  const module = 'org.apache.kafka.common.security.plain.PlainLoginModule';
  writeFileSync(jaas, `KafkaClient { ${module} required username="a" password="b"; };`);
  writeFileSync(config, 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n');
  vi.stubEnv('KAFKA_OPTS', `-Djava.security.auth.login.config=${jaas}`);
  onTestFinished(() => {
    vi.unstubAllEnvs();
  });
  await expect(copy(source, target, 'orders', '--from-config', config)).rejects.toThrow(
    'sasl.jaas.config is not set',
  );
});

describe('the versions of a copied subject', () => {
  const typed = (type: string) => ({ schema: JSON.stringify(type) });
  async function startRegistries() {
    const clusters = [await startCluster(true), await startCluster(true)] as const;
    const [from, to] = clusters.map(({ kafka }) =>
      registryOf({ registry: kafka.schemaRegistryUrl! }),
    );
    const copier = new SchemaCopier(from!, to!);
    const idAfterCopy = async (id: number) => {
      const record = { key: null, value: withSchemaId(id, Buffer.of(0)), headers: [] };
      return (await copier.translate('t', record, 'value'))!.readUInt32BE(1);
    };
    return { clusters, from: from!, to: to!, copier, idAfterCopy };
  }

  it('keep their order and their latest, whichever the records use first, even if they are incompatible or deleted', async () => {
    const { from, to, copier, idAfterCopy } = await startRegistries();
    await from.request('PUT', '/config', { compatibility: 'NONE' });
    const ids: number[] = [];
    for (const type of ['int', 'long', 'string', 'boolean'])
      ids.push(await from.register('t-value', typed(type)));
    await from.request('DELETE', '/subjects/t-value/versions/4');
    await to.register('other', typed('float'));

    const copied = [
      await idAfterCopy(ids[1]!),
      await idAfterCopy(ids[0]!),
      await idAfterCopy(ids[3]!),
    ];
    expect(await copier.finish()).toBe(4);
    const schemas = await Promise.all(copied.map((id) => to.schemaOf(id)));
    expect(schemas).toMatchObject(['long', 'int', 'boolean'].map(typed));
    expect(await to.versionOf('t-value', 'latest')).toMatchObject({
      version: 3,
      ...typed('string'),
    });
    expect(copier.warnings).toEqual([expect.stringContaining('t-value is now NONE')]);
  });

  it("must pass the compatibility check of the target's own subject", async () => {
    const { from, to, idAfterCopy } = await startRegistries();
    await to.register('t-value', typed('int'));
    await expect(idAfterCopy(await from.register('t-value', typed('string')))).rejects.toThrow(
      'your subject t-value refuses a schema of the source',
    );
  });

  it.each([false, true])(
    'keep their metadata, rules and GUID, or else cause a warning (renumbered reference: %s)',
    async (isRenumbered) => {
      const { from, to, copier } = await startRegistries();
      const unit = (...symbols: string[]) => ({
        schema: JSON.stringify({ type: 'enum', name: 'Unit', symbols }),
      });
      if (isRenumbered) await to.register('unit', unit('kg', 'g'));
      for (const it of [unit('kg'), unit('kg', 'g')]) await from.register('unit', it);
      const contract = {
        metadata: { properties: { owner: 'billing' } },
        ruleSet: { domainRules: [{ name: 'r', kind: 'CONDITION', mode: 'WRITE', type: 'CEL' }] },
      };
      const { guid } = await from.request<{ guid: string }>('POST', '/subjects/t-value/versions', {
        schema: '{"type":"record","name":"Order","fields":[{"name":"unit","type":"Unit"}]}',
        references: [{ name: 'Unit', subject: 'unit', version: 2 }],
        ...contract,
      });
      const header = Buffer.from(`01${guid.replaceAll('-', '')}`, 'hex');
      const headers = [{ key: '__value_schema_id', value: header }];
      await copier.translate('t', { key: null, value: Buffer.of(0), headers }, 'value');
      expect(await to.versionOf('t-value', 1)).toMatchObject(
        isRenumbered ? contract : { ...contract, guid },
      );
      expect(copier.warnings).toEqual(
        isRenumbered ? [expect.stringContaining(`GUID ${guid}`)] : [],
      );
    },
  );

  it("are never written to the source's own registry", async () => {
    const { clusters, from } = await startRegistries();
    const url = clusters[0].kafka.schemaRegistryUrl!;
    vi.stubEnv('SCHEMA_REGISTRY_URL', `${url}/`);
    onTestFinished(() => void vi.unstubAllEnvs());
    await clusters[0].kafka.produce('t', { value: 'a' });
    expect(await copy(...clusters, 't', '--from-registry', url)).toBe('copied 1 record of t\n');
    // Under another name the registry is not recognized, but it has every schema already, even a deleted one.
    const id = await from.register('t-value', typed('int'));
    await from.request('DELETE', '/subjects/t-value');
    const copier = new SchemaCopier(from, from);
    await copier.translate(
      't',
      { key: null, value: withSchemaId(id, Buffer.of(0)), headers: [] },
      'value',
    );
    expect([await copier.finish(), await from.request('GET', '/subjects')]).toEqual([0, []]);
  });
});

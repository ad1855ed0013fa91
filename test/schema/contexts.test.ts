/** Each context of a registry has its own ids. Every product must read a record with the schema of its topic's context. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { registryOf } from '../../src/cli/schemas/registry-client.ts';
import { Client } from '../../src/client/client.ts';
import { newTopicReader } from '../../src/client/consumer/topic-reader.ts';
import converters from '../../src/connect/connectors/registry-converters/index.ts';
import type { Struct } from '../../src/connect/data/data.ts';
import { type ConverterPlugin, createConverter } from '../../src/connect/data/plugin.ts';
import { DecodedRecord } from '../../src/console/records/decoded-record.ts';
import { ClusterSchemas } from '../../src/console/schemas/cluster-schemas.ts';
import { externalRegistry } from '../../src/console/schemas/external-registry.ts';
import { RecordSchemas } from '../../src/console/schemas/record-schemas.ts';
import { decodeEmbedded } from '../../src/rest/embedded-format.ts';
import { RegistrySchemas } from '../../src/rest/schemas/registry-schemas.ts';
import { withSchemaId } from '../../src/schema/core/schema-id.ts';
import { schemaRegistry } from '../../src/streams/index.ts';
import { startTestBroker, type TestBroker } from '../../src/testing/index.ts';
import { runCommand } from '../cli/run-command.ts';
import { mockServer } from '../connect/connectors/sinks/sink-harness.ts';

const TOPICS = ['people', 'payments'];
const EXPECTED = [
  { age: 42, unit: 'YEARS' },
  { cents: 42, unit: 'EUR' },
];
/** The schema with id 2, and the fields 42 and the first symbol. */
const VALUE = withSchemaId(2, Buffer.of(84, 0));
let kafka: TestBroker;
let url: string;

beforeAll(async () => {
  kafka = await startTestBroker({ schemaRegistry: true, timeoutMs: 120_000 });
  url = kafka.schemaRegistryUrl!;
  const registry = registryOf({ registry: url });
  for (const [context, topic, field, symbol] of [
    ['', 'people', 'age', 'YEARS'],
    [':.billing:', 'payments', 'cents', 'EUR'],
  ]) {
    await registry.register(`${context}unit`, {
      schema: JSON.stringify({ type: 'enum', name: 'Unit', symbols: [symbol] }),
    });
    const fields = [
      { name: field, type: 'int' },
      { name: 'unit', type: 'Unit' },
    ];
    const id = await registry.register(`${context}${topic}-value`, {
      schema: JSON.stringify({ type: 'record', name: 'Row', fields }),
      references: [{ name: 'Unit', subject: 'unit', version: 1 }],
    });
    expect(id).toBe(2);
    await kafka.produce(topic!, { value: VALUE });
  }
});
afterAll(() => kafka.stop());

async function inTurn(decode: (topic: string) => unknown): Promise<unknown[]> {
  return [await decode(TOPICS[0]!), await decode(TOPICS[1]!)];
}

async function inConsole(other: ReturnType<typeof externalRegistry> | null): Promise<unknown[]> {
  const client = new Client({ bootstrapServers: kafka.bootstrapServers });
  onTestFinished(() => client.close());
  const reader = newTopicReader(client, null);
  reader.assign(TOPICS.map((topic) => ({ topic, partition: 0, nextOffset: 0 })));
  const records = await reader.pollRecords();
  const schemas = new RecordSchemas(new ClusterSchemas(), other, client);
  await schemas.load(records);
  return records.map((it) => JSON.parse(new DecodedRecord(it, schemas).valueData!.json!));
}

const READERS: Record<string, () => Promise<unknown[]>> = {
  async 'consume --schema'() {
    const words = [
      'consume',
      ...TOPICS,
      '--schema',
      '--from-beginning',
      '--exit',
      '--registry',
      url,
      '-b',
      kafka.bootstrapServers,
    ];
    const lines = String((await runCommand(words)).stdout).match(/\{.*\}/g)!;
    return lines.sort().map((it) => JSON.parse(it));
  },
  'the test broker': () =>
    inTurn(async (topic) => (await kafka.records(topic, { schema: true }))[0]!.value),
  'the REST proxy'() {
    const schemas = new RegistrySchemas({ url });
    const record = { key: null, value: VALUE, headers: [] };
    return inTurn(async (topic) =>
      JSON.parse(await decodeEmbedded('avro', { ...record, topic }, 'value', schemas)),
    );
  },
  "Connect's converter"() {
    const plugin = converters.find(({ className }) =>
      className.endsWith('AvroConverter'),
    ) as ConverterPlugin;
    const converter = createConverter(plugin, { 'schema.registry.url': url }, 'value');
    return inTurn(async (topic) => {
      const struct = (await converter.decode(topic, VALUE)).value as Struct;
      return Object.fromEntries(struct.schema.fields.map(({ name }) => [name, struct.get(name)]));
    });
  },
  Streams() {
    const registry = schemaRegistry({ url });
    return inTurn(async (topic) => (await registry.codec(`${topic}-value`)).decode(VALUE));
  },
  'the console': () => inConsole(null),
  'the console with an external registry': () => inConsole(externalRegistry(url)),
};

it.each(Object.keys(READERS))('%s reads two topics whose schemas share an id', async (name) => {
  expect(await READERS[name]!()).toEqual(EXPECTED);
});

it('the REST proxy writes with the schema of the context that has the subject', async () => {
  const schemas = new RegistrySchemas({ url });
  const unset = {
    format: null,
    subject: null,
    subjectNameStrategy: null,
    schemaVersion: null,
    schema: null,
  };
  const selected = await inTurn(async (topic) => {
    const schema = await schemas.find({ ...unset, topic, isKey: false, schemaId: null });
    return schemas.encode(schema, JSON.stringify(EXPECTED[TOPICS.indexOf(topic)]));
  });
  expect(selected).toEqual([VALUE, VALUE]);
});

it('an id is looked up without a subject in a registry that finds it only in its own', async () => {
  const strict = await mockServer((request, response) =>
    response.writeHead(request.url!.includes('subject=') ? 404 : 200).end('{"schema":"\\"int\\""}'),
  );
  const registry = registryOf({ registry: strict });
  expect(await registry.schemaOf(1, 'orders-value')).toEqual({ schema: '"int"' });
  await expect(registry.schemaOf(1, ':.billing:orders-value')).rejects.toThrow('404');
});

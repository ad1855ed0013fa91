/** Debezium's `BinaryDataConverter`. The expected bytes are those of its class in Debezium 3.7.1, with Kafka 4.4.0. */
import { expect, it, vi } from 'vitest';
import { type Data, LogicalName, type Schema } from '../../../src/connect/data/data.ts';
import { Decimal } from '../../../src/connect/data/decimal.ts';
import type { Converter } from '../../../src/connect/data/plugin.ts';
import type { JavaPlugins } from '../../../src/connect/java/java-plugins.ts';
import { PluginCatalog } from '../../../src/connect/worker/plugins/catalog.ts';
import { PipelineBuilder } from '../../../src/connect/worker/tasks/pipeline-builder.ts';

const CLASS = 'io.debezium.converters.BinaryDataConverter';
const DELEGATE = 'value.converter.delegate.converter.type';
const JSON_DELEGATE = { [DELEGATE]: 'org.apache.kafka.connect.json.JsonConverter' };
const BYTES: Schema = { type: 'bytes', optional: true };
const TEXT: Data = { schema: null, value: 'a' };

async function open(settings: object, plugins = new PluginCatalog()): Promise<Converter> {
  const config = new Map(Object.entries({ 'value.converter': CLASS, ...settings }));
  const stage = await new PipelineBuilder(plugins, 'test').openConverter(config, 'value');
  return stage.converter as Converter;
}

it.each([{}, JSON_DELEGATE])(
  'BinaryDataConverter passes bytes and null through with %j',
  async (settings) => {
    const converter = await open(settings);
    const value = Buffer.from('000000000102ff', 'hex');
    for (const schema of [BYTES, null]) {
      expect(await converter.encode('t', { schema, value })).toEqual(value);
      expect(await converter.encode('t', { schema, value: null })).toBeNull();
    }
    expect(await converter.decode('t', value)).toEqual({ schema: BYTES, value });
  },
);

const decimal: Data = {
  schema: {
    type: 'bytes',
    optional: false,
    name: LogicalName.decimal,
    parameters: { scale: '2' },
  },
  value: new Decimal(150n, 2),
};

it.each<[object, Data, string]>([
  [{ [`${DELEGATE}.schemas.enable`]: 'false' }, TEXT, '"a"'],
  [{ [`${DELEGATE}.schemas.enable`]: 'false' }, decimal, '"AJY="'],
  [{ 'value.converter.schemas.enable': 'false' }, TEXT, '{"schema":null,"payload":"a"}'],
])(
  'BinaryDataConverter gives other values to its delegate, with %j',
  async (settings, data, text) => {
    const converter = await open({ ...JSON_DELEGATE, ...settings });
    expect(Buffer.from((await converter.encode('t', data))!).toString()).toBe(text);
  },
);

it.each<Data>([TEXT, decimal, { schema: { type: 'string', optional: true }, value: null }])(
  'BinaryDataConverter without a delegate refuses what is not bytes: %#',
  async (data) => {
    const converter = await open({});
    expect(() => converter.encode('t', data)).toThrow(`set ${DELEGATE}`);
  },
);

it('an installed Java class takes precedence over the built-in BinaryDataConverter', async () => {
  const installed = { kind: 'converter', className: CLASS, version: '2.5.0', javaHost: {} };
  const java = {
    loaded: [installed],
    checkPreferred() {},
    isPreferred: () => false,
    find: async () => installed,
    findInstalled: vi.fn(async (): Promise<object | null> => installed),
  };
  const plugins = new PluginCatalog([], java as unknown as JavaPlugins);
  expect(await plugins.find('converter', CLASS)).toBe(installed);
  expect(await plugins.find('converter', 'BinaryDataConverter')).toBe(installed);
  expect(await plugins.listLoaded()).toContain(installed);
  java.findInstalled.mockResolvedValue(null);
  expect(await plugins.find('converter', CLASS)).not.toHaveProperty('javaHost');
});

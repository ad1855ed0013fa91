/**
 * Tests the transforms that Apache Kafka does not ship. The fixture has the results of Debezium 2.7.4 for the settings that
 * Debezium 3 removed, of Debezium 3.7.1 for `ByLogicalTableRouter`, and of Jayway's JsonPath 2.9.0 for conditions.
 */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import confluent from '../../../src/connect/connectors/confluent-transforms/index.ts';
import debezium from '../../../src/connect/connectors/debezium/index.ts';
import { ConfigReport } from '../../../src/connect/core/config-report.ts';
import { findIgnoredSettings } from '../../../src/connect/core/ignored-settings.ts';
import { BUILT_IN_DATA_PLUGINS } from '../../../src/connect/data/built-in.ts';
import { JSON_CONVERTER } from '../../../src/connect/data/converters/json-converter.ts';
import { type Data, NULL_DATA } from '../../../src/connect/data/data.ts';
import { createConverter, type TransformPlugin } from '../../../src/connect/data/plugin.ts';
import type { ConnectRecord } from '../../../src/connect/data/record.ts';

type Config = Record<string, string>;
type JsonRecord = { topic: string; key: unknown; value: unknown };

const recorded = JSON.parse(
  gunzipSync(readFileSync('test/fixtures/connect/other-transforms.json.gz')).toString(),
) as {
  records: JsonRecord[];
  transforms: { className: string; config: Config; results: unknown[] }[];
  value: string;
  conditions: Record<string, boolean>;
};
const withSchemas = createConverter(
  JSON_CONVERTER,
  { 'replace.null.with.default': 'false' },
  'value',
);
const schemaless = createConverter(JSON_CONVERTER, { 'schemas.enable': 'false' }, 'value');

function pluginOf(name: string): TransformPlugin {
  return [...debezium, ...confluent, ...BUILT_IN_DATA_PLUGINS].find(({ className }) =>
    className.endsWith(name),
  ) as TransformPlugin;
}

function transformOf(name: string, config: Config) {
  const plugin = pluginOf(name);
  return plugin.create(plugin.config.parse(config));
}

function recordOf(value: Data, topic = 'logs', key = NULL_DATA): ConnectRecord {
  return { topic, partition: null, timestamp: null, key, value, headers: [] };
}

const jsonRecord = (text: string) => recordOf(schemaless.decode('t', Buffer.from(text)) as Data);

function resultsOf(name: string, config: Config): unknown[] {
  const read = (json: unknown) =>
    withSchemas.decode('t', json === null ? null : Buffer.from(JSON.stringify(json))) as Data;
  const write = (data: Data) => JSON.parse(String(withSchemas.encode('t', data)));
  const transform = transformOf(name, config);
  return recorded.records.map(({ topic, key, value }) => {
    const it = transform(recordOf(read(value), topic, read(key)));
    const headers = it?.headers.map(([header, data]) => [header, String(data.value)]);
    return it && { topic: it.topic, key: write(it.key), value: write(it.value), headers };
  });
}

describe("Debezium's transforms", () => {
  it.each(recorded.transforms)(
    "$className equals Debezium's with $config",
    ({ className, config, results }) => {
      expect(resultsOf(className, config)).toEqual(results);
    },
  );

  it('UnwrapFromEnvelope drops deletes and tombstones by default', () => {
    const { results } = recorded.transforms.find(
      ({ config }) => JSON.stringify(config) === '{"drop.tombstones":"true"}',
    )!;
    expect(resultsOf('UnwrapFromEnvelope', {})).toEqual(results);
  });

  it('a former class or setting gets a warning with its replacement', () => {
    const report = new ConfigReport({ 'transforms.x.drop.tombstones': 'false' });
    report.addOthers(pluginOf('UnwrapFromEnvelope').config, 'transforms.x.');
    expect(findIgnoredSettings(report)).toEqual([
      'transforms.x.drop.tombstones is deprecated: use transforms.x.delete.tombstone.handling.mode',
      'transforms.x.type names a deprecated class: use io.debezium.transforms.ExtractNewRecordState',
    ]);
  });
});

describe("Confluent's Filter", () => {
  const filterOf = (condition: string, more: Config = {}) =>
    transformOf('Filter$Value', {
      'filter.condition': condition,
      'filter.type': 'include',
      ...more,
    });

  it("keeps the records that Jayway's JsonPath matches", () => {
    const record = jsonRecord(recorded.value);
    const results = Object.keys(recorded.conditions).map((condition) => [
      condition,
      filterOf(condition)(record) !== null,
    ]);
    expect(Object.fromEntries(results)).toEqual(recorded.conditions);
  });

  it('drops the records that match with filter.type=exclude', () => {
    const filter = filterOf('$[?(@.a == 1)]', { 'filter.type': 'exclude' });
    expect(['{"a":1}', '{"a":2}'].map((text) => filter(jsonRecord(text)) !== null)).toEqual([
      false,
      true,
    ]);
  });

  it.each([jsonRecord('{"b":1}'), recordOf(NULL_DATA)])(
    'applies missing.or.null.behavior, case %#',
    (record) => {
      const filter = (behavior: string) =>
        filterOf('$[?(@.a != 1)]', { 'missing.or.null.behavior': behavior })(record);
      expect([filter('include'), filter('exclude')]).toEqual([record, null]);
      expect(() => filter('fail')).toThrow(/has no field a|\$ is null/);
    },
  );

  it.each([
    ['$..a[?(@.b == 1)]', 'Expected a field name, an index or [?( at position 2'],
    ['$[?(@.a size 3)]', 'Expected &&, || or the final )] at position 9'],
    ['$[?(@.a == @.b)]', 'Expected a string, a number, true, false or null at position 12'],
    [`$[?(${'('.repeat(100_000)}`, 'at most 100 levels of nesting'],
  ])('refuses a condition that it cannot evaluate, case %#', (condition, message) => {
    expect(() => filterOf(condition)).toThrow(message);
  });
});

describe("Confluent's MessageTimestampRouter", () => {
  const route = transformOf('MessageTimestampRouter', {
    'message.timestamp.keys': 'timestamp,ts',
    'message.timestamp.format': 'yyyy-MM-dd',
  });

  it('adds the first timestamp that the value has to the topic', () => {
    expect(route(jsonRecord('{"ts":"2019-08-06"}'))?.topic).toBe('logs-2019.08.06');
  });

  it('reads ISO 8601 by default, and names the topic after the day in UTC', () => {
    const byDefault = transformOf('MessageTimestampRouter', { 'message.timestamp.keys': 'ts' });
    expect(byDefault(jsonRecord('{"ts":"2019-08-06T23:30:00.000-02:00"}'))?.topic).toBe(
      'logs-2019.08.07',
    );
  });

  it('fails a record without a valid timestamp', () => {
    expect(() => route(jsonRecord('{}'))).toThrow('The value has none of the fields timestamp, ts');
    expect(() => route(jsonRecord('{"ts":"soon"}'))).toThrow(
      'is not text in the format yyyy-MM-dd',
    );
  });
});

it.each([
  ['blacklist', '{"b":2}'],
  ['whitelist', '{"a":1}'],
])("ReplaceField applies Apache Kafka 3's %s", (name, expected) => {
  const replaced = transformOf('ReplaceField$Value', { [name]: 'a' })(jsonRecord('{"a":1,"b":2}'));
  expect(String(schemaless.encode('t', replaced!.value))).toBe(expected);
});

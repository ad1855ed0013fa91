// Runs a recorded case through our converters, transforms and predicates, and compares the outcome with Java's.
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { notationReader, notationWriter } from './notation.js';

const MODULES = [
  ...['built-in', 'config', 'data', 'decimal', 'errors', 'plugin', 'schemas', 'text/value-text'],
  '../../base/json/lossless-json',
];

/** Apache Kafka 4 ignores these settings of `ReplaceField`. Odradek applies them, as Apache Kafka 3 did. */
const FORMER_SETTINGS = ['blacklist', 'whitelist'];

export function readCases(path) {
  const bytes = readFileSync(path);
  const text = (bytes[0] === 0x1f ? gunzipSync(bytes) : bytes).toString();
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line))
    .filter(({ config = {} }) => !FORMER_SETTINGS.some((name) => name in config));
}

/**
 * Returns a function that describes how our outcome of a case differs from the recorded one, or returns null.
 * `load(name)` imports a module of src/connect/data.
 */
export async function openChecker(load) {
  const model = Object.assign({}, ...(await Promise.all(MODULES.map(load))));
  const prepare = preparer(model);
  const compare = (testCase) => {
    const expected = expectedOutcome(testCase);
    let stage = 'configure';
    let result;
    try {
      const run = prepare(testCase);
      stage = 'run';
      result = run();
    } catch (error) {
      // Only a deliberate error counts: a TypeError is a defect, even where Java fails too.
      if (!(error instanceof model.ConnectError)) return error.stack;
      if (expected.error?.stage === stage) return null;
      return `failed at ${stage} with "${error.message}", expected ${JSON.stringify(expected)}`;
    }
    if (expected.error)
      return `returned ${JSON.stringify(result)}, expected ${JSON.stringify(expected)}`;
    const canonical = testCase.hasMaps ? (bytes) => unorderedJson(model, bytes) : canonicalText;
    const [ours, theirs] = [canonical(result), canonical(expected.result)];
    return ours === theirs ? null : `returned ${ours}, expected ${theirs}`;
  };
  // If a rename makes two keys of a map collide, the later one wins. Java's order is no promise, so either may be later.
  return (testCase) => {
    const difference = compare(testCase);
    return difference && testCase.hasMaps && compare({ ...testCase, isReversed: true }) === null
      ? null
      : difference;
  };
}

function expectedOutcome({ kind, result, error }) {
  // Java's header converter returns null for the text `null`. The exception is the recorder's, which dereferences it.
  if (
    kind === 'decode-header' &&
    /SchemaAndValue\.schema\(\)" because "<local\d+>" is null/.test(error?.message)
  ) {
    return { result: { schema: null, value: null } };
  }
  return { result, error };
}

/** Returns a function that configures the plug-ins of a case, and returns the function that runs them. */
function preparer(model) {
  const [read, write] = [notationReader(model), notationWriter(model)];
  const plugins = new Map(model.BUILT_IN_DATA_PLUGINS.map((plugin) => [plugin.className, plugin]));
  const create = ({ class: name, config }) =>
    plugins.get(name).create(plugins.get(name).config.parse(config));
  const converter = ({ class: name, config, kind = '' }) =>
    model.createConverter(plugins.get(name), config, kind.endsWith('header') ? 'header' : 'value');
  const settingOf = ([name, { type, default: fallback, importance = 'MEDIUM' }]) => {
    return {
      name,
      type,
      required: fallback === undefined,
      default: model.formatSetting(type, fallback ?? null),
      importance,
    };
  };
  return (testCase) => {
    const kind = testCase.kind.replace('-header', '');
    if (kind === 'definition')
      return () => Object.entries(plugins.get(testCase.class).config.settings).map(settingOf);
    if (kind === 'pipeline') {
      const chain = testCase.transforms.map(create);
      return () => {
        const value = converter(testCase.from).decode('orders', read.bytes(testCase.bytes));
        if (testCase.isReversed && value.value instanceof Map)
          value.value = new Map([...value.value].reverse());
        const origin = { topic: 'orders', partition: 3, offset: 42 };
        const first = {
          topic: 'orders',
          partition: 3,
          timestamp: 1_700_000_000_000,
          key: model.NULL_DATA,
          value,
          headers: [],
          origin,
        };
        const last = chain.reduce((record, transform) => transform(record), first);
        return write.bytes(converter(testCase.to).encode('orders', last.value));
      };
    }
    const plugin = kind === 'encode' || kind === 'decode' ? converter(testCase) : create(testCase);
    return {
      encode: () => write.bytes(plugin.encode('t', read.data(testCase.data))),
      decode: () => write.data(plugin.decode('t', read.bytes(testCase.bytes))),
      transform: () => write.record(plugin(read.record(testCase.record))),
      predicate: () => plugin(read.record(testCase.record)),
    }[kind];
  };
}

/** Prints a result with sorted members, and with the pairs of each map sorted. */
function canonicalText(result) {
  return JSON.stringify(result, (name, value) => {
    if (name === 'map' && Array.isArray(value))
      return value
        .map(canonicalText)
        .sort()
        .map((pair) => JSON.parse(pair));
    if (value === null || typeof value !== 'object' || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
}

/** Prints JSON bytes without the order of members and of a map's pairs, and with every digit. */
function unorderedJson({ parseJson, printJson, sortJson }, bytes) {
  if (bytes === null) return 'no bytes';
  const sortPairs = (json) => {
    if (json instanceof Map)
      return new Map([...json].map(([name, member]) => [name, sortPairs(member)]));
    if (!Array.isArray(json)) return json;
    const items = json.map(sortPairs);
    const isMap = items.every((item) => Array.isArray(item) && item.length === 2);
    return isMap ? items.sort((a, b) => (printJson(a) < printJson(b) ? -1 : 1)) : items;
  };
  return printJson(
    sortPairs(sortJson(parseJson(bytes.text ?? Buffer.from(bytes.hex, 'hex').toString()))),
  );
}

// The serde against Apache Avro's Java library and protoc's runtime. They must read its bytes as the values that it was
// given, and it must read their bytes as the same values. `test/schema/values` shows that all products agree with it.
import { deepStrictEqual } from 'node:assert';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  comparable,
  fromJsonText,
  randomCase,
  toJavaScript,
  toJsonText,
} from '../../../schema/values/random-values.js';
import { tryCase } from '../run-case.js';

const SCHEMA_COUNT = 100;
const VALUE_COUNT = 10;
const NATURAL = {};

const record = (...fields) => JSON.stringify({ type: 'record', name: 'R', fields });
const field = (type, more = {}) => ({ name: 'a', type, ...more });
const PRICE = { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 };
const suit = (symbols, more = {}) => ({ type: 'enum', name: 'Suit', symbols, ...more });

/** The writer's schema, a value, and the reader's schema if it differs. Java's result is the expected one. */
const AVRO_EXAMPLES = [
  ...['-12.345', '0.000', '123456789012345678901234567890'].map((a) => [
    record(field({ type: 'bytes', logicalType: 'big-decimal' })),
    { a },
  ]),
  [
    record(field({ type: 'fixed', name: 'D', size: 12, logicalType: 'duration' })),
    { a: { months: 1, days: 2, milliseconds: 2 ** 32 - 1 } },
  ],
  [record(field('int')), { a: 7 }, record(field(['null', 'string', 'long']))],
  [record(field(['int', 'string'])), { a: 7 }, record(field('double'))],
  [record(field('long')), { a: 2n ** 53n + 1n }, record(field('double'))],
  [record(field('float')), { a: 0.1 }, record(field('double'))],
  [record(field('string')), { a: 'é' }, record(field('bytes'))],
  [record(field(suit(['A', 'B']))), { a: 'B' }, record(field(suit(['C', 'A'], { default: 'C' })))],
  [
    record(field(PRICE), { name: 'b', type: 'int' }),
    { a: '19.99', b: 1 },
    record({ name: 'b', type: 'long' }, field(PRICE, { name: 'c', aliases: ['a'] })),
  ],
  [
    record(),
    {},
    record(field(PRICE, { default: '\u0007Ï' }), {
      name: 'b',
      type: ['long', 'string', 'null'],
      default: 3,
    }),
  ],
];

export async function runValuesSuite(context, java, python) {
  const serde = {
    ...(await import('../../../../dist/base/prng.js')),
    ...(await import('../../../../dist/schema/core/data/data-codec.js')),
    ...(await import('../../../../dist/schema/core/schema-id.js')),
  };
  const protobuf = [python, [join(import.meta.dirname, '..', 'protoc', 'values.py')]];
  const cases = {
    'avro-random': () => compareRandom(serde, 'AVRO', java),
    'avro-examples': () => compareAvroExamples(serde, java),
    'protobuf-random': () => compareRandom(serde, 'PROTOBUF', protobuf),
  };
  for (const [name, run] of Object.entries(cases))
    await tryCase(context, name, async () => `${await run()} values`);
}

async function ask([command, args], jobs) {
  const running = promisify(execFile)(command, args, { maxBuffer: 1 << 26 });
  // If the program exits early, its own error says why.
  running.child.stdin.on('error', () => {});
  const payloadsOf = ({ payloads }) => payloads.map((it) => it.toString('base64'));
  running.child.stdin.end(
    JSON.stringify(
      jobs.map((job) => ({ schema: job.schema, reader: job.reader, payloads: payloadsOf(job) })),
    ),
  );
  return JSON.parse((await running).stdout);
}

async function compareRandom({ Prng, openDataCodec, unframe }, type, program) {
  const jobs = Array.from({ length: SCHEMA_COUNT }, (_, seed) => {
    const { schema, samples } = randomCase(type, new Prng(seed + 1), VALUE_COUNT);
    const codec = openDataCodec(type, schema, []);
    const payloads = samples.map(({ natural }, at) =>
      at % 2 === 0
        ? codec.encode(toJsonText(natural), NATURAL)
        : codec.encodeValue(toJavaScript(natural), NATURAL),
    );
    return { schema, samples, codec, payloads };
  });
  for (const [seed, results] of (await ask(program, jobs)).entries()) {
    const { samples, codec } = jobs[seed];
    deepStrictEqual(results.length, samples.length);
    for (const [at, { value, payload, header }] of results.entries()) {
      const expected = comparable(samples[at].natural);
      const bytes = Buffer.from(payload, 'base64');
      const theirs =
        header === undefined ? bytes : unframe(bytes, Buffer.from(header, 'base64')).payload;
      deepStrictEqual(comparable(value), expected);
      deepStrictEqual(comparable(fromJsonText(codec.decode(theirs, NATURAL))), expected);
      deepStrictEqual(comparable(codec.decodeValue(theirs, NATURAL, codec)), expected);
    }
  }
  return SCHEMA_COUNT * VALUE_COUNT;
}

async function compareAvroExamples({ openDataCodec }, java) {
  const open = (schema) => openDataCodec('AVRO', schema, []);
  const jobs = AVRO_EXAMPLES.map(([schema, value, reader]) => ({
    schema,
    reader,
    value,
    payloads: [open(schema).encodeValue(value, NATURAL)],
  }));
  for (const [at, [result]] of (await ask(java, jobs)).entries()) {
    const { schema, reader, value, payloads } = jobs[at];
    if (reader === undefined) deepStrictEqual(comparable(result.value), comparable(value));
    deepStrictEqual(
      comparable(open(reader ?? schema).decodeValue(payloads[0], NATURAL, open(schema))),
      comparable(result.value),
    );
  }
  return jobs.length;
}

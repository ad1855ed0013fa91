// Random schemas with random values, for the test across products and for the comparison with Avro's Java library and
// Protobuf's runtime. The expected forms of a value are built here from its parts, without the code under test.

/** A JSON number with all its digits. `value` is what a JavaScript program writes for it. */
class Digits {
  constructor(text, value) {
    this.text = String(text);
    this.value = value;
  }
}

const same = (natural) => ({ natural, encoded: natural });
const pick = (random, choices) => choices[random.below(choices.length)];
const times = (count, make) => Array.from({ length: count }, (_, at) => make(at));
const pad = (value, width) => String(value).padStart(width, '0');
const integer = (value) =>
  new Digits(value, Number.isSafeInteger(Number(value)) ? Number(value) : value);

function randomInteger(random, bits, isSigned = true) {
  const edges = [0n, -1n, 1n << BigInt(bits - 1), (1n << BigInt(bits - 1)) - 1n, 2n ** 53n + 1n];
  const value = random.chance(0.3)
    ? pick(random, edges)
    : random.bytes(8).readBigInt64BE() >> BigInt(random.below(60));
  return isSigned ? BigInt.asIntN(bits, value) : BigInt.asUintN(bits, value);
}

const WORDS = [
  'hot',
  '10115',
  '007',
  '12E3',
  'Zürich €',
  '😀',
  'a,"b";c',
  'null',
  '31.02.2026',
  '=1+1',
  'x\\y',
];
const text = (random) => same(pick(random, WORDS));
const boolean = (random) => same(random.chance(0.5));
const float = (value) => same(new Digits(value, value));
const single = (random) => float((random.below(2000) - 1000) / 8);
const double = (random) =>
  float((random.below(2 ** 30) - 2 ** 29) / pick(random, [1, 100, 3, 7e12]));

function decimal(random, precision, scale, sizeBytes) {
  const digits = times(1 + random.below(precision), () => random.below(10)).join('');
  const unscaled = BigInt(digits) * (random.chance(0.3) ? -1n : 1n);
  const padded = pad(BigInt(digits), scale + 1);
  const spelled = `${unscaled < 0n ? '-' : ''}${scale === 0 ? padded : `${padded.slice(0, -scale)}.${padded.slice(-scale)}`}`;
  const size =
    sizeBytes ?? Math.ceil(((unscaled < 0n ? ~unscaled : unscaled).toString(2).length + 1) / 8);
  const bytes = Buffer.from(pad(BigInt.asUintN(8 * size, unscaled).toString(16), 2 * size), 'hex');
  return { natural: new Digits(spelled, spelled), encoded: bytes.toString('latin1') };
}

/** Returns a time between 1701 and 2239, as ISO text without a zone and as a count of its unit. */
function instant(
  random,
  digits,
  seconds = (random.below(17e6) - 85e5) * 1000 + random.below(1000),
) {
  const fraction = random.below(10 ** digits);
  const iso = `${new Date(seconds * 1000).toISOString().slice(0, 19)}.${pad(fraction, digits)}`;
  return { iso, count: integer(BigInt(seconds) * 10n ** BigInt(digits) + BigInt(fraction)) };
}

function uuid(random) {
  const bytes = random.bytes(16);
  const parts = [
    [0, 4],
    [4, 6],
    [6, 8],
    [8, 10],
    [10, 16],
  ].map(([from, to]) => bytes.toString('hex', from, to));
  return { natural: parts.join('-'), encoded: bytes.toString('latin1') };
}

function date(random) {
  const days = random.below(190_000) - 95_000;
  return {
    natural: new Date(days * 86_400_000).toISOString().slice(0, 10),
    encoded: integer(days),
  };
}

/** Turns an array or object of samples into one sample. */
function combine(samples) {
  const form = (name) =>
    Array.isArray(samples)
      ? samples.map((it) => it[name])
      : Object.fromEntries(Object.entries(samples).map(([key, it]) => [key, it[name]]));
  return { natural: form('natural'), encoded: form('encoded') };
}

const listOf = (item) => (random) => combine(times(random.below(3), () => item.sample(random)));
const mapOf = (item) => (random) =>
  combine(Object.fromEntries(times(random.below(3), (at) => [`k${at}`, item.sample(random)])));
const recordOf = (types) => (random) =>
  combine(Object.fromEntries(types.map((type, at) => [`f${at}`, type.sample(random)])));

function avroTimes() {
  const timestamps = [
    ['millis', 3],
    ['micros', 6],
    ['nanos', 9],
  ].flatMap(([unit, digits]) =>
    [
      ['', 'Z'],
      ['local-', ''],
    ].map(([prefix, zone]) => ({
      schema: { type: 'long', logicalType: `${prefix}timestamp-${unit}` },
      sample(random) {
        const { iso, count } = instant(random, digits);
        return { natural: iso + zone, encoded: count };
      },
      misfit: `2026-01-31T00:00:00.${'1'.repeat(digits + 1)}${zone}`,
    })),
  );
  const clocks = [
    ['int', 'millis', 3],
    ['long', 'micros', 6],
  ].map(([type, unit, digits]) => ({
    schema: { type, logicalType: `time-${unit}` },
    sample(random) {
      const { iso, count } = instant(random, digits, random.below(86_400));
      return { natural: iso.slice(11), encoded: count };
    },
    misfit: '24:30:00',
  }));
  return [...clocks, ...timestamps];
}

/** Each type has a `schema`, a function `sample`, and possibly a value that it cannot hold, `misfit`. */
function avroScalars(random, newName) {
  const precision = 1 + random.below(38);
  const scale = random.below(Math.min(precision, 12));
  const decimalType = { logicalType: 'decimal', precision, scale };
  const tooFine = `0.${'1'.repeat(scale + 1)}`;
  return [
    { schema: 'boolean', sample: boolean },
    {
      schema: 'int',
      sample: (random) => same(integer(randomInteger(random, 32))),
      misfit: integer(2 ** 31),
    },
    {
      schema: 'long',
      sample: (random) => same(integer(randomInteger(random, 64))),
      misfit: integer(2n ** 63n),
    },
    { schema: 'float', sample: single, misfit: new Digits('1e+39', 1e39) },
    { schema: 'double', sample: double },
    { schema: 'string', sample: text },
    {
      schema: { type: 'enum', name: newName(), symbols: ['A', 'B'] },
      sample: (random) => same(pick(random, 'AB')),
      misfit: 'C',
    },
    {
      schema: { type: 'bytes', ...decimalType },
      sample: (random) => decimal(random, precision, scale),
      misfit: '$3.00',
    },
    {
      schema: { type: 'fixed', name: newName(), size: 16, ...decimalType },
      sample: (random) => decimal(random, precision, scale, 16),
      misfit: new Digits(tooFine, tooFine),
    },
    {
      schema: { type: 'string', logicalType: 'uuid' },
      sample: (random) => same(uuid(random).natural),
    },
    {
      schema: { type: 'fixed', name: newName(), size: 16, logicalType: 'uuid' },
      sample: uuid,
      misfit: '0123456789abcdef',
    },
    { schema: { type: 'int', logicalType: 'date' }, sample: date, misfit: '2026-02-31' },
    ...avroTimes(),
  ];
}

function avroCase(random) {
  let nameCount = 0;
  const newName = () => `N${nameCount++}`;
  const branchName = ({ schema }) => schema.name ?? schema.type ?? schema;
  const record = (types) => ({
    schema: {
      type: 'record',
      name: newName(),
      fields: types.map(({ schema }, at) => ({ name: `f${at}`, type: schema })),
    },
    sample: recordOf(types),
  });
  const union = (branches) => ({
    schema: ['null', ...branches.map((it) => it.schema)],
    sample(random) {
      if (random.chance(0.25)) return same(null);
      const branch = pick(random, branches);
      const { natural, encoded } = branch.sample(random);
      const name = branchName(branch);
      return {
        natural: branches.length === 1 ? natural : { [name]: natural },
        encoded: { [name]: encoded },
      };
    },
  });
  const anyType = (depth, isBranch = false) => {
    const inner = () => anyType(depth - 1);
    switch (depth === 0 ? -1 : random.below(isBranch ? 4 : 6)) {
      case 0: {
        const item = inner();
        return { schema: { type: 'array', items: item.schema }, sample: listOf(item) };
      }
      case 1: {
        const item = inner();
        return { schema: { type: 'map', values: item.schema }, sample: mapOf(item) };
      }
      case 2:
        return record(times(1 + random.below(3), inner));
      case 4:
        return union([anyType(depth - 1, true)]);
      case 5:
        return union([anyType(0), record([inner()])]);
      default:
        return pick(random, avroScalars(random, newName));
    }
  };
  const scalars = avroScalars(random, newName).map((it) =>
    random.chance(0.3) ? { ...union([it]), misfit: it.misfit } : it,
  );
  const fields = [...scalars, ...times(5, () => anyType(3))];
  // A CSV cell holds the value of a union of several branches without the branch's name, so such a field is nested.
  const topLevel = fields.map((it) =>
    it.schema.length === 3 && Array.isArray(it.schema) ? record([it]) : it,
  );
  return { schema: JSON.stringify(record(topLevel).schema), fields: topLevel };
}

function protobufCase(random) {
  const long = (schema, isSigned) => ({
    schema,
    sample(random) {
      const value = randomInteger(random, 64, isSigned);
      return same(integer(value));
    },
    misfit: integer(isSigned ? 2n ** 63n : -1),
  });
  const scalars = [
    ...['int64', 'sint64', 'sfixed64', 'google.protobuf.Int64Value'].map((it) => long(it, true)),
    ...['uint64', 'fixed64', 'google.protobuf.UInt64Value'].map((it) => long(it, false)),
    {
      schema: 'sint32',
      sample: (random) => same(integer(randomInteger(random, 32))),
      misfit: new Digits(1.5, 1.5),
    },
    {
      schema: 'uint32',
      sample: (random) => same(integer(randomInteger(random, 32, false))),
      misfit: integer(2 ** 32),
    },
    { schema: 'bool', sample: boolean },
    { schema: 'float', sample: single, misfit: new Digits('1e+39', 1e39) },
    { schema: 'double', sample: double },
    ...['string', 'google.protobuf.StringValue'].map((schema) => ({ schema, sample: text })),
    { schema: 'bytes', sample: (random) => same(random.bytes(7).toString('base64')) },
    {
      schema: 'google.protobuf.Timestamp',
      sample: (random) => same(`${instant(random, 9).iso}Z`),
      misfit: '2026-02-30T00:00:00Z',
    },
    {
      schema: 'google.protobuf.Duration',
      sample: (random) => same(`${random.below(1e9) - 5e8}.000000001s`),
      misfit: '1 day',
    },
  ];
  const messages = [];
  const message = (types) => {
    const schema = `M${messages.length}`;
    messages.unshift(
      `message ${schema} { ${types.map((it, at) => `${it.schema} f${at} = ${at + 1};`).join(' ')} }`,
    );
    return { schema, sample: recordOf(types) };
  };
  const field = (depth) => {
    const item =
      depth > 0 && random.chance(0.4)
        ? message(times(2, () => field(depth - 1)))
        : pick(random, scalars);
    return pick(random, [
      item,
      { schema: `repeated ${item.schema}`, sample: listOf(item) },
      { schema: `map<string, ${item.schema}>`, sample: mapOf(item) },
    ]);
  };
  const fields = [...scalars, ...times(5, () => field(2))];
  message(fields);
  const imports = ['wrappers', 'timestamp', 'duration'].map(
    (it) => `import "google/protobuf/${it}.proto";`,
  );
  return { schema: ['syntax = "proto3";', ...imports, ...messages].join('\n'), fields };
}

function jsonCase(random) {
  const formatted = (format, sample, misfit) => ({
    schema: { type: 'string', format },
    sample: (random) => same(sample(random)),
    misfit,
  });
  const scalars = [
    {
      schema: { type: 'integer' },
      sample: (random) => same(integer(randomInteger(random, 64))),
      misfit: new Digits(1.5, 1.5),
    },
    { schema: { type: 'number' }, sample: double, misfit: '$3.00' },
    { schema: { type: 'boolean' }, sample: boolean },
    { schema: { type: 'string' }, sample: text },
    formatted('date', (random) => date(random).natural, '2026-02-31'),
    formatted('date-time', (random) => `${instant(random, 6).iso}Z`, '2026-01-31T25:00:00Z'),
    formatted('time', (random) => `${instant(random, 3).iso.slice(11)}Z`, '25:00:00Z'),
    formatted('uuid', (random) => uuid(random).natural),
    formatted('email', () => 'ann@example.com', 'ann'),
  ];
  const object = (types) => ({
    schema: {
      type: 'object',
      properties: Object.fromEntries(types.map(({ schema }, at) => [`f${at}`, schema])),
    },
    sample: recordOf(types),
  });
  const anyType = (depth) => {
    if (depth === 0 || random.chance(0.3)) return pick(random, scalars);
    const item = anyType(depth - 1);
    return pick(random, [
      { schema: { type: 'array', items: item.schema }, sample: listOf(item) },
      object([item, anyType(depth - 1)]),
    ]);
  };
  const fields = [...scalars, ...times(4, () => anyType(2))];
  return { schema: JSON.stringify(object(fields).schema), fields };
}

/**
 * Returns a random schema of a type, `count` values in both views, and a `misfit`: a value in the natural view that the
 * schema cannot hold exactly.
 */
export function randomCase(type, random, count) {
  const { schema, fields } = { AVRO: avroCase, PROTOBUF: protobufCase, JSON: jsonCase }[type](
    random,
  );
  const samples = times(count, () => recordOf(fields)(random));
  const spoiled = pick(
    random,
    fields.filter((it) => it.misfit !== undefined),
  );
  const misfit = { ...samples[0].natural, [`f${fields.indexOf(spoiled)}`]: spoiled.misfit };
  return { type, schema, samples, misfit };
}

export function toJsonText(value) {
  if (value instanceof Digits) return value.text;
  if (value === null || typeof value !== 'object') return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(toJsonText)}]`;
  return `{${Object.entries(value).map(([name, it]) => `"${name}":${toJsonText(it)}`)}}`;
}

export function toJavaScript(value) {
  return mapLeaves(value, (leaf) => (leaf instanceof Digits ? leaf.value : leaf));
}

/** Parses JSON, and keeps the digits of its numbers. */
export function fromJsonText(json) {
  const tokens = /"(?:[^"\\]|\\.)*"|(-?\d[\d.eE+-]*)/g;
  return JSON.parse(
    json.replace(tokens, (token, number) => (number === undefined ? token : `"${number}"`)),
  );
}

/** Returns a value in a form that does not depend on how a product spells numbers and times, or shows absent fields. */
export function comparable(value) {
  return mapLeaves(
    value,
    (leaf) => {
      if (leaf === null || typeof leaf === 'boolean') return leaf;
      const spelled =
        leaf instanceof Digits
          ? leaf.text
          : String(leaf).replace(
              /^(-?\d\.\d+)E(-?)/,
              (_, digits, minus) => `${digits}e${minus || '+'}`,
            );
      const [, sign, whole, fraction = '', exponent = 0] =
        /^(-?)(0|[1-9]\d*)(?:\.(\d+))?(?:e([+-]\d+))?$/.exec(spelled) ?? [];
      if (whole !== undefined) {
        const digits = `${whole}${fraction}`.replace(/^0+/, '');
        return digits === ''
          ? '0'
          : `${sign}0.${digits.replace(/0+$/, '')}e${digits.length - fraction.length + Number(exponent)}`;
      }
      const [, day = '', clock, part = ''] =
        /^(\d{4}-\d\d-\d\d)?[T ]?(\d\d:\d\d:\d\d)\.?(\d*?)0*Z?$/.exec(spelled) ?? [];
      return clock === undefined ? spelled : `${day} ${clock}.${part}`;
    },
    true,
  );
}

function mapLeaves(value, convert, dropsNulls = false) {
  if (value === null || typeof value !== 'object' || value instanceof Digits) return convert(value);
  if (Array.isArray(value)) return value.map((it) => mapLeaves(it, convert, dropsNulls));
  const members = Object.entries(value).filter(([, it]) => it !== null || !dropsNulls);
  return Object.fromEntries(
    members.map(([name, it]) => [name, mapLeaves(it, convert, dropsNulls)]),
  );
}

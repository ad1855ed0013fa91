// The commands that import records, beside `produce` of plain lines, or beside Python.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { usualLauncher } from '../broker.js';
import { order } from '../feature-context.js';

const sizes = [10_000, 100_000];

/** `open` writes the input, and returns the function that imports it. */
function importing(name, ratioMax, open) {
  const prepare = async (context, size) => {
    const [topic, input] = [context.name('orders'), context.lines(size)];
    const baseline = () => context.odradek(['produce', topic], { input });
    await baseline();
    return { ours: await open(context, topic, size), baseline };
  };
  return {
    name: `command line: ${name}`,
    baseline: 'plain lines',
    sizes,
    of: 'records',
    ratioMax,
    prepare,
  };
}

function csv(cellOf) {
  return (context, topic, size) => {
    const path = context.lines(size + 1, (at) =>
      (at === 0 ? Object.keys(order(0)) : Object.values(order(at))).map(cellOf).join(),
    );
    return () => context.odradek(['produce', topic, '--csv', path]);
  };
}

const ZONE = 'Europe/Berlin';
const EVENT = {
  type: 'record',
  name: 'Event',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'at', type: { type: 'long', logicalType: 'timestamp-millis' } },
  ],
};
const PYTHON = `
import csv, datetime, json, sys, zoneinfo
zone = zoneinfo.ZoneInfo('${ZONE}')
for row in csv.DictReader(sys.stdin):
    at = datetime.datetime.fromisoformat(row['at']).replace(tzinfo=zone)
    print(json.dumps({'id': int(row['id']), 'at': at.astimezone(datetime.timezone.utc).isoformat()}))
`;

/** Returns a time within six years. Its hour is not the one that the clocks skip or repeat. */
function localTime(id) {
  const time = new Date(Date.UTC(2020, 0, 1) + 1000 * ((id * 7_919_993) % 189_000_000));
  return time.toISOString().slice(0, 19).replace('T02', 'T04').replace('T', ' ');
}

async function prepareZoned(context, size) {
  const topic = context.name('events');
  const input = context.lines(size + 1, (id) => (id === 0 ? 'id,at' : `${id},${localTime(id)}`));
  const schema = join(context.directory, 'event.avsc');
  writeFileSync(schema, JSON.stringify(EVENT));
  const registry = ['--registry', (await context.broker()).registryUrl];
  await context.output(process.execPath, [
    usualLauncher,
    'schemas',
    'register',
    `${topic}-value`,
    schema,
    ...registry,
  ]);
  const words = ['produce', topic, '--csv', input, '--schema', '--time-zone', ZONE, ...registry];
  return {
    ours: () => context.odradek(words),
    baseline: () => context.cpu('python3', ['-c', PYTHON], { input, lineCount: size }),
  };
}

export const cases = [
  importing('produce --json-input', 2.5, (context, topic, size) => {
    const input = context.lines(size, (id) => JSON.stringify({ key: `${id}`, value: order(id) }));
    return () => context.odradek(['produce', topic, '--json-input'], { input });
  }),
  importing('produce --csv', 4, csv(String)),
  importing(
    'produce --csv, quoted',
    4,
    csv((cell) => `"${cell}"`),
  ),
  importing('rpk topic produce', undefined, async (context, topic, size) => {
    const words = [
      'rpk',
      'topic',
      'produce',
      topic,
      '--brokers',
      (await context.broker()).bootstrap,
    ];
    const input = context.lines(size);
    return () =>
      context.cpu(process.execPath, [usualLauncher, ...words], { input, lineCount: size });
  }),
  {
    name: 'command line: produce --csv --schema --time-zone',
    baseline: "Python's csv, zoneinfo and json, without producing",
    sizes,
    of: 'rows',
    ratioMax: 1,
    prepare: prepareZoned,
  },
];

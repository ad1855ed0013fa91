import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { newTopicReader } from '../../../src/client/consumer/topic-reader.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import type { RecordHeader } from '../../../src/protocol/records/record-cursor.ts';
import { exportOf } from '../../console/api-client.ts';
import { fillTopic, withClient } from '../../console/fill-topic.ts';
import { POSTPONED_RETENTION } from '../../support/retention.ts';
import { seedsOf } from '../../support/seeds.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

const dataDir = temporaryDirectory();
let broker: Broker;

beforeAll(async () => {
  broker = await startBroker({
    port: 0,
    adminPort: 0,
    console: true,
    dataDir,
    config: POSTPONED_RETENTION,
  });
});
afterAll(() => broker.stop());

async function run(
  line: string,
  stdin: Buffer | string = '',
): Promise<{ stdout: string; stderr: string }> {
  const { stdout, stderr } = await runCommand(
    [...line.split(' '), '-b', broker.bootstrapServers],
    [Buffer.from(stdin)],
  );
  return { stdout: stdout.toString(), stderr };
}

type Stored = {
  key: Buffer | null;
  value: Buffer | null;
  headers: readonly RecordHeader[];
  timestampMs: number;
};

const TEXTS = [
  '',
  ' ',
  'null',
  'c8',
  'key',
  'value',
  '__proto__',
  '"',
  '\\',
  '\r\n',
  '\0',
  '\ufeff',
  '\ufffd',
  '\u2028',
  'é😀',
  '{"a": 1.0}',
  '=1',
];
/** A lone continuation byte, a cut character, a surrogate, an overlong NUL, and a schema id. */
const BINARY = ['c8', 'f09f98', 'eda080', 'c080', '0000000001'].map((it) => Buffer.from(it, 'hex'));

function randomRecord(prng: Prng): Stored {
  const pick = <Item>(items: readonly Item[]): Item => items[prng.below(items.length)]!;
  const piece = (): Buffer =>
    prng.chance(0.7) ? Buffer.from(pick(TEXTS)) : pick([...BINARY, prng.bytes(prng.below(40))]);
  const part = (): Buffer | null =>
    prng.chance(0.15) ? null : Buffer.concat(Array.from({ length: prng.below(4) }, piece));
  const names = [piece(), piece()];
  const headers = Array.from({ length: prng.below(5) }, () => {
    const keyBytes = pick(names);
    return { key: keyBytes.toString(), keyBytes, value: part() };
  });
  return { key: part(), value: part(), headers, timestampMs: pick([0, prng.below(1e9) * 1000]) };
}

function hexOf({ key, value, headers, timestampMs }: Stored): string {
  const parts = [
    key,
    value,
    ...headers.flatMap((it) => [it.keyBytes ?? Buffer.from(it.key), it.value]),
  ];
  return [timestampMs, ...parts.map((it) => it?.toString('hex') ?? 'null')].join();
}

function stored(topic: string): Promise<string[]> {
  return withClient(broker, async (client) => {
    const reader = newTopicReader(client, null);
    const start = { topic, partition: 0, nextOffset: 0 };
    reader.assign([start]);
    const lines: string[] = [];
    while (reader.lag(start) !== 0) {
      for (const it of await reader.pollRecords())
        lines.push(hexOf({ ...it, timestampMs: it.timestamp }));
    }
    return lines;
  });
}

const segmentOf = (topic: string): string => join(dataDir, `${topic}-0`, `${'0'.repeat(20)}.log`);
const EXPORTS: Record<string, (topic: string) => Promise<string | Buffer>> = {
  consume: async (topic) => (await run(`consume ${topic} -x --json`)).stdout,
  'consume-base64': async (topic) => (await run(`consume ${topic} -x --json -e base64`)).stdout,
  'consume-hex': async (topic) => (await run(`consume ${topic} -x --json -e hex`)).stdout,
  'dump-log': async (topic) =>
    (await runCommand(['dump-log', '--export', segmentOf(topic)])).stdout,
  'console-json': (topic) => exportOf(broker, { topic, format: 'json' }),
  'console-exact': (topic) => exportOf(broker, { topic, format: 'exact', valueDecoder: 'latin1' }),
};

it.each(
  Object.keys(EXPORTS).flatMap((name) => seedsOf(1, 10).map((seed) => [name, seed] as const)),
)('random records survive the export %s and its import (SEED=%i)', async (name, seed) => {
  const [prng, topic] = [new Prng(seed), `${name}-${seed}`];
  const records = Array.from({ length: 400 }, () => randomRecord(prng));
  records[7]!.value = prng.bytes(200_000);
  await fillTopic(broker, topic, 1, records);
  await run(`produce ${topic}-copy --json-input`, await EXPORTS[name]!(topic));
  expect(await stored(`${topic}-copy`)).toEqual(records.map(hexOf));
});

it('produce reads a line that kcat 1.7.1 wrote, whose strings are not UTF-8', async () => {
  const line =
    '{"topic":"t","partition":0,"offset":0,"tstype":"create","ts":1700000000000,"broker":1,' +
    '"headers":["a","\\u0000\xc8","a",null,"b",""],"key":"\\u0000\xff","payload":"\xc3\xa9\\u0000\xc8\\r\x7f"}';
  await run('produce of-kcat --json-input', Buffer.from(line, 'latin1'));
  expect(await stored('of-kcat')).toEqual(['1700000000000,00ff,c3a900c80d7f,61,00c8,61,null,62,']);
});

it('a binary header keeps its text field, with a note, and text records get no new field', async () => {
  await fillTopic(broker, 'header', 1, [
    { value: 'a' },
    { value: 'b', headers: [{ key: 'h', value: BINARY[0]! }] },
  ]);
  const plain = await run('consume header -x -n 1 --json');
  expect(Object.keys(JSON.parse(plain.stdout)).join()).toBe(
    'topic,partition,offset,timestamp,key,value,headers',
  );
  expect(plain.stderr).toBe('');
  const { stdout, stderr } = await run('consume header -x -o 1 --json');
  expect(JSON.parse(stdout).headers).toEqual([{ key: 'h', value: '\ufffd', valueBase64: 'yA==' }]);
  expect(stderr).toContain('not valid UTF-8');
  expect(
    String((await runCommand(['dump-log', '--records', segmentOf('header')])).stdout),
  ).toContain('base64:yA==');
});

it('an import refuses a decoded export, whose bytes differ', async () => {
  await fillTopic(broker, 'numbers', 1, [{ value: Buffer.from([0, 0, 0, 7]) }]);
  const ofCommand = (await run('consume numbers -x --json --value-serde int32')).stdout;
  for (const line of [
    ofCommand,
    await exportOf(broker, { topic: 'numbers', format: 'json', valueDecoder: 'int32' }),
  ]) {
    expect(JSON.parse(line)).toMatchObject({ value: '7', decoded: ['value'] });
    await expect(run('produce texts --json-input', line)).rejects.toThrow(
      /the value was decoded.*remove the field "decoded"/,
    );
    await run('produce texts --json-input', line.replace(',"decoded":["value"]', ''));
  }
});

it.each([
  ['edited', { value: 'a', valueBase64: 'yA==' }, '', '61', 'has been edited'],
  ['tombstone', { value: null, valueBase64: 'yA==' }, '', 'null', 'has been edited'],
  ['as-text', { value: 'c8', encoding: 'hex' }, ' -e utf8', '6338', 'overrides'],
  ['as-hex', { value: 'c8', encoding: 'hex' }, ' -e hex', 'c8', /^$/],
])(
  'a script that changes an export decides what is produced: %s',
  async (topic, fields, option, hex, note) => {
    await run(`topics create ${topic} --config retention.ms=-1`);
    const { stderr } = await run(
      `produce ${topic} -q --json-input${option}`,
      JSON.stringify({ ...fields, timestamp: 1 }),
    );
    expect(await stored(topic)).toEqual([`1,null,${hex}`]);
    expect(stderr).toMatch(note);
  },
);

it.each([
  ['{"valueBase64":null}', 'valueBase64 must be a string'],
  ['{"value":"xy","hex":["value"]}', 'is not hexadecimal'],
  ['{"value":"00","hex":["valeu"]}', 'hex must be a list'],
  ['{"value":"00","encoding":"utf16"}', 'encoding must be one of'],
  ['{"offset":0,"payload":null,"payload_error":"no schema"}', 'unknown field payload_error'],
  ['{"offset":0,"payload":"a","headers":["a"]}', 'the headers of kcat must be'],
])('produce refuses %s', async (line, reason) => {
  await expect(run('produce refused --json-input', line)).rejects.toThrow(reason);
});

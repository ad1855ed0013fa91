// Sends real-world input through `produce` and reads it back with `consume`.
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { newProgram } from '../../../src/cli/program.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { runCommand } from '../run-command.ts';

let broker: Broker;
let topicCount = 0;

beforeAll(async () => {
  broker = await startBroker({ port: 0, memory: true, config: { 'log.retention.ms': '-1' } });
});
afterAll(() => broker.stop());

type Produced = { readonly records: object[]; readonly refusal: string | null };

async function produce(input: Buffer, ...options: string[]): Promise<Produced> {
  const topic = `input-${topicCount++}`;
  const server = ['-b', broker.bootstrapServers];
  await runCommand(['topics', 'create', topic, ...server]);
  let refusal: string | null = null;
  try {
    await runCommand(['produce', topic, ...options, ...server], [input]);
  } catch (error) {
    refusal = (error as Error).message;
  }
  const { stdout } = await runCommand(['consume', topic, '-x', '--json', ...server]);
  const lines = stdout.toString().split('\n').slice(0, -1);
  return { records: lines.map((line) => JSON.parse(line)), refusal };
}

function fixture(name: string): Buffer {
  return readFileSync(new URL(`../../fixtures/produce/${name}`, import.meta.url));
}

describe('produce --json-input', () => {
  const read: readonly (readonly [string, readonly object[]])[] = [
    [
      'bom-crlf-blank-line.jsonl',
      [
        { key: 'a', value: 'first' },
        { key: 'b', value: 'second' },
      ],
    ],
    [
      'headers-as-a-list.jsonl',
      [
        {
          ...{ key: 'a', value: 'v' },
          headers: [
            { key: 'h', value: '1' },
            { key: 'h', value: '2' },
          ],
        },
      ],
    ],
    ['iso-timestamp.jsonl', [{ key: 'a', value: 'v', timestamp: 1_767_225_600_000 }]],
    [
      'large-and-exact-numbers.jsonl',
      [{ key: 'a', value: '{"id":9007199254740993,"price":10.00}' }],
    ],
  ];
  for (const [name, records] of read) {
    it(`reads ${name}`, async () => {
      const produced = await produce(fixture(name), '--json-input');
      expect(produced.refusal).toBeNull();
      expect(produced.records).toHaveLength(records.length);
      expect(produced.records).toMatchObject(records);
    });
  }

  const refused: readonly (readonly [string, string])[] = [
    ['misspelt-field.jsonl', 'line 1: unknown field valeu'],
    ['no-value-field.jsonl', 'line 1: unknown field total'],
  ];
  for (const [name, refusal] of refused) {
    it(`refuses ${name}`, async () => {
      const produced = await produce(fixture(name), '--json-input');
      expect(produced.refusal).toContain(refusal);
      expect(produced.records).toEqual([]);
    });
  }

  it('produces the same records from other encodings and line ends', async () => {
    const text = '{"key":"ключ","value":{"n":1.0}}\n{"key":null,"value":"é"}\n';
    const utf16 = Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le');
    const old = Buffer.from(text.replaceAll('\n', '\r'));
    const typed = Buffer.from(
      '\ufeff\r\n { "Key" : "ключ", "partition": "0" ,"VALUE" :{"n":1.0} }\t\r\n\r\n{"value":"é"}  ',
    );
    const inputs = [Buffer.from(text), utf16, Buffer.from(utf16).swap16(), old, typed];
    for (const input of inputs) {
      const { records, refusal } = await produce(input, '--json-input');
      expect(refusal).toBeNull();
      expect(records).toHaveLength(2);
      expect(records).toMatchObject([
        { key: 'ключ', value: '{"n":1.0}' },
        { key: null, value: 'é' },
      ]);
    }
  });

  it('produces the lines before an invalid line, and none after it', async () => {
    const input = Buffer.from('{"value":"1"}\n\n{"value":"2","partition":7}\n{"value":"3"}\n');
    const { records, refusal } = await produce(input, '--json-input');
    expect(refusal).toBe('line 3: partition 7 does not exist: the last partition is 0');
    expect(records).toMatchObject([{ value: '1' }]);
    expect(records).toHaveLength(1);
  });

  it.each([
    ['{"value":"1","partition":1}', [], true],
    ['{"value":"1","partition":0}', ['--partition', '1'], false],
    ['{"value":"1","partition":0}\n{', [], false],
  ])('suggests --repartition only where it helps: %j %j', async (text, options, helps) => {
    const words = ['produce', 'narrow', '--json-input', ...options, '-b', broker.bootstrapServers];
    const { stderr } = await runCommand(words, [Buffer.from(text)], (all) =>
      expect(newProgram().parseAsync(all, { from: 'user' })).rejects.toThrow(/^line \d/),
    );
    expect(stderr.includes('--repartition')).toBe(helps);
  });
});

describe('produce', () => {
  it('strips the byte-order mark from text input', async () => {
    const { records } = await produce(fixture('bom.txt'));
    expect(records).toMatchObject([{ value: 'first' }, { value: 'second' }]);
  });

  it('preserves bytes that are not valid UTF-8, and consume prints them', async () => {
    const server = ['-b', broker.bootstrapServers];
    const input = fixture('latin-1.txt');
    await runCommand(['produce', 'bytes', ...server], [input]);
    for (const options of [['-f', '%s\\n'], []]) {
      const { stdout } = await runCommand(['consume', 'bytes', '-x', ...options, ...server]);
      expect(stdout).toEqual(input);
    }
    const keyed = Buffer.from([0xe9, 0x3a, 0xff, 0x00, 0x0a]);
    await runCommand(['produce', 'keyed', '-K', ':', ...server], [keyed]);
    const { stdout } = await runCommand(['consume', 'keyed', '-x', '-f', '%k:%s\\n', ...server]);
    expect(stdout).toEqual(keyed);
  });
});

it("--repartition sends a JSON record to its key's partition instead of the one that it names", async () => {
  const server = ['-b', broker.bootstrapServers];
  await runCommand(['topics', 'create', 'replayed', '--partitions', '3', ...server]);
  const partitionOf = async (...words: string[]) => {
    const { stdout } = await runCommand(['produce', 'replayed', '--json', ...words, ...server]);
    return JSON.parse(stdout.toString())[0].partition;
  };
  const line = ['{"key": "alice", "value": "x", "partition": 2}', '--json-input'];
  expect(await partitionOf('x', '--key', 'alice')).toBe(0);
  expect(await partitionOf(...line)).toBe(2);
  expect(await partitionOf(...line, '--repartition')).toBe(0);
  await expect(partitionOf('x', '--repartition')).rejects.toThrow('requires --json-input');
});

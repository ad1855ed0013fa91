/** Tests the options that read a user's file, with files that are wrong, too large, or not UTF-8. */

import { execFileSync, spawn } from 'node:child_process';
import { truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { readUserFile, readUserProperties } from '../../../src/platform/files/user-file.ts';
import { nodeProperties } from '../../../src/start/node-properties.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

const directory = temporaryDirectory();
let broker: Broker;

beforeAll(async () => {
  broker = await startBroker({ port: 0, schemaRegistry: true });
});
afterAll(() => broker.stop());

function write(content: string | Buffer, sizeMib?: number): string {
  const path = join(directory, 'file');
  writeFileSync(path, content);
  if (sizeMib !== undefined) truncateSync(path, sizeMib * 2 ** 20 + 1);
  return path;
}

function run(line: string, path: string) {
  const values: Record<string, string> = {
    FILE: path,
    BROKER: broker.bootstrapServers,
    REGISTRY: broker.schemaRegistryUrl!,
  };
  const words = line.split(' ').map((it) => values[it] ?? it);
  return runCommand(words, [], () => runCommandLine(words));
}

const COMMAND_CONFIG = 'topics list -b BROKER --command-config FILE';

describe('the size limits', () => {
  it.each([
    [COMMAND_CONFIG, 16],
    ['topics list -b BROKER --tls-ca FILE', 16],
    ['schemas register s FILE --type avro --registry REGISTRY', 16],
    ['produce t -b BROKER --file FILE', 256],
    ['groups reset-offsets g -b BROKER --from-file FILE', 256],
  ])('%s refuses a file above %d MiB', async (line, limit) => {
    await expect(run(line, write('', limit))).rejects.toThrow(`exceeds the limit of ${limit} MiB`);
  });

  it('a file of the maximum size is read whole', () => {
    expect(readUserFile(write('12345'), 5).toString()).toBe('12345');
    expect(() => readUserFile(write('123456'), 5)).toThrow('exceeds the limit');
  });

  it.runIf(process.platform !== 'win32')(
    'a pipe is read whole, and an endless device is refused',
    () => {
      const text = Array.from({ length: 50_000 }, (_, at) => at).join();
      const pipe = join(directory, 'pipe');
      execFileSync('mkfifo', [pipe]);
      spawn('cp', [write(text), pipe]);
      expect(readUserFile(pipe).toString()).toBe(text);
      expect(() => readUserFile('/dev/zero')).toThrow('/dev/zero exceeds the limit of 16 MiB');
    },
  );
});

describe('a properties file', () => {
  const lines = (count: number, line: (at: number) => string): string =>
    Array.from({ length: count }, (_, at) => `${line(at)}\n`).join('');

  it.each([
    ['CSV', lines(50, (at) => `${at},Oslo,3.50`), 'is not a properties file'],
    ['JSON', '{\n  "num.partitions": 3\n}\n', 'is not a properties file'],
    ['TSV', lines(10_001, (at) => `${at}\tOslo`), 'exceeds the limit of 10000 properties'],
  ])('a %s file is refused as --config and --command-config', async (_, text, message) => {
    const configFile = write(text);
    await expect(run(COMMAND_CONFIG, configFile)).rejects.toThrow(`${configFile} ${message}`);
    expect(() => nodeProperties({ configFile })).toThrow(`${configFile} ${message}`);
  });

  it("a file of another program's properties, or of comments, is accepted in silence", async () => {
    for (const text of [
      'app.größe=1\nspring.kafka.properties[a.b]=2\nlinger.ms=5',
      'A->B.enabled=true',
      '# none',
    ])
      expect((await run(COMMAND_CONFIG, write(text))).stderr).toBe('');
  });

  it('the warning about a long line has only its beginning', async () => {
    const { stderr } = await run(COMMAND_CONFIG, write(`ssl.${'a'.repeat(100_000)}`));
    expect(stderr).toMatch(/unknown config ssl\.a{96}… is ignored/);
  });

  it('a value may have 500,000 continuation lines, or as many backslashes', () => {
    const path = write(`a=${'xy\\\n'.repeat(500_000)}\nb=${'\\'.repeat(500_000)}z`);
    expect([...readUserProperties(path).values()].map((it) => it.length)).toEqual([1e6, 250_001]);
  });
});

it('a schema that is not UTF-8 is refused with its line', async () => {
  const schema = '{"type":"enum","name":"E",\n"doc":"Kraków","symbols":["A"]}';
  const line = 'schemas register e FILE --type avro --registry REGISTRY';
  await expect(run(line, write(Buffer.from(schema, 'latin1')))).rejects.toThrow(
    'file: line 2 is not valid UTF-8: save the text as UTF-8',
  );
  expect((await run(line, write(schema))).stderr).toBe('');
});

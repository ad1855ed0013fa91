/** `odradek start --topics`, on a real process. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';
import { runCommand } from '../run-command.ts';

const ORDERS = `"orders": {
  "partitions": 2, "config": { "cleanup.policy": "compact, delete", "min.cleanable.dirty.ratio": 0.50 },
  "records": [{ "key": "1", "value": { "id": 9007199254740993 }, "partition": 0 }, { "key": "2", "value": "b", "partition": 0 }]
}`;
let cwd: string;

beforeAll(buildProgram);
beforeEach(() => {
  cwd = temporaryDirectory();
});
afterEach(killAll);

function start(topics: string, more: string[] = []): Odradek {
  writeFileSync(join(cwd, 'topics.json'), `{ ${topics} }`);
  return new Odradek(['start', '--port', '0', '--topics', 'topics.json', ...more], { cwd });
}

async function valuesOf(program: Odradek, topic: string, more: string[] = []): Promise<string> {
  const servers = (await program.serving()).join();
  const words = ['consume', topic, '--from-beginning', '--exit', '-b', servers, ...more];
  return (await runCommand(words)).stdout.toString();
}

it.each([[[]], [['--brokers', '3']], [['--brokers', '3', '--testing']]])(
  'with %j, seeds a topic once, and warns only about what a later file changes',
  async (more) => {
    const seeded = '{"id":9007199254740993}\nb\n';
    for (let i = 0; i < 2; i++) {
      const program = start(`${ORDERS}, "late": {}`, more);
      expect(await valuesOf(program, 'orders')).toBe(seeded);
      expect(await program.stop()).toBe(0);
      expect(program.output).not.toContain('topics.json');
    }
    const changed = ORDERS.replace('2, "config": {', '4, "config": { "retention.ms": 1,');
    const program = start(`${changed}, "late": { "records": [{ "value": "c" }] }`, more);
    expect(await valuesOf(program, 'orders')).toBe(seeded);
    expect(await valuesOf(program, 'late')).toBe('c\n');
    await program.stop();
    expect(program.output).toContain('topic orders keeps its 2 partition(s), not 4');
    expect(program.output).toContain('topic orders keeps retention.ms=604800000, not 1');
  },
  180_000,
);

it.each([[[]], [['--brokers', '2']]])(
  'with %j, warns if the topic of --topic exists with other partitions',
  async (more) => {
    const warnings = [];
    for (const topic of ['pay:2', 'pay:5']) {
      const topics = [topic, 'same:3', 'any'].flatMap((it) => ['--topic', it]);
      const program = new Odradek(['start', '--port', '0', ...topics, ...more], { cwd });
      await program.serving();
      await program.stop();
      warnings.push(program.output.match(/topic \w+ keeps.*not \d/g));
    }
    expect(warnings).toEqual([null, ['topic pay keeps its 2 partition(s), not 5']]);
  },
  180_000,
);

it('encodes the records with their schema, behind SASL', async () => {
  const schema = '{ "type": "record", "name": "U", "fields": [{ "name": "age", "type": "int" }] }';
  const topics = `"users": { "valueSchema": { "schema": ${schema} }, "records": [{ "value": { "age": 7 } }] }`;
  const login = ['--user', 'alice:secret'];
  const program = start(topics, ['--memory', '--schema-registry', '0', ...login]);
  expect(await valuesOf(program, 'users', login)).toBe('\0\0\0\0\x01\x0e\n');
  const without = start(topics, ['--memory']);
  expect(await without.ended).toBe(1);
  await expect.poll(() => without.output).toContain('--schema-registry');
});

it('refuses a bad file before it creates the data directory', async () => {
  const program = start('"orders": { "partition": 2 }');
  expect(await program.ended).toBe(1);
  expect(existsSync(join(cwd, 'odradek-data'))).toBe(false);
});

it.each([[[]], [['--brokers', '3']], [['--brokers', '3', '--testing']]])(
  'with %j, --json has the warning about old records',
  async (more) => {
    const topics =
      '"old": { "config": { "retention.ms": 1000 }, "records": [{ "value": "a", "timestamp": 1 }] }';
    const program = start(topics, ['--memory', '--json', ...more]);
    await expect.poll(() => program.output, { timeout: 60_000 }).toContain('"warnings"');
    expect(program.output).toMatch(
      /"warnings":\s*\[\s*"topics.json: topic old has an initial record/,
    );
  },
  180_000,
);

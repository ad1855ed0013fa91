/** The lines that `odradek run` prints when a result has depended on a difference, or on a race, with the real KafkaJS. */

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { freePort } from '../../support/free-port.js';
import { writeStack } from '../../support/seeded-stack.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';

const PROGRAMS = fileURLToPath(new URL('hint-programs.cjs', import.meta.url));
const FAILED = 'odradek: the command failed. Possible causes:';
const MISSING = 'client shop requested topic orders, which did not exist: create the topic first';
const IMMEDIATE =
  'For a suite that was written for ZooKeeper or Redpanda, add --override odradek.auto.create.immediate=true';
const cwd = temporaryDirectory();

beforeAll(buildProgram);
afterEach(killAll);

/** `words` are the name of a program in hint-programs.cjs, and the exit code that replaces its own. */
async function run(words: string, options: readonly string[] = []) {
  const command = [process.execPath, '--no-warnings', PROGRAMS, ...words.split(' ')];
  const program = new Odradek(['run', ...options, '--', ...command], { cwd, stdio: 'pipe' });
  const [code] = await once(program.child, 'close');
  const lines = program.output.split('\n').map((it) => it.trim());
  return { code, lines: lines.filter((it) => it !== '') };
}

describe('a run that has passed', () => {
  it.each(['sendFirst', 'createFirst', 'lostRace', 'twoMembers 0', 'invalidConfig 0'])(
    'prints nothing for %s',
    async (words) => expect(await run(words)).toEqual({ code: 0, lines: [] }),
  );
});

describe('a run that has failed', () => {
  it('fails a subscribe() to a missing topic as Apache Kafka does, and passes with each advised option', async () => {
    const { code, lines } = await run('subscribeFirst');
    expect([code, ...lines]).toEqual([
      1,
      FAILED,
      `${MISSING}, for example with --topic orders. ${IMMEDIATE}`,
    ]);
    for (const advised of lines[1]!.match(/--\w+ \S*\w/g)!)
      expect(await run('subscribeFirst', advised.split(' '))).toEqual({ code: 0, lines: [] });
  });

  it('names a member that Apache Kafka would have waited for, and passes with the advised config', async () => {
    const { code, lines } = await run('twoMembers');
    expect([code, ...lines]).toEqual([
      1,
      FAILED,
      expect.stringMatching(/^client shop joined the new group billing [\d,]+ ms after its first/),
    ]);
    const advised = /add (--override \S+)$/.exec(lines[1]!)![1]!.split(' ');
    expect(await run('twoMembers', advised)).toEqual({ code: 0, lines: [] });
  });

  it('blames neither the delay that the suite has removed itself, nor the members of its teardown', async () => {
    const options = ['--override', 'group.initial.rebalance.delay.ms=0'];
    expect(await run('twoMembers', options)).toEqual({ code: 1, lines: [] });
  });

  it.each(['leftBehind', 'expectedRefusal', 'neverCommits'])(
    'prints nothing for %s',
    async (name) => {
      expect(await run(`${name} 5`)).toEqual({ code: 5, lines: [] });
    },
  );

  it('does not miss a topic that the suite has deleted', async () => {
    const options = ['--override', 'auto.create.topics.enable=false'];
    expect(await run('deleteWhileSubscribed 5', options)).toEqual({ code: 5, lines: [] });
  });

  it('does not offer to create a misspelled topic, although the likely one has been read', async () => {
    expect((await run('readerThenTypo')).lines).toEqual([
      FAILED,
      'client shop requested topic order, which did not exist. Did you mean orders?',
    ]);
  });

  it('names the latest five causes, and counts the others', async () => {
    const { lines } = await run('sevenLostRaces 1');
    expect(lines.slice(1).map((it) => /^group (\w)/.exec(it)?.[1] ?? it)).toEqual([
      ...'gfedc',
      '… and 2 more',
    ]);
  });

  it('does not offer --topic for a name that is new in every run', async () => {
    const { lines } = await run('subscribeToNewName');
    expect(lines).toEqual([
      FAILED,
      expect.stringContaining(`which did not exist: create the topic first. ${IMMEDIATE}`),
    ]);
  });

  it('does not count the records of a topics file as written during the run', async () => {
    const file = join(cwd, 'topics.json');
    writeFileSync(file, JSON.stringify({ orders: { records: [{ value: 'old' }] } }));
    const { lines } = await run('lostRace 1', ['--topics', file]);
    expect(lines).toEqual([
      FAILED,
      'group billing (client shop) started at the end of orders-0 and skipped offsets 1 to 2, which were written ' +
        "during this run. Produce after the consumer's first FETCH event, or use fromBeginning: true",
    ]);
  });
});

describe('with several brokers', () => {
  it.each([
    ['subscribeFirst', MISSING],
    ['lostRace 1', 'group billing (client shop) started at the end of orders-0'],
    ['invalidConfig', 'the last response to client shop was INVALID_CONFIG, from CreateTopics'],
  ])('prints the line for %s', async (words, line) => {
    const { lines } = await run(words, ['--brokers', '3']);
    expect(lines.slice(1)).toEqual([expect.stringContaining(line)]);
  });

  it('prints nothing for a producer that has retried', async () => {
    const options = ['--brokers', '3'];
    expect(await run('sendFirst 1', options)).toEqual({ code: 1, lines: [] });
  });
});

it.each([[[]], [['--brokers', '2']]])(
  "prints the schema registry's refusal, with %j",
  async (options) => {
    const path = '/subjects/orders-value/versions/latest';
    const script = `fetch(process.env.SCHEMA_REGISTRY_URL + '${path}').then(() => process.exit(1))`;
    const words = ['run', '--schema-registry', ...options, '--', process.execPath, '-e', script];
    const program = new Odradek(words, { cwd, stdio: 'pipe' });
    await once(program.child, 'close');
    expect(program.output).toContain(
      `${FAILED}\n  a client requested subject orders-value, which the schema registry did not have`,
    );
  },
);

it('prints the lines for a Compose stack, and its startup warnings only once', async () => {
  const port = await freePort();
  const file = join(cwd, 'compose.yaml');
  const environment = {
    KAFKA_NODE_ID: 1,
    KAFKA_PROCESS_ROLES: 'broker,controller',
    KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://127.0.0.1:${port}`,
    KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9093',
    KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1,
    KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0,
    UNUSED: '$ODRADEK_UNSET_VARIABLE',
  };
  const kafka = { image: 'apache/kafka:4.1.0', ports: [`127.0.0.1:${port}:9092`], environment };
  writeFileSync(file, JSON.stringify({ services: { kafka } }));
  const failed = await run('subscribeFirst', ['--compose', file]);
  expect(failed.lines.at(-1)).toBe(`${MISSING}. ${IMMEDIATE}`);
  const advised = IMMEDIATE.split(' ').slice(-2);
  expect((await run('subscribeFirst', ['--compose', file, ...advised])).code).toBe(0);
  expect(failed.lines.filter((it) => it.includes('ODRADEK_UNSET_VARIABLE'))).toHaveLength(1);
});

it("prints nothing for a subscribe() that succeeds on the Compose file's Kafka with ZooKeeper", async () => {
  const directory = temporaryDirectory();
  await writeStack(directory, ['true']);
  const file = join(directory, 'compose.yaml');
  const skipped = ['--compose-skip', 'connect', '--compose-skip', 'init'];
  for (const options of [[], ['--strict', '--short-waits']]) {
    const { code, lines } = await run('subscribeFirst', [
      '--compose',
      file,
      ...skipped,
      ...options,
    ]);
    expect([code, lines.filter((it) => it.includes('orders'))]).toEqual([0, []]);
  }
});

/** Transaction markers never pass for records, and aborted records are labelled, in the commands and in the console's API. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { TOKEN_HEADER } from '../../../src/console/page-token.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { callApi, exportOf, tokenOf } from '../../console/api-client.ts';
import { fillTopic, transact, withClient } from '../../console/fill-topic.ts';
import { runCommand } from '../run-command.ts';

let broker: Broker;

beforeAll(async () => {
  broker = await startBroker({ port: 0, adminPort: 0, console: true });
  // The records have the offsets 0, 2, 4 and 6.
  await transact(broker, 'payments', ['a', 'aborted-b', 'c', 'aborted-d']);
  await commit('done', 5);
  await commit('behind', 1);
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

/** Commits as librdkafka and KafkaJS do: the offset after the last record. */
function commit(group: string, offset: number): Promise<unknown> {
  return run(`groups reset-offsets ${group} --topic payments --to-offset ${offset} --execute`);
}

async function get<Body>(path: string): Promise<Body> {
  return (await callApi<Body>(broker, 'GET', path, { [TOKEN_HEADER]: await tokenOf(broker) })).body;
}

function labelsIn(lines: string): unknown[] {
  return lines
    .trim()
    .split('\n')
    .map((it) => JSON.parse(it).transaction ?? null);
}

it.each([
  ['-x', 0, 8],
  ['-x', 7, 8],
  ['-x --read-committed', 0, 8],
  ['-n 4', 0, 8],
  ['-n 2', 0, 3],
])('consume %s from offset %i commits offset %i', async (options, start, expected) => {
  const group = `ledger${options.replaceAll(' ', '')}${start}`;
  await run(`consume payments -g ${group} -o ${start} ${options}`);
  expect(await withClient(broker, (_, admin) => admin.groups.offsets(group))).toMatchObject([
    { offset: expected },
  ]);
});

it('why reports only the group that has a record to read', async () => {
  const ofAdmin = String((await runCommand(['why', '--admin', broker.adminUrl!])).stdout);
  for (const text of [(await run('why')).stdout, ofAdmin, JSON.stringify(await get('findings'))]) {
    expect(text).toMatch(/behind has [^:"]*: the next member resumes/);
    expect(text).not.toMatch(/done has [^:"]*: the next member resumes/);
  }
});

it('lag says when it is only markers, and the console omits them', async () => {
  expect((await run('groups describe done behind')).stderr).toMatch(
    /^done has read all of payments-0.*\n$/,
  );
  for (const [group, lag] of [
    ['done', 0],
    ['behind', 1],
  ]) {
    expect(await get(`group?name=${group}`)).toMatchObject({ progress: [{ lag }] });
    expect(await get(`groups?search=${group}`)).toMatchObject({ groups: [{ topics: [{ lag }] }] });
  }
});

it('record counts omit markers, or say that they are an upper bound', async () => {
  expect((await run('topics describe payments')).stdout).toMatch(/ 8 +4\n$/);
  expect(await get('topics?search=payments')).toMatchObject({ topics: [{ records: 4 }] });
  await fillTopic(broker, 'long', 1, Array(10_001).fill({ value: '' }));
  await transact(broker, 'long', ['a']);
  expect(await run('topics describe long')).toEqual({
    stdout: expect.stringMatching(/ 10003\n$/),
    stderr: expect.stringContaining('may include transaction markers'),
  });
  expect(await get('topic?name=long')).toMatchObject({ records: 10_003, isUpperBound: true });
});

it.each([
  ['-1', 'aborted-d\n'],
  ['-3', 'aborted-b\nc\naborted-d\n'],
  ['-1 --read-committed', 'c\n'],
  ['-3 --read-committed', 'a\nc\n'],
])('consume --offset %s counts records', async (options, expected) => {
  expect((await run(`consume payments -x -o ${options}`)).stdout).toBe(expected);
});

it('every export labels aborted records, and an import skips them', async () => {
  const { stdout, stderr } = await run('consume payments -x --json');
  expect(stderr).toMatch(
    /^odradek: warning: offset 2 of payments-0 belongs to an aborted transaction.*\n$/,
  );
  const exported = (format: string): Promise<string> =>
    exportOf(broker, { topic: 'payments', format });
  for (const lines of [stdout, await exported('json'), await exported('exact')])
    expect(labelsIn(lines)).toEqual([null, 'aborted', null, 'aborted']);
  expect((await exported('csv')).match(/"\w*"(?=\r\n)/g)!.join()).toBe(
    '"transaction","","aborted","","aborted"',
  );
  expect((await run('produce imported --json-input', stdout)).stderr).toContain(
    'from line 2 on, aborted records are skipped',
  );
  expect(await run('consume imported -x')).toEqual({ stdout: 'a\nc\n', stderr: '' });
});

it('the records of an open transaction are undecided', async () => {
  await transact(broker, 'pending', ['a', 'open']);
  await run('produce pending plain');
  expect((await run('consume pending -x --show transaction')).stdout).toBe(
    'committed\ta\nundecided\topen\n-\tplain\n',
  );
});

it('the JSON field records remains the difference of the offsets', async () => {
  expect(JSON.parse((await run('topics describe payments --json')).stdout)).toMatchObject([
    { partitions: [{ records: 8, markers: 4 }] },
  ]);
});

it.each([
  ['committed', '"hex"'],
  ['open', '"transaction"'],
])(
  'the CSV export of a topic whose last transaction is %s ends with the column %s',
  async (topic, column) => {
    await transact(broker, topic, ['a', topic]);
    expect(/"\w*"(?=\r\n)/.exec(await exportOf(broker, { topic, format: 'csv' }))![0]).toBe(column);
  },
);

it('the timeout of a group helper does not take a marker for an unread record', async () => {
  await using kafka = await startTestBroker();
  await transact(kafka, 'bills', ['a']);
  const messageAt = async (offset: number): Promise<string> => {
    const reset = `groups reset-offsets billing --topic bills --to-offset ${offset} --execute`;
    await runCommand([...reset.split(' '), '-b', kafka.bootstrapServers]);
    return kafka.group('billing').ready({ timeoutMs: 20 }).then(String, String);
  };
  expect(await messageAt(0)).toContain('the next member resumes');
  expect(await messageAt(1)).not.toContain('the next member resumes');
});

/** Tests the console's HTTP API and its access control, with the requests that its page sends. */
import { type AddressInfo, createServer } from 'node:net';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { commitOffsets } from '../../src/client/commit-offsets.ts';
import {
  type ClusterTable,
  CONSOLE_ROUTES,
  type FlowView,
  type GroupList,
  type GroupView,
  type RecordPage,
  type TopicList,
  type TopicView,
} from '../../src/console/api-types.ts';
import { displayBytes } from '../../src/console/records/display-bytes.ts';
import { type Broker, startBroker } from '../../src/index.ts';
import { startTestBroker } from '../../src/testing/index.ts';
import { runCommand } from '../cli/run-command.ts';
import { POSTPONED_RETENTION } from '../support/retention.ts';
import { type ApiResponse, callApi, tokenOf } from './api-client.ts';

const GZIPPED_BYTES_MAX = 150 * 1024;

let broker: Broker;
let token: string;

beforeAll(async () => {
  broker = await startBroker({ port: 0, adminPort: 0, console: true, config: POSTPONED_RETENTION });
  token = await tokenOf(broker);
});
afterAll(() => broker.stop());

function ask<T = { error?: string }>(
  method: string,
  path: string,
  body?: object,
): Promise<ApiResponse<T>> {
  return callApi<T>(broker, method, path, { 'x-odradek-token': token }, body);
}

it('serves a small page that loads nothing from other hosts', async () => {
  const response = await fetch(broker.adminUrl!);
  expect(response.headers.get('content-security-policy')).toContain("default-src 'none'");
  const page = await response.text();
  const links = [...page.matchAll(/(?:src|href)="([^"]+)"/g)].map(([, link]) => link!);
  expect(links).toEqual(['data:,', '/console/console.css', '/console/console.js']);
  let sizeBytes = gzipSync(page).length;
  for (const path of links.slice(1)) {
    const file = await (await fetch(`${broker.adminUrl}${path}`)).text();
    // XML namespace names look like URLs, but the browser never loads them.
    expect(file.replaceAll(/http:\/\/www\.w3\.org\/\w+\/\w+(?:\/\w+)?/g, '')).not.toMatch(
      /https?:\/\/\w/,
    );
    sizeBytes += gzipSync(file).length;
  }
  expect(sizeBytes).toBeLessThan(GZIPPED_BYTES_MAX);
});

it('rejects every API request that lacks the token of the page or comes from another origin', async () => {
  const wanted = { name: 'theirs', partitions: 1 };
  const own = { 'x-odradek-token': token };
  const strangers = [
    {},
    { 'x-odradek-token': 'x' },
    { 'x-odradek-token': 'x'.repeat(token.length) },
    { ...own, origin: 'http://elsewhere.example' },
    { ...own, origin: 'null' },
  ];
  const routes = [...CONSOLE_ROUTES, 'POST login', 'DELETE login'];
  for (const route of routes) {
    const [method = '', path = ''] = route.split(' ');
    const body = method === 'GET' ? undefined : wanted;
    for (const headers of strangers) {
      const { status } = await callApi(broker, method, path, headers, body);
      expect([route, headers, status]).toEqual([route, headers, 403]);
    }
  }
  expect((await ask<TopicList>('GET', 'topics?search=theirs')).body.topics).toEqual([]);
  const origin = broker.adminUrl!;
  expect((await callApi(broker, 'POST', 'topics', { ...own, origin }, wanted)).status).toBe(200);
});

it('creates, alters, produces to, truncates and deletes a topic', async () => {
  const made = { name: 't', partitions: 2, configs: { 'retention.ms': '1000000' } };
  expect((await ask('POST', 'topics', made)).status).toBe(200);
  expect((await ask('POST', 'topics', made)).body.error).toContain('already exists');
  expect((await ask('PATCH', 'topic?name=t', { partitions: 3 })).status).toBe(200);
  const record = { topic: 't', partition: 2, key: 'k', value: '<img src=x onerror=alert(1)>' };
  const headers = [
    { key: 'h', value: 'v' },
    { key: 'h', value: null },
  ];
  expect((await ask('POST', 'records', { ...record, headers })).body).toEqual({
    partition: 2,
    offset: 0,
  });
  const { body } = await ask<TopicView>('GET', 'topic?name=t');
  expect(body.partitions.map(({ nextOffset }) => nextOffset)).toEqual([0, 0, 1]);
  const [first] = body.configs!;
  expect(first).toEqual({ name: 'retention.ms', value: '1000000', source: 'topic', isOwn: true });
  const { topics } = (await ask<TopicList>('GET', 'topics?search=T')).body;
  expect(topics.find(({ name }) => name === 't')).toMatchObject({
    partitions: 3,
    records: 1,
    written: 1,
  });
  const { records } = (await ask<RecordPage>('GET', 'records?topic=t')).body;
  expect(records).toMatchObject([
    {
      partition: 2,
      key: { text: 'k' },
      value: { text: record.value, isHex: false, isCut: false },
      headers: [
        { key: 'h', value: { text: 'v' } },
        { key: 'h', value: null },
      ],
    },
  ]);
  await ask('DELETE', 'topic/records?name=t');
  expect((await ask<RecordPage>('GET', 'records?topic=t')).body.records).toEqual([]);
  expect((await ask('DELETE', 'topic?name=t')).status).toBe(200);
  expect((await ask('GET', 'topic?name=t')).status).toBe(404);
});

it('rejects invalid requests with a message, and changes nothing', async () => {
  await ask('POST', 'topics', { name: 'checked' });
  const bad: readonly (readonly [method: string, path: string, body?: object])[] = [
    ['POST', 'topics', {}],
    ['POST', 'topics', { name: 'x', partitions: 0 }],
    ['POST', 'topics', { name: 'x', configs: { 'retention.ms': 1 } }],
    ['POST', 'topics', []],
    ['PATCH', 'topic?name=checked', {}],
    ['PATCH', 'topic?name=checked', { configs: { 'no.such.config': '1' } }],
    ['POST', 'records', { topic: 'checked' }],
    ['POST', 'records', { topic: 'checked', value: { a: 1 } }],
    ['POST', 'records', { topic: 'checked', value: 'v', partition: -1 }],
    ['POST', 'records', { topic: 'checked', value: 'v', partition: 7 }],
    ['POST', 'records', { topic: 'checked', value: 'v', headers: [{ key: 'h', value: 1 }] }],
    ['GET', 'records?topic=checked&cursor=x'],
    ['GET', 'records?topic=checked&partition=7'],
    ['GET', 'records?topic=checked&direction=up'],
    ['GET', 'records?topic=checked&offset=-1'],
    ['POST', 'group/offsets?name=g', { topic: 'checked', to: -3 }],
    ['DELETE', 'group/offsets?name=g'],
    ['GET', 'topic'],
  ];
  const answers = [];
  for (const [method, path, body] of bad) answers.push(await ask(method, path, body));
  expect(answers.map(({ status }) => status)).toEqual(bad.map(() => 400));
  expect(answers.filter(({ body }) => !body.error)).toEqual([]);
  expect((await ask<RecordPage>('GET', 'records?topic=checked')).body.records).toEqual([]);
});

it('pages through a topic in both directions, and searches it', async () => {
  const values = Array.from({ length: 25 }, (_, i) => `v${i}`);
  await runCommand(['produce', 'paged', ...values, '-b', broker.bootstrapServers]);
  const page = async (query: string): Promise<RecordPage> =>
    (await ask<RecordPage>('GET', `records?topic=paged&limit=10&${query}`)).body;
  const offsetsOf = ({ records }: RecordPage): number[] => records.map(({ offset }) => offset);
  const newest = await page('');
  expect(offsetsOf(newest)).toEqual([24, 23, 22, 21, 20, 19, 18, 17, 16, 15]);
  const older = await page(`cursor=${newest.older}`);
  expect(offsetsOf(older)[0]).toBe(14);
  expect(offsetsOf(await page(`direction=newer&cursor=${older.newer}`))).toEqual(offsetsOf(newest));
  const oldest = await page(`cursor=${older.older}`);
  expect(offsetsOf(oldest)).toEqual([4, 3, 2, 1, 0]);
  expect(oldest.older).toBeNull();
  const first = await page('direction=newer');
  expect(offsetsOf(first)).toEqual([9, 8, 7, 6, 5, 4, 3, 2, 1, 0]);
  expect(offsetsOf(await page(`direction=newer&cursor=${first.newer}`))[9]).toBe(10);
  expect(offsetsOf(await page(`direction=newer&cursor=${newest.newer}`))).toEqual([]);
  expect(offsetsOf(await page('direction=newer&offset=22'))).toEqual([24, 23, 22]);
  const found = await page('search=v2');
  expect(offsetsOf(found)).toEqual([24, 23, 22, 21, 20, 2]);
  expect(found.scanned).toBe(25);
});

it('filters records by an expression', async () => {
  const values = Array.from({ length: 30 }, (_, id) => JSON.stringify({ id, total: id * 10 }));
  await runCommand(['produce', 'chosen', ...values, '-b', broker.bootstrapServers]);
  const page = (filter: string): Promise<ApiResponse<RecordPage & { readonly error?: string }>> =>
    ask('GET', `records?${new URLSearchParams({ topic: 'chosen', filter })}`);
  const { body } = await page('value.total > 270 || value.id == 3');
  expect(body.records.map(({ offset }) => offset)).toEqual([29, 28, 3]);
  expect(body.scanned).toBe(30);
  const refused = await page('value.total = 270');
  expect(refused).toMatchObject({
    status: 400,
    body: { error: expect.stringMatching(/column 13.*use == to compare/) },
  });
});

it('merges partitions by timestamp, and skips no record between pages', async () => {
  const place = ['-b', broker.bootstrapServers];
  await runCommand(['topics', 'create', 'mixed', '-p', '3', ...place]);
  // Partition 0 gets a long run of consecutive records, and then the partitions alternate.
  const partitionOf = (i: number): number => (i < 70 ? 0 : i % 3);
  const lines = Array.from({ length: 120 }, (_, i) => {
    return JSON.stringify({ value: `${i}`, partition: partitionOf(i), timestamp: 1000 + i });
  });
  await runCommand(
    ['produce', 'mixed', '--json-input', '--allow-expiry', ...place],
    [Buffer.from(lines.join('\n'))],
  );
  for (const direction of ['older', 'newer'] as const) {
    const seen: string[] = [];
    let cursor: string | null = '';
    while (cursor !== null && seen.length < 120) {
      const from = cursor === '' ? '' : `&cursor=${cursor}`;
      const path = `records?topic=mixed&limit=7&direction=${direction}${from}`;
      const page: RecordPage = (await ask<RecordPage>('GET', path)).body;
      const values = page.records.map(({ value }) => value!.text);
      seen.push(...(direction === 'older' ? values : values.reverse()));
      cursor = page[direction];
    }
    const expected = Array.from({ length: 120 }, (_, i) => `${i}`);
    expect(seen).toEqual(direction === 'older' ? expected.reverse() : expected);
  }
});

it('reads one page of a large topic without scanning the whole topic', async () => {
  const lines = Buffer.from('a record\n'.repeat(100_000));
  await runCommand(['produce', 'long', '-b', broker.bootstrapServers], [lines]);
  const { body } = await ask<RecordPage>('GET', 'records?topic=long');
  // On a busy machine, producer retries may have written duplicates.
  expect(body.records[0]!.offset).toBeGreaterThanOrEqual(99_999);
  expect(body.scanned).toBeLessThan(1000);
  const { body: searched } = await ask<RecordPage>('GET', 'records?topic=long&search=nothing');
  expect(searched.scanned).toBeLessThan(50_000);
  expect(searched.older).not.toBeNull();
});

it.each(['older', 'newer'] as const)(
  'loses no match towards %s records when a search finds more than a page',
  async (direction) => {
    const values = Array.from({ length: 120 }, (_, i) => (i >= 40 && i < 80 ? 'hit' : 'miss'));
    const topics = { dense: { records: values.map((value) => ({ value })) } };
    await using kafka = await startTestBroker({ console: true, topics });
    const headers = { 'x-odradek-token': await tokenOf(kafka) };
    const offsets: number[] = [];
    for (let cursor = '', page = 0; page < 15; page++) {
      const path = `records?topic=dense&search=hit&limit=3&direction=${direction}${cursor}`;
      const { body } = await callApi<RecordPage>(kafka, 'GET', path, headers);
      offsets.push(...body.records.map(({ offset }) => offset));
      if (body[direction] === null) break;
      cursor = `&cursor=${body[direction]}`;
    }
    expect(offsets.sort((a, b) => a - b)).toEqual(Array.from({ length: 40 }, (_, i) => 40 + i));
  },
);

it('reports the lag of a group, and resets its offsets', async () => {
  await runCommand(['produce', 'read', 'a', 'b', 'c', '-b', broker.bootstrapServers]);
  const reset = { topic: 'read', to: 2, isExecuted: false };
  const preview = await ask('POST', 'group/offsets?name=../billing', reset);
  expect(preview.body).toEqual([{ partition: 0, currentOffset: null, newOffset: 2 }]);
  const since = async (timeMs: unknown): Promise<unknown> =>
    (await ask('POST', 'group/offsets?name=../billing', { ...reset, to: { timeMs } })).body;
  expect(await since(1000)).toMatchObject([{ newOffset: 0 }]);
  expect(await since(Date.now() + 3_600_000)).toMatchObject([{ newOffset: 3 }]);
  expect(await since('x')).toMatchObject({ error: expect.stringContaining('timeMs') });
  expect((await ask('GET', 'group?name=../billing')).status).toBe(404);
  await ask('POST', 'group/offsets?name=../billing', { ...reset, isExecuted: true });
  const { body } = await ask<GroupView>('GET', 'group?name=../billing');
  expect(body.progress).toEqual([
    { topic: 'read', partition: 0, offset: 2, endOffset: 3, lag: 1, memberId: null },
  ]);
  const { groups } = (await ask<GroupList>('GET', 'groups?search=BILL')).body;
  const topics = [{ topic: 'read', partitions: 1, done: 2, lag: 1 }];
  expect(groups).toMatchObject([{ groupId: '../billing', state: 'Empty', topics }]);
});

it('lists the groups that consume a topic, also beyond the first 100 groups', async () => {
  const client = new Client({ bootstrapServers: broker.bootstrapServers });
  await runCommand(['produce', 'popular', 'a', 'b', '-b', broker.bootstrapServers]);
  await runCommand(['produce', 'rare', 'a', 'b', '-b', broker.bootstrapServers]);
  const offset = { partition: 0, offset: 1 };
  for (let i = 0; i < 110; i++) {
    await commitOffsets(client, `a-${i}`, [{ topic: 'popular', ...offset }]);
  }
  await commitOffsets(client, 'z', [
    { topic: 'popular', ...offset },
    { topic: 'rare', ...offset },
  ]);
  await client.close();
  const { body } = await ask<GroupList>('GET', 'groups?topic=rare');
  const topics = [{ topic: 'rare', partitions: 1, done: 1, lag: 1 }];
  expect(body).toMatchObject({ count: 1, groups: [{ groupId: 'z', topics }] });
  const { body: popular } = await ask<GroupList>('GET', 'groups?topic=popular');
  expect([popular.count, popular.groups.length]).toEqual([111, 100]);
  expect((await ask<GroupList>('GET', 'groups?topic=none')).body.groups).toEqual([]);
});

it('reports which client produces to which topic, starting at the first request for the flow', async () => {
  const flow = async (): Promise<FlowView> => (await ask<FlowView>('GET', 'flow')).body;
  expect((await flow()).clients.flatMap(({ writes }) => writes)).toEqual([]);
  await runCommand(['produce', 'flowing', 'a', 'b', '-z', 'lz4', '-b', broker.bootstrapServers]);
  const writes = (await flow()).clients.flatMap((it) => it.writes);
  expect(writes).toMatchObject([{ topic: 'flowing', records: 2, codecs: ['lz4'] }]);
});

it('serves each cluster table, or the reason why it is unavailable', async () => {
  const sheets = ['brokers', 'directories', 'quorum', 'transactions', 'users', 'quotas'];
  for (const name of sheets) {
    const { status, body } = await ask<ClusterTable>('GET', `sheet?name=${name}`);
    expect([name, status]).toEqual([name, 200]);
    for (const row of body.rows) expect(row.length).toBe(body.columns.length);
  }
  expect((await ask('GET', 'sheet?name=acls')).body.error).toMatch(/authorizer/i);
  expect((await ask('GET', 'sheet?name=constructor')).status).toBe(404);
});

it('has only the permissions of an anonymous client', async () => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin',
  };
  const guarded = await startBroker({ port: 0, adminPort: 0, console: true, config });
  const headers = { 'x-odradek-token': await tokenOf(guarded) };
  const made = await callApi<{ error: string }>(guarded, 'POST', 'topics', headers, { name: 'x' });
  await guarded.stop();
  expect(made.body.error).toContain('AUTHORIZATION_FAILED');
});

it('connects to a broker whose advertised address is unreachable from its own host', async () => {
  // Simulates a container whose published port differs from its own. The advertised port drops every connection.
  const outside = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve) => outside.listen(0, '127.0.0.1', resolve));
  const { port } = outside.address() as AddressInfo;
  const config = { 'advertised.listeners': `PLAINTEXT://127.0.0.1:${port}` };
  const inside = await startBroker({ port: 0, adminPort: 0, console: true, config });
  const headers = { 'x-odradek-token': await tokenOf(inside) };
  const record = { topic: 'orders', value: 'a', headers: [] };
  const made = [
    await callApi(inside, 'POST', 'topics', headers, { name: 'orders' }),
    await callApi(inside, 'POST', 'records', headers, record),
  ];
  const { body } = await callApi<RecordPage>(inside, 'GET', 'records?topic=orders', headers);
  await inside.stop();
  outside.close();
  expect(made.map(({ status }) => status)).toEqual([200, 200]);
  expect(body.records.map(({ value }) => value!.text)).toEqual(['a']);
});

it('shows bytes as text or hex, and truncates long values', () => {
  expect(displayBytes(null)).toBeNull();
  expect(displayBytes(Buffer.from('é\n'))).toEqual({
    text: 'é\n',
    isHex: false,
    sizeBytes: 3,
    isCut: false,
  });
  expect(displayBytes(Buffer.from([0xff, 1]))).toMatchObject({ text: 'ff01', isHex: true });
  expect(displayBytes(Buffer.from([0, 0, 0, 42]))).toMatchObject({ text: '0000002a', isHex: true });
  const long = displayBytes(Buffer.from(`a${'é'.repeat(50_000)}`))!;
  expect(long).toMatchObject({ isCut: true, sizeBytes: 100_001 });
  expect(long.text).toMatch(/^aé+$/);
});

it('the console is disabled by default', async () => {
  const plain = await startBroker({ port: 0, adminPort: 0 });
  const { status } = await fetch(plain.adminUrl!);
  await plain.stop();
  expect(status).toBe(404);
  const tested = await startTestBroker({ console: true });
  const page = await fetch(tested.adminUrl!);
  await tested.stop();
  expect(page.status).toBe(200);
});

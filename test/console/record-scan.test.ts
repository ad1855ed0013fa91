/** Tests the streamed search and the export of the console's API. */
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { TransactionLabeller } from '../../src/client/consumer/transaction-labels.ts';
import type { Download, RecordRequest, ScanProgress } from '../../src/console/api-types.ts';
import { openDecoder } from '../../src/console/records/decoders.ts';
import { readOldest } from '../../src/console/records/read-ranges.ts';
import { type Broker, startBroker } from '../../src/index.ts';
import { POSTPONED_RETENTION } from '../support/retention.ts';
import { callApi, tokenOf } from './api-client.ts';
import { fillTopic, withClient } from './fill-topic.ts';

let broker: Broker;
let own: Record<string, string>;

/** Skewed partitions with a mix of dense and sparse matches. The index of a record is also its timestamp. */
const RECORDS = Array.from({ length: 6000 }, (_, i) => {
  const isHit = i % 997 === 0 || (i >= 3000 && i < 3090);
  const partition = i < 2000 ? 0 : (i * i) % 13;
  return { value: `${isHit ? 'hit' : 'miss'} ${i}`, partition, timestampMs: i };
});
const HITS = RECORDS.map(({ value }) => value).filter((it) => it.startsWith('hit'));

beforeAll(async () => {
  broker = await startBroker({ port: 0, adminPort: 0, console: true, config: POSTPONED_RETENTION });
  own = { 'x-odradek-token': await tokenOf(broker) };
  await fillTopic(broker, 'skewed', 13, RECORDS);
});
afterAll(() => broker.stop());

async function search(request: RecordRequest): Promise<ScanProgress[]> {
  const response = await fetch(`${broker.adminUrl}/console/api/records/search`, {
    method: 'POST',
    headers: { ...own, 'content-type': 'application/json' },
    body: JSON.stringify(request),
  });
  const lines = (await response.text()).trimEnd().split('\n');
  return lines.map((line) => JSON.parse(line));
}

it.each(['older', 'newer'] as const)(
  'finds every match once and in timestamp order, towards %s records',
  async (direction) => {
    const found: string[] = [];
    for (let place = {}, state = ''; state !== 'exhausted'; ) {
      const reports = await search({
        topic: 'skewed',
        search: 'hit',
        limit: 9,
        direction,
        ...place,
      });
      found.push(...reports.flatMap(({ records }) => records.map(({ value }) => value!.text)));
      const last = reports.at(-1)!;
      state = last.state;
      place = { cursor: last[direction] };
    }
    expect(found).toEqual(direction === 'newer' ? HITS : HITS.toReversed());
  },
);

it('serves an export once, and only with its ticket', async () => {
  const request = { topic: 'skewed', search: 'hit', partition: 0, offset: 1, format: 'json' };
  const { body } = await callApi<Download>(broker, 'POST', 'records/export', own, request);
  const download = (url: string): Promise<Response> => fetch(`${broker.adminUrl}${url}`);
  expect((await download(`${body.url}x`)).status).toBe(404);
  const lines = (await (await download(body.url)).text()).trimEnd().split('\n');
  const expected = RECORDS.filter((it) => it.partition === 0 && it.value.startsWith('hit'));
  expect(lines.map((it) => JSON.parse(it).value)).toEqual(expected.slice(1).map((it) => it.value));
  expect((await download(body.url)).status).toBe(404);
});

it.each([
  ['records/search', { topic: 'absent' }, 'there is no topic absent'],
  ['records/search', { topic: 'skewed', search: 1 }, 'search must be a string'],
  ['records/search', { topic: 'skewed', limit: 1.5 }, 'limit must be an integer'],
  ['records/search', { topic: 'skewed', keyDecoder: 'constructor' }, 'unknown decoder'],
  ['records/export', { topic: 'skewed', format: 'xml' }, 'format must be csv or json'],
  ['records/export', { topic: 'skewed', format: 'csv', filter: 'a =' }, 'column 1'],
  ['schema?name=a', { type: 'AVRO', schema: '"int"' }, 'start the broker with --schema-registry'],
  ['schema?name=..', { type: 'AVRO', schema: '"int"' }, 'not a valid name'],
  ['connector/action?name=a', { action: 'pause' }, 'start the broker with --connect'],
])('rejects POST %s with %j', async (path, request, message) => {
  const { status, body } = await callApi<{ error: string }>(broker, 'POST', path, own, request);
  expect(status).toBeOneOf([400, 404]);
  expect(body.error).toContain(message);
});

it.each([
  ['int16', 'fffe', '-2'],
  ['int64', '7fffffffffffffff', '9223372036854775807'],
  ['float', '3dcccccd', '0.1'],
  ['float', '7fc00000', 'NaN'],
  ['latin1', '63e9', 'cé'],
  ['base64', 'ff00', '/wA='],
  ['uuid', '123e4567e89b12d3a456426614174000', '123e4567-e89b-12d3-a456-426614174000'],
  ['double', '00', null],
])('decodes as %s: %s', async (name, hex, text) => {
  const decode = await openDecoder(name, () => Promise.reject(new Error('not needed')));
  expect(decode!(Buffer.from(hex, 'hex')).json).toBe(text);
});

it('reads the oldest records of many short partitions together, in the order of the partitions', async () => {
  const records = Array.from({ length: 60 }, (_, i) => ({ value: `${i}`, partition: i >> 1 }));
  await fillTopic(broker, 'wide', 30, records);
  // Each poll's batches are labelled once.
  const polls = vi.spyOn(TransactionLabeller.prototype, 'label');
  onTestFinished(() => polls.mockRestore());
  const found = await withClient(broker, (it) => readOldest(it, 'wide', 41));
  expect(found.map((it) => `${it.value}`)).toEqual(records.slice(0, 41).map((it) => it.value));
  expect(polls.mock.calls.length).toBeLessThan(5);
});

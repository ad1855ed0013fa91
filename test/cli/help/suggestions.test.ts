/** What the commands say about a wrong command, name, address or unit. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, afterEach, expect, it, onTestFinished } from 'vitest';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { duration, httpUrl, size } from '../../../src/cli/option-values.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { runCommand } from '../run-command.ts';

const kafka = await startTestBroker({ topics: { orders: {}, 'shard-1': {} }, timeoutMs: 60_000 });
const odradek = (line: string) => runCommand([...line.split(' '), '-b', kafka.bootstrapServers]);
await odradek('groups reset-offsets billing --topic orders --to-earliest --execute');

afterAll(() => kafka.stop());
afterEach(() => {
  process.exitCode = undefined;
});

async function startHttpServer(): Promise<string> {
  const server = createServer(({ url }, response) =>
    response.end(url!.startsWith('/inspect/why') ? '{"count":0,"explanations":[]}' : '[]'),
  ).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it.each([
  ['groups reset', '(Did you mean reset-offsets?)'],
  ['topics clear', '(Did you mean empty?)'],
  ['topics ls', '(Did you mean list?)'],
  ['topics delte', '(Did you mean delete?)'],
  ['schemas describe', '(Did you mean show?)'],
  ['topic', '(Did you mean topics?)'],
  ['tail', '(Did you mean consume?)'],
  [
    'topics select',
    '(The commands are create, list, describe, delete, alter, empty, delete-records.)',
  ],
  ['users clear', '(The commands are list, set, delete.)'],
])('answers the unknown command "%s" with %s', async (line, advice) => {
  const { stderr } = await runCommand([], [], () => runCommandLine(line.split(' ')));
  expect(stderr.split('\n')[1]).toBe(advice);
  expect(process.exitCode).toBe(1);
});

it.each([
  ['topics describe oders', 'topic oders does not exist. Did you mean orders?'],
  ['topics empty oders', 'topic oders does not exist. Did you mean orders?'],
  ['consume oders -x', 'topic oders does not exist. Did you mean orders?'],
  ['configs describe --topic oders', 'Did you mean orders?'],
  ['configs alter --topic oders --set retention.ms=1', 'Did you mean orders?'],
  ['topics alter oders -p 2', 'Did you mean orders?'],
  ['groups describe biling', 'group biling does not exist. Did you mean billing?'],
  ['groups delete biling', 'group biling does not exist. Did you mean billing?'],
  ['configs alter --topic orders --set retension.ms=1', 'Did you mean retention.ms?'],
  ['topics create a --config cleanup.polcy=compact', 'Did you mean cleanup.policy?'],
  ['topics describe customers', /does not exist$/],
  ['topics delete shard-2', /does not exist$/],
])('fails "%s" with %s', async (line, message) => {
  await expect(odradek(line)).rejects.toThrow(message);
});

it('says once that produce has created a topic', async () => {
  expect((await odradek('produce ordres hi')).stderr).toMatch(
    /^created topic ordres\. Did you mean orders\?\n/,
  );
  expect((await odradek('produce ordres hi')).stderr).not.toContain('created');
  expect((await odradek('produce news hi')).stderr).toMatch(/^created topic news\n/);
  expect((await odradek('produce silent hi -q')).stderr).toBe('');
});

it('says that -b names an HTTP server', async () => {
  const address = await startHttpServer();
  await expect(runCommand(['topics', 'list', '-b', address])).rejects.toThrow(
    `${address} is an HTTP server, not a Kafka broker`,
  );
});

it.each(['schemas list --registry', 'connectors list --url', 'why --admin'])(
  'accepts host:port for %s',
  async (line) => {
    const words = [...line.split(' '), await startHttpServer(), '--json'];
    expect((await runCommand(words)).stdout.toString()).toBe('[]\n');
  },
);

it.each([
  ['8081', 'http://127.0.0.1:8081'],
  ['alice:secret@registry:8081/path', 'http://alice:secret@registry:8081/path'],
  ['[::1]:8081', 'http://[::1]:8081'],
  ['https://alice:1@registry:8081', 'https://alice:1@registry:8081'],
  ['nonsense', 'nonsense'],
])('completes the URL %s to %s', (text, url) => expect(httpUrl(text)).toBe(url));

it('reads durations and sizes with a unit, and a number alone in the unit of its option', () => {
  expect(['1h30m', '250', '-1'].map(duration('milliseconds', -1))).toEqual([5_400_000, 250, -1]);
  expect(['90s', '15'].map(duration('minutes', 0))).toEqual([1.5, 15]);
  expect(['1MB', '1.5k', '2KiB', '9B', '7'].map(size('bytes', 1))).toEqual([
    2 ** 20,
    1536,
    2048,
    9,
    7,
  ]);
  expect(['2GB', '512'].map(size('megabytes', 1))).toEqual([2048, 512]);
  for (const text of ['', '1.5', '1x', '-2', '1MB'])
    expect(() => duration('milliseconds', -1)(text), text).toThrow('such as 90s or 1h30m');
  for (const text of ['', 'MB', '1h', '1KB', '99999TB'])
    expect(() => size('megabytes', 1)(text), text).toThrow('such as 500MB');
});

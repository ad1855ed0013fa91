/** Tests which request `odradek schemas delete` sends. The server records each one, and reports the version 1 as deleted. */
import { createServer } from 'node:http';
import { afterAll, expect, it } from 'vitest';
import { listenOn, portOf } from '../../../src/platform/net/listen.ts';
import { runCommand } from '../run-command.ts';

const requests: string[] = [];
const [server] = await listenOn({ host: '127.0.0.1', port: 0 }, () =>
  createServer(({ method, url }, response) => {
    requests.push(`${method} ${url}`);
    response.setHeader('connection', 'close').end('1');
  }),
);

afterAll(() => void server.close());

function remove(...words: string[]): Promise<unknown> {
  requests.length = 0;
  const registry = `http://127.0.0.1:${portOf(server)}`;
  return runCommand(['schemas', 'delete', ...words, '--registry', registry]);
}

it.each([
  [['orders'], '/subjects/orders'],
  [['orders', '2'], '/subjects/orders/versions/2'],
  [['orders', ''], '/subjects/orders/versions/'],
  [['orders', '--permanent'], '/subjects/orders?permanent=true'],
  [['orders', '2', '--permanent'], '/subjects/orders/versions/2?permanent=true'],
  [['a/../b?permanent=true'], '/subjects/a%2F..%2Fb%3Fpermanent%3Dtrue'],
  [['...', '%2e'], '/subjects/.../versions/%252e'],
])('schemas delete %j deletes %s', async (words, path) => {
  await remove(...words);
  expect(requests).toEqual([`DELETE ${path}`]);
});

it.each(['orders ..', 'orders .. --permanent', '. 1'])(
  'schemas delete %s sends nothing, because a URL would drop the dots',
  async (line) => {
    await expect(remove(...line.split(' '))).rejects.toThrow(/^invalid name "\.\.?"/);
    expect(requests).toEqual([]);
  },
);

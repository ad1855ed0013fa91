import dns from 'node:dns';
import { syncBuiltinESMExports } from 'node:module';
import { afterEach, expect, it, vi } from 'vitest';
import { TcpClient } from '../../../src/broker/runtime/net/tcp-client.ts';

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

it('connections to one peer share a DNS query, and a later connection sends a new one', async () => {
  const queries: { host: string; fail: () => void }[] = [];
  vi.spyOn(dns, 'lookup').mockImplementation(((
    host: string,
    _: object,
    done: (it: Error) => void,
  ) => {
    queries.push({ host, fail: () => done(new Error('EAI_AGAIN')) });
  }) as never);
  syncBuiltinESMExports();
  const timeouts = { setupTimeoutMs: 600_000, setupTimeoutMaxMs: 600_000 };
  const client = new TcpClient({ ...timeouts, frameBytesMax: 100, unref: true, logger: console });
  const closed: number[] = [];
  client.start({ onClosed: (id: number) => closed.push(id) } as never, () => {});
  const hosts = () => queries.map(({ host }) => host);

  const ids = [1, 2, 3].map(() => client.connect('stopped.invalid', 9092, 'broker'));
  client.connect('healthy.invalid', 9092, 'broker');
  await expect.poll(hosts).toContain('healthy.invalid');
  expect(hosts()).toEqual(['stopped.invalid', 'healthy.invalid']);
  queries[0]!.fail();
  await expect.poll(() => closed.toSorted()).toEqual(ids.toSorted());

  client.connect('stopped.invalid', 9092, 'broker');
  await expect.poll(hosts).toHaveLength(3);
  for (const { fail } of queries.slice(1)) fail();
  await expect.poll(() => closed).toHaveLength(5);
});

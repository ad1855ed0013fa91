/** Tests `/inspect/why` and `odradek why` against a broker with an active client. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Explanation } from '../../../src/broker/inspect/why.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { runCommand } from '../../cli/run-command.ts';
import { createTopicOverTcp } from '../../support/create-topic.ts';
import { TcpClient } from '../../support/tcp-client.ts';

let broker: Broker;
let client: TcpClient;

beforeAll(async () => {
  broker = await startBroker({ port: 0, memory: true, adminPort: 0 });
  client = await TcpClient.open(broker.listeners[0]!.port);
  await createTopicOverTcp(client, 'orders');
});
afterAll(async () => {
  await client.close();
  await broker.stop();
});

async function get(query: string): Promise<{ status: number; body: Record<string, unknown> }> {
  const response = await fetch(`${broker.adminUrl}/inspect/why${query}`);
  return { status: response.status, body: (await response.json()) as Record<string, unknown> };
}

async function tell(...words: string[]): Promise<string> {
  const { stdout } = await runCommand(['why', ...words, '--admin', broker.adminUrl!]);
  return stdout.toString();
}

it('/inspect/why explains each client and topic, with reasons for those that are stuck', async () => {
  await client.request('Metadata', 12, {
    topics: [{ name: 'invoices' }],
    allowAutoTopicCreation: false,
  });
  const { explanations } = (await get('?name=invoices')).body as { explanations: Explanation[] };
  const [first] = explanations;
  expect(first).toMatchObject({ kind: 'client', reasons: [{ cause: 'noTopic' }] });
  expect(first!.sentence).toMatch(
    /^client \S+ requests topic invoices, which does not exist: create the topic$/,
  );
  expect(await tell('invoices')).toMatch(
    /^[^\n]* requests topic invoices, which does not exist[^\n]*\n$/,
  );
  expect((await get('?stuck=true')).body).toMatchObject({ count: 1 });
  expect((await get('')).body).toMatchObject({ count: 2, nextOffset: null });
  expect(await tell('orders')).toBe('orders is not blocked: 1 partition with a leader\n');
  expect(JSON.parse(await tell('orders', '--json'))).toMatchObject([
    { name: 'orders', reasons: [] },
  ]);
});

it('odradek why asks a broker directly, without its admin server', async () => {
  const { stdout } = await runCommand(['why', 'orders', '-b', broker.bootstrapServers]);
  expect(stdout.toString()).toBe('orders is not blocked: 1 partition with a leader\n');
});

it('/inspect/why rejects unknown names and invalid parameters', async () => {
  const { status, body } = await get('?name=nobody');
  expect(status).toBe(404);
  expect(body['error']).toBe('this broker has no group, client, topic or transaction named nobody');
  await expect(tell('nobody')).rejects.toThrow('no group, client, topic or transaction named');
  expect((await get('?stuck=maybe')).status).toBe(400);
});

/** A registry node whose topic changes under it. */
import { expect, it, onTestFinished } from 'vitest';
import { readDraft } from '../../src/schema-registry/core/read-requests.ts';
import { RegistryNode } from '../../src/schema-registry/registry-node.ts';
import { startTestBroker } from '../../src/testing/index.ts';
import { silentLogger } from './registry-client.ts';

async function open() {
  const config = { 'cleanup.policy': 'compact', 'max.message.bytes': '1000' };
  const kafka = await startTestBroker({ topics: { _schemas: { config } }, timeoutMs: 60_000 });
  onTestFinished(() => kafka.stop());
  return async () => {
    const address = { scheme: 'http', host: '127.0.0.1', port: 0 } as const;
    const client = { bootstrapServers: kafka.bootstrapServers };
    const node = new RegistryNode({ client, address, logger: silentLogger, isModeMutable: false });
    onTestFinished(() => node.close());
    await node.open();
    return node;
  };
}

const register = (node: RegistryNode, name: string) =>
  node.submit({
    kind: 'register',
    subject: name,
    draft: readDraft({ schema: `{"type":"fixed","name":"${name}","size":1}` }),
    isNormalized: false,
  });

it('two nodes that both act as leader give no id to two schemas', async () => {
  const start = await open();
  const nodes = [await start(), await start()];
  const replies = [];
  for (const round of 'abc')
    replies.push(...(await Promise.all(nodes.map((node, at) => register(node, round + at)))));
  expect(replies.map(({ id }) => id).sort()).toEqual([1, 2, 3, 4, 5, 6]);
  const { view } = await start();
  for (const { subject, id, schema } of replies)
    expect(view.versionsBySubject.get(subject)?.get(1)).toMatchObject({ id, schema });
});

it('a refused change leaves no trace, and the next one succeeds', async () => {
  const node = await (await open())();
  await expect(register(node, 'a'.repeat(1000))).rejects.toMatchObject({ errorCode: 42209 });
  await expect(
    node.submit({ kind: 'setMode', subject: null, mode: 'READONLY', isForced: false }),
  ).rejects.toMatchObject({ errorCode: 42205 });
  await expect(
    node.submit({ kind: 'deleteMode', subject: null, isRecursive: false }),
  ).rejects.toMatchObject({ errorCode: 42205 });
  expect(await register(node, 'b')).toMatchObject({ id: 1 });
});

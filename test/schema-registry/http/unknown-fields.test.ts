import { expect, it, onTestFinished, vi } from 'vitest';
import { startBroker } from '../../../src/index.ts';
import { sendRequest, silentLogger, startRegistry } from '../registry-client.ts';

it('the registry accepts a request with an unknown field, and logs the field once', async () => {
  const warn = vi.spyOn(silentLogger, 'warn');
  const broker = await startBroker({ port: 0 });
  const registry = await startRegistry(broker.bootstrapServers);
  onTestFinished(async () => {
    warn.mockRestore();
    await registry.close();
    await broker.stop();
  });
  for (const subject of ['a', 'b']) {
    const response = await sendRequest(registry, `POST /subjects/${subject}/versions`, {
      schema: '"int"',
      lifecycle: {},
    });
    expect(response).toMatchObject({ status: 200, body: { id: 1 } });
  }
  expect(warn.mock.calls.filter(([message]) => message.includes('unknown field'))).toEqual([
    ['POST /subjects/:subject/versions: ignored the unknown field "lifecycle"'],
  ]);
});

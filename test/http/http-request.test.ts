import { Agent, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { sendHttpRequest } from '../../src/http/http-request.ts';

it('an HTTP request times out on a response that keeps trickling in', async () => {
  const server = createServer((_request, response) => {
    const drops = setInterval(() => response.write('.'), 10);
    response.on('close', () => clearInterval(drops));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const question = { method: 'GET', headers: {}, body: null };
  const asked = sendHttpRequest(new URL(`http://127.0.0.1:${port}`), question, 200);
  await expect(asked).rejects.toThrow('no complete response within 0.2 s');
  server.close();
});

it('a request fails after connectTimeoutMs without a connection', async () => {
  const agent = new Agent({ lookup: () => {} });
  const request = { method: 'GET', headers: {}, body: null, agent, idleTimeoutMs: 60_000 };
  await expect(
    sendHttpRequest(new URL('http://localhost/'), { ...request, connectTimeoutMs: 50 }),
  ).rejects.toThrow('no connection within 0.05 s');
});

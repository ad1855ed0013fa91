/**
 * A service's heap limit. This test needs V8's default heap sizes: with the larger young generation of the shared process,
 * one collection can overshoot a thread's limit so far that V8 aborts the process.
 */
import { expect, it } from 'vitest';
import { send, startAllServices } from '../all-services.ts';

it('survives a service that runs out of memory', async () => {
  await using services = await startAllServices({ 'odradek.service.heap.megabytes': '32' });
  const { admin } = services.urls;
  const records = Array.from({ length: 400_000 }, (_, i) => ({ value: `${i}` }));
  await send(admin, 'POST /testing/topics', {}, { name: 'orders' });
  const refused = await send(admin, 'POST /testing/records/orders?timeoutMs=60000', {}, records);
  expect(refused).toEqual({ status: 503, text: expect.stringContaining('out of memory') });
  expect((await send(admin, 'POST /testing/records/orders', {}, { value: 'a' })).status).toBe(201);
});

/** A failed wait looks for misspelled topics in the broker's thread, so it must not compare every pair of names. */
import { expect, it, vi } from 'vitest';
import { Prng } from '../../src/base/prng.ts';
import { randomUuid } from '../../src/base/uuid.ts';
import { Client } from '../../src/client/client.ts';
import { startTestBroker } from '../../src/testing/index.ts';

it('a failed wait compares few names on a broker with 1,000 topics and 200 missing ones', async () => {
  const prng = new Prng(1);
  const namesOf = (length: number) => Array.from({ length }, () => `orders-${randomUuid(prng)}`);
  await using kafka = await startTestBroker({ topics: ['bills', ...namesOf(1000)] });
  for (const [at, topic] of [...namesOf(200), 'bils'].entries()) {
    const client = new Client({ bootstrapServers: kafka.bootstrapServers, clientId: `shop-${at}` });
    await client.fetchMetadata([topic]);
    await client.close();
  }
  // Each comparison lowers the case of its candidate, and each name is lowered once more for an index.
  const lowered = vi.spyOn(String.prototype, 'toLowerCase');
  const error = await kafka.records('bills', { count: 1, timeoutMs: 0 }).catch(String);
  const count = lowered.mock.calls.length;
  lowered.mockRestore();
  expect(error).toMatch(/topic bils, which does not exist\. Did you mean bills\?/);
  expect(count).toBeLessThan(5000);
});

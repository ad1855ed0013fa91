/** Tests that the console's page is the only web page that can call the `/testing` routes. */
import { expect, it } from 'vitest';
import { startBroker } from '../../src/index.ts';
import { tokenOf } from './api-client.ts';
import { startTestingBroker } from './testing-broker.ts';

const TESTED = '<meta name="odradek-features" content="testing broker" />';

it('allows only the console page, and no other web page, to change the clock', async () => {
  const broker = await startTestingBroker();
  const url = broker.adminUrl!;
  const token = await tokenOf(broker);
  const turn = async (headers: Record<string, string>): Promise<number> => {
    const response = await fetch(`${url}/testing/time`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...headers },
      body: '{"frozen":true}',
    });
    return response.status;
  };
  const page = await (await fetch(url)).text();
  const own = { 'x-odradek-token': token };
  const statuses = [
    await turn({ ...own, origin: url }),
    await turn({ origin: url }),
    await turn({ 'x-odradek-token': 'x', origin: url }),
    await turn({ ...own, origin: 'http://elsewhere.example' }),
    await turn({}),
  ];
  await broker.stop();
  expect(page).toContain(TESTED);
  expect(statuses).toEqual([200, 403, 403, 403, 200]);
});

it('hides the testing page when testing is disabled', async () => {
  const broker = await startBroker({ port: 0, adminPort: 0, console: true });
  const page = await (await fetch(broker.adminUrl!)).text();
  await broker.stop();
  expect(page).toContain(TESTED.replace('testing ', ''));
});

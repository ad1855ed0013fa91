/** Tests the console of a broker that requires SASL authentication. */
import { expect, it } from 'vitest';
import type { Session, TopicList } from '../../src/console/api-types.ts';
import { startBroker } from '../../src/index.ts';
import { runCommand } from '../cli/run-command.ts';
import { callApi, tokenOf } from './api-client.ts';

type Refusal = { readonly error: string };

it.each([false, true])(
  'requires a login, and ends the session at logout (TLS: %s)',
  async (tls) => {
    const users = { alice: 'secret', bob: 'other' };
    await using broker = await startBroker({ port: 0, adminPort: 0, console: true, users, tls });
    const own = { 'x-odradek-token': await tokenOf(broker) };
    const refused = await callApi<Refusal>(broker, 'GET', 'topics', own);
    expect(refused).toMatchObject({
      status: 401,
      body: { error: expect.stringContaining('log in') },
    });

    const logIn = (user: string, password: string) =>
      callApi<Session & Refusal>(broker, 'POST', 'login', own, { user, password });
    const wrong = await logIn('alice', 'other');
    expect([wrong.status, wrong.body.error]).toEqual([400, expect.stringContaining('alice')]);
    expect((await logIn('alice', '')).status).toBe(400);
    const { body } = await logIn('alice', 'secret');
    expect(body.session.length).toBeGreaterThan(30);

    const asAlice = { ...own, 'x-odradek-session': body.session };
    const made = await callApi(broker, 'POST', 'topics', asAlice, { name: 'hers' });
    expect(made).toEqual({ status: 200, body: {} });
    const { body: list } = await callApi<TopicList>(broker, 'GET', 'topics', asAlice);
    expect(list.topics.map(({ name }) => name)).toEqual(['hers']);
    // A session is rejected without the page's token.
    const session = { 'x-odradek-session': body.session };
    expect((await callApi(broker, 'GET', 'topics', session)).status).toBe(403);
    expect((await callApi(broker, 'DELETE', 'login', asAlice)).status).toBe(200);
    expect((await callApi(broker, 'GET', 'topics', asAlice)).status).toBe(401);
  },
);

it('has the permissions of the authenticated user', async () => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:alice',
  };
  const users = { alice: 'secret', bob: 'other' };
  await using broker = await startBroker({ port: 0, adminPort: 0, console: true, users, config });
  const own = { 'x-odradek-token': await tokenOf(broker) };
  const make = async (user: keyof typeof users): Promise<number> => {
    const login = { user, password: users[user] };
    const { body } = await callApi<Session>(broker, 'POST', 'login', own, login);
    const headers = { ...own, 'x-odradek-session': body.session };
    return (await callApi(broker, 'POST', 'topics', headers, { name: `of-${user}` })).status;
  };
  expect([await make('bob'), await make('alice')]).toEqual([400, 200]);
  const place = ['-b', broker.bootstrapServers, '--user', 'alice:secret'];
  const { stdout } = await runCommand(['topics', 'list', ...place]);
  expect(stdout.toString()).not.toContain('of-bob');
});

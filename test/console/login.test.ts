/** Tests the console of a broker that requires SASL authentication. */
import { expect, it } from 'vitest';
import { clientOptions } from '../../src/cli/client-options.ts';
import { Client } from '../../src/client/client.ts';
import { ShareConsumer } from '../../src/client/share/share-consumer.ts';
import type { Session, TopicList } from '../../src/console/api-types.ts';
import type { FindingList, InFlightView } from '../../src/console/monitor/overview-types.ts';
import { startBroker } from '../../src/index.ts';
import { runCommand } from '../cli/run-command.ts';
import { waitUntil } from '../support/progress.ts';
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
    expect(made).toEqual({ status: 200, body: { isInternal: false } });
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

it('shows records in flight and explanations only for the groups and topics that the user may describe', {
  timeout: 120_000,
}, async () => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:root',
    'group.share.min.heartbeat.interval.ms': 100,
    'group.share.heartbeat.interval.ms': 100,
    'group.share.max.record.lock.duration.ms': 600_000,
    'group.share.record.lock.duration.ms': 600_000,
  };
  const users = { root: 'secret', ops: 'secret', intern: 'secret', app: 'secret' };
  await using broker = await startBroker({ port: 0, adminPort: 0, console: true, users, config });
  const asRoot = (words: string) =>
    runCommand([...words.split(' '), '-b', broker.bootstrapServers, '--user', 'root:secret']);
  for (const topic of ['jobs', 'salaries']) await asRoot(`produce ${topic} a`);
  await asRoot('configs alter --group workers --set share.auto.offset.reset=earliest');
  const allow = 'acls add --operation describe --allow-principal';
  await asRoot(`${allow} User:ops --cluster --group workers --topic jobs`);
  await asRoot(`${allow} User:intern --cluster --topic jobs`);
  await asRoot(`${allow} User:app --group workers --topic jobs`);
  const client = new Client(
    clientOptions({ bootstrapServer: broker.bootstrapServers, user: 'root:secret' }, {}),
  );
  const consumer = new ShareConsumer(client, 'workers', ['jobs', 'salaries']);
  let heldCount = 0;
  await waitUntil(async () => {
    heldCount += (await consumer.poll()).length;
    return heldCount === 2;
  }, 'both records');

  const own = { 'x-odradek-token': await tokenOf(broker) };
  const get = async <Body>(user: string, path: string): Promise<Body> => {
    const login = await callApi<Session>(broker, 'POST', 'login', own, {
      user,
      password: 'secret',
    });
    const headers = { ...own, 'x-odradek-session': login.body.session };
    // The first sample of a slow machine can take longer than a request waits for it.
    return waitUntil(async () => {
      const { status, body } = await callApi<Body>(broker, 'GET', path, headers);
      return status === 200 && body;
    }, `${path} for ${user}`);
  };
  const inFlight = async (user: string) => {
    const { held, gaps } = await get<InFlightView>(user, 'group/in-flight?name=workers');
    return [...held.map(({ topic, records }) => `${records} of ${topic}`).sort(), ...gaps];
  };
  expect(await inFlight('root')).toEqual(['1 of jobs', '1 of salaries']);
  expect(await inFlight('ops')).toEqual(['1 of jobs']);
  expect(await inFlight('intern')).toEqual([]);
  expect(await inFlight('app')).toEqual([
    expect.stringContaining('requires the Describe permission on the cluster'),
  ]);
  await asRoot('configs alter --topic jobs --set cleanup.policy=compact');
  const listedFor = async (user: string) =>
    (await get<TopicList>(user, 'topics?search=jobs')).topics;
  await waitUntil(async () => (await listedFor('root'))[0]!.isCompacted);
  expect((await listedFor('app')).map((it) => [it.name, it.isCompacted])).toEqual([
    ['jobs', undefined],
  ]);
  expect(await get('app', 'topic?name=jobs')).toMatchObject({ name: 'jobs', configs: null });
  const about = (user: string, name: string) => get<FindingList>(user, `findings?name=${name}`);
  expect((await about('root', 'salaries')).count).toBeGreaterThan(0);
  expect((await about('ops', 'salaries')).count).toBe(0);
  expect((await about('intern', 'workers')).count).toBe(0);
  for (const path of ['overview', 'health', 'findings', 'findings?name=workers', 'flow', 'groups'])
    expect(JSON.stringify(await get('ops', path))).not.toContain('salaries');
  await consumer.close();
  await client.close();
});

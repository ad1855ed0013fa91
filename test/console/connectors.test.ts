/** Tests the console's API for Connect, which forwards the user's credentials to the worker beside the broker. */
import { mkdirSync } from 'node:fs';
import { devNull } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { ConnectorView, Session } from '../../src/console/api-types.ts';
import type { ConnectorDraft } from '../../src/console/connect/config-types.ts';
import { startTestBroker } from '../../src/testing/index.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { callApi, tokenOf } from './api-client.ts';

it('reports a failed task, restarts it, lists its offsets, and pauses it', async () => {
  const directory = temporaryDirectory();
  await using kafka = await startTestBroker({
    console: true,
    tls: true,
    users: { alice: 'secret' },
    timeoutMs: 90_000,
    topics: { orders: { records: [{ value: 'a' }] } },
    connect: { worker: { 'offset.flush.interval.ms': 100, 'value.converter': 'StringConverter' } },
  });
  const file = join(directory, 'missing', 'orders.txt');
  const name = 'archive #1?';
  await kafka
    .connector(name)
    .apply({ 'connector.class': 'FileStreamSink', file, topics: 'orders' });
  const token = { 'x-odradek-token': await tokenOf(kafka) };
  expect((await callApi(kafka, 'GET', 'connectors', token)).status).toBe(401);
  const login = await callApi<Session>(kafka, 'POST', 'login', token, {
    user: 'alice',
    password: 'secret',
  });
  const own = { ...token, 'x-odradek-session': login.body.session };
  const query = new URLSearchParams({ name });
  const view = async (): Promise<ConnectorView> =>
    (await callApi<ConnectorView>(kafka, 'GET', `connector?${query}`, own)).body;
  const act = async (action: object): Promise<void> => {
    const sent = await callApi(kafka, 'POST', `connector/action?${query}`, own, action);
    expect(sent).toEqual({ status: 200, body: {} });
  };
  const becomes = (expected: object): Promise<void> =>
    expect.poll(view, { timeout: 60_000, interval: 200 }).toMatchObject(expected);

  await becomes({ tasks: [{ state: 'FAILED', trace: expect.stringContaining('missing') }] });
  expect((await callApi(kafka, 'GET', 'connectors', own)).body).toMatchObject({
    connectors: [{ name, type: 'sink', className: expect.stringContaining('FileStreamSink') }],
  });
  mkdirSync(join(directory, 'missing'));
  await act({ action: 'restart', task: 0 });
  await becomes({ tasks: [{ state: 'RUNNING' }], offsets: [{ offset: [['kafka_offset', '1']] }] });
  await act({ action: 'pause' });
  await becomes({ state: 'PAUSED', tasks: [{ state: 'PAUSED' }] });
  await act({ action: 'resume' });
  await becomes({ state: 'RUNNING', tasks: [{ state: 'RUNNING' }] });
  await act({ action: 'restart' });
});

it("keeps a connector's secrets on the server, and saves only the changed settings", async () => {
  await using kafka = await startTestBroker({ console: true, timeoutMs: 90_000, connect: {} });
  const secrets = {
    'value.converter.basic.auth.user.info': 'a:hunter2',
    'value.converter.schema.registry.url': 'http://a:hunter2@127.0.0.1',
  };
  const config = {
    'connector.class': 'FileStreamSink',
    topics: 'orders',
    file: devNull,
    ...secrets,
  };
  const token = { 'x-odradek-token': await tokenOf(kafka) };
  expect(
    await callApi(kafka, 'POST', 'connector', token, { config: { name: 'out', ...config } }),
  ).toMatchObject({ status: 200 });
  const shown = await callApi<{ config: object }>(kafka, 'GET', 'connector/config?name=out', token);
  expect(shown.body.config).toMatchObject({ topics: 'orders' });
  expect(JSON.stringify(shown)).not.toContain('hunter2');
  const changed = { config: { ...shown.body.config, topics: 'refunds' } };
  expect(await callApi(kafka, 'PUT', 'connector?name=out', token, changed)).toMatchObject({
    status: 200,
  });
  const stored = await (await fetch(`${kafka.connectUrl}/connectors/out/config`)).json();
  expect(stored).toMatchObject({ topics: 'refunds', ...secrets });
  const opened = (await callApi<ConnectorDraft>(kafka, 'GET', 'connector/config?name=out', token))
    .body;
  const save = async (changes: object): Promise<string> => {
    const draft = { ...opened, config: { ...opened.config, ...changes } };
    return JSON.stringify((await callApi(kafka, 'PUT', 'connector?name=out', token, draft)).body);
  };
  const secret = 'value.converter.basic.auth.user.info';
  expect(await save({ [secret]: '[hidden]new' })).toContain('contains the placeholder');
  // Each save is based on the same opened config, so the earlier ones stand for another client's.
  expect(await save({ [secret]: 'a:rotated' })).toBe('{}');
  expect(await save({ [secret]: 'a:mine' })).toContain(`another client has changed ${secret}`);
  expect(await save({ topics: 'returns' })).toBe('{}');
  expect(await save({ 'tasks.max': '2' })).toBe('{}');
  expect(await (await fetch(`${kafka.connectUrl}/connectors/out/config`)).json()).toMatchObject({
    [secret]: 'a:rotated',
    topics: 'returns',
    'tasks.max': '2',
  });
  // Saving must not create a connector again that has been deleted meanwhile.
  expect((await callApi(kafka, 'DELETE', 'connector?name=out', token)).status).toBe(200);
  expect((await callApi(kafka, 'PUT', 'connector?name=out', token, changed)).status).toBe(404);
});

import { join } from 'node:path';
import {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  Kafka,
  logLevel,
  ResourcePatternTypes,
} from 'kafkajs';
import { expect, it } from 'vitest';
import { optionsOfUser } from '../../../../src/client/broker-password-verifier.ts';
import { CONNECTOR_ROUTES } from '../../../../src/connect/http/connector-routes.ts';
import { PLUGIN_ROUTES } from '../../../../src/connect/http/plugin-routes.ts';
import { WORKER_ROUTES } from '../../../../src/connect/http/worker-routes.ts';
import { startBroker } from '../../../../src/index.ts';
import { startTestBroker } from '../../../../src/testing/index.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.js';
import { restClient, startWorker, type TestWorker } from './test-worker.ts';

const PUBLIC = ['/', '/health', '/connector-plugins', '/connector-plugins/:plugin/config'];

it('requires the ACLs of the config topic on every route, also when a follower forwards the request', async () => {
  await using broker = await startBroker({
    port: 0,
    users: Object.fromEntries(['root', 'reader', 'other'].map((name) => [name, `${name}-secret`])),
    config: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:root',
    },
  });
  const { bootstrapServers } = broker;
  await allowReader(bootstrapServers);
  const properties = new Map([
    ['security.protocol', 'SASL_PLAINTEXT'],
    ['sasl.mechanism', 'PLAIN'],
  ]);
  const client = optionsOfUser({ bootstrapServers, properties }, 'root', 'root-secret');
  const options = { settings: { client }, callers: { client, authenticates: true } };
  const workers: TestWorker[] = [];
  try {
    for (let count = 0; count < 2; count++)
      workers.push(await startWorker(bootstrapServers, options));
    const send = async (login: string, method: string, path: string, body?: object) => {
      return (await workers[1]!.send(method, path, body, { authorization: `Basic ${btoa(login)}` }))
        .status;
    };
    for (const { method, path } of [...WORKER_ROUTES, ...PLUGIN_ROUTES, ...CONNECTOR_ROUTES]) {
      const outcomes = [];
      for (const login of [
        'root:wrong',
        'other:other-secret',
        'reader:reader-secret',
        'root:root-secret',
      ]) {
        const status = await send(login, method, path);
        outcomes.push(status === 401 || status === 403 ? status : 'served');
      }
      const expected = [
        401,
        PUBLIC.includes(path) ? 'served' : 403,
        method === 'GET' ? 'served' : 403,
        'served',
      ];
      expect(outcomes, `${method} ${path}`).toEqual(expected);
    }
    const config = { 'connector.class': 'FileStreamSink', topics: 't' };
    expect(
      await send('root:root-secret', 'POST', '/connectors', {
        name: 's',
        config,
        initial_state: 'STOPPED',
      }),
    ).toBe(201);
  } finally {
    await Promise.all(workers.map((worker) => worker.close()));
  }
});

it('applies the ACLs to a caller without a password, if the broker also has a plaintext listener', async () => {
  const directory = temporaryDirectory();
  const login =
    'user_root="root-secret" user_other="other-secret" username="root" password="root-secret"';
  await using kafka = await startTestBroker({
    timeoutMs: 120_000,
    config: {
      listeners: 'SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0',
      'inter.broker.listener.name': 'SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.sasl_plaintext.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required ${login};`,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:root',
    },
    connect: { worker: { 'offset.storage.file.filename': join(directory, 'offsets.json') } },
  });
  const api = restClient(new URL(kafka.connectUrl!).host);
  const connector = {
    name: 's',
    config: { 'connector.class': 'FileStreamSink', topics: 't' },
    initial_state: 'STOPPED',
  };
  const statuses = [];
  for (const user of [null, 'root:wrong', 'other:other-secret', 'root:root-secret']) {
    const headers = user === null ? {} : { authorization: `Basic ${btoa(user)}` };
    statuses.push((await api.send('POST', '/connectors', connector, headers)).status);
  }
  expect(statuses).toEqual([403, 401, 403, 201]);
  expect([
    (await api.send('GET', '/connectors')).status,
    (await api.send('GET', '/health')).status,
  ]).toEqual([403, 200]);
});

async function allowReader(bootstrapServers: string): Promise<void> {
  const sasl = { mechanism: 'plain', username: 'root', password: 'root-secret' } as const;
  const admin = new Kafka({
    brokers: [bootstrapServers],
    sasl,
    logLevel: logLevel.NOTHING,
  }).admin();
  await admin.connect();
  const resource = {
    resourceType: AclResourceTypes.TOPIC,
    resourceName: 'connect-configs',
    resourcePatternType: ResourcePatternTypes.LITERAL,
  };
  const permission = {
    operation: AclOperationTypes.READ,
    permissionType: AclPermissionTypes.ALLOW,
  };
  await admin.createAcls({
    acl: [{ principal: 'User:reader', host: '*', ...resource, ...permission }],
  });
  await admin.disconnect();
}

/** Tests how the console manages SCRAM users, ACLs and quotas. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Acl, ClusterTable, NewQuota, NewUser } from '../../src/console/api-types.ts';
import { type Broker, startBroker } from '../../src/index.ts';
import { type ApiResponse, callApi, tokenOf } from './api-client.ts';

let broker: Broker;
let token: string;

beforeAll(async () => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
  broker = await startBroker({ port: 0, adminPort: 0, console: true, config });
  token = await tokenOf(broker);
});
afterAll(() => broker.stop());

function ask<T = { readonly error?: string }>(
  method: string,
  table: string,
  body?: object,
): Promise<ApiResponse<T>> {
  return callApi<T>(broker, method, `sheet?name=${table}`, { 'x-odradek-token': token }, body);
}

/** Adds an entry, checks that the table lists it as `row`, and removes it through that row's delete target. */
async function expectRow(table: string, made: object, row: readonly unknown[]): Promise<void> {
  expect(await ask('POST', table, made)).toEqual({ status: 200, body: {} });
  const { body } = await ask<ClusterTable>('GET', table);
  const at = body.rows.findIndex((it) => JSON.stringify(it) === JSON.stringify(row));
  expect([body.rows, at]).not.toEqual([body.rows, -1]);
  expect((await ask('DELETE', table, body.targets![at])).status).toBe(200);
  const after = (await ask<ClusterTable>('GET', table)).body;
  expect(after.rows).not.toContainEqual(row);
}

it('creates and deletes SCRAM users', async () => {
  const alice: NewUser = { user: 'alice', mechanism: 'SCRAM-SHA-512', password: 'a, b=c' };
  await expectRow('users', alice, ['alice', 'SCRAM-SHA-512', 4096]);
});

it('adds and removes ACLs', async () => {
  const acl: Acl = {
    principal: 'User:<img src=x>',
    host: '*',
    permission: 'ALLOW',
    operation: 'READ',
    resourceType: 'TOPIC',
    resourceName: 'orders',
    patternType: 'PREFIXED',
  };
  await expectRow('acls', acl, Object.values(acl));
  await ask('POST', 'acls', acl);
  await ask('POST', 'acls', { ...acl, operation: 'WRITE' });
  // Deleting the READ ACL must leave the WRITE ACL in place.
  await ask('DELETE', 'acls', acl);
  expect((await ask<ClusterTable>('GET', 'acls')).body.rows).toEqual([
    Object.values({ ...acl, operation: 'WRITE' }),
  ]);
  expect((await ask('DELETE', 'acls', acl)).status).toBe(404);
});

it('sets and removes quotas, including default quotas', async () => {
  const quota: NewQuota = {
    user: 'alice',
    clientId: null,
    quota: 'producer_byte_rate',
    value: 1024,
  };
  await expectRow('quotas', quota, ['user alice, client-id (default)', 'producer_byte_rate', 1024]);
  const ofAddress: NewQuota = { ip: null, quota: 'connection_creation_rate', value: 5 };
  await expectRow('quotas', ofAddress, ['ip (default)', 'connection_creation_rate', 5]);
});

it('rejects incomplete or invalid entries, and changes nothing', async () => {
  const acl = { principal: 'User:a', host: '*', permission: 'ALLOW', operation: 'READ' };
  const resource = { resourceType: 'TOPIC', resourceName: 't', patternType: 'LITERAL' };
  const bad: readonly (readonly [table: string, body: object])[] = [
    ['users', { user: 'alice', mechanism: 'SCRAM-SHA-512' }],
    ['users', { user: '', mechanism: 'SCRAM-SHA-512', password: 'x' }],
    ['users', { user: 'alice', mechanism: 'PLAIN', password: 'x' }],
    ['acls', { ...acl, ...resource, principal: 'alice' }],
    ['acls', { ...acl, ...resource, operation: 'ANY' }],
    ['acls', { ...acl, ...resource, patternType: 'MATCH' }],
    ['acls', { ...acl, ...resource, resourceName: undefined }],
    ['acls', []],
    ['quotas', { quota: 'producer_byte_rate', value: 1 }],
    ['quotas', { user: 'alice', quota: 'producer_byte_rate', value: '1' }],
    ['quotas', { user: 'alice', quota: 'no_such_rate', value: 1 }],
  ];
  const answers = [];
  for (const [table, body] of bad) answers.push(await ask('POST', table, body));
  expect(answers.map(({ status }) => status)).toEqual(bad.map(() => 400));
  expect(answers.filter(({ body }) => !body.error)).toEqual([]);
  expect((await ask('POST', 'brokers', {})).status).toBe(404);
  for (const table of ['users', 'quotas']) {
    expect((await ask<ClusterTable>('GET', table)).body.rows).toEqual([]);
  }
});

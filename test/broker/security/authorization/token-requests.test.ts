/** Which connections may use the delegation token APIs, and their responses when no controller can be reached. */
import { expect, it } from 'vitest';
import { servedApis } from '../../../../src/broker/server/apis.ts';
import { ApiKey } from '../../../../src/protocol/api-keys.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';

it.each([
  ['SSL', 'User:CN=alice', 'secret', 'NONE'],
  ['SASL_SSL', 'User:alice', 'secret', 'NONE'],
  ['SASL_SSL', 'User:alice', '', 'DELEGATION_TOKEN_AUTH_DISABLED'],
  ['SSL', 'User:ANONYMOUS', 'secret', 'DELEGATION_TOKEN_REQUEST_NOT_ALLOWED'],
  ['PLAINTEXT', 'User:alice', 'secret', 'DELEGATION_TOKEN_REQUEST_NOT_ALLOWED'],
] as const)('a %s client %s, with the key %j, gets %s', (protocol, principal, key, error) => {
  const sim = new SimBroker({ properties: { 'delegation.token.secret.key': key } });
  const connection = sim.connect('INNER');
  sim.request(connection, 'ApiVersions', 0, {});
  // The connection now stands for one that has completed its handshake.
  const { config, connections } = sim.broker;
  Object.assign(config.listeners.find(({ name }) => name === 'INNER')!, {
    securityProtocol: protocol,
  });
  connections.find(connection.connectionId)!.requester.principal = principal;
  const described = sim.request(connection, 'DescribeDelegationToken', 3, { owners: null });
  const created = sim.request(connection, 'CreateDelegationToken', 3, { maxLifetimeMs: -1 });
  expect([described.errorCode, created.errorCode]).toEqual([ErrorCode[error], ErrorCode[error]]);
});

it.each([
  ['CreateDelegationToken', { issueTimestampMs: -1, expiryTimestampMs: -1, maxTimestampMs: -1 }],
  ['RenewDelegationToken', { expiryTimestampMs: -1 }],
  ['ExpireDelegationToken', { expiryTimestampMs: -1 }],
] as const)('a %s that cannot be forwarded returns its error, and no times', (name, times) => {
  const error = { errorCode: ErrorCode.REQUEST_TIMED_OUT, errorMessage: null };
  expect(servedApis.findAt(ApiKey[name], 2, false)!.errorResponse!(error, {})).toMatchObject({
    errorCode: ErrorCode.REQUEST_TIMED_OUT,
    ...times,
  });
});

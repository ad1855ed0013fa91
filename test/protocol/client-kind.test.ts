import { expect, it } from 'vitest';
import { isApplication, isBookkeeping, isClientRequest } from '../../src/protocol/client-kind.ts';

// The request log and the audit see the same clients. Saved chaos seeds depend on the clients that chaos follows.
it.each([
  ['orders', 'log chaos'],
  [null, 'log chaos'],
  ['', 'log chaos'],
  ['odradek-cli', 'log chaos'],
  ['odradek-rest', 'log chaos'],
  ['connector-producer-orders-0', 'log chaos'],
  ['connector-consumer-orders-0', 'log chaos'],
  ['connect-orders', 'log chaos'],
  ['odradek-schema-registry', 'log bookkeeping'],
  ['connect-broker-1', 'log bookkeeping'],
  ['odradek-connect-worker', 'log bookkeeping'],
  ['odradek-schema-registry-election', 'log chaos bookkeeping'],
  ['odradek-schema-registry-callers', 'log chaos bookkeeping'],
  ['odradek-connect', 'log chaos bookkeeping'],
  ['connect-127.0.0.1:8083', 'log chaos bookkeeping'],
  ['connect-[::1]:8083', 'log chaos bookkeeping'],
  ['connector-offsets-orders', 'log chaos bookkeeping'],
  ['(odradek-chaos)', 'log'],
  ['{odradek-chaos}', 'log'],
  ['odradek-1', ''],
  ['odradek-1-replica-range', ''],
  ['odradek-testing', ''],
  ['odradek-console', ''],
  ['odradek-diagnostics', ''],
])('the client id %j counts for: %s', (clientId, expected) => {
  const views = [
    isClientRequest(clientId) && 'log',
    isApplication({ clientId }) && 'chaos',
    isBookkeeping(clientId) && 'bookkeeping',
  ];
  expect(views.filter(Boolean).join(' ')).toBe(expected);
});

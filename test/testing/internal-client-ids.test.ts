import { expect, it } from 'vitest';
import { isClientRequest } from '../../src/broker/connections/internal-clients.ts';

it.each([
  ['orders', true],
  [null, true],
  ['odradek-cli', true],
  ['odradek-1', false],
  ['odradek-1-replica-range', false],
  ['odradek-testing', false],
  ['odradek-console', false],
  ['odradek-diagnostics', false],
])('faults apply to the client id %s: %s', (clientId, isClient) => {
  expect(isClientRequest(clientId)).toBe(isClient);
});

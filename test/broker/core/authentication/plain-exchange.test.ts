import { describe, expect, it } from 'vitest';
import { PlainExchange } from '../../../../src/broker/core/authentication/plain-exchange.ts';

const passwords = new Map([
  ['alice', 'alice-secret'],
  ['Zoë', 'пароль'],
  ['empty', ''],
]);

function respond(token: string) {
  return new PlainExchange((name) => passwords.get(name)).respond(Buffer.from(token));
}

describe('a PLAIN exchange', () => {
  it.each([
    ['\0alice\0alice-secret', 'alice'],
    ['alice\0alice\0alice-secret', 'alice'],
    ['\0Zoë\0пароль', 'Zoë'],
  ])('PLAIN authenticates %j', (token, name) => {
    expect(respond(token)).toMatchObject({ kind: 'completed', identity: { name } });
  });

  it.each([
    ['\0alice\0wrong', 'Authentication failed: Invalid username or password'],
    ['\0nobody\0alice-secret', 'Authentication failed: Invalid username or password'],
    ['\0\0alice-secret', 'Authentication failed: username not specified'],
    ['\0alice\0', 'Authentication failed: password not specified'],
    ['\0empty\0', 'Authentication failed: password not specified'],
    [
      'bob\0alice\0alice-secret',
      'Authentication failed: Client requested an authorization id that is different from username',
    ],
    ['', 'Invalid SASL/PLAIN response: expected 3 tokens, got 1'],
    ['\0alice', 'Invalid SASL/PLAIN response: expected 3 tokens, got 2'],
    ['\0a\0b\0c\0d', 'Invalid SASL/PLAIN response: expected 3 tokens, got 4'],
  ])('PLAIN rejects %j', (token, message) => {
    expect(respond(token)).toEqual({ kind: 'refused', message, reason: message });
  });
});

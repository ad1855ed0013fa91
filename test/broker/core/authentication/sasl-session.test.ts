/**
 * The requests that a connection may send before, during and after authentication, as observed on Apache Kafka 4.3.1.
 */
import { describe, expect, it } from 'vitest';
import { PlainExchange } from '../../../../src/broker/core/authentication/plain-exchange.ts';
import {
  type SaslRules,
  SaslSession,
} from '../../../../src/broker/core/authentication/sasl-session.ts';
import { ApiKey } from '../../../../src/protocol/api-keys.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';

const WALL_MS = 1_700_000_000_000;
const { ApiVersions, Metadata, SaslAuthenticate, SaslHandshake } = ApiKey;

function sessionWith(sessionMs = Infinity): SaslSession {
  const rules: SaslRules = {
    mechanisms: ['PLAIN', 'OTHER'],
    sessionMsMax: () => sessionMs,
    newExchange: () => new PlainExchange((name) => `${name}-secret`),
  };
  return new SaslSession(rules);
}

function tokenOf(name: string, password = `${name}-secret`): Buffer {
  return Buffer.from(`\0${name}\0${password}`);
}

/** Returns the response to a token. The mechanism must not need asynchronous work. */
function answerTo(session: SaslSession, token: Buffer, nowMs = 0) {
  const answer = session.onToken(token, nowMs, WALL_MS + nowMs);
  if ('work' in answer) throw new Error(`${answer.work.kind} to be done`);
  return answer;
}

/** Authenticates with PLAIN, and expects each request to be admitted. */
function logIn(session: SaslSession, nowMs: number, name = 'alice') {
  expect(session.admit(SaslHandshake, true, nowMs)).toBeNull();
  expect(session.onHandshake('PLAIN', 1).response.errorCode).toBe(ErrorCode.NONE);
  expect(session.admit(SaslAuthenticate, true, nowMs)).toBeNull();
  return answerTo(session, tokenOf(name), nowMs);
}

describe('a SASL session', () => {
  it('a SASL session accepts ApiVersions, SaslHandshake and SaslAuthenticate, then any request', () => {
    const session = sessionWith();
    expect(session.admit(ApiVersions, true, 0)).toBeNull();
    expect(logIn(session, 0).response).toMatchObject({ errorCode: 0, sessionLifetimeMs: 0 });
    expect(session.identity?.name).toBe('alice');
    for (const apiKey of [Metadata, ApiVersions, ApiVersions, SaslHandshake]) {
      expect(session.admit(apiKey, true, 1e12)).toBeNull();
    }
    expect(session.onHandshake('PLAIN', 1).response).toEqual({
      errorCode: ErrorCode.ILLEGAL_SASL_STATE,
      mechanisms: [],
    });
    expect(answerTo(session, tokenOf('bob')).response.errorMessage).toBe(
      'SaslAuthenticate request received after successful authentication',
    );
    expect(session.identity?.name).toBe('alice');
  });

  it('a SASL session rejects other requests before authentication, without delay', () => {
    expect(sessionWith().admit(Metadata, true, 0)).toMatchObject({
      isDelayed: false,
      reason: expect.stringContaining('wrong security protocol'),
    });
    expect(sessionWith().admit(SaslAuthenticate, true, 0)?.isDelayed).toBe(false);
    expect(sessionWith().admit(SaslHandshake, false, 0)?.isDelayed).toBe(false);
    const session = sessionWith();
    session.admit(ApiVersions, true, 0);
    expect(session.admit(ApiVersions, true, 0)?.reason).toBe(
      'second ApiVersions request before SaslHandshake',
    );
  });

  it('a SASL session accepts ApiVersions again after an unsupported version', () => {
    const session = sessionWith();
    expect(session.admit(ApiVersions, false, 0)).toBeNull();
    expect(session.admit(ApiVersions, true, 0)).toBeNull();
    expect(session.admit(ApiVersions, true, 0)).not.toBeNull();
  });

  it('a SASL session lists its mechanisms and fails when the client asks for another one', () => {
    const session = sessionWith();
    session.admit(SaslHandshake, true, 0);
    expect(session.onHandshake('GSSAPI', 1)).toEqual({
      response: { errorCode: ErrorCode.UNSUPPORTED_SASL_MECHANISM, mechanisms: ['PLAIN', 'OTHER'] },
      failure: 'Unsupported SASL mechanism "GSSAPI"',
    });
    expect(session.admit(SaslHandshake, true, 0)).not.toBeNull();
  });

  it('a SASL session accepts only SaslAuthenticate after the handshake', () => {
    const session = sessionWith();
    session.admit(SaslHandshake, true, 0);
    session.onHandshake('PLAIN', 1);
    expect(session.takesRawToken).toBe(false);
    for (const apiKey of [Metadata, ApiVersions, SaslHandshake]) {
      expect(session.admit(apiKey, true, 0)).toMatchObject({
        sendsResponse: true,
        isDelayed: true,
      });
      expect(session.admit(apiKey, false, 0)).toMatchObject({
        sendsResponse: false,
        isDelayed: true,
      });
    }
  });

  it('a SASL session rejects all requests after a failed authentication', () => {
    const session = sessionWith();
    session.admit(SaslHandshake, true, 0);
    session.onHandshake('PLAIN', 1);
    const { response, failure } = answerTo(session, tokenOf('alice', 'wrong'));
    expect(response.errorCode).toBe(ErrorCode.SASL_AUTHENTICATION_FAILED);
    expect(response.errorMessage).toBe('Authentication failed: Invalid username or password');
    expect(failure).toBe('PLAIN: Authentication failed: Invalid username or password');
    expect(session.identity).toBeNull();
    for (const apiKey of [Metadata, ApiVersions, SaslHandshake, SaslAuthenticate]) {
      expect(session.admit(apiKey, true, 0)).not.toBeNull();
    }
  });

  it('a SASL session accepts raw tokens after SaslHandshake version 0', () => {
    const session = sessionWith();
    session.admit(SaslHandshake, true, 0);
    session.onHandshake('PLAIN', 0);
    expect(session.takesRawToken).toBe(true);
    session.onToken(tokenOf('alice'), 0, WALL_MS);
    expect(session.takesRawToken).toBe(false);
    expect(session.isAuthenticated).toBe(true);
  });
});

describe('a SASL session with a lifetime', () => {
  it('a SASL session closes at the first request after it expires, and not before', () => {
    const session = sessionWith(5000);
    expect(logIn(session, 1000).response.sessionLifetimeMs).toBe(5000);
    expect(session.admit(Metadata, true, 6000)).toBeNull();
    expect(session.admit(Metadata, true, 6001)).toEqual({
      reason: 'the SASL session has expired',
      sendsResponse: false,
      isDelayed: false,
    });
  });

  it('a SASL session continues after the same user re-authenticates, even after expiry', () => {
    const session = sessionWith(5000);
    logIn(session, 1000);
    expect(logIn(session, 60_000).response.errorCode).toBe(ErrorCode.NONE);
    expect(session.admit(Metadata, true, 65_000)).toBeNull();
    expect(session.admit(Metadata, true, 65_001)).not.toBeNull();
  });

  it('a SASL session rejects a second re-authentication within a second', () => {
    const session = sessionWith(5000);
    logIn(session, 1000);
    logIn(session, 2000);
    expect(session.admit(SaslHandshake, true, 2999)).toBeNull();
    expect(session.onHandshake('PLAIN', 1).response.errorCode).toBe(ErrorCode.ILLEGAL_SASL_STATE);
  });

  it('a SASL session rejects re-authentication as another user', () => {
    const session = sessionWith(5000);
    logIn(session, 1000);
    expect(logIn(session, 3000, 'bob').response).toMatchObject({
      errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED,
      errorMessage: 'Cannot change principals during re-authentication from User.alice: User.bob',
    });
    expect(session.admit(Metadata, true, 3000)).not.toBeNull();
  });

  it('a SASL session fails at the next request after a change of mechanism', () => {
    const session = sessionWith(5000);
    logIn(session, 1000);
    session.admit(SaslHandshake, true, 3000);
    expect(session.onHandshake('OTHER', 1).response.errorCode).toBe(ErrorCode.NONE);
    expect(session.admit(SaslAuthenticate, true, 3000)).toEqual({
      reason: 'the SASL mechanism changed during re-authentication',
      sendsResponse: false,
      isDelayed: true,
    });
  });
});

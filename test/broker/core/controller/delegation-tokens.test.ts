/** Delegation tokens on the active controller: lifetimes, ownership and expiry. */
import { describe, expect, it } from 'vitest';
import { tokenHmac } from '../../../../src/broker/core/metadata/delegation-token.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { CreateDelegationTokenResponse } from '../../../../src/protocol/generated/create-delegation-token.ts';
import type { RenewDelegationTokenResponse } from '../../../../src/protocol/generated/renew-delegation-token.ts';
import { BOOTSTRAP_FEATURE_LEVELS, ControllerHarness } from './controller-harness.ts';

const KEY = 'delegation.token.secret.key';
const DAY_MS = 24 * 60 * 60 * 1000;
const ALICE = 'User:alice';

class Tokens extends ControllerHarness {
  get wallMs(): number {
    return this.nowMs + 1_600_000_000_000;
  }

  create(
    maxLifetimeMs = -1,
    renewers: readonly string[] = [],
    owner: string | null = null,
  ): CreateDelegationTokenResponse {
    const request = {
      ownerPrincipalType: owner === null ? null : 'User',
      ownerPrincipalName: owner,
      renewers: renewers.map((principalName) => ({ principalType: 'User', principalName })),
      maxLifetimeMs,
    };
    const command = {
      kind: 'createDelegationToken',
      ticket: 1,
      request,
      requester: ALICE,
    } as const;
    return this.run(command) as CreateDelegationTokenResponse;
  }

  renew(hmac: Buffer, renewPeriodMs = -1, requester = ALICE): RenewDelegationTokenResponse {
    const request = { hmac, renewPeriodMs };
    const command = { kind: 'renewDelegationToken', ticket: 1, request, requester } as const;
    return this.run(command) as RenewDelegationTokenResponse;
  }

  expire(hmac: Buffer, expiryTimePeriodMs = -1, requester = ALICE): RenewDelegationTokenResponse {
    const request = { hmac, expiryTimePeriodMs };
    const command = { kind: 'expireDelegationToken', ticket: 1, request, requester } as const;
    return this.run(command) as RenewDelegationTokenResponse;
  }

  runDeadlinesUntil(nowMs: number): void {
    while (this.nextDeadlineMs() <= nowMs) {
      this.nowMs = this.nextDeadlineMs();
      this.run({ kind: 'deadline' });
    }
    this.nowMs = nowMs;
  }
}

function newTokens(properties: Record<string, string> = {}): Tokens {
  return new Tokens({ [KEY]: 'secret', ...properties });
}

describe('a delegation token', () => {
  it('a delegation token is stored as a record with its id, from which its HMAC is derived', () => {
    const tokens = newTokens();
    const { wallMs } = tokens;
    const created = tokens.create(-1, ['bob'], 'carol');
    expect(created).toMatchObject({
      errorCode: 0,
      principalType: 'User',
      principalName: 'carol',
      tokenRequesterPrincipalName: 'alice',
      issueTimestampMs: wallMs,
      expiryTimestampMs: wallMs + DAY_MS,
      maxTimestampMs: wallMs + 7 * DAY_MS,
      hmac: tokenHmac(Buffer.from('secret'), created.tokenId),
    });
    expect(tokens.records).toEqual([
      {
        kind: 'DelegationTokenRecord',
        owner: 'User:carol',
        requester: ALICE,
        renewers: ['User:bob'],
        issueTimestamp: wallMs,
        maxTimestamp: wallMs + 7 * DAY_MS,
        expirationTimestamp: wallMs + DAY_MS,
        tokenId: created.tokenId,
      },
    ]);
  });

  it('a delegation token has the shorter of the requested and the maximum lifetime', () => {
    const tokens = newTokens({
      'delegation.token.max.lifetime.ms': '5000',
      'delegation.token.expiry.time.ms': '2000',
    });
    const { wallMs } = tokens;
    const times = (maxLifetimeMs: number): number[] => {
      const { expiryTimestampMs, maxTimestampMs } = tokens.create(maxLifetimeMs);
      return [expiryTimestampMs - wallMs, maxTimestampMs - wallMs];
    };
    expect(times(1000)).toEqual([1000, 1000]);
    expect(times(3000)).toEqual([2000, 3000]);
    expect(times(9000)).toEqual([2000, 5000]);
  });

  it('a delegation token can be renewed by its owner and renewers, up to its maximum lifetime', () => {
    const tokens = newTokens();
    const { hmac, maxTimestampMs } = tokens.create(3 * DAY_MS, ['bob'], 'carol');
    tokens.nowMs += DAY_MS / 2;
    const renewedMs = (period: number, by: string): number =>
      tokens.renew(hmac, period, by).expiryTimestampMs;
    expect(renewedMs(-1, 'User:bob')).toBe(tokens.wallMs + DAY_MS);
    expect(renewedMs(1000, 'User:carol')).toBe(tokens.wallMs + 1000);
    expect(renewedMs(DAY_MS, 'User:carol')).toBe(tokens.wallMs + DAY_MS);
    for (let day = 0; day < 2; day++) {
      tokens.nowMs += DAY_MS;
      tokens.renew(hmac, -1, 'User:carol');
    }
    expect(renewedMs(-1, 'User:carol')).toBe(maxTimestampMs);
    expect(tokens.renew(hmac, -1, ALICE)).toEqual({
      errorCode: ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH,
      expiryTimestampMs: 0,
      throttleTimeMs: 0,
    });
  });

  it('a delegation token can be expired immediately or after a period', () => {
    const tokens = newTokens();
    const { hmac, tokenId } = tokens.create();
    expect(tokens.expire(hmac, -1, 'User:bob').errorCode).toBe(
      ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH,
    );
    expect(tokens.expire(hmac, 1000).expiryTimestampMs).toBe(tokens.wallMs + 1000);
    tokens.nowMs += 1001;
    expect(tokens.expire(hmac, 1000).errorCode).toBe(ErrorCode.DELEGATION_TOKEN_EXPIRED);
    expect(tokens.renew(hmac).errorCode).toBe(ErrorCode.DELEGATION_TOKEN_EXPIRED);
    expect(tokens.expire(hmac)).toMatchObject({ errorCode: 0, expiryTimestampMs: tokens.wallMs });
    expect(tokens.records).toEqual([{ kind: 'RemoveDelegationTokenRecord', tokenId }]);
    expect(tokens.expire(hmac).errorCode).toBe(ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
    expect(tokens.renew(Buffer.from('?')).errorCode).toBe(ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
  });

  it('a delegation token is found after a controller failover', () => {
    const tokens = newTokens();
    const { hmac } = tokens.create();
    tokens.run({ kind: 'activated', bootstrap: [] });
    expect(tokens.renew(hmac).errorCode).toBe(0);
    expect(tokens.renew(tokens.create().hmac).errorCode).toBe(0);
  });

  it('a delegation token is removed at the first check after it expires', () => {
    const tokens = newTokens({ 'delegation.token.expiry.check.interval.ms': '60000' });
    tokens.checksEachStep = false;
    const lasting = tokens.create();
    for (let count = 0; count < 2500; count++) tokens.create(1000);
    tokens.runDeadlinesUntil(59_000);
    expect(tokens.image.delegationTokens.size).toBe(2501);
    tokens.runDeadlinesUntil(62_000);
    expect([...tokens.image.delegationTokens.keys()]).toEqual([lasting.tokenId]);
    expect(tokens.renew(lasting.hmac).errorCode).toBe(0);
    tokens.checkShadow();
  });

  it('a delegation token is not created without a secret key, or at an old metadata.version', () => {
    expect(newTokens({ [KEY]: '' }).create()).toMatchObject({
      errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED,
      expiryTimestampMs: 0,
      tokenId: '',
    });
    const levels = BOOTSTRAP_FEATURE_LEVELS.filter(([name]) => name !== 'metadata.version');
    const old = new Tokens({ [KEY]: 'secret' }, [...levels, ['metadata.version', 13]]);
    expect(old.create().errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
  });

  it('a delegation token is rejected when its renewers do not fit in a record batch', () => {
    const tokens = newTokens();
    const many = Array.from({ length: 400_000 }, (_, i) => `somebody-with-a-name-${i}`);
    expect(tokens.create(-1, many).errorCode).toBe(ErrorCode.RECORD_LIST_TOO_LARGE);
    expect(tokens.records).toEqual([]);
  });
});

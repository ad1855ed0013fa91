/** Creates, describes, renews and expires delegation tokens (KIP-48). Principals have the form `User:alice`. */

import { splitPrincipal } from '../../protocol/acl.ts';
import { createDelegationToken } from '../../protocol/generated/create-delegation-token.ts';
import { describeDelegationToken } from '../../protocol/generated/describe-delegation-token.ts';
import { expireDelegationToken } from '../../protocol/generated/expire-delegation-token.ts';
import { renewDelegationToken } from '../../protocol/generated/renew-delegation-token.ts';
import type { Client } from '../client.ts';
import { checkResponse } from '../kafka-error.ts';
import { parsePrincipal } from './acls.ts';

type Principal = { readonly principalType: string; readonly principalName: string };

export type DelegationToken = {
  readonly tokenId: string;
  readonly hmac: Buffer;
  readonly owner: string;
  readonly requester: string;
  readonly renewers: readonly string[];
  readonly issuedAtMs: number;
  readonly expiresAtMs: number;
  /** Renewals cannot extend the token beyond this time. */
  readonly maxAtMs: number;
};

export type NewToken = {
  /** The principal that owns the token. Default: the authenticated principal. */
  readonly owner?: string | undefined;
  readonly renewers: readonly string[];
  /** The token's maximum lifetime. -1 selects the broker's `delegation.token.max.lifetime.ms`. */
  readonly maxLifetimeMs: number;
};

export class TokenAdmin {
  private readonly client: Client;

  constructor(client: Client) {
    this.client = client;
  }

  async create(token: NewToken): Promise<DelegationToken> {
    const owner = token.owner === undefined ? null : encodePrincipal(token.owner);
    const renewers = token.renewers.map(encodePrincipal);
    const created = await this.client.request(createDelegationToken, {
      ownerPrincipalType: owner?.principalType ?? null,
      ownerPrincipalName: owner?.principalName ?? null,
      renewers,
      maxLifetimeMs: token.maxLifetimeMs,
    });
    checkResponse('creating a token', created.errorCode, null);
    return {
      tokenId: created.tokenId,
      hmac: created.hmac,
      owner: principalText(created),
      requester: `${created.tokenRequesterPrincipalType}:${created.tokenRequesterPrincipalName}`,
      renewers: renewers.map(principalText),
      issuedAtMs: created.issueTimestampMs,
      expiresAtMs: created.expiryTimestampMs,
      maxAtMs: created.maxTimestampMs,
    };
  }

  /** Returns the tokens of these owners, or all tokens that the caller may see if `owners` is empty. */
  async describe(owners: readonly string[]): Promise<DelegationToken[]> {
    const response = await this.client.request(describeDelegationToken, {
      owners: owners.length === 0 ? null : owners.map(encodePrincipal),
    });
    checkResponse('the tokens', response.errorCode, null);
    return response.tokens.map((token) => ({
      tokenId: token.tokenId,
      hmac: token.hmac,
      owner: principalText(token),
      requester: `${token.tokenRequesterPrincipalType}:${token.tokenRequesterPrincipalName}`,
      renewers: token.renewers.map(principalText),
      issuedAtMs: token.issueTimestamp,
      expiresAtMs: token.expiryTimestamp,
      maxAtMs: token.maxTimestamp,
    }));
  }

  /** Renews a token, and returns its new expiry time. */
  async renew(hmac: Buffer, renewPeriodMs: number): Promise<number> {
    const response = await this.client.request(renewDelegationToken, { hmac, renewPeriodMs });
    checkResponse('renewing the token', response.errorCode, null);
    return response.expiryTimestampMs;
  }

  /**
   * Makes a token expire after the given period, or immediately if the period is negative. Returns the new expiry time.
   */
  async expire(hmac: Buffer, expiryTimePeriodMs: number): Promise<number> {
    const response = await this.client.request(expireDelegationToken, { hmac, expiryTimePeriodMs });
    checkResponse('expiring the token', response.errorCode, null);
    return response.expiryTimestampMs;
  }
}

function encodePrincipal(text: string): Principal {
  const { type, name } = splitPrincipal(parsePrincipal(text));
  return { principalType: type, principalName: name };
}

function principalText({ principalType, principalName }: Principal): string {
  return `${principalType}:${principalName}`;
}

/**
 * The delegation token APIs (KIP-48). core/controller/security/delegation-tokens decides changes, and descriptions come from the
 * committed image. The broker first checks that the connection may use tokens at all, which the controller cannot know:
 * unauthenticated clients may not, and neither may clients that authenticated with a token.
 */

import { AclOperation, splitPrincipal } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponse,
} from '../../../protocol/generated/create-delegation-token.ts';
import type {
  DescribeDelegationTokenRequest,
  DescribeDelegationTokenResponse,
  DescribeDelegationTokenResponseDescribedDelegationToken,
} from '../../../protocol/generated/describe-delegation-token.ts';
import type { ExpireDelegationTokenRequest } from '../../../protocol/generated/expire-delegation-token.ts';
import type {
  RenewDelegationTokenRequest,
  RenewDelegationTokenResponse,
} from '../../../protocol/generated/renew-delegation-token.ts';
import {
  ANONYMOUS_PRINCIPAL,
  type RequestContext,
  type Requester,
} from '../../connections/request-context.ts';
import type { ApiError } from '../../core/controller/api-error.ts';
import {
  createTokenErrorResponse,
  ownerOf,
} from '../../core/controller/security/delegation-tokens.ts';
import { readTokenKey, tokenHmac } from '../../core/metadata/delegation-token.ts';
import type { DelegationTokenImage } from '../../core/metadata/image.ts';
import type { SecurityPorts } from './security-ports.ts';

const USER_TYPE = 'User';

/**
 * Returns the error response if a CreateDelegationToken request is not allowed, or null. Unlike in Apache Kafka, the
 * token's owner must have the principal type User, as every authenticated principal does.
 */
export function checkTokenCreation(
  broker: SecurityPorts,
  context: RequestContext,
  request: CreateDelegationTokenRequest,
): CreateDelegationTokenResponse | null {
  const { requester } = context;
  const { principal } = requester;
  const owner = ownerOf(request, principal);
  const refuse = (errorCode: ErrorCode): CreateDelegationTokenResponse =>
    createTokenErrorResponse(errorCode, owner, principal, -1);
  if (!allowsTokenRequests(broker, context)) {
    return refuse(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
  }
  const { CREATE_TOKENS } = AclOperation;
  if (owner !== principal && !broker.access.isAllowedOnUser(requester, CREATE_TOKENS, owner)) {
    return refuse(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED);
  }
  const types = [splitPrincipal(owner).type, ...request.renewers.map((it) => it.principalType)];
  const areUsers = types.every((type) => type === USER_TYPE);
  return areUsers ? null : refuse(ErrorCode.INVALID_PRINCIPAL_TYPE);
}

export function handleCreateDelegationToken(
  broker: SecurityPorts,
  { ticket, requester }: RequestContext,
  request: CreateDelegationTokenRequest,
): void {
  broker.controller.submit({
    kind: 'createDelegationToken',
    ticket,
    request,
    requester: requester.principal,
  });
}

/** Returns the error response to a disallowed RenewDelegationToken or ExpireDelegationToken, or null. */
export function checkTokenChange(
  broker: SecurityPorts,
  context: RequestContext,
): RenewDelegationTokenResponse | null {
  if (allowsTokenRequests(broker, context)) return null;
  const errorCode = ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
  return { errorCode, expiryTimestampMs: -1, throttleTimeMs: 0 };
}

export function handleRenewDelegationToken(
  broker: SecurityPorts,
  { ticket, requester }: RequestContext,
  request: RenewDelegationTokenRequest,
): void {
  broker.controller.submit({
    kind: 'renewDelegationToken',
    ticket,
    request,
    requester: requester.principal,
  });
}

export function handleExpireDelegationToken(
  broker: SecurityPorts,
  { ticket, requester }: RequestContext,
  request: ExpireDelegationTokenRequest,
): void {
  broker.controller.submit({
    kind: 'expireDelegationToken',
    ticket,
    request,
    requester: requester.principal,
  });
}

export function handleDescribeDelegationToken(
  broker: SecurityPorts,
  context: RequestContext,
  { owners }: DescribeDelegationTokenRequest,
): void {
  const { ticket, requester } = context;
  const key = readTokenKey(broker.config);
  let errorCode: ErrorCode = ErrorCode.NONE;
  if (!allowsTokenRequests(broker, context))
    errorCode = ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
  else if (key === null) errorCode = ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED;
  const response: DescribeDelegationTokenResponse = { errorCode, tokens: [], throttleTimeMs: 0 };
  if (key !== null && errorCode === ErrorCode.NONE) {
    const asked = new Set(owners?.map((it) => `${it.principalType}:${it.principalName}`));
    for (const token of broker.image.delegationTokens.values()) {
      if (owners !== null && !principalsOf(token).some((it) => asked.has(it))) continue;
      if (mayDescribeToken(broker, requester, token)) response.tokens.push(describe(token, key));
    }
  }
  broker.reply(ticket, response);
}

/**
 * Returns whether the connection may send delegation token requests (`allowTokenRequests` in KafkaApis and
 * ControllerApis). It must have authenticated, and not with a token. A forwarded request was already checked by the
 * forwarding broker.
 */
function allowsTokenRequests(
  { config, connections }: SecurityPorts,
  { ticket, requester }: RequestContext,
): boolean {
  const { listenerName, principal, isByToken } = requester;
  if (isByToken) return false;
  const isForwarded = (connections.findSlot(ticket)?.inner ?? null) !== null;
  if (isForwarded) return true;
  const protocol = config.listeners.find(({ name }) => name === listenerName)?.securityProtocol;
  if (protocol === 'SSL') return principal !== ANONYMOUS_PRINCIPAL;
  return protocol === 'SASL_PLAINTEXT' || protocol === 'SASL_SSL';
}

/**
 * Returns a token's owner, requester and renewers (TokenInformation.ownerOrRenewer). A requester
 * may see the token but not renew it.
 */
function principalsOf({ owner, renewers, requester }: DelegationTokenImage): string[] {
  return [owner, requester, ...renewers];
}

function mayDescribeToken(
  { access }: SecurityPorts,
  requester: Requester,
  token: DelegationTokenImage,
): boolean {
  const { DESCRIBE, DESCRIBE_TOKENS } = AclOperation;
  return (
    principalsOf(token).includes(requester.principal) ||
    access.isQuietlyAllowedOnToken(requester, DESCRIBE, token.tokenId) ||
    access.isQuietlyAllowedOnUser(requester, DESCRIBE_TOKENS, token.owner)
  );
}

function describe(
  token: DelegationTokenImage,
  key: Buffer,
): DescribeDelegationTokenResponseDescribedDelegationToken {
  const owner = splitPrincipal(token.owner);
  const requester = splitPrincipal(token.requester);
  return {
    principalType: owner.type,
    principalName: owner.name,
    tokenRequesterPrincipalType: requester.type,
    tokenRequesterPrincipalName: requester.name,
    issueTimestamp: token.issueTimestamp,
    expiryTimestamp: token.expirationTimestamp,
    maxTimestamp: token.maxTimestamp,
    tokenId: token.tokenId,
    hmac: tokenHmac(key, token.tokenId),
    renewers: token.renewers.map((renewer) => {
      const { type, name } = splitPrincipal(renewer);
      return { principalType: type, principalName: name };
    }),
  };
}

export function tokenCreationError({ errorCode }: ApiError): CreateDelegationTokenResponse {
  return createTokenErrorResponse(
    errorCode as ErrorCode,
    ANONYMOUS_PRINCIPAL,
    ANONYMOUS_PRINCIPAL,
    -1,
  );
}

export function tokenChangeError({ errorCode }: ApiError): RenewDelegationTokenResponse {
  return { throttleTimeMs: 0, errorCode, expiryTimestampMs: -1 };
}

/** JoinGroup goes to the group's coordinator, which responds when the join phase of the rebalance completes. */

import { javaAddress } from '../../../base/text/java-address.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { JoinGroupRequest } from '../../../protocol/generated/join-group.ts';
import { hasTrait, libraryNamed } from '../../../protocol/libraries/known-clients.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { groupErrorResponse } from '../../coordinators/groups/group-shard.ts';
import type { GroupPorts } from './group-ports.ts';

/** The first JoinGroup version with a rebalance timeout. Version 0 uses the session timeout instead. */
const FIRST_VERSION_WITH_REBALANCE_TIMEOUT = 1;
/**
 * kafka-python asks for its topics' metadata 100 ms after it has connected. A leader that has joined before then assigns
 * nothing and joins again, and version 3 hangs if a `poll` times out during that second join.
 */
const KAFKA_PYTHON_DELAY_MS = 100;

export function handleJoinGroup(
  broker: GroupPorts,
  context: RequestContext,
  request: JoinGroupRequest,
): void {
  const { apiVersion, requester, ticket } = context;
  const { groupId, sessionTimeoutMs } = request;
  const library = libraryNamed(requester.clientSoftwareName);
  const needsMetadata =
    hasTrait(library, 'joinsWithoutMetadata') && broker.config.differsIn('kafkaPythonDelay');
  const command = {
    kind: 'join',
    ticket,
    apiVersion,
    connectionId: requester.connectionId,
    principal: context.requester.principal,
    clientId: context.clientId ?? '',
    clientHost: javaAddress(requester.remoteAddress),
    groupId,
    sessionTimeoutMs,
    rebalanceTimeoutMs:
      apiVersion < FIRST_VERSION_WITH_REBALANCE_TIMEOUT
        ? sessionTimeoutMs
        : request.rebalanceTimeoutMs,
    memberId: request.memberId,
    groupInstanceId: request.groupInstanceId,
    protocolType: request.protocolType,
    // The metadata is copied, because the group keeps it longer than the request's buffer is valid.
    protocols: request.protocols.map(({ name, metadata }) => ({
      name,
      metadata: Buffer.from(metadata),
    })),
    initialDelayMsMin: needsMetadata ? KAFKA_PYTHON_DELAY_MS : 0,
  } as const;
  if (!broker.access.isAllowedOnGroup(requester, AclOperation.READ, groupId)) {
    const withoutMemberId = { ...command, memberId: '' };
    broker.reply(ticket, groupErrorResponse(withoutMemberId, ErrorCode.GROUP_AUTHORIZATION_FAILED));
    return;
  }
  if (groupId === '') {
    broker.reply(ticket, groupErrorResponse(command, ErrorCode.INVALID_GROUP_ID));
    return;
  }
  broker.groups.submit(groupId, command);
}

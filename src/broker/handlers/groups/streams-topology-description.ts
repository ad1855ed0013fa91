/** StreamsGroupTopologyDescriptionUpdate: submits a member's topology description to the group's coordinator. */
import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type * as generated from '../../../protocol/generated/streams-group-topology-description-update.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { TOPOLOGY_PLUGIN, TOPOLOGY_PLUGIN_CONFIG } from '../../core/config/assignor-names.ts';
import { descriptionResponse } from '../../core/group/streams/topology-description.ts';
import type { GroupPorts } from './group-ports.ts';
import { groupAccessError } from './group-protocols.ts';

export function handleTopologyDescriptionUpdate(
  broker: GroupPorts,
  context: RequestContext,
  request: generated.StreamsGroupTopologyDescriptionUpdateRequest,
): void {
  const { ticket } = context;
  const { groupId } = request;
  const errorCode = groupAccessError(broker, context, 'streams', AclOperation.READ, groupId);
  if (errorCode !== ErrorCode.NONE) {
    broker.reply(ticket, descriptionResponse(errorCode, null));
  } else if (broker.config.text(TOPOLOGY_PLUGIN_CONFIG) !== TOPOLOGY_PLUGIN) {
    const message = 'The broker has no streams group topology description plugin configured.';
    broker.reply(ticket, descriptionResponse(ErrorCode.UNSUPPORTED_VERSION, message));
  } else {
    broker.groups.submit(groupId, { kind: 'streamsDescription', ticket, ...request });
  }
}

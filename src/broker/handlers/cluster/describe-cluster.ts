/**
 * DescribeCluster (KIP-700, KIP-919) lists the brokers on a broker listener and the controllers on a controller
 * listener, each with its endpoint on the client's listener.
 */
import { AUTHORIZED_OPERATIONS_OMITTED } from '../../../protocol/authorized-operations.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  DescribeClusterRequest,
  DescribeClusterResponse,
} from '../../../protocol/generated/describe-cluster.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { MetadataVersion } from '../../core/metadata/features.ts';
import { metadataVersionOf } from '../../core/metadata/image.ts';
import { reachableBrokers } from '../../node/metadata-view.ts';
import type { ClusterPorts } from './cluster-ports.ts';

const FIRST_VERSION_WITH_ENDPOINT_TYPE = 1;
const ENDPOINT_BROKER = 1;
const ENDPOINT_CONTROLLER = 2;
const ENDPOINT_NAMES: ReadonlyMap<number, string> = new Map([
  [ENDPOINT_BROKER, 'BROKER'],
  [ENDPOINT_CONTROLLER, 'CONTROLLER'],
]);

export function handleDescribeCluster(
  broker: ClusterPorts,
  context: RequestContext,
  request: DescribeClusterRequest,
): void {
  const { endpointType } = request;
  const ownType = context.requester.isController ? ENDPOINT_CONTROLLER : ENDPOINT_BROKER;
  const hasControllers = metadataVersionOf(broker.image) >= MetadataVersion.CONTROLLER_REGISTRATION;
  if (ownType === ENDPOINT_CONTROLLER && !hasControllers) {
    broker.reply(context.ticket, {
      ...emptyResponse(),
      errorCode: ErrorCode.UNSUPPORTED_VERSION,
      errorMessage:
        'Direct-to-controller communication is not supported with the current MetadataVersion.',
    });
  } else if (endpointType !== ownType) {
    const error = wrongEndpoint(context.apiVersion, endpointType, ownType);
    broker.reply(context.ticket, { ...emptyResponse(), ...error });
  } else if (ownType === ENDPOINT_BROKER) {
    broker.reply(context.ticket, describeBrokers(broker, context, request));
  } else {
    broker.reply(context.ticket, describeControllers(broker, context, request));
  }
}

function wrongEndpoint(
  apiVersion: number,
  wanted: number,
  own: number,
): Pick<DescribeClusterResponse, 'errorCode' | 'errorMessage'> {
  const name = ENDPOINT_NAMES.get(wanted);
  const { INVALID_REQUEST, MISMATCHED_ENDPOINT_TYPE, UNSUPPORTED_ENDPOINT_TYPE } = ErrorCode;
  if (name === undefined) {
    const errorMessage = `Unsupported endpoint type ${wanted}`;
    return { errorCode: UNSUPPORTED_ENDPOINT_TYPE, errorMessage };
  }
  const sentTo = ENDPOINT_NAMES.get(own)!;
  const errorMessage =
    `The request was sent to an endpoint of type ${sentTo}, ` +
    `but we wanted an endpoint of type ${name}`;
  const knowsTypes = apiVersion >= FIRST_VERSION_WITH_ENDPOINT_TYPE;
  const errorCode = knowsTypes ? MISMATCHED_ENDPOINT_TYPE : INVALID_REQUEST;
  return { errorCode, errorMessage };
}

function emptyResponse(): DescribeClusterResponse {
  return {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    endpointType: ENDPOINT_BROKER,
    clusterId: '',
    controllerId: -1,
    brokers: [],
    clusterAuthorizedOperations: AUTHORIZED_OPERATIONS_OMITTED,
  };
}

function describeBrokers(
  broker: ClusterPorts,
  context: RequestContext,
  request: DescribeClusterRequest,
): DescribeClusterResponse {
  const { listenerName } = context.requester;
  const brokers = reachableBrokers(broker.image, listenerName, request.includeFencedBrokers);
  const isHere = brokers.some(({ brokerId }) => brokerId === broker.nodeId);
  return {
    ...emptyResponse(),
    clusterId: broker.quorum.clusterId,
    controllerId: isHere ? broker.nodeId : (brokers[0]?.brokerId ?? -1),
    brokers: brokers.map((it) => ({ ...it })),
    clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
      ? broker.access.allowedClusterOperations(context.requester)
      : AUTHORIZED_OPERATIONS_OMITTED,
  };
}

/** Lists the controllers. `controllerId` is -1 unless the active controller is reachable on the client's listener. */
function describeControllers(
  broker: ClusterPorts,
  context: RequestContext,
  request: DescribeClusterRequest,
): DescribeClusterResponse {
  const { image, quorum } = broker;
  const { listenerName } = context.requester;
  const controllers: DescribeClusterResponse['brokers'] = [];
  for (const { controllerId, endPoints } of image.controllers.values()) {
    const endPoint = endPoints.find(({ name }) => name === listenerName);
    if (endPoint === undefined) continue;
    const { host, port } = endPoint;
    controllers.push({ brokerId: controllerId, host, port, rack: null, isFenced: false });
  }
  const isReachable = controllers.some(({ brokerId }) => brokerId === quorum.leaderId);
  return {
    ...emptyResponse(),
    endpointType: ENDPOINT_CONTROLLER,
    clusterId: quorum.clusterId,
    controllerId: isReachable ? quorum.leaderId : -1,
    brokers: controllers.sort((a, b) => a.brokerId - b.brokerId),
    clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
      ? broker.access.allowedClusterOperations(context.requester)
      : AUTHORIZED_OPERATIONS_OMITTED,
  };
}

/**
 * Broker registration and unregistration (ClusterControlManager). A broker epoch is the metadata offset of the
 * registration record, so epochs are unique and increasing.
 *
 * A new incarnation is rejected while the previous one has a session, because it may be a second broker with the same
 * id. Departure from Apache Kafka: it is accepted immediately if it registers a log directory of the previous
 * incarnation. Holding that directory's lock proves that the previous process has exited, so a killed broker does not
 * wait for its own session to expire.
 */

import { type Uuid, ZERO_UUID } from '../../../../base/uuid.ts';
import { isReachedAt } from '../../../../protocol/config/endpoints.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  BrokerRegistrationRequest,
  BrokerRegistrationResponse,
} from '../../../../protocol/generated/broker-registration.ts';
import type { ControllerRegistrationRequest } from '../../../../protocol/generated/controller-registration.ts';
import {
  METADATA_VERSION_FEATURE,
  MetadataVersion,
  type SupportedFeature,
} from '../../metadata/features.ts';
import {
  type BrokerImage,
  type MetadataImageView,
  metadataVersionOf,
} from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import { type ApiError, apiError, NO_ERROR } from '../api-error.ts';
import type { ControllerContext } from '../controller-context.ts';
import { recordsError } from '../record-limits.ts';
import { pushBrokerRestarted, pushBrokerUnregistered } from './broker-events.ts';
import { isReservedDirectory } from './directories.ts';

/** The first BrokerRegistration version that carries the broker epoch of the last clean shutdown (KIP-966). */
const FIRST_VERSION_WITH_PREVIOUS_EPOCH = 3;

export function decideRegisterBroker(
  context: ControllerContext,
  request: BrokerRegistrationRequest,
  apiVersion: number,
  records: MetadataRecord[],
): BrokerRegistrationResponse {
  const error = registrationError(context, request);
  if (error !== null) {
    return { throttleTimeMs: 0, errorCode: error.errorCode, brokerEpoch: -1 };
  }
  const { image, soft } = context;
  const { brokerId, incarnationId } = request;
  const before = image.brokers.get(brokerId);
  let brokerEpoch: number;
  if (before?.incarnationId === incarnationId) {
    brokerEpoch = before.brokerEpoch;
    records.push(registrationRecord(image, request, brokerEpoch, before));
    soft.heartbeats.amend(brokerId, context.nextMetadataOffset + records.length - 1);
  } else {
    const saysSo = apiVersion >= FIRST_VERSION_WITH_PREVIOUS_EPOCH;
    const isClean = saysSo && before?.brokerEpoch === request.previousBrokerEpoch;
    if (before !== undefined) pushBrokerRestarted(context, brokerId, isClean, records);
    brokerEpoch = context.nextMetadataOffset + records.length;
    records.push(registrationRecord(image, request, brokerEpoch, undefined));
    soft.heartbeats.register(brokerId, brokerEpoch);
    soft.heartbeats.progressOf(brokerId).registeredAtMs = context.nowMs;
  }
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, brokerEpoch };
}

function registrationError(
  context: ControllerContext,
  request: BrokerRegistrationRequest,
): ApiError | null {
  const { image, soft, clusterId, nowMs } = context;
  const { brokerId, incarnationId, logDirs } = request;
  if (request.clusterId !== clusterId) {
    const message = `Expected cluster ID ${clusterId}, but got cluster ID ${request.clusterId}`;
    return apiError(ErrorCode.INCONSISTENT_CLUSTER_ID, message);
  }
  // In partition records, -1 means "no leader" and -2 "no change of the leader".
  if (brokerId < 0) return invalid('Negative broker ID in request');
  const before = image.brokers.get(brokerId);
  if (before !== undefined && before.incarnationId !== incarnationId) {
    const isAlive = soft.heartbeats.hasSession(brokerId, before.brokerEpoch, nowMs);
    if (isAlive && !context.config.isStandalone && !provesExit(request, before)) {
      const message = 'Another broker is registered with that broker id.';
      return apiError(ErrorCode.DUPLICATE_BROKER_REGISTRATION, message);
    }
  }
  if (request.isMigratingZkBroker) {
    const message = 'Controller does not support registering ZK brokers.';
    return apiError(ErrorCode.BROKER_ID_NOT_REGISTERED, message);
  }
  return (
    directoriesError(image, brokerId, logDirs) ??
    featuresError(image, request.features) ??
    recordsError(image, [registrationRecord(image, request, 0, before)])
  );
}

/**
 * Returns whether a registration shows that the previous incarnation has exited. Before metadata version 3.7, no
 * directories are stored. The proof is then the record of a clean shutdown, or that the same loopback ports were free.
 */
function provesExit(request: BrokerRegistrationRequest, before: BrokerImage): boolean {
  if (before.logDirs.length > 0) return request.logDirs.some((dir) => before.logDirs.includes(dir));
  if (request.previousBrokerEpoch === before.brokerEpoch) return true;
  const isTakenOver = ({ host, port }: BrokerImage['endPoints'][number]): boolean =>
    isReachedAt({ host, port }, { host: 'localhost', port }) &&
    request.listeners.some((it) => it.host === host && it.port === port);
  return before.endPoints.length > 0 && before.endPoints.every(isTakenOver);
}

function directoriesError(
  image: MetadataImageView,
  brokerId: number,
  logDirs: readonly Uuid[],
): ApiError | null {
  if (metadataVersionOf(image) < MetadataVersion.DIRECTORY_ASSIGNMENT) return null;
  if (logDirs.length === 0) return invalid('No directories specified in request');
  if (logDirs.some((dir) => dir === ZERO_UUID || isReservedDirectory(dir))) {
    return invalid('Reserved directory ID in request');
  }
  if (new Set(logDirs).size !== logDirs.length) return invalid('Duplicate directory ID in request');
  for (const other of image.brokers.values()) {
    if (other.brokerId === brokerId) continue;
    const shared = other.logDirs.find((dir) => logDirs.includes(dir));
    if (shared !== undefined) {
      return invalid(`Broker ${other.brokerId} is already registered with directory ${shared}`);
    }
  }
  return null;
}

/** Checks that the broker supports every feature at the cluster's finalized level. */
function featuresError(
  image: MetadataImageView,
  features: readonly SupportedFeature[],
): ApiError | null {
  const byName = new Map(features.map((feature) => [feature.name, feature]));
  if (!byName.has(METADATA_VERSION_FEATURE)) {
    return invalid("Request features do not contain 'metadata.version'");
  }
  for (const [name, level] of image.features) {
    const min = byName.get(name)?.minSupportedVersion ?? 0;
    const max = byName.get(name)?.maxSupportedVersion ?? 0;
    if (level >= min && level <= max) continue;
    const message =
      `Unable to register because the broker does not support finalized version ${level} of ` +
      `${name}. The broker wants a version between ${min} and ${max}, inclusive.`;
    return apiError(ErrorCode.UNSUPPORTED_VERSION, message);
  }
  return null;
}

function invalid(message: string): ApiError {
  return apiError(ErrorCode.INVALID_REGISTRATION, message);
}

/**
 * Builds the RegisterBrokerRecord. If the broker registers again without a restart, `amended` is its earlier
 * registration, and the record keeps that registration's fenced and controlled shutdown flags.
 */
function registrationRecord(
  image: MetadataImageView,
  request: BrokerRegistrationRequest,
  brokerEpoch: number,
  amended: BrokerImage | undefined,
): MetadataRecord {
  // Omit fields that this `metadata.version` cannot store, so that the controller's image does not differ from the log.
  const metadataVersion = metadataVersionOf(image);
  const hasLogDirs = metadataVersion >= MetadataVersion.DIRECTORY_ASSIGNMENT;
  const hasCordoned = metadataVersion >= MetadataVersion.CORDONED_LOG_DIRS;
  return {
    kind: 'RegisterBrokerRecord',
    brokerId: request.brokerId,
    isMigratingZkBroker: false,
    incarnationId: request.incarnationId,
    brokerEpoch,
    endPoints: request.listeners.map((it) => ({ ...it })),
    features: request.features.map((it) => ({ ...it })),
    rack: request.rack,
    fenced: amended?.fenced ?? true,
    inControlledShutdown: amended?.inControlledShutdown ?? false,
    logDirs: hasLogDirs ? [...request.logDirs] : [],
    cordonedLogDirs: hasCordoned ? [] : null,
  };
}

export function decideUnregisterBroker(
  context: ControllerContext,
  brokerId: number,
  records: MetadataRecord[],
): ApiError {
  if (!context.image.brokers.has(brokerId)) {
    const message = `Broker ID ${brokerId} is not currently registered`;
    return apiError(ErrorCode.BROKER_ID_NOT_REGISTERED, message);
  }
  pushBrokerUnregistered(context, brokerId, records);
  context.soft.heartbeats.remove(brokerId);
  return NO_ERROR;
}

export function decideRegisterController(
  image: MetadataImageView,
  request: ControllerRegistrationRequest,
  records: MetadataRecord[],
): ApiError {
  if (metadataVersionOf(image) < MetadataVersion.CONTROLLER_REGISTRATION) {
    const message = 'The current MetadataVersion is too old to support controller registrations.';
    return apiError(ErrorCode.UNSUPPORTED_VERSION, message);
  }
  const record: MetadataRecord = {
    kind: 'RegisterControllerRecord',
    controllerId: request.controllerId,
    incarnationId: request.incarnationId,
    zkMigrationReady: request.zkMigrationReady,
    endPoints: request.listeners.map((it) => ({ ...it })),
    features: request.features.map((it) => ({ ...it })),
  };
  const excess = recordsError(image, [record]);
  if (excess === null) records.push(record);
  return excess ?? NO_ERROR;
}

/** Removes the registration of a controller that has left, so that its features no longer hold back an upgrade. */
export function decideUnregisterController(
  { image, config }: ControllerContext,
  controllerId: number,
  records: MetadataRecord[],
): ApiError {
  if (controllerId === config.nodeId) {
    const message = 'Controller cannot unregister itself while it is active.';
    return apiError(ErrorCode.INVALID_REQUEST, message);
  }
  if (metadataVersionOf(image) < MetadataVersion.CONTROLLER_UNREGISTRATION) {
    const message = 'The current MetadataVersion is too old to support controller unregistration.';
    return apiError(ErrorCode.UNSUPPORTED_VERSION, message);
  }
  if (!image.controllers.has(controllerId)) {
    const message = `Controller ID ${controllerId} is not currently registered.`;
    return apiError(ErrorCode.CONTROLLER_ID_NOT_REGISTERED, message);
  }
  records.push({ kind: 'UnregisterControllerRecord', controllerId });
  return NO_ERROR;
}

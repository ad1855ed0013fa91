/** The client ids of Odradek's own clients, and the one place that tells from a client id who has sent a request. */
import { DIAGNOSTICS_CLIENT_ID } from './describe-diagnostics.ts';
import type { ApiVersionsRequest } from './generated/api-versions.ts';
import { isOwnSoftware } from './node-software.ts';

/** The client id of Odradek's commands. */
export const COMMAND_CLIENT_ID = 'odradek-cli';
export const CONSOLE_CLIENT_ID = 'odradek-console';
export const TEST_HELPERS_CLIENT_ID = 'odradek-testing';
/** The range and round-robin assignors sort members by id, so these two get the first and the last partitions. */
export const SECOND_MEMBER_CLIENT_IDS: readonly string[] = ['(odradek-chaos)', '{odradek-chaos}'];
/** The client with which a schema registry reads and writes its topic. */
export const REGISTRY_CLIENT_ID = 'odradek-schema-registry';
export const REGISTRY_ELECTION_CLIENT_ID = 'odradek-schema-registry-election';
/** The clients with which a standalone registry, and any Connect worker, check the credentials of HTTP callers. */
export const REGISTRY_CALLERS_CLIENT_ID = 'odradek-schema-registry-callers';
export const CONNECT_CALLERS_CLIENT_ID = 'odradek-connect';

export type ClientKind =
  /** Another broker, such as `odradek-1-replica`. */
  | 'broker'
  | 'testHelper'
  /** The console and `odradek why`, which show their own errors. */
  | 'observer'
  /** The member that chaos adds to a group. */
  | 'chaos'
  /** A registry's client for its topic, and a Connect worker beside a broker or in a replaced container. */
  | 'service'
  /**
   * The other bookkeeping of these services: the registry's election, checks of HTTP callers, a worker in its own
   * process, and the client for a connector's own offsets topic. Chaos counts these clients as part of the application,
   * and saved seeds depend on that.
   */
  | 'serviceUnderChaos'
  | 'command'
  /** Any other client, including a connector's producer or consumer, and the REST proxy. */
  | 'application';

const KIND_BY_ID: ReadonlyMap<string, ClientKind> = new Map<string, ClientKind>([
  [COMMAND_CLIENT_ID, 'command'],
  [CONSOLE_CLIENT_ID, 'observer'],
  [DIAGNOSTICS_CLIENT_ID, 'observer'],
  [TEST_HELPERS_CLIENT_ID, 'testHelper'],
  ...SECOND_MEMBER_CLIENT_IDS.map((it) => [it, 'chaos'] as const),
  [REGISTRY_ELECTION_CLIENT_ID, 'serviceUnderChaos'],
  [REGISTRY_CALLERS_CLIENT_ID, 'serviceUnderChaos'],
  [CONNECT_CALLERS_CLIENT_ID, 'serviceUnderChaos'],
]);
const BROKER_ID = /^odradek-\d+(?:-[\w-]+)?$/;
const SERVICE_ID = /^(?:odradek-schema-registry|odradek-connect-|connect-broker-\d+)/;
/** A worker in its own process is `connect-HOST:PORT`, as in Apache Kafka. */
const WORKER_ID = /^(?:connect-\S+:\d+$|connector-offsets-)/;

export function clientKindOf(clientId: string | null): ClientKind {
  if (clientId === null) return 'application';
  const known = KIND_BY_ID.get(clientId);
  if (known !== undefined) return known;
  if (BROKER_ID.test(clientId)) return 'broker';
  if (SERVICE_ID.test(clientId)) return 'service';
  return WORKER_ID.test(clientId) ? 'serviceUnderChaos' : 'application';
}

type Software = Pick<ApiVersionsRequest, 'clientSoftwareName'>;

/**
 * Returns the client id of a request from Odradek's own software, and otherwise null, which counts as an application. An
 * application may choose any client id, so the id alone must not exempt it from a test's faults or from the audit.
 */
export function ownClientIdOf(
  { clientId, requester }: { readonly clientId: string | null; readonly requester: Software },
  request: object,
): string | null {
  // A connection has no software name until the broker has handled its ApiVersions request.
  const software = 'clientSoftwareName' in request ? (request as Software) : requester;
  return isOwnSoftware(software) ? clientId : null;
}

/** Returns whether the request log lists a client's requests, and the audit checks them. */
export function isClientRequest(clientId: string | null): boolean {
  const kind = clientKindOf(clientId);
  return kind !== 'broker' && kind !== 'testHelper' && kind !== 'observer';
}

/** Returns whether a client does the bookkeeping of a schema registry or a Connect worker, which is not under test. */
export function isBookkeeping(clientId: string | null): boolean {
  const kind = clientKindOf(clientId);
  return kind === 'service' || kind === 'serviceUnderChaos';
}

/** Returns whether chaos follows the sender of a request. Only the client id decides, because saved seeds depend on that. */
export function isApplication({ clientId }: { readonly clientId: string | null }): boolean {
  const kind = clientKindOf(clientId);
  return kind === 'application' || kind === 'command' || kind === 'serviceUnderChaos';
}

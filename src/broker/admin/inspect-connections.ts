/** `/inspect/connections`: the open connections, with their queued requests and unsent responses. */

import type { Connection } from '../../broker/connections/connection.ts';
import type { Parts } from '../../broker/parts.ts';
import type { Request } from '../../http/fastify.ts';
import { pageOf, paginate } from '../../http/query.ts';

export function inspectConnections(broker: Parts, request: Request, nowMs: number): object {
  const { items, ...rest } = paginate([...broker.connections.values()], pageOf(request));
  return { ...rest, connections: items.map((connection) => describe(broker, connection, nowMs)) };
}

function describe(broker: Parts, connection: Connection, nowMs: number): object {
  const { requester } = connection;
  return {
    connectionId: requester.connectionId,
    listener: requester.listenerName,
    client: `${requester.remoteAddress}:${requester.remotePort}`,
    software: `${requester.clientSoftwareName} ${requester.clientSoftwareVersion}`.trim(),
    principal: requester.principal,
    idleMs: Math.round(nowMs - connection.lastActiveAtMs),
    openRequests: connection.slots.size,
    unansweredRequests: connection.unansweredCount,
    waitingFrames: connection.frames.size,
    waitingFramesBytes: connection.framesSizeBytes,
    heldRepliesBytes: connection.repliesSizeBytes,
    unsentBytes: broker.transport.unsentBytes(requester.connectionId),
    throttledMs: throttledMs(connection, nowMs),
    isPaused: connection.isPaused,
    isClosing: connection.isClosing,
  };
}

/** Returns the remaining quota throttle time. Null for a new connection that is waiting to be admitted. */
function throttledMs({ throttledUntilMs }: Connection, nowMs: number): number | null {
  if (!Number.isFinite(throttledUntilMs)) return null;
  return Math.max(0, Math.round(throttledUntilMs - nowMs));
}

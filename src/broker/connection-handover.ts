/**
 * Hands client connections from one `Broker` instance to its replacement on the same ports, unnoticed by the clients.
 * They stay connected and authenticated, and the new instance handles their queued requests.
 */

import type { Connection } from './connections/connection.ts';
import type { Requester } from './connections/request-context.ts';
import type { SaslSessionState } from './core/authentication/sasl-session.ts';
import type { Parts } from './parts.ts';

/** The state of one client connection, as plain data that a recording can store. */
export type HandoverClient = {
  readonly requester: Requester;
  /** The SASL state of the connection. Null if the listener does not use SASL. */
  readonly session: SaslSessionState | null;
  readonly frames: readonly Buffer[];
  readonly isPaused: boolean;
  readonly isSilent: boolean;
  /** Whether the client is in the middle of authentication or waits for a response. Such a client must reconnect. */
  readonly isUnfinished: boolean;
};

/**
 * Returns the state of a broker's client connections, for its replacement to adopt with `takeClients`. The broker must
 * have no request in flight (`isDrained`) and must have stopped reading requests (`takesRequests`).
 */
export function clientsOf(from: Parts): HandoverClient[] {
  const clients: HandoverClient[] = [];
  for (const connection of from.connections.values()) {
    const { isGone, isClosing, slots } = connection;
    // Include a closing connection only if it has a pending response, so that the new broker closes it. The transport
    // is already closing those without one.
    if (!isGone && (!isClosing || slots.size > 0)) clients.push(toHandoverClient(connection));
  }
  return clients;
}

function toHandoverClient(connection: Connection): HandoverClient {
  const { requester, session, isPaused, isSilent, slots } = connection;
  const isUnfinished = slots.size > 0 || session?.isInExchange === true;
  const frames: Buffer[] = [];
  for (let i = 0; i < connection.frames.size && !isUnfinished; i++) {
    frames.push(connection.frames.at(i)!);
  }
  const state = session?.state ?? null;
  return { requester, session: state, frames, isPaused, isSilent, isUnfinished };
}

export function takeClients(to: Parts, clients: readonly HandoverClient[]): void {
  const { authenticator, connections, transport } = to;
  for (const client of clients) {
    const { requester, session, frames, isPaused, isSilent, isUnfinished } = client;
    const { connectionId, isController, listenerName } = requester;
    if (isUnfinished || !authenticator.knowsListener(listenerName)) {
      transport.close(connectionId);
      continue;
    }
    const goesOn = authenticator.newSession(listenerName, session);
    const taken = connections.open(requester, isController, goesOn, to.nowMs);
    taken.requester = requester;
    for (const frame of frames) connections.onFrame(connectionId, frame);
    if (isSilent) connections.silence(taken);
    if (isPaused && !taken.isPaused) transport.resume(connectionId);
  }
}

/** Remembers recently rejected connections and the reasons, so that `odradek why` can explain a stuck client. */
import { RecentItems } from '../../base/collections/recent-items.ts';
import { type Recurrence, recur } from './recurrence.ts';

type ClientIdentity = {
  /** The client id. Empty if the client has not sent one. */
  readonly clientId: string;
  readonly host: string;
  readonly listenerName: string;
};

/**
 * Determines what resolves a rejection. A later authentication resolves `authentication`. A new connection does not
 * resolve `version`, because the client reconnects without being able to send its request.
 */
export type RejectionKind = 'authentication' | 'version' | 'other';

export type RejectedClient = ClientIdentity & {
  readonly reason: string;
  readonly count: number;
  readonly lastAtMs: number;
  readonly recurrence: Recurrence;
  readonly kind: RejectionKind;
};

const KEPT_MAX = 200;

export class RejectedConnections {
  private readonly recent: RecentItems<RejectedClient> = new RecentItems(KEPT_MAX);

  note(client: ClientIdentity, reason: string, nowMs: number, kind: RejectionKind = 'other'): void {
    const { clientId, host, listenerName } = client;
    const key = keyOf(client, reason);
    const before = this.recent.find(key);
    const count = (before?.count ?? 0) + 1;
    this.recent.put(key, {
      clientId,
      host,
      listenerName,
      reason,
      count,
      lastAtMs: nowMs,
      // Each rejection ends a connection, so the count serves as its id.
      recurrence: recur(before?.recurrence, count, nowMs),
      kind,
    });
  }

  /** Forgets the failed authentications of a client that has succeeded since, for example with another mechanism. */
  onAuthenticated({ clientId, host, listenerName }: ClientIdentity): void {
    for (const it of this.recent.values()) {
      const isOwn =
        it.clientId === clientId && it.host === host && it.listenerName === listenerName;
      if (isOwn && it.kind === 'authentication') this.recent.delete(keyOf(it, it.reason));
    }
  }

  values(): IterableIterator<RejectedClient> {
    return this.recent.values();
  }
}

function keyOf({ clientId, host, listenerName }: ClientIdentity, reason: string): string {
  return JSON.stringify([clientId, host, listenerName, reason]);
}

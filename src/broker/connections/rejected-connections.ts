/** Remembers recently rejected connections and the reasons, so that `odradek why` can explain a stuck client. */
import { RecentItems } from '../../base/collections/recent-items.ts';

type ClientIdentity = {
  /** The client id. Empty if the client has not sent one. */
  readonly clientId: string;
  readonly host: string;
  readonly listenerName: string;
};

export type RejectedClient = ClientIdentity & {
  readonly reason: string;
  readonly count: number;
  readonly lastAtMs: number;
};

const KEPT_MAX = 200;

export class RejectedConnections {
  private readonly recent: RecentItems<RejectedClient> = new RecentItems(KEPT_MAX);

  note({ clientId, host, listenerName }: ClientIdentity, reason: string, nowMs: number): void {
    const key = JSON.stringify([clientId, host, listenerName, reason]);
    const count = (this.recent.find(key)?.count ?? 0) + 1;
    this.recent.put(key, { clientId, host, listenerName, reason, count, lastAtMs: nowMs });
  }

  values(): IterableIterator<RejectedClient> {
    return this.recent.values();
  }
}

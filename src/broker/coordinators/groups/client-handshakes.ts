/** Remembers the version of each connection's first ApiVersions request, which helps to recognize its library. */
import { getOrMake } from '../../../base/collections/maps.ts';
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { Tally } from '../../../base/collections/tally.ts';
import type { FetchEvidence } from '../../../protocol/libraries/client-signatures.ts';
import type { Requester } from '../../connections/request-context.ts';
import { clientKey } from '../../core/group/assignees.ts';

const CLOSED_CLIENTS_MAX = 1000;

/** `key` identifies the client id and host. */
type Handshake = { readonly key: string; readonly version: number };

/** All handshakes, as plain data that a recording can store. A closed connection has the id null. */
export type SavedHandshakes = readonly (Handshake & { readonly connectionId: number | null })[];

export class ClientHandshakes {
  private readonly byConnection: Map<number, Handshake> = new Map();
  private readonly byClient: Map<string, Tally<number>> = new Map();
  /** The last handshake of each client whose connections with one have closed. KafkaJS reconnects without a handshake. */
  private readonly closed: RecentItems<Handshake> = new RecentItems(CLOSED_CLIENTS_MAX);

  note(requester: Requester, version: number): void {
    const { connectionId } = requester;
    if (!this.byConnection.has(connectionId))
      this.add(connectionId, { key: keyOf(requester), version });
  }

  save(): SavedHandshakes {
    return [
      ...[...this.closed.values()].map((it) => ({ connectionId: null, ...it })),
      ...[...this.byConnection].map(([connectionId, it]) => ({ connectionId, ...it })),
    ];
  }

  /** Takes the handshakes of the broker instance that this one replaces. */
  load(saved: SavedHandshakes, isOpen: (connectionId: number) => boolean): void {
    for (const { connectionId, ...handshake } of saved) {
      if (connectionId !== null && isOpen(connectionId)) this.add(connectionId, handshake);
      else this.closed.put(handshake.key, handshake);
    }
  }

  of(requester: Requester): Pick<FetchEvidence, 'handshake' | 'clientHandshake'> {
    const key = keyOf(requester);
    const [version = null, other] = this.byClient.get(key)?.keys() ?? [
      this.closed.find(key)?.version,
    ];
    return {
      handshake: this.byConnection.get(requester.connectionId)?.version ?? null,
      clientHandshake: other === undefined ? version : null,
    };
  }

  forget(connectionId: number): void {
    const handshake = this.byConnection.get(connectionId);
    if (handshake === undefined) return;
    this.byConnection.delete(connectionId);
    const versions = this.byClient.get(handshake.key)!;
    versions.remove(handshake.version);
    if (versions.size > 0) return;
    this.byClient.delete(handshake.key);
    this.closed.put(handshake.key, handshake);
  }

  private add(connectionId: number, handshake: Handshake): void {
    this.byConnection.set(connectionId, handshake);
    getOrMake(this.byClient, handshake.key, () => new Tally()).add(handshake.version);
  }
}

/** A client that bootstraps from `localhost` may do so over IPv6, and then fetch from the advertised IPv4 address. */
function keyOf({ clientId, host }: Requester): string {
  return clientKey({ clientId, clientHost: host === '0:0:0:0:0:0:0:1' ? '127.0.0.1' : host });
}

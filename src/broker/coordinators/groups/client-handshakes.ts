/** Remembers the version of each connection's first ApiVersions request, which helps to recognize its library. */
import { getOrMake } from '../../../base/collections/maps.ts';
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { Tally } from '../../../base/collections/tally.ts';
import type { FetchEvidence } from '../../../protocol/libraries/client-signatures.ts';
import type { Requester } from '../../connections/request-context.ts';
import { clientKey } from '../../core/group/assignees.ts';

const CLOSED_CLIENTS_MAX = 1000;

export class ClientHandshakes {
  private readonly byConnection: Map<number, { key: string; version: number }> = new Map();
  private readonly byClient: Map<string, Tally<number>> = new Map();
  /** The last handshake of each client whose connections with one have closed. KafkaJS reconnects without a handshake. */
  private readonly closed: RecentItems<number> = new RecentItems(CLOSED_CLIENTS_MAX);

  note(requester: Requester, version: number): void {
    if (this.byConnection.has(requester.connectionId)) return;
    const key = keyOf(requester);
    this.byConnection.set(requester.connectionId, { key, version });
    getOrMake(this.byClient, key, () => new Tally()).add(version);
  }

  of(requester: Requester): Pick<FetchEvidence, 'handshake' | 'clientHandshake'> {
    const key = keyOf(requester);
    const [version = null, other] = this.byClient.get(key)?.keys() ?? [this.closed.find(key)];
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
    this.closed.put(handshake.key, handshake.version);
  }
}

/** A client that bootstraps from `localhost` may do so over IPv6, and then fetch from the advertised IPv4 address. */
function keyOf({ clientId, host }: Requester): string {
  return clientKey({ clientId, clientHost: host === '0:0:0:0:0:0:0:1' ? '127.0.0.1' : host });
}

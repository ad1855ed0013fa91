/** Remembers the version of each open connection's first ApiVersions request, which helps to recognize its library. */
import { getOrMake } from '../../../base/collections/maps.ts';
import { Tally } from '../../../base/collections/tally.ts';
import type { FetchEvidence } from '../../../protocol/libraries/client-signatures.ts';
import type { Requester } from '../../connections/request-context.ts';
import { clientKey } from '../../core/group/assignees.ts';

export class ClientHandshakes {
  private readonly byConnection: Map<number, { key: string; version: number }> = new Map();
  private readonly byClient: Map<string, Tally<number>> = new Map();

  note(requester: Requester, version: number): void {
    if (this.byConnection.has(requester.connectionId)) return;
    const key = keyOf(requester);
    this.byConnection.set(requester.connectionId, { key, version });
    getOrMake(this.byClient, key, () => new Tally()).add(version);
  }

  of(requester: Requester): Pick<FetchEvidence, 'handshake' | 'clientHandshake'> {
    const [version = null, other] = this.byClient.get(keyOf(requester))?.keys() ?? [];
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
    if (versions.size === 0) this.byClient.delete(handshake.key);
  }
}

/** A client that bootstraps from `localhost` may do so over IPv6, and then fetch from the advertised IPv4 address. */
function keyOf({ clientId, host }: Requester): string {
  return clientKey({ clientId, clientHost: host === '0:0:0:0:0:0:0:1' ? '127.0.0.1' : host });
}

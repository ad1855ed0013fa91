/**
 * Lists which clients produce to and consume from which topics. No Kafka API reports that, so this code reads the
 * broker's state in the broker's thread.
 */

import type { SavedHandshakes } from '../broker/coordinators/groups/client-handshakes.ts';
import { clientKey } from '../broker/core/group/assignees.ts';
import type { Parts } from '../broker/parts.ts';
import { clientKindOf } from '../protocol/client-kind.ts';
import { compressionNames } from '../protocol/compression/compression.ts';
import { findUnnamedLibrary, libraryNamed } from '../protocol/libraries/known-clients.ts';
import type { FlowClient } from './api-types.ts';

/** The maximum number of clients in the flow diagram. A diagram with more is unreadable. */
const CLIENTS_MAX = 100;

type Mutable = {
  readonly clientId: string;
  readonly host: string;
  software: string;
  connections: number;
  readonly writes: FlowClient['writes'][number][];
  readonly reads: Set<string>;
};

export function flowClients(broker: Parts, nowMs: number): FlowClient[] {
  const byKey = new Map<string, Mutable>();
  const clientOf = (clientId: string, host: string): Mutable => {
    const key = JSON.stringify([clientId, host]);
    const known = byKey.get(key);
    if (known !== undefined) return known;
    const client = {
      clientId,
      host,
      software: '',
      connections: 0,
      writes: [],
      reads: new Set<string>(),
    };
    byKey.set(key, client);
    return client;
  };
  for (const { requester } of broker.connections.values()) {
    const { connectionId, clientId, host, isController } = requester;
    const plan = broker.lastFetches.find(connectionId)?.plan;
    // Skip connections that are not from applications. A fetch with a replica id comes from a follower broker.
    if (isController || clientId === '' || (plan?.replicaId ?? -1) >= 0) continue;
    const client = clientOf(clientId, host);
    client.connections++;
    client.software ||= `${requester.clientSoftwareName} ${requester.clientSoftwareVersion}`.trim();
    for (const { asked } of plan?.items ?? []) client.reads.add(asked.topic);
  }
  for (const {
    clientId,
    host,
    topic,
    records,
    sizeBytes,
    codecs,
  } of broker.produceWatch.readTotals(nowMs)) {
    const names = [...codecs].map((type) => compressionNames[type] ?? String(type));
    clientOf(clientId, host).writes.push({ topic, records, bytes: sizeBytes, codecs: names });
  }
  const handshakes = broker.earlyFetches?.knownConsumers().handshakes ?? [];
  return [...byKey.values()]
    .filter(({ clientId }) => !['observer', 'broker'].includes(clientKindOf(clientId)))
    .slice(0, CLIENTS_MAX)
    .map((it) => ({
      ...it,
      software: it.software || libraryOf(it, handshakes),
      reads: [...it.reads].sort(),
    }));
}

/** Recognizes a library that reports no software name by the same signs as the hints, or returns the empty string. */
function libraryOf({ clientId, host }: Mutable, handshakes: SavedHandshakes): string {
  const key = clientKey({ clientId, clientHost: host });
  const handshake = handshakes.findLast((it) => it.key === key);
  return (
    libraryNamed(clientId) ?? (handshake && findUnnamedLibrary(handshake.version, clientId)) ?? ''
  );
}

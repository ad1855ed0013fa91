/** Collects what this broker knows about its clients: their connections, current requests and recent errors. */
import { getOrMake } from '../../../base/collections/maps.ts';
import { operationName, resourceTypeName } from '../../../protocol/acl.ts';
import { apiName } from '../../../protocol/api-keys.ts';
import type { Connection } from '../../connections/connection.ts';
import { isReconnecting, type Recurrence } from '../../connections/recurrence.ts';
import { ANONYMOUS_PRINCIPAL } from '../../connections/request-context.ts';
import {
  CLIENT_QUOTA_KINDS,
  type ClientQuotaKind,
  type ClientQuotaLimits,
  clientQuotaLimits,
  limitOf,
  quotaMetricTags,
} from '../../core/quota/client-quota-limits.ts';
import { formatList } from '../../core/why/formatting.ts';
import { disconnectedClient } from '../../core/why/merge-clients.ts';
import type { ClientFacts, FetchFacts, ProduceFacts } from '../../core/why/why-view.ts';
import { requestedItems } from '../../replication/fetch-plan.ts';
import { CLIENT_ERROR_RETENTION_MS } from '../recent-client-errors.ts';
import type { RequestPorts } from '../request-ports.ts';

type MutableClient = {
  -readonly [Field in keyof ClientFacts]: ClientFacts[Field] extends readonly (infer Item)[]
    ? Item[]
    : ClientFacts[Field];
};

function memberKey(clientId: string, clientHost: string): string {
  return `${clientHost} ${clientId}`;
}

export function findClients(broker: RequestPorts, nowMs: number): ClientFacts[] {
  const found = new FoundClients();
  const servedAtMs = addConnected(broker, nowMs, found);
  // Several programs may share a client id, so what counts is the connection that received the error.
  const hasLeft = (clientId: string, recurrence: Recurrence): boolean =>
    broker.connections.find(recurrence.connectionId) === undefined &&
    !isReconnecting(clientId, recurrence, nowMs);
  for (const refusal of broker.clientErrors.values()) {
    const agoMs = nowMs - refusal.lastAtMs;
    if (agoMs > CLIENT_ERROR_RETENTION_MS) continue;
    const {
      clientId,
      host,
      principal,
      apiKey,
      topicId,
      lastAtMs: _,
      recurrence,
      ...rest
    } = refusal;
    const isById = refusal.topic === '' && topicId !== null;
    const topic = isById ? (broker.partitions.findTopicName(topicId) ?? '') : refusal.topic;
    const api = apiName(apiKey) ?? `API ${apiKey}`;
    found
      .find(clientId, host, principal)
      .refusals.unshift({ ...rest, api, topic, agoMs, hasLeft: hasLeft(clientId, recurrence) });
  }
  for (const closing of broker.connections.turnedAway.values()) {
    const { clientId, host, listenerName, reason, count, lastAtMs, recurrence } = closing;
    const agoMs = nowMs - lastAtMs;
    if (agoMs > CLIENT_ERROR_RETENTION_MS) continue;
    const hasReconnected = (servedAtMs.get(memberKey(clientId, host)) ?? -Infinity) > lastAtMs;
    if (hasReconnected && closing.kind !== 'version') continue;
    const { closings } = found.find(clientId, host, ANONYMOUS_PRINCIPAL);
    const isBack = hasReconnected || isReconnecting(clientId, recurrence, nowMs);
    const isAuthentication = closing.kind === 'authentication';
    closings.unshift({
      listener: listenerName,
      reason,
      count,
      agoMs,
      hasLeft: !isBack,
      isAuthentication,
    });
  }
  for (const denial of broker.access.recentDenials()) {
    const { clientId, requester, operation, type, name, recurrence, ruleOf } = denial;
    const agoMs = nowMs - recurrence.lastAtMs;
    const isThere = servedAtMs.has(memberKey(clientId, requester.host));
    if (agoMs > CLIENT_ERROR_RETENTION_MS && !isThere) continue;
    found.find(clientId, requester.host, requester.principal).denials.unshift({
      operation: operationName(operation),
      resourceType: resourceTypeName(type),
      resourceName: name,
      isByAcl: ruleOf().startsWith('MatchingAcl'),
      agoMs,
      hasLeft: hasLeft(clientId, recurrence),
    });
  }
  return [...found.byKey.values()];
}

class FoundClients {
  readonly byKey: Map<string, MutableClient> = new Map();

  /** Returns the entry for the client with this client id, host and principal, creating it if needed. */
  find(clientId: string, host: string, principal: string): MutableClient {
    const key = JSON.stringify([clientId, host, principal]);
    const client =
      this.byKey.get(key) ?? (disconnectedClient(clientId, host, principal) as MutableClient);
    this.byKey.set(key, client);
    return client;
  }
}

/**
 * Adds every connected client to `found`. Returns, for each client that got as far as a Metadata request, when it
 * opened its newest connection. The key is `memberKey` of the client id and `Requester.host`.
 */
function addConnected(
  broker: RequestPorts,
  nowMs: number,
  found: FoundClients,
): Map<string, number> {
  const servedAtMs = new Map<string, number>();
  const produces = waitingProduces(broker, nowMs);
  const bootstrapped = new Set<MutableClient>();
  let limits: Limits | null = null;
  for (const connection of broker.connections.values()) {
    const { connectionId, clientId, host, principal, isController } = connection.requester;
    if (isController || clientId === '') continue;
    const client = found.find(clientId, host, principal);
    if (connection.isBootstrapped || connection.knowsBrokers) {
      const key = memberKey(clientId, host);
      servedAtMs.set(key, Math.max(servedAtMs.get(key) ?? 0, connection.openedAtMs));
    }
    client.connectionCount++;
    client.connectedMs = Math.max(client.connectedMs, nowMs - connection.openedAtMs);
    client.produces.push(...(produces.get(connectionId) ?? []));
    const fetch = fetchFacts(broker, connectionId, nowMs);
    if (fetch !== null) client.fetches.push(fetch);
    if (connection.isBootstrapped) bootstrapped.add(client);
    else if (connection.knowsBrokers) client.sentTo ??= advertisedTo(broker, connection);
    const throttledMs = throttledFor(connection, nowMs);
    if (throttledMs === 0) continue;
    client.throttledMs = Math.max(client.throttledMs, throttledMs);
    limits ??= limitsOf(broker);
    if (client.quotas.length === 0) client.quotas.push(...quotasOf(client, limits));
  }
  for (const client of bootstrapped) client.sentTo = null;
  return servedAtMs;
}

/** Returns the broker addresses that are advertised on the connection's listener. */
function advertisedTo({ image }: RequestPorts, { requester }: Connection): string | null {
  const places = [...image.brokers.values()].flatMap(({ endPoints }) => {
    const endPoint = endPoints.find(({ name }) => name === requester.listenerName);
    return endPoint === undefined ? [] : [`${endPoint.host}:${endPoint.port}`];
  });
  return places.length === 0 ? null : formatList(places);
}

function throttledFor({ throttledUntilMs }: Connection, nowMs: number): number {
  // Infinity means that the connection waits for admission, not for a quota.
  return Number.isFinite(throttledUntilMs) ? Math.max(0, throttledUntilMs - nowMs) : 0;
}

type Limits = readonly (readonly [kind: ClientQuotaKind, limits: ClientQuotaLimits])[];

function limitsOf({ image }: RequestPorts): Limits {
  const quotas = [...image.clientQuotas.values()];
  return CLIENT_QUOTA_KINDS.map((kind) => [kind, clientQuotaLimits(quotas, kind)]);
}

function quotasOf({ principal, clientId }: MutableClient, allLimits: Limits): string[] {
  const user = principal.slice(principal.indexOf(':') + 1);
  return allLimits.flatMap(([kind, limits]) => {
    const limit = limitOf(limits, quotaMetricTags(limits, user, clientId));
    return limit === Infinity ? [] : `${kind}=${limit}`;
  });
}

function fetchFacts(broker: RequestPorts, connectionId: number, nowMs: number): FetchFacts | null {
  const last = broker.lastFetches.find(connectionId);
  if (last === undefined) return null;
  const { plan, ticket, atMs, before } = last;
  const items = requestedItems(plan);
  const asked = new Set(items.map(({ partition }) => partition));
  const leftOut: FetchFacts['leftOut'][number][] = [];
  for (const [partition, ask] of before) {
    if (partition.isDeleted || asked.has(partition)) continue;
    const { topic, partitionIndex } = partition;
    leftOut.push({ topic, partition: partitionIndex, offset: ask.offset, agoMs: nowMs - ask.atMs });
  }
  return {
    agoMs: nowMs - atMs,
    isWaiting:
      broker.connections.findSlot(ticket) !== undefined ||
      broker.earlyFetches?.findUnrepeated(connectionId, nowMs) !== undefined,
    isReadCommitted: plan.isReadCommitted,
    partitions: items.map((item) => {
      const { topic, partitionIndex: partition } = item.asked;
      return { topic, partition, offset: item.fetchOffset, errorCode: item.errorCode };
    }),
    leftOut,
  };
}

function waitingProduces(broker: RequestPorts, nowMs: number): Map<number, ProduceFacts[]> {
  const byConnection = new Map<number, ProduceFacts[]>();
  if (broker.waiting.produceCount === 0) return byConnection;
  broker.waiting.notePlaces((ticket, place) => {
    const slot = broker.connections.findSlot(ticket);
    if (place.kind !== 'parkedProduce' || slot === undefined) return;
    const facts = { waitingMs: nowMs - slot.takenAtMs, partitions: place.partitions };
    getOrMake(byConnection, slot.connectionId, () => []).push(facts);
  });
  return byConnection;
}

/**
 * The data of the flow page: which clients use which topics, and the progress of groups. It includes only what the user
 * is authorized to describe, and no internal topics.
 */
import { Admin } from '../client/admin/admin.ts';
import { authorizedTopics, isAuthorizedOnCluster } from '../client/caller-authorization.ts';
import type { Client } from '../client/client.ts';
import { AclOperation } from '../protocol/acl.ts';
import type { FlowClient, FlowView } from './api-types.ts';
import type { ConsoleHost } from './console-host.ts';
import { listActive } from './group-list.ts';
import { hasInternalName } from './topics.ts';
import type { UserClient } from './user-client.ts';

export async function readFlow(
  { client, monitor }: UserClient,
  host: ConsoleHost,
): Promise<FlowView> {
  const { groups } = await listActive(new Admin(client));
  const clients = await visibleClients(client, await host.flowClients());
  const inUse = new Set([
    ...clients.flatMap(({ reads }) => reads),
    ...[...clients.flatMap((it) => it.writes), ...groups.flatMap((it) => it.topics)].map(
      (it) => it.topic,
    ),
  ]);
  const { history, activity } = await monitor.read();
  return {
    clients,
    topicRates: history.length < 2 ? [] : activity.filter(({ name }) => inUse.has(name)),
    groups: groups.map((it) => ({
      ...it,
      topics: it.topics.filter(({ topic }) => !hasInternalName(topic)),
    })),
  };
}

/**
 * Filters the clients and their topics by the user's ACLs. A client with no visible topic is shown only to a user who
 * may describe the cluster.
 */
async function visibleClients(client: Client, all: readonly FlowClient[]): Promise<FlowClient[]> {
  const names = all.flatMap(({ reads, writes }) => [...reads, ...writes.map((it) => it.topic)]);
  const regular = [...new Set(names)].filter((it) => !hasInternalName(it));
  const visible = await authorizedTopics(client, AclOperation.DESCRIBE, regular);
  const seesAll = await isAuthorizedOnCluster(client, AclOperation.DESCRIBE);
  return all
    .map((it) => ({
      ...it,
      reads: it.reads.filter((topic) => visible.has(topic)),
      writes: it.writes.filter(({ topic }) => visible.has(topic)),
    }))
    .filter(({ reads, writes }) => seesAll || reads.length + writes.length > 0);
}

/** One sequence's view of a running broker. */
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { ProduceResponse } from '../../../../src/protocol/generated/produce.ts';
import { FINAL_EPOCH } from '../../../../src/protocol/session-epochs.ts';
import { encodeRequest } from '../../../simulator/messages.ts';
import { framed, type Message, TcpClient } from '../../../support/tcp-client.ts';
import { deletionRemovesGroups } from '../interference.ts';
import { type RequestStep, valuesAt } from '../step.ts';
import { Actors } from './actors.ts';
import { Batches } from './batches.ts';
import { Connections } from './connections.ts';
import { type Deployment, SETTLE_TIMEOUT_MS } from './deployment.ts';
import { Mask } from './mask.ts';
import { Names, type Namespace } from './names.ts';
import { type Call, CONNECTION_CLOSED, NO_RESPONSE, type Peer } from './peer.ts';
import { resolveRequest } from './resolver.ts';
import { routeOf } from './routes.ts';
import { Settler } from './settler.ts';

const BROKER_RESOURCE = 4;

export class LivePeer implements Peer {
  private readonly deployment: Deployment;
  private readonly names: Names;
  private readonly actors: Actors;
  private readonly batches: Batches;
  private readonly mask: Mask;
  private readonly settler: Settler;
  private readonly connections: Connections;
  /** The node of each fetch session. A broker has room for only a thousand. */
  private readonly fetchSessions = new Map<number, number>();
  private hasDeletedTopics = false;

  constructor(deployment: Deployment, namespace: Namespace) {
    this.deployment = deployment;
    this.names = new Names(namespace);
    this.actors = new Actors(this.names);
    this.batches = new Batches(this.names, this.actors);
    this.mask = new Mask(this.names, deployment.directory);
    this.settler = new Settler(deployment, this.names);
    this.connections = new Connections((id, clientId) =>
      TcpClient.open(deployment.node(id).port, '127.0.0.1', clientId),
    );
  }

  async send(step: RequestStep): Promise<Call> {
    const { names, actors, batches, deployment } = this;
    this.hasDeletedTopics ||= step.api === 'DeleteTopics';
    const request = resolveRequest(step, {
      names,
      actors,
      batches,
      logDir: deployment.node(1).directory,
    });
    const nodeId = await routeOf(step, request, deployment, () => this.settler.topics());
    const [client, release] = await this.connections.take(nodeId, step.actor ?? 'admin');
    let response: Message | undefined;
    const arrived = exchange(client, step, request).then((it) => {
      response = it;
      release();
    });
    return {
      arrived,
      get hasArrived() {
        return response !== undefined;
      },
      finish: () => this.finish(step, nodeId, request, response ?? { outcome: NO_RESPONSE }),
    };
  }

  async catchUp(): Promise<void> {
    const request = { groups: [this.names.expand('~g')] };
    // The first request can overtake one on another connection, and the second that one's response.
    for (let i = 0; i < 2; i++)
      await this.deployment.probes.request(
        this.deployment.coordinatorOf('group'),
        'DescribeGroups',
        5,
        request,
      );
  }

  async disconnect(): Promise<void> {
    this.connections.closeAll();
    await this.settler.settleBeforeRestart();
  }

  async cleanUp(): Promise<void> {
    const { probes, setup } = this.deployment;
    this.connections.closeAll();
    for (const [sessionId, nodeId] of this.fetchSessions)
      await probes.request(nodeId, 'Fetch', 12, { sessionId, sessionEpoch: -1 });
    await this.deleteTopics();
    if (!setup.isExclusive) return;
    // Kafka refuses to remove the cluster's minimum ISR.
    const clusterWide = [{ name: 'min.insync.replicas', value: '1' }];
    const resources = [
      { resourceType: BROKER_RESOURCE, resourceName: '1' },
      { resourceType: BROKER_RESOURCE, resourceName: '', configs: clusterWide },
    ];
    for (const resource of resources)
      await probes.request(1, 'AlterConfigs', 2, { resources: [resource] });
    await probes.request(1, 'DeleteGroups', 2, { groupsNames: [''] });
    await this.deployment.metadataArrived();
  }

  /** If a deletion would disturb other sequences, it is left to one that has deleted a topic itself, and so runs apart. */
  private async deleteTopics(): Promise<void> {
    const { probes, setup, abandonedTopics } = this.deployment;
    abandonedTopics.push(...this.names.topics);
    if (deletionRemovesGroups(setup) && !this.hasDeletedTopics) return;
    const topicNames = abandonedTopics.splice(0);
    await probes.request(1, 'DeleteTopics', 5, { topicNames, timeoutMs: SETTLE_TIMEOUT_MS });
    if (deletionRemovesGroups(setup)) await this.deployment.metadataArrived();
  }

  private async finish(
    step: RequestStep,
    nodeId: number,
    request: Message,
    response: Message,
  ): Promise<Message> {
    if ('outcome' in response) {
      await this.settler.settle(step, request, {});
      return response;
    }
    if (step.actor !== undefined) this.actors.learn(step.actor, step.api, response, request);
    if (step.api === 'Produce') this.acknowledgeBatches(response as ProduceResponse);
    if (step.api === 'Fetch' && response['sessionId'] !== 0)
      this.fetchSessions.set(Number(response['sessionId']), nodeId);
    // A share consumer disconnects after it has closed its session. Only then does Kafka unload the group's partitions.
    if (request['shareSessionEpoch'] === FINAL_EPOCH && response['errorCode'] === ErrorCode.NONE)
      this.connections.close(nodeId, step.actor ?? 'admin');
    await this.settler.settle(step, request, response);
    return this.mask.response(step.api, step.v, response);
  }

  private acknowledgeBatches({ responses }: ProduceResponse): void {
    for (const { name, topicId, partitionResponses } of responses) {
      const topic = this.names.topicWithId(topicId) ?? this.names.abbreviate(name);
      for (const { index, errorCode } of partitionResponses)
        if (errorCode === ErrorCode.NONE) this.batches.acknowledge(`${topic}:${index}`);
    }
  }
}

/** Resolves to the response, or to an outcome in its place. */
function exchange(client: TcpClient, { api, v }: RequestStep, request: Message): Promise<Message> {
  const onError = (error: Error): Message => ({
    outcome: client.socket.destroyed ? CONNECTION_CLOSED : `malformed response: ${error.message}`,
  });
  if (api !== 'Produce' || valuesAt(request, 'acks').some((acks) => acks !== 0))
    return client.requestAny(api, v, request).catch(onError);
  // Only a closed connection shows that a request with acks=0 has failed.
  client.socket.write(framed(encodeRequest(api, v, request, 0)));
  return client.request('ApiVersions', 0, {}).then(() => ({ outcome: 'connection kept' }), onError);
}

/**
 * Tests nodes that authenticate to each other: elections, replication and forwarded requests over SASL, without TLS or
 * sockets.
 */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../src/base/prng.ts';
import { bootstrapRecords, formatLogDirs } from '../../src/broker/storage/storage-format.ts';
import { parseScramArgument } from '../../src/cli/access/scram-argument.ts';
import { AclOperation } from '../../src/protocol/acl.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import type { ApiName, PartialRequest, ResponseOf } from './messages.ts';
import { SimCluster, type SimClusterOptions } from './sim-cluster.ts';
import { SimDisk } from './sim-disk.ts';
import type { SimConnection } from './sim-net.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from './topics.ts';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const { CLUSTER_ACTION } = AclOperation;
const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule';
const USERS = ['node', 'bob', 'alice'].map((name) => `user_${name}="${name}-secret"`).join(' ');
const plainAs = (password: string, username = 'node'): string =>
  `${PLAIN} required username="${username}" password="${password}" ${USERS};`;

const SECURE = {
  'listener.security.protocol.map':
    'PLAINTEXT:SASL_PLAINTEXT,NODES:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': plainAs('node-secret'),
  'listener.name.controller.plain.sasl.jaas.config': plainAs('node-secret'),
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:node',
};

function newCluster(options: SimClusterOptions = {}): SimCluster {
  return new SimCluster({ ...options, properties: { ...SECURE, ...options.properties } });
}

/** A client that authenticates with PLAIN and waits for each response. */
class Client {
  private readonly cluster: SimCluster;
  private readonly connection: SimConnection;

  constructor(cluster: SimCluster, nodeId: number, name: string) {
    this.cluster = cluster;
    this.connection = cluster.node(nodeId).sim.connect();
    this.ask('SaslHandshake', 1, { mechanism: 'PLAIN' });
    const authBytes = Buffer.from(`\0${name}\0${name}-secret`);
    expect(this.ask('SaslAuthenticate', 2, { authBytes }).errorCode).toBe(0);
  }

  ask<A extends ApiName>(
    apiName: A,
    apiVersion: number,
    request: PartialRequest<A>,
  ): ResponseOf<A> {
    const { connection, cluster } = this;
    connection.send(apiName, apiVersion, request);
    cluster.runUntil(() => connection.replies.length > 0, `the reply to ${apiName}`);
    return connection.takeReply(apiName);
  }

  createTopic(name: string): number {
    const topics = [{ name, numPartitions: 1, replicationFactor: 3 }];
    return this.ask('CreateTopics', 7, { topics, timeoutMs: 10_000 }).topics[0]!.errorCode;
  }
}

function leaderOf(cluster: SimCluster, topic: string): number {
  const isLeader = (nodeId: number): boolean =>
    cluster.node(nodeId).sim.broker.partitions.find(topic, 0)?.leaderId === nodeId;
  cluster.runUntil(() => [1, 2, 3].some(isLeader), 'a leader');
  return [1, 2, 3].find(isLeader)!;
}

/** Produces one record with acks=all. */
function produce(cluster: SimCluster, topic: string, value: string): void {
  const client = new Client(cluster, leaderOf(cluster, topic), 'node');
  const request = produceRequest(topic, 0, batchOf([value]));
  const { responses } = client.ask('Produce', PRODUCE_BY_NAME, request);
  expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(0);
}

function waitForIsr(cluster: SimCluster, topic: string, count: number): void {
  const isr = (): readonly number[] | undefined =>
    cluster.findController()?.sim.broker.image.topicsByName.get(topic)?.partitions[0]?.isr;
  cluster.runUntil(() => isr()?.length === count, `${count} in-sync replicas`);
}

function loginsAt(cluster: SimCluster, nodeId: number): number {
  const counts = cluster.node(nodeId).sim.broker.counters.requestsByApi();
  return counts.find(({ api }) => api === 'SaslAuthenticate')?.count ?? 0;
}

describe('nodes that authenticate to each other', () => {
  it('nodes that authenticate to each other elect a leader, replicate, and authorize clients by principal', () => {
    // Controllers vote before they know any ACLs. Brokers can be granted ClusterAction by an ACL.
    const properties = {
      'listener.name.plaintext.plain.sasl.jaas.config': plainAs('bob-secret', 'bob'),
    };
    const cluster = newCluster({ properties }).start();
    const { nodeId } = cluster.nodes.find((node) => node !== cluster.findController())!;
    const acl = { principal: 'User:bob', host: '*', operation: CLUSTER_ACTION, permissionType: 3 };
    const resource = { resourceType: 4, resourceName: 'kafka-cluster', resourcePatternType: 3 };
    const creations = [{ ...resource, ...acl }];
    const admin = new Client(cluster, nodeId, 'node');
    expect(admin.ask('CreateAcls', 3, { creations }).results[0]!.errorCode).toBe(0);
    // Both requests are forwarded to the controller, which authorizes the original principal.
    expect(admin.createTopic('t')).toBe(0);
    const denied = new Client(cluster, nodeId, 'alice').createTopic('hers');
    expect(denied).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    produce(cluster, 't', 'one');
    waitForIsr(cluster, 't', 3);
  });

  it('nodes that authenticate to each other can use SCRAM before there is a leader, and after all nodes have crashed', () => {
    const password = 'node-secret';
    const credential = parseScramArgument(`SCRAM-SHA-512=[name=node,password=${password}]`);
    const newDisk = (nodeId: number): SimDisk => {
      const disk = new SimDisk(new Prng(nodeId), { writeLaterProbability: 0, delayMax: 1 });
      const clusterId = 'MkU3OEVBNTcwNTJENDM2Qg';
      const directories = { nodeId, logDirs: ['/data'], metadataLogDir: '/data' };
      const format = { bootstrapRecords: [...bootstrapRecords(), credential], voters: null };
      const directoryId = `secureclustervoter${nodeId}AAA`;
      formatLogDirs(
        disk,
        { ...directories, clusterId, refusesFormatted: true },
        format,
        () => directoryId,
        0,
      );
      return disk;
    };
    const jaas = `${SCRAM} required username="node" password="${password}";`;
    const properties = {
      'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
      'sasl.mechanism.controller.protocol': 'SCRAM-SHA-512',
      'listener.name.plaintext.scram-sha-512.sasl.jaas.config': jaas,
      'listener.name.controller.scram-sha-512.sasl.jaas.config': jaas,
    };
    const cluster = newCluster({ newDisk, properties }).start();
    expect(new Client(cluster, 1, 'node').createTopic('t')).toBe(0);
    for (const nodeId of [1, 2, 3]) cluster.kill(nodeId);
    for (const nodeId of [1, 2, 3]) cluster.restart(nodeId);
    cluster.start();
    produce(cluster, 't', 'one');
    waitForIsr(cluster, 't', 3);
  });

  it('nodes that authenticate to each other re-authenticate before their sessions expire', () => {
    const cluster = newCluster({ properties: { 'connections.max.reauth.ms': '2000' } }).start();
    expect(new Client(cluster, 1, 'node').createTopic('t')).toBe(0);
    const before = loginsAt(cluster, 1);
    cluster.runFor(8000);
    expect(loginsAt(cluster, 1)).toBeGreaterThan(before + 4);
    waitForIsr(cluster, 't', 3);
    for (const { sim } of cluster.nodes) expect(sim.linesWith('closing connection')).toEqual([]);
  });

  it('nodes that authenticate to each other log an authentication failure once, continue without that node, and let it rejoin', () => {
    const cluster = newCluster().start();
    expect(new Client(cluster, 1, 'node').createTopic('t')).toBe(0);
    const key = 'listener.name.controller.plain.sasl.jaas.config';
    cluster.restart(3, { [key]: plainAs('wrong') });
    waitForIsr(cluster, 't', 2);
    produce(cluster, 't', 'one');
    // In this time, the node's fetch timeout expires, and it tries both other voters repeatedly.
    cluster.runFor(10_000);
    const said = cluster.node(3).sim.linesWith('cannot connect to another node');
    const message =
      'cannot connect to another node: Authentication failed: Invalid username or password';
    expect(said.map((line) => line.message)).toEqual([message, message]);
    expect(said.map((line) => line.fields)).toEqual(
      expect.arrayContaining([{ node: 'node1:9093', listener: 'CONTROLLER' }]),
    );
    cluster.restart(3, { [key]: plainAs('node-secret') });
    waitForIsr(cluster, 't', 3);
  });
});

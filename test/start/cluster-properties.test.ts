import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { KafkaConfig } from '../../src/broker/core/config/kafka-config.ts';
import {
  findClusterDirectories,
  makeClusterDirectories,
} from '../../src/start/cluster-directories.ts';
import { layOut, memberProperties } from '../../src/start/cluster-properties.ts';
import { controllerCountOf } from '../../src/start/cluster-size.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const NONE: ReadonlyMap<string, string> = new Map();
const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg';

function configsOf(brokers: number, host = '127.0.0.1', overrides = NONE): KafkaConfig[] {
  const count = brokers + controllerCountOf(brokers);
  const ports = Array.from({ length: count }, (_, at) => 9092 + at);
  const layout = layOut(host, CLUSTER_ID, brokers, ports);
  return layout.members.map((member) => {
    const properties = memberProperties(layout, member, overrides);
    return new KafkaConfig(properties.set('log.dirs', `/d/broker-${member.nodeId}`));
  });
}

describe('the nodes of a local cluster', () => {
  it('local cluster nodes include an odd number of controllers, at most five', () => {
    const counts = [1, 2, 3, 4, 5, 6, 9].map((brokers) => {
      return configsOf(brokers).filter(({ isController }) => isController).length;
    });
    expect(counts).toEqual([1, 1, 3, 3, 5, 5, 5]);
  });

  it('local cluster nodes use the first ports for clients, and the following ports for controllers', () => {
    const [, second] = configsOf(3);
    expect(second!.brokerListeners[0]).toMatchObject({ host: '127.0.0.1', port: 9093 });
    expect(second!.controllerListeners[0]).toMatchObject({ host: '127.0.0.1', port: 9096 });
    expect(second!.quorumVoters).toEqual([
      { id: 1, host: '127.0.0.1', port: 9095 },
      { id: 2, host: '127.0.0.1', port: 9096 },
      { id: 3, host: '127.0.0.1', port: 9097 },
    ]);
  });

  it('local cluster nodes have admin servers on consecutive ports, or on free ports', () => {
    const portsOf = (listener: string): (number | undefined)[] =>
      configsOf(3, '127.0.0.1', new Map([['odradek.admin.listener', listener]])).map(
        ({ adminListener }) => adminListener?.port,
      );
    expect(portsOf('127.0.0.1:9644')).toEqual([9644, 9645, 9646]);
    expect(portsOf('[::1]:0')).toEqual([0, 0, 0]);
  });

  it('local cluster nodes default to a replication factor equal to the broker count, at most three', () => {
    for (const [brokers, replicas, minIsr] of [
      [1, 1, 1],
      [2, 2, 1],
      [3, 3, 2],
      [7, 3, 2],
    ] as const) {
      const [first] = configsOf(brokers);
      expect(first!.int('default.replication.factor')).toBe(replicas);
      expect(first!.int('offsets.topic.replication.factor')).toBe(replicas);
      expect(first!.int('transaction.state.log.min.isr')).toBe(minIsr);
      expect(first!.int('min.insync.replicas')).toBe(minIsr);
    }
  });

  it('local cluster nodes advertise localhost when they listen on all interfaces', () => {
    const [first] = configsOf(3, '0.0.0.0');
    expect(first!.brokerListeners[0]).toMatchObject({ host: '0.0.0.0', port: 9092 });
    expect(first!.advertisedListeners[0]).toMatchObject({ host: 'localhost', port: 9092 });
    expect(first!.quorumVoters[0]).toMatchObject({ host: 'localhost', port: 9095 });
  });

  it('local cluster nodes accept any config override, except for those that define the cluster', () => {
    const [first] = configsOf(3, '127.0.0.1', new Map([['min.insync.replicas', '1']]));
    expect(first!.int('min.insync.replicas')).toBe(1);
    expect(() => configsOf(3, '127.0.0.1', new Map([['process.roles', 'broker']]))).toThrow(
      'a local cluster sets this config itself for each broker',
    );
  });

  it('local cluster nodes require the inter-broker principal to be a super user if an authorizer is set', () => {
    const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
    const start = (superUsers: string, brokers = 3) => {
      const overrides = [
        ['authorizer.class.name', authorizer],
        ['super.users', superUsers],
      ] as const;
      return configsOf(brokers, '127.0.0.1', new Map(overrides));
    };
    expect(() => start('User:admin')).toThrow('must be a super user');
    expect(start('User:admin;User:ANONYMOUS')).toHaveLength(3);
    expect(start('User:admin', 1)).toHaveLength(1);
  });
});

describe('the directories of a local cluster', () => {
  it('local cluster directories determine the broker count and the cluster id', () => {
    const dataDir = temporaryDirectory();
    const directories = findClusterDirectories(dataDir, 3);
    expect(directories.clusterId).toBeNull();
    expect(directories.dataDirs).toEqual([1, 2, 3].map((id) => join(dataDir, `broker-${id}`)));
    expect(readdirSync(dataDir)).toEqual([]);
    makeClusterDirectories(directories.dataDirs);
    const text = `version=1\nnode.id=2\ncluster.id=${CLUSTER_ID}\n`;
    writeFileSync(join(dataDir, 'broker-2', 'meta.properties'), text);
    expect(findClusterDirectories(dataDir, 3).clusterId).toBe(CLUSTER_ID);
    for (const brokers of [1, 5]) {
      const why = `${dataDir} belongs to a cluster of 3 brokers, not ${brokers}`;
      expect(() => findClusterDirectories(dataDir, brokers)).toThrow(why);
    }
  });

  it('a local cluster keeps its size when a broker has lost its directory', () => {
    const dataDir = temporaryDirectory();
    const directories = findClusterDirectories(dataDir, 3);
    makeClusterDirectories(directories.dataDirs);
    rmSync(join(dataDir, 'broker-2'), { recursive: true });
    expect(findClusterDirectories(dataDir, 3)).toEqual(directories);
    expect(() => findClusterDirectories(dataDir, 2)).toThrow('a cluster of 3 brokers, not 2');
    makeClusterDirectories(directories.dataDirs);
    rmSync(join(dataDir, 'broker-3'), { recursive: true });
    expect(() => findClusterDirectories(dataDir, 3)).toThrow(
      'a cluster of 2 brokers, not 3; if broker-3 existed and was lost, create it as an empty directory',
    );
  });

  it('local cluster directories are not created inside the data directory of a single broker', () => {
    const dataDir = temporaryDirectory();
    mkdirSync(dataDir, { recursive: true });
    writeFileSync(join(dataDir, 'meta.properties'), '');
    expect(() => findClusterDirectories(dataDir, 3)).toThrow(
      `${dataDir} is the data directory of a single broker: choose another directory`,
    );
  });
});

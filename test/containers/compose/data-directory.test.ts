import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { brokerDataDirs } from '../../../src/containers/compose/data-directory.ts';
import { clusterName, dataDirName } from '../../../src/containers/stack/brokers/data-dir-names.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { plan, ZOOKEEPER } from '../docker/planned-project.ts';

it.each([
  'export KAFKA_ZOOKEEPER_CONNECT=zk:2181/shop; /etc/confluent/docker/run',
  'KAFKA_ZOOKEEPER_CONNECT="zk:2181/shop" /etc/confluent/docker/run',
  'kafka-server-start /etc/kafka/server.properties --override zookeeper.connect=zk:2181/shop',
])('a stack owns the cluster whose chroot its command sets: %s', (script) => {
  const kafka = { image: 'confluentinc/cp-kafka:7.4.0', command: ['bash', '-c', script] };
  const dataDir = temporaryDirectory();
  const [own = '', other = ''] = ['shop', 'other'].map((it) =>
    join(dataDir, dataDirName(clusterName('zk', it))),
  );
  for (const path of [own, other]) mkdirSync(path);
  expect(brokerDataDirs(dataDir, plan({ zk: ZOOKEEPER, kafka }).project)).toEqual([own]);
});

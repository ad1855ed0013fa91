import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { composeDataDirs } from '../../../src/cli/compose/start-compose.ts';
import {
  brokerDataDirs,
  createDataDir,
  defaultDataDir,
} from '../../../src/containers/compose/data-directory.ts';
import { clusterName, dataDirName } from '../../../src/containers/stack/brokers/data-dir-names.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { broker, plan, ZOOKEEPER } from '../docker/planned-project.ts';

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

it("a stack owns the directories of its services, also without their profiles, and no other's", () => {
  const kafka = { image: 'apache/kafka' };
  const { project } = plan({ kafka, 'kafka.b': { ...kafka, profiles: ['b'] }, c: kafka });
  const dataDir = temporaryDirectory();
  const own = ['cluster-kafka', 'kafka', 'kafka_b'];
  for (const it of [...own, 'kafka2', 'kaf', 'cluster-kafkashop']) mkdirSync(join(dataDir, it));
  writeFileSync(join(dataDir, 'c'), '');
  expect(brokerDataDirs(dataDir, project).sort()).toEqual(own.map((it) => join(dataDir, it)));
});

it.each([
  ['compose.yaml', 'shop', 'shop'],
  ['docker-compose.yml', '', 'default'],
  ['docker-compose-ssl.yml', 'shop', 'shop.ssl'],
  ['compose.ci.yaml', 'shop', 'shop.ci'],
  ['my-compose.yaml', 'shop', 'shop.my-compose'],
])('the stack of %s in the project "%s" has its data in %s', (file, name, expected) => {
  const project = { directory: 'top', name, files: [file, 'override.yaml'] };
  expect(defaultDataDir(project as never)).toBe(join('top', 'odradek-compose-data', expected));
});

it.each<[object, boolean]>([
  [{}, true],
  [{ memory: true }, false],
  [{ testing: true }, false],
  [{ override: ['odradek.memory=true'] }, false],
])("--fresh with %j empties the stack's directories on disk: %s", (options, isEmptied) => {
  const directory = join(temporaryDirectory(), 'shop');
  const own = join(directory, 'odradek-compose-data', 'shop', 'cluster-zkshop');
  mkdirSync(own, { recursive: true });
  const kafka = broker('kafka', { KAFKA_ZOOKEEPER_CONNECT: 'zk:2181/shop' });
  const file = join(directory, 'compose.yaml');
  writeFileSync(file, JSON.stringify({ name: 'shop', services: { zk: ZOOKEEPER, kafka } }));
  const found = composeDataDirs({ compose: [file], override: [], ...options });
  expect(found).toEqual(isEmptied ? [own] : []);
});

it.each([
  ['odradek-compose-data', ['.gitignore', 'shop']],
  ['named', ['shop']],
])('the new folder %s gets %j', (name, expected) => {
  const folder = join(temporaryDirectory(), name);
  createDataDir(join(folder, 'shop'));
  expect(readdirSync(folder).sort()).toEqual(expected);
});

it.each(['memory', 'testing'])('a stack refuses --data-dir beside --%s', (option) => {
  const directory = temporaryDirectory();
  const file = join(directory, 'compose.yaml');
  writeFileSync(file, JSON.stringify({ services: { kafka: { image: 'apache/kafka' } } }));
  const options = { compose: [file], override: [], dataDir: directory, [option]: true };
  expect(() => composeDataDirs(options)).toThrow('--data-dir does not apply');
});

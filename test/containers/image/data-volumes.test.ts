import { expect, it } from 'vitest';
import { parseMounts } from '../../../src/containers/image/container-files.ts';
import { translate } from './fake-container.ts';

const FORMATTED = 'version=1\ncluster.id=a';

it.each([
  ['/bitnami', '/bitnami/kafka/data'],
  ['/bitnami/kafka/data', '/bitnami/kafka/data'],
  ['/kafka', '/kafka/kafka-logs'],
  ['/tmp/kafka-logs', '/tmp/kafka-logs'],
  ['/var/lib/kafka', '/var/lib/kafka/kafka-logs'],
  ['/var/lib/kafka/data', '/var/lib/kafka/data'],
])('a new container keeps its data on a volume at %s', (volume, dataDir) => {
  const { config, warnings } = translate({}, {}, { volumes: [volume] });
  expect([config.logDirs, warnings]).toEqual([[dataDir], '']);
});

it.each([
  [
    'the default directory holds data',
    { '/var/lib/kafka/data/meta.properties': FORMATTED },
    false,
    'set KAFKA_LOG_DIRS=/kafka/kafka-logs',
  ],
  ['it is not writable', {}, true, 'cannot write to /kafka/kafka-logs'],
  [
    'it has the data of a ZooKeeper cluster',
    { '/kafka/kafka-logs/meta.properties': 'version=0' },
    false,
    'in ZooKeeper',
  ],
])('a volume is reported as unused if %s', (_, files, isReadOnly, reason) => {
  const { config, warnings } = translate({}, files, { volumes: ['/kafka'], isReadOnly });
  expect(config.logDirs).toEqual(['/var/lib/kafka/data']);
  expect(warnings).toMatch(/^the volume at \/kafka is not used/);
  expect(warnings).toContain(reason);
});

it('a volume is reported as unused if the data is in a directory with a longer name', () => {
  const { warnings } = translate({ KAFKA_LOG_DIRS: '/kafka2/logs' }, {}, { volumes: ['/kafka'] });
  expect(warnings).toContain('the volume at /kafka is not used');
});

it("Bitnami's data is not passed over, even if it is not writable", () => {
  const files = { '/bitnami/kafka/data/meta.properties': FORMATTED };
  const { config } = translate({}, files, { volumes: ['/bitnami'], isReadOnly: true });
  expect(config.logDirs).toEqual(['/bitnami/kafka/data']);
});

it('a volume that KAFKA_LOG_DIRS misses is reported, unless it is the anonymous one of the image', () => {
  const variables = { KAFKA_LOG_DIRS: '/tmp/kraft-combined-logs' };
  expect(translate(variables).warnings).toBe('');
  expect(translate(variables, {}, { volumes: ['/var/lib/kafka/data'] }).warnings).toContain(
    'the volume at /var/lib/kafka/data is not used: the data is in /tmp/kraft-combined-logs',
  );
});

it('a directory of scripts at /kafka is no data volume', () => {
  const { config, warnings } = translate({}, { '/kafka/setup.sh': '' }, { volumes: ['/kafka'] });
  expect([config.logDirs, warnings]).toEqual([['/var/lib/kafka/data'], '']);
});

it('the mount table tells named volumes from anonymous ones', () => {
  const line = (name: string, path: string): string =>
    `90 80 254:0 /var/lib/docker/volumes/${name}/_data ${path} rw - ext4 /dev/vda rw\n`;
  expect(parseMounts(line('shop_data', '/bitnami') + line('ab'.repeat(32), '/x'))).toEqual([
    { path: '/bitnami', isAnonymous: false },
    { path: '/x', isAnonymous: true },
  ]);
});

it("the data that wurstmeister's image keeps under a host name is reported as not opened", () => {
  const files = {
    '/kafka/kafka-logs-3f2a/meta.properties': 'version=0',
    '/kafka/kafka-logs-empty/.lock': '',
    '/kafka/kafka-logs-backup.tar': '',
  };
  const { config, warnings } = translate({}, files, { volumes: ['/kafka'] });
  expect(config.logDirs).toEqual(['/kafka/kafka-logs']);
  expect(warnings).toBe(
    'the data in /kafka/kafka-logs-3f2a is not opened: the broker uses /kafka/kafka-logs. It holds the data of a broker whose metadata is in ZooKeeper',
  );
  const own = { '/kafka/kafka-logs-3f2a/meta.properties': FORMATTED };
  const variables = { KAFKA_LOG_DIRS: '/kafka/kafka-logs-3f2a' };
  expect(translate(variables, own, { volumes: ['/kafka'] }).warnings).toBe('');
});

it('an unreadable directory under a host name is reported as not opened', () => {
  const unreadable = '/kafka/kafka-logs-3f2a';
  const files = { [`${unreadable}/meta.properties`]: FORMATTED };
  expect(translate({}, files, { volumes: ['/kafka'], unreadable }).warnings).toBe(
    `the data in ${unreadable} is not opened: the broker uses /kafka/kafka-logs. The container's user cannot write to ${unreadable}: give it to user 1000, or run the container as its owner`,
  );
});

it('an unreadable meta.properties in a directory that is not opened does not fail startup', () => {
  const unreadable = '/kafka/kafka-logs-3f2a/meta.properties';
  const machine = { volumes: ['/kafka'], unreadable };
  expect(translate({}, { [unreadable]: FORMATTED }, machine).warnings).toBe(
    `the data in /kafka/kafka-logs-3f2a is not opened: the broker uses /kafka/kafka-logs. The container cannot inspect it: cannot read ${unreadable}: EACCES`,
  );
});

it('a forced log directory takes precedence over every config and over stored data', () => {
  const environment = { KAFKA_LOG_DIRS: '/a,/b', KAFKA_METADATA_LOG_DIR: '/c' };
  const files = { '/var/lib/kafka/data/meta.properties': FORMATTED };
  for (const variables of [environment, {}]) {
    const { config, warnings } = translate(variables, files, {
      volumes: ['/bitnami'],
      forcedLogDir: '/own',
    });
    expect([config.logDirs, config.metadataLogDir, warnings]).toEqual([['/own'], '/own', '']);
  }
});

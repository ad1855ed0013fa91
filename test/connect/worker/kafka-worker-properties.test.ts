import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readKafkaWorkerSettings } from '../../../src/cli/connect/kafka-worker-properties.ts';
import { FileOffsetStore } from '../../../src/connect/worker/offsets/file-offset-store.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const read = (args: object, variables = {}) =>
  readKafkaWorkerSettings(
    { files: [], bootstrapServer: 'kafka:9092', ...args },
    { ODRADEK_CACHE: import.meta.dirname, ...variables },
  );

it("Kafka's worker gets neither the group nor the listeners of Odradek's worker", () => {
  const { properties, ignored } = read(
    { plugin: [tmpdir()] },
    {
      CONNECT_GROUP_ID: 'g',
      CONNECT_ADMIN_LISTENERS: 'http://:8083',
      CONNECT_OFFSET_STORAGE_TOPIC: 'offsets',
      CONNECT_OFFSET_STORAGE_FILE_FILENAME: 'kept',
    },
  );
  expect(ignored).toEqual(['group.id', 'admin.listeners', 'offset.storage.topic']);
  expect(ignored.filter((name) => properties.has(name))).toEqual([]);
  expect(properties.get('offset.storage.file.filename')).toBe('kept');
  expect(properties.get('plugin.path')).toBe(tmpdir());
});

it("the tasks of Kafka's worker inherit its credentials unless they have their own", () => {
  const { properties } = read(
    { user: 'alice:sesame' },
    { CONNECT_PRODUCER_SASL_JAAS_CONFIG: 'own' },
  );
  expect(properties.get('consumer.sasl.jaas.config')).toContain('sesame');
  expect(properties.get('producer.sasl.jaas.config')).toBe('own');
});

it("--tls-ca replaces the whole trust store of Kafka's worker", () => {
  const { properties } = read(
    { tlsCa: 'ca.pem' },
    { CONNECT_SSL_TRUSTSTORE_LOCATION: 'ca.jks', CONNECT_SSL_TRUSTSTORE_PASSWORD: 'sesame' },
  );
  expect(properties.get('ssl.truststore.location')).toBe('ca.pem');
  expect(properties.has('ssl.truststore.password')).toBe(false);
});

it("Kafka's worker gets its own offsets file, but not that of Odradek's worker", async () => {
  const directory = temporaryDirectory();
  const path = join(directory, 'offsets');
  const readWithFile = () => read({}, { CONNECT_OFFSET_STORAGE_FILE_FILENAME: path });
  await FileOffsetStore.open(path);
  expect(readWithFile).toThrow('set offset.storage.file.filename to another file');
  writeFileSync(path, Buffer.from('aced0005', 'hex'));
  expect(readWithFile).not.toThrow();
});

it.each([
  [{ groupId: 'g' }, {}, '--group-id does not apply'],
  [{ host: '0.0.0.0' }, {}, '--host does not apply'],
  [{ plugin: [import.meta.filename] }, {}, 'expected a jar or a directory'],
  [{ plugin: ['absent'] }, {}, 'absent does not exist'],
  [{}, { CONNECT_EXACTLY_ONCE_SOURCE_SUPPORT: 'enabled' }, 'runs standalone'],
])(
  "the command for Kafka's worker refuses what it cannot apply (%#)",
  (args, variables, message) => {
    expect(() => read(args, variables)).toThrow(message);
  },
);

import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { KAFKA_TOOL_NAMES, loadKafkaTool } from '../../../src/cli/kafka-tools/tools.ts';
import { findImage } from '../../../src/containers/image/images.ts';
import { daemonUrls } from '../../../src/containers/testcontainers/daemon.ts';
import { KAFKA_RELEASE } from '../../../src/protocol/generated/kafka-version.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

it.each([
  ['confluentinc/cp-kafka:7.5.0', '3.5'],
  ['confluentinc/cp-kafka:8.1.0.arm64', '4.1'],
  ['confluentinc/cp-kafka:5.4.3', '3.0'],
  ['mirror.example:5000/hub/apache/kafka-native:3.8.0@sha256:00', '3.8'],
  ['bitnami/kafka:3', '3.9'],
  ['apache/kafka:99.0.0', KAFKA_RELEASE],
  ['mirror.example:5000/apache/kafka', KAFKA_RELEASE],
  ['docker.redpanda.com/redpandadata/redpanda:v23.1.7', '3.0'],
  ['redpandadata/redpanda:v25.2.1', '3.9'],
  ['redpandadata/redpanda', '3.9'],
  ['confluentinc/cp-ksqldb-server:7.5.0', undefined],
  ['my-apache/kafka', undefined],
])('the image %s stands for the release %s', (image, release) => {
  expect(findImage(image)?.release).toBe(release);
});

it("DOCKER_HOST excludes every other daemon, and Docker's context precedes the default sockets", () => {
  const home = temporaryDirectory();
  const meta = join(home, '.docker/contexts/meta', createHash('sha256').update('vm').digest('hex'));
  mkdirSync(meta, { recursive: true });
  writeFileSync(join(meta, 'meta.json'), '{"Endpoints":{"docker":{"Host":"unix://vm"}}}');
  writeFileSync(join(home, '.docker/config.json'), '{"currentContext":"vm"}');
  expect(daemonUrls({}, home)[0]).toBe('unix://vm');
  expect(daemonUrls({ DOCKER_HOST: 'unix://own' }, home)).toEqual(['unix://own']);
});

it('every option of a tool that takes a file declares it, so that exec reads it from the container', async () => {
  const tools = await Promise.all(KAFKA_TOOL_NAMES.map(loadKafkaTool));
  const undeclared = tools
    .flatMap(({ options }) => Object.entries(options))
    .filter(
      ([name, it]) =>
        typeof it !== 'string' && it[0] !== 'file' && /^\S*file\b| file\b/.test(`${name} ${it}`),
    );
  expect(undeclared).toEqual([]);
});

// Tests the mounts that hold Kafka's data and also something else, and the services that still reach that data.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { BASE_IMAGE } from '../daemon.js';
import { OLDEST_COMPOSE, Project } from './project.js';
import { buildStubs, STUB_KAFKA } from './stub-kafka.js';

export const mountCases = [
  ["a config, a script and seed data beside Kafka's data", () => playMixedMount()],
  ["files beside Kafka's data, with the oldest Compose", () => playMixedMount(OLDEST_COMPOSE)],
  ['run names a broker that keeps its image', nameKeptBroker],
].map(([name, play]) => ({ name: `odradek compose: ${name}`, run: play }));

async function playMixedMount(composeVersion) {
  const image = 'bitnami/kafka:3.6';
  const services = {
    queue: { image, volumes: ['./queue:/bitnami/kafka'] },
    seed: {
      image,
      profiles: ['tools'],
      depends_on: ['queue'],
      volumes: ['./queue:/scripts'],
      command: 'bash /scripts/seed.sh',
    },
    backup: { image: BASE_IMAGE, volumes: ['./queue/data:/source'], command: 'true' },
  };
  const files = {
    'compose.yaml': { services },
    'queue/config/server.properties': 'num.partitions=6\n',
    'queue/data/meta.properties': 'real',
    'queue/seed/parcels.txt': 'first\n',
    'queue/seed.sh': `set -e
      kafka-console-producer.sh -bootstrap-server queue:9092 -topic parcels </scripts/seed/parcels.txt
      kafka-console-consumer.sh --bootstrap-server queue:9092 --topic parcels --from-beginning --max-messages 1
      kafka-topics.sh --bootstrap-server queue:9092 --describe --topic parcels
      ls -R /scripts; touch /scripts/seed/new || true`,
  };
  await new Project(files, composeVersion).use(async (project) => {
    const table = await project.odradek('up --detach');
    assert.match(table, /^backup .* still mounts Kafka's data at \/source$/m);
    assert.doesNotMatch(table, /odradek: warning/);
    const output = await project.odradek('run --rm seed');
    for (const it of [/^first$/m, /PartitionCount: 6/, /Read-only file system/])
      assert.match(output, it);
    assert.doesNotMatch(output, /meta\.properties/);
    assert.doesNotMatch(await project.odradek('exec -T queue ls -R /bitnami'), /meta\.properties/);
    assert.equal(
      readFileSync(join(project.directory, 'queue/data/meta.properties'), 'utf8'),
      'real',
    );
  });
}

async function nameKeptBroker() {
  await buildStubs();
  const services = {
    queue: { image: STUB_KAFKA, volumes: ['./server.properties:/etc/kafka/server.properties'] },
    shop: { image: BASE_IMAGE, depends_on: ['queue'] },
  };
  await new Project({ 'compose.yaml': { services }, 'server.properties': '' }).use(
    async (project) => {
      assert.match(
        await project.odradek('run --rm shop true'),
        /^odradek: queue runs real Kafka, because it has its own \/etc\/kafka\/server.properties$/m,
      );
    },
  );
}

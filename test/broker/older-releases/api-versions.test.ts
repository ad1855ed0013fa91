/** Compares ApiVersions with the recorded response of a KRaft broker of the same release. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { apiName } from '../../../src/protocol/api-keys.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';

it.each([
  ['3.0.0', { extra: ['DescribeQuorum 0-0'], missing: ['Envelope 0-0'] }],
  ['3.6.0', { extra: [], missing: [] }],
  ['3.9.2', { extra: [], missing: [] }],
])('advertises the lowest and highest API versions of Apache Kafka %s', (version, differences) => {
  const file = new URL(
    `../../fixtures/older-releases/api-versions-${version}.txt`,
    import.meta.url,
  );
  const recorded = readFileSync(file, 'utf8').trim().split('\n');
  const own = new SimBroker({ properties: { 'odradek.kafka.version': version } })
    .requestOnce('ApiVersions', 0, {})
    .apiKeys.map((it) => `${apiName(it.apiKey)} ${it.minVersion}-${it.maxVersion}`);
  expect({
    extra: own.filter((it) => !recorded.includes(it)),
    missing: recorded.filter((it) => !own.includes(it)),
  }).toEqual(differences);
});

/** Compares topology resolution with Apache Kafka's results (test/fixtures/groups/streams). */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import {
  configureTopology,
  findTopologyError,
  type Subtopology,
  type Topology,
} from '../../../../../src/broker/core/group/streams/topology.ts';

type Answer = {
  readonly topology: Topology;
  readonly countByTopic: Record<string, number>;
  /** The status code and detail. */
  readonly status?: string;
  readonly numberOfTasks?: Record<string, number>;
  /** For each topic: its name, partition count, replication factor and configs. */
  readonly internalTopicsToCreate?: string[];
  /** The error message if the topology is invalid whatever topics exist. */
  readonly error?: string;
};

const file = new URL('../../../../fixtures/groups/streams/topologies.jsonl.gz', import.meta.url);
const ANSWERS: Answer[] = gunzipSync(readFileSync(file))
  .toString()
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line));

it.each(ANSWERS.map((answer, line) => ({ line, answer })))(
  'resolves topology $line as Apache Kafka does',
  ({ answer }) => {
    const { topology, countByTopic, error } = answer;
    const configured = configureTopology(topology, (topic) => countByTopic[topic]);
    if (error !== undefined) {
      expect(findTopologyError(topology)).toBe(error);
      expect(configured).toMatchObject({ subtopologyById: null, status: { statusDetail: error } });
      return;
    }
    const { subtopologyById, status, internalTopicsToCreate } = configured;
    const counts = [...(subtopologyById ?? [])].map(([id, it]) => [id, it.numberOfTasks]);
    expect({
      status: status === null ? undefined : `${status.statusCode} ${status.statusDetail}`,
      numberOfTasks: subtopologyById === null ? undefined : Object.fromEntries(counts),
      internalTopicsToCreate: internalTopicsToCreate.map((it) =>
        [
          it.name,
          it.numPartitions,
          it.replicationFactor,
          ...it.configs.map(({ name, value }) => `${name}=${value}`),
        ].join(' '),
      ),
    }).toEqual({
      status: answer.status,
      numberOfTasks: answer.numberOfTasks,
      internalTopicsToCreate: answer.internalTopicsToCreate,
    });
    if (subtopologyById !== null) expect(findTopologyError(topology)).toBeNull();
  },
);

function subtopology(id: number, reads: string, writes: string): Subtopology {
  const topic = { name: reads, partitions: 0, replicationFactor: 0, topicConfigs: [] };
  return {
    subtopologyId: `${id}`,
    sourceTopics: id === 0 ? ['in'] : [],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [writes],
    repartitionSourceTopics: id === 0 ? [] : [topic],
    copartitionGroups: [],
  };
}

it('resolves a long chain of subtopologies listed in reverse order', () => {
  const size = 5000;
  const chain = Array.from({ length: size }, (_, i) => subtopology(i, `t${i - 1}`, `t${i}`));
  const topology = { epoch: 0, subtopologies: chain.reverse() as Topology['subtopologies'] };
  const configured = configureTopology(topology, (topic) => (topic === 'in' ? 3 : undefined));
  expect(configured.subtopologyById?.get(`${size - 1}`)?.numberOfTasks).toBe(3);
  expect(findTopologyError(topology)).toBeNull();
});

it('refuses a repartition topic with a negative partition count', () => {
  const [first, second] = [subtopology(0, '', 't0'), subtopology(1, 't0', 't1')];
  const [topic] = second.repartitionSourceTopics;
  const repartitionSourceTopics = [{ ...topic!, partitions: -2 }];
  const subtopologies = [first, { ...second, repartitionSourceTopics }];
  expect(findTopologyError({ epoch: 0, subtopologies })).toBe(
    'Repartition topic t0 must have at least one partition, or 0 to derive the count from the topology, but it is set to -2.',
  );
});

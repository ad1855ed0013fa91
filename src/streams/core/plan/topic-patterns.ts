import { TopologyError } from '../errors.ts';
import type { SourceTopic } from './graph.ts';
import type { Topology } from './topology.ts';

/**
 * Returns the topics among `names` that each pattern of a topology stands for, in alphabetical order. Kafka's internal
 * topics and those that the application uses in another way are left out, so that a pattern causes no cycle.
 *
 * @throws {TopologyError} If a pattern matches no topic, or a topic matches two patterns.
 */
export function matchPatterns(
  topology: Topology,
  names: Iterable<string>,
): Map<SourceTopic['topic'], string[]> {
  const { inputTopics, outputTopics, internalTopics, patterns } = topology;
  const used = new Set([...inputTopics, ...outputTopics, ...internalTopics.map((it) => it.name)]);
  const candidates = [...names].filter((it) => !used.has(it) && !it.startsWith('__')).sort();
  const matched = new Set<string>();
  const matches = patterns.map(({ topic: text, pattern }): [string, string[]] => {
    const whole = new RegExp(`^(?:${pattern!.source})$`, pattern!.flags.replace(/[gy]/g, ''));
    const topics = candidates.filter((it) => whole.test(it));
    if (topics.length === 0) throw new TopologyError(`no input topic matches the pattern ${text}`);
    for (const topic of topics) {
      if (matched.has(topic)) throw new TopologyError(`topic "${topic}" matches two patterns`);
      matched.add(topic);
    }
    return [text, topics];
  });
  return new Map(matches);
}

/**
 * Matches one regular expression against all topic names in slices, because a client can send an arbitrarily expensive
 * expression. Topics created during a match are picked up by the next one.
 */
import { compileRe2 } from '../../../../base/text/patterns/re2.ts';
import type { Decision, RegexMatching, RegexReader } from '../group-state.ts';

/**
 * The number of topic name characters matched against a regex in one step. The most expensive expressions take 0.1
 * microseconds per character, typical ones 0.01.
 */
const SLICE_CHARS = 20_000;
/**
 * The maximum total size of the topic names that a regex resolves to, so that their record fits in the default
 * `max.message.bytes`.
 */
const TOPIC_NAMES_BYTES_MAX = 1_000_000;
/** The maximum size of the length prefix of a topic name, which is encoded as a compact string. */
const LENGTH_BYTES = 3;

export function startMatching(
  { soft }: Decision,
  pattern: string,
  reader: RegexReader | null,
): RegexMatching {
  const compiled = compileRe2(pattern);
  const isNone = typeof compiled === 'string';
  return {
    pattern,
    compiled: isNone ? null : compiled,
    reader,
    version: soft.cluster.version,
    names: isNone ? [] : soft.cluster.topicNames(),
    position: 0,
    matched: [],
  };
}

/**
 * Tests the next topic names, about `SLICE_CHARS` characters in total, against the regex. Returns true when no names
 * are left to test.
 */
export function matchSlice({ soft }: Decision, matching: RegexMatching): boolean {
  const { compiled, reader, names, matched } = matching;
  if (compiled === null) return true;
  for (let chars = 0; chars < SLICE_CHARS; matching.position++) {
    const name = names[matching.position];
    if (name === undefined) return true;
    chars += name.length;
    if (!compiled.matches(name)) continue;
    if (reader === null || soft.cluster.mayDescribe(reader, name)) matched.push(name);
  }
  return matching.position === names.length;
}

/**
 * Returns the matched topics, sorted by name and truncated to what fits in one record. An oversized record would be
 * rejected and then produced again on every heartbeat.
 */
export function matchedTopics({ matched }: RegexMatching): string[] {
  const topics = matched.sort();
  let sizeBytes = 0;
  const end = topics.findIndex((name) => {
    sizeBytes += name.length + LENGTH_BYTES;
    return sizeBytes > TOPIC_NAMES_BYTES_MAX;
  });
  return end < 0 ? topics : topics.slice(0, end);
}

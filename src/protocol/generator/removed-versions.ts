/**
 * Extends a message table by the API versions that older releases have and the latest one lacks (KIP-896). The codecs
 * then cover those versions, but each `Api` keeps the latest release's `minVersion`.
 */

/** The fields that Kafka deleted with their versions, by file. Each has the line that follows it. */
const REMOVED_FIELDS: readonly (readonly [file: string, field: string, before: RegExp])[] = [
  ['describe-configs.schema', 'isDefault bool 0', /^ +configSource /m],
  ['list-offsets.schema', 'maxNumOffsets int32 0 = 1', /^ +timeoutMs /m],
  ['list-offsets.schema', 'oldStyleOffsets []int64 0', /^ +timestamp +int64 +1\+/m],
  ['offset-commit.schema', 'commitTimestamp int64 1 = -1', /^ +committedMetadata /m],
];
/** All removed fields belong to a struct at the third level. */
const INDENT = '      ';

/** Returns the text of a `.schema` file with every version that `releases`, the text of `releases.table`, lists. */
export function withRemovedVersions(file: string, schema: string, releases: string): string {
  let text = schema.replace(/^(api (\d+) \w+) (\d+)(?:-(\d+))?/m, (_, head, key, first, last) => {
    const lowest = releases.match(new RegExp(`(?<= ${key}:)\\d+`, 'g')) ?? [];
    return `${head} ${Math.min(first, ...lowest.map(Number))}-${last ?? first}`;
  });
  for (const [owner, field, before] of REMOVED_FIELDS) {
    if (owner !== file) continue;
    if (!before.test(text)) throw new Error(`cannot place the removed field ${field}`);
    text = text.replace(before, `${INDENT}${field} removed\n$&`);
  }
  return text;
}

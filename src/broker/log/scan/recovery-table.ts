/**
 * Decides what a hole in a log means. `segment-scan.ts` surveys the facts, and its callers apply the verdict: startup, the
 * scrubber, a suspicious read, an upload, a repair and `odradek verify`.
 *
 * Exactly one row matches each combination of facts, so their order does not matter. To add a rule, narrow the row that
 * covers the case today, and add a row. `recovery-table.test.ts` names any combination with no row or with two.
 */
import { type Cell, findRow } from '../../../base/collections/decision-table.ts';

/** The values of each fact. */
export const FACTS = {
  log: ['partition', 'metadata'],
  /**
   * What the file has in place of the batches. `none`: no bytes. `torn`: the zeros or the short file that a power loss leaves.
   * `oldFormat`: an intact message from before Kafka 0.11. `other`: any other bytes.
   */
  bytes: ['none', 'torn', 'other', 'oldFormat'],
  /**
   * What tells where the missing offsets end. `known`: a later batch or segment, a clean shutdown, or the damaged batch's own
   * header. `empty`: one of these, and no offset is missing. `claimed`: only a base offset that may have moved, which no
   * CRC covers. A checkpoint at that batch's end makes it `confirmed`, and one where it would end without the hole `refuted`.
   */
  end: ['known', 'empty', 'claimed', 'confirmed', 'refuted', 'unknown'],
  /** Whether the offsets are beyond the reach of a power loss. On a running broker and after a clean shutdown, all are. */
  flushed: ['yes', 'partly', 'no'],
  /**
   * The strongest reason why the offsets may be absent, in this order. `deleted`: they are below the log start offset, or were
   * truncated. `lost`: an earlier startup has recorded their loss. `compacted`: the cleaner's checkpoint or the gap file covers
   * them. `otherGaps`: the segment has gaps elsewhere, or a neighbor from a foreign writer has.
   * `policy`: the topic is compacted, or its config is not known yet.
   */
  excuse: ['deleted', 'lost', 'compacted', 'otherGaps', 'policy', 'none'],
  /** Whether an index file names a batch beyond the end of its `.log` file. */
  indexed: ['yes', 'no'],
  /** `foreign` at the first startup on files in Apache Kafka's format, which has no record of its gaps. */
  writer: ['own', 'foreign'],
} as const;

export type HoleFacts = { readonly [Fact in keyof typeof FACTS]: (typeof FACTS)[Fact][number] };

/**
 * - `harmless`: readers skip the offsets.
 * - `assumed`: the same, but startup records the gap as expected, because a later one will have less evidence.
 * - `lost`: startup removes the bytes, keeps the later batches, and records an offset gap. A follower copies the offsets again,
 *   and a leader reports them.
 * - `damaged`: the bytes stay, and readers get an error until another replica has supplied the records.
 * - `end`: startup truncates the log here. If a checkpoint was beyond, the broker reports a short log.
 * - `unsupported`: the files stay as they are, and readers get KAFKA_STORAGE_ERROR.
 *
 * Only startup removes bytes. A running broker treats `lost` and `end` as `damaged`. Invalid bytes cannot be skipped.
 */
export type Verdict = 'harmless' | 'assumed' | 'lost' | 'damaged' | 'end' | 'unsupported';

type Row = readonly [
  Cell<HoleFacts['log']>,
  Cell<HoleFacts['bytes']>,
  Cell<HoleFacts['end']>,
  Cell<HoleFacts['flushed']>,
  Cell<HoleFacts['excuse']>,
  Cell<HoleFacts['indexed']>,
  Cell<HoleFacts['writer']>,
  Verdict,
];

const INVALID = ['torn', 'other'] as const;
const BOUNDED = ['known', 'empty'] as const;
const OPEN = ['claimed', 'confirmed', 'refuted', 'unknown'] as const;
const BEGUN = ['yes', 'partly'] as const;
const UNSAFE = ['partly', 'no'] as const;
const DOUBTED = ['claimed', 'unknown'] as const;
/** The excuses that name the very offsets, and those that only make a gap more or less likely. */
const PROVEN = ['deleted', 'lost', 'compacted'] as const;
const UNPROVEN = ['otherGaps', 'policy', 'none'] as const;

// biome-ignore format: the columns are aligned.
export const RECOVERY_TABLE: readonly Row[] = [
  // log        bytes        end          flushed  excuse       indexed  writer     verdict
  ['*',         'oldFormat', '*',         '*',     '*',         '*',     '*',       'unsupported'],

  // The bytes of offsets 5 to 9 are invalid. A power loss explains only zeros or a short file, and only if unflushed.
  ['partition', INVALID,     BOUNDED,     BEGUN,   '*',         '*',     '*',       'damaged'],
  ['partition', 'other',     'known',     'no',    '*',         '*',     '*',       'damaged'],
  ['partition', 'torn',      'known',     'no',    '*',         '*',     '*',       'lost'],
  ['partition', INVALID,     'empty',     'no',    '*',         '*',     '*',       'lost'],
  // Nothing sound follows them, so no replica could be asked for a range.
  ['partition', INVALID,     OPEN,        '*',     '*',         '*',     '*',       'end'],

  // A segment ends with offset 4, and the next one begins at 10.
  ['partition', 'none',      BOUNDED,     '*',     'deleted',   '*',     '*',       'harmless'],
  ['partition', 'none',      BOUNDED,     'yes',   'lost',      '*',     '*',       'harmless'],
  ['partition', 'none',      BOUNDED,     UNSAFE,  'lost',      '*',     '*',       'lost'],
  // The index of the flushed segment names offset 7, so the file has lost its end.
  ['partition', 'none',      BOUNDED,     BEGUN,   'compacted', 'yes',   '*',       'damaged'],
  ['partition', 'none',      BOUNDED,     BEGUN,   UNPROVEN,    'yes',   '*',       'damaged'],
  // An unflushed index can be older than a truncation, and proves nothing.
  ['partition', 'none',      BOUNDED,     'no',    'compacted', 'yes',   '*',       'harmless'],
  ['partition', 'none',      BOUNDED,     '*',     'compacted', 'no',    '*',       'harmless'],
  ['partition', 'none',      BOUNDED,     'no',    UNPROVEN,    'yes',   '*',       'lost'],
  ['partition', 'none',      BOUNDED,     UNSAFE,  UNPROVEN,    'no',    '*',       'lost'],
  // Either compaction has removed the flushed offsets, or someone has removed their segment with its indexes.
  ['partition', 'none',      BOUNDED,     'yes',   'otherGaps', 'no',    'own',     'harmless'],
  ['partition', 'none',      BOUNDED,     'yes',   'otherGaps', 'no',    'foreign', 'assumed'],
  ['partition', 'none',      BOUNDED,     'yes',   'policy',    'no',    '*',       'harmless'],
  ['partition', 'none',      BOUNDED,     'yes',   'none',      'no',    '*',       'damaged'],

  // The last batch of the log follows offset 3, but says that it begins at 28.
  ['partition', 'none',      OPEN,        '*',     PROVEN,      '*',     '*',       'harmless'],
  ['partition', 'none',      'confirmed', '*',     UNPROVEN,    '*',     '*',       'assumed'],
  ['partition', 'none',      'refuted',   '*',     UNPROVEN,    '*',     '*',       'damaged'],
  ['partition', 'none',      DOUBTED,     '*',     'otherGaps', '*',     'own',     'harmless'],
  ['partition', 'none',      DOUBTED,     '*',     'otherGaps', '*',     'foreign', 'assumed'],
  ['partition', 'none',      DOUBTED,     '*',     'policy',    '*',     '*',       'damaged'],
  ['partition', 'none',      DOUBTED,     '*',     'none',      '*',     '*',       'damaged'],

  // The quorum commits nothing after an unflushed record. `storage/metadata-check.ts` has dealt with damage before.
  ['metadata',  INVALID,     '*',         '*',     '*',         '*',     '*',       'end'],
  ['metadata',  'none',      BOUNDED,     UNSAFE,  UNPROVEN,    '*',     '*',       'end'],
  ['metadata',  'none',      BOUNDED,     UNSAFE,  PROVEN,      '*',     '*',       'harmless'],
  ['metadata',  'none',      BOUNDED,     'yes',   '*',         '*',     '*',       'harmless'],
  ['metadata',  'none',      OPEN,        '*',     '*',         '*',     '*',       'harmless'],
];

export function judge({ log, bytes, end, flushed, excuse, indexed, writer }: HoleFacts): Verdict {
  return findRow(RECOVERY_TABLE, [log, bytes, end, flushed, excuse, indexed, writer])[7];
}

/** Recognizes the names of the files that a broker creates, so that a command can delete them and nothing else. */
import {
  CLEAN_SHUTDOWN_FILE,
  CLEANER_OFFSET_FILE,
  HIGH_WATERMARK_FILE,
  isPartitionFile,
  LOG_START_OFFSET_FILE,
  RECOVERY_POINT_FILE,
  TOPIC_ID_FILE,
} from '../broker/log/file-names.ts';
import { COMMITTED_OFFSET_FILE } from '../broker/quorum/committed-offset-file.ts';
import { JOURNAL_FILE } from '../broker/runtime/disk/pending-changes.ts';
import { FLUSHED_OFFSET_FILE } from '../broker/storage/flushed-offset.ts';
import { META_PROPERTIES_FILE } from '../broker/storage/meta-properties.ts';
import { QUORUM_STATE_FILE } from '../broker/storage/quorum-state.ts';
import { SHORT_LOG_FILE } from '../broker/storage/short-logs.ts';
import { BOOTSTRAP_CHECKPOINT_FILE } from '../broker/storage/storage-format.ts';

const NAMES = new Set([
  ...[CLEAN_SHUTDOWN_FILE, CLEANER_OFFSET_FILE, HIGH_WATERMARK_FILE, LOG_START_OFFSET_FILE],
  ...[RECOVERY_POINT_FILE, TOPIC_ID_FILE, SHORT_LOG_FILE, JOURNAL_FILE, META_PROPERTIES_FILE],
  ...[BOOTSTRAP_CHECKPOINT_FILE, QUORUM_STATE_FILE, COMMITTED_OFFSET_FILE, FLUSHED_OFFSET_FILE],
]);
const INTERIM_SUFFIXES = /(?:\.(?:tmp|part|partial|deleted|cleaned|swap|damaged))+$/;
/** Records that a follower has set aside. */
const SET_ASIDE_FILE = /^0\d{19}(?:\..+\.(?:committed|unconfirmed)\.log)?$/;

/** Returns whether a file of this name in a log directory or a partition's directory is a broker's. */
export function isOwnFile(name: string): boolean {
  const base = name.replace(INTERIM_SUFFIXES, '');
  return (
    NAMES.has(base) || SET_ASIDE_FILE.test(base) || isPartitionFile(base) || isPartitionFile(name)
  );
}

/** Recognizes the names of the files that a broker creates. */
import {
  CLEAN_SHUTDOWN_FILE,
  CLEANER_OFFSET_FILE,
  HIGH_WATERMARK_FILE,
  isPartitionFile,
  LOG_START_OFFSET_FILE,
  RECOVERY_POINT_FILE,
  TOPIC_ID_FILE,
} from '../../log/file-names.ts';
import { isSetAsideName } from '../../log/set-aside-file.ts';
import { COMMITTED_OFFSET_FILE } from '../../quorum/committed-offset-file.ts';
import { FLUSHED_OFFSET_FILE } from '../../storage/flushed-offset.ts';
import { META_PROPERTIES_FILE } from '../../storage/meta-properties.ts';
import { QUORUM_STATE_FILE } from '../../storage/quorum-state.ts';
import { SHORT_LOG_FILE } from '../../storage/short-logs.ts';
import { BOOTSTRAP_CHECKPOINT_FILE } from '../../storage/storage-format.ts';
import { JOURNAL_FILE } from './pending-changes.ts';

const LOG_DIR_NAMES: ReadonlySet<string> = new Set([
  ...[CLEAN_SHUTDOWN_FILE, CLEANER_OFFSET_FILE, HIGH_WATERMARK_FILE, LOG_START_OFFSET_FILE],
  ...[RECOVERY_POINT_FILE, TOPIC_ID_FILE, SHORT_LOG_FILE, JOURNAL_FILE, META_PROPERTIES_FILE],
  BOOTSTRAP_CHECKPOINT_FILE,
]);
const NAMES: ReadonlySet<string> = new Set([
  ...LOG_DIR_NAMES,
  QUORUM_STATE_FILE,
  COMMITTED_OFFSET_FILE,
  FLUSHED_OFFSET_FILE,
]);
const INTERIM_SUFFIXES = /(?:\.(?:tmp|part|partial|deleted|cleaned|swap|damaged))+$/;

/** Returns whether a broker creates a file of this name directly in a log directory, which may be a project's folder. */
export function isLogDirFile(name: string): boolean {
  return LOG_DIR_NAMES.has(name.replace(/\.tmp$/, '')) || isSetAsideName(name);
}

/** Returns whether a file of this name in a log directory or a partition's directory is a broker's. */
export function isOwnFile(name: string): boolean {
  const base = name.replace(INTERIM_SUFFIXES, '');
  return NAMES.has(base) || isSetAsideName(name) || isPartitionFile(base) || isPartitionFile(name);
}

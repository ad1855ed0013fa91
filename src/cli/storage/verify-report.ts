/** The text of `odradek verify`. A directory's damage precedes its logs, and the last line is the verdict. */

import { countText } from '../../base/text/plural.ts';
import { SNAPSHOT_SUFFIX } from '../../broker/log/file-names.ts';
import type { Drop } from '../../broker/runtime/offline/repair-directory.ts';
import type {
  LogSummary,
  VerificationResult,
} from '../../broker/runtime/offline/verify-directory.ts';
import { METADATA_PARTITION_DIRECTORY } from '../../broker/storage/storage-format.ts';
import { printLine } from '../output.ts';

export function printReport(results: readonly VerificationResult[], showsPlan: boolean): void {
  for (const result of results) {
    printDirectory(result);
    for (const drop of result.dropped ?? []) printLine(`  dropped ${describeDrop(drop)}`);
    if (showsPlan && result.problems.length > 0) printPlan(result.drops);
  }
  const damaged = results.filter((it) => it.problems.length > 0).map((it) => it.directory);
  if (damaged.length > 0) printLine(`damage found in ${damaged.join(', ')}`);
  else if (results.length > 1) printLine(`no damage found in ${results.length} directories`);
}

function printDirectory(result: VerificationResult): void {
  const { directory, isClean, logs, warnings, changes, problems } = result;
  const how = isClean ? 'clean shutdown' : 'unclean shutdown: startup will run log recovery';
  printLine(`${directory}: ${countText(logs.length, 'log')}${logs.length > 0 ? `, ${how}` : ''}`);
  for (const { path, problem } of problems) printLine(`  damaged: ${path}: ${problem}`);
  const listed = logs.filter((log) => !isUnusedInternal(log));
  for (const log of listed) {
    printLine(
      `  ${log.name}: offsets ${log.logStartOffset} to ${log.logEndOffset}, ` +
        `${countText(log.segments, 'segment')}, ${log.sizeBytes} bytes, flushed to ${log.recoveryPoint}`,
    );
  }
  if (listed.length < logs.length)
    printLine(`  ${countText(logs.length - listed.length, 'empty log')} of internal topics`);
  for (const warning of warnings) printLine(`  startup would warn: ${warning}`);
  for (const change of changes) printLine(`  startup would ${describeChange(change)}`);
  if (problems.length === 0) printLine('  every batch that startup would keep is valid');
}

/** Explains the removal of a producer snapshot, which is routine, and which no warning accompanies. */
export function describeChange(change: string): string {
  return change.startsWith('remove ') && change.endsWith(SNAPSHOT_SUFFIX)
    ? `${change} (a producer snapshot that startup does not use; it holds no records)`
    : change;
}

/** The metadata log is always listed, because its end offset selects the survivor of a lost cluster. */
function isUnusedInternal({ name, logEndOffset }: LogSummary): boolean {
  return logEndOffset === 0 && name.startsWith('__') && name !== METADATA_PARTITION_DIRECTORY;
}

function describeDrop({ path, startOffset, endOffset }: Drop): string {
  return `offsets ${startOffset} to ${endOffset - 1} of ${path}`;
}

function printPlan(drops: readonly Drop[]): void {
  for (const drop of drops) printLine(`  --execute would drop ${describeDrop(drop)}`);
  printLine(
    drops.length === 0
      ? '  --execute would drop no records'
      : '  If another replica or controller has these records, start the node instead: it copies them.\n' +
          '  A follower may find the damage only when its scrubber starts, 10 minutes after startup.',
  );
}

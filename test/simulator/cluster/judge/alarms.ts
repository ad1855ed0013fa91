/** In the calm mode, a node must report no loss or damage. Any warning or error that is not listed here is a false alarm. */
import type { Finding } from './findings.ts';
import { Violation } from './violation.ts';

const ORDINARY_WARNINGS: readonly RegExp[] = [
  // Another node is away.
  /^Node \d+ is waiting for the metadata quorum/,
  /^heartbeat to the controller failed/,
  /^controlled shutdown timed out waiting for the controller/,
  /^\S+ has no leader until a replica with all committed records is online/,
  /^cannot .* error=writing its metadata: (disconnected|LEADER_NOT_AVAILABLE|NOT_ENOUGH_REPLICAS|NOT_LEADER_OR_FOLLOWER)/,
  // The tier's metadata is fsynced, and some simulated disks take up to 300 ms for each file. The job is retried.
  /^cannot .* error=writing its metadata: REQUEST_TIMED_OUT/,
  // A virus scanner on Windows has a file open.
  /^Cannot \w+ \S+: another program may have it open/,
  // `SetAside` judges the directory.
  /belongs to (a deleted topic|no partition here); marking it as stray|is not loaded: it is marked as stray/,
];

/** The counterpart of REQUEST_TIMED_OUT on a node that leads the tier's metadata partition itself. */
const SLOW_DISK_WARNING = /^cannot .* error=its metadata was not read back in time/;

/** Judges a finding. Only the quorum's leader may raise one that is more than information, about a voter that is away. */
export function checkFinding(nodeId: number, level: string, finding: Finding): void {
  const { cause, sentence, records } = finding;
  if (level === 'info' || (cause === 'voterMissing' && finding.nodeId !== undefined)) return;
  throw new Violation(
    records?.partition ?? `node ${nodeId}`,
    `node ${nodeId} raises a false alarm: ${sentence}`,
  );
}

/** Judges a line of a node's log that is not a finding. */
export function checkLogLine(
  nodeId: number,
  level: string,
  text: string,
  hasSlowDisks = false,
): void {
  if (level === 'info') return;
  if (level === 'warn' && ORDINARY_WARNINGS.some((it) => it.test(text))) return;
  if (level === 'warn' && hasSlowDisks && SLOW_DISK_WARNING.test(text)) return;
  const subject = /\w+-\d+/.exec(text)?.[0] ?? `node ${nodeId}`;
  throw new Violation(subject, `node ${nodeId} raises a false alarm: ${text}`);
}

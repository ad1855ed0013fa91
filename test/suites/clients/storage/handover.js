// Moves a data directory between Odradek and Apache Kafka repeatedly. During each stay on a broker, java/Handover.java
// checks the existing data and adds more. Between stays the broker is stopped, and one transaction is rewound to its
// prepared state by truncating its last records. That imitates a crash, so the next startup also has to recover.
import { execFileSync, spawnSync } from 'node:child_process';
import {
  accessSync,
  closeSync,
  existsSync,
  ftruncateSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { CURRENT_KAFKA } from '../../../support/kafka-releases.js';
import { launcher } from '../../../support/process/odradek.js';
import { formatTarget, startTarget } from '../../../support/process/target.js';

const BATCH_OVERHEAD_BYTES = 12;
const ATTRIBUTES_AT = 21;
const CONTROL_BIT = 0x20;
/** The index of the stay that starts with a stale lock file: the second stay on Apache Kafka. */
const STAY_AFTER_KILL = 3;

const configs = {
  'log.retention.check.interval.ms': '300',
  'log.initial.task.delay.ms': '100',
  'log.cleaner.backoff.ms': '200',
  'log.segment.delete.delay.ms': '100',
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.num.partitions': '1',
};

/** Removes the last batch from a partition's newest segment. `isControl` says whether that must be a control batch. */
function cutLastBatch(directory, isControl) {
  const segments = readdirSync(directory).filter((name) => name.endsWith('.log'));
  const path = join(directory, segments.sort().at(-1));
  const bytes = readFileSync(path);
  let last = -1;
  for (let at = 0; at < bytes.length; at += BATCH_OVERHEAD_BYTES + bytes.readInt32BE(at + 8)) {
    last = at;
  }
  if (last < 0) throw new Error(`${path} is empty`);
  if (((bytes.readInt16BE(last + ATTRIBUTES_AT) & CONTROL_BIT) !== 0) !== isControl) {
    throw new Error(`the last batch of ${path} is not what was expected`);
  }
  const file = openSync(path, 'r+');
  ftruncateSync(file, last);
  closeSync(file);
}

/** Rewinds the transaction to the point where its outcome is logged, but its markers and its completion are not. */
function turnBackToPrepared(dataDir) {
  cutLastBatch(join(dataDir, '__transaction_state-0'), false);
  for (const partition of [0, 1]) cutLastBatch(join(dataDir, `prepared-${partition}`), true);
  rmSync(join(dataDir, '.kafka_cleanshutdown'));
}

/** Leaves a stale lock file, as a killed broker does. Apache Kafka locks that file without changing its contents. */
function leaveLock(dataDir) {
  const locking = new URL('../../../../dist/platform/files/directory-lock.js', import.meta.url);
  const program = `(await import('${locking}')).lockDirectories([process.argv[1]])`;
  execFileSync(process.execPath, ['--input-type=module', '-e', program, dataDir]);
  accessSync(join(dataDir, '.lock'));
}

/**
 * Checks that Odradek refuses a directory that Apache Kafka is using: two brokers would overwrite each other's records.
 */
function checkRefused(dataDir) {
  const args = [launcher, 'start', '--port', '0', '--data-dir', dataDir];
  const { status, stderr } = spawnSync(process.execPath, args, {
    encoding: 'utf8',
    timeout: 60_000,
  });
  if (status === 1 && stderr.includes(`${dataDir} is in use by process `)) return;
  throw new Error(`started where Apache Kafka runs, or ended with ${status}: ${stderr}`);
}

/** `formatter` is the kind of broker whose tool formats the directory. The first stay is on the suite's target. */
export async function runHandoverSuite(context, javaProgram, formatter, stayCount) {
  const dataDir = join(context.directory, 'data');
  const other = 'kafka';
  const stays = Array.from({ length: stayCount }, (_, stay) =>
    stay % 2 === 0 ? context.target : other,
  );
  // Without a tool, Odradek formats the directory at startup, for its own release.
  if (formatter === other || context.kafkaVersion !== CURRENT_KAFKA)
    await formatTarget(formatter, dataDir, context.kafkaVersion);
  for (const [stay, kind] of stays.entries()) {
    if (stay === STAY_AFTER_KILL) leaveLock(dataDir);
    // Apache Kafka compacts a log without updating this file, so Odradek relies on its removal.
    const tombstoneFile = join(dataDir, '__transaction_state-0', 'tombstones.deleted');
    if (kind === other && stay > 0) writeFileSync(tombstoneFile, '');
    const server = await startTarget(kind, dataDir, {
      configs,
      kafkaVersion: context.kafkaVersion,
    });
    context.server = server;
    if (kind === other) checkRefused(dataDir);
    if (existsSync(tombstoneFile)) throw new Error(`Apache Kafka has kept ${tombstoneFile}`);
    const isLast = stay === stays.length - 1;
    const more = isLast ? ['last'] : [];
    try {
      const name = `stay-${stay}-${kind}`;
      const passed = await context.runProgram(
        ...javaProgram('Handover', String(stay), name, ...more),
      );
      if (!passed) {
        console.log(`the end of the broker's log:\n${server.logTail()}`);
        return;
      }
    } finally {
      context.server = undefined;
      if (server.isRunning) await server.stop();
    }
    if (!isLast) turnBackToPrepared(dataDir);
  }
}

/** Implements `odradek stop`. */

import { UserError } from '../../base/user-error.ts';
import { bootstrapServersOf } from '../../start/addresses.ts';
import { findCrashed, forgetLastStart, readLastStart } from '../../start/detached/last-start.ts';
import { removeCrashed, stopBroker } from '../../start/detached/stop-broker.ts';
import { noBrokerError, type Running, select, withSurvey } from '../../start/detached/survey.ts';
import { readCrashedEntries, removeBrokerEntry } from '../../start/project/broker-entries.ts';
import { printLine, printNote } from '../output.ts';

/**
 * Stops the broker on `port`, all brokers, or by default those of this project: parallel CI jobs of one user must not
 * stop each other's brokers. It succeeds if none is running, as a cleanup step expects.
 */
export function stopDetached(port: number | undefined, isAll: boolean): Promise<void> {
  return withSurvey(printNote, async ({ running, crashed, silent }) => {
    // The choice comes first, because a crashed broker's entry hides the brokers of the directories above.
    const chosen = isAll ? running : select(running, port);
    if (port === undefined) for (const pid of crashed) forget(pid);
    const livePids = [...running.map(({ status }) => status.pid), ...silent];
    // The crashed brokers of other projects can still be restarted.
    for (const { status } of findCrashed(livePids, port)) forgetLastStart(status.pid);
    if (port === undefined) for (const { pid } of readCrashedEntries()) removeBrokerEntry(pid);
    for (const result of await Promise.allSettled(chosen.map((it) => stopOne(it, printLine)))) {
      if (result.status === 'rejected') throw result.reason;
    }
    if (silent.length > 0 && (isAll || chosen.length === 0)) {
      throw new UserError(`cannot stop process ${silent.join(', ')}, which does not respond`);
    }
    if (chosen.length > 0) return;
    const error = noBrokerError(running, port, 'pass a port, or --all');
    if (port !== undefined || running.length > 0) throw error;
    printNote(`odradek: ${error.message}`);
  });
}

export async function stopOne(broker: Running, print: (line: string) => void): Promise<void> {
  await stopBroker(broker);
  print(`odradek: stopped ${bootstrapServersOf(broker.status.brokers)}`);
}

/** Prints the end of a crashed broker's log, because a CI job has no other evidence. The broker may be another project's. */
function forget(pid: number): void {
  const tail = removeCrashed(pid);
  const evidence = tail === '' ? '' : `, and its log ends with:\n${tail}`;
  const [start] = readLastStart(pid);
  const place = start === undefined ? '' : ` in ${start.status.directory}`;
  printNote(`odradek: process ${pid}${place} had already failed or been killed${evidence}`);
}

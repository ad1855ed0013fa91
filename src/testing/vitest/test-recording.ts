/** The recording file of one test's broker. It is kept only if the test fails. */

import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { withoutLink } from '../../platform/files/symbolic-links.ts';
import { attemptOf, type FixtureTask } from './fixture-task.ts';

const NAME_LENGTH_MAX = 80;

/**
 * Returns the path of a test's recording, such as `recordings/an-order-is-billed-1052813490_0_1`. With `retry` and
 * `repeats`, later attempts get the suffix `.2`, `.3` and so on.
 */
export function recordingPath(directory: string, task: FixtureTask): string {
  mkdirSync(directory, { recursive: true });
  const { id = '', name = '' } = task;
  const words = name.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
  const text = words.join('-').slice(0, NAME_LENGTH_MAX);
  const attempt = attemptOf(task);
  const ending = attempt === 1 ? '' : `.${attempt}`;
  return withoutLink(join(directory, `${text}-${id.replace(/[^\w]+/g, '')}${ending}`));
}

export function removeRecording(path: string): void {
  rmSync(path, { force: true });
  // Remove the older part of the recording too. That file exists only if `recordMegabytes` is set.
  rmSync(`${path}.before`, { force: true });
}

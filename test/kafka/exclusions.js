/** Reads exclusions.txt, whose header describes the format. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** @typedef {{ kind: string, isRun: boolean, pattern: string, matcher: RegExp }} Exclusion */

/** @returns {Exclusion[]} */
export function readExclusions() {
  const exclusions = [];
  let section;
  for (const line of readFileSync(join(import.meta.dirname, 'exclusions.txt'), 'utf8').split(
    '\n',
  )) {
    const [, kind, notRun] = /^\[([\w-]+)(, not run)?\]/.exec(line) ?? [];
    if (kind !== undefined) section = { kind, isRun: notRun === undefined };
    else if (/^\w/.test(line)) {
      const [pattern] = line.split(' ');
      const matcher = new RegExp(
        `(^|\\.)${pattern.replace(/[.$]/g, '\\$&').replaceAll('*', '\\w*')}$`,
      );
      exclusions.push({ ...section, pattern, matcher });
    }
  }
  return exclusions;
}

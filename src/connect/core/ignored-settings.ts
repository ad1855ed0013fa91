/**
 * Finds settings that have no effect because of a likely mistake. They are warnings, not errors: Apache Kafka accepts any
 * unknown setting, and existing files have many that only tune a Java connector.
 */
import { nearestWord } from '../../base/text/nearest-word.ts';
import type { ConfigReport } from './config-report.ts';

const STAGE_TYPE = /^(transforms|predicates)\.(.+)\.type$/;
const TYPO_CHANGES_MAX = 2;

/** Returns a warning for each misspelled name, and for each transform or predicate that is defined but not listed. */
export function findIgnoredSettings(report: ConfigReport): string[] {
  const isGiven = (name: string): boolean => Object.hasOwn(report.raw, name);
  const unset = [...report.settings.keys()].filter((name) => !isGiven(name));
  const listed = ['transforms', 'predicates'].flatMap((list) =>
    report.list(list).map((alias) => `${list}.${alias}.`),
  );
  return Object.keys(report.raw).flatMap((name) => {
    if (report.settings.has(name)) return [];
    const [, list, alias] = STAGE_TYPE.exec(name) ?? [];
    if (list !== undefined && !listed.some((prefix) => name.startsWith(prefix))) {
      return [`${name} has no effect, because ${list} does not list ${alias}`];
    }
    const nearest = nearestWord(name, unset, TYPO_CHANGES_MAX);
    if (nearest === null) return [];
    return [`${name} is not a known setting: did you mean ${nearest}?`];
  });
}

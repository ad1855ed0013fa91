/**
 * Finds the settings that neither the worker nor a plug-in declares. They are warnings, not errors, because Apache Kafka
 * accepts any unknown setting.
 */
import { nearestWord } from '../../base/text/nearest-word.ts';
import type { ConfigReport } from './config-report.ts';

const STAGE_TYPE = /^(transforms|predicates)\.(.+)\.type$/;
const CONVERTER_SETTING = /^((?:key|value|header)\.converter)\./;
const TYPO_CHANGES_MAX = 2;

/** Returns a warning for each unknown or former name, and for each converter, transform or predicate that is not in use. */
export function findIgnoredSettings(report: ConfigReport): string[] {
  const isGiven = (name: string): boolean => Object.hasOwn(report.raw, name);
  const unset = [...report.settings.keys()].filter((name) => !isGiven(name));
  const listed = ['transforms', 'predicates'].flatMap((list) =>
    report.list(list).map((alias) => `${list}.${alias}.`),
  );
  const isListed = (name: string): boolean => listed.some((prefix) => name.startsWith(prefix));
  const unknown = Object.keys(report.raw).filter((name) => !report.isKnown(name));
  const unlisted = unknown
    .filter((name) => STAGE_TYPE.test(name) && !isListed(name))
    .map((name) => name.slice(0, -'type'.length));
  const warnings = unknown.flatMap((name) => {
    const [, list, alias] = STAGE_TYPE.exec(name) ?? [];
    if (list !== undefined && !isListed(name))
      return [`${name} has no effect, because ${list} does not list ${alias}`];
    if (unlisted.some((prefix) => name.startsWith(prefix))) return [];
    const [, converter] = CONVERTER_SETTING.exec(name) ?? [];
    if (converter !== undefined && !isGiven(converter))
      return [`${name} has no effect, because the connector does not set ${converter}`];
    const typo = nearestWord(name, unset, TYPO_CHANGES_MAX);
    if (typo === null && report.openNames.has(name)) return [];
    const nearest = typo ?? completionOf(name, unset);
    if (nearest === null) return [`${name} is not a known setting, and has no effect`];
    return [`${name} is not a known setting: did you mean ${nearest}?`];
  });
  for (const [former, name] of report.renamed) {
    warnings.push(
      isGiven(name)
        ? `${former} has no effect, because ${name} replaces it`
        : `${former} is deprecated: use ${name}`,
    );
  }
  for (const [name, successor] of report.successors) {
    warnings.push(`${name} names a deprecated class: use ${successor}`);
  }
  return warnings;
}

/** Returns the only setting that is `name` with one more part, such as `.name`, or null. */
function completionOf(name: string, settings: readonly string[]): string | null {
  const longer = settings.filter((it) => it.replace(/\.[^.]*$/, '') === name);
  return longer.length === 1 ? longer[0]! : null;
}

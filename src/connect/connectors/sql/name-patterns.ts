/** The include and exclude lists of database connectors: Java patterns that match a whole name, ignoring case. */
import { JavaRegex, JavaRegexError } from '../../../base/text/java-regex/java-regex.ts';
import { type Setting, setting } from '../../data/config.ts';

export type NameFilter = (name: string) => boolean;

/** Defines a setting whose value is a comma-separated list of patterns. */
export function patternsSetting(doc: string): Setting<string | null> {
  return setting.string({ default: null, doc, check: checkPatterns });
}

/** Returns why a list of patterns is invalid, or undefined. */
export function checkPatterns(list: string): string | undefined {
  try {
    matchesAny(list);
    return undefined;
  } catch (error) {
    if (error instanceof JavaRegexError) return error.message;
    throw error;
  }
}

export function splitPatterns(list: string | null): string[] {
  // A comma in a repetition such as {1,3}, or after a backslash, does not end a pattern.
  return (list?.match(/(?:\\.|\{[\d,]*\}|[^,])+/g) ?? []).map((source) => source.trim());
}

export function compilePatterns(list: string | null): RegExp[] {
  return splitPatterns(list).map((source) => new JavaRegex(`(?i)${source}`).whole);
}

export function matchesAny(list: string | null): NameFilter {
  const patterns = compilePatterns(list);
  return (name) => patterns.some((pattern) => pattern.test(name));
}

/** An absent or empty include list includes every name. */
export function nameFilter(include: string | null, exclude: string | null): NameFilter {
  const isIncluded = include ? matchesAny(include) : (): boolean => true;
  const isExcluded = matchesAny(exclude);
  return (name) => isIncluded(name) && !isExcluded(name);
}

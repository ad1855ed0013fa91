/** Generates the manual's list of the differences that strict mode removes. */
import { DIFFERENCES, type DifferenceKind } from '../config/strict-mode.ts';

export const STRICT_MODE_PAGE = 'docs/reference/compatibility.md';

const HEADINGS: Readonly<Record<DifferenceKind, string>> = {
  response: 'Internal topics, replicas and assignments',
  wait: 'Short waits',
  detection: 'Quick detection of failures',
};

/** Returns the page with the current tables between its markers. */
export function withStrictModeList(page: string): string {
  const tables = Object.entries(HEADINGS).map(([kind, heading]) =>
    [
      `| ${heading} | Apache Kafka and strict mode | Odradek |`,
      '|---|---|---|',
      ...Object.values(DIFFERENCES)
        .filter((row) => row[0] === kind)
        .map(([, ...cells]) => `| ${cells.join(' | ')} |`),
    ].join('\n'),
  );
  return page.replace(
    /(?<=<!-- begin differences -->).*(?=<!-- end differences -->)/s,
    () => `\n\n${tables.join('\n\n')}\n\n`,
  );
}

/** Formats times in the local time zone with a pattern of java.text.SimpleDateFormat. */
import { floorMod } from '../../base/text/java-date/calendar.ts';
import { splitDatePattern } from '../../base/text/java-date/date-pattern.ts';
import { formatDateParts, LOCAL_LETTERS } from '../../base/text/java-date/format-date.ts';
import { UserError } from '../../base/user-error.ts';

const DAY_MS = 86_400_000;

/** Throws `UserError` for a zone field or an unknown letter. An unclosed quote is ignored. */
export function javaDateFormat(pattern: string): (wallMs: number) => string {
  const parts = splitDatePattern(pattern).filter(
    (it) => typeof it === 'string' || it.letter !== "'",
  );
  for (const part of parts) {
    if (typeof part === 'string' || LOCAL_LETTERS.includes(part.letter)) continue;
    const field = part.letter.repeat(part.count);
    throw new UserError(`unsupported date pattern ${field}: use yyyy, MM, dd, HH, mm, ss, SSS`);
  }
  return (wallMs) => {
    const localMs = Math.floor(wallMs) - new Date(wallMs).getTimezoneOffset() * 60_000;
    return formatDateParts(parts, Math.floor(localMs / DAY_MS), floorMod(localMs, DAY_MS));
  };
}

/** Formats times in the local time zone with a pattern of java.text.SimpleDateFormat. */
import { UserError } from '../../base/user-error.ts';

/** The supported pattern letters, all of which are numeric fields. */
const FIELDS: { readonly [letter: string]: (date: Date) => number } = {
  y: (date) => date.getFullYear(),
  M: (date) => date.getMonth() + 1,
  d: (date) => date.getDate(),
  H: (date) => date.getHours(),
  m: (date) => date.getMinutes(),
  s: (date) => date.getSeconds(),
  S: (date) => date.getMilliseconds(),
};

export function javaDateFormat(pattern: string): (wallMs: number) => string {
  const parts = pattern.match(/'(?:[^']|'')*'|([a-zA-Z])\1*|[^a-zA-Z']+/g) ?? [];
  const writers = parts.map((part): ((date: Date) => string) => {
    const field = FIELDS[part[0]!];
    if (field !== undefined && !(part[0] === 'M' && part.length > 2)) {
      if (part === 'yy') return (date) => String(field(date) % 100).padStart(2, '0');
      return (date) => String(field(date)).padStart(part.length, '0');
    }
    if (/^[a-zA-Z]/.test(part)) {
      throw new UserError(`unsupported date pattern ${part}: use yyyy, MM, dd, HH, mm, ss, SSS`);
    }
    const text = part === "''" ? "'" : part.replace(/^'|'$/g, '').replaceAll("''", "'");
    return () => text;
  });
  return (wallMs) => {
    const date = new Date(wallMs);
    return writers.map((write) => write(date)).join('');
  };
}

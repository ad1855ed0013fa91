/** Turns the JSON lines of a child broker's log into text for people. */
import { printableText } from '../output.ts';

type LogRecord = {
  /** `broker 2 | ` in the log of a cluster, and otherwise empty. */
  readonly origin: string;
  readonly level: string;
  readonly time: string;
  /** The message, followed by the record's other fields. */
  readonly text: string;
};

/** Returns null for a line that the broker has printed as text. */
function parseLine(line: string): LogRecord | null {
  const [, origin = '', json] = /^(broker \d+ \| )?(\{"level":.*)$/s.exec(line) ?? [];
  if (json === undefined) return null;
  try {
    const { level, time, msg, ...fields } = JSON.parse(json);
    const details = Object.entries(fields).map(
      ([key, value]) => ` ${key}=${JSON.stringify(value)}`,
    );
    return { origin, level: String(level), time, text: printableText(`${msg}${details.join('')}`) };
  } catch {
    return null;
  }
}

export function readableLine(line: string): string {
  const record = parseLine(line);
  if (record === null) return line;
  return `${record.origin}${record.time} ${record.level.toUpperCase()} ${record.text}`;
}

/** Returns a line for each of `warnings`, and for each other warning, error and line of text in the log. */
export function problemsIn(log: string, warnings: readonly string[]): string[] {
  const logged = log.split(/\r?\n/).flatMap((line) => {
    const record = parseLine(line);
    if (record === null) return line === '' || warnings.includes(line) ? [] : [line];
    const { origin, level, text } = record;
    if (level === 'debug' || level === 'info') return [];
    return [`odradek: ${origin}${level === 'warn' ? '' : 'error: '}${text}`];
  });
  return [...new Set([...warnings.map((it) => `odradek: ${printableText(it)}`), ...logged])];
}

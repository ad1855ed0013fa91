/**
 * `RegexRouter` and `TimestampRouter`, which change a record's topic. As in Java, an invalid replacement or date
 * pattern fails the first record that needs it, and not the validation.
 */
import { JavaRegex, JavaRegexError } from '../../../base/text/java-regex/java-regex.ts';
import { type ConfigOf, defineConfig, type Setting, setting } from '../config.ts';
import { DataError } from '../errors.ts';
import type { Transform, TransformPlugin } from '../plugin.ts';
import { dateOf } from '../schemas.ts';
import { DateFormat } from '../text/date-format.ts';
import { checkRegex, recordTransform } from './define-transform.ts';

const TOPIC = `\${topic}`;
const TIMESTAMP = `\${timestamp}`;

const regexConfig = defineConfig({
  regex: setting.string({
    importance: 'HIGH',
    check: checkRegex,
    doc: 'A pattern that must match the whole topic.',
  }),
  replacement: setting.string({
    importance: 'HIGH',
    doc: 'The new topic. $1 inserts the first group.',
  }),
});

export const TOPIC_FORMAT: Setting<string> = setting.string({
  default: `${TOPIC}-${TIMESTAMP}`,
  importance: 'HIGH',
  doc: `The new topic, with the placeholders ${TOPIC} and ${TIMESTAMP}.`,
});

const timestampConfig = defineConfig(
  {
    'topic.format': TOPIC_FORMAT,
    'timestamp.format': setting.string({
      default: 'yyyyMMdd',
      importance: 'HIGH',
      doc: "The SimpleDateFormat pattern of the record's timestamp, in UTC.",
    }),
  },
  { foreign: ['timestamp.field'] },
);

/** Returns a function that rewrites a name if the whole name matches the pattern, and otherwise returns null. */
export function wholeMatchReplacer(
  regex: string,
  replacement: string,
): (name: string) => string | null {
  const pattern = new JavaRegex(regex);
  let replace: ((name: string) => string) | undefined;
  return (name) => {
    if (!pattern.whole.test(name)) return null;
    try {
      replace ??= pattern.firstReplacer(replacement);
    } catch (cause) {
      if (!(cause instanceof JavaRegexError)) throw cause;
      throw new DataError(`Invalid replacement ${replacement}: ${cause.message}`, { cause });
    }
    return replace(name);
  };
}

export function formatTopic(format: string, topic: string, time: string): string {
  return format.replaceAll(TOPIC, () => topic).replaceAll(TIMESTAMP, () => time);
}

function regexRouter({ regex, replacement }: ConfigOf<typeof regexConfig>): Transform {
  const route = wholeMatchReplacer(regex, replacement);
  return (record) => {
    const topic = route(record.topic);
    return topic === null ? record : { ...record, topic };
  };
}

function timestampRouter(settings: ConfigOf<typeof timestampConfig>): Transform {
  let format: DateFormat | undefined;
  return (record) => {
    if (record.timestamp === null)
      throw new DataError(`Timestamp missing on a record of the topic ${record.topic}`);
    format ??= new DateFormat(settings['timestamp.format']);
    const time = format.format(dateOf(record.timestamp));
    return { ...record, topic: formatTopic(settings['topic.format'], record.topic, time) };
  };
}

export const ROUTERS: readonly TransformPlugin[] = [
  recordTransform('RegexRouter', regexConfig, regexRouter),
  recordTransform('TimestampRouter', timestampConfig, timestampRouter),
];

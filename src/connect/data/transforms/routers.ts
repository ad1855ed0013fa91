/**
 * `RegexRouter` and `TimestampRouter`, which change a record's topic. As in Java, an invalid replacement or date
 * pattern fails the first record that needs it, and not the validation.
 */
import { JavaRegex, JavaRegexError } from '../../../base/text/java-regex/java-regex.ts';
import { type ConfigOf, defineConfig, setting } from '../config.ts';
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

const timestampConfig = defineConfig({
  'topic.format': setting.string({
    default: `${TOPIC}-${TIMESTAMP}`,
    importance: 'HIGH',
    doc: `The new topic, with the placeholders ${TOPIC} and ${TIMESTAMP}.`,
  }),
  'timestamp.format': setting.string({
    default: 'yyyyMMdd',
    importance: 'HIGH',
    doc: "The SimpleDateFormat pattern of the record's timestamp, in UTC.",
  }),
});

function regexRouter({ regex, replacement }: ConfigOf<typeof regexConfig>): Transform {
  const pattern = new JavaRegex(regex);
  let replace: ((topic: string) => string) | undefined;
  return (record) => {
    if (!pattern.whole.test(record.topic)) return record;
    try {
      replace ??= pattern.firstReplacer(replacement);
    } catch (cause) {
      if (!(cause instanceof JavaRegexError)) throw cause;
      throw new DataError(`Invalid replacement ${replacement}: ${cause.message}`, { cause });
    }
    return { ...record, topic: replace(record.topic) };
  };
}

function timestampRouter(settings: ConfigOf<typeof timestampConfig>): Transform {
  let format: DateFormat | undefined;
  return (record) => {
    if (record.timestamp === null)
      throw new DataError(`Timestamp missing on a record of the topic ${record.topic}`);
    format ??= new DateFormat(settings['timestamp.format']);
    const time = format.format(dateOf(record.timestamp));
    const topic = settings['topic.format']
      .replaceAll(TOPIC, () => record.topic)
      .replaceAll(TIMESTAMP, () => time);
    return { ...record, topic };
  };
}

export const ROUTERS: readonly TransformPlugin[] = [
  recordTransform('RegexRouter', regexConfig, regexRouter),
  recordTransform('TimestampRouter', timestampConfig, timestampRouter),
];

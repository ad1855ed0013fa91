/** What Confluent's and Debezium's JDBC sinks have in common, after their settings are parsed. */
import { parseList } from '../../../../base/text/config-def.ts';
import { type Problem, type RawConfig, type Setting, setting } from '../../../data/config.ts';
import { type RetrySettings, UNLIMITED_RETRIES } from '../../sql/failures.ts';
import type { TimeZone } from '../../time-zone.ts';

const INSERT_MODES = ['insert', 'upsert', 'update'] as const;

export const INSERT_MODE_SETTING: Setting<SinkOptions['insertMode']> = setting.choice(
  INSERT_MODES,
  {
    default: 'insert',
    ignoreCase: true,
    importance: 'HIGH',
    doc: 'The statement that writes a record.',
  },
);

// biome-ignore lint/suspicious/noTemplateCurlyInString: this is the syntax of the setting
export const TOPIC_PLACEHOLDER = '${topic}';

export type SinkOptions = {
  /** Debezium's sink unwraps change events, knows Debezium's logical types, and skips deletes that are disabled. */
  readonly flavor: 'confluent' | 'debezium';
  readonly insertMode: (typeof INSERT_MODES)[number];
  readonly keyMode: 'none' | 'kafka' | 'record_key' | 'record_value' | 'record_header';
  readonly keyFields: readonly string[];
  /** Contains `${topic}`, and for Debezium's sink also `${source.NAME}`. */
  readonly tableFormat: string;
  readonly foldsNames: boolean;
  readonly deletes: boolean;
  readonly truncates: boolean;
  readonly createsTables: boolean;
  readonly addsColumns: boolean;
  readonly replacesNullWithDefault: boolean;
  readonly batchSize: number;
  readonly zone: TimeZone;
  /** The zone in which a `Date` value, which is midnight UTC, is read. */
  readonly dateZone: TimeZone;
  /** The column of a value that is a string, or null if such a value is an error. */
  readonly stringColumn: string | null;
  /** The value of `unavailable.value.placeholder`. */
  readonly placeholder: string;
  /** Whether the messages of the database, which can quote values, are kept out of logs and dead letters. */
  readonly hidesMessages: boolean;
  readonly connectRetries: RetrySettings;
  /** For a row that conflicts with other rows. */
  readonly conflictRetries: RetrySettings;
  /** For a database that is down, overloaded or locked. */
  readonly outageRetries: RetrySettings;
  /** The topics that the connector lists. */
  readonly topics: readonly string[];
  /** False if a pattern selects the topics, and other tasks may have some that this one never sees. */
  readonly knowsAllTopics: boolean;
  includesField(topic: string, field: string): boolean;
  /** Returns the fields of a topic that each include or exclude list names, by the name of the setting. */
  fieldListsOf(topic: string): Readonly<Record<string, readonly string[]>>;
};

/** Returns the options that both sinks derive in the same way. The default of `retries` does not limit an outage. */
export function commonOptions(
  originals: RawConfig,
  retries: RetrySettings,
): Pick<SinkOptions, 'conflictRetries' | 'outageRetries' | 'topics' | 'knowsAllTopics'> {
  const topics = parseList(originals['topics'] ?? '');
  return {
    conflictRetries: retries,
    outageRetries: originals[retries.setting] ? retries : UNLIMITED_RETRIES,
    topics,
    knowsAllTopics: topics.length > 0 || Number(originals['tasks.max'] ?? 1) === 1,
  };
}

/** Checks the combination of the key settings, whose names differ between the two sinks. */
export function checkKeyOptions(
  options: SinkOptions,
  modeKey: string,
  fieldsKey: string,
): Problem[] {
  const { keyMode, insertMode, keyFields } = options;
  const problems: Problem[] = [];
  if (keyMode === 'none' && insertMode !== 'insert') {
    problems.push({
      key: modeKey,
      message: `insert.mode=${insertMode} requires a primary key: set ${modeKey}`,
    });
  }
  if (options.deletes && keyMode !== 'record_key') {
    problems.push({ key: modeKey, message: `delete.enabled=true requires ${modeKey}=record_key` });
  }
  if (keyMode === 'kafka' && keyFields.length !== 0 && keyFields.length !== 3) {
    const message = `With ${modeKey}=kafka, ${fieldsKey} must name three columns: topic, partition and offset`;
    problems.push({ key: fieldsKey, message });
  }
  return problems;
}

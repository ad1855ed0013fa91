/** What Confluent's and Debezium's JDBC sinks have in common, after their settings are parsed. */
import type { Problem } from '../../../data/config.ts';
import type { TimeZone } from '../../time-zone.ts';

export const INSERT_MODES = ['insert', 'upsert', 'update'] as const;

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
  includesField(topic: string, field: string): boolean;
};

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

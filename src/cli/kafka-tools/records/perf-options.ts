/** What the performance tests of consumers and of share consumers have in common. */
import { printLine, printNote } from '../../output.ts';
import { javaDateFormat } from '../java-date.ts';
import { checkConnection } from '../kafka-tool.ts';
import { type OptionTable, type ToolOptions, UsageError } from '../tool-options.ts';

export const BYTES_PER_MB: number = 1024 * 1024;

export const PERF_OPTIONS: OptionTable = {
  'num-records': ['count', 'How many records to consume.'],
  messages: ['count', 'Deprecated alias of --num-records.'],
  timeout: ['ms', 'Exit when no record arrives for this long (default: 10000).'],
  'show-detailed-stats': 'Also print statistics for each --reporting-interval.',
  'reporting-interval': ['ms', 'Interval of the detailed statistics (default: 5000).'],
  'date-format': ['format', 'Format of timestamps (default: yyyy-MM-dd HH:mm:ss:SSS).'],
  'hide-header': 'Do not print the header line.',
  'consumer.config': ['file', 'Deprecated alias of --command-config.'],
  'socket-buffer-size': ['bytes', 'Ignored. Accepted for compatibility.'],
  'print-metrics': 'Ignored: the client has no metrics.',
};

export type PerfLimits = {
  readonly recordsMax: number;
  readonly idleMsMax: number;
  /** The interval of the detailed statistics. Null prints only the totals. */
  readonly reportIntervalMs: number | null;
  readonly dateText: (wallMs: number) => string;
};

/** The records and bytes consumed so far. */
export type Consumed = { records: number; bytes: number };

export function readPerfLimits(options: ToolOptions): PerfLimits {
  checkConnection(options);
  if (options.has('num-records') === options.has('messages')) {
    throw new UsageError(
      'Exactly one of the following arguments is required: [messages], [num-records]',
    );
  }
  options.checkExclusive('consumer.config', ['command-config']);
  if (options.has('messages')) {
    printNote('Warning: --messages is deprecated. Use --num-records instead.');
  }
  const intervalMs = options.findNumber('reporting-interval') ?? 5000;
  if (intervalMs <= 0) throw new UsageError('Reporting interval must be greater than 0.');
  return {
    recordsMax: options.findNumber('num-records') ?? options.findNumber('messages')!,
    idleMsMax: options.findNumber('timeout') ?? 10_000,
    reportIntervalMs: options.has('show-detailed-stats') ? intervalMs : null,
    dateText: javaDateFormat(options.find('date-format') ?? 'yyyy-MM-dd HH:mm:ss:SSS'),
  };
}

export function warnIfIncomplete(
  { records }: Consumed,
  { recordsMax, idleMsMax }: PerfLimits,
): void {
  if (records >= recordsMax) return;
  printLine(
    `WARNING: Exiting before consuming the expected number of records: timeout (${idleMsMax} ms) exceeded. ` +
      'You can use the --timeout option to increase the timeout.',
  );
}

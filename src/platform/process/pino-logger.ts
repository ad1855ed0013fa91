/**
 * Writes the broker's log through pino, as JSON lines or pretty-printed on a terminal. Loading pino takes longer than
 * the rest of startup, so lines are buffered until shortly after it. An error is written immediately.
 */

import { loadPackage } from '../../base/load-package.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import { withoutCommands } from '../../base/text/workflow-commands.ts';
import { setTimeout, wallMs } from '../real-time.ts';
import { NonBlockingOutput } from './non-blocking-output.ts';

export const LOG_LEVELS = ['debug', 'info', 'warn', 'error', 'silent'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

type LineLevel = Exclude<LogLevel, 'silent'>;
type PinoLogger = { readonly [level in LineLevel]: (fields: object, message: string) => void };
type Pino = (options: object, stream: LogOutput) => PinoLogger;
type PinoPretty = { prettyFactory(options: object): (line: string) => string };
type Line = {
  readonly level: LineLevel;
  readonly message: string;
  readonly fields: object;
  readonly time: number;
};

/** Takes each line of a log, with its line break. */
export type LogOutput = { write(line: string): void };

export type PinoLoggerOptions = {
  readonly level: LogLevel;
  /** A file descriptor: 1 is standard output, 2 is standard error. */
  readonly fd: 1 | 2;
  readonly pretty: boolean;
  /** Takes the lines in place of `fd`, without the delay at startup. */
  readonly output?: LogOutput | undefined;
};

/** Delay before pino is loaded. It is longer than startup takes, even on a busy machine. */
const LOAD_DELAY_MS = 250;

/** The loggers that have buffered a warning. */
const withWarnings: Set<LazyPinoLogger> = new Set();

/** Writes the buffered warnings of all loggers, for another process that is about to read the log. */
export function flushWarnings(): void {
  for (const logger of withWarnings) logger.flush();
}

export class LazyPinoLogger implements BrokerLogger {
  private readonly options: PinoLoggerOptions;
  private lowest: number;
  private kept: Line[];
  private pino: PinoLogger | null;

  constructor(options: PinoLoggerOptions) {
    this.options = options;
    this.lowest = LOG_LEVELS.indexOf(options.level);
    this.kept = [];
    this.pino = null;
  }

  get level(): string {
    return LOG_LEVELS[this.lowest]!;
  }

  set level(level: string) {
    this.lowest = (LOG_LEVELS as readonly string[]).indexOf(level);
  }

  debug(message: string, fields: object = {}): void {
    this.write('debug', message, fields);
  }

  info(message: string, fields: object = {}): void {
    this.write('info', message, fields);
  }

  warn(message: string, fields: object = {}): void {
    this.write('warn', message, fields);
  }

  error(message: string, fields: object = {}): void {
    this.write('error', message, fields);
    this.flush();
  }

  /** Writes the buffered lines. Call it before the process exits. */
  flush(): void {
    if (this.kept.length === 0) return;
    withWarnings.delete(this);
    this.pino ??= newPino(this.options);
    const lines = this.kept;
    this.kept = [];
    for (const { level, message, fields, time } of lines) {
      this.pino[level]({ ...fields, time: new Date(time).toISOString() }, message);
    }
  }

  private write(level: LineLevel, message: string, fields: object): void {
    if (LOG_LEVELS.indexOf(level) < this.lowest) return;
    this.kept.push({ level, message, fields, time: wallMs() });
    if (level === 'warn') withWarnings.add(this);
    if (this.pino !== null || this.options.output !== undefined) this.flush();
    else if (this.kept.length === 1) setTimeout(() => this.flush(), LOAD_DELAY_MS).unref();
  }
}

function newPino(options: PinoLoggerOptions): PinoLogger {
  const pino = loadPackage('pino') as Pino;
  const output = options.output ?? new NonBlockingOutput(options.fd);
  const write = (line: string): void => output.write(withoutCommands(line));
  // Each line carries the time at which it was logged, not the time at which it is written. The level is checked before
  // lines reach pino, because it can change at run time.
  const common = { level: 'debug', base: null, timestamp: false };
  if (!options.pretty) {
    const formatters = { level: (level: string) => ({ level }) };
    return pino({ ...common, formatters }, { write });
  }
  const { prettyFactory } = loadPackage('pino-pretty') as PinoPretty;
  const pretty = prettyFactory({
    colorize: true,
    translateTime: 'SYS:HH:MM:ss.l',
    ignore: 'pid,hostname',
  });
  return pino(common, { write: (line: string) => write(pretty(line)) });
}

/**
 * The levels that `/admin/loggers` reads and sets (KIP-495). Loggers form a hierarchy by the dots in their names, as in
 * Log4j. The worker logs as `org.apache.kafka.connect.runtime`, and a task logs under its `task.class`.
 */
import type { BrokerLogger } from '../../../base/logger.ts';
import { wallMs } from '../../../platform/real-time.ts';

const LEVELS = ['ALL', 'TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL', 'OFF'] as const;
const METHODS = ['debug', 'info', 'warn', 'error'] as const;
const ROOT = 'root';

export type Level = (typeof LEVELS)[number];
export type LoggerLevel = { readonly level: Level; readonly modifiedAtMs: number | null };

export function parseLevel(text: string): Level | undefined {
  return LEVELS.find((level) => level === text.toUpperCase());
}

export class LoggerLevels {
  private readonly output: BrokerLogger;
  private readonly outputLevel: Level;
  private readonly levelByName: Map<string, LoggerLevel> = new Map();

  constructor(output: BrokerLogger) {
    this.output = output;
    this.outputLevel =
      output.level === 'silent' ? 'OFF' : (parseLevel(output.level ?? '') ?? 'INFO');
    this.levelByName.set(ROOT, { level: this.outputLevel, modifiedAtMs: null });
  }

  get levels(): ReadonlyMap<string, LoggerLevel> {
    return this.levelByName;
  }

  /** Sets the level of a logger and of those below it, and returns the names of those whose level has changed. */
  set(namespace: string, level: Level): string[] {
    const isRoot = namespace.toLowerCase() === ROOT;
    const below = [...this.levelByName.keys()].filter((name) => {
      return isRoot || name.startsWith(`${namespace}.`);
    });
    const isChanged = (name: string): boolean => this.levelByName.get(name)?.level !== level;
    const names = (isRoot ? below : [namespace, ...below]).filter(isChanged).sort();
    for (const name of names) this.levelByName.set(name, { level, modifiedAtMs: wallMs() });
    return names;
  }

  logger(name: string): BrokerLogger {
    if (!this.levelByName.has(name)) this.levelByName.set(name, this.inheritedLevel(name));
    const writer = (method: (typeof METHODS)[number]): BrokerLogger['info'] => {
      const rank = rankOf(method);
      // The output filters by its own level, so a more detailed line is written at that level.
      const outputMethod = METHODS.find(
        (it) => rankOf(it) >= Math.max(rank, rankOf(this.outputLevel)),
      );
      return (message, fields) => {
        if (outputMethod === undefined || rank < rankOf(this.levelByName.get(name)!.level)) return;
        this.output[outputMethod](
          outputMethod === method ? message : `[${method}] ${message}`,
          fields,
        );
      };
    };
    return {
      debug: writer('debug'),
      info: writer('info'),
      warn: writer('warn'),
      error: writer('error'),
    };
  }

  private inheritedLevel(name: string): LoggerLevel {
    const parent = name.includes('.') ? name.slice(0, name.lastIndexOf('.')) : ROOT;
    const { level } = this.levelByName.get(parent) ?? this.inheritedLevel(parent);
    return { level, modifiedAtMs: null };
  }
}

function rankOf(level: string): number {
  return LEVELS.indexOf(level.toUpperCase() as Level);
}

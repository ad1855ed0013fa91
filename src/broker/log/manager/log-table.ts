/** The current logs by `topic-partition`, with the number of logs in each log directory. */
import type { Log } from '../log.ts';
import type { LogDirectory } from '../log-directory.ts';

export class LogTable extends Map<string, Log> {
  readonly counts: Map<LogDirectory, number> = new Map();

  override set(name: string, log: Log): this {
    this.count(this.get(name), -1);
    this.count(log, 1);
    return super.set(name, log);
  }

  override delete(name: string): boolean {
    this.count(this.get(name), -1);
    return super.delete(name);
  }

  private count(log: Log | undefined, change: number): void {
    if (log === undefined) return;
    this.counts.set(log.logDirectory, (this.counts.get(log.logDirectory) ?? 0) + change);
  }
}

/**
 * The broker of `odradek run`. It is a child process that shuts down when its standard input closes, which the operating
 * system does however this process ends.
 */

import type { OptionValues } from 'commander';
import type { PublishedEvent } from '../../broker/runtime/client-event-channel.ts';
import type { ChildProcess } from '../../platform/process/child-process.ts';
import { exitText } from '../../platform/process/exit-text.ts';
import type { Announcement } from '../../start/addresses.ts';
import {
  announcementOf,
  onChildEvent,
  spawnStart,
  withoutKafkaVariables,
} from '../../start/children/spawn-start.ts';
import { printNote } from '../output.ts';
import { runsConnect } from '../start/broker-options.ts';
import { startupError } from '../start/startup-error.ts';

const LOG_CHARS_MAX = 8 * 1024;

export class TemporaryBroker {
  /** Resolves to how the process ended, once its log is complete. */
  readonly ended: Promise<string>;
  /** The last lines of the log. Empty if the log goes to standard error. */
  log: string = '';
  /** Whether a client has sent a request. The value is final once `ended` has resolved. */
  hasServedClient: boolean = false;
  /** The client properties for a Compose stack, whose published listeners may require credentials. */
  adminClient: ReadonlyMap<string, string> | undefined;
  /** Receives the client events of a broker with the option `reportsClientEvents`. */
  onClientEvent: (published: PublishedEvent) => void = () => {};
  private readonly child: ChildProcess;
  private readonly options: OptionValues;
  private readonly announcement: Promise<Announcement | null>;
  private startupWarnings: readonly string[] = [];

  constructor(options: OptionValues, showsLog: boolean) {
    this.options = options;
    this.child = spawnStart({
      options: withTemporaryDefaults(options),
      args: ['--with-stdin'],
      // `KAFKA_*` variables belong to the application under test. A stack uses them only where its file names them.
      env: options['compose'] ? process.env : withoutKafkaVariables(process.env),
      stdio: ['pipe', 'ignore', showsLog ? 'inherit' : 'pipe'],
    });
    this.child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      const all = this.log + text;
      this.log = all.length <= LOG_CHARS_MAX ? all : all.slice(-LOG_CHARS_MAX).replace(/^.*\n/, '');
    });
    onChildEvent(this.child, (it) => {
      if (it.event === 'client') this.hasServedClient = true;
      else if (it.event === 'adminClient') this.adminClient = new Map(it.properties);
      else if (it.event === 'clientEvent') this.onClientEvent(it);
      else if (!showsLog) printNote(`odradek: ${it.text}`);
    });
    this.announcement = announcementOf(this.child);
    // `ready` reports a failed spawn, but may be called later.
    this.announcement.catch(() => {});
    this.ended = new Promise((resolve) => {
      this.child.once('close', (code, signal) => resolve(exitText(code, signal)));
    });
  }

  get isRunning(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null;
  }

  /** Resolves when the broker accepts clients. */
  async ready(): Promise<Announcement> {
    const announcement = await this.announcement;
    this.startupWarnings = announcement?.warnings ?? [];
    if (announcement !== null) return announcement;
    throw startupError(this.options, await this.ended, this.log);
  }

  /** Returns `log` without the warnings of the announcement, which the user has already seen. */
  logWithoutStartupWarnings(): string {
    const fields = this.startupWarnings.map((it) => `"msg":${JSON.stringify(it)}`);
    const lines = this.log.trimEnd().split('\n');
    return lines.filter((line) => !fields.some((it) => line.includes(it))).join('\n');
  }

  async stop(): Promise<void> {
    this.child.stdin!.destroy();
    await this.ended;
  }
}

/** Selects memory and free ports, so that runs neither leave files behind nor collide with each other. */
function withTemporaryDefaults(options: OptionValues): OptionValues {
  return {
    defaultPort: 0,
    ...(options['dataDir'] === undefined && { memory: true }),
    ...(options['console'] === true && { adminPort: 0 }),
    ...(runsConnect(options) && { connectPort: 0 }),
    ...options,
  };
}

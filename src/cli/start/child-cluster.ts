/** The processes of a local cluster. Their logs are forwarded, and all shut down as soon as one of them exits. */
import type { ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import { UserError } from '../../base/user-error.ts';
import type { KafkaConfig } from '../../broker/core/config/kafka-config.ts';
import { NonBlockingOutput } from '../../platform/process/non-blocking-output.ts';
import type { Announcement } from './announce.ts';
import type { ClusterMessage } from './shutdown.ts';
import { announcementOf, exitText, spawnStart, withoutKafkaVariables } from './spawn-start.ts';
import type { StartOptions } from './start.ts';

export class ChildCluster {
  /** Resolves to the brokers' announcements once all are ready, or to null if the cluster stops before that. */
  readonly serving: Promise<readonly Announcement[] | null>;
  /** Settles when all brokers have exited. Rejects with a `UserError` if one exited unexpectedly. */
  readonly closed: Promise<void>;
  private readonly children: readonly ChildProcess[];
  private readonly log: NonBlockingOutput = new NonBlockingOutput(2);
  private isStopping: boolean = false;
  /** Describes the first broker that exited unexpectedly. Null if none has. */
  private lost: string | null = null;

  constructor(configs: readonly KafkaConfig[], options: StartOptions) {
    this.children = configs.map((config) => spawnMember(config, options));
    const announcing = this.children.map((child) => announcementOf(child).catch(() => null));
    this.serving = Promise.all(announcing).then((all) =>
      !this.isStopping && all.every((it) => it !== null) ? all : null,
    );
    const exits = this.children.map((child, at) => this.follow(configs[at]!.nodeId, child));
    this.closed = Promise.all(exits).then(() => {
      if (this.lost !== null) throw new UserError(`the cluster has stopped: ${this.lost}`);
    });
    // A broker can exit while the services start, before the caller waits for `closed`.
    this.closed.catch(() => {});
  }

  tellReady(): void {
    this.tellAll('ready');
  }

  stop(): void {
    if (this.isStopping) return;
    this.isStopping = true;
    this.tellAll('stop');
  }

  kill(): void {
    this.isStopping = true;
    for (const child of this.children) child.kill('SIGKILL');
  }

  private tellAll(message: ClusterMessage): void {
    // The callback takes the error of a broker that has just exited.
    for (const child of this.children) child.send(message, () => {});
  }

  /** Forwards the broker's log, and resolves when it has exited. */
  private async follow(brokerId: number, child: ChildProcess): Promise<void> {
    createInterface({ input: child.stderr! }).on('line', (line) => {
      this.log.write(`broker ${brokerId} | ${line}\n`);
    });
    const how = await new Promise<string>((resolve) => {
      child.on('error', ({ message }) => resolve(message));
      child.once('close', (code, signal) => resolve(exitText(code, signal)));
    });
    if (this.isStopping) return;
    this.lost = `broker ${brokerId} exited (${how})`;
    this.log.write(`odradek: ${this.lost}: shutting down the other brokers\n`);
    this.stop();
  }
}

function spawnMember(
  { nodeId, staticProperties }: KafkaConfig,
  { logLevel, startupLogLevel, record }: StartOptions,
): ChildProcess {
  return spawnStart({
    options: {
      logLevel,
      startupLogLevel,
      record: record === undefined ? undefined : `${record}.${nodeId}`,
      override: [...staticProperties].map(([key, value]) => `${key}=${value}`),
    },
    args: ['--member', process.stderr.isTTY === true ? 'pretty' : 'json'],
    // The `KAFKA_*` variables have already been applied to the config.
    env: withoutKafkaVariables(process.env),
    stdio: ['ignore', 'ignore', 'pipe'],
  });
}

/**
 * The processes of a local cluster, whose logs are forwarded. If one exits during the startup, all shut down. Later the
 * others keep running, so that users can watch a failover.
 */

import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { UserError } from '../../base/user-error.ts';
import type { KafkaConfig } from '../../broker/core/config/kafka-config.ts';
import { StoppedAtStartError } from '../../broker/runtime/broker-process.ts';
import { hasClientEventSubscriber } from '../../broker/runtime/client-event-channel.ts';
import { withoutLink } from '../../platform/files/symbolic-links.ts';
import { PortClaims } from '../../platform/net/lasting-ports.ts';
import type { ChildProcess } from '../../platform/process/child-process.ts';
import { exitText } from '../../platform/process/exit-text.ts';
import { NonBlockingOutput } from '../../platform/process/non-blocking-output.ts';
import type { AnnouncedUrls } from '../../protocol/describe-diagnostics.ts';
import type { Announcement, NodeAddresses } from '../addresses.ts';
import { addressOf, clusterDataDir, prepareCluster } from '../cluster-configs.ts';
import type { LaunchSpec } from '../launch-spec.ts';
import type { NodeContext, Nodes } from '../nodes.ts';
import {
  announcementOf,
  onChildEvent,
  spawnStart,
  tellParent,
  withoutKafkaVariables,
} from './spawn-start.ts';

/** What the parent of a local cluster tells each broker: that all brokers are ready, to shut down, or its services. */
export type ClusterMessage = 'ready' | 'stop' | AnnouncedUrls;

/** The signal that starts the brokers that have exited. Windows has no such signal. */
const RESTART_SIGNAL = process.platform === 'win32' ? null : 'SIGUSR2';
const ADMIN_LISTENER = 'odradek.admin.listener';

export class ChildCluster implements Nodes {
  /** Settles when all brokers have exited. Rejects with a `UserError` unless the cluster was asked to stop. */
  readonly closed: Promise<void>;
  private readonly context: NodeContext;
  private configs: readonly KafkaConfig[] = [];
  private announcements: readonly Announcement[] = [];
  /** The processes that have not exited, by node id. */
  private readonly children: Map<number, ChildProcess> = new Map();
  /** The admin address of each broker, which a restart keeps even if it was configured with port 0. */
  private readonly adminUrls: Map<number, string> = new Map();
  /** The ports of the brokers, which stay claimed until this process exits. */
  private readonly claims: PortClaims = new PortClaims();
  private readonly log: NonBlockingOutput = new NonBlockingOutput(2);
  private urls: AnnouncedUrls = {};
  private isServing: boolean = false;
  private isStopping: boolean = false;
  /** Describes the exit that has stopped the cluster. Null if there was none. */
  private lost: string | null = null;
  private onClosed: () => void = () => {};

  constructor(context: NodeContext) {
    this.context = context;
    this.closed = new Promise<void>((resolve) => (this.onClosed = resolve)).then(() => {
      if (this.lost !== null) throw new UserError(`the cluster has stopped: ${this.lost}`);
    });
    // A broker can exit while the services start, before the caller waits for `closed`.
    this.closed.catch(() => {});
  }

  get config(): KafkaConfig {
    return this.configs[0]!;
  }

  get listeners(): Nodes['listeners'] {
    return this.config.brokerListeners;
  }

  get clusterServers(): string {
    return this.configs.map(addressOf).join(',');
  }

  get addresses(): NodeAddresses {
    const dataDir = clusterDataDir(this.context.spec);
    return {
      brokers: this.announcements.flatMap(({ brokers, pid }) =>
        brokers.map((it) => ({ ...it, pid })),
      ),
      dataDirs: dataDir === null ? null : [resolve(dataDir)],
      adminUrl: null,
      memberAdminUrls: this.announcements.flatMap(({ adminUrl }) => adminUrl ?? []),
      consoleUrl: this.announcements[0]!.consoleUrl,
    };
  }

  /** Rejects with a `UserError` if a broker exits during the startup. */
  async start(): Promise<void> {
    this.configs = await prepareCluster(this.context, this.claims);
    const all = await Promise.all(this.configs.map((config) => this.spawn(config)));
    if (this.isStopping || !all.every((it) => it !== null)) {
      await this.closed;
      throw new StoppedAtStartError('the cluster was stopped during startup');
    }
    this.announcements = all;
  }

  /** Ends the startup. From now on, the cluster outlives the exit of a broker. */
  tellReady(): void {
    this.isServing = true;
    this.tellAll('ready');
    if (RESTART_SIGNAL !== null) process.on(RESTART_SIGNAL, () => this.restartExited());
  }

  announce(urls: AnnouncedUrls): void {
    this.urls = urls;
    this.tellAll(urls);
  }

  stop(): Promise<void> {
    if (!this.isStopping) this.tellAll('stop');
    return this.untilExited();
  }

  kill(): Promise<void> {
    for (const child of this.children.values()) child.kill('SIGKILL');
    return this.untilExited();
  }

  private untilExited(): Promise<void> {
    this.isStopping = true;
    if (this.children.size === 0) this.onClosed();
    return this.closed.catch(() => {});
  }

  private restartExited(): void {
    if (this.isStopping) return;
    for (const config of this.configs.filter(({ nodeId }) => !this.children.has(nodeId))) {
      void this.spawn(config).then((announcement) => {
        if (announcement === null) return;
        this.tellAll(this.urls);
        this.tellAll('ready');
        this.log.write(
          `odradek: broker ${config.nodeId} is running again, with pid ${announcement.pid}\n`,
        );
      });
    }
  }

  private tellAll(message: ClusterMessage): void {
    // The callback takes the error of a broker that has just exited.
    for (const child of this.children.values()) child.send(message, () => {});
  }

  /** Starts a broker and forwards its log. Resolves to its announcement, or to null if it exits before that. */
  private async spawn(config: KafkaConfig): Promise<Announcement | null> {
    const { nodeId } = config;
    const child = spawnMember(config, this.context.spec, this.adminUrls.get(nodeId));
    this.children.set(nodeId, child);
    createInterface({ input: child.stderr! }).on('line', (line) => {
      this.log.write(`broker ${nodeId} | ${line}\n`);
    });
    onChildEvent(child, tellParent);
    const exiting = new Promise<string>((resolve) => {
      child.on('error', ({ message }) => resolve(message));
      child.once('close', (code, signal) => resolve(exitText(code, signal)));
    });
    void exiting.then((how) => this.onExit(nodeId, `broker ${nodeId} exited (${how})`));
    const announcement = await announcementOf(child).catch(() => null);
    if (announcement?.adminUrl) {
      this.adminUrls.set(nodeId, announcement.adminUrl);
      await this.claims.add([Number(new URL(announcement.adminUrl).port)]);
    }
    return announcement;
  }

  private onExit(nodeId: number, text: string): void {
    this.children.delete(nodeId);
    const isLast = this.children.size === 0;
    if (this.isServing && !this.isStopping && !isLast) this.reportExit(text);
    else if (!this.isStopping) {
      this.lost = text;
      if (!isLast) this.log.write(`odradek: ${text}: shutting down the other brokers\n`);
      void this.stop();
    }
    if (isLast) this.onClosed();
  }

  private reportExit(exit: string): void {
    const left = `${this.children.size} of ${this.configs.length} brokers keep running`;
    const restart = RESTART_SIGNAL === null ? '' : `. To start it again: kill -USR2 ${process.pid}`;
    const text = `${exit}, and ${left}${restart}`;
    this.log.write(`odradek: ${text}\n`);
    tellParent({ event: 'brokerExit', text });
  }
}

function spawnMember(
  { nodeId, staticProperties }: KafkaConfig,
  { logLevel, startupLogLevel, record }: LaunchSpec,
  formerAdminUrl: string | undefined,
): ChildProcess {
  const properties = new Map(staticProperties);
  const listener = properties.get(ADMIN_LISTENER);
  if (listener !== undefined && formerAdminUrl !== undefined)
    properties.set(ADMIN_LISTENER, listener.replace(/:0$/, `:${new URL(formerAdminUrl).port}`));
  return spawnStart({
    options: {
      logLevel,
      startupLogLevel,
      reportsClientEvents: hasClientEventSubscriber(),
      record: record === undefined ? undefined : withoutLink(`${record}.${nodeId}`),
      override: [...properties].map(([key, value]) => `${key}=${value}`),
    },
    args: ['--member', process.stderr.isTTY === true ? 'pretty' : 'json'],
    // The `KAFKA_*` variables have already been applied to the config.
    env: withoutKafkaVariables(process.env),
    stdio: ['ignore', 'ignore', 'pipe'],
  });
}

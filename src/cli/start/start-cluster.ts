/**
 * `odradek start --brokers 3`: runs a local cluster with one child process per broker. The parent starts the brokers
 * and forwards their logs. It shuts them all down on a signal, or as soon as one of them exits.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { UserError } from '../../base/user-error.ts';
import { configWarnings } from '../../broker/core/config/config-effects.ts';
import { KafkaConfig } from '../../broker/core/config/kafka-config.ts';
import { checkListenersFree } from '../../platform/net/free-ports.ts';
import { newUuid } from '../../platform/new-uuid.ts';
import {
  exitIfOutputIsStuck,
  NonBlockingOutput,
} from '../../platform/process/non-blocking-output.ts';
import { DEFAULT_HOST, DEFAULT_PORT } from '../../protocol/config/endpoints.ts';
import { findClusterDirectories, makeClusterDirectories } from '../../start/cluster-directories.ts';
import { clusterPorts, layOut, memberProperties } from '../../start/cluster-properties.ts';
import { DEFAULT_DATA_DIR, userProperties } from '../../start/node-properties.ts';
import { announce } from './announce.ts';
import {
  suspiciousValueWarnings,
  toUserError,
  unknownConfigWarning,
  unusedDataDirWarnings,
} from './node-config.ts';
import { isForegroundScript, onOwnerExit, onPackageManagerExit } from './parent-exit.ts';
import { onStopSignal } from './signals.ts';
import type { StartOptions } from './start.ts';

/** The exit code after a second signal, the same as for a single broker. */
const EXIT_CODE_INTERRUPTED = 130;

/** A broker that has announced its addresses. */
type ServingBroker = {
  readonly nodeId: number;
  readonly bootstrapServers: string;
  readonly adminUrl: string | null;
};

export async function startCluster(options: StartOptions, brokers: number): Promise<void> {
  const dataDir = options.memory === true ? null : (options.dataDir ?? DEFAULT_DATA_DIR);
  const members = await layOutMembers(options, brokers, dataDir);
  const cluster = new ChildCluster(members, options);
  onStopSignal(() => cluster.onSignal());
  const stop = (): void => cluster.stop();
  if (!onOwnerExit(options, stop) && isForegroundScript(process.env)) onPackageManagerExit(stop);
  const serving = await cluster.serving;
  if (serving !== null) {
    const isJson = options.json === true;
    const { adminUrl } = serving[0]!;
    announce(
      {
        brokers: serving,
        dataDirs: dataDir === null ? null : [resolve(dataDir)],
        // Each broker has its own admin server, so the text names none. The JSON has that of broker 1.
        adminUrl: isJson ? adminUrl : null,
        consoleUrl: options.console === true ? adminUrl : null,
        lines: [],
      },
      isJson,
    );
  }
  await cluster.closed.finally(exitIfOutputIsStuck);
}

async function layOutMembers(
  options: StartOptions,
  brokers: number,
  dataDir: string | null,
): Promise<Map<string, string>[]> {
  try {
    const { host = DEFAULT_HOST, port = DEFAULT_PORT } = options;
    const ports = await clusterPorts(host, options.ports ?? port, brokers);
    const given = userProperties(options);
    const directories = dataDir === null ? null : findClusterDirectories(dataDir, brokers);
    const layout = layOut(host, directories?.clusterId ?? newUuid(), brokers, ports);
    const all = layout.members.map((member, at) => {
      const properties = memberProperties(layout, member, given);
      const directory = directories?.dataDirs[at];
      properties.set('log.dirs', directory ?? `broker-${member.nodeId}`);
      if (directory === undefined) properties.set('odradek.memory', 'true');
      // The parent prints config warnings once, instead of each child printing them.
      const config = new KafkaConfig(properties);
      if (at === 0) {
        for (const key of config.unknownKeys) console.error(unknownConfigWarning(key, options));
        const warnings = [
          ...configWarnings(config),
          ...suspiciousValueWarnings(config, options),
          ...unusedDataDirWarnings(options),
        ];
        for (const warning of warnings) console.error(warning);
      }
      return properties;
    });
    if (directories?.clusterId === null) {
      await checkListenersFree(all.flatMap((properties) => new KafkaConfig(properties).listeners));
    }
    if (directories !== null) makeClusterDirectories(directories);
    return all;
  } catch (error) {
    throw toUserError(error, options);
  }
}

class ChildCluster {
  /** Resolves to the brokers once all are ready, or to null if the cluster stops before that. */
  readonly serving: Promise<readonly ServingBroker[] | null>;
  /** Settles when all brokers have exited. Rejects with a `UserError` if one exited unexpectedly. */
  readonly closed: Promise<void>;
  private readonly children: ReadonlyMap<number, ChildProcess>;
  private readonly addresses: Map<number, ServingBroker>;
  private readonly log: NonBlockingOutput;
  private isStopping: boolean;
  /** Describes the first broker that exited unexpectedly. Null if none has. */
  private lost: string | null;
  private readonly runningIds: Set<number>;
  private resolveServing: (brokers: readonly ServingBroker[] | null) => void = () => {};
  private resolveClosed: () => void = () => {};
  private rejectClosed: (error: Error) => void = () => {};

  constructor(members: readonly ReadonlyMap<string, string>[], options: StartOptions) {
    this.addresses = new Map();
    this.log = new NonBlockingOutput(2);
    this.isStopping = false;
    this.lost = null;
    this.serving = new Promise((resolveServing) => {
      this.resolveServing = resolveServing;
    });
    this.closed = new Promise((resolveClosed, rejectClosed) => {
      this.resolveClosed = resolveClosed;
      this.rejectClosed = rejectClosed;
    });
    this.children = new Map(members.map((it, at) => [at + 1, spawnMember(it, at + 1, options)]));
    this.runningIds = new Set(this.children.keys());
    for (const [brokerId, child] of this.children) this.follow(brokerId, child);
  }

  /** Handles a shutdown signal. The first signal starts a graceful shutdown, and the second kills the brokers. */
  onSignal(): void {
    if (this.isStopping) {
      process.exitCode = EXIT_CODE_INTERRUPTED;
      for (const child of this.children.values()) child.kill('SIGKILL');
    }
    this.stop();
  }

  stop(): void {
    if (this.isStopping) return;
    this.isStopping = true;
    for (const child of this.children.values()) if (child.connected) child.send('stop');
  }

  private follow(brokerId: number, child: ChildProcess): void {
    createInterface({ input: child.stderr! }).on('line', (line) => {
      this.log.write(`broker ${brokerId} | ${line}\n`);
    });
    createInterface({ input: child.stdout! }).on('line', (line) => {
      // A preloaded module may print lines of its own.
      if (!line.startsWith('{"bootstrapServers"')) return;
      this.onServing({ ...JSON.parse(line), nodeId: brokerId });
    });
    child.on('error', (error) => this.onEnd(brokerId, error.message));
    child.once('close', (code, signal) => {
      this.onEnd(brokerId, signal === null ? `exit code ${code}` : `signal ${signal}`);
    });
  }

  private onServing(broker: ServingBroker): void {
    this.addresses.set(broker.nodeId, broker);
    if (this.addresses.size < this.children.size) return;
    const ids = [...this.children.keys()];
    this.resolveServing(ids.map((id) => this.addresses.get(id)!));
  }

  private onEnd(brokerId: number, how: string): void {
    if (!this.runningIds.delete(brokerId)) return;
    if (!this.isStopping) {
      this.lost = `broker ${brokerId} exited (${how})`;
      this.log.write(`odradek: ${this.lost}: shutting down the other brokers\n`);
    }
    this.stop();
    if (this.runningIds.size > 0) return;
    this.resolveServing(null);
    if (this.lost === null) this.resolveClosed();
    else this.rejectClosed(new UserError(`the cluster has stopped: ${this.lost}`));
  }
}

/** Spawns a broker in its own process group, so that Ctrl-C reaches only the parent, which coordinates the shutdown. */
function spawnMember(
  properties: ReadonlyMap<string, string>,
  brokerId: number,
  { logLevel, record }: StartOptions,
): ChildProcess {
  const [, launcher = ''] = process.argv;
  const format = process.stderr.isTTY === true ? 'pretty' : 'json';
  const args = [...process.execArgv, launcher, 'start', '--member', format];
  args.push('--json', '--log-level', logLevel);
  if (record !== undefined) args.push('--record', `${record}.${brokerId}`);
  for (const [key, value] of properties) args.push('--override', `${key}=${value}`);
  // Do not pass the `KAFKA_*` variables to the child process: they have already been applied to `properties`.
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('KAFKA_'));
  return spawn(process.execPath, args, {
    detached: true,
    env: Object.fromEntries(inherited),
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
  });
}

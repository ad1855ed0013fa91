/** A server or a set-up container of a Compose project, from its start until its script is complete. */
import { once } from 'node:events';
import { posix } from 'node:path';
import { findCause, messageOf } from '../../base/error-message.ts';
import { UserError } from '../../base/user-error.ts';
import { RefusalError } from '../../interpreter/errors.ts';
import { ClusterPropertyError, MissingFileError, RejectedSettingError } from '../errors.ts';
import { runProgram } from '../shell/shell.ts';
import type { Container } from '../stack/container.ts';
import type { Stack } from '../stack/stack.ts';
import type { CompletedSetUps } from './completed-set-ups.ts';
import { describeContainer } from './describe-container.ts';
import { shownPath } from './file/yaml-value.ts';
import { MountedFiles, type SharedFiles } from './mounted-files.ts';
import { type PlannedService, serviceError } from './roles.ts';
import type { ScriptTopics } from './script-topics.ts';
import { CREATES, type Gate, ScriptWatch } from './script-watch.ts';

const SHOWN_LINES_MAX = 10;
const RUN_IN_DOCKER = 'To run its scripts in a real shell, in Docker, use';

type ServiceSettings = {
  readonly stack: Stack;
  /** Null if the data is in memory. */
  readonly setUps: CompletedSetUps | null;
  readonly sharedFiles: SharedFiles;
  readonly dockerCommand: string;
  readonly gate: Gate;
  readonly warn: (text: string) => void;
  /** Takes a record of the server's log, as JSON. */
  readonly onLog: (record: string) => void;
  readonly onOutput: (text: string) => void;
  /** Called when the container has failed after its startup. */
  readonly onFailure: (reason: string) => void;
};

export class RunningService {
  readonly service: PlannedService;
  readonly container: Container;
  private readonly settings: ServiceSettings;
  private readonly files: MountedFiles;
  private readonly watch: ScriptWatch;
  private readonly isRepeated: boolean;
  private readonly topics: ScriptTopics | null;
  private isComplete: boolean = false;

  constructor(service: PlannedService, settings: ServiceSettings) {
    const { stack, setUps, gate, warn, onLog, onOutput, onFailure } = settings;
    this.service = service;
    this.settings = settings;
    this.files = new MountedFiles(service.mounts, settings.sharedFiles);
    for (const path of service.tmpfs) this.files.directories.add(path);
    this.topics = setUps?.load(service) ?? null;
    this.isRepeated = setUps !== null && this.topics === null;
    this.watch = new ScriptWatch({
      serviceName: service.name,
      files: this.files,
      isRepeated: this.isRepeated,
      topics: this.topics,
      gate,
    });
    const onExit = (): void => {
      if (this.isComplete && this.hasFailed) onFailure(this.exitReason + this.lastOutput);
    };
    const description = {
      ...describeContainer(service),
      files: this.files,
      supervisor: this.watch.supervisor,
    };
    this.container = stack.add(description, { warn, onLog, onExit });
    if (!this.isServer) this.container.log.followers.add(({ data }) => onOutput(data.toString()));
  }

  get isServer(): boolean {
    return this.service.role === 'server';
  }

  get scriptState(): string {
    if (this.isRepeated) return 'completed earlier';
    if (this.watch.isPermanent) return 'running';
    return this.watch.problems.size > 0 ? 'ended with errors' : 'completed';
  }

  /** Resolves when the server is ready, or when the set-up script has ended or idles. */
  start(): Promise<void> {
    const { container, watch } = this;
    return this.reporting(async () => {
      if (this.isServer) await watch.inTime(container.start().then(() => container.untilServing()));
      // The services that depend on the script must find its topics, which the gate restores.
      else if (this.isRepeated)
        await this.settings.gate({ needsOnlyBrokers: true, isBesideServer: false });
      else {
        const exited = once(container.events, 'exit');
        await watch.inTime(Promise.race([container.start().then(() => exited), watch.idle]));
      }
    });
  }

  /** Runs the hooks, and waits for the background jobs of the script. */
  async complete(): Promise<void> {
    const { container, watch, service, settings } = this;
    const { hooks, healthCheck } = service;
    await this.reporting(async () => {
      const write = container.log.write.bind(container.log, 1);
      for (const words of [
        ...hooks,
        ...(CREATES.test(healthCheck.join(' ')) ? [healthCheck] : []),
      ]) {
        const code = await watch.inTime(runProgram(words, container.newProcess({}, write, write)));
        if (code !== 0) throw new RefusalError(`its hook or health check exited with code ${code}`);
      }
      await watch.inTime(watch.untilQuiet());
    });
    this.isComplete = true;
    for (const problem of watch.problems.values()) settings.warn(problem);
    if (this.files.hasChangedHostMount)
      settings.warn(
        watch.makesCertificates
          ? 'its certificates exist only in memory, so clients on the host cannot read them: create them with Docker'
          : `its changes to a bind mount stay in memory, and do not reach the host: ` +
              `use ${settings.dockerCommand} to make them there`,
      );
    if (watch.hasRunClient) settings.setUps?.updateTopics();
    // Certificates are lost at a stop, so the container that makes them must run at each start.
    if (
      this.scriptState === 'completed' &&
      watch.hasRunClient &&
      (this.isServer || !watch.makesCertificates)
    )
      settings.setUps?.add(service, [...this.files.readPaths], this.topics!.list());
  }

  private get hasFailed(): boolean {
    return this.container.status === 'exited' && (this.isServer || this.container.exitCode !== 0);
  }

  private get exitReason(): string {
    return `its command exited with code ${this.container.exitCode}`;
  }

  private get lastOutput(): string {
    const lines =
      Buffer.concat(this.container.log.entries.slice(-100).map(({ data }) => data))
        .toString()
        .match(/.+/g) ?? [];
    return lines
      .slice(-SHOWN_LINES_MAX)
      .map((it) => `\n  ${it.slice(0, 300)}`)
      .join('');
  }

  /** Projects often generate their key stores with a script that the user must run first. */
  private missingSource(error: unknown): string {
    const path = findCause(error, MissingFileError)?.path;
    const source = path === undefined ? null : this.files.findMissingSource(posix.normalize(path));
    return source === null
      ? ''
      : `\n${path} is mounted from ${shownPath(source)}, which does not exist`;
  }

  private async reporting(work: () => Promise<void>): Promise<void> {
    try {
      await work();
      if (!this.hasFailed) return;
      // This call rejects with the reason if the interpreter has ended the script.
      await this.container.untilServing();
      throw new UserError(this.exitReason);
    } catch (error) {
      const reason = messageOf(error);
      const output = this.lastOutput.replace(`\n  ${reason.slice(0, 300)}`, '');
      const needsShell =
        error instanceof RefusalError &&
        !(error instanceof RejectedSettingError) &&
        (this.isServer || !(error instanceof ClusterPropertyError));
      const isOldData =
        this.settings.setUps !== null && /already exists|cluster.id|node.id/i.test(reason + output);
      throw serviceError(
        this.service,
        reason +
          output +
          this.missingSource(error) +
          (needsShell ? `\n${RUN_IN_DOCKER} \`${this.settings.dockerCommand}\`` : '') +
          (isOldData ? '\nTo start from empty data, add --fresh' : ''),
      );
    }
  }
}

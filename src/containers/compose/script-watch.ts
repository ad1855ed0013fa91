/**
 * Supervises a service's script, and finds out when its set-up is complete. Many scripts never exit: they run beside a
 * server, or end in `sleep infinity`. Their sleeps wait for a JVM, so the watch holds each client until the stack's
 * servers are ready, and skips the sleeps.
 */
import { createHash } from 'node:crypto';
import { basename, resolve } from 'node:path/posix';
import { anyOf } from '../../base/text/any-of.ts';
import { RefusalError } from '../../interpreter/errors.ts';
import { durationMsOf, print } from '../../interpreter/utilities.ts';
import { sleep, waitAtMost, yieldToEventLoop } from '../../platform/timers.ts';
import { methodOf } from '../shell/http-clients.ts';
import type { Process, Program, Supervisor } from '../shell/process.ts';
import type { MountedFiles } from './mounted-files.ts';
import type { ScriptTopics } from './script-topics.ts';
import { startsServer } from './server-start.ts';

const SET_UP_MS_MAX = 120_000;
const FAILURES_MAX = 20;
const POLL_MS = 50;
/** A sleep of this length only keeps the container alive. */
const IDLE_MS_MIN = 600_000;
/** A script yields to the event loop between its steps, so a running one can be silent for some turns. */
const QUIET_TURNS = 20;
const EXIT_CODE_NOT_FOUND = 127;
const CLIENT =
  /^(?:kafka-(?!storage|\w+-start)\S+|rpk(?! redpanda (?:start|mode))|k(?:afka)?cat|curl|wget|nc|[cd]?ub|wait-for-port)(?: |$)/;
/** These programs can name a start script, but do not run it. */
const RUNS_NOTHING = /^(?:echo|printf|cat|grep|sed|ls|cp|mv|chmod|chown|test|\[) /;
/** The commands that fail, or add duplicates, when they are repeated. */
export const CREATES: RegExp =
  /--create|topic (?:create|produce)|kafka-\S*producer|-X ?POST|\bk(?:afka)?cat (?!(?:.* )?-[a-zJZ]*[CGL])/;
/** A script that deletes something in order to create it again must skip both steps when it is repeated. */
const DELETES = /^kafka-topics .*--delete(?!\S)|^kafka-delete-records |topic delete/;
const NEVER_EXITS = anyOf(
  /^k(?:afka)?cat(?=.* -[CG])(?!.* -[CJZqu]*[ce])/,
  /^kafka-console-consumer(?!.*--(?:max-messages|timeout-ms))/,
  /^rpk .*topic consume(?!.* (?:-n|--num|(?:-o|--offset)[= ]?(?:\S*:(?:end|[\d.+hms-]+)|\d+-\w+|@\S*Z:\S+|@:\S+)(?!\S)))/,
);
/** The heading and the successful rows of rpk's tables do not explain a failure. */
const RPK_SUCCESS = /^TOPIC +STATUS$|^\S+ +OK\b/;
/** A missing program is reported when the script uses it, and these connectors are built in. */
const INSTALLS = anyOf(
  /^(?:apk|apt|apt-get) .*\b(?:add|install|update)\b/,
  /^confluent-hub install .*\/kafka-connect-(?:datagen|jdbc|s3|elasticsearch|[\w-]+-converter):/,
  /^confluent-hub install .*\/debezium-connector-(?:mysql|postgresql):/,
);

/** Resolves when a client may run. `isBesideServer` says whether the script has begun to start its own server. */
export type Gate = (client: {
  readonly needsOnlyBrokers: boolean;
  readonly isBesideServer: boolean;
}) => Promise<unknown>;

type WatchSettings = {
  readonly serviceName: string;
  readonly files: MountedFiles;
  /** Whether an earlier start has completed this set-up on the same data. */
  readonly isRepeated: boolean;
  /** Null if no stamp will record this run. */
  readonly topics: ScriptTopics | null;
  readonly gate: Gate;
};

function createsOrDeletes(line: string, args: readonly string[]): boolean {
  const [program] = line.split(' ', 1);
  if (program === 'curl' || program === 'wget')
    return ['POST', 'DELETE'].includes(methodOf(program, args));
  return CREATES.test(line) || DELETES.test(line);
}

export class ScriptWatch {
  /** The failures that the script has not made up for by repeating the command. */
  readonly problems: Map<string, string> = new Map();
  /** Whether the script keeps running a client, such as a generator of records. */
  isPermanent: boolean = false;
  makesCertificates: boolean = false;
  /** Resolves when the script has reached a command or a loop that never ends. */
  readonly idle: Promise<void>;
  private readonly settings: WatchSettings;
  private readonly pending: Set<Promise<unknown>> = new Set();
  private readonly failureCounts: Map<string, number> = new Map();
  private onIdle: () => void = () => {};
  private hasCalledServer: boolean = false;
  private idCount: number = 0;
  private lastProgram: string = '';

  constructor(settings: WatchSettings) {
    this.settings = settings;
    this.idle = new Promise((onIdle) => {
      this.onIdle = onIdle;
    });
  }

  readonly supervisor: Supervisor = async (words, process, run) => {
    const [path = '', ...args] = words;
    const { files, isRepeated, topics } = this.settings;
    const line = [basename(path, '.sh'), ...args].join(' ');
    const file = resolve(process.directory, path);
    if (path.includes('/') && files.has(file)) return run(words, process);
    if (path.includes('/') && files.isMounted(file)) {
      this.problems.set(line, `${path} does not exist`);
      process.err(`${path}: No such file\n`);
      return EXIT_CODE_NOT_FOUND;
    }
    topics?.onCommand(line);
    if (line === 'kafka-storage random-uuid') return print([this.nextId()], process);
    this.isPermanent ||= line.startsWith('socat ');
    this.makesCertificates ||= /^(?:openssl (?!rand)|keytool )/.test(line);
    if (INSTALLS.test(line)) return 0;
    if (line.startsWith('sleep ')) return this.pause(durationMsOf('sleep', args), process);
    this.hasCalledServer ||= !RUNS_NOTHING.test(line) && startsServer(` ${words.join(' ')}`);
    if (!CLIENT.test(line)) return run(words, process);
    // With `startup`, a tool would also wait for a server in its own container, which may never have one.
    const client = { ...process, startup: null };
    if (process.loop === 'endless' || NEVER_EXITS.test(line)) {
      this.isPermanent = true;
      const work = this.untilReady(line).then(() => run(words, client));
      if (process.isCutShort) return this.track(work);
      this.onIdle();
      return work;
    }
    return isRepeated && createsOrDeletes(line, args)
      ? 0
      : this.track(this.runClient(line, words, client, run));
  };

  /** Resolves when the script's background jobs have no client and no sleep left. */
  async untilQuiet(): Promise<void> {
    for (let turns = 0; turns < QUIET_TURNS; turns++) {
      if (this.pending.size > 0) turns = 0;
      await Promise.all([...this.pending, yieldToEventLoop()]);
    }
  }

  async inTime<Result>(work: Promise<Result>): Promise<Result> {
    if (await waitAtMost(work, SET_UP_MS_MAX)) return work;
    const last = this.lastProgram && ` (its last client was ${this.lastProgram})`;
    throw new RefusalError(`it is not ready after ${SET_UP_MS_MAX / 1000} s${last}`);
  }

  get hasRunClient(): boolean {
    return this.lastProgram !== '';
  }

  private async untilReady(line: string): Promise<void> {
    // A background job may begin before the script reaches its server.
    for (let turns = 0; turns < QUIET_TURNS; turns++) await yieldToEventLoop();
    await this.settings.gate({
      needsOnlyBrokers: /^(?:c?ub )?kafka-(?!avro|json-schema|protobuf)/.test(line),
      isBesideServer: this.hasCalledServer,
    });
  }

  /** A script gets the same ids at each start, because the stored data belongs to the first cluster id. */
  private nextId(): string {
    const digest = createHash('sha256')
      .update(`${this.settings.serviceName} ${this.idCount++}`)
      .digest();
    return digest.toString('base64url', 0, 16).replace(/^-/, 'A');
  }

  private track<Result>(work: Promise<Result>): Promise<Result> {
    const settled: Promise<unknown> = work.catch(() => {}).then(() => this.pending.delete(settled));
    this.pending.add(settled);
    return work;
  }

  private async pause(durationMs: number, { loop, isCutShort, signal }: Process): Promise<number> {
    if (loop === 'endless' || durationMs >= IDLE_MS_MIN) {
      if (!isCutShort) this.onIdle();
      await sleep(durationMs, signal);
    } else {
      await this.track(sleep(Math.min(durationMs, loop === undefined ? 0 : POLL_MS), signal));
    }
    return 0;
  }

  private async runClient(
    line: string,
    words: readonly string[],
    process: Process,
    run: Program,
  ): Promise<number> {
    await this.untilReady(line);
    // Messages name only the program, because its arguments may contain a password.
    const name = basename(words[0]!);
    this.lastProgram = name;
    this.problems.delete(line);
    let message = '';
    const keeping =
      (write: Process['out']): Process['out'] =>
      (data) => {
        const lines = data.toString().trim().split('\n');
        message = lines.find((it) => !RPK_SUCCESS.test(it))?.slice(0, 300) || message;
        write(data);
      };
    const onRefusal = (text: string): unknown => this.problems.set(line, text);
    const code = await run(words, {
      ...process,
      out: keeping(process.out),
      err: keeping(process.err),
      onRefusal,
      onTopicUse: (use) => this.settings.topics?.onUse(use),
    });
    if (code === 0) return 0;
    const problem = `${name} exited with code ${code}${message && `: ${message}`}`;
    if (
      !/already exists|ALREADY_EXISTS/.test(message) &&
      !/ (?:--)?(?:describe|delete)\b/.test(line) &&
      !this.problems.has(line)
    )
      this.problems.set(line, problem);
    const count = (this.failureCounts.get(line) ?? 0) + 1;
    this.failureCounts.set(line, count);
    if (count === FAILURES_MAX)
      throw new RefusalError(`it waits for a command that has failed ${count} times (${problem})`);
    return code;
  }
}

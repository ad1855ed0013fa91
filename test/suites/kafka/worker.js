/** The JVMs that run the tests. Each has ports of its own and, for Odradek, a Node process that runs its nodes. */
import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { freePorts } from '../../support/free-port.js';
import { run, temporaryDirectory } from '../../support/run.js';

const here = import.meta.dirname;
const PORTS_PER_WORKER = 300;
export const WORKERS_MAX = 16;
/** The limit for a method with all its parameters. It only catches hangs. */
const TIMEOUT_MS = 6 * 60_000;
const DUMP_TIMEOUT_MS = 30_000;
const REPORTED_FRAMES_MAX = 8;
const JVM_OPTIONS = [
  '-Xmx768m',
  '-XX:TieredStopAtLevel=1',
  '-XX:+UseSerialGC',
  '-Djava.security.manager=allow',
  '--add-exports=java.security.jgss/sun.security.krb5=ALL-UNNAMED',
  '-Djava.net.preferIPv4Stack=true',
  `-Djdk.net.hosts.file=${join(here, 'hosts')}`,
  `-Dlog4j2.configurationFile=${join(here, 'log4j2.yaml')}`,
  ...['lang', 'util', 'util.concurrent'].map(
    (name) => `--add-opens=java.base/java.${name}=ALL-UNNAMED`,
  ),
];

/**
 * @typedef {object} Outcome
 * @property {number} passed The number of invocations that passed. It is 0 for a method that Apache Kafka has disabled.
 * @property {string[]} failures
 * @property {string[]} crashes The fatal errors that stopped running nodes.
 * @property {string[]} unsupported The members of the broker's objects that the test used, and that have no stand-in.
 */

export class Worker {
  #jvm = null;
  #ports = null;

  constructor(index, { target, logs }) {
    Object.assign(this, { index, target, logs });
  }

  /** @returns {Promise<Outcome>} */
  async run(name, classPath, logDirectory) {
    if (this.#jvm?.classPath !== classPath) this.stop();
    this.#ports ??= await freePorts(PORTS_PER_WORKER);
    this.#jvm ??= this.#start(classPath);
    const { child, lines } = this.#jvm;
    child.stdin.write(`${JSON.stringify({ name, logDirectory })}\n`);
    let timer;
    const timeout = new Promise((resolve) => {
      timer = setTimeout(resolve, TIMEOUT_MS, null);
    });
    const line = await Promise.race([lines.next(), timeout]);
    clearTimeout(timer);
    if (line?.done === false) return JSON.parse(line.value);
    const failure =
      line === null
        ? `timed out after ${TIMEOUT_MS / 1000} s${await dumpThreads(child.pid, logDirectory)}`
        : `the JVM has exited: see ${this.#logFile}`;
    this.stop();
    return { passed: 0, failures: [failure], crashes: [], unsupported: [] };
  }

  /** Kills the JVM. Its Node process exits when its stdin closes. The next test starts a new JVM. */
  stop() {
    this.#jvm?.child.kill('SIGKILL');
    this.#jvm = null;
  }

  get #logFile() {
    return join(this.logs, `worker-${this.index}.log`);
  }

  #start(classPath) {
    mkdirSync(this.logs, { recursive: true });
    const cwd = temporaryDirectory('worker');
    const properties = [`-Djava.io.tmpdir=${cwd}`, `-Dharness.ports=${this.#ports.join()}`];
    const host = this.target === 'odradek' ? [process.execPath, join(here, 'node-host.js')] : [];
    const args = [...JVM_OPTIONS, ...properties, '-cp', classPath, 'odradek.kafka.Worker', ...host];
    const log = openSync(this.#logFile, 'a');
    const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined };
    const child = spawn('java', args, { cwd, env, stdio: ['pipe', 'pipe', log] });
    closeSync(log);
    // `run` reports a JVM that has exited.
    child.stdin.on('error', () => {});
    return {
      child,
      classPath,
      lines: createInterface({ input: child.stdout })[Symbol.asyncIterator](),
    };
  }
}

/** Saves the stacks of a hung JVM beside the nodes' logs. Returns the end of the failure message: where the test waits. */
async function dumpThreads(pid, logDirectory) {
  try {
    const dump = await run('jstack', [`${pid}`], { timeoutMs: DUMP_TIMEOUT_MS });
    writeFileSync(join(logDirectory, 'threads.txt'), dump);
    const stack = dump.split('\n\n').find((it) => it.startsWith('"main"')) ?? '';
    // The pattern omits the JDK's frames, which have a module name before the file.
    const frames = stack.match(/(?<=\()\w+\.(java|scala):\d+/g);
    const place = frames?.slice(0, REPORTED_FRAMES_MAX).join(', ') ?? 'an unknown place';
    return ` at ${place}; --logs keeps all stacks in threads.txt`;
  } catch (error) {
    return `, and no thread dump is available: ${error.message}`;
  }
}

/**
 * The owner of the long-lived processes of tests, suites and benchmarks. child.d.ts documents it. This folder is plain
 * JavaScript, because the suites run it on Node 20 and under Wine.
 */
import { spawn } from 'node:child_process';
import { closeSync, fstatSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { root } from '../run.js';
import { until } from '../until.js';

/** The default timeout only catches hangs. */
const TIMEOUT_MS = 300_000;
export const SERVING = /^odradek: serving on (\S+) /m;

export const running = new Set();
// This listener comes first, because others delete the children's directories.
process.prependListener('exit', () => {
  for (const child of running) child.signal(child.killSignal);
});
// A signal would otherwise skip that listener. Vitest handles the signals of its own workers.
if (process.env['VITEST'] === undefined)
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

export function addressesIn(output) {
  return SERVING.exec(output)?.[1].split(',') ?? [];
}

export class Child {
  exitCode = null;
  #text = '';
  #log = null;
  #isGroup;
  #isInRepository;

  constructor(command, args, { name, onLine, logFile, endEvent = 'close', ...options } = {}) {
    this.name = name ?? basename(command);
    this.killSignal = options.killSignal ?? 'SIGKILL';
    this.#isGroup = options.detached === true && process.platform !== 'win32';
    this.#isInRepository = String(options.cwd ?? process.cwd()).startsWith(join(root, '.'));
    if (logFile === undefined) this.child = spawn(command, args, options);
    else {
      const file = openSync(logFile, 'a');
      this.#log = { path: logFile, start: fstatSync(file).size };
      this.child = spawn(command, args, { ...options, stdio: ['ignore', file, file] });
      closeSync(file);
    }
    this.pid = this.child.pid;
    // A write fails if the process has exited, which `ended` reports.
    this.child.stdin?.on('error', () => {});
    const keep = (text) => (this.#text += text);
    for (const input of [this.child.stdout, this.child.stderr].filter(Boolean)) {
      if (onLine === undefined) input.setEncoding('utf8').on('data', keep);
      else createInterface({ input }).on('line', (line) => onLine(line) || keep(`${line}\n`));
    }
    running.add(this);
    this.ended = new Promise((resolve) => {
      const end = (code, signal) => {
        running.delete(this);
        this.#forgetBroker();
        this.exitCode ??= code ?? signal;
        resolve(this.exitCode);
      };
      this.child.once(endEvent, end).on('error', ({ message }) => end(message));
    });
  }

  get isRunning() {
    return running.has(this);
  }

  get output() {
    if (this.#log === null) return this.#text;
    return readFileSync(this.#log.path).subarray(this.#log.start).toString();
  }

  tail(lineCount = 40) {
    return this.output.trimEnd().split('\n').slice(-lineCount).join('\n');
  }

  assertAlive() {
    if (!this.isRunning)
      throw new Error(`${this.name} ended with ${this.exitCode}: ${this.tail()}`);
  }

  until(what, condition, timeoutMs = TIMEOUT_MS, intervalMs = undefined) {
    const check = async () => (await condition()) || this.assertAlive();
    const describe = () =>
      `${typeof what === 'function' ? what() : what}; ${this.name} said:\n${this.tail()}`;
    return until(describe, timeoutMs, check, intervalMs);
  }

  async printed(pattern, timeoutMs) {
    const find = () => pattern.exec(this.output);
    // The listener saves the delay of polling, so that a test can act at the earliest moment.
    let onData;
    const seen = new Promise((resolve) => {
      onData = () => find() && resolve(find());
      this.child.stdout?.on('data', onData);
    });
    try {
      return await Promise.race([seen, this.until(String(pattern), find, timeoutMs)]);
    } finally {
      this.child.stdout?.off('data', onData);
    }
  }

  async serving(timeoutMs) {
    return addressesIn((await this.printed(SERVING, timeoutMs))[0]);
  }

  signal(signal) {
    if (!this.isRunning || this.pid === undefined) return;
    if (signal === 'SIGKILL') this.#forgetBroker();
    // See signal-bridge.cjs. The callback takes the error of a process that has just exited.
    if (this.child.connected && signal !== 'SIGKILL') this.child.send({ signal }, () => {});
    else if (this.#isGroup) signalGroup(this.pid, signal);
    else this.child.kill(signal);
  }

  stop(signal = 'SIGTERM', timeoutMs = TIMEOUT_MS) {
    this.signal(signal);
    const timer = setTimeout(() => this.signal('SIGKILL'), timeoutMs);
    return this.ended.finally(() => clearTimeout(timer));
  }

  kill() {
    this.signal('SIGKILL');
    return this.ended;
  }

  /** A broker that has crashed in the repository would stop the client commands that other tests run there. */
  #forgetBroker() {
    if (!this.#isInRepository) return;
    const directory = ['odradek-brokers', process.getuid?.() ?? []].flat().join('-');
    rmSync(join(tmpdir(), directory, `${this.pid}.json`), { force: true });
  }
}

function signalGroup(id, signal) {
  try {
    process.kill(-id, signal);
  } catch (error) {
    if (error.code !== 'ESRCH') throw error;
  }
}

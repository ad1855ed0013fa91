// What a case of the benchmark `features` receives: a broker of its own, files, and the CPU time of programs.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { ENVIRONMENT, usualLauncher } from './broker.js';
import { childrenCpuSeconds } from './machine.js';
import { startServer } from './server.js';

/** Returns the order with this number: six fields, and about 100 bytes as JSON. */
export function order(id) {
  const [city, note] = [`city-${id % 50}`, `order number ${id}`];
  return { id, city, total: (id % 100) + 0.5, count: id % 7, paid: id % 2 === 0, note };
}

export function orders(count) {
  return Array.from({ length: count }, (_, id) => ({ key: `${id}`, value: order(id) }));
}

export const ORDER_AVRO = {
  type: 'record',
  name: 'Order',
  fields: Object.entries({
    id: 'long',
    city: 'string',
    total: 'double',
    count: 'int',
    paid: 'boolean',
    note: 'string',
  }).map(([name, type]) => ({ name, type })),
};

/** Resolves to the CPU time that all threads of this process use during `work`. */
export async function ownCpuSeconds(work) {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

export class FeatureContext {
  #starting = null;
  #nameCount = 0;
  #cleanups = [];

  constructor(bench) {
    this.bench = bench;
    this.directory = bench.newDirectory('feature');
    mkdirSync(this.directory);
    this.defer(() => rmSync(this.directory, { recursive: true }));
  }

  /** Runs `cleanup` when the case has ended. */
  defer(cleanup) {
    this.#cleanups.unshift(cleanup);
  }

  async close() {
    for (const cleanup of this.#cleanups) await cleanup();
  }

  /** Returns a new name for a topic, a group or a file. */
  name(prefix) {
    return `${prefix}_${this.#nameCount++}`;
  }

  /** Writes a file with the lines `lineOf(0)` to `lineOf(count - 1)`, and returns its path. */
  lines(count, lineOf = (id) => JSON.stringify(order(id))) {
    const path = join(this.directory, this.name('lines'));
    writeFileSync(path, Array.from({ length: count }, (_, id) => `${lineOf(id)}\n`).join(''));
    return path;
  }

  /** Resolves to the `pid`, `bootstrap`, `registryUrl`, `restUrl` and `dataDirectory` of the case's broker. */
  broker() {
    this.#starting ??= this.#startBroker();
    return this.#starting;
  }

  async #startBroker() {
    const dataDirectory = join(this.directory, 'data');
    const options = ['--schema-registry', '0', '--rest', '0', '--log-level', 'warn'];
    const args = [usualLauncher, 'start', '--port', '0', '--data-dir', dataDirectory, ...options];
    const { pid, lines, stop } = await startServer(process.execPath, args, {
      serving: /^odradek: serving on (\S+)/,
      registry: /^(?:odradek: schema registry on|schema registry:) (\S+)/,
      rest: /^(?:odradek: REST proxy on|REST proxy:) (\S+)/,
    });
    this.defer(stop);
    const [bootstrap, registryUrl, restUrl] = ['serving', 'registry', 'rest'].map(
      (name) => lines[name].text,
    );
    return { pid, bootstrap, registryUrl, restUrl, dataDirectory };
  }

  /**
   * Runs a program to its end, and resolves to its CPU time in seconds, with that of its children. `input` is the path of
   * its standard input. It fails unless the program succeeds, and prints `lineCount` lines if that is given.
   */
  async cpu(command, args, options = {}) {
    const before = childrenCpuSeconds();
    const output = await this.output(command, args, options);
    const seconds = childrenCpuSeconds() - before;
    const printed = output.split('\n').length - 1;
    if ((options.lineCount ?? printed) === printed) return seconds;
    throw new Error(`${args.join(' ')} printed ${printed} lines, not ${options.lineCount}`);
  }

  /** Like `cpu`, for a command of Odradek that connects to the case's broker. */
  async odradek(args, options) {
    const { bootstrap } = await this.broker();
    return this.cpu(process.execPath, [usualLauncher, ...args, '-b', bootstrap], options);
  }

  /** Runs a program to its end, and resolves to its standard output. */
  async output(command, args, { input = '/dev/null', env, cwd } = {}) {
    const path = join(this.directory, 'output');
    const files = [openSync(input), openSync(path, 'w')];
    const stdio = [...files, 'pipe'];
    const child = spawn(command, args, { stdio, cwd, env: { ...ENVIRONMENT, ...env } });
    for (const file of files) closeSync(file);
    const [errors, [code]] = await Promise.all([text(child.stderr), once(child, 'close')]);
    if (code !== 0) throw new Error(`${command} ${args.join(' ')} ended with ${code}\n${errors}`);
    return readFileSync(path, 'utf8');
  }
}

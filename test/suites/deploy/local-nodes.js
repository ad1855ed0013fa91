// Runs the nodes of a deployment as processes of this machine. It stands in for the network and the file system of each
// node: every address becomes a free port of 127.0.0.1, and every path moves into the node's temporary directory.

import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { freePort } from '../../support/free-port.js';
import { Child } from '../../support/process/child.js';
import { root, run, temporaryDirectory } from '../../support/run.js';

const PORTS = [9092, 9093, 9094, 9644];
const OWN_HOSTS = ['', '0.0.0.0', '127.0.0.1'];
export const TIMEOUT_MS = 120_000;

/** Returns a PATH on which `odradek` is this checkout's command. */
export function pathWithOdradek() {
  const bin = temporaryDirectory('bin');
  writeFileSync(
    join(bin, 'odradek'),
    `#!/bin/sh\nexec "${process.execPath}" "${join(root, 'bin/odradek.js')}" "$@"\n`,
    { mode: 0o755 },
  );
  return `${bin}${delimiter}${process.env.PATH}`;
}

/** Calls `prepare`, starts the nodes, calls `use` with them once all have started, and kills them afterwards. */
export async function withNodes(descriptions, use, prepare = () => {}) {
  const nodes = descriptions.map((description) => new LocalNode(description));
  for (const node of nodes) for (const port of PORTS) node.ports.set(port, await freePort());
  for (const node of nodes) node.install(nodes);
  try {
    await prepare(nodes);
    await Promise.all(nodes.map((node) => node.start()));
    await use(nodes);
  } finally {
    await Promise.all(nodes.map((node) => node.remove()));
  }
}

class LocalNode {
  ports = new Map();
  directory = temporaryDirectory('node');

  constructor(description) {
    this.description = description;
  }

  get address() {
    return `127.0.0.1:${this.ports.get(9092)}`;
  }

  get adminAddress() {
    return `127.0.0.1:${this.ports.get(9644)}`;
  }

  get volume() {
    return join(this.directory, this.description.volume);
  }

  install(nodes) {
    const { command, env, files = {}, isStarted, volume } = this.description;
    const localize = (text) => this.localize(text, nodes);
    this.command = command.map(localize);
    this.isStarted = isStarted.map(localize);
    // Without a configured log directory, the image would use its volume's absolute path.
    const variables = Object.entries({
      ...(command[0] === 'sh' && { KAFKA_LOG_DIRS: volume }),
      ...env,
    });
    this.env = {
      ...Object.fromEntries(variables.map(([name, value]) => [name, localize(value)])),
      HOSTNAME: `deploy-test-${this.ports.get(9092)}`,
      PATH: pathWithOdradek(),
    };
    mkdirSync(this.volume, { recursive: true });
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(localize(path)), { recursive: true });
      writeFileSync(localize(path), localize(text));
    }
  }

  localize(text, nodes) {
    const { files = {}, volume, published = {} } = this.description;
    let local = text.replace(/([\w.-]*):(\d{4,5})\b/g, (address, host, port) => {
      const owner =
        OWN_HOSTS.includes(host) || host === 'localhost'
          ? this
          : nodes.find((it) => it.description.host === host);
      const localPort = owner?.ports.get(host === 'localhost' ? published[port] : Number(port));
      assert.ok(localPort, `${address} is not an address of the deployment`);
      return `127.0.0.1:${localPort}`;
    });
    for (const path of [volume, ...Object.keys(files)])
      local = local.replaceAll(path, join(this.directory, path));
    return local;
  }

  launch() {
    const [command, ...args] = this.command;
    this.process = new Child(command, args, { env: this.env, stdio: ['ignore', 'pipe', 'pipe'] });
  }

  /** Resolves when the deployment would regard the node as started. */
  async start() {
    this.launch();
    const env = { MAINPID: String(this.process.pid) };
    const isStarted = () =>
      run(this.isStarted[0], this.isStarted.slice(1), { env, timeoutMs: 5000 }).then(
        () => true,
        () => false,
      );
    await this.process.until('the node to start', isStarted, TIMEOUT_MS, 100);
  }

  async stop() {
    assert.equal(await this.process.stop(), 0, this.process.output);
  }

  async kill() {
    await this.process?.kill();
  }

  async remove() {
    await this.kill();
    rmSync(`/dev/shm/odradek-ready-${this.env.HOSTNAME}`, { force: true });
  }
}

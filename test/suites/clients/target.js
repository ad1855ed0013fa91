// Starts and stops the broker under test. The target is either Odradek, or Apache Kafka from the Java suite's jars. A
// suite sees only the bootstrap address. Every server listens on 127.0.0.1, and is stopped by the process that started
// it.
import { spawn } from 'node:child_process';
import {
  createWriteStream,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { accepts } from '../../support/accepts.js';
import { freePort } from '../../support/free-port.js';
import { run } from '../../support/run.js';
import { until } from '../../support/until.js';

const here = fileURLToPath(new URL('.', import.meta.url));
const root = join(here, '../../..');
/** The `odradek` executable. ODRADEK_BIN selects another build, such as an installed package. */
export const launcher = process.env['ODRADEK_BIN'] ?? join(root, 'bin', 'odradek.js');

/**
 * These configs remove the initial rebalance delay (3 s) and shorten the heartbeat interval (5 s), which no case needs.
 */
const testConfigs = {
  'group.initial.rebalance.delay.ms': '0',
  'group.consumer.min.heartbeat.interval.ms': '500',
  'group.consumer.heartbeat.interval.ms': '500',
  'num.partitions': '3',
};

/**
 * The timeout for server startup. Five servers at once, four of them Apache Kafka, need over a minute on two busy
 * cores.
 */
export const startTimeoutMs = 120_000;

let startedCount = 0;
const running = new Set();
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.on(signal, () => process.exit(1));
}
process.on('exit', () => {
  for (const server of running) server.process.kill('SIGKILL');
});

/** Returns the PLAINTEXT listener and the additional ones, each of which is named after its security protocol. */
function listenerTexts(port, listeners) {
  return [['PLAINTEXT', port], ...listeners].map(([name, at]) => `${name}://127.0.0.1:${at}`);
}

async function kafkaCommand(dataDir, port, configs, listeners) {
  const file = `${dataDir}.properties`;
  // A restarted node must keep its controller port, because its voter record contains it.
  const before = existsSync(file) ? readFileSync(file, 'utf8') : '';
  const controllerPort =
    /CONTROLLER:\/\/127\.0\.0\.1:(\d+)/.exec(before)?.[1] ?? (await freePort());
  const properties = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    listeners: [
      ...listenerTexts(port, listeners),
      `CONTROLLER://127.0.0.1:${controllerPort}`,
    ].join(),
    'advertised.listeners': listenerTexts(port, listeners).join(),
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': `127.0.0.1:${controllerPort}`,
    'log.dirs': dataDir,
    'offsets.topic.replication.factor': '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    'share.coordinator.state.topic.replication.factor': '1',
    'share.coordinator.state.topic.min.isr': '1',
    ...configs,
  };
  const lines = Object.entries(properties).map(([key, value]) => `${key}=${value}\n`);
  writeFileSync(file, lines.join(''));
  return ['bash', [join(root, 'test/support/kafka/kafka.sh'), 'server', file]];
}

/** Formats a single node's directory for a release of Apache Kafka, with the storage tool of `kind`. */
export async function formatTarget(kind, dataDir, kafkaVersion) {
  const [, [script, , file]] = await kafkaCommand(dataDir, await freePort(), {}, new Map());
  const args = ['format', '-t', 'clienttestsclienttestg', '-c', file, '--standalone'];
  const env = { KAFKA_VERSION: kafkaVersion, JIT_LEVEL: '1' };
  if (kind === 'kafka')
    await run('bash', [script, 'tool', 'kafka.tools.StorageTool', ...args], { env });
  else await run(process.execPath, [launcher, ...args, '--release-version', kafkaVersion]);
}

function odradekCommand(dataDir, port, configs, listeners, recording) {
  const args = [launcher, 'start', '--data-dir', dataDir];
  // The cases expect Apache Kafka's session timeouts, whether or not `CI` is set. A suite's own configs come later.
  args.push('--override', 'odradek.group.quick.restart=false');
  if (recording !== null) args.push('--record', recording);
  if (process.env['RECORD']) args.push('--record-megabytes', process.env['RECORD']);
  if (listeners.size === 0) args.push('--host', '127.0.0.1', '--port', String(port));
  else args.push('--override', `listeners=${listenerTexts(port, listeners).join()}`);
  for (const [key, value] of Object.entries(configs)) args.push('--override', `${key}=${value}`);
  return [process.execPath, args];
}

/** Replays a recording (`--record`), and throws unless the broker sends the same bytes again. */
async function checkRecording(recording) {
  const child = spawn(process.execPath, [launcher, 'replay', recording], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let said = '';
  child.stderr.on('data', (chunk) => {
    said += chunk;
  });
  const code = await new Promise((resolve) => child.on('close', resolve));
  if (code !== 0) throw new Error(`its recording ${recording}: ${said}`);
  rmSync(recording);
}

class Server {
  constructor(kind, dataDir, logFile, child, recording) {
    this.kind = kind;
    this.dataDir = dataDir;
    this.logFile = logFile;
    this.recording = recording;
    this.process = child;
    this.bootstrap = '';
    this.exited = new Promise((resolve) => {
      child.on('exit', (code, signal) => {
        running.delete(this);
        this.exitCode = code ?? signal;
        resolve();
      });
    });
    running.add(this);
  }

  get isRunning() {
    return running.has(this);
  }

  logTail() {
    if (!existsSync(this.logFile)) return '';
    return readFileSync(this.logFile, 'utf8').split('\n').slice(-40).join('\n');
  }

  async kill() {
    this.process.kill('SIGKILL');
    await this.exited;
  }

  /** Shuts the server down with SIGTERM. Throws if it had already exited, or if it needs SIGKILL. */
  async stop() {
    if (!this.isRunning) throw new Error(`the broker had ended (${this.exitCode})`);
    this.process.kill('SIGTERM');
    // On a busy machine, Apache Kafka's shutdown has exceeded the limit that applies to Odradek.
    const limitMs = this.kind === 'kafka' ? 120_000 : 30_000;
    const timer = setTimeout(() => this.process.kill('SIGKILL'), limitMs);
    await this.exited;
    clearTimeout(timer);
    const cleanCodes = this.kind === 'kafka' ? [0, 143] : [0];
    if (!cleanCodes.includes(this.exitCode)) {
      throw new Error(`the broker stopped with ${this.exitCode}`);
    }
    if (this.recording === null) return;
    const files = [`${this.recording}.before`, this.recording].filter((it) => existsSync(it));
    for (const file of files) await checkRecording(file);
  }
}

/**
 * Starts a server, and waits until it accepts connections. `port` 0 picks a free port. `listeners` maps the names of
 * listeners other than PLAINTEXT to their ports.
 */
export async function startTarget(
  kind,
  dataDir,
  { port = 0, configs = {}, listeners = new Map(), environment = {} } = {},
) {
  mkdirSync(join(dataDir, '..'), { recursive: true });
  const allConfigs = { ...testConfigs, ...configs };
  const isRecorded = kind === 'odradek' && process.env['RECORD'] !== undefined;
  const recording = isRecorded ? `${dataDir}.${++startedCount}.recording` : null;
  const kafkaPort = kind === 'kafka' && port === 0 ? await freePort() : port;
  const [command, args] =
    kind === 'kafka'
      ? await kafkaCommand(dataDir, kafkaPort, allConfigs, listeners)
      : odradekCommand(dataDir, port, allConfigs, listeners, recording);
  const logFile = `${dataDir}.log`;
  const log = createWriteStream(logFile, { flags: 'a' });
  const child = spawn(command, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    cwd: root,
    env: { ...process.env, ...environment },
  });
  const server = new Server(kind, dataDir, logFile, child, recording);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      log.write(chunk);
      if (output.length < 100_000) output += chunk;
    });
  }
  const findPort = () =>
    kafkaPort || Number(/serving on .*?127\.0\.0\.1:([1-9]\d*)/.exec(output)?.[1] ?? 0);
  try {
    await until('the broker to serve', startTimeoutMs, async () => {
      if (!server.isRunning) throw new Error(`the broker ended (${server.exitCode})`);
      return findPort() !== 0 && (await accepts(`127.0.0.1:${findPort()}`));
    });
  } catch (error) {
    if (server.isRunning) await server.kill();
    throw new Error(`${error.message}\n${server.logTail()}`);
  }
  server.port = findPort();
  server.bootstrap = `127.0.0.1:${server.port}`;
  return server;
}

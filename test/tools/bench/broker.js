// Starts and stops Odradek or Apache Kafka as a child process with its own data directory. Both get the same properties
// file. A restart on the same directory keeps its ports, because a KRaft voter record contains the controller port.
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findFreePorts } from '../../../dist/platform/net/free-ports.js';
import { CURRENT_KAFKA } from '../../support/kafka-releases.js';
import { until } from '../../support/until.js';
import {
  compilerSeconds,
  cpuSeconds,
  openFiles,
  peakMegabytes,
  residentMegabytes,
} from './machine.js';
import { askBroker } from './wire.js';

const here = fileURLToPath(new URL('.', import.meta.url));
export const usualLauncher = join(here, '../../..', 'bin', 'odradek.js');
const kafkaScript = join(here, 'kafka.sh');
const log4jFile = join(here, '../../support/kafka/log4j2.yaml');

/** The JVM options that Apache Kafka's kafka-server-start.sh passes. */
const KAFKA_JVM_OPTIONS = [
  '-Xmx1G',
  '-Xms1G',
  '-server',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
  '-XX:+ExplicitGCInvokesConcurrent',
  '-Djava.awt.headless=true',
];
const START_TIMEOUT_MS = 180_000;
const STOP_TIMEOUT_MS = 60_000;
/**
 * The environment of child processes. NODE_EXTRA_CA_CERTS is unset, because reading that file adds 30 ms to Node's
 * startup.
 */
export const ENVIRONMENT = { ...process.env, NODE_EXTRA_CA_CERTS: undefined };
/** An ApiVersions v0 request with correlation id 1 and no client id. */
const API_VERSIONS_FRAME = Buffer.from('0000000a0012000000000001ffff', 'hex');

const running = new Set();
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
process.on('exit', () => {
  for (const broker of running) broker.process.kill('SIGKILL');
});

/** Resolves to true if a broker responds to ApiVersions, and to false if nothing is listening yet. */
function askApiVersions(port) {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    socket.once('connect', () => socket.write(API_VERSIONS_FRAME));
    socket.once('data', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
    socket.once('close', () => resolve(false));
  });
}

let kafkaClassPath = '';
/** The release of Apache Kafka that the benchmarks start. */
export let kafkaVersion = CURRENT_KAFKA;

export function useKafka(version) {
  if (version !== kafkaVersion) kafkaClassPath = '';
  kafkaVersion = version;
}

/** Odradek would take the variable for a config, so only this script gets it. */
function runKafkaScript(...args) {
  const env = { ...process.env, KAFKA_VERSION: kafkaVersion };
  return spawnSync('bash', [kafkaScript, ...args], { encoding: 'utf8', env });
}

export function classPath() {
  if (kafkaClassPath === '') {
    const result = runKafkaScript('jars');
    if (result.status !== 0) throw new Error(`no Apache Kafka: ${result.stderr}`);
    kafkaClassPath = result.stdout.trim();
  }
  return kafkaClassPath;
}

export function javaArguments(mainClass, args) {
  return [`-Dlog4j2.configurationFile=${log4jFile}`, '-cp', classPath(), mainClass, ...args];
}

/** The key stores that keytool generated for the key store tests. */
const KEYSTORES = join(here, '../../fixtures/keystores');
export const CA_FILE = join(KEYSTORES, 'ca.pem');
const TLS_CONFIGS = {
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
  'ssl.keystore.location': join(KEYSTORES, 'broker.p12'),
  'ssl.keystore.password': 'store-secret',
  'ssl.keystore.type': 'PKCS12',
};

/** Writes the broker's properties file. If `tlsPort` is 0, there is no TLS listener. */
function writeProperties(file, directory, [port, controllerPort, tlsPort], configs) {
  const tls = tlsPort === 0 ? '' : `SSL://127.0.0.1:${tlsPort},`;
  const properties = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    listeners: `${tls}PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    'advertised.listeners': `${tls}PLAINTEXT://127.0.0.1:${port}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': `127.0.0.1:${controllerPort}`,
    'log.dirs': join(directory, 'data'),
    'offsets.topic.replication.factor': '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    'share.coordinator.state.topic.replication.factor': '1',
    'share.coordinator.state.topic.min.isr': '1',
    'group.initial.rebalance.delay.ms': '0',
    // The files of deleted topics are removed promptly, to free space for the next run.
    'log.segment.delete.delay.ms': '100',
    ...(tlsPort === 0 ? {} : TLS_CONFIGS),
    ...configs,
  };
  const lines = Object.entries(properties).map(([key, value]) => `${key}=${value}\n`);
  writeFileSync(file, lines.join(''));
}

/** Writes the config and formats the directory on first use, so that this work is not part of a measured startup. */
async function prepareDirectory(kind, directory, configs, hasTls) {
  const file = join(directory, 'server.properties');
  mkdirSync(directory, { recursive: true });
  if (!existsSync(file)) {
    const [port, controllerPort, tlsPort] = await findFreePorts('127.0.0.1', 3);
    const ports = [port, controllerPort, hasTls ? tlsPort : 0];
    writeProperties(file, directory, ports, configs);
    if (kind === 'kafka') {
      const result = runKafkaScript('format', file);
      if (result.status !== 0) throw new Error(`formatting failed: ${result.stderr}`);
    }
  }
  return file;
}

class BrokerProcess {
  constructor(kind, directory, port, tlsPort, child) {
    this.kind = kind;
    this.directory = directory;
    this.dataDirectory = join(directory, 'data');
    this.port = port;
    this.bootstrap = `127.0.0.1:${port}`;
    this.tlsBootstrap = `127.0.0.1:${tlsPort}`;
    this.process = child;
    this.pid = child.pid;
    this.readyMs = 0;
    /** The tick statistics that Odradek logs at a clean shutdown. Null until then, and for other brokers. */
    this.tickTimes = null;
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

  get dataDirectories() {
    return [this.dataDirectory];
  }

  createTopic(name, partitionCount, configs) {
    return askBroker(this, (client) => client.createTopic(name, partitionCount, configs));
  }

  deleteTopic(name) {
    return askBroker(this, (client) => client.deleteTopic(name));
  }

  cpuSeconds() {
    return cpuSeconds(this.pid);
  }

  compilerSeconds() {
    return compilerSeconds(this.pid);
  }

  residentMegabytes() {
    return residentMegabytes(this.pid);
  }

  peakMegabytes() {
    return peakMegabytes(this.pid);
  }

  openFiles() {
    return openFiles(this.pid);
  }

  logTail() {
    const lines = readFileSync(join(this.directory, 'broker.logger'), 'utf8').split('\n');
    return lines.slice(-15).join('\n');
  }

  async kill() {
    this.process.kill('SIGKILL');
    await this.exited;
  }

  /** Shuts the broker down with SIGTERM, and returns how many milliseconds that took. */
  async stop() {
    if (!this.isRunning) throw new Error(`the broker had ended (${this.exitCode})`);
    const startMs = performance.now();
    this.process.kill('SIGTERM');
    const timer = setTimeout(() => this.process.kill('SIGKILL'), STOP_TIMEOUT_MS);
    await this.exited;
    clearTimeout(timer);
    if (this.exitCode === 'SIGKILL') throw new Error('the broker did not stop');
    const stopMs = performance.now() - startMs;
    if (this.kind === 'odradek') this.tickTimes = readTickTimes(this.directory);
    return stopMs;
  }

  /** Stops the broker and deletes its directory, once its figures have been read. */
  async discard() {
    if (this.isRunning) await (this.kind === 'odradek' ? this.stop() : this.kill());
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Returns the tick statistics of the last broker that shut down in this directory, or null. */
function readTickTimes(directory) {
  const lines = readFileSync(join(directory, 'broker.logger'), 'utf8').split('\n');
  const line = lines.findLast((one) => one.includes('"msg":"the times of ticks"'));
  return line === undefined ? null : JSON.parse(line);
}

/**
 * Starts a broker, and resolves when it has responded to an ApiVersions request. `readyMs` is the time from exec until
 * then. `configs` and `hasTls` apply to a new directory only. `node`, `nodeOptions`, `launcher` and `startArguments`
 * apply to Odradek only, as does `executable`, a single executable's `path` and `cache` directory.
 */
export async function startBroker(
  kind,
  directory,
  {
    configs = {},
    hasTls = false,
    node = process.execPath,
    nodeOptions = [],
    launcher = usualLauncher,
    startArguments = [],
    executable = undefined,
  } = {},
) {
  const file = await prepareDirectory(kind, directory, configs, hasTls);
  const properties = readFileSync(file, 'utf8');
  const port = Number(/PLAINTEXT:\/\/127\.0\.0\.1:(\d+),CONTROLLER/.exec(properties)[1]);
  const tlsPort = Number(/SSL:\/\/127\.0\.0\.1:(\d+)/.exec(properties)?.[1] ?? 0);
  const [command, args] =
    kind === 'kafka'
      ? ['java', [...KAFKA_JVM_OPTIONS, ...javaArguments('kafka.Kafka', [file])]]
      : [
          executable?.path ?? node,
          [
            ...(executable === undefined ? [...nodeOptions, launcher] : []),
            ...['start', '--config', file, '--log-level', 'debug'],
            ...startArguments,
          ],
        ];
  const log = openSync(join(directory, 'broker.logger'), 'a');
  const startMs = performance.now();
  const child = spawn(command, args, {
    stdio: ['ignore', log, log],
    cwd: directory,
    env: { ...ENVIRONMENT, ODRADEK_CACHE: executable?.cache },
  });
  const broker = new BrokerProcess(kind, directory, port, tlsPort, child);
  const answers = async () => {
    if (await askApiVersions(port)) return true;
    if (broker.isRunning) return false;
    throw new Error(`the ${kind} broker ended with ${broker.exitCode}\n${broker.logTail()}`);
  };
  await until(() => `the ${kind} broker\n${broker.logTail()}`, START_TIMEOUT_MS, answers, 1);
  broker.readyMs = performance.now() - startMs;
  return broker;
}

// A measured node of Odradek or Apache Kafka with its own directory. Both get the same properties file.
import { existsSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { freePort } from '../../support/free-port.js';
import { kafkaJars, kafkaJava } from '../../support/kafka/java.js';
import { CURRENT_KAFKA } from '../../support/kafka-releases.js';
import { Node, portsOf } from '../../support/process/node.js';
import { root } from '../../support/run.js';
import {
  compilerSeconds,
  cpuSeconds,
  openFiles,
  peakMegabytes,
  residentMegabytes,
} from './machine.js';
import { askBroker } from './wire.js';

export const usualLauncher = join(root, 'bin/odradek.js');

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

/** The release of Apache Kafka that the benchmarks start. */
export let kafkaVersion = CURRENT_KAFKA;

export function useKafka(version) {
  kafkaVersion = version;
}

export function classPath() {
  return kafkaJars(kafkaVersion);
}

export function javaArguments(mainClass, args) {
  return kafkaJava(kafkaVersion, [])(mainClass, ...args)[1];
}

/** The key stores that keytool generated for the key store tests. */
const KEYSTORES = join(root, 'test/fixtures/keystores');
export const CA_FILE = join(KEYSTORES, 'ca.pem');
const TLS_CONFIGS = {
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
  'ssl.keystore.location': join(KEYSTORES, 'broker.p12'),
  'ssl.keystore.password': 'store-secret',
  'ssl.keystore.type': 'PKCS12',
};

/** Writes the config and formats the directory, so that this work is not part of a measured startup. */
async function prepare(node, configs, hasTls) {
  if (hasTls) node.ports.tls = await freePort();
  const tls = hasTls ? `SSL://127.0.0.1:${node.ports.tls},` : '';
  node.configs = {
    listeners: `${tls}PLAINTEXT://${node.bootstrap},CONTROLLER://${node.address}`,
    'advertised.listeners': `${tls}PLAINTEXT://${node.bootstrap}`,
    'group.initial.rebalance.delay.ms': '0',
    // The files of deleted topics are removed promptly, to free space for the next run.
    'log.segment.delete.delay.ms': '100',
    ...(hasTls ? TLS_CONFIGS : {}),
    ...configs,
  };
  if (node.isKafka) await node.format('--standalone');
  else node.writeProperties();
}

class MeasuredBroker {
  readyMs = 0;
  /** The tick statistics that Odradek logs at a clean shutdown. Null until then, and for other brokers. */
  tickTimes = null;

  constructor(directory, node) {
    this.kind = node.kind;
    this.directory = directory;
    this.dataDirectory = node.directory;
    this.port = node.ports.broker;
    this.bootstrap = node.bootstrap;
    this.tlsBootstrap = `127.0.0.1:${node.ports.tls}`;
    this.process = node.process;
    this.pid = node.process.pid;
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

  kill() {
    return this.process.kill();
  }

  /** Shuts the broker down with SIGTERM, and returns how many milliseconds that took. */
  async stop() {
    this.process.assertAlive();
    const startMs = performance.now();
    const code = await this.process.stop('SIGTERM', STOP_TIMEOUT_MS);
    if (code === 'SIGKILL') throw new Error('the broker did not stop');
    const stopMs = performance.now() - startMs;
    const lines = this.kind === 'odradek' ? this.process.output.split('\n') : [];
    const line = lines.findLast((one) => one.includes('"msg":"the times of ticks"'));
    this.tickTimes = line === undefined ? null : JSON.parse(line);
    return stopMs;
  }

  /** Stops the broker and deletes its directory, once its figures have been read. */
  async discard() {
    if (this.process.isRunning) await (this.kind === 'odradek' ? this.stop() : this.kill());
    rmSync(this.directory, { recursive: true, force: true });
  }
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
  const dataDirectory = join(directory, 'data');
  const server = new Node(kind, dataDirectory, await portsOf(dataDirectory), {
    java: kafkaJava(kafkaVersion, KAFKA_JVM_OPTIONS),
    odradek: (...args) =>
      executable === undefined
        ? [node, [...nodeOptions, launcher, ...args]]
        : [executable.path, args],
    cwd: directory,
    environment: { ...ENVIRONMENT, ODRADEK_CACHE: executable?.cache },
  });
  if (!existsSync(server.file)) await prepare(server, configs, hasTls);
  // The search for the jars is no part of a startup either.
  if (server.isKafka) classPath();
  const startMs = performance.now();
  const broker = new MeasuredBroker(
    directory,
    server.start('--log-level', 'debug', ...startArguments),
  );
  await server.process.until('a response', () => askApiVersions(broker.port), START_TIMEOUT_MS, 1);
  broker.readyMs = performance.now() - startMs;
  return broker;
}

/**
 * Runs Kafka's tools and `rpk` as `odradek` commands in a child process, which has the container's network. Their arguments
 * are parsed and rebuilt first, so that a file becomes a private copy of the container's file.
 */

import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { decodeProperties, parseProperties, propertiesText } from '../../base/text/properties.ts';
import { UserError } from '../../base/user-error.ts';
import { RefusalError } from '../../interpreter/errors.ts';
import { type Output, readFile, unsupported } from '../../interpreter/process.ts';
import { createTemporaryDirectory } from '../../platform/files/temporary-files.ts';
import { startProcess } from '../../platform/process/child-process.ts';
import { processWideOptions } from '../../platform/process/node-options.ts';
import { sleep } from '../../platform/timers.ts';
import { DEFAULT_PORT } from '../../protocol/config/endpoints.ts';
import { PEM_PROPERTIES } from '../../protocol/config/librdkafka-properties.ts';
import { isLoopback } from '../../services/client-listener.ts';
import { splitReference } from '../image/images.ts';
import { parseServers, parseZookeeperConnect } from '../image/server-list.ts';
import { runtimeVariables } from '../runtime-variables.ts';
import type { Endpoint, KafkaAccess } from './machine.ts';
import type { Process } from './process.ts';
import { takeLogin } from './rpk-login.ts';
import { parseScramUsers } from './scram-users.ts';
import { rpkWord } from './tool-syntax.ts';

type Words = readonly string[];

/** Java's admin client waits as long for a broker. */
const BROKER_TIMEOUT_MS = 60_000;
const POLL_MS = 20;
/** A dynamic config that would make the broker open a file or a URL of the host. */
const OUTSIDE_CONFIG = /store\.location|\.endpoint\.url|config\.providers|keyTab/;
const SCHEMA_FILE = /^\s*((?:key|value)\.schema\.file)\s*=(.*)$/s;
const NEW_LISTENERS = /^--add-config=advertised\.listeners=\[([^\]]+)\]$/;

export async function runKafkaTool(name: string, args: Words, process: Process): Promise<number> {
  const { machine } = process;
  const { given, rest, zookeeper, namesFile } = await machine.tools.parseKafkaTool(name, args);
  const values = new Map(given);
  if (values.has('version')) return printVersion(process);
  // `add-controller` reads the log directory that its config file names.
  const refused = rest.find((it) => it.startsWith('-') || it === 'add-controller');
  if (refused !== undefined) throw unsupported(`${name} ${refused}`);
  const files: Buffer[] = [];
  const addFile = (content: Buffer): string => toolFileName(files.push(content) - 1);
  const options = given.map(([option, value]) => {
    if (value === null) return `--${option}`;
    if (option === 'bootstrap-controller') throw unsupported(`--${option}`);
    const content = namesFile(option) ? readFile(value, process) : null;
    if (option.startsWith('add-config'))
      refuseOutsideConfig(
        content === null ? value : propertiesText(parseProperties(decodeProperties(content))),
      );
    if (content !== null)
      return `--${option}=${addFile(/config$|^config-file$/.test(option) ? ownProperties(content, process) : content)}`;
    const [, key, path] = SCHEMA_FILE.exec(value) ?? [];
    if (path !== undefined && /prop/.test(option))
      return `--${option}=${key}=${addFile(readFile(path, process))}`;
    return `--${option}=${/prop/.test(option) ? ownProperty(value, process) : value}`;
  });
  const servers = values.get('bootstrap-server');
  let kafka: KafkaAccess | undefined;
  if (servers) ({ kafka } = await untilReachable(servers, process));
  else if (zookeeper !== undefined) {
    if (storesUsers(values, zookeeper, process)) return 0;
    // ZooKeeper gave full access, whatever the listeners require.
    kafka = await clusterBehind(zookeeper, process);
    const client = kafka.adminClient;
    options.push(`--bootstrap-server=${client.get('bootstrap.servers')}`);
    if (client.size > 1)
      options.push(`--command-config=${addFile(Buffer.from(propertiesText(client)))}`);
  }
  // Java's module before 1.18 and Rust's set the published port in this way, which only a broker with ZooKeeper allows.
  const [listeners] = options.flatMap((it) => NEW_LISTENERS.exec(it)?.[1] ?? []);
  if (listeners !== undefined && ownListeners(process)[0]?.kafka?.zookeeper !== undefined) {
    await machine.advertise(listeners);
    return 0;
  }
  const topic = values.get('topic');
  const isWrite = values.has('create') || name.includes('producer');
  if (topic && (isWrite || name.endsWith('consumer')))
    process.onTopicUse?.({ names: [topic], kafka, isWrite });
  return runOdradek([name, ...rest, ...options], files, defaultServer(process), process);
}

export async function runRpkTool(args: Words, process: Process): Promise<number> {
  const { login, rest } = takeLogin(args, process);
  const { brokers, admin, settings, command, isSupported, items, operands, foreign } =
    process.machine.tools.parseRpk(rest, Object.fromEntries(process.environment));
  if (!isSupported) throw unsupported(`rpk ${command}`);
  if (settings.size > 0) throw unsupported(`rpk -X ${[...settings.keys()][0]}`);
  if (foreign.length > 0) throw unsupported(`rpk ${foreign[0]}`);
  const words = [...command.split(' '), ...items.map(rpkWord)];
  if (admin !== undefined && brokers === undefined && ownListeners(process).length === 0)
    return runOdradek(['rpk', ...words, '-X', `admin.hosts=${admin}`], [], '', process);
  if (brokers === undefined) await untilStarted(['localhost'], process);
  const servers = brokers ?? defaultServer(process);
  const { securityProtocol = '', kafka } = await untilReachable(servers, process);
  // The real `rpk` always asks the admin API for the health, which needs no Kafka login.
  if (command === 'cluster health' && /SASL|SSL/.test(securityProtocol))
    words.push('-X', `admin.hosts=${admin ?? parseServers(servers)[0]!.host}`);
  else if (login !== undefined && securityProtocol.startsWith('SASL'))
    words.push('-X', `user=${login.user}`, '-X', `pass=${login.password}`);
  else if (takeLogin(args, { ...process, environment: new Map() }).login !== undefined)
    throw unsupported('rpk -X user');
  if (/^topic (?:create|produce)$/.test(command))
    process.onTopicUse?.({ names: operands, kafka, isWrite: true });
  return runOdradek(['rpk', ...words], [], servers, process);
}

/** Returns the Kafka listeners of the container, each with its port there. */
export function ownListeners({ machine }: Process): Endpoint[] {
  return machine.openPorts().flatMap((port) => {
    const endpoint = machine.resolve('localhost', port);
    return typeof endpoint !== 'string' && endpoint.kind === 'kafka' ? { ...endpoint, port } : [];
  });
}

function defaultServer(process: Process): string {
  const own = ownListeners(process).find((it) => it.securityProtocol === 'PLAINTEXT');
  return `localhost:${own?.port ?? DEFAULT_PORT}`;
}

/** Suites choose their client's protocol version from this line. */
function printVersion({ machine: { image }, out }: Process): number {
  const [tagged] = /^\d+\.\d+\.\d+/.exec(splitReference(image.name).tag) ?? [];
  out(
    `${tagged ?? `${image.release}.0`}${image.vendor === 'confluentinc' ? '-ccs' : ''} (replaced by Odradek)\n`,
  );
  return 0;
}

/** A start script waits for a broker that is starting. A health check must not, because its caller waits for it. */
async function untilStarted(hosts: Words, { machine, startup, signal }: Process): Promise<void> {
  for (
    let ms = 0;
    startup !== null && ms < BROKER_TIMEOUT_MS && hosts.every((it) => machine.isStarting(it));
    ms += POLL_MS
  ) {
    await sleep(POLL_MS, signal);
    signal.throwIfAborted();
  }
}

export async function untilReachable(text: string, process: Process): Promise<Endpoint> {
  const { machine } = process;
  const servers = parseServers(text);
  await untilStarted(
    servers.map(({ host }) => host),
    process,
  );
  const endpoints = servers.map(({ host, port }) => machine.resolve(host, port));
  for (const it of endpoints)
    if (typeof it !== 'string' && (it.kind === 'kafka' || it.kind === 'forwarder')) return it;
  for (const address of text.split(',')) refuseIncomplete(address.trim());
  const unknown = servers[endpoints.indexOf('unknown')];
  if (unknown !== undefined) throw new RefusalError(`it connects to the host ${unknown.host}`);
  if (servers.some(({ host }) => machine.isStarting(host)))
    throw new UserError(
      `cannot connect to ${text}: the broker has not started, or runs in another container`,
    );
  throw new UserError(`cannot connect to ${text}: the broker has no listener on that port`);
}

/** Fails the tool, as in a real container, for what `$HOST:$PORT` or `$ADDRESS` becomes if a variable is empty. */
function refuseIncomplete(address: string): void {
  if (address.startsWith('-'))
    throw new UserError(`the address is missing before ${address}: is a variable empty?`);
  const hasHost = !/^(?:\w+:\/\/)?:\d*$/.test(address);
  if (hasHost && !address.endsWith(':')) return;
  throw new UserError(
    `the address "${address}" has no ${hasHost ? 'port' : 'host'}: is a variable empty?`,
  );
}

/** With ZooKeeper, scripts create the SCRAM users before the first broker starts. */
function storesUsers(
  values: ReadonlyMap<string, string | null>,
  zookeeper: string,
  { machine, out }: Process,
): boolean {
  const name =
    values.get('entity-type') === 'users' ? values.get('entity-name') : values.get('user');
  const credentials = values.get('add-config');
  if (!name || !credentials || machine.listenersBehind(zookeeper).length > 0) return false;
  machine.addUsers(parseScramUsers(credentials, name), zookeeper);
  out(`Completed updating config for entity: user-principal '${name}'.\n`);
  return true;
}

async function clusterBehind(zookeeper: string, process: Process): Promise<KafkaAccess> {
  const { machine, startup, signal } = process;
  const [server] = parseZookeeperConnect(zookeeper).servers;
  const isOwn = server !== undefined && isLoopback(server.host);
  for (let ms = 0; ; ms += POLL_MS) {
    const [listener] = [
      ...machine.listenersBehind(zookeeper),
      ...(isOwn ? ownListeners(process) : []),
    ];
    if (listener !== undefined) return listener.kafka!;
    if (startup === null || ms >= BROKER_TIMEOUT_MS)
      throw new UserError(`no running broker uses the ZooKeeper at ${zookeeper}`);
    await sleep(POLL_MS, signal);
    signal.throwIfAborted();
  }
}

function refuseOutsideConfig(text: string): void {
  const [found] = OUTSIDE_CONFIG.exec(text) ?? [];
  if (found !== undefined) throw unsupported(`a dynamic config with ${found}`);
}

function ownProperty(assignment: string, { machine }: Process): string {
  const [key = '', value] = assignment.trimStart().split(/\s*=(.*)/s);
  if (value === undefined) return assignment;
  return `${key}=${machine.confineClient(new Map([[key, value]]), undefined).get(key)}`;
}

function ownProperties(content: Buffer, { machine, environment }: Process): Buffer {
  const properties = parseProperties(decodeProperties(content));
  // The tool would look for that file on the host.
  const key = [...properties.keys()].find((it) => SCHEMA_FILE.test(`${it}=`));
  if (key !== undefined) throw unsupported(`${key} in a properties file`);
  // Kafka's tools ignore these properties, but ours would open the host's files.
  for (const name of PEM_PROPERTIES.keys()) properties.delete(name);
  return Buffer.from(
    propertiesText(machine.confineClient(properties, environment.get('KAFKA_OPTS'))),
  );
}

export function toolFileName(index: number): string {
  return `file-${index + 1}`;
}

export async function runOdradek(
  words: Words,
  files: readonly Buffer[],
  servers: string,
  inner: Process,
  variables: Readonly<Record<string, string>> = {},
): Promise<number> {
  const env = {
    ...runtimeVariables(process.env),
    KAFKA_BOOTSTRAP_SERVERS: servers,
    ODRADEK_ROUTES_FILE: inner.machine.routesFile('toolRoutesOf'),
    ...variables,
  };
  const cwd = createTemporaryDirectory('odradek-exec-');
  try {
    for (const [at, content] of files.entries())
      writeFileSync(join(cwd, toolFileName(at)), content);
    const args = [...processWideOptions(), process.argv[1]!, ...words];
    const { signal, input, out, err } = inner;
    const child = startProcess(process.execPath, args, { cwd, env, signal, killSignal: 'SIGKILL' });
    child.stdin.on('error', () => {}).end(/produce/.test(words.slice(0, 3).join()) ? input() : '');
    const copies = [copy(child.stdout, out), copy(child.stderr, err)];
    await Promise.all([once(child, 'close'), ...copies]).finally(() => child.kill('SIGKILL'));
    return child.exitCode ?? 1;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

async function copy(stream: Readable, output: Output): Promise<void> {
  for await (const chunk of stream) output(chunk);
}

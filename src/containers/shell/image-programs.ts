/**
 * The scripts and programs of the Kafka and Redpanda images, for a hosted broker. Those of `docker/root` start processes and
 * write config files, so the two share only their names and their order (`image-scripts.test.ts`).
 */

import { randomBytes } from 'node:crypto';
import { basename, resolve } from 'node:path/posix';
import { parseProperties } from '../../base/text/properties.ts';
import { unsupported } from '../../interpreter/process.ts';
import { matchArgs } from '../../interpreter/utilities.ts';
import { DEFAULT_PORT } from '../../protocol/config/endpoints.ts';
import { RefusalError } from '../../interpreter/errors.ts';
import { KAFKA_ENTRY_POINT, REDPANDA_ENTRY_POINT } from '../image/images.ts';
import { REDPANDA_CONFIG_FILE } from '../image/redpanda-options.ts';
import { parseZookeeperConnect } from '../image/server-list.ts';
import { isNativeImage, NATIVE_KAFKA, runNativeKafka } from './apache-image.ts';
import { kcat } from './kcat.ts';
import type { ServerCall, Startup } from './machine.ts';
import { isListening, type Process, type Program } from './process.ts';
import { runRpkAdmin } from './rpk-admin.ts';
import { createRpkUser } from './rpk-login.ts';
import { SCHEMA_PRODUCERS } from './schema-producers.ts';
import { parseScramUsers } from './scram-users.ts';
import { ownListeners, runKafkaTool, runRpkTool } from './tools.ts';
import { id } from './user-id.ts';

const CONFLUENT = '/etc/confluent/docker';
const POLL_MS = 100;
/** The entry points that run their arguments. */
const WRAPPERS: readonly string[] = [
  '/__cacert_entrypoint.sh',
  ...['kafka', 'zookeeper', 'schema-registry'].map(
    (it) => `/opt/bitnami/scripts/${it}/entrypoint.sh`,
  ),
];
/** The scripts with which the images of Bitnami and wurstmeister start their server. */
const START_SCRIPT =
  /^(?:(?:\/opt\/bitnami\/scripts\/[\w-]+)?\/run|(?:\/usr\/bin\/)?start-kafka)\.sh$/;
/** The file that Confluent's `configure` generates from the variables. */
const GENERATED_CONFIG = '/etc/kafka/kafka.properties';

/** The modules append to `configure` and overwrite `ensure`, so a file of the container takes precedence. */
export const IMAGE_SCRIPTS: ReadonlyMap<string, string> = new Map([
  [`${CONFLUENT}/bash-config`, ''],
  [`${CONFLUENT}/configure`, ''],
  [`${CONFLUENT}/ensure`, ''],
  [`${CONFLUENT}/launch`, `${KAFKA_ENTRY_POINT} "$@"`],
  [
    `${CONFLUENT}/run`,
    `. ${CONFLUENT}/bash-config; [ -z "$*" ] || export "$@"; ` +
      `${CONFLUENT}/configure && ${CONFLUENT}/ensure && ${CONFLUENT}/launch "$@"`,
  ],
  // Redpanda's image splits its arguments at spaces. Bitnami's images have a script with the same name.
  [REDPANDA_ENTRY_POINT, 'if echo "$1" | grep -q ^/; then env "$@"; else rpk $@; fi'],
  ...WRAPPERS.map((path) => [path, 'env "$@"'] as const),
]);

const PROGRAMS: ReadonlyMap<string, Program> = new Map(
  Object.entries<Program>({
    ...Object.fromEntries(SCHEMA_PRODUCERS),
    rpk,
    kcat,
    kafkacat: kcat,
    id,
    whoami: (args, process) => id(['-un', ...args], process),
    openssl: async (args, process) =>
      (await import('./certificates/openssl.ts')).openssl(args, process),
    keytool: async (args, process) =>
      (await import('./certificates/keytool.ts')).keytool(args, process),
    // Older libraries start `testcontainers/sshd` with these two commands, which later became the image's own.
    chpasswd: (_args, { machine, environment, input }) => {
      if (
        machine.image.program === 'sshd' &&
        input().toString() === `root:${environment.get('PASSWORD')}\n`
      )
        return 0;
      throw unsupported('chpasswd');
    },
    sshd: (args, process) => {
      if (process.machine.image.program !== 'sshd') throw unsupported('sshd');
      matchArgs('sshd', /^-D(?: -o (?:\w+=yes|AddressFamily=inet|\w+Algorithms=\+\S+))*$/, args);
      return runServer({}, process);
    },
    'kafka-storage': storage,
    // Scripts from before Kafka 3.0 had no other way to read offsets.
    'kafka-run-class': ([name = '', ...args], process) => {
      matchArgs('kafka-run-class', /^(?:org\.apache\.)?kafka\.tools\.GetOffsetShell$/, [name]);
      return runKafkaTool('kafka-get-offsets', args, process);
    },
    'kafka-server-start': serverStart,
    // Beside a broker, the stand-in for ZooKeeper starts with the broker.
    'zookeeper-server-start': (_args, process) =>
      process.machine.image.kind === 'zookeeper' ? runServer({}, process) : 0,
    zkServer: (args, process) => {
      const [action] = matchArgs('zkServer.sh', /^(status|start-foreground)$/, args);
      if (action !== 'status') return runServer({}, process);
      process.out('Mode: standalone\n');
      return Number(process.machine.openPorts().length === 0);
    },
    'zookeeper-shell': zookeeperShell,
    // Suites count the brokers of a cluster in this way.
    'kafka-metadata-shell': (args, process) => {
      matchArgs(
        'kafka-metadata-shell',
        /^(?:--snapshot|-s) \S+ ls \/(?:image\/cluster\/)?brokers$/,
        args,
      );
      for (const id of ownListeners(process)[0]?.kafka?.brokerIds() ?? []) process.out(`${id}\n`);
      return 0;
    },
  }),
);

export function findImageProgram(path: string, { machine }: Process): Program | undefined {
  if (path === KAFKA_ENTRY_POINT) return runKafka;
  if (path === NATIVE_KAFKA && isNativeImage(machine.image))
    return (args, process) =>
      runNativeKafka(args, process, (environment) => runServer({}, { ...process, environment }));
  if (START_SCRIPT.test(path))
    return (args, process) => {
      matchArgs(path, /^$/, args);
      return runServer({}, process);
    };
  const name = basename(path, '.sh');
  const tool: Program = (args, process) => runKafkaTool(name, args, process);
  return PROGRAMS.get(name) ?? (machine.tools.kafkaToolNames.includes(name) ? tool : undefined);
}

function startupOf({ startup }: Process): Startup {
  if (startup !== null) return startup;
  throw new RefusalError('it formats or starts a broker outside of the start script');
}

/** The `run` scripts of Apache's and Confluent's images pass each argument to `export`. */
function runKafka(args: readonly string[], process: Process): Promise<number> {
  const environment = new Map(process.environment);
  for (const arg of args) {
    const [name, value] = matchArgs(KAFKA_ENTRY_POINT, /^([A-Za-z_]\w*)(?:=(.*))?$/s, [arg]);
    if (value !== undefined) environment.set(name!, value);
  }
  return runServer({}, { ...process, environment });
}

async function runServer(call: Omit<ServerCall, 'variables'>, process: Process): Promise<number> {
  await startupOf(process).runServer({ ...call, variables: process.environment });
  return 0;
}

function serverStart(
  [file = '', ...options]: readonly string[],
  process: Process,
): Promise<number> {
  const path = resolve(process.directory, file);
  const isOwn = path !== GENERATED_CONFIG && process.machine.files.has(path);
  const isKnown = options.every((it, at) =>
    at % 2 === 0 ? it === '--override' : it.includes('='),
  );
  if (!isKnown || (!isOwn && path !== GENERATED_CONFIG))
    throw unsupported(`kafka-server-start ${file}`);
  const pairs = options
    .filter((_, at) => at % 2 === 1)
    .map((it) => it.split(/=(.*)/s) as [string, string]);
  const overrides = new Map(pairs);
  if (!isOwn) return runServer({ overrides }, process);
  const configs = new Map([...parseProperties(process.machine.files.readText(path)), ...overrides]);
  // Unlike an image's entry point, Kafka does not derive its listeners from the advertised ones.
  if (configs.has('advertised.listeners') && !configs.has('listeners'))
    overrides.set('listeners', `PLAINTEXT://:${configs.get('port') ?? DEFAULT_PORT}`);
  return runServer({ configFile: path, overrides }, process);
}

/** Lists the brokers, for suites that wait for a cluster, or the root, for health checks. */
function zookeeperShell(args: readonly string[], process: Process): number {
  const [zookeeper = '', brokers] = matchArgs(
    'zookeeper-shell',
    /^(\S+) ls \/(brokers\/ids)?$/,
    args,
  );
  if (
    !parseZookeeperConnect(zookeeper).servers.some(({ host, port }) =>
      isListening(host, String(port), process),
    )
  )
    return 1;
  const ids = process.machine.listenersBehind(zookeeper).map((it) => it.kafka!.nodeId);
  const names = brokers
    ? [...new Set(ids)].sort((a, b) => a - b)
    : [...(ids.length > 0 ? ['brokers'] : []), 'zookeeper'];
  process.out(`Connecting to ${zookeeper}\n[${names.join(', ')}]\n`);
  return 0;
}

async function rpk(args: readonly string[], process: Process): Promise<number> {
  if (args[0] !== 'redpanda' || args[1] !== 'start')
    return (
      (await createRpkUser(args, process)) ??
      runRpkAdmin(args, process) ??
      runRpkTool(args, process)
    );
  const { files } = process.machine;
  // The Node.js module copies its start script in first, and redpanda.yaml with the advertised port second.
  if (files.has('/testcontainers_start.sh') && !args.join().includes('--advertise-kafka-addr'))
    while (!files.has(REDPANDA_CONFIG_FILE)) {
      await startupOf(process).idle(POLL_MS);
      process.signal.throwIfAborted();
    }
  return runServer({ redpandaFlags: args.slice(2) }, process);
}

function storage(args: readonly string[], process: Process): number {
  if (args[0] === 'random-uuid') {
    process.out(`${randomBytes(16).toString('base64url').replace(/^-/, 'A')}\n`);
    return 0;
  }
  if (args[0] !== 'format') throw unsupported(`kafka-storage ${args[0]}`);
  const words = args.slice(1).flatMap((it) => (it.startsWith('--') ? it.split(/=(.*)/s, 2) : it));
  for (let option = words.shift(); option !== undefined; option = words.shift()) {
    if (option === '-t' || option === '--cluster-id')
      startupOf(process).format(words.shift() ?? '');
    else if (option === '-S' || option === '--add-scram')
      process.machine.addUsers(parseScramUsers(words.shift() ?? ''));
    else if (option === '-c' || option === '--config') words.shift();
    else if (!/^(?:-[gs]|--ignore-formatted|--standalone)$/.test(option))
      throw unsupported(`kafka-storage format ${option.split('=')[0]}`);
  }
  return 0;
}

/** Decides whether Odradek's image serves one service truthfully, and what the service needs for that. */
import { UserError } from '../../base/user-error.ts';
import type { ComposeService } from '../compose/file/service.ts';
import { MountedFiles } from '../compose/mounted-files.ts';
import type { PlannedService } from '../compose/roles.ts';
import { imageOf } from '../compose/service-image.ts';
import { entriesOf } from '../image/container-listeners.ts';
import { containerRole, serviceVariables } from '../image/container-role.ts';
import { debeziumExtensions } from '../image/entry/foreign-variables.ts';
import {
  commandOf,
  DEBEZIUM_KAFKA,
  type Image,
  isBitnami,
  isConfluentLocal,
  KAFKA_ENTRY_POINT,
  REDPANDA_ENTRY_POINT,
  servedRelease,
} from '../image/images.ts';
import { redpandaOptions } from '../image/redpanda-options.ts';
import { findUnreadBrokerFile, findUnreadServiceFile } from '../image/unread-files.ts';
import { INIT_SCRIPT } from '../image/wurstmeister-variables.ts';
import { zookeeperPortOf } from '../stack/services/zookeeper.ts';
import { needsZookeeper, settingOf, zookeeperConnectOf } from './clusters.ts';
import { brokerData, isBelow, type KafkaData, NO_DATA, zookeeperData } from './kafka-data.ts';
import { type ImageContents, ProgramCheck } from './program-check.ts';
import type { StackComponent } from './stack-components.ts';

type Words = readonly string[];

export type Replacement = {
  /** What the table says, such as `broker, as Kafka 3.6`. */
  readonly title: string;
  readonly data: KafkaData;
  /** The variables to add. They never repeat a value of the file that could be a secret. */
  readonly variables: Readonly<Record<string, string>>;
  /** The other fields of the service that differ, in Compose's terms. */
  readonly fields: Readonly<Record<string, unknown>>;
  /** The fields of the service that are removed. */
  readonly removed?: Words;
};

/** The image of 1.0.0 lacked these programs. The brokers that kept their own image for that have records which only it reads. */
const LATER_PROGRAM = /\/kafka-(?:run-class|streams-application-reset)(?:\.sh)?$/;
const TITLES: Readonly<Record<StackComponent, string>> = {
  broker: 'broker',
  zookeeper: 'stand-in for ZooKeeper',
  'schema-registry': 'schema registry',
  rest: 'REST proxy',
  connect: 'Connect, built-in connectors',
  'set-up': 'set-up script',
};
const OWN_CHECK = { test: ['CMD', 'odradek-ready'] };
const PLUGIN_DIRS = '/usr/share/java,/usr/share/confluent-hub-components,/kafka/connect';
const OWN_CLASS = /_(?:EXTENSION|AUTHORIZER|POLICY|BUILDER)_CLASS(?:ES|_NAME)?$/;

/** Returns the reason, which completes "because …", if the service must keep its image. */
export function planReplacement(
  service: PlannedService,
  component: StackComponent,
  contents: ImageContents,
): Replacement | string {
  const image = imageOf(service);
  if (service.isBuilt) return 'it is built from a Dockerfile';
  if (image === null) return 'Odradek does not replace its image';
  if (service.errors.length > 0) return `it cannot be read: ${service.errors[0]!.message}`;
  if (service.volumesFrom.length > 0) return 'it has volumes_from';
  if (component === 'broker' && service.replicas !== 1)
    return `it has ${service.replicas} replicas`;
  try {
    return component === 'zookeeper'
      ? standIn(service)
      : replace(service, component, image, contents);
  } catch (error) {
    if (error instanceof UserError || (error as NodeJS.ErrnoException).syscall !== undefined)
      return (error as Error).message;
    throw error;
  }
}

function standIn(service: PlannedService): Replacement {
  const files = new MountedFiles(service.mounts);
  return {
    title: TITLES.zookeeper,
    data: zookeeperData(service, (it) => files.has(it)),
    variables: {},
    fields: {
      entrypoint: ['odradek', 'zookeeper-stand-in', String(zookeeperPortOf(service.environment))],
      command: [],
      ...(service.healthCheck.length > 0 && { healthcheck: OWN_CHECK }),
    },
  };
}

function replace(
  given: PlannedService,
  component: StackComponent,
  image: Image,
  all: ImageContents,
): Replacement | string {
  const data = component === 'broker' ? brokerData(given, image) : NO_DATA;
  const mounts = new Map([...given.mounts].filter(([target]) => !data.mounts.has(target)));
  const service = { ...given, mounts };
  const { words, fields } = commandFor(service, image);
  // Only Redpanda's image has an `rpk` that could do better than ours.
  const rpkCheck = image.kind === 'redpanda' && component !== 'broker' ? 'all' : 'none';
  const decidesBroker = component === 'broker' || needsZookeeper(given);
  const programs = [...all.programs].filter((it) => !(decidesBroker && LATER_PROGRAM.test(it)));
  const contents = { ...all, programs: new Set(programs) };
  const check = new ProgramCheck(service, contents, rpkCheck);
  const { stopHooks = [] } = service;
  const missing = [
    words,
    ...service.hooks,
    ...(service.startHooks ?? []),
    ...(component === 'broker' ? [] : stopHooks),
    ...variableCommands(service),
  ]
    .map((it) => check.findMissing(it))
    .find((it) => it !== undefined);
  if (missing !== undefined) return `it runs ${missing}, which Odradek's image cannot run`;
  const obstacle =
    component === 'set-up' ? undefined : findObstacle(service, component, image, check.commands);
  if (obstacle !== undefined) return obstacle;
  const createsTopics = /--create|topic create/.test(service.healthCheck.join(' '));
  const unchecked = new ProgramCheck(
    service,
    contents,
    component === 'broker' && !createsTopics ? 'harmful' : rpkCheck,
  ).findMissing(service.healthCheck);
  if (unchecked !== undefined && (component === 'set-up' || createsTopics))
    return `its health check runs ${unchecked}, which Odradek's image cannot run`;
  // Such a broker may have records in Odradek's volume, which its own image would not find.
  const missingAtStop = stopHooks
    .map((it) => new ProgramCheck(service, contents, rpkCheck).findMissing(it))
    .find((it) => it !== undefined);
  const variables = component === 'broker' ? brokerVariables(service, image) : {};
  const release = variables['KAFKA_ODRADEK_KAFKA_VERSION'];
  const notes = [
    release && `as Kafka ${release}`,
    unchecked && `with its own health check in place of ${unchecked}`,
    missingAtStop && `without pre_stop, which runs ${missingAtStop}`,
  ];
  return {
    title: [TITLES[component], ...notes].filter(Boolean).join(', '),
    data,
    variables,
    removed: missingAtStop ? ['pre_stop'] : [],
    fields: {
      ...fields,
      ...identityFields(service, image),
      ...(unchecked !== undefined && { healthcheck: OWN_CHECK }),
      // The image's own check waits for a server, so `up --wait` would never see a set-up container as ready.
      ...(component === 'set-up' &&
        service.healthCheck.length === 0 && { healthcheck: { disable: true } }),
    },
  };
}

/** Returns the container's command line, and the fields that supply what the replaced image would add to it. */
function commandFor(
  { entrypoint, command }: ComposeService,
  image: Image,
): { words: Words; fields: Replacement['fields'] } {
  const words = commandOf(image, entrypoint ?? [], command ?? []);
  if (DEBEZIUM_KAFKA.test(image.name) && entrypoint === null && words.join() === 'start')
    return { words: [KAFKA_ENTRY_POINT], fields: { command: [KAFKA_ENTRY_POINT] } };
  if (image.kind !== 'redpanda' || entrypoint !== null) return { words, fields: {} };
  if (!command?.length) return { words, fields: { command: words.slice(1) } };
  if (command[0] !== 'start') return { words, fields: {} };
  const prefix = [REDPANDA_ENTRY_POINT, 'redpanda'];
  return { words: [...prefix, ...command], fields: { entrypoint: prefix } };
}

/** Returns the commands of variables such as wurstmeister's `HOSTNAME_COMMAND`. */
function variableCommands({ environment, role }: PlannedService): Words[] {
  const isCommand = (name: string): boolean =>
    /^(?:HOSTNAME|PORT|RACK|\w+_ID|\w+_VOTERS)_COMMAND$/.test(name);
  return [...environment].flatMap(([name, it]) =>
    role === 'server' && isCommand(name) ? [['bash', '-c', it]] : [],
  );
}

function findObstacle(
  service: PlannedService,
  component: StackComponent,
  image: Image,
  commands: readonly Words[],
): string | undefined {
  const files = new MountedFiles(service.mounts);
  const unread = (component === 'broker' ? findUnreadBrokerFile : findUnreadServiceFile)(
    files.paths,
  );
  if (unread !== undefined) return `it has its own ${unread}`;
  const [variable] =
    [...service.environment].find(
      ([name, it]) => OWN_CLASS.test(name) && !/^(?:$|(?:org\.apache\.)?kafka\.)/.test(it),
    ) ?? [];
  if (variable !== undefined) return `${variable} names a Java class`;
  if (service.environment.get(INIT_SCRIPT)) return `it has a ${INIT_SCRIPT}`;
  if (component === 'broker') return findRedpandaObstacle(service, commands, files);
  const [extension] = debeziumExtensions(image, Object.fromEntries(service.environment));
  if (extension !== undefined) return `${extension[0]} adds ${extension[1]}`;
  const plugins = entriesOf(
    `${PLUGIN_DIRS},${service.environment.get('CONNECT_PLUGIN_PATH') ?? ''}`,
  );
  const [target] =
    [...service.mounts].find(
      ([path, it]) => 'volume' in it && plugins.some((dir) => isBelow(path, dir)),
    ) ?? [];
  if (component === 'connect' && target !== undefined)
    return `it has a volume for plug-ins at ${target}`;
  const role = containerRole(serviceVariables(Object.fromEntries(service.environment)));
  return role === component
    ? undefined
    : `its variables do not describe a ${TITLES[component].split(',')[0]} alone`;
}

function findRedpandaObstacle(
  { name }: PlannedService,
  commands: readonly Words[],
  files: MountedFiles,
): string | undefined {
  const flags = commands
    .map((it) => /\bredpanda\s+start\b(.*)/s.exec(it.join(' '))?.[1])
    .findLast((it) => it !== undefined);
  if (flags === undefined) return undefined;
  const { security } = redpandaOptions(flags.match(/\S+/g) ?? [], files, name, () => {}, true);
  return security === undefined ? undefined : "it uses Redpanda's TLS or authentication";
}

function brokerVariables(service: PlannedService, image: Image): Record<string, string> {
  if (image.kind === 'redpanda') return {};
  const usesScram = [...service.environment].some(
    ([name, it]) => name.endsWith('SASL_ENABLED_MECHANISMS') && it.includes('SCRAM'),
  );
  const release = servedRelease(image, usesScram && zookeeperConnectOf(service) !== '');
  return Object.fromEntries([
    ...[...image.variables].filter(([name, it]) => (service.environment.get(name) ?? it) === it),
    ['KAFKA_ODRADEK_KAFKA_VERSION', settingOf(service, 'ODRADEK_KAFKA_VERSION') || release],
    // With this variable, Odradek's image advertises the container's name by default, as the other images do.
    ...(image.vendor === 'apache' || isConfluentLocal(image)
      ? []
      : [['ALLOW_PLAINTEXT_LISTENER', 'yes']]),
  ]);
}

/** Mounted files are readable for the replaced image's user, and relative paths start in its working directory. */
function identityFields({ user, workingDir }: ComposeService, image: Image): Replacement['fields'] {
  const { vendor, name } = image;
  const isOldConfluent = vendor === 'confluentinc' && /:[3-5]\./.test(name);
  const isRoot = isOldConfluent || /^(?:wurstmeister|obsidiandynamics)$/.test(vendor);
  const isDebezium = DEBEZIUM_KAFKA.test(name);
  const own = isRoot ? '0' : isBitnami(image) || isDebezium ? '1001' : undefined;
  return {
    ...(user === '' && own !== undefined && { user: own }),
    ...(workingDir === '' &&
      (vendor !== 'confluentinc' || isOldConfluent) && {
        working_dir: isDebezium ? '/kafka' : '/',
      }),
  };
}

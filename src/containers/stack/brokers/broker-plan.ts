/** Separates what a broker's image would do into the configs that apply unchanged, its listeners, and its peers. */

import { parseProperties } from '../../../base/text/properties.ts';
import { UserError } from '../../../base/user-error.ts';
import { RefusalError } from '../../../interpreter/errors.ts';
import { propertiesFromEnvironment } from '../../../platform/config/environment.ts';
import type { HostAndPort } from '../../../protocol/config/endpoints.ts';
import {
  SHORT_WAITS_CONFIG,
  STRICT_CONFIG,
  ZOOKEEPER_CONFIG,
} from '../../../protocol/config/strict-mode.ts';
import { KAFKA_VERSION_CONFIG } from '../../../protocol/kafka-release.ts';
import { jaasProperties } from '../../../start/jaas-file.ts';
import { parseShortWaits, SHORT_WAITS_VARIABLE } from '../../../start/short-waits.ts';
import { entriesOf, listenerNameOf, protocolsOf } from '../../image/container-listeners.ts';
import { type ImageBroker, kafkaBroker, redpandaBroker } from '../../image/image-broker.ts';
import { servedRelease } from '../../image/images.ts';
import { redpandaOptions, withRedpandaVariables } from '../../image/redpanda-options.ts';
import { parseServers } from '../../image/server-list.ts';
import { findUnreadBrokerFile, isBrokerFile } from '../../image/unread-files.ts';
import type { Properties, ServerCall } from '../../shell/machine.ts';
import type { ServerContext } from '../server.ts';
import { AdvertisedOverride } from './advertised-override.ts';

export type ClientListener = {
  readonly name: string;
  readonly securityProtocol: string;
  /** The port in the container. */
  readonly port: number;
  readonly advertised: HostAndPort | undefined;
  /** Whether `--override` has set the advertised address. */
  readonly isOverridden: boolean;
};

export type BrokerPlan = Omit<ImageBroker, 'sources'> & {
  /** The configs as the image has them, with the overrides of its listeners. */
  readonly given: Properties;
  /** The configs without the quorum, and with private copies of their files. */
  readonly properties: Properties;
  /** A node that is only a controller has none. */
  readonly listeners: readonly ClientListener[];
  readonly controllerPorts: readonly number[];
  readonly adminPort: number | undefined;
  readonly isSecured: boolean;
  readonly isRedpanda: boolean;
};

const PROTOCOL_MAP = 'listener.security.protocol.map';
/** The configs that make a broker read the host's files or variables, or reach another server. */
const OUTSIDE_CONFIG =
  /^(?:config\.providers|odradek\.tier|odradek\.console\.|remote\.log\.storage\.system|rsm\.)/;
/** The configs that depend on where the node runs. */
const PLACEMENT_PREFIXES: readonly string[] = [
  'process.roles',
  'controller.quorum.',
  'controller.listener.names',
  'listener.name.controller.',
  'early.start.listeners',
  'metadata.log.dir',
  'odradek.admin.listener',
  'zookeeper.',
];
/** The stack lays out its quorum itself. The launcher warns about an override of these configs. */
const QUORUM_CONFIG = /^(?:process\.roles|controller\.quorum\.(?:voters|bootstrap\.servers))$/;

export function planBroker(call: ServerCall, context: ServerContext): BrokerPlan {
  const { container, settings, confinement } = context;
  const isRedpanda = call.redpandaFlags !== undefined;
  const advertised = new AdvertisedOverride(context);
  const { sources, ...broker } = isRedpanda
    ? readRedpanda(
        withRedpandaVariables(call.redpandaFlags, Object.fromEntries(call.variables), context.warn),
        context,
      )
    : readKafka(call, context, advertised);
  const given = new Map([
    ...parseProperties(
      sources.configFile === undefined ? '' : container.files.readText(sources.configFile),
    ),
    ...propertiesFromEnvironment(sources.environment ?? {}),
    ...(sources.overrides ?? []),
  ]);
  if (call.advertised) given.set('advertised.listeners', call.advertised);
  checkServable(given);
  settings.checkBroker?.(given);
  const zookeeper = given.has('process.roles')
    ? undefined
    : (call.overrides?.get('zookeeper.connect') ??
      given.get('zookeeper.connect') ??
      broker.zookeeper);
  const { listeners, controllerPorts } = overrideListeners(given, advertised, context);
  const uses = (word: string): boolean =>
    listeners.some((it) => it.securityProtocol.includes(word));
  const javaOptions = sources.environment?.['KAFKA_OPTS'] ?? call.variables.get('KAFKA_OPTS');
  const jaasFile = uses('SASL') ? confinement.readJaasFile(javaOptions) : null;
  const isKept = ([key, value]: readonly [string, string]): boolean =>
    !settings.overrides.has(key) &&
    !PLACEMENT_PREFIXES.some((it) => key.startsWith(it)) &&
    (uses('SSL') || !/(?:^|\.)ssl\./.test(key)) &&
    (uses('SASL') || !/(?:^|\.)sasl\./.test(key)) &&
    !(key === 'metric.reporters' && value.startsWith('io.confluent.'));
  const own = confinement.confineAll(
    new Map([...given, ...jaasProperties(given, jaasFile)].filter(isKept)),
  );
  const properties = new Map([
    ...imageDefaults(
      new Map([...own, ...settings.overrides]),
      { ...broker, isRedpanda, zookeeper },
      context,
    ),
    ...own,
    ...[...settings.overrides].filter(([key]) => !QUORUM_CONFIG.test(key)),
  ]);
  if (settings.strict === true) properties.set(STRICT_CONFIG, 'true');
  if (settings.kafkaVersion !== undefined)
    properties.set(KAFKA_VERSION_CONFIG, settings.kafkaVersion);
  return {
    ...broker,
    given,
    properties,
    zookeeper,
    listeners,
    controllerPorts,
    isRedpanda,
    adminPort: isRedpanda ? parseServers(given.get('odradek.admin.listener'))[0]!.port : undefined,
    isSecured:
      uses('SSL') ||
      uses('SASL') ||
      Boolean(broker.security ?? properties.get('authorizer.class.name')),
  };
}

/** Throws a `RefusalError` for configs that need a real container. */
export function checkServable(properties: Properties): void {
  if (entriesOf(properties.get('log.dirs')).length > 1)
    throw new RefusalError('it has several log directories');
  const outside = [...properties].find(([key, it]) => OUTSIDE_CONFIG.test(key) && it !== 'false');
  if (outside !== undefined) throw new RefusalError(`it sets ${outside[0]}`);
}

function readKafka(
  { variables, configFile, overrides = new Map() }: ServerCall,
  { container, settings, warn }: ServerContext,
  advertised: AdvertisedOverride,
): ImageBroker {
  const { files, hostName } = container;
  const ownFiles = files.paths.filter((it) => isBrokerFile(it) || it === configFile);
  const unread = findUnreadBrokerFile(ownFiles, configFile);
  if (unread !== undefined) throw new RefusalError(`it has its own ${unread}`);
  const environment = Object.fromEntries(variables);
  settings.checkBroker?.(propertiesFromEnvironment(environment), ownFiles);
  const run = (command: string): string => advertised.skipCommand(command, variables);
  const replacesAddress = advertised.replacesAddressOf(variables);
  return kafkaBroker(
    {
      environment,
      configFile,
      settings: overrides,
      hostName,
      run,
      warn,
      knowsPeers: true,
      replacesAddress,
    },
    files,
  );
}

function readRedpanda(
  flags: readonly string[],
  { container, settings, warn }: ServerContext,
): ImageBroker {
  const options = redpandaOptions(flags, container.files, container.hostName, warn, true);
  if (options.security !== undefined) {
    settings.checkOptional?.('it uses TLS or authentication');
    const [name, password, mechanism = 'SCRAM-SHA-256'] =
      container.variables.get('RP_BOOTSTRAP_USER')?.split(':') ?? [];
    if (name && password)
      container.addUsers([{ name, password, mechanism, iterations: undefined }]);
  }
  return redpandaBroker(options, {});
}

function imageDefaults(
  own: Properties,
  { isRedpanda, zookeeper, security }: Pick<BrokerPlan, 'isRedpanda' | 'zookeeper' | 'security'>,
  { container, settings }: ServerContext,
): Properties {
  const usesScram = [...own].some(
    ([key, it]) => key.endsWith('sasl.enabled.mechanisms') && it.includes('SCRAM'),
  );
  const needsScram = security !== undefined || (usesScram && zookeeper !== undefined);
  const shortWaits =
    parseShortWaits(container.variables.get(SHORT_WAITS_VARIABLE)) ?? settings.shortWaits;
  return new Map([
    ...(settings.strict === false ? [] : [[STRICT_CONFIG, 'true'] as const]),
    ...(shortWaits === undefined ? [] : [[SHORT_WAITS_CONFIG, String(shortWaits)] as const]),
    [KAFKA_VERSION_CONFIG, servedRelease(container.image, needsScram)],
    ['odradek.later.topic.configs', String(isRedpanda && settings.kafkaVersion === undefined)],
    [ZOOKEEPER_CONFIG, String(zookeeper !== undefined)],
    ...(settings.defaults ?? []),
  ]);
}

/** Applies the overrides that concern the listeners to `given`, and returns the resulting listeners. */
function overrideListeners(
  given: Map<string, string>,
  advertisedOverride: AdvertisedOverride,
  { container, settings: { overrides }, warn }: ServerContext,
): Pick<BrokerPlan, 'listeners' | 'controllerPorts'> {
  if (overrides.has(PROTOCOL_MAP)) given.set(PROTOCOL_MAP, overrides.get(PROTOCOL_MAP)!);
  if (overrides.has('listeners') && overrides.get('listeners') !== given.get('listeners'))
    warn(
      "--override listeners is ignored, because the container's published ports depend on its own listeners",
    );
  const controllers = [
    ...entriesOf(given.get('controller.listener.names')?.toUpperCase()),
    'CONTROLLER',
  ];
  const protocols = protocolsOf(given);
  const bound = entriesOf(given.get('listeners'));
  const ports = bound.map((it) => ({ name: listenerNameOf(it), port: parseServers(it)[0]!.port }));
  const clients = ports.filter(({ name }) => !controllers.includes(name));
  const overridden = advertisedOverride.apply(given, clients);
  const advertised = entriesOf(given.get('advertised.listeners') ?? bound.join());
  const names = [...bound.map(listenerNameOf), ...controllers];
  const stray = advertised.find(
    (it) => !names.includes(listenerNameOf(it)) || !/:\/\/.*:\d+$/.test(it),
  );
  if (stray !== undefined)
    throw new UserError(
      `advertised.listeners has ${stray}: expected NAME://host:port, with a name from listeners`,
    );
  const listeners = clients.map(({ name, port }): ClientListener => {
    const [address] = parseServers(advertised.find((it) => listenerNameOf(it) === name));
    return {
      name,
      securityProtocol: protocols.get(name) ?? name,
      port,
      isOverridden: overridden.includes(name),
      advertised: address && { host: address.host || container.hostName, port: address.port },
    };
  });
  return {
    listeners,
    controllerPorts: ports.filter(({ name }) => controllers.includes(name)).map(({ port }) => port),
  };
}

/**
 * A node's config: its static properties, the dynamic broker configs from the metadata log, and the settings derived
 * from both. It is immutable: a dynamic config change creates a new `KafkaConfig`.
 *
 * Precedence, as in Kafka: dynamic per-broker, dynamic cluster-wide, static, default.
 * Departure from Kafka: `process.roles=broker,controller` without any quorum config and without a controller listener
 * is a single-node quorum that no other node can join (`isStandalone`).
 */

import { assert } from '../../../base/assert.ts';
import { hasSameEntries } from '../../../base/collections/equality.ts';
import {
  type ConfigDefinition,
  type ConfigSet,
  findBrokerDefinition,
  listenerConfigBaseName,
} from '../../../protocol/config/config-definitions.ts';
import {
  ConfigError,
  type ConfigValue,
  defaultConfigValue,
  type ParsedConfig,
  parseConfigValue,
} from '../../../protocol/config/config-value.ts';
import {
  type HostAndPort,
  isAnyHost,
  isReachedAt,
  type Listener,
  listenerNames,
  type PeerRole,
  parseAdminListener,
  parseBootstrapServers,
  parseListeners,
  parseProtocolMap,
  parseQuorumVoters,
  type QuorumVoter,
  type SecurityProtocolName,
} from '../../../protocol/config/endpoints.ts';
import {
  createsImmediately,
  type Difference,
  differsIn,
  type Mode,
  modeOf,
} from '../../../protocol/config/strict-mode.ts';
import {
  definitionsIn,
  findBrokerDefinitionIn,
  KAFKA_VERSION_CONFIG,
  type KafkaRelease,
  parseKafkaRelease,
} from '../../../protocol/kafka-release.ts';
import { checkKafkaConfig } from './config-cross-checks.ts';
import { lockOutError } from './connection-limits.ts';
import { checkAgainstStatic, LISTENERS_KEY, PROTOCOL_MAP_KEY } from './listener-change.ts';

const NONE: ReadonlyMap<string, string> = new Map();

export class KafkaConfig {
  /** The static properties. If only one of `node.id` and `broker.id` was given, the other is copied from it. */
  readonly staticProperties: ReadonlyMap<string, string>;
  readonly dynamicDefaults: ReadonlyMap<string, string>;
  readonly dynamicForBroker: ReadonlyMap<string, string>;
  /**
   * The keys of the static properties that neither Apache Kafka nor Odradek defines. The node logs a warning about
   * them.
   */
  readonly unknownKeys: readonly string[];

  readonly nodeId: number;
  readonly isBroker: boolean;
  readonly isController: boolean;
  /** True for a single-node quorum without a controller listener. */
  readonly isStandalone: boolean;
  /** `odradek.kafka.version`: the release whose APIs and features the node is limited to, or null. */
  readonly kafkaRelease: KafkaRelease | null;
  readonly logDirs: readonly string[];
  readonly metadataLogDir: string;
  /** All listeners to open, including the controller listeners. */
  readonly listeners: readonly Listener[];
  readonly brokerListeners: readonly Listener[];
  readonly controllerListeners: readonly Listener[];
  /** The listeners that are advertised to clients. Port 0 stands for the port that was actually bound. */
  readonly advertisedListeners: readonly Listener[];
  readonly advertisedControllerListeners: readonly Listener[];
  readonly interBrokerListenerName: string;
  readonly controllerListenerNames: readonly string[];
  readonly protocolByListenerName: ReadonlyMap<string, SecurityProtocolName>;
  readonly quorumVoters: readonly QuorumVoter[];
  readonly quorumBootstrapServers: readonly HostAndPort[];
  /** The address of the admin HTTP server; null if it is disabled. */
  readonly adminListener: HostAndPort | null;

  private readonly mode: Mode;
  /** Whether the Metadata request that auto-creates a topic also returns it. */
  readonly createsImmediately: boolean;
  private readonly parsed: Map<string, ParsedConfig>;
  readonly hostName: string;
  /** The most recent result of `withDynamic`, as a cache. */
  private derived: KafkaConfig | null;
  /** This node's config without dynamic configs. */
  private base: KafkaConfig;

  /**
   * Parses and validates a node's config, or throws a `ConfigError`. `hostName` is advertised for listeners that have
   * no host.
   */
  constructor(
    properties: ReadonlyMap<string, string>,
    hostName: string = 'localhost',
    dynamicDefaults: ReadonlyMap<string, string> = NONE,
    dynamicForBroker: ReadonlyMap<string, string> = NONE,
  ) {
    const staticProperties = withNodeIdSynonyms(properties);
    this.staticProperties = staticProperties;
    this.dynamicDefaults = dynamicDefaults;
    this.dynamicForBroker = dynamicForBroker;
    this.hostName = hostName;
    this.unknownKeys = [...staticProperties.keys()].filter((key) => isUnknownKey(key));
    this.derived = null;
    this.base = this;
    this.parsed = new Map();
    const release = this.textAsSet(KAFKA_VERSION_CONFIG);
    this.kafkaRelease = release === undefined ? null : parseKafkaRelease(release.trim());
    for (const set of ['broker', 'odradek'] as const) {
      for (const definition of this.definitions(set).values()) {
        // Defaults are parsed lazily, because most are never read.
        if (!definition.required && !this.isSet(definition.name)) continue;
        this.parsed.set(definition.name, this.parse(definition));
      }
    }
    checkListenerPrincipalBuilders(staticProperties);

    this.nodeId = this.int('node.id');
    this.mode = modeOf(staticProperties);
    this.createsImmediately = createsImmediately(staticProperties);
    const roles = this.list('process.roles');
    this.isBroker = roles.includes('broker');
    this.isController = roles.includes('controller');
    const logDirs = this.findValue('log.dirs') === null ? 'log.dir' : 'log.dirs';
    this.logDirs = this.list(logDirs);
    this.metadataLogDir = this.nullableString('metadata.log.dir') ?? this.logDirs[0]!;
    this.controllerListenerNames = this.list('controller.listener.names').map((name) =>
      name.toUpperCase(),
    );
    const protocolByName = this.decideSecurityProtocols();
    this.protocolByListenerName = protocolByName;
    this.listeners = parseListeners('listeners', this.list('listeners'), protocolByName);
    const isController = (listener: Listener): boolean =>
      this.controllerListenerNames.includes(listener.name);
    this.brokerListeners = this.listeners.filter((listener) => !isController(listener));
    this.controllerListeners = this.listeners.filter(isController);
    const advertised = this.parseAdvertised(protocolByName);
    this.advertisedListeners = advertised.filter((listener) => !isController(listener));
    this.quorumVoters = parseQuorumVoters(this.list('controller.quorum.voters'));
    this.advertisedControllerListeners = this.advertiseControllers(advertised);
    this.quorumBootstrapServers = parseBootstrapServers(
      this.list('controller.quorum.bootstrap.servers'),
    );
    const adminListener = this.nullableString('odradek.admin.listener');
    this.adminListener = adminListener === null ? null : parseAdminListener(adminListener);
    this.isStandalone =
      this.isBroker &&
      this.isController &&
      this.controllerListeners.length === 0 &&
      this.quorumVoters.length === 0 &&
      this.quorumBootstrapServers.length === 0;
    this.interBrokerListenerName = this.decideInterBrokerListener(protocolByName);
    checkKafkaConfig(this);
  }

  /** Returns whether the node departs from Apache Kafka in a case that strict mode removes. */
  differsIn(difference: Difference): boolean {
    return differsIn(this.mode, difference);
  }

  /**
   * Returns this node's config with different dynamic configs, or throws a `ConfigError` if the result is invalid. The
   * maps are copied, because the metadata image mutates its maps and a `KafkaConfig` is immutable.
   *
   * The last result is cached, because the broker, its controller and the next test's broker all request the same
   * config.
   */
  withDynamic(
    dynamicDefaults: ReadonlyMap<string, string>,
    dynamicForBroker: ReadonlyMap<string, string>,
  ): KafkaConfig {
    for (const known of [this, this.derived]) {
      if (known === null || !hasSameEntries(known.dynamicDefaults, dynamicDefaults)) continue;
      if (hasSameEntries(known.dynamicForBroker, dynamicForBroker)) return known;
    }
    const derived = new KafkaConfig(
      this.staticProperties,
      this.hostName,
      new Map(dynamicDefaults),
      new Map(dynamicForBroker),
    );
    checkAgainstStatic(this.base, derived);
    derived.base = this.base;
    this.derived = derived;
    return derived;
  }

  /**
   * Like `withDynamic`, but for configs that are already committed: each unusable value is skipped and reported to
   * `onUnusable` (DynamicBrokerConfig.removeInvalidConfigs). A controller of another version may have accepted a value
   * that this node cannot parse or that locks out all clients, or a value may conflict with this node's static configs.
   */
  withUsableDynamic(
    dynamicDefaults: ReadonlyMap<string, string>,
    dynamicForBroker: ReadonlyMap<string, string>,
    onUnusable: (error: ConfigError) => void,
  ): KafkaConfig {
    const usable = (values: ReadonlyMap<string, string>): Map<string, string> => {
      const kept = new Map(values);
      for (const [name, text] of values) {
        const error = unusableError(name, text, this.kafkaRelease);
        if (error === null) continue;
        kept.delete(name);
        onUnusable(error);
      }
      return kept;
    };
    const forAll = usable(dynamicDefaults);
    const forThis = usable(dynamicForBroker);
    for (;;) {
      try {
        return this.withDynamic(forAll, forThis);
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        // An error in the listeners may name a static config, such as `advertised.listeners`, that a dynamic one contradicts.
        const suspects = [
          error.key,
          ...(error.key.includes('listener') ? [LISTENERS_KEY, PROTOCOL_MAP_KEY] : []),
        ];
        if (!suspects.some((key) => forThis.delete(key) || forAll.delete(key))) throw error;
        onUnusable(error);
      }
    }
  }

  /** Returns the definitions of a config set, which depend on `odradek.kafka.version`. */
  definitions(set: ConfigSet): ReadonlyMap<string, ConfigDefinition> {
    return definitionsIn(this.kafkaRelease, set);
  }

  /** Returns the value of an INT, SHORT or LONG config. */
  int(name: string): number {
    return this.number(name);
  }

  long(name: string): number {
    return this.number(name);
  }

  double(name: string): number {
    return this.number(name);
  }

  boolean(name: string): boolean {
    const value = this.findValue(name);
    assert(typeof value === 'boolean', `${name} is not a boolean`);
    return value;
  }

  string(name: string): string {
    const value = this.findValue(name);
    assert(typeof value === 'string', `${name} is not a string`);
    return value;
  }

  nullableString(name: string): string | null {
    const value = this.findValue(name);
    assert(value === null || typeof value === 'string', `${name} is not a string`);
    return value;
  }

  nullableNumber(name: string): number | null {
    const value = this.findValue(name);
    assert(value === null || typeof value === 'number', `${name} is not a number`);
    return value;
  }

  list(name: string): readonly string[] {
    const value = this.findValue(name);
    assert(Array.isArray(value), `${name} is not a list`);
    return value;
  }

  /** Returns the effective value, which may be null. `name` must be a known config. */
  findValue(name: string): ConfigValue {
    return this.findParsed(name).value;
  }

  /** Returns the effective value as Kafka prints it. */
  text(name: string): string | null {
    return this.findParsed(name).text;
  }

  /** Returns whether a static or dynamic property sets the config. */
  isSet(name: string): boolean {
    return (
      this.dynamicForBroker.has(name) ||
      this.dynamicDefaults.has(name) ||
      this.staticProperties.has(name)
    );
  }

  /**
   * Returns the unparsed value, dynamic before static, or undefined if it is not set. `name` may have a listener
   * prefix.
   */
  textAsSet(name: string): string | undefined {
    return (
      this.dynamicForBroker.get(name) ??
      this.dynamicDefaults.get(name) ??
      this.staticProperties.get(name)
    );
  }

  /** The names of the listeners that use TLS, for incoming connections or for connections to other nodes. */
  get tlsListenerNames(): readonly string[] {
    return [...this.protocolByListenerName.keys()].filter((name) =>
      this.protocolByListenerName.get(name)!.endsWith('SSL'),
    );
  }

  /**
   * The roles of the nodes that this node connects to. Controllers contact no brokers, and a standalone node has no
   * peers.
   */
  get peerRoles(): readonly PeerRole[] {
    if (this.isStandalone) return [];
    return this.isBroker ? ['broker', 'controller'] : ['controller'];
  }

  /** Returns the name of the listener through which this node connects to other brokers or to controllers. */
  peerListenerName(role: PeerRole): string {
    return role === 'broker'
      ? this.interBrokerListenerName
      : (this.controllerListenerNames[0] ?? '');
  }

  /**
   * Returns the security protocol for connections to other brokers or to controllers. Throws a `ConfigError` if none is
   * defined for their listener.
   */
  peerProtocol(role: PeerRole): SecurityProtocolName {
    const name = this.peerListenerName(role);
    const securityProtocol = this.protocolByListenerName.get(name);
    if (securityProtocol !== undefined) return securityProtocol;
    const key = 'listener.security.protocol.map';
    const message = `${key}: no security protocol is defined for listener ${name}`;
    throw new ConfigError(key, this.text(key), message, `a map that includes ${name}:PROTOCOL`);
  }

  /**
   * True if this node is a controller and its config names no other controller. Such a node bootstraps a new cluster if
   * its metadata log is empty.
   */
  get isAlone(): boolean {
    if (this.isStandalone) return true;
    const { isController, nodeId, quorumVoters, quorumBootstrapServers } = this;
    if (quorumVoters.length > 0) return quorumVoters.every(({ id }) => id === nodeId);
    const listeners = [...this.advertisedControllerListeners, ...this.controllerListeners];
    const isOwn = (server: HostAndPort): boolean =>
      listeners.some((listener) => isReachedAt(listener, server));
    return isController && quorumBootstrapServers.every(isOwn);
  }

  /** The retention time from `log.retention.ms`, `.minutes` or `.hours`; -1 if unlimited. */
  get logRetentionMs(): number {
    const minutes = this.nullableNumber('log.retention.minutes');
    const fallback =
      minutes === null ? this.int('log.retention.hours') * 3_600_000 : minutes * 60_000;
    const retentionMs = this.nullableNumber('log.retention.ms') ?? fallback;
    return retentionMs < 0 ? -1 : retentionMs;
  }

  get logRollMs(): number {
    return this.nullableNumber('log.roll.ms') ?? this.int('log.roll.hours') * 3_600_000;
  }

  get logRollJitterMs(): number {
    return (
      this.nullableNumber('log.roll.jitter.ms') ?? this.int('log.roll.jitter.hours') * 3_600_000
    );
  }

  get logFlushIntervalMs(): number {
    return (
      this.nullableNumber('log.flush.interval.ms') ?? this.long('log.flush.scheduler.interval.ms')
    );
  }

  private number(name: string): number {
    const value = this.findValue(name);
    assert(typeof value === 'number', `${name} is not a number`);
    return value;
  }

  private findParsed(name: string): ParsedConfig {
    const parsed = this.parsed.get(name);
    if (parsed !== undefined) return parsed;
    const definition = findBrokerDefinitionIn(this.kafkaRelease, name);
    assert(definition !== undefined, `unknown config ${name}`);
    const fallback = defaultConfigValue(definition);
    this.parsed.set(name, fallback);
    return fallback;
  }

  private parse(definition: ConfigDefinition): ParsedConfig {
    const { name } = definition;
    const text = this.textAsSet(name);
    if (text !== undefined) return parseConfigValue(definition, text);
    if (definition.required) {
      const message = `Missing required configuration "${name}" which has no default value.`;
      throw new ConfigError(name, null, message, definition.validValues);
    }
    return defaultConfigValue(definition);
  }

  private decideSecurityProtocols(): ReadonlyMap<string, SecurityProtocolName> {
    const key = 'listener.security.protocol.map';
    const protocolByName = parseProtocolMap(this.string(key));
    if (this.isSet(key)) return protocolByName;
    // Without an explicit map, controller listeners default to PLAINTEXT, unless any listener uses SSL or SASL.
    const names = listenerNames('listeners', this.list('listeners'));
    const isSecure = [...names, ...this.controllerListenerNames].some(
      (name) => name === 'SSL' || name.startsWith('SASL_'),
    );
    if (isSecure) return protocolByName;
    for (const name of this.controllerListenerNames) protocolByName.set(name, 'PLAINTEXT');
    return protocolByName;
  }

  private parseAdvertised(
    protocolByName: ReadonlyMap<string, SecurityProtocolName>,
  ): readonly Listener[] {
    const key = 'advertised.listeners';
    if (this.findValue(key) === null) return this.brokerListeners.map((one) => this.advertise(one));
    return parseListeners(key, this.list(key), protocolByName).map((one) => this.advertise(one));
  }

  /**
   * Returns the advertised controller listeners (KafkaConfig.effectiveAdvertisedControllerListeners), in the order of
   * `controller.listener.names`, because other nodes use the first. If the first has no host, it takes this node's
   * address in `controller.quorum.voters`.
   */
  private advertiseControllers(advertised: readonly Listener[]): readonly Listener[] {
    const names = this.controllerListenerNames;
    const voter = this.quorumVoters.find((it) => it.id === this.nodeId && !isAnyHost(it.host));
    return [...this.controllerListeners]
      .sort((a, b) => names.indexOf(a.name) - names.indexOf(b.name))
      .map((listener) => {
        const { name } = listener;
        const one = advertised.find((other) => other.name === name) ?? withoutAnyAddress(listener);
        const isUnnamed = one.host === '' && name === names[0] && voter !== undefined;
        return this.advertise(isUnnamed ? { ...one, host: voter.host, port: voter.port } : one);
      });
  }

  private advertise(listener: Listener): Listener {
    return listener.host === '' ? { ...listener, host: this.hostName } : listener;
  }

  private decideInterBrokerListener(
    protocolByName: ReadonlyMap<string, SecurityProtocolName>,
  ): string {
    const key = 'inter.broker.listener.name';
    const protocolKey = 'security.inter.broker.protocol';
    const name = this.nullableString(key)?.toUpperCase() ?? null;
    if (name === null) return this.string(protocolKey);
    if (this.isSet(protocolKey)) {
      const message = `Only one of ${key} and ${protocolKey} should be set.`;
      throw new ConfigError(key, name, message, `unset, or ${protocolKey} unset`);
    }
    if (!protocolByName.has(name)) {
      const message = `Listener with name ${name} defined in ${key} not found in listener.security.protocol.map.`;
      throw new ConfigError(key, name, message, [...protocolByName.keys()].join(', '));
    }
    return name;
  }
}

/**
 * Returns the listener with the host `0.0.0.0` replaced by an empty host. That address cannot be advertised, but a
 * controller listener may bind to it without an entry in `advertised.listeners`.
 */
function withoutAnyAddress(listener: Listener): Listener {
  return listener.host === '0.0.0.0' ? { ...listener, host: '' } : listener;
}

/** Nothing reads a listener's own principal builder, so a custom one would be ignored and ACLs would miss their users. */
function checkListenerPrincipalBuilders(properties: ReadonlyMap<string, string>): void {
  for (const [name, text] of properties) {
    if (listenerConfigBaseName(name) === 'principal.builder.class')
      parseConfigValue({ ...findBrokerDefinition(name)!, name }, text);
  }
}

function unusableError(
  name: string,
  text: string,
  release: KafkaRelease | null,
): ConfigError | null {
  const definition = findBrokerDefinitionIn(release, name);
  if (definition === undefined) return null;
  try {
    parseConfigValue(definition, text);
    const lockOut = lockOutError(name, text);
    return lockOut === null ? null : new ConfigError(name, text, lockOut, '>= 1');
  } catch (error) {
    if (error instanceof ConfigError) return error;
    throw error;
  }
}

/** Fills in `node.id` from `broker.id`, or the reverse, if only one is set (AbstractKafkaConfig.populateSynonyms). */
function withNodeIdSynonyms(properties: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const nodeId = properties.get('node.id');
  const brokerId = properties.get('broker.id');
  if (nodeId === undefined && brokerId === undefined) return properties;
  if (nodeId !== undefined && brokerId !== undefined) return properties;
  const filled = new Map(properties);
  if (nodeId === undefined) filled.set('node.id', brokerId!);
  else filled.set('broker.id', nodeId);
  return filled;
}

/** Prefixes under which plugins read their own keys, so keys with them are never reported as unknown. */
const FOREIGN_PREFIXES = ['config.providers.', 'rlmm.config.', 'rsm.config.', 'listener.name.'];
/** Keys that Kafka's StandardAuthorizer reads. They have no config definitions. */
export const AUTHORIZER_KEYS: readonly string[] = ['super.users', 'allow.everyone.if.no.acl.found'];

function isUnknownKey(key: string): boolean {
  if (findBrokerDefinition(key) !== undefined || AUTHORIZER_KEYS.includes(key)) return false;
  return !FOREIGN_PREFIXES.some((prefix) => key.startsWith(prefix));
}

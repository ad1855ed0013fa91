/** Translates the SASL users of bitnami/kafka into JAAS configs. Unlike that image, it creates no default users. */
import { UserError } from '../../base/user-error.ts';
import { jaasKeyOf } from '../../broker/core/config/listener-config.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import { jaasConfigText } from '../../protocol/sasl/jaas.ts';
import { PLAIN_MODULE, SCRAM_MODULE } from '../../protocol/sasl/login-modules.ts';
import { BITNAMI_FILE_VARIABLE } from './bitnami-files.ts';
import type { Warn } from './container-files.ts';
import { entriesOf, listenerNameOf, protocolsOf } from './container-listeners.ts';
import { interBrokerName } from './zookeeper-cluster.ts';

export const BITNAMI_USER_VARIABLE: RegExp =
  /^KAFKA_(?:(?:CLIENT|INTER_BROKER|CONTROLLER)_(?:USER|PASSWORD)S?|CLIENT_(?:LISTENER_NAME|SASL_MECHANISM))$/;

const MECHANISMS = 'sasl.enabled.mechanisms';
const SCRAM_FOR_PLAIN = 'odradek.scram.for.plain.users';

type User = readonly [name: string, password: string];

/** Adds the users to each SASL listener that has no JAAS config. Throws a `UserError` if a password is missing. */
export function addBitnamiUsers(
  properties: Map<string, string>,
  variables: Environment,
  warn: Warn,
): void {
  const names = Object.keys(variables).filter(
    (it) => BITNAMI_USER_VARIABLE.test(it) && /_USERS?$/.test(it) && variables[it],
  );
  if (names.length === 0) return;
  const hasJaasFile = variables['KAFKA_OPTS']?.includes('java.security.auth.login.config') === true;
  const listeners = saslListeners(properties).filter((listener) => {
    const isOwn = (key: string): boolean =>
      key.startsWith(`listener.name.${listener.toLowerCase()}.`) &&
      key.endsWith('.sasl.jaas.config');
    return !hasJaasFile && ![...properties.keys()].some(isOwn);
  });
  if (listeners.length === 0) {
    warn(
      `${names.join(', ')}: ignored, because no listener uses SASL without a JAAS config of its own`,
    );
    return;
  }
  const clients = usersOf('CLIENT', variables);
  const [broker = clients[0]] = usersOf('INTER_BROKER', variables);
  const [controller = broker] = usersOf('CONTROLLER', variables);
  if (!properties.has(MECHANISMS)) properties.set(MECHANISMS, 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512');
  if (!properties.has(SCRAM_FOR_PLAIN)) properties.set(SCRAM_FOR_PLAIN, 'true');
  const controllers = entriesOf(
    properties.get('controller.listener.names')?.toUpperCase() ?? 'CONTROLLER',
  );
  for (const listener of listeners) {
    if (controllers.includes(listener)) {
      setUsers(properties, listener, [], controller, 'sasl.mechanism.controller.protocol');
    } else if (listener === interBrokerName(properties)) {
      setUsers(properties, listener, clients, broker, 'sasl.mechanism.inter.broker.protocol');
    } else {
      properties.set(jaasKeyOf(listener, 'plain'), jaasText(PLAIN_MODULE, clients));
    }
  }
}

function usersOf(kind: string, variables: Environment): User[] {
  const plural = variables[`KAFKA_${kind}_USERS`] ? 'S' : '';
  const [ofNames, ofPasswords] = [`KAFKA_${kind}_USER${plural}`, `KAFKA_${kind}_PASSWORD${plural}`];
  const [names = [], passwords = []] = [ofNames, ofPasswords].map((variable) => {
    const text = variables[variable] ?? '';
    return (plural === '' ? [text] : text.split(/[,;\s]/)).filter((it) => it !== '');
  });
  if (names.length === 0) return [];
  if (names.length !== passwords.length) {
    const ofFile = `${ofPasswords}_FILE`;
    const rule =
      variables[ofFile] && BITNAMI_FILE_VARIABLE.test(ofFile)
        ? `${ofFile} must name a readable file with`
        : `${ofPasswords} must have`;
    throw new UserError(
      `${rule} one password for each user in ${ofNames}: expected ${names.length}, found ${passwords.length}`,
    );
  }
  return names.map((name, at) => [name, passwords[at]!]);
}

/** Returns the names of the SASL listeners, including controller listeners that this node only connects to. */
function saslListeners(properties: ReadonlyMap<string, string>): string[] {
  const protocols = protocolsOf(properties);
  const names = ['listeners', 'controller.listener.names']
    .flatMap((key) => entriesOf(properties.get(key)))
    .map(listenerNameOf);
  return [...new Set(names)].filter((name) => protocols.get(name)?.startsWith('SASL_'));
}

/** Configures a listener that nodes use among themselves, as the user `login`. */
function setUsers(
  properties: Map<string, string>,
  listener: string,
  clients: readonly User[],
  login: User | undefined,
  mechanismKey: string,
): void {
  const users = login === undefined ? clients : [...clients, login];
  properties.set(jaasKeyOf(listener, 'plain'), jaasText(PLAIN_MODULE, users, login));
  const enabled = entriesOf(properties.get(MECHANISMS));
  const mechanism = properties.get(mechanismKey)?.trim() ?? enabled[0] ?? '';
  properties.set(mechanismKey, mechanism);
  if (mechanism.startsWith('SCRAM-')) {
    properties.set(jaasKeyOf(listener, mechanism), jaasText(SCRAM_MODULE, [], login));
  }
  const ownKey = `listener.name.${listener.toLowerCase()}.${MECHANISMS}`;
  if (!enabled.includes(mechanism) && !properties.has(ownKey)) {
    properties.set(ownKey, [...enabled, mechanism].join(','));
  }
}

function jaasText(module: string, users: readonly User[], login?: User): string {
  const options = new Map(users.map(([name, password]) => [`user_${name}`, password]));
  if (login !== undefined) options.set('username', login[0]).set('password', login[1]);
  return jaasConfigText({ name: module, options });
}

/**
 * Places a container's node on loopback. Its client listeners keep their security and their advertised addresses, which are
 * valid only for the containers or the host. So the nodes reach each other through listeners of their own.
 */
import { randomUUID } from 'node:crypto';
import { jaasKeyOf } from '../../../broker/core/config/listener-config.ts';
import type { Login } from '../../../client/caller-authorization.ts';
import { hostAndPortText } from '../../../protocol/config/endpoints.ts';
import { differsIn, modeOf } from '../../../protocol/config/strict-mode.ts';
import { jaasConfigText } from '../../../protocol/sasl/jaas.ts';
import { PLAIN_MODULE } from '../../../protocol/sasl/login-modules.ts';
import { SHORT_CLUSTER_TIMEOUTS } from '../../../start/development-defaults.ts';
import { NODE_USER } from '../../../start/security/node-security.ts';
import { ALL_WAITS, shortWaitConfigs } from '../../../start/short-waits.ts';
import { protocolsOf } from '../../image/container-listeners.ts';
import type { Properties } from '../../shell/machine.ts';
import type { BrokerPlan } from './broker-plan.ts';

export const INNER_LISTENER = 'ODRADEK';
const CONTROLLER = 'CONTROLLER';

export type NodePlace = {
  readonly nodeId: number;
  /** The port of the inner listener. */
  readonly port: number;
  /** The controller port of each voter. */
  readonly voters: ReadonlyMap<number, number>;
};

/** The inner listeners of a secured cluster admit only this user, so that they are no way around its security. */
export function newNodeLogin(): Login {
  return { name: NODE_USER, password: randomUUID() };
}

/** Returns the security properties of a client of the inner listener. */
export function innerClient(login: Login | null): Properties {
  if (login === null) return new Map();
  return new Map([
    ['security.protocol', 'SASL_PLAINTEXT'],
    ['sasl.mechanism', 'PLAIN'],
    ['sasl.jaas.config', jaasOf(login)],
  ]);
}

export function singleProperties(plan: BrokerPlan, login: Login | null): Properties {
  const { bound, advertised } = clientListeners(plan);
  const inner = onLoopback(INNER_LISTENER, 0);
  return withInnerSecurity(plan, login)
    .set('listeners', [...bound, inner].join())
    .set('advertised.listeners', [...advertised, inner].join());
}

export function memberProperties(
  plan: BrokerPlan,
  { nodeId, port, voters }: NodePlace,
  login: Login | null,
): Properties {
  const { bound, advertised } = clientListeners(plan);
  const inner = bound.length > 0 ? [onLoopback(INNER_LISTENER, port)] : [];
  const controller = voters.has(nodeId) ? [onLoopback(CONTROLLER, voters.get(nodeId)!)] : [];
  const properties = new Map([
    ...shortWaitConfigs(plan.properties, ALL_WAITS),
    ...timeoutDefaults(plan.properties),
    ...withInnerSecurity(plan, login),
  ]);
  for (const key of ['broker.id', 'security.inter.broker.protocol']) properties.delete(key);
  return properties
    .set('node.id', String(nodeId))
    .set(
      'process.roles',
      [...inner.map(() => 'broker'), ...controller.map(() => 'controller')].join(),
    )
    .set('listeners', [...inner, ...bound, ...controller].join())
    .set('advertised.listeners', [...inner, ...advertised, ...controller].join())
    .set('inter.broker.listener.name', INNER_LISTENER)
    .set('controller.listener.names', CONTROLLER)
    .set('controller.quorum.voters', [...voters].map(([id, it]) => `${id}@127.0.0.1:${it}`).join())
    .set('odradek.quorum.static.endpoints', 'true')
    .set('sasl.mechanism.inter.broker.protocol', 'PLAIN')
    .set('sasl.mechanism.controller.protocol', 'PLAIN');
}

/** Clients cannot observe how long an election takes to begin, so even strict mode shortens it. */
function timeoutDefaults(properties: Properties): readonly (readonly [string, string])[] {
  if (!differsIn(modeOf(properties), 'clusterTimeouts'))
    return SHORT_CLUSTER_TIMEOUTS.filter(([key]) => key.includes('.election.'));
  return SHORT_CLUSTER_TIMEOUTS.some(([key]) => properties.has(key)) ? [] : SHORT_CLUSTER_TIMEOUTS;
}

function clientListeners({ listeners }: BrokerPlan): { bound: string[]; advertised: string[] } {
  return {
    bound: listeners.map(({ name }) => onLoopback(name, 0)),
    advertised: listeners.flatMap(({ name, advertised: it }) =>
      it ? `${name}://${hostAndPortText(it.host, it.port)}` : [],
    ),
  };
}

function onLoopback(name: string, port: number): string {
  return `${name}://127.0.0.1:${port}`;
}

function withInnerSecurity(plan: BrokerPlan, login: Login | null): Map<string, string> {
  const properties = new Map(plan.properties);
  const protocols = protocolsOf(properties);
  for (const name of [INNER_LISTENER, CONTROLLER]) {
    protocols.set(name, login === null ? 'PLAINTEXT' : 'SASL_PLAINTEXT');
    if (login === null) continue;
    properties.set(`listener.name.${name.toLowerCase()}.sasl.enabled.mechanisms`, 'PLAIN');
    properties.set(jaasKeyOf(name, 'plain'), jaasOf(login));
  }
  if (login !== null && properties.get('authorizer.class.name'))
    properties.set(
      'super.users',
      [properties.get('super.users') || [], `User:${login.name}`].flat().join(';'),
    );
  return properties.set(
    'listener.security.protocol.map',
    [...protocols].map((pair) => pair.join(':')).join(),
  );
}

function jaasOf({ name, password }: Login): string {
  const options = new Map(Object.entries({ username: name, password, [`user_${name}`]: password }));
  return jaasConfigText({ name: PLAIN_MODULE, options });
}

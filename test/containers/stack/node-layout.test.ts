import { expect, it } from 'vitest';
import type { BrokerPlan } from '../../../src/containers/stack/brokers/broker-plan.ts';
import {
  memberProperties,
  newNodeLogin,
} from '../../../src/containers/stack/brokers/node-layout.ts';

const VOTERS = new Map([[1, 9093]]);

function planOf(listenerNames: string[], configs: Record<string, string> = {}): BrokerPlan {
  const plan: Pick<BrokerPlan, 'properties'> & { listeners: readonly { name: string }[] } = {
    properties: new Map(Object.entries(configs)),
    listeners: listenerNames.map((name) => ({ name })),
  };
  return plan as BrokerPlan;
}

it.each([
  ['controller', 1, [], 'CONTROLLER'],
  ['broker,controller', 1, ['CLIENTS'], 'ODRADEK,CLIENTS,CONTROLLER'],
  ['broker', 2, ['CLIENTS'], 'ODRADEK,CLIENTS'],
])('a member keeps the roles %s, and has only their listeners', (roles, nodeId, given, bound) => {
  const properties = memberProperties(planOf(given), { nodeId, port: 9092, voters: VOTERS }, null);
  expect(properties.get('process.roles')).toBe(roles);
  expect(properties.get('listeners')!.replace(/:\/\/[^,]+/g, '')).toBe(bound);
});

it("the nodes' user becomes a super user only where there is an authorizer", () => {
  const login = newNodeLogin();
  const superUsers = (configs: Record<string, string>): string | undefined =>
    memberProperties(
      planOf(['CLIENTS'], { 'super.users': 'User:ann', ...configs }),
      { nodeId: 1, port: 9092, voters: VOTERS },
      login,
    ).get('super.users');
  expect(superUsers({})).toBe('User:ann');
  expect(superUsers({ 'authorizer.class.name': 'Acls' })).toBe(`User:ann;User:${login.name}`);
});

/**
 * The order of a quota's entity types and values in responses, as produced by ClientQuotaDelta, ClientQuotaImage and
 * AlterClientQuotasRequest of Apache Kafka 4.3.1. The test suites of client libraries depend on it.
 */
import { expect, it } from 'vitest';
import { describeClientQuotas } from '../../../../src/broker/core/controller/security/client-quotas.ts';
import type { AlterClientQuotasResponse } from '../../../../src/protocol/generated/alter-client-quotas.ts';
import { ControllerHarness } from './controller-harness.ts';

const KEYS = {
  P: 'producer_byte_rate',
  C: 'consumer_byte_rate',
  R: 'request_percentage',
  M: 'controller_mutation_rate',
} as const;

/** Sets quotas and returns the entity types in the response. */
function alter(controller: ControllerHarness, types: string[], letters: string): string[] {
  const entity = types.map((entityType) => ({ entityType, entityName: 'a' }));
  const ops = [...letters].map((letter) => {
    return { key: KEYS[letter as keyof typeof KEYS], value: 7, remove: false };
  });
  const request = { entries: [{ entity, ops }], validateOnly: false };
  const reply = controller.run({ kind: 'alterClientQuotas', ticket: 1, request });
  const { entries } = reply as AlterClientQuotasResponse;
  return entries[0]!.entity.map(({ entityType }) => entityType);
}

function describeOnly(controller: ControllerHarness): { types: string[]; letters: string } {
  const { entries } = describeClientQuotas(controller.image, { components: [], strict: false });
  const { entity, values } = entries![0]!;
  const letterOf = new Map<string, string>(Object.entries(KEYS).map(([a, b]) => [b, a]));
  return {
    types: entity.map(({ entityType }) => entityType),
    letters: values.map(({ key }) => letterOf.get(key)).join(''),
  };
}

it.each([
  ['PC', 'CP'],
  ['PR', 'RP'],
  ['RC', 'CR'],
  ['PM', 'MP'],
  ['MC', 'CM'],
  ['RM', 'MR'],
  ['PCR', 'CRP'],
  ['PCM', 'CMP'],
  ['PRM', 'MRP'],
  ['RMC', 'CMR'],
  ['RMCP', 'PCMR'],
])('values set at once, %s, are described as %s', (set, described) => {
  const controller = new ControllerHarness();
  alter(controller, ['user'], set);
  expect(describeOnly(controller).letters).toBe(described);
});

it.each([
  ['PR', 'PR'],
  ['RP', 'RP'],
  ['PRC', 'CPR'],
  ['RCP', 'CRP'],
  ['RPM', 'MRP'],
  ['PMR', 'MPR'],
  ['RMCP', 'PCMR'],
])('values set one after another, %s, are described as %s', (set, described) => {
  const controller = new ControllerHarness();
  for (const letter of set) alter(controller, ['user'], letter);
  expect(describeOnly(controller).letters).toBe(described);
});

it.each([
  [
    ['user', 'client-id'],
    ['client-id', 'user'],
  ],
  [
    ['ip', 'user', 'client-id'],
    ['client-id', 'user', 'ip'],
  ],
  [
    ['group', 'ip', 'user', 'client-id'],
    ['client-id', 'user', 'group', 'ip'],
  ],
])('returns the entity types %j in the order %j', (asked, answered) => {
  expect(alter(new ControllerHarness(), asked, 'P')).toEqual(answered);
});

it('describes the entity types in the same order', () => {
  const controller = new ControllerHarness();
  alter(controller, ['user', 'client-id'], 'P');
  expect(describeOnly(controller).types).toEqual(['client-id', 'user']);
});

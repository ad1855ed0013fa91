/**
 * Decides when Odradek's records go because Kafka's would go with their container. Ours lie in a volume that each new container
 * inherits, so that they survive a new version of Odradek. A container that Compose would also have recreated for Kafka's image
 * gets a new generation, and its broker then discards the older records. In doubt, the generation stays.
 */
import { randomUUID } from 'node:crypto';
import { type ComposeArguments, hasFlag } from './compose-arguments.ts';
import type { Generation, ProjectContainer } from './docker-cli.ts';
import type { ServicePlan } from './project-plan.ts';

export function hasGenerations({ replacement }: ServicePlan): boolean {
  return replacement?.data.lostAt !== undefined;
}

/** `definitions` has today's hash of each service. */
export function nextGeneration(
  plan: ServicePlan,
  args: ComposeArguments,
  containers: readonly ProjectContainer[],
  definitions: ReadonlyMap<string, string>,
): Generation {
  const old = containers.find((it) => it.service === plan.name && it.isOurs && !it.isOneOff);
  const before = old?.generation ?? { id: '', definition: '' };
  const definition = definitions.get(plan.name) ?? before.definition;
  const hasChanged =
    before.definition === ''
      ? old?.replaces !== undefined && old.replaces !== plan.image
      : before.definition !== definition;
  // Only a named volume still has records if there is no container.
  const isNew =
    old === undefined ? plan.replacement?.data.survivesDown : hasChanged || isForced(plan, args);
  return { id: isNew ? randomUUID() : before.id, definition };
}

function isForced({ name }: ServicePlan, { services, commandOptions }: ComposeArguments): boolean {
  if (services === null) return false;
  const isNamed = services.length === 0 || services.includes(name);
  return hasFlag(commandOptions, isNamed ? 'force-recreate' : 'always-recreate-deps');
}

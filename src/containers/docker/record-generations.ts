/**
 * Decides when Odradek's records go because Kafka's would go with their container. Ours lie in a volume that each new container
 * inherits, so that they survive a new version of Odradek. A container that Compose would also have recreated for Kafka's image
 * gets a new generation, and its broker then discards the older records. In doubt, the generation stays.
 */
import { createHash, randomUUID } from 'node:crypto';
import type { ComposeProject } from '../compose/file/project.ts';
import { zookeeperConnectOf } from './clusters.ts';
import {
  type ComposeArguments,
  dropsAnonymousVolumes,
  isRecreatedWith,
  scalesOf,
} from './compose-arguments.ts';
import { type Definition, type Generation, NO_DEFINITION } from './container-labels.ts';
import { findOwnContainer, type ProjectContainer } from './docker-cli.ts';
import type { ServicePlan } from './project-plan.ts';

export type NextGeneration = {
  readonly generation: Generation;
  /** What the user must be told if the command recreates the container. Each completes "the broker …". */
  readonly notice?: string | undefined;
};

const UNKNOWN_CHANGE =
  'keeps its records, although its service may have changed: another version of Compose or Odradek has created its container';

/** The volume of a broker with ZooKeeper also holds the topics, configs and ACLs that ZooKeeper would keep. */
export function hasGenerations(plan: ServicePlan): boolean {
  const data = plan.replacement?.data;
  if (plan.component !== 'broker' || data === undefined || zookeeperConnectOf(plan) !== '')
    return false;
  return data.lostAt !== undefined || !data.survivesDown;
}

/** `hash` is Compose's hash of the service, and `composeVersion` the version that has computed it. */
export function definitionOf(
  project: ComposeProject,
  service: string,
  hash: string,
  composeVersion: string,
): Definition {
  const source = createHash('sha256').update(project.sourceText(service)).digest('hex');
  return { hash, composeVersion, source };
}

/** `definition` is today's. Without one, the container keeps its labels, so a later command still sees a change. */
export function nextGeneration(
  plan: ServicePlan,
  args: ComposeArguments,
  containers: readonly ProjectContainer[],
  definition: Definition | undefined,
): NextGeneration {
  const old = findOwnContainer(containers, plan.name);
  const before = old?.generation ?? { id: '', definition: NO_DEFINITION };
  const generation = { id: before.id, definition: definition ?? before.definition };
  const renewed = { ...generation, id: randomUUID() };
  // Only a named volume still has records if there is no container.
  if (old === undefined)
    return { generation: plan.replacement?.data.survivesDown ? renewed : generation };
  // Kafka's data may lie in an anonymous volume.
  if (plan.replacement?.data.lostAt === undefined && !dropsAnonymousVolumes(args, plan.name))
    return { generation };
  const lost = (reason: string): NextGeneration => ({
    generation: renewed,
    notice: lossText(reason),
  });
  if (isRecreatedWith('force-recreate', args, plan.name)) return lost('its container is recreated');
  if (definition === undefined || definition.hash === before.definition.hash) return { generation };
  if (before.definition.source === definition.source) return { generation };
  if (isComparable(before.definition, definition)) return lost('its service has changed');
  if (old.replaces !== undefined && old.replaces !== plan.image)
    return lost('its image has changed');
  return { generation, notice: before.definition.hash === '' ? undefined : UNKNOWN_CHANGE };
}

/**
 * Versions of Compose hash the same service differently, and some builds all have the version `dev`. A service has therefore
 * changed only if Odradek's own hash of its source has changed too.
 */
function isComparable(before: Definition, now: Definition): boolean {
  return before.source !== '' && before.composeVersion === now.composeVersion;
}

/**
 * Returns why a broker's container ends without a successor that inherits its anonymous volume, if it does. The result completes
 * "the broker …", and is only true if the container has its records in such a volume.
 */
export function findVolumeLoss(
  { name, replacement }: ServicePlan,
  args: ComposeArguments,
): string | undefined {
  if (replacement === undefined)
    return "loses Odradek's records, because it gets its own image again";
  const reason =
    (replacement.data.survivesDown && 'its data now lies in a named volume or a bind mount') ||
    (scalesOf(args).get(name) === 0 && 'its container is removed') ||
    (isRecreatedWith('renew-anon-volumes', args, name) && 'its anonymous volumes are renewed');
  return reason ? lossText(reason) : undefined;
}

function lossText(reason: string): string {
  return `loses its records, as Kafka would, because ${reason}`;
}

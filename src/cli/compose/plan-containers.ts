/** Decides what one command of `odradek compose` does to the existing containers and their records. */
import { getOrMake } from '../../base/collections/maps.ts';
import { UserError } from '../../base/user-error.ts';
import { removeCommands } from '../../containers/docker/advice.ts';
import { createsContainers, scalesOf } from '../../containers/docker/compose-arguments.ts';
import type { Definition, Generation } from '../../containers/docker/container-labels.ts';
import {
  type ContainerMount,
  findOwnContainer,
  hashServices,
  listMounts,
  type ProjectContainer,
} from '../../containers/docker/docker-cli.ts';
import { dataAccessOf } from '../../containers/docker/hidden-data.ts';
import { OWN_VOLUME } from '../../containers/docker/override-file.ts';
import type { ServicePlan } from '../../containers/docker/project-plan.ts';
import {
  definitionOf,
  findVolumeLoss,
  hasGenerations,
  nextGeneration,
} from '../../containers/docker/record-generations.ts';
import {
  findInheritedMount,
  findStaleMount,
  mayNotNeed,
  reconciledServices,
  restartedContainers,
  type Steps,
  stepsOf,
} from '../../containers/docker/recreation.ts';
import { composeWords, type Invocation } from './invocation.ts';

export type PlannedContainers = {
  /** The containers to remove before the steps. */
  readonly removed: readonly ProjectContainer[];
  readonly steps: Steps;
  readonly generations: ReadonlyMap<string, Generation>;
  readonly notes: readonly string[];
};

type MountsOf = (container: ProjectContainer) => Promise<ContainerMount[]>;

type WrongMount = {
  readonly container: ProjectContainer;
  readonly target: string;
  /** Whether the command would start the container as it is. */
  readonly isRestarted: boolean;
  /** Whether a new container would get the mount too. */
  readonly isInherited: boolean;
};

/** `affected` has the services that the command may create or start. */
export async function planContainers(
  invocation: Invocation,
  plans: readonly ServicePlan[],
  affected: readonly ServicePlan[],
): Promise<PlannedContainers> {
  const { args, project, containers } = invocation;
  const reconciled = reconciledServices(args, affected);
  const inspected = new Map<string, Promise<ContainerMount[]>>();
  const mountsOf: MountsOf = ({ name }) => getOrMake(inspected, name, () => listMounts(name));
  const wrong = await findWrongMounts(invocation, plans, affected, reconciled, mountsOf);
  const stale = new Set(wrong.flatMap((it) => (it.isRestarted ? it.container.service : [])));
  // A scale of 0 also removes a container that `--no-recreate` would leave alone.
  const replaced = affected.filter(
    (it) => reconciled.includes(it) || scalesOf(args).get(it.name) === 0,
  );
  const losses = await findVolumeLosses(invocation, replaced, mountsOf);
  const brokers = plans.filter(hasGenerations);
  // Such a broker keeps its generation, because plain Compose may not have recreated Kafka's container.
  const isHeld = (plan: ServicePlan): boolean =>
    stale.has(plan.name) || mayNotNeed(args, project, plan);
  const definitions = await definitionsOf(invocation, createsContainers(args) ? brokers : []);
  const next = (createsContainers(args) || stale.size > 0 ? brokers : []).map((it) => ({
    plan: it,
    ...nextGeneration(it, args, containers, isHeld(it) ? undefined : definitions.get(it.name)),
  }));
  return {
    removed: wrong.flatMap((it) => (it.isInherited ? it.container : [])),
    steps: stepsOf(args, project, reconciled, containers, [...stale]),
    generations: new Map(next.map(({ plan, generation }) => [plan.name, generation])),
    notes: [
      ...wrong.map(
        (it) =>
          `odradek: ${it.container.service} gets a new container, without its earlier mount at ${it.target}`,
      ),
      ...replaced.flatMap(({ name }) => {
        const notice = losses.get(name) ?? next.find(({ plan }) => plan.name === name)?.notice;
        return notice === undefined ? [] : `odradek: ${name} ${notice}`;
      }),
    ],
  };
}

/** Resolves to the containers that the command would start or recreate with a mount that they must not have. */
async function findWrongMounts(
  { args, project, containers }: Invocation,
  plans: readonly ServicePlan[],
  affected: readonly ServicePlan[],
  reconciled: readonly ServicePlan[],
  mountsOf: MountsOf,
): Promise<WrongMount[]> {
  const restarted = restartedContainers(args, containers);
  const found = containers.map(async (container): Promise<WrongMount[]> => {
    const plan = affected.find((it) => it.name === container.service);
    const isRestarted = restarted.includes(container);
    if (plan === undefined || container.isOneOff || !(isRestarted || reconciled.includes(plan)))
      return [];
    const view = dataAccessOf(plan, plans, project.directory);
    if (view.hidden.size === 0) return [];
    const mounts = await mountsOf(container);
    const inherited = findInheritedMount(view, mounts);
    // Compose may reject an unknown option, and then the container must still exist.
    if (
      inherited !== undefined &&
      (args.services === null || mounts.some((it) => it.type === 'anonymous'))
    )
      throw new UserError(
        `${args.command} was not run, because ${plan.name} would get Kafka's data at ${inherited} from its container. ` +
          `Remove that container, whose successor gets none of its anonymous volumes, and then repeat your command:\n` +
          `    ${removeCommands([container]).join(' && ')}`,
      );
    const target = inherited ?? (isRestarted ? findStaleMount(plan, view, mounts) : undefined);
    return target === undefined
      ? []
      : [{ container, target, isRestarted, isInherited: inherited !== undefined }];
  });
  return (await Promise.all(found)).flat();
}

/** Resolves to a notice for each broker whose records end with their anonymous volume. */
async function findVolumeLosses(
  { args, containers }: Invocation,
  plans: readonly ServicePlan[],
  mountsOf: MountsOf,
): Promise<Map<string, string>> {
  const losses = new Map<string, string>();
  for (const plan of plans) {
    const old = findOwnContainer(containers, plan.name);
    const notice = plan.component === 'broker' ? findVolumeLoss(plan, args) : undefined;
    if (old === undefined || notice === undefined) continue;
    const mounts = await mountsOf(old);
    if (mounts.some((it) => it.type === 'anonymous' && it.target === OWN_VOLUME))
      losses.set(plan.name, notice);
  }
  return losses;
}

/** Leaves out a service with an invalid field, which Compose reports. */
async function definitionsOf(
  invocation: Invocation,
  brokers: readonly ServicePlan[],
): Promise<Map<string, Definition>> {
  const definitions = new Map<string, Definition>();
  if (brokers.length === 0) return definitions;
  const { project, compose } = invocation;
  const hashes = await hashServices(composeWords(invocation));
  for (const { name } of brokers) {
    const hash = hashes.get(name);
    try {
      if (hash) definitions.set(name, definitionOf(project, name, hash, compose.version));
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
    }
  }
  return definitions;
}

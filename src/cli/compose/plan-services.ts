/** Plans a project's services, and leaves its brokers as the daemon's containers and volumes show them to have run. */
import { UserError } from '../../base/user-error.ts';
import {
  findUnversionedClusters,
  separateClustersText,
} from '../../containers/compose/debezium-broker.ts';
import { removeCommands } from '../../containers/docker/advice.ts';
import { keptServices } from '../../containers/docker/compose-arguments.ts';
import { findOwnContainer, listMounts, listVolumes } from '../../containers/docker/docker-cli.ts';
import {
  hasEarlierData,
  hasRunAsOdradek,
  isNewlyReplaced,
} from '../../containers/docker/earlier-data.ts';
import { imagePrograms } from '../../containers/docker/image-sources.ts';
import { OWN_VOLUME } from '../../containers/docker/override-file.ts';
import { planProject, type ServicePlan } from '../../containers/docker/project-plan.ts';
import { reconciledServices } from '../../containers/docker/recreation.ts';
import { TOOL_SYNTAX } from '../rpk/tool-syntax.ts';
import { type Invocation, orOffline } from './invocation.ts';

export type PlannedServices = {
  readonly plans: ServicePlan[];
  /** The lines that follow the table. */
  readonly notes: string[];
};

const EARLIER_DATA = 'the project has a container or data of that image';
const UNVERSIONED =
  "it shares a ZooKeeper, which Debezium's image may ignore unless it has a tag such as 2.7";

export async function planServices(invocation: Invocation): Promise<PlannedServices> {
  const { args, project, containers, advice } = invocation;
  const plan = (reasons?: ReadonlyMap<string, string>): ServicePlan[] =>
    planProject(
      project,
      keptServices(args, project),
      { programs: imagePrograms(), tools: TOOL_SYNTAX },
      reasons,
    );
  const first = plan();
  const forced = args.options.get('replace') ?? [];
  checkReplaceable(forced, first);
  const candidates = first.filter((it) => isNewlyReplaced(it) && !forced.includes(it.name));
  const clusters = findUnversionedClusters(first.filter(({ component }) => component === 'broker'));
  const volumes =
    candidates.length + clusters.length === 0 ? [] : await orOffline(args, listVolumes(), []);
  const isOurs = (it: ServicePlan): boolean =>
    it.replacement !== undefined &&
    (forced.includes(it.name) || hasRunAsOdradek(it, project, containers, volumes));
  const separate = clusters.filter((it) => it.some(isOurs));
  const unversioned = clusters.flatMap((it) => (separate.includes(it) ? [] : it));
  const withData = candidates.filter(
    (it) => !unversioned.includes(it) && hasEarlierData(it, project, containers, volumes),
  );
  const reasons = new Map([
    ...withData.map(({ name }) => [name, EARLIER_DATA] as const),
    ...unversioned.flatMap((it) => (it.replacement ? [[it.name, UNVERSIONED] as const] : [])),
  ]);
  const warnings = separate.map(
    (it) =>
      `odradek: warning: ${separateClustersText(it)}. To run real Kafka instead:\n` +
      `    ${advice.withOption('--keep', namesOf(it))}`,
  );
  const plans = reasons.size === 0 ? first : plan(reasons);
  return {
    plans,
    notes: [...warnings, ...switchLines(invocation, first, plans, namesOf(withData))],
  };
}

function checkReplaceable(names: readonly string[], plans: readonly ServicePlan[]): void {
  const refused = names.find((name) => !plans.some((it) => it.name === name && it.replacement));
  if (refused === undefined) return;
  const reason = plans.find(({ name }) => name === refused)?.keptBecause;
  throw new UserError(
    `cannot replace ${refused}, because ${reason ?? 'it is no Kafka service of this project'}`,
  );
}

/**
 * Refuses to give a broker its own image unasked while it has a container of another version of Odradek. The cause may
 * then be the upgrade, and not an edit of the project. `image` is that of this version.
 */
export async function refuseSwitchAtUpgrade(
  { args, project, containers, advice }: Invocation,
  affected: readonly ServicePlan[],
  image: string,
): Promise<void> {
  const kept = keptServices(args, project);
  const switched: ServicePlan[] = [];
  for (const plan of reconciledServices(args, affected)) {
    const container = findOwnContainer(containers, plan.name);
    if (plan.replacement || kept.includes(plan.name) || !container || container.image === image)
      continue;
    // The other version may have taken the service for a broker, although this one does not.
    const wasBroker =
      plan.component === 'broker' ||
      (await listMounts(container.name)).some((it) => it.target === OWN_VOLUME);
    if (wasBroker) switched.push(plan);
  }
  if (switched.length === 0) return;
  const { name, keptBecause = 'it counts as no Kafka service' } = switched[0]!;
  throw new UserError(
    `${args.command} was not run, because ${name} would get its own image: ${keptBecause}. That image does not read ` +
      'the records that another version of Odradek has stored. Remove the cause. To go on instead, ' +
      'and lose the records if they are in an anonymous volume:\n' +
      `    ${advice.withOption('--keep', namesOf(switched))}`,
  );
}

/**
 * Returns the line that says how to replace the brokers which keep their image for their earlier data. `switched` has the
 * plans that would then apply.
 */
function switchLines(
  { containers, advice }: Invocation,
  switched: readonly ServicePlan[],
  plans: readonly ServicePlan[],
  kept: readonly string[],
): string[] {
  if (kept.length === 0) return [];
  const replaced = namesOf(switched.filter((it) => it.replacement));
  const real = containers.filter((it) => !it.isOurs && replaced.includes(it.service));
  // The user's command creates these containers after the line is printed.
  const coming = namesOf(plans.filter((it) => !it.replacement)).filter(
    (name) => replaced.includes(name) && !real.some((it) => it.service === name && !it.isOneOff),
  );
  const commands = [
    ...removeCommands(real),
    ...advice.removal(coming),
    advice.withOption('--replace', kept),
  ];
  return [
    `odradek: to switch ${kept.join(', ')} to Odradek, with no topics, ` +
      `and lose any data outside named volumes and bind mounts: ${commands.join(' && ')}`,
  ];
}

function namesOf(plans: readonly ServicePlan[]): string[] {
  return plans.map(({ name }) => name);
}

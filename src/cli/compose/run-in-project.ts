/** Runs one command of `odradek compose` for a project whose files have been read. */
import { UserError } from '../../base/user-error.ts';
import type { ComposeProject } from '../../containers/compose/file/project.ts';
import { Advice, commandLine } from '../../containers/docker/advice.ts';
import {
  type ComposeArguments,
  createsContainers,
  deletesVolumes,
  hasFlag,
  startsContainers,
} from '../../containers/docker/compose-arguments.ts';
import {
  affectedServices,
  guardData,
  needsValidFiles,
} from '../../containers/docker/data-guard.ts';
import {
  findCompose,
  findPlatform,
  hasImage,
  listConfigFiles,
  listContainers,
  listVolumes,
  removeContainer,
} from '../../containers/docker/docker-cli.ts';
import { localImageName } from '../../containers/docker/image-sources.ts';
import {
  overrideFileText,
  ownVolumeName,
  survivesVolumes,
} from '../../containers/docker/override-file.ts';
import type { ServicePlan } from '../../containers/docker/project-plan.ts';
import { withUsedProfiles } from '../../containers/docker/used-profiles.ts';
import { pruneGeneratedFiles, writeGeneratedFile } from '../../containers/docker/work-directory.ts';
import type { ExitStatus } from '../../platform/process/foreground-command.ts';
import { parseShortWaits, SHORT_WAITS_VARIABLE } from '../../start/short-waits.ts';
import { printNote } from '../output.ts';
import { composeWords, orOffline } from './invocation.ts';
import { planContainers } from './plan-containers.ts';
import { planNotes } from './plan-notes.ts';
import { planServices, refuseSwitchAtUpgrade } from './plan-services.ts';
import { run, runSteps } from './run-steps.ts';

/** `directory` takes the generated file and the build context. */
export async function runInProject(
  typed: ComposeArguments,
  read: ComposeProject,
  directory: string,
): Promise<ExitStatus> {
  const { command, options, commandOptions } = typed;
  const given = options.get('image')?.at(-1) || read.variable('ODRADEK_IMAGE') || undefined;
  const shortWaits = shortWaitsOf(typed, read);
  const image = given ?? localImageName();
  const [compose, platform, isPresent, containers] = await inOrder([
    findCompose(),
    orOffline(typed, findPlatform(), undefined),
    hasImage(image),
    orOffline(typed, listContainers(read.name), []),
  ]);
  const { args, project } = withUsedProfiles(typed, read, containers);
  const advice = new Advice(args, project, compose.words, process.env);
  const invocation = { args, project, compose, containers, advice };
  const { plans, notes: tableNotes } = await planServices(invocation);
  guardData(args, project, plans, containers, advice);
  const affected =
    createsContainers(args) || startsContainers(args) ? affectedServices(args, project, plans) : [];
  await refuseSwitchAtUpgrade(invocation, affected, image);
  const hasTable = /^(?:up|create)$/.test(command);
  const projectDirectory = project.directory;
  for (const it of planNotes(affected, plans, { projectDirectory, hasTable, advice }))
    printNote(it);
  const { removed, steps, generations, notes } = await planContainers(invocation, plans, affected);
  for (const it of [...(hasTable ? tableNotes : []), ...notes]) printNote(it);
  const creates = createsContainers(args) || steps.first !== undefined;
  const isDryRun = hasFlag(options, 'dry-run') || hasFlag(commandOptions, 'dry-run');
  // A name without an owner would be looked up among Docker's official images.
  const isPulled = !isPresent && given?.includes('/') === true;
  if (!isPresent && !isPulled && creates && affected.some((it) => it.replacement)) {
    if (given !== undefined) throw new UserError(`the Docker daemon has no image ${given}`);
    if (isDryRun) {
      printNote(`odradek: without --dry-run, this command first builds the image ${image}`);
    } else {
      const { buildImage } = await import('./build-image.ts');
      const status = await buildImage(image, platform!, directory);
      if (status !== 0) return status;
    }
  }
  const isDown = command === 'down';
  const spared = isDown ? plans.filter((it) => survivesVolumes(project, it)) : [];
  const text = overrideFileText(plans, {
    image,
    isPulled,
    isDown,
    shortWaits,
    projectDirectory,
    platform: platform?.name,
    pullPolicy: args.pullPolicy,
    sparedServices: spared.map(({ name }) => name),
    generations,
  });
  const words = composeWords(invocation, writeGeneratedFile(directory, project.name, text));
  await pruneGeneratedFiles(directory, listConfigFiles);
  const named = removed.length > 0 ? [] : (args.services ?? []);
  const validity =
    needsValidFiles(args, project) || removed.length > 0
      ? await run([...words, 'config', '--quiet', ...named])
      : 0;
  for (const it of isDryRun || validity !== 0 ? [] : removed) await removeContainer(it);
  const status = validity === 0 ? await runSteps(invocation, words, steps) : validity;
  if (status !== 0 || !deletesVolumes(args)) return status;
  const survivors = affectedServices(args, project, plans).filter((it) => spared.includes(it));
  await reportSpared(project, survivors);
  return status;
}

/** The option takes precedence over the variable. */
function shortWaitsOf({ options }: ComposeArguments, project: ComposeProject): boolean | undefined {
  return options.has('short-waits')
    ? hasFlag(options, 'short-waits')
    : parseShortWaits(project.variable(SHORT_WAITS_VARIABLE));
}

async function reportSpared(
  project: ComposeProject,
  spared: readonly ServicePlan[],
): Promise<void> {
  const volumes = spared.length === 0 ? [] : await listVolumes();
  const names = spared.map((it) => ownVolumeName(project, it)).filter((it) => volumes.includes(it));
  if (names.length > 0)
    printNote(
      "odradek: the records stay, as Kafka's would in a bind mount or an external volume. To delete them:\n" +
        `    ${commandLine(['docker', 'volume', 'rm', ...names])}`,
    );
}

/** Like `Promise.all`, but rejects with the first error in the list, which is the most basic one. */
async function inOrder<const All extends readonly unknown[]>(
  all: All,
): Promise<{ -readonly [At in keyof All]: Awaited<All[At]> }> {
  const failure = (await Promise.allSettled(all)).find((it) => it.status === 'rejected');
  if (failure !== undefined) throw failure.reason;
  return Promise.all(all);
}

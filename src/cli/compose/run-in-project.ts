/** Runs one command of `odradek compose` for a project whose files have been read. */
import { UserError } from '../../base/user-error.ts';
import type { ComposeProject } from '../../containers/compose/file/project.ts';
import { Advice, commandLine, removeCommands } from '../../containers/docker/advice.ts';
import {
  type ComposeArguments,
  createsContainers,
  deletesVolumes,
  hasFlag,
  keptServices,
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
  type Generation,
  hashServices,
  hasImage,
  listConfigFiles,
  listContainers,
  listVolumes,
  type ProjectContainer,
} from '../../containers/docker/docker-cli.ts';
import { hasEarlierData, isNewlyReplaced } from '../../containers/docker/earlier-data.ts';
import { imagePrograms, localImageName } from '../../containers/docker/image-sources.ts';
import {
  overrideFileText,
  ownVolumeName,
  survivesVolumes,
} from '../../containers/docker/override-file.ts';
import { planProject, type ServicePlan } from '../../containers/docker/project-plan.ts';
import { hasGenerations, nextGeneration } from '../../containers/docker/record-generations.ts';
import { withUsedProfiles } from '../../containers/docker/used-profiles.ts';
import { pruneGeneratedFiles, writeGeneratedFile } from '../../containers/docker/work-directory.ts';
import { parseShortWaits, SHORT_WAITS_VARIABLE } from '../../start/short-waits.ts';
import { type ExitStatus, runInForeground } from '../../testing/run/foreground-command.ts';
import { printNote } from '../output.ts';
import { TOOL_SYNTAX } from '../rpk/tool-syntax.ts';
import { planNotes } from './plan-notes.ts';

type Words = readonly string[];

type Invocation = {
  readonly args: ComposeArguments;
  readonly project: ComposeProject;
  /** The words that start Compose. */
  readonly compose: Words;
  readonly containers: readonly ProjectContainer[];
  readonly advice: Advice;
};

const NEEDS_NO_DAEMON = /^(?:config|convert)$/;

/** `directory` takes the generated file and the build context. */
export async function runInProject(
  typed: ComposeArguments,
  read: ComposeProject,
  directory: string,
): Promise<ExitStatus> {
  const { command, options, commandOptions } = typed;
  const given = options.get('image')?.at(-1) || read.variable('ODRADEK_IMAGE') || undefined;
  const shortWaits = options.has('short-waits')
    ? hasFlag(options, 'short-waits')
    : parseShortWaits(read.variable(SHORT_WAITS_VARIABLE));
  const image = given ?? localImageName();
  const [compose, platform, isPresent, containers] = await inOrder([
    findCompose(),
    orOffline(typed, findPlatform(), undefined),
    hasImage(image),
    orOffline(typed, listContainers(read.name), []),
  ]);
  const { args, project } = withUsedProfiles(typed, read, containers);
  const advice = new Advice(args, project, compose);
  const invocation = { args, project, compose, containers, advice };
  const { plans, switchLines } = await planInvocation(invocation);
  guardData(args, project, plans, containers, advice);
  const affected =
    createsContainers(args) || startsContainers(args) ? affectedServices(args, project, plans) : [];
  const hasTable = /^(?:up|create)$/.test(command);
  const projectDirectory = project.directory;
  for (const it of planNotes(affected, plans, { projectDirectory, hasTable, advice }))
    printNote(it);
  for (const it of hasTable ? switchLines : []) printNote(it);
  // A name without an owner would be looked up among Docker's official images.
  const isPulled = !isPresent && given?.includes('/') === true;
  if (!isPresent && !isPulled && createsContainers(args) && affected.some((it) => it.replacement)) {
    if (given !== undefined) throw new UserError(`the Docker daemon has no image ${given}`);
    if (hasFlag(options, 'dry-run') || hasFlag(commandOptions, 'dry-run')) {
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
    ...{ image, isPulled, isDown, shortWaits, projectDirectory },
    platform: platform?.name,
    pullPolicy: args.pullPolicy,
    sparedServices: spared.map(({ name }) => name),
    generations: await generationsOf(invocation, plans),
  });
  const words = composeWords(invocation, writeGeneratedFile(directory, project.name, text));
  await pruneGeneratedFiles(directory, listConfigFiles);
  const validity = needsValidFiles(args, project)
    ? await run([...words, 'config', '--quiet', ...(args.services ?? [])])
    : 0;
  const status = validity === 0 ? await run([...words, command, ...args.rest]) : validity;
  if (status === 0 && deletesVolumes(args))
    await reportSpared(
      project,
      affectedServices(args, project, plans).filter((it) => spared.includes(it)),
    );
  return status;
}

export function run(command: Words): Promise<ExitStatus> {
  return runInForeground(command, process.env, { output: 'inherit', note: printNote });
}

/** Also returns the line that says how to replace the brokers which keep their image for their earlier data. */
async function planInvocation({
  args,
  project,
  containers,
  advice,
}: Invocation): Promise<{ plans: ServicePlan[]; switchLines: string[] }> {
  const plan = (withEarlierData: Words): ServicePlan[] =>
    planProject(
      project,
      keptServices(args, project),
      { programs: imagePrograms(), tools: TOOL_SYNTAX },
      withEarlierData,
    );
  const plans = plan([]);
  const forced = args.options.get('replace') ?? [];
  const refused = forced.find((name) => !plans.some((it) => it.name === name && it.replacement));
  if (refused !== undefined) {
    const reason = plans.find(({ name }) => name === refused)?.keptBecause;
    throw new UserError(
      `cannot replace ${refused}, because ${reason ?? 'it is no Kafka service of this project'}`,
    );
  }
  const candidates = plans.filter((it) => isNewlyReplaced(it) && !forced.includes(it.name));
  const volumes = candidates.length === 0 ? [] : await orOffline(args, listVolumes(), []);
  const kept = candidates.flatMap((it) =>
    hasEarlierData(it, project, containers, volumes) ? it.name : [],
  );
  if (kept.length === 0) return { plans, switchLines: [] };
  const real = containers.filter(
    (it) => !it.isOurs && plans.some(({ name, replacement }) => replacement && name === it.service),
  );
  const commands = [...removeCommands(real), advice.withOption('--replace', kept)];
  const line =
    `odradek: to switch ${kept.join(', ')} to Odradek, with no topics, ` +
    `and lose any data outside named volumes and bind mounts: ${commands.join(' && ')}`;
  return { plans: plan(kept), switchLines: [line] };
}

async function generationsOf(
  invocation: Invocation,
  plans: readonly ServicePlan[],
): Promise<Map<string, Generation>> {
  const { args, containers } = invocation;
  const brokers = createsContainers(args) ? plans.filter(hasGenerations) : [];
  const definitions =
    brokers.length === 0 ? new Map() : await hashServices(composeWords(invocation));
  return new Map(brokers.map((it) => [it.name, nextGeneration(it, args, containers, definitions)]));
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

/**
 * Any `--file` turns off Compose's own search, so the options name all that it would have found. `COMPOSE_FILE` cannot
 * replace them: with a project name and no `--file`, `down` ignores the files and deletes all of the project's volumes.
 */
function composeWords({ compose, project, args }: Invocation, ...generated: Words): string[] {
  return [
    ...compose,
    `--project-name=${project.name}`,
    ...project.envFiles.map((it) => `--env-file=${it}`),
    ...[...project.files, ...generated].map((it) => `--file=${it}`),
    ...args.passed,
  ];
}

function orOffline<T, Other>(
  { command }: ComposeArguments,
  answer: Promise<T>,
  other: Other,
): Promise<T | Other> {
  return NEEDS_NO_DAEMON.test(command) ? answer.catch(() => other) : answer;
}

/** Like `Promise.all`, but rejects with the first error in the list, which is the most basic one. */
async function inOrder<const All extends readonly unknown[]>(
  all: All,
): Promise<{ -readonly [At in keyof All]: Awaited<All[At]> }> {
  const failure = (await Promise.allSettled(all)).find((it) => it.status === 'rejected');
  if (failure !== undefined) throw failure.reason;
  return Promise.all(all);
}

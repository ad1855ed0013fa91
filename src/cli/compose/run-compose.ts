/** `odradek compose`: runs the user's `docker compose` with one more file, which puts Odradek's image into the project. */

import { existsSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { UserError } from '../../base/user-error.ts';
import {
  type ComposeProject,
  NoComposeFileError,
  readProject,
} from '../../containers/compose/file/project.ts';
import {
  type ComposeArguments,
  hasFlag,
  parseComposeArguments,
} from '../../containers/docker/compose-arguments.ts';
import {
  affectedServices,
  entersContainers,
  guardData,
  guardEntry,
  isHarmless,
  needsValidFiles,
} from '../../containers/docker/data-guard.ts';
import {
  findCompose,
  findPlatform,
  hasImage,
  listContainers,
  type Platform,
} from '../../containers/docker/docker-cli.ts';
import { imagePrograms, localImageName } from '../../containers/docker/image-sources.ts';
import { hiddenTargets, overrideFileText } from '../../containers/docker/override-file.ts';
import { planProject, type ServicePlan } from '../../containers/docker/project-plan.ts';
import { entriesOf } from '../../containers/image/container-listeners.ts';
import { parseShortWaits, SHORT_WAITS_VARIABLE } from '../../start/short-waits.ts';
import {
  type ExitStatus,
  exitLike,
  runInForeground,
  TERMINATION_SIGNALS,
} from '../../testing/run/foreground-command.ts';
import { printNote, tableText } from '../output.ts';
import { Progress } from '../progress.ts';
import { TOOL_SYNTAX } from '../rpk/tool-syntax.ts';

type Words = readonly string[];

const NEEDS_NO_PROJECT = /^(?:help|ls|version)$/;
const CREATES_CONTAINERS = /^(?:up|create|run|scale|watch)$/;

/** Ends this process as Compose has ended. Resolves only if the words ask for the help of this command. */
export async function runCompose(words: Words): Promise<void> {
  const args = parseComposeArguments(words);
  const { command, options, commandOptions, rest } = args;
  const asksVersion = hasFlag(options, 'version');
  if (command === '' && !asksVersion) return;
  if (asksVersion || NEEDS_NO_PROJECT.test(command) || hasFlag(commandOptions, 'help'))
    exitLike(await run([...(await findCompose()), asksVersion ? 'version' : command, ...rest]));
  const project = openProject(args);
  if (project === null) exitLike(await runWithoutFile(args));
  // Only this user can read the directory.
  const directory = mkdtempSync(join(tmpdir(), 'odradek-compose-'));
  const remove = (): void => rmSync(directory, { recursive: true, force: true });
  exitLike(await runInProject(args, project, directory).finally(remove));
}

async function runWithoutFile(args: ComposeArguments): Promise<ExitStatus> {
  const compose = await findCompose();
  const name = givenName(args);
  // Compose looks the project up in lower case.
  if (name && entersContainers(args)) guardEntry(args, await listContainers(name.toLowerCase()));
  const named = name ? [`--project-name=${name}`] : [];
  return run([...compose, ...named, ...args.passed, args.command, ...args.rest]);
}

function givenName({ options }: ComposeArguments): string | undefined {
  return options.get('project-name')?.at(-1) || process.env['COMPOSE_PROJECT_NAME'] || undefined;
}

async function runInProject(
  args: ComposeArguments,
  project: ComposeProject,
  directory: string,
): Promise<ExitStatus> {
  const { command, options } = args;
  const kept = options.get('keep') ?? entriesOf(project.variable('ODRADEK_KEEP'));
  const given = options.get('image')?.at(-1) || project.variable('ODRADEK_IMAGE') || undefined;
  const plans = planProject(project, kept, { programs: imagePrograms(), tools: TOOL_SYNTAX });
  const shortWaits = options.has('short-waits')
    ? hasFlag(options, 'short-waits')
    : parseShortWaits(project.variable(SHORT_WAITS_VARIABLE));
  const image = given ?? localImageName();
  const [compose, platform, isPresent, containers] = await inOrder([
    findCompose(),
    findPlatform(),
    hasImage(image),
    isHarmless(args) ? [] : listContainers(project.name),
  ]);
  guardData(args, project, plans, containers);
  const affected = CREATES_CONTAINERS.test(command) ? affectedServices(args, project, plans) : [];
  if (/^(?:up|create)$/.test(command)) printNote(planText(affected, plans, project));
  // A name without an owner would be looked up among Docker's official images.
  const isPulled = !isPresent && given?.includes('/') === true;
  if (!isPresent && !isPulled && affected.some((it) => it.replacement !== undefined)) {
    if (given !== undefined) throw new UserError(`the Docker daemon has no image ${given}`);
    const status = await buildImage(image, platform, join(directory, 'image'));
    if (status !== 0) return status;
  }
  const file = join(directory, 'odradek.yaml');
  const settings = { image, isPulled, platform: platform.name, pullPolicy: args.pullPolicy };
  const isDown = command === 'down';
  writeFileSync(
    file,
    overrideFileText(plans, {
      ...settings,
      isDown,
      shortWaits,
      projectDirectory: project.directory,
    }),
    { mode: 0o600 },
  );
  const words = [...compose, ...projectOptions(project, file), ...args.passed];
  const status = needsValidFiles(args, project)
    ? await run([...words, 'config', '--quiet', ...(args.services ?? [])])
    : 0;
  return status === 0 ? run([...words, command, ...args.rest]) : status;
}

/** Returns null if there is no file, and Compose may find the project by its name alone, as for `-p shop logs`. */
function openProject(args: ComposeArguments): ComposeProject | null {
  const { options } = args;
  const files = options.get('file') ?? [];
  const remote = files.find((it) => /^-$|^\w\w+:\/\/|^git@/.test(it));
  if (remote !== undefined)
    throw new UserError(
      `--file ${remote} is not supported: save the Compose file first, and name its path`,
    );
  try {
    return readProject({
      files,
      profiles: options.get('profile') ?? [],
      envFiles: options.get('env-file'),
      projectDirectory: options.get('project-directory')?.at(-1),
      name: options.get('project-name')?.at(-1),
      fileOption: '--file',
      directory: shellDirectory(),
      environment: process.env,
    });
  } catch (error) {
    const isGuarded = entersContainers(args) && givenName(args) !== undefined;
    if (error instanceof NoComposeFileError && (isHarmless(args) || isGuarded)) return null;
    throw error;
  }
}

/** Compose names a project and its mounts after the shell's path of the working directory, which may contain a link. */
function shellDirectory(): string {
  const path = process.env['PWD'] ?? '';
  const isCurrent = isAbsolute(path) && existsSync(path) && realpathSync(path) === process.cwd();
  return isCurrent ? path : process.cwd();
}

/**
 * Any `--file` turns off Compose's own search, so the options name all that it would have found. `COMPOSE_FILE` cannot
 * replace them: with a project name and no `--file`, `down` ignores the files and deletes all of the project's volumes.
 */
function projectOptions({ name, files, envFiles }: ComposeProject, generated: string): string[] {
  return [
    `--project-name=${name}`,
    ...envFiles.map((it) => `--env-file=${it}`),
    ...[...files, generated].map((it) => `--file=${it}`),
  ];
}

/** Like `Promise.all`, but rejects with the first error in the list, which is the most basic one. */
async function inOrder<const All extends readonly unknown[]>(
  all: All,
): Promise<{ -readonly [At in keyof All]: Awaited<All[At]> }> {
  const failure = (await Promise.allSettled(all)).find((it) => it.status === 'rejected');
  if (failure !== undefined) throw failure.reason;
  return Promise.all(all);
}

function planText(
  affected: readonly ServicePlan[],
  plans: readonly ServicePlan[],
  project: ComposeProject,
): string {
  const rows = affected.flatMap((plan) => {
    const { name, image, replacement, keptBecause } = plan;
    const hidden = replacement ? [] : hiddenTargets(plan, plans, project.directory);
    const runsAs = [
      ...(replacement ? [`Odradek: ${replacement.title}`] : []),
      ...(keptBecause ? [`unchanged, because ${keptBecause}`] : []),
      ...(hidden.length > 0
        ? [`with an empty ${hidden.join(' and ')}, in place of Kafka's data`]
        : []),
    ];
    return runsAs.length === 0 ? [] : [[name, image || null, runsAs.join('; ')]];
  });
  if (rows.length === 0)
    return 'odradek: none of these services has an image that Odradek replaces';
  return tableText(['SERVICE', 'IMAGE IN THE FILE', 'RUNS AS'], rows);
}

async function buildImage(image: string, platform: Platform, context: string): Promise<ExitStatus> {
  printNote(`odradek: building the image ${image}, which later starts reuse`);
  const { writeBuildContext } = await import('../../containers/docker/build-context.ts');
  await writeBuildContext(context, platform, process.env, new Progress(false));
  const build = [
    'docker',
    'build',
    '--network=none',
    `--platform=${platform.name}`,
    `--tag=${image}`,
    context,
  ];
  const status = await runInForeground(build, process.env, { output: 'stderr', note: printNote });
  if (status !== 0 && !TERMINATION_SIGNALS.includes(status))
    printNote('odradek: the image could not be built. To use a ready one, add --image NAME');
  return status;
}

function run(command: Words): Promise<ExitStatus> {
  return runInForeground(command, process.env, { output: 'inherit', note: printNote });
}

/** Asks the user's own `docker` command, so that its context and its variables choose the daemon, as they do for Compose. */

import { UserError } from '../../base/user-error.ts';
import { outputOf } from '../../platform/process/child-process.ts';

/** The oldest release that is tested. Those before 2.24.4 cannot read `!override` in the generated file. */
const OLDEST_COMPOSE = [2, 26] as const;
const WITHOUT_DOCKER = 'To run the Kafka services without Docker, use odradek start --compose';
const ARCHITECTURES: ReadonlyMap<string, NodeJS.Architecture> = new Map([
  ['linux/amd64', 'x64'],
  ['linux/arm64', 'arm64'],
]);
/** The label of the containers that run Odradek in place of another image, which is the label's value. */
export const REPLACES_LABEL = 'odradek.replaces';

/** The platform of the daemon, which need not be the host's. */
export type Platform = { readonly name: string; readonly architecture: NodeJS.Architecture };

export type ProjectContainer = {
  readonly name: string;
  readonly service: string;
  readonly image: string;
  readonly isOurs: boolean;
  /** Also true while it is paused or restarting. */
  readonly isRunning: boolean;
};

type Result =
  | { readonly output: string }
  | { readonly failure: string; readonly isMissing: boolean };

/** Returns the words that start Compose: the plug-in, or else the separate program. */
export async function findCompose(): Promise<string[]> {
  for (const words of [['docker', 'compose'], ['docker-compose']]) {
    const result = await capture([...words, 'version', '--short']);
    if (!('output' in result)) continue;
    // Some distributions build it with the version `dev`.
    const [found, major, minor] = /(\d+)\.(\d+)\S*/.exec(result.output) ?? [];
    if ((Number(major) - OLDEST_COMPOSE[0] || Number(minor) - OLDEST_COMPOSE[1]) < 0)
      throw needsCompose(`${words.join(' ')} is version ${found}`);
    return words;
  }
  throw needsCompose('neither docker compose nor docker-compose was found');
}

export async function findPlatform(): Promise<Platform> {
  const name = (await ask('version', '--format', '{{.Server.Os}}/{{.Server.Arch}}')).trim();
  const architecture = ARCHITECTURES.get(name);
  if (architecture !== undefined) return { name, architecture };
  throw new UserError(
    `the Docker daemon runs ${name} containers, but Odradek's image needs ${[...ARCHITECTURES.keys()].join(' or ')}`,
  );
}

export async function hasImage(name: string): Promise<boolean> {
  return 'output' in (await capture(['docker', 'image', 'inspect', '--format', '{{.Id}}', name]));
}

/** Returns the running and the stopped containers of a project. */
export async function listContainers(project: string): Promise<ProjectContainer[]> {
  const labels = ['com.docker.compose.service', REPLACES_LABEL].map((it) => `{{.Label "${it}"}}`);
  const format = ['{{.Names}}', '{{.Image}}', '{{.State}}', ...labels].join('\t');
  const filter = `label=com.docker.compose.project=${project}`;
  const lines = (await ask('ps', '--all', '--filter', filter, '--format', format)).match(/.+/g);
  return (lines ?? []).map((line) => {
    const [name = '', image = '', state = '', service = '', replaced = ''] = line.split('\t');
    const isRunning = /^(?:running|paused|restarting)$/.test(state);
    return { name, image, service, isOurs: replaced !== '', isRunning };
  });
}

function needsCompose(problem: string): UserError {
  return new UserError(
    `this command needs Docker Compose ${OLDEST_COMPOSE.join('.')} or newer, but ${problem}. ${WITHOUT_DOCKER}`,
  );
}

async function ask(...args: string[]): Promise<string> {
  const result = await capture(['docker', ...args]);
  if ('output' in result) return result.output;
  const problem = result.isMissing ? 'the command docker was not found' : result.failure;
  throw new UserError(`cannot use Docker: ${problem}\n${WITHOUT_DOCKER}`);
}

function capture([program = '', ...args]: readonly string[]): Promise<Result> {
  return outputOf(program, args).then(
    (output) => ({ output }),
    ({ stderr = '', message, code }) => ({
      failure: stderr.trim() || message,
      isMissing: code === 'ENOENT',
    }),
  );
}

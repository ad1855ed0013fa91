/** Runs `odradek compose`, answers in place of the program `docker`, and records its calls. */
import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { vi } from 'vitest';
import { runCompose } from '../../../src/cli/compose/run-compose.ts';
import { runCommand } from '../../cli/run-command.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

export type Docker = {
  /** The stopped containers of the project `shop`, as `docker ps` prints them. */
  readonly stopped?: string;
  readonly isFileInvalid?: boolean;
  readonly dotEnv?: string;
  readonly lacksImage?: boolean;
  readonly isPodman?: boolean;
  readonly services?: object;
  /** The targets of the bind mounts of each container. */
  readonly binds?: readonly string[];
  /** The targets of the `tmpfs` mounts of each container. */
  readonly tmpfs?: readonly string[];
  readonly hasAnonymousVolume?: boolean;
  /** The names of the daemon's volumes. */
  readonly volumes?: readonly string[];
  /** The file's top-level `volumes`. */
  readonly declaredVolumes?: object;
  /** Compose's hash of the service `kafka`. */
  readonly hash?: string;
  /** What `docker ps` prints once Compose has run. */
  readonly later?: string;
  /** The command of Compose that fails. */
  readonly failing?: string;
  /** The command of Compose during which the user presses Ctrl-C. Compose exits with 0 nevertheless. */
  readonly interrupted?: string;
};
type Outcome = { commands: string[]; generated: string; notes: string; error: string };

export const SERVICES: { readonly kafka: object; readonly db: object } = {
  kafka: { image: 'confluentinc/cp-kafka', volumes: ['data:/var/lib/kafka/data'] },
  db: { image: 'postgres' },
};

export function removeFakeDocker(): void {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  syncBuiltinESMExports();
}

export function answerTo(args: readonly string[], docker: Docker): string {
  const { stopped = '', isPodman, binds = [], hasAnonymousVolume } = docker;
  if (args[0] === 'container')
    return JSON.stringify([
      ...binds.map((it) => ({ Type: 'bind', Destination: it })),
      ...(docker.tmpfs ?? []).map((it) => ({ Type: 'tmpfs', Destination: it })),
      ...(hasAnonymousVolume
        ? [{ Type: 'volume', Name: 'a'.repeat(64), Destination: '/var/lib/odradek' }]
        : []),
    ]);
  if (args[0] === '--version' && isPodman) return 'podman version 4.3.1\n';
  if (args.includes('--hash=*')) return `kafka ${docker.hash}\n`;
  if (args[0] === 'volume') return (docker.volumes ?? []).join('\n');
  if (args[0] === 'compose') return '2.40.0\n';
  if (args[0] === 'version') return 'linux/amd64\n';
  const isListed = ['ps', '--all', 'label=com.docker.compose.project=shop'].every((it) =>
    args.includes(it),
  );
  return isListed ? stopped : '';
}

/** Returns the commands that Compose was given, without their global options, and the generated file. */
export async function compose(line: string, docker: Docker = {}): Promise<Outcome> {
  const directory = temporaryDirectory('project');
  const file = join(directory, 'compose.yaml');
  writeFileSync(
    file,
    JSON.stringify({ services: docker.services ?? SERVICES, volumes: docker.declaredVolumes }),
  );
  writeFileSync(join(directory, '.env'), docker.dotEnv ?? '');
  const outcome: Outcome = { commands: [], generated: '', notes: '', error: '' };
  const execFile = (_: string, args: string[], __: object, done: (...all: unknown[]) => void) => {
    if (/^(?:stop|rm)$/.test(args[0]!)) outcome.commands.push(`docker ${args.join(' ')}`);
    done(
      (docker.isPodman && args[0] === 'version') || (docker.lacksImage && args[0] === 'image')
        ? new Error('failed')
        : null,
      answerTo(
        args,
        outcome.generated && docker.later ? { ...docker, stopped: docker.later } : docker,
      ),
      '',
    );
  };
  const spawn = (_: string, args: string[]): EventEmitter => {
    const [, project, ...others] = args.filter((it) => !it.startsWith('--env-file='));
    const [own, generated = '', ...command] = others;
    if (project !== '--project-name=shop' || own !== `--file=${file}`)
      outcome.commands.push(`in another project: ${args.join(' ')}`);
    outcome.commands.push(command.join(' '));
    outcome.generated = readFileSync(generated.slice('--file='.length), 'utf8');
    const child = Object.assign(new EventEmitter(), { kill: () => true });
    if (command[0] === docker.interrupted) process.listeners('SIGINT').at(-1)!('SIGINT');
    const hasFailed = docker.isFileInvalid || command[0] === docker.failing;
    setImmediate(() => child.emit('exit', hasFailed ? 15 : 0, null));
    return child;
  };
  // On Windows, a program that is not on the PATH would be started through cmd.exe.
  writeFileSync(join(directory, 'docker.exe'), '');
  vi.stubEnv('PATH', directory);
  vi.stubEnv('ODRADEK_KEEP', undefined);
  vi.stubEnv('ODRADEK_CACHE', temporaryDirectory('cache'));
  vi.spyOn(childProcess, 'execFile').mockImplementation(execFile as never);
  vi.spyOn(childProcess, 'spawn').mockImplementation(spawn as never);
  vi.spyOn(process, 'kill').mockReturnValue(true);
  vi.spyOn(process, 'exit').mockImplementation((code) => {
    throw new Error(`exit ${code}`);
  });
  syncBuiltinESMExports();
  const words = ['-f', file, '-p', 'shop', '--image', 'ours', ...line.split(' ')];
  const { stderr } = await runCommand(words, [], () =>
    runCompose(words).catch((error: Error) => {
      outcome.error = error.message;
    }),
  );
  return { ...outcome, notes: stderr };
}

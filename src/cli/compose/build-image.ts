/** Builds Odradek's image for `odradek compose`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { writeBuildContext } from '../../containers/docker/build-context.ts';
import { buildsWithBuildx, type Platform } from '../../containers/docker/docker-cli.ts';
import {
  type ExitStatus,
  exitLike,
  runInForeground,
  TERMINATION_SIGNALS,
} from '../../platform/process/foreground-command.ts';
import { printNote } from '../output.ts';
import { Progress } from '../progress.ts';

const SIGNALS: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/** The build context lies in `parent` until the build ends, also by a signal. */
export async function buildImage(
  image: string,
  platform: Platform,
  parent: string,
): Promise<ExitStatus> {
  printNote(`odradek: building the image ${image}, which later starts reuse`);
  const onEarlySignal = (signal: NodeJS.Signals): void => {
    stopListening();
    remove();
    exitLike(signal);
  };
  const stopListening = (): void => {
    for (const it of SIGNALS) process.off(it, onEarlySignal);
  };
  for (const it of SIGNALS) process.on(it, onEarlySignal);
  const context = mkdtempSync(join(parent, 'image-'));
  const remove = (): void => rmSync(context, { recursive: true, force: true });
  let interrupt: NodeJS.Signals | undefined;
  try {
    await writeBuildContext(context, platform, process.env, new Progress(false));
    const build = [
      'docker',
      'build',
      '--network=none',
      `--platform=${platform.name}`,
      `--tag=${image}`,
      ...((await buildsWithBuildx()) ? ['--load'] : []),
      context,
    ];
    const running = runInForeground(build, process.env, {
      output: 'stderr',
      note: printNote,
      onSignal: (it) => {
        interrupt = it;
      },
    });
    stopListening();
    const status = await running;
    // Docker answers Ctrl-C with an exit code.
    if (interrupt !== undefined || status === 0 || TERMINATION_SIGNALS.includes(status))
      return interrupt ?? status;
    printNote('odradek: the image could not be built. To use a ready one, add --image NAME');
    return status;
  } finally {
    stopListening();
    remove();
  }
}

/** Finds the commands of a service that delete a whole directory, such as the `rm -rf` before a broker starts. */
import { posix } from 'node:path';
import { parse } from 'unbash';
import type { ComposeService } from '../compose/file/service.ts';
import { MountedFiles } from '../compose/mounted-files.ts';
import { scriptText, withVariables } from '../compose/script-text.ts';

const DELETES_TREE =
  /\brm\s+(?:-\S+\s+)*-(?:[a-z]*[rR]|-recursive)[^;&|\n]*|\bfind\s[^;&|\n]*-delete/g;
/** These commands neither fail nor end a script, so the next command always runs. */
const ALWAYS_SUCCEEDS = /^(?:echo|export|set|sleep|rm -\w*f\w*)(?: |$)/;

/** Returns the directories that the service's scripts may empty. */
export function deletedTrees(service: ComposeService): string[] {
  return treesIn(scriptText(service), service);
}

/** Returns the directories that the service empties at every start, whatever they hold. */
export function alwaysDeletedTrees(service: ComposeService): string[] {
  const lines: string[] = [];
  for (const line of leadingCommands(mainScript(service))) {
    if (line.startsWith('rm ')) lines.push(line);
    if (!ALWAYS_SUCCEEDS.test(line)) break;
  }
  return treesIn(lines.join('\n'), service);
}

function treesIn(text: string, service: ComposeService): string[] {
  const words = (withVariables(text, service).match(DELETES_TREE) ?? []).join(' ').split(/\s+/);
  return words
    .map((it) => it.replace(/["']/g, ''))
    .filter((it) => it.startsWith('/'))
    .map((it) => posix.resolve(it.replace(/\/\*$/, '/')));
}

function mainScript({ entrypoint, command, mounts, workingDir }: ComposeService): string {
  const words = [...(entrypoint ?? []), ...(command ?? [])];
  const isShell = /(?:^|\/)(?:ba)?sh$/.test(words[0] ?? '');
  if (isShell && /^-\w*c$/.test(words[1] ?? '')) return words[2] ?? '';
  const files = new MountedFiles(mounts);
  const path = posix.resolve('/', workingDir, words[isShell ? 1 : 0] ?? '');
  return files.has(path) ? files.readText(path) : '';
}

/** Yields a script's simple commands up to its first branch. */
function* leadingCommands(script: string): Generator<string> {
  for (const { command } of parse(script).commands) {
    const list = command.type === 'AndOr' ? command : { commands: [command], operators: [] };
    for (const [at, it] of list.commands.entries()) {
      if (it.type !== 'Command' || list.operators[at - 1] === '||') return;
      // In quotes, `*` is no pattern.
      const words = [it.name?.text, ...it.args.map(({ text }) => text.replace(/.*\*["']$/, ''))];
      yield words.join(' ').replace(/[;&|\n]/g, '');
    }
  }
}

/** Finds the commands of a service that delete a whole directory, such as the `rm -rf` before a broker starts. */
import { posix } from 'node:path';
import type { ComposeService } from '../compose/file/service.ts';
import { type ScriptCommand, scriptCommands } from '../compose/script-commands.ts';

/** Returns the directories that the service's scripts may empty. */
export function deletedTrees(service: ComposeService): string[] {
  return scriptCommands(service).flatMap(treesOf);
}

/** Returns the directories that the service empties at every start, whatever they hold. */
export function alwaysDeletedTrees(service: ComposeService): string[] {
  return scriptCommands(service)
    .filter(({ isCertain, words }) => isCertain && words[0] === 'rm')
    .flatMap(treesOf);
}

/** Another program, such as `gosu`, may run `rm` or `find`. The image's working directory is unknown, and given as `/`. */
function treesOf({ words, directory }: ScriptCommand): string[] {
  if (/^(?:echo|printf)$/.test(words[0] ?? '')) return [];
  const start = words.findIndex((it) => /^(?:rm|find)$/.test(posix.basename(it)));
  const [program, ...args] = start < 0 ? [] : words.slice(start);
  const deletes = program?.endsWith('rm') ? /^-(?:[a-z]*[rR]|-recursive)/ : /^(?:-delete|rm)$/;
  return (args.some((it) => deletes.test(it)) ? args : [])
    .filter((it, at) => !it.startsWith('-') && (at === 0 || program!.endsWith('rm')))
    .filter((it) => it.startsWith('/') || (directory !== '/' && it !== ''))
    .map((it) => posix.resolve(directory, it.replace(/(?<=^|\/)\*$/, '')));
}

/** Finds out what a service's command says before it runs. */
import { posix } from 'node:path';
import type { ComposeService } from './file/service.ts';
import { MountedFiles } from './mounted-files.ts';

const SCRIPT = /^(?:\.(?:ba)?sh)?$/;
const SCRIPT_OR_CONFIG = /^(?:\.(?:sh|bash|properties|conf|cfg))?$/;
const PEER_CONFIG =
  /\b(?:zookeeper\.connect|controller\.quorum\.(?:voters|bootstrap\.servers)) *= *["']?([^\s"';]+)/g;

/**
 * Returns a service's command line, followed by the mounted files that it names, without their comments. The text shows
 * what a service mentions, such as a host or a config. `scriptCommands` finds out what it runs.
 */
export function scriptText(service: ComposeService, extension: RegExp = SCRIPT): string {
  const texts = [commandLineOf(service), ...mountedScripts(service, extension)];
  return texts.join('\n').replace(/^[ \t]*#.*/gm, '');
}

function commandLineOf({ entrypoint, command }: ComposeService): string {
  return [...(entrypoint ?? []), ...(command ?? [])].join(' ');
}

/** Returns the texts of the mounted files that the command line names, or that such a file does. */
export function mountedScripts(service: ComposeService, extension: RegExp = SCRIPT): string[] {
  const { mounts, workingDir } = service;
  const files = new MountedFiles(mounts);
  const texts = new Set([commandLineOf(service)]);
  for (const text of texts)
    for (const word of new Set(text.match(/[\w./-]+/g)))
      for (const directory of [workingDir, '/usr/local/bin', ...mounts.keys()]) {
        const path = posix.resolve('/', directory, word);
        if (!extension.test(posix.extname(path)) || !files.has(path)) continue;
        // The words of a compiled program would lead to every other program in its mount.
        const content = files.readText(path);
        if (!content.includes('\0')) texts.add(content);
      }
  return [...texts].slice(1);
}

/** Returns the lists of ZooKeeper servers and controllers in a service's command, scripts and properties files. */
export function peerListsOf(service: ComposeService): string[] {
  return [...configText(service).matchAll(PEER_CONFIG)].map(([, list]) => list!);
}

/** Returns a broker's command, scripts and properties files, with the values of its variables. */
export function configText(service: ComposeService): string {
  const expand = (text: string): string =>
    text.replace(/\$\{?(\w+)\}?/g, (all, name) => service.environment.get(name) ?? all);
  // Apache's image reads this file without being told to.
  const command = [...(service.command ?? []).map(expand), '/mnt/shared/config/server.properties'];
  return expand(scriptText({ ...service, command }, SCRIPT_OR_CONFIG));
}

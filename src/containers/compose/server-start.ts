/** Finds out whether a service's commands start a server. */
import { anyOf } from '../../base/text/any-of.ts';
import type { ComposeService } from './file/service.ts';
import { linesOf, scriptCommands } from './script-commands.ts';
import { scriptText } from './script-text.ts';

const START_SCRIPT = anyOf(
  /\/docker\/(?:run|launch)\b|start-kafka\.sh|(?:\s|bitnami\S*)\/run\.sh/,
  /\b(?:(?:kafka|zookeeper|ksql)-server|schema-registry|kafka-rest)-start(?![\w-])/,
  /(?<![\w.-])connect-(?:distributed|standalone)(?:\.sh)?(?![\w.-])|zkServer/,
  /redpanda\s+start|(?:^|docker-entrypoint\.sh )start\b/,
);
/** The arguments of a client are data, such as a topic's name. */
const CLIENT_LINE =
  /^ ?(?:\S*\/)?(?:kafka-(?:topics|configs|acls|cons)|rpk (?:topic|group)|k(?:afka)?cat ).*/gm;
/** These programs print a message, unless they write it to a file or a shell. */
const PRINTS = /^(?:echo|printf)$/;
const SHELL = /^(?:\S*\/)?(?:ba|da|a)?sh$/;
const BROKER_VARIABLE = /^(?:KAFKA_(?:CFG_)?)?(?:ADVERTISED_(?:LISTENERS|HOST)|PROCESS_ROLES)/;

/** @param lines One line for each command. */
export function startsServer(lines: string): boolean {
  return START_SCRIPT.test(lines.replace(CLIENT_LINE, ''));
}

export function hasBrokerVariables({ environment }: ComposeService): boolean {
  return [...environment.keys()].some((name) => BROKER_VARIABLE.test(name));
}

/**
 * Returns the lines in which to look for a start script. A script can run one in ways that are not followed, such as from
 * a template, so in a service with a server's ports or variables, its mention is enough.
 */
export function startLines(service: ComposeService): string {
  const commands = scriptCommands(service);
  const lines = linesOf(commands);
  if (service.ports.length > 0 || hasBrokerVariables(service))
    return `${lines}\n${scriptText(service)}`;
  if (commands.some((it) => !it.isFollowed && SHELL.test(it.words[0] ?? ''))) return lines;
  return linesOf(
    commands.filter(({ words, redirects }) => redirects.length > 0 || !PRINTS.test(words[0] ?? '')),
  );
}

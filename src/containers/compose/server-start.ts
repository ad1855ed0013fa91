/** Finds out whether a service's commands start a server. */
import { anyOf } from '../../base/text/any-of.ts';
import type { ComposeService } from './file/service.ts';
import { commandLines, scriptCommands } from './script-commands.ts';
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
/** These programs print a message, unless they write it to a file. */
const PRINTS = /^(?:echo|printf)$/;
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
  const isLikeServer = service.ports.length > 0 || hasBrokerVariables(service);
  if (isLikeServer) return `${commandLines(service)}\n${scriptText(service)}`;
  return scriptCommands(service)
    .filter(({ words, redirects }) => redirects.length > 0 || !PRINTS.test(words[0] ?? ''))
    .map((it) => it.words.join(' '))
    .join('\n');
}

/** Translates the options that Kafka 3 and 4 removed from their tools, and that set-up scripts still use. */

import { UserError } from '../../base/user-error.ts';
import { readLocalBroker } from '../../containers/image/runtime/local-broker.ts';
import { shellWord } from '../../platform/process/shell-word.ts';
import { isLoopback } from '../../services/client-listener.ts';
import { findBootstrapServers } from '../client-options.ts';
import { printNote } from '../output.ts';
import type { OptionTable } from './tool-options.ts';

const NEW_NAMES: ReadonlyMap<string, string> = new Map([
  ['broker-list', 'bootstrap-server'],
  ['bootstrap-servers', 'bootstrap-server'],
  ['whitelist', 'include'],
]);
/** `kafka-acls` takes the address as `--authorizer-properties zookeeper.connect=ADDRESS`. */
const ZOOKEEPER_OPTIONS: readonly string[] = ['zookeeper', 'authorizer-properties'];

/**
 * Returns the arguments with today's options. If they name ZooKeeper and no broker is known, it throws a `UserError`
 * with the command to use.
 */
export function replaceRemovedOptions(
  script: string,
  table: OptionTable,
  words: readonly string[],
): readonly string[] {
  const { replaced, zookeeper } = renameRemovedOptions(table, words);
  const hasBroker = replaced.some((it) => /^--?bootstrap-server(?:=|$)/.test(it));
  if (zookeeper === undefined || hasBroker) return replaced;
  const server = findBootstrapServers(process.env) ?? findLocalServer(zookeeper);
  if (server === undefined) {
    const command = [script, '--bootstrap-server', 'BROKER:PORT', ...replaced.map(quoted)];
    throw new UserError(
      `Odradek does not use ZooKeeper, so ${zookeeper} does not lead to a broker. ` +
        `Set KAFKA_BOOTSTRAP_SERVERS, or run:\n  ${command.join(' ')}`,
    );
  }
  printNote(`Odradek does not use ZooKeeper: connecting to the broker at ${server} instead`);
  return ['--bootstrap-server', server, ...replaced];
}

/** Returns the arguments with today's names, and separately the address of ZooKeeper if they had one. */
export function renameRemovedOptions(
  table: OptionTable,
  words: readonly string[],
): { readonly replaced: readonly string[]; readonly zookeeper: string | undefined } {
  const replaced: string[] = [];
  let zookeeper: string | undefined;
  for (let at = 0; at < words.length; at++) {
    const [, name = '', attached] = /^--?([^=]+)(?:=(.*))?$/s.exec(words[at]!) ?? [];
    const newName = NEW_NAMES.get(name) ?? '';
    if (ZOOKEEPER_OPTIONS.includes(name) && 'bootstrap-server' in table) {
      zookeeper = (attached ?? words[++at] ?? '').replace(/^zookeeper\.connect=/, '');
    } else if (newName in table && !(name in table)) {
      replaced.push(words[at]!.replace(name, newName));
    } else replaced.push(words[at]!);
  }
  return { replaced, zookeeper };
}

/** Returns the container's broker, unless it was configured for another ZooKeeper, and so is of another cluster. */
function findLocalServer(zookeeper: string): string | undefined {
  const local = readLocalBroker();
  if (local === null || local.zookeeper === '') return local?.bootstrapServer;
  const [own, asked] = [parseConnect(local.zookeeper), parseConnect(zookeeper)];
  const isSame = asked.hosts.some((host) => own.hosts.includes(host) || isLoopback(host));
  return isSame && own.chroot === asked.chroot ? local.bootstrapServer : undefined;
}

function parseConnect(text: string): { hosts: string[]; chroot: string } {
  const [servers = '', chroot = ''] = text.trim().split(/\/(.*)/s);
  return { hosts: servers.split(',').map((it) => it.trim().replace(/:\d+$/, '')), chroot };
}

/** Quotes an argument for a shell. It hides a SCRAM password, because the message ends up in the container's log. */
function quoted(word: string): string {
  return shellWord(word.replace(/password=[^,\]]*/g, 'password=PASSWORD'));
}

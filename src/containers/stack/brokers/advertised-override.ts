/**
 * `--override advertised.listeners` in a stack. It changes only what the listeners advertise, because their ports in the
 * container are the published ones. A listener that it does not name keeps its address.
 */

import { RefusalError } from '../../../interpreter/errors.ts';
import { unsupported } from '../../../interpreter/process.ts';
import { entriesOf, listenerNameOf } from '../../image/container-listeners.ts';
import { parseServers } from '../../image/server-list.ts';
import type { Properties } from '../../shell/machine.ts';
import type { ServerContext } from '../server.ts';

export const ADVERTISED_LISTENERS = 'advertised.listeners';

type Listener = { readonly name: string; readonly port: number };

/** What stands for the output of wurstmeister/kafka's address commands, until the override replaces it. */
const PLACEHOLDER_BY_VARIABLE: ReadonlyMap<string, string> = new Map([
  ['HOSTNAME_COMMAND', 'hostname-command.invalid'],
  ['PORT_COMMAND', '65533'],
]);

/** The usual `HOSTNAME_COMMAND` prints the default gateway, which is the host that publishes the container's ports. */
const GATEWAY_COMMAND = /^\s*route -n *\| *awk '\/UG(?:\[ (?:\\t|\t)\])?\/ *\{ *print \$2 *\}'\s*$/;
const HOST_ADDRESS = '127.0.0.1';

/** Returns the option with which clients on the host reach the listeners at their published ports. */
export function advertisingOption(published: readonly Listener[]): string {
  const entries = published.map(({ name, port }) => `${name}://localhost:${port}`);
  return `--override ${ADVERTISED_LISTENERS}=${entries.join()}`;
}

export class AdvertisedOverride {
  private readonly context: ServerContext;
  /** The commands that were not run, by the placeholder for their output. */
  private readonly skipped: Map<string, string> = new Map();

  constructor(context: ServerContext) {
    this.context = context;
  }

  /** Returns whether the address that these variables give the broker is going to be replaced, or refused. */
  replacesAddressOf(variables: Properties): boolean {
    const { hasOneBroker = false, overrides } = this.context.settings;
    return (
      hasOneBroker && (overrides.has(ADVERTISED_LISTENERS) || variables.has('HOSTNAME_COMMAND'))
    );
  }

  /**
   * Returns the output of an address command if it is known, or else a placeholder. Throws a `RefusalError` for any other
   * command.
   */
  skipCommand(command: string, variables: Properties): string {
    if (GATEWAY_COMMAND.test(command)) {
      this.context.settings.checkOptional?.(`it uses \`${command}\``);
      return HOST_ADDRESS;
    }
    const [, placeholder] =
      [...PLACEHOLDER_BY_VARIABLE].find(([name]) => variables.get(name) === command) ?? [];
    if (placeholder === undefined || !this.context.settings.hasOneBroker)
      throw unsupported(command);
    this.skipped.set(placeholder, command);
    return placeholder;
  }

  /**
   * Changes the advertised listeners in `given`, and returns the names of those that it has changed. `clients` are the
   * broker's client listeners. Throws a `RefusalError` if the broker still needs the output of a command.
   */
  apply(given: Map<string, string>, clients: readonly Listener[]): string[] {
    const entries = clients.length === 0 ? [] : this.usableEntries(clients.map(({ name }) => name));
    const changed = entries.map(listenerNameOf);
    const kept = entriesOf(given.get(ADVERTISED_LISTENERS) ?? given.get('listeners')).filter(
      (it) => !changed.includes(listenerNameOf(it)),
    );
    if (entries.length > 0) given.set(ADVERTISED_LISTENERS, [...entries, ...kept].join());
    for (const [placeholder, command] of this.skipped) {
      const isNeeded = ([key, value]: readonly [string, string]): boolean =>
        !['listeners', ADVERTISED_LISTENERS].includes(key) && value.includes(placeholder);
      if ([...given].some(isNeeded) || clients.some(({ port }) => String(port) === placeholder))
        throw unsupported(command);
      const names = kept.filter((it) => it.includes(placeholder)).map(listenerNameOf);
      const left = clients.filter(({ name }) => names.includes(name));
      if (left.length > 0) throw this.commandError(command, left);
    }
    return changed;
  }

  /** Returns the entries of the override that fit the broker, and warns about the others. */
  private usableEntries(names: readonly string[]): string[] {
    const { settings, warn } = this.context;
    const text = settings.overrides.get(ADVERTISED_LISTENERS);
    if (text === undefined) return [];
    const ignore = (what: string, reason: string): string[] => {
      warn(`--override ${what} is ignored, because ${reason}`);
      return [];
    };
    if (!settings.hasOneBroker)
      return ignore(
        ADVERTISED_LISTENERS,
        settings.isComplete
          ? 'one address cannot fit several brokers: set it for each broker in the Compose file'
          : 'one address cannot fit every container: each advertises its own published port',
      );
    const all = entriesOf(text);
    if (all.length === 0) return ignore(ADVERTISED_LISTENERS, 'it is empty');
    return all.flatMap((entry, at) => {
      const [what, name] = [`${ADVERTISED_LISTENERS}=${entry}`, listenerNameOf(entry)];
      if (!isAdvertisable(entry))
        return ignore(
          what,
          'it is not NAME://host:port with an address that a client can connect to',
        );
      if (!names.includes(name))
        return ignore(what, `the broker has no client listener ${name}, only ${names.join(', ')}`);
      const isRepeated = all.slice(0, at).some((it) => listenerNameOf(it) === name);
      return isRepeated ? ignore(what, `an earlier entry names ${name}`) : entry;
    });
  }

  private commandError(command: string, listeners: readonly Listener[]): RefusalError {
    const { hostPorts } = this.context.container.ports;
    const published = listeners.map(({ name, port }) => ({
      name,
      port: hostPorts.get(port) ?? port,
    }));
    return new RefusalError(
      `${unsupported(command).message}. To set the address instead, add ${advertisingOption(published)}`,
    );
  }
}

function isAdvertisable(entry: string): boolean {
  if (!/^[\w-]+:\/\/(?:[\w.-]*|\[[\da-f:.]+\]):\d+$/i.test(entry)) return false;
  const { host, port } = parseServers(entry)[0]!;
  return host !== '0.0.0.0' && port >= 1 && port <= 65_535;
}

/** Reads the fields of a service that Odradek uses, and merges its definitions by Compose's rules. */
import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import { UserError } from '../../../base/user-error.ts';
import { modeFrom } from '../../image/memory-files.ts';
import { splitCommand } from './command-words.ts';
import { parseEnvFile } from './variables.ts';
import { readText, shownPath, type YamlValue } from './yaml-value.ts';

/** A TCP port. `published` is 0 for a free port. */
export type ComposePort = { readonly target: number; readonly published: number };

/** A path of the host, a text that the Compose file contains, or a volume, whose name is empty if it is anonymous. */
export type ComposeMount =
  | { readonly path: string }
  | { readonly content: string; readonly isExecutable?: true }
  | { readonly volume: string };

export type ComposeService = {
  readonly name: string;
  /** The file and the line of the definition. */
  readonly where: string;
  readonly image: string;
  /** The image in the file, if the user has declared it to be `image`. */
  readonly declaredImage?: string;
  /** Whether the service has a `build`, so that `image` names only the result. */
  readonly isBuilt: boolean;
  readonly hostName: string;
  readonly containerName: string;
  readonly aliases: readonly string[];
  /** The names by which this service reaches others, as `SERVICE` or `SERVICE:ALIAS`. */
  readonly links: readonly string[];
  readonly networkMode: string;
  /** The services whose namespace of processes or of IPC this service shares. Compose starts them first. */
  readonly namespaceOwners?: readonly string[];
  readonly environment: ReadonlyMap<string, string>;
  /** Null stands for the image's own. */
  readonly entrypoint: readonly string[] | null;
  readonly command: readonly string[] | null;
  /** The commands of `post_start`. */
  readonly hooks: readonly (readonly string[])[];
  /** The commands of `pre_start` that run in the service's own image. */
  readonly startHooks?: readonly (readonly string[])[];
  /** The commands of `pre_stop`. */
  readonly stopHooks?: readonly (readonly string[])[];
  /** The `test` of `healthcheck`, as a command. It is empty if there is none. */
  readonly healthCheck: readonly string[];
  readonly workingDir: string;
  readonly user: string;
  readonly ports: readonly ComposePort[];
  /** The volumes, configs and secrets, by their path in the container. */
  readonly mounts: ReadonlyMap<string, ComposeMount>;
  /** The target of each mount in the long syntax as it is written, which is the key by which Compose merges it. */
  readonly writtenTargets: ReadonlyMap<string, string>;
  /** The paths of the field `tmpfs`, and of the volumes with that type. */
  readonly tmpfs: readonly string[];
  /** The services or containers of `volumes_from`. */
  readonly volumesFrom: readonly string[];
  readonly dependsOn: readonly string[];
  /** The services in `dependsOn` that must be healthy, or have completed, before this service starts. */
  readonly awaited: readonly string[];
  readonly profiles: readonly string[];
  readonly replicas: number;
  /** The errors of fields that could not be read. They matter only if the service is started. */
  readonly errors: readonly UserError[];
};

type Values = readonly YamlValue[];

const PORT_MAX = 65_535;

/** Returns the values of a key in a series of mappings, beginning at the last `!override` or after the last `!reset`. */
export function valuesOf(mappings: Values, key: string): YamlValue[] {
  const all = mappings.flatMap((it) => it.get(key) ?? []);
  return all
    .slice(
      Math.max(
        0,
        all.findLastIndex((it) => it.replaces),
      ),
    )
    .filter((it) => !it.isReset);
}

/** Later `definitions` override earlier ones. `roots` are the project's files, which define configs and secrets. */
export function readService(name: string, definitions: Values, roots: Values): ComposeService {
  const errors: UserError[] = [];
  const field = <T>(key: string, read: (values: Values) => T): T => {
    try {
      return read(valuesOf(definitions, key));
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      errors.push(error);
      return read([]);
    }
  };
  const list = <T>(key: string, read: (item: YamlValue) => readonly T[]): T[] =>
    field(key, (values) => itemsOf(values).flatMap(read));
  const variables = new Map([
    ...field('env_file', envFiles),
    ...field('environment', environmentOf),
  ]);
  const ports = new Map(list('ports', portsOf).map((it) => [`${it.published}:${it.target}`, it]));
  const replicas =
    field('scale', lastText) || field('deploy', (it) => lastText(valuesOf(it, 'replicas')));
  const hooksOf = (key: string): string[][] =>
    list(key, (it) => (it.get('image') ? [] : [wordsOf(it.get('command')) ?? []]));
  const [startHooks, stopHooks] = [hooksOf('pre_start'), hooksOf('pre_stop')];
  const namespaceOwners = ['pid', 'ipc'].flatMap((key) => field(key, ownerOf));
  // A later mount at the same target takes the place of an earlier one.
  const isTmpfs = new Map(list('volumes', tmpfsFlagOf));
  return {
    name,
    where: definitions.at(-1)!.where,
    image: field('image', lastText),
    isBuilt: field('build', (it) => it.length > 0),
    hostName: field('hostname', lastText),
    containerName: field('container_name', lastText),
    aliases: field('networks', aliasesOf),
    links: field('links', namesOf),
    networkMode: field('network_mode', lastText),
    ...(namespaceOwners.length > 0 && { namespaceOwners }),
    environment: new Map(
      [...variables].filter((it): it is [string, string] => it[1] !== undefined),
    ),
    entrypoint: field('entrypoint', (it) => wordsOf(it.at(-1))),
    command: field('command', (it) => wordsOf(it.at(-1))),
    hooks: list('post_start', (it) => [wordsOf(it.require('command')) ?? []]),
    ...(startHooks.length > 0 && { startHooks }),
    ...(stopHooks.length > 0 && { stopHooks }),
    healthCheck: field('healthcheck', (it) => checkOf(valuesOf(it, 'test').at(-1))),
    workingDir: field('working_dir', lastText),
    user: field('user', lastText),
    ports: [...ports.values()],
    mounts: new Map([
      ...list('volumes', (it) => [volumeOf(it)]),
      ...list('configs', (it) => [configOf(it, valuesOf(roots, 'configs'), '/')]),
      ...list('secrets', (it) => [configOf(it, valuesOf(roots, 'secrets'), '/run/secrets')]),
    ]),
    writtenTargets: new Map(list('volumes', writtenTargetOf)),
    tmpfs: [
      ...list('tmpfs', (it) => [posix.resolve('/', it.text().split(':')[0]!)]),
      ...[...isTmpfs.keys()].filter((it) => isTmpfs.get(it)),
    ],
    volumesFrom: list('volumes_from', (it) => [it.text().replace(/:r[ow]$/, '')]),
    dependsOn: field('depends_on', namesOf),
    awaited: field('depends_on', awaitedOf),
    profiles: field('profiles', namesOf),
    replicas: Number(replicas || 1),
    errors,
  };
}

function lastText(values: Values): string {
  return values.at(-1)?.text() ?? '';
}

/** Reads the service that a value such as `service:kafka` names. */
function ownerOf(values: Values): string[] {
  return /^service:(.+)/.exec(lastText(values))?.slice(1) ?? [];
}

function itemsOf(values: Values): YamlValue[] {
  return values.flatMap((it) => it.items());
}

/** Reads a field that is a list of names, or a mapping with the names as keys. */
function namesOf(values: Values): string[] {
  const names = values.flatMap((it) =>
    it.isMapping ? [...it.entries().keys()] : it.items().map((item) => item.text()),
  );
  return [...new Set(names)];
}

function awaitedOf(values: Values): string[] {
  const mappings = values.filter((it) => it.isMapping);
  return namesOf(mappings).filter((name) =>
    /healthy|completed/.test(lastText(valuesOf(valuesOf(mappings, name), 'condition'))),
  );
}

function aliasesOf(values: Values): string[] {
  const networks = values.flatMap((it) => (it.isMapping ? [...it.entries().values()] : []));
  return namesOf([...valuesOf(networks, 'aliases'), ...valuesOf(networks, 'ipv4_address')]);
}

function wordsOf(value: YamlValue | undefined): string[] | null {
  if (value === undefined || value.isNull) return null;
  const words = value.isList ? value.items().map((it) => it.text()) : splitCommand(value.text());
  if (words === null) throw value.error('has an unclosed quote, or a parenthesis outside quotes');
  return words;
}

function checkOf(test: YamlValue | undefined): string[] {
  if (test === undefined) return [];
  const [kind, ...words] = test.isList ? wordsOf(test)! : ['CMD-SHELL', test.text()];
  return kind === 'CMD-SHELL' ? ['sh', '-c', ...words] : words;
}

/** A name without a value takes the value of the project's variable. If there is none, the variable is unset. */
function environmentOf(values: Values): Map<string, string | undefined> {
  const result = new Map<string, string | undefined>();
  for (const value of values) {
    const { variables } = value.source;
    if (value.isList) {
      for (const item of value.items()) {
        const [name = '', text = variables.get(name)] = item.text().split(/=(.*)/s);
        result.set(name, text);
      }
    } else {
      for (const [name, it] of value.entries()) {
        if (it.isReset) result.delete(name);
        else result.set(name, it.isNull ? variables.get(name) : it.text());
      }
    }
  }
  return result;
}

function envFiles(values: Values): Map<string, string> {
  const result = new Map<string, string>();
  for (const item of itemsOf(values)) {
    const path = (item.isMapping ? item.require('path') : item).path();
    const option = (key: string): string | undefined =>
      item.isMapping ? item.get(key)?.text() : undefined;
    if (option('required') === 'false' && !existsSync(path)) continue;
    const { get, onUnset, decode } = item.source.variables;
    const text = readText(path, item, decode);
    const entries =
      option('format') === 'raw'
        ? [...text.matchAll(/^[ \t]*([^#=\s]+)=(.*)/gm)].map((it) => [it[1]!, it[2]!] as const)
        : parseEnvFile(text, shownPath(path), { onUnset, get: (it) => get(it) ?? result.get(it) });
    for (const [name, value] of entries) result.set(name, value);
  }
  return result;
}

/** The host's address is dropped, because every port binds to loopback. */
function portsOf(item: YamlValue): ComposePort[] {
  const text = item.isMapping
    ? `${item.get('published')?.text() ?? ''}:${item.require('target').text()}/${item.get('protocol')?.text() ?? 'tcp'}`
    : item.text();
  const form = /^(?:(?:.*:)?(?:(\d+)(?:-(\d+))?)?:)?(\d+)(?:-(\d+))?(?:\/(tcp|udp|sctp))?$/;
  const [, host = 0, hostEnd = host, first, last = first, protocol = 'tcp'] =
    form.exec(text.toLowerCase()) ?? [];
  const [published, target] = [Number(host), Number(first)];
  const length = Number(last) - target + 1;
  const isMatched = length === 1 || published === 0 || Number(hostEnd) - published + 1 === length;
  if (
    !(target > 0 && length > 0 && isMatched) ||
    Math.max(published, target) + length - 1 > PORT_MAX
  )
    throw item.error(
      `has the invalid entry "${text}": expected [HOST_PORT:]PORT, from 1 to ${PORT_MAX}`,
    );
  if (protocol !== 'tcp') return [];
  return Array.from({ length }, (_, at) => ({
    target: target + at,
    published: published && published + at,
  }));
}

function volumeOf(item: YamlValue): [string, ComposeMount] {
  const [source = '', target] = item.isMapping
    ? [item.get('source')?.text(), item.require('target').text()]
    : (/^(?:((?:[A-Za-z]:(?=[\\/]))?[^:]+):)?([^:]+)(?::[\w,]+)?$/.exec(item.text())?.slice(1) ??
      []);
  if (target === undefined)
    throw item.error(`has the invalid entry "${item.text()}": expected [SOURCE:]TARGET[:MODE]`);
  const isBind = item.isMapping
    ? item.get('type')?.text() === 'bind'
    : /^(?:[./~\\]|\w:)/.test(source);
  return [posix.resolve('/', target), isBind ? { path: item.path(source) } : { volume: source }];
}

function tmpfsFlagOf(item: YamlValue): [string, boolean][] {
  return [[volumeOf(item)[0], item.isMapping && item.get('type')?.text() === 'tmpfs']];
}

function writtenTargetOf(item: YamlValue): [string, string][] {
  const target = item.isMapping ? item.get('target')?.text() : undefined;
  return target === undefined ? [] : [[posix.resolve('/', target), target]];
}

function configOf(item: YamlValue, sections: Values, directory: string): [string, ComposeMount] {
  const name = (item.isMapping ? item.require('source') : item).text();
  const target = posix.resolve(directory, (item.isMapping && item.get('target')?.text()) || name);
  const [file, content, variable] = ['file', 'content', 'environment'].map((key) =>
    valuesOf(valuesOf(sections, name), key).at(-1),
  );
  if (file !== undefined) return [target, { path: file.path() }];
  const text = content?.text() ?? variable?.source.variables.get(variable.text());
  if (text === undefined) throw item.error(`names ${name}, which has no file, content or variable`);
  const mode = (item.isMapping && item.get('mode')?.text()) || '0444';
  const isExecutable = modeFrom(Number(mode.replace(/^0(?=\d)/, '0o'))) === 'executable';
  return [target, { content: text, ...(isExecutable && { isExecutable }) }];
}

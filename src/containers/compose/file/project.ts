/** Finds and reads the files of a Compose project as `docker compose` does. */
import { statSync } from 'node:fs';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { UserError } from '../../../base/user-error.ts';
import { entriesOf } from '../../image/container-listeners.ts';
import {
  ALIASES_VARIABLE,
  findAlias,
  type ImageAliases,
  parseImageAliases,
} from '../../image/image-aliases.ts';
import { type ComposeService, readService, valuesOf } from './service.ts';
import { parseEnvFile, type Variables } from './variables.ts';
import { readText, readYamlFile, shownPath, type YamlValue } from './yaml-value.ts';

export type ProjectChoice = {
  /** The files, as with Compose's `--file`. Without any, Compose's search applies. */
  readonly files: readonly string[];
  readonly profiles: readonly string[];
  /** The files that replace `.env`, as with `--env-file`. */
  readonly envFiles?: readonly string[] | undefined;
  /** As with `--project-directory`. */
  readonly projectDirectory?: string | undefined;
  /** As with `--project-name`. */
  readonly name?: string | undefined;
  /** The option with which the user names a file, for errors. Default: `--compose`. */
  readonly fileOption?: string;
  /** The working directory. */
  readonly directory: string;
  readonly environment: NodeJS.ProcessEnv;
  readonly decodeEnvFile?: Variables['decode'];
};

export type ComposeProject = {
  readonly name: string;
  /** Whether `COMPOSE_PROJECT_NAME` is set, even if an option takes precedence. */
  readonly hasNameVariable: boolean;
  readonly directory: string;
  /** The directory in which the user has typed the command. */
  readonly workingDirectory: string;
  readonly files: readonly string[];
  /** The files of variables that were read. A later one takes precedence. */
  readonly envFiles: readonly string[];
  /** Returns a variable of the environment or of those files. */
  readonly variable: Variables['get'];
  /** The networks whose name another project can refer to, because the file sets it or declares them `external`. */
  readonly sharedNetworks: readonly string[];
  /** The declared volumes, by their key in the file. `name` is Docker's name. */
  readonly volumes: ReadonlyMap<string, { readonly name: string; readonly isExternal: boolean }>;
  readonly aliases: ImageAliases;
  readonly services: readonly ComposeService[];
  /** The services of profiles that are not active. */
  readonly inactive: readonly ComposeService[];
  /** The variables that each service uses without a default, and that are not set. */
  readonly unsetVariables: ReadonlyMap<string, ReadonlySet<string>>;
  /**
   * Returns a text that changes with any field or variable of a service, including the fields that Odradek does not use.
   * @throws {UserError} If such a field is invalid.
   */
  readonly sourceText: (service: string) => string;
};

export class NoComposeFileError extends UserError {}

/** Compose can download a file from Git or from a registry. Odradek cannot. */
export const REMOTE_FILE: RegExp = /^\w\w+:\/\/|^git@/;
const FILE_NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const OVERRIDE_NAMES = [
  'compose.override.yml',
  'compose.override.yaml',
  'docker-compose.override.yml',
  'docker-compose.override.yaml',
];
const EXTENDS_DEPTH_MAX = 32;
const INCLUDES_MAX = 200;

export function readProject(choice: ProjectChoice): ComposeProject {
  let unset = new Set<string>();
  const inherited: Variables = {
    get: (it) => choice.environment[it],
    onUnset: (it) => unset.add(it),
    decode: choice.decodeEnvFile,
  };
  const { files, directory, envFiles, variables } = locate(choice, inherited);
  let name = '';
  const get: Variables['get'] = (it) => (it === 'COMPOSE_PROJECT_NAME' ? name : variables.get(it));
  const own = files.flatMap((it) =>
    readYamlFile(it, { directory, variables: { ...variables, get } }),
  );
  const given =
    choice.name || variables.get('COMPOSE_PROJECT_NAME') || valuesOf(own, 'name').at(-1)?.text();
  name = (given || basename(directory)).toLowerCase().replace(/^[^a-z\d]+|[^\w-]/g, '');
  const roots = withIncludes(own, { count: 0 });
  const sections = valuesOf(roots, 'services');
  const unsetVariables = new Map<string, Set<string>>();
  const aliases = parseImageAliases(get(ALIASES_VARIABLE));
  const definitionsOf = (key: string): YamlValue[] =>
    valuesOf(sections, key).flatMap((it) => withBases(it, sections, 0));
  const all = [...new Set(sections.flatMap((it) => [...it.entries().keys()]))].flatMap((key) => {
    unset = new Set();
    unsetVariables.set(key, unset);
    const definitions = definitionsOf(key);
    if (definitions.length > 0 && !/^(?!\.+$)[\w.-]+$/.test(key))
      throw definitions.at(-1)!.error('is not a valid service name');
    return definitions.length === 0
      ? []
      : [withAlias(readService(key, definitions, roots), aliases)];
  });
  if (all.length === 0) throw withoutServices(files[0]!, roots);
  const active =
    choice.profiles.length > 0 ? choice.profiles : (get('COMPOSE_PROFILES') ?? '').split(/\s*,\s*/);
  const services = all.filter(
    ({ profiles }) =>
      profiles.length === 0 || active.some((it) => it === '*' || profiles.includes(it)),
  );
  const inactive = all.filter((it) => !services.includes(it));
  unset = new Set();
  return {
    ...{ name, directory, files, envFiles, variable: get, services, inactive, unsetVariables },
    hasNameVariable: Boolean(variables.get('COMPOSE_PROJECT_NAME')),
    workingDirectory: choice.directory,
    sharedNetworks: sharedNetworksOf(roots),
    volumes: volumesOf(roots, name),
    aliases,
    sourceText: (key) => {
      const { environment } = all.find((it) => it.name === key)!;
      return JSON.stringify([definitionsOf(key).map((it) => it.resolved()), [...environment]]);
    },
  };
}

/** A declaration also covers an image that the project builds. */
function withAlias(service: ComposeService, aliases: ImageAliases): ComposeService {
  const image = findAlias(aliases, service.image);
  if (image === undefined) return service;
  return { ...service, image, declaredImage: service.image, isBuilt: false };
}

/** Without `--file`, the working directory's `.env` can name the files, and takes precedence over the project's. */
function locate(
  choice: ProjectChoice,
  inherited: Variables,
): Pick<ComposeProject, 'files' | 'directory' | 'envFiles'> & { variables: Variables } {
  const absolute = (path: string): string => resolve(choice.directory, path);
  const named = (
    choice.envFiles?.length ? choice.envFiles : entriesOf(inherited.get('COMPOSE_ENV_FILES'))
  ).map(absolute);
  const readsDotEnv = named.length === 0 && !isTrue(inherited.get('COMPOSE_DISABLE_ENV_FILE'));
  const isNamed = choice.files.length > 0;
  const start = absolute(choice.projectDirectory ?? '.');
  const first = readsDotEnv && !isNamed ? dotEnvOf(start) : named;
  const outer = withEnvFiles(inherited, first);
  const files =
    (isNamed ? choice.files : listedFiles(outer))?.map(absolute) ??
    findFiles(start, choice.fileOption);
  const directory = choice.projectDirectory === undefined ? dirname(files[0]!) : start;
  const second = readsDotEnv ? dotEnvOf(directory).filter((it) => !first.includes(it)) : [];
  const variables = withEnvFiles(outer, second);
  return { files, directory, envFiles: [...second, ...first], variables };
}

/** Reads a variable such as `COMPOSE_REMOVE_ORPHANS`. */
export function isTrue(text: string | undefined): boolean {
  return /^(?:1|t|true|y)$/i.test(text?.trim() ?? '');
}

/** Docker reports the errors of this section, which no service that Odradek runs depends on. */
function sharedNetworksOf(roots: readonly YamlValue[]): string[] {
  try {
    const networks = valuesOf(roots, 'networks').flatMap((it) => [...it.entries()]);
    const names = networks.flatMap(([key, network]) => {
      const external = network.get('external');
      const name = (external?.isMapping ? external : network).get('name')?.text();
      return name ?? (external?.text() === 'true' ? key : []);
    });
    return [...new Set(names)];
  } catch (error) {
    if (error instanceof UserError) return [];
    throw error;
  }
}

/** Docker reports the errors of this section too. */
function volumesOf(roots: readonly YamlValue[], project: string): ComposeProject['volumes'] {
  const sections = valuesOf(roots, 'volumes').filter((it) => it.isMapping);
  const read = (key: string): [string, { name: string; isExternal: boolean }] => {
    const definitions = valuesOf(sections, key).filter((it) => it.isMapping);
    const external = valuesOf(definitions, 'external').at(-1);
    const isExternal = external !== undefined && (external.isMapping || isTrue(external.text()));
    const name = valuesOf(external?.isMapping ? [external] : definitions, 'name')
      .at(-1)
      ?.text();
    return [key, { name: name ?? (isExternal ? key : `${project}_${key}`), isExternal }];
  };
  try {
    return new Map(sections.flatMap((it) => [...it.entries().keys()].map(read)));
  } catch (error) {
    if (error instanceof UserError) return new Map();
    throw error;
  }
}

function listedFiles({ get }: Variables): string[] | undefined {
  return (get('COMPOSE_FILE') || undefined)?.split(get('COMPOSE_PATH_SEPARATOR') || delimiter);
}

/** Returns the first of `names` that is a file in `directory`, as a list of at most one path. */
function firstFile(directory: string, names: readonly string[]): string[] {
  const paths = names.map((it) => join(directory, it));
  return paths.filter((it) => statSync(it, { throwIfNoEntry: false })?.isFile()).slice(0, 1);
}

/** Returns the Compose file in `start` or the nearest directory above it, and its override file. */
export function findFiles(start: string, option: string = '--compose'): string[] {
  for (let directory = start; ; directory = dirname(directory)) {
    const [file] = firstFile(directory, FILE_NAMES);
    if (file !== undefined) return [file, ...firstFile(directory, OVERRIDE_NAMES)];
    if (directory === dirname(directory))
      throw new NoComposeFileError(
        `there is no compose.yaml or docker-compose.yml in ${start} or above it: name the file with ${option} FILE`,
      );
  }
}

function dotEnvOf(directory: string): string[] {
  return firstFile(directory, ['.env']);
}

/** Adds the variables of files. Those of `outer` take precedence. */
function withEnvFiles(outer: Variables, paths: readonly string[]): Variables {
  const added = new Map<string, string>();
  const variables: Variables = { ...outer, get: (name) => outer.get(name) ?? added.get(name) };
  for (const path of paths) {
    const text = readText(path, undefined, outer.decode);
    for (const [name, value] of parseEnvFile(text, shownPath(path), variables))
      added.set(name, value);
  }
  return variables;
}

/** Puts the files of `include` before the file that names them. Each has its own directory and variables. */
function withIncludes(roots: readonly YamlValue[], total: { count: number }): YamlValue[] {
  const read = (item: YamlValue): YamlValue[] => {
    if (++total.count > INCLUDES_MAX)
      throw item.error(`forms a cycle, or exceeds ${INCLUDES_MAX} files`);
    const remote = (item.isMapping ? (item.get('path')?.items() ?? []) : [item]).find((it) =>
      REMOTE_FILE.test(it.text()),
    );
    if (remote !== undefined)
      throw remote.error(`names the remote file ${remote.text()}: save it, and include its path`);
    const pathsOf = (key: string): string[] | undefined =>
      item.isMapping
        ? item
            .get(key)
            ?.items()
            .map((it) => it.path())
        : undefined;
    const paths = pathsOf('path') ?? [item.path()];
    const directory = pathsOf('project_directory')?.[0] ?? dirname(paths[0] ?? '');
    const variables = withEnvFiles(
      item.source.variables,
      pathsOf('env_file') ?? dotEnvOf(directory),
    );
    return withIncludes(
      paths.flatMap((it) => readYamlFile(it, { directory, variables }, item)),
      total,
    );
  };
  return roots.flatMap((root) => [...(root.get('include')?.items().flatMap(read) ?? []), root]);
}

/** Returns a definition after those that it `extends`. `sections` are the `services` mappings that it can refer to. */
function withBases(
  definition: YamlValue,
  sections: readonly YamlValue[],
  depth: number,
): YamlValue[] {
  const reference = definition.get('extends');
  if (reference === undefined) return [definition];
  if (depth === EXTENDS_DEPTH_MAX) throw reference.error('forms a cycle');
  const name = (reference.isMapping ? reference.require('service') : reference).text();
  const path = reference.isMapping ? reference.get('file')?.path() : undefined;
  const { source } = reference;
  const searched =
    path === undefined
      ? sections
      : valuesOf(
          readYamlFile(path, { ...source, directory: dirname(path) }, reference),
          'services',
        );
  const found = valuesOf(searched, name);
  const base = found.find((it) => it.source === source) ?? found[0];
  if (base === undefined) throw reference.error(`names the unknown service ${name}`);
  return [...withBases(base, searched, depth + 1), definition];
}

function withoutServices(file: string, roots: readonly YamlValue[]): UserError {
  const problem =
    valuesOf(roots, 'jobs').length === 0
      ? 'has no services'
      : "is a GitHub workflow, not a Compose file, and Odradek does not read a job's services. " +
        'To give the tests a broker, use odradek run -- COMMAND without --compose';
  return new UserError(`${shownPath(file)} ${problem}`);
}

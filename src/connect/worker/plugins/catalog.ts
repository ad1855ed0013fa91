/** Finds plug-ins by class name or alias: the built-in ones, those of JavaScript modules, and Java classes. */

import { messageOf } from '../../../base/error-message.ts';
import { nearestWord } from '../../../base/text/nearest-word.ts';
import { classNameOf, type Properties } from '../../core/config-records.ts';
import { checkPluginVersion, locationOf, selectCopy } from '../../core/plugin-version.ts';
import { BUILT_IN_DATA_PLUGINS } from '../../data/built-in.ts';
import { ConnectError } from '../../data/errors.ts';
import type { AnyPlugin, HostedStagePlugin } from '../../data/hosted-plugin.ts';
import type {
  ConnectorPlugin,
  ConverterPlugin,
  Plugin,
  PredicatePlugin,
  TransformPlugin,
} from '../../data/plugin.ts';
import type { JavaPlugins } from '../../java/java-plugins.ts';
import { BUILT_IN_MODULES, JAVA_FIRST, type PluginModule } from './built-in.ts';

type PluginByKind = {
  readonly connector: ConnectorPlugin;
  readonly converter: ConverterPlugin | HostedStagePlugin<'converter'>;
  readonly transformation: TransformPlugin | HostedStagePlugin<'transformation'>;
  readonly predicate: PredicatePlugin | HostedStagePlugin<'predicate'>;
};

export type PluginKind = keyof PluginByKind;

/** Selects among the copies of a Java class in several locations. */
export type PluginChoice = {
  /** The value of a `plugin.version` setting. If no copy matches, the latest is returned, and validation reports it. */
  readonly version?: string | undefined;
  /** The connector that uses the plug-in. */
  readonly connector?: ConnectorPlugin | undefined;
};

/** No plug-in has the name, several have the alias, or the Java class cannot be loaded. */
export class UnknownPluginError extends ConnectError {}

/** The ending that an alias may omit, as in Java's `PluginUtils.prunedName`. */
const KIND_SUFFIX = /(?<=.)(?:Connector|(?:Header)?Converter|Transformation|Predicate)$/;

export class PluginCatalog {
  private readonly moduleByClass: Map<string, PluginModule> = new Map();
  private readonly java: JavaPlugins | null;
  private readonly javaFirst: readonly string[];

  /** A plug-in in `custom` replaces a built-in one with the same class name. */
  constructor(custom: readonly Plugin[] = [], java: JavaPlugins | null = null) {
    this.java = java;
    this.javaFirst = JAVA_FIRST.filter((name) => !custom.some((it) => it.className === name));
    for (const module of [moduleOf(BUILT_IN_DATA_PLUGINS), ...BUILT_IN_MODULES, moduleOf(custom)]) {
      for (const className of module.classNames) this.moduleByClass.set(className, module);
    }
    java?.checkPreferred([...this.moduleByClass.keys()]);
  }

  /**
   * Returns the plug-in with this class name or alias. `FileStreamSinkConnector` and `FileStreamSink` are the aliases
   * of `org.apache.kafka.connect.file.FileStreamSinkConnector`.
   *
   * @throws {UnknownPluginError}
   */
  async find<Kind extends PluginKind>(
    kind: Kind,
    name: string,
    { version = '', connector }: PluginChoice = {},
  ): Promise<PluginByKind[Kind]> {
    let plugin = await this.search(kind, name.trim());
    if ('javaHost' in plugin) {
      const location = connector && locationOf(connector);
      const latest = await this.java!.find(plugin.className, location).catch(javaFailure(name));
      plugin = selectCopy(latest!, version, location);
    }
    return plugin as PluginByKind[Kind];
  }

  /** Like `find`, for the class and version that a connector's config names. */
  findConnector(config: Properties): Promise<ConnectorPlugin> {
    const version = config.get('connector.plugin.version');
    return this.find('connector', classNameOf(config), { version });
  }

  /** Like `find`, for a plug-in of any kind. */
  findAny(name: string): Promise<AnyPlugin> {
    return this.search('plug-in', name.trim());
  }

  /** Loads all plug-ins, and returns them sorted by class name. */
  async list(): Promise<AnyPlugin[]> {
    await this.java?.loadAll();
    return this.listLoaded();
  }

  /** Like `list`, but with only the Java plug-ins that are known without starting a JVM. */
  async listLoaded(): Promise<AnyPlugin[]> {
    const own = await Promise.all([...this.moduleByClass.keys()].map((it) => this.loadOwn(it)));
    const byClass = new Map<string, AnyPlugin>(own.map((it) => [it.className, it]));
    for (const it of this.java?.loaded ?? [])
      if (
        !byClass.has(it.className) ||
        this.java!.isPreferred(it.className) ||
        this.javaFirst.includes(it.className)
      )
        byClass.set(it.className, it);
    return [...byClass.keys()].sort().map((it) => byClass.get(it)!);
  }

  async close(): Promise<void> {
    await this.java?.close();
  }

  private async search(kind: PluginKind | 'plug-in', name: string): Promise<AnyPlugin> {
    const isOfKind = (plugin: AnyPlugin | null): plugin is AnyPlugin =>
      plugin !== null && (kind === 'plug-in' || kindOf(plugin) === kind);
    const among = async (all: readonly string[]): Promise<AnyPlugin[]> => {
      const classNames = all.includes(name)
        ? [name]
        : all.filter((it) => aliasesOf(it).includes(name));
      return (await Promise.all(classNames.map((it) => this.load(it)))).filter(isOfKind);
    };
    let found = await among([...this.moduleByClass.keys()]);
    let javaProblem: string | null = null;
    try {
      if (found.length === 0 && name.includes('.')) found = await among([name]);
      if (found.length === 0 && this.java !== null)
        found = await among(await this.java.classNames().catch(javaFailure(name)));
    } catch (error) {
      javaProblem = `${messageOf(error)}. `;
    }
    if (found.length === 1) return found[0]!;
    if (found.length > 1) {
      const choices = found.map(({ className }) => className).join(', ');
      throw new UnknownPluginError(`The alias ${name} is ambiguous. Use one of: ${choices}`);
    }
    const known = (await (javaProblem === null ? this.list() : this.listLoaded()))
      .filter(isOfKind)
      .map(({ className }) => className);
    // A transform that lacks its `$Key` or `$Value`, which a shell also removes from a string in double quotes.
    const variants = known.filter((it) =>
      [it, ...aliasesOf(it)].some((one) => one.startsWith(`${name}$`)),
    );
    if (variants.length > 0) {
      throw new UnknownPluginError(
        `The class name ${name} is incomplete. Use one of: ${variants.join(', ')}`,
      );
    }
    const nearest = nearestWord(name, [...known, ...known.flatMap(aliasesOf)], 3);
    throw new UnknownPluginError(
      `Failed to find any ${kind} class that matches ${name}. ${nearest === null ? '' : `Did you mean ${nearest}? `}` +
        (javaProblem ??
          'Install a Java plug-in from a Maven repository with "odradek install GROUP:ARTIFACT:VERSION", ' +
            'or put its jars in a sub-directory of plugin.path. ') +
        `Load a JavaScript plug-in with --plugin, or with --connect-plugin of odradek start. ` +
        `The available classes are: ${known.join(', ')}`,
    );
  }

  private async load(className: string): Promise<AnyPlugin | null> {
    const { java } = this;
    const isOwn = this.moduleByClass.has(className);
    if (java !== null && (!isOwn || java.isPreferred(className))) {
      const plugin = await java.find(className).catch(javaFailure(className));
      if (plugin !== null) return plugin;
      if (isOwn && java.settings.preferred.includes(className)) {
        throw new UnknownPluginError(
          `odradek.java.prefer names ${className}, but plugin.path has no such class. ` +
            'Install it with "odradek install GROUP:ARTIFACT:VERSION"',
        );
      }
      if (isOwn)
        java.warnOnce(
          `${className} matches odradek.java.prefer, but is not in plugin.path, so the built-in class is used`,
        );
    }
    const installed = this.javaFirst.includes(className)
      ? await java?.findInstalled(className)
      : null;
    return installed ?? (isOwn ? this.loadOwn(className) : null);
  }

  private async loadOwn(className: string): Promise<Plugin> {
    const { default: plugins } = await this.moduleByClass.get(className)!.load();
    return plugins.find((plugin) => plugin.className === className)!;
  }
}

function javaFailure(name: string): (cause: unknown) => never {
  return (cause) => {
    throw new UnknownPluginError(`Failed to load ${name} as a Java plug-in: ${messageOf(cause)}`);
  };
}

function moduleOf(plugins: readonly Plugin[]): PluginModule {
  const classNames = plugins.map(({ className }) => className);
  return { classNames, load: async () => ({ default: plugins }) };
}

function kindOf({ kind }: AnyPlugin): PluginKind {
  return kind === 'source' || kind === 'sink' ? 'connector' : kind;
}

function aliasesOf(className: string): string[] {
  const simpleName = className.slice(className.lastIndexOf('.') + 1);
  return [simpleName, simpleName.replace(KIND_SUFFIX, '')];
}

/**
 * Returns the plug-in if it has the pinned version, and throws otherwise. Validation does not see a stored config again
 * after that version has been removed, nor the worker's own pins.
 */
export function requireVersion<Found extends Parameters<typeof checkPluginVersion>[0]>(
  plugin: Found,
  wanted: string = '',
): Found {
  const problem = checkPluginVersion(plugin, wanted);
  if (problem !== undefined) throw new UnknownPluginError(problem);
  return plugin;
}

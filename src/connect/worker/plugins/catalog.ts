/** Finds plug-ins by class name or alias: the built-in ones, and those of the modules that `--plugin` names. */
import { nearestWord } from '../../../base/text/nearest-word.ts';
import { BUILT_IN_DATA_PLUGINS } from '../../data/built-in.ts';
import { ConnectError } from '../../data/errors.ts';
import type {
  ConnectorPlugin,
  ConverterPlugin,
  Plugin,
  PredicatePlugin,
  TransformPlugin,
} from '../../data/plugin.ts';
import { BUILT_IN_MODULES, type PluginModule } from './built-in.ts';

type PluginByKind = {
  readonly connector: ConnectorPlugin;
  readonly converter: ConverterPlugin;
  readonly transformation: TransformPlugin;
  readonly predicate: PredicatePlugin;
};

export type PluginKind = keyof PluginByKind;

/** No plug-in has the name, or several have the alias. */
export class UnknownPluginError extends ConnectError {}

/** The ending that an alias may omit, as in Java's `PluginUtils.prunedName`. */
const KIND_SUFFIX = /(?<=.)(?:Connector|(?:Header)?Converter|Transformation|Predicate)$/;

export class PluginCatalog {
  private readonly moduleByClass: Map<string, PluginModule> = new Map();

  /** A plug-in in `custom` replaces a built-in one with the same class name. */
  constructor(custom: readonly Plugin[] = []) {
    for (const module of [moduleOf(BUILT_IN_DATA_PLUGINS), ...BUILT_IN_MODULES, moduleOf(custom)]) {
      for (const className of module.classNames) this.moduleByClass.set(className, module);
    }
  }

  /**
   * Returns the plug-in with this class name or alias. `FileStreamSinkConnector` and `FileStreamSink` are the aliases
   * of `org.apache.kafka.connect.file.FileStreamSinkConnector`.
   *
   * @throws {UnknownPluginError}
   */
  find<Kind extends PluginKind>(kind: Kind, name: string): Promise<PluginByKind[Kind]> {
    return this.search(kind, name.trim()) as Promise<PluginByKind[Kind]>;
  }

  /** Like `find`, for a plug-in of any kind. */
  findAny(name: string): Promise<Plugin> {
    return this.search('plug-in', name.trim());
  }

  /** Loads all plug-ins, and returns them sorted by class name. */
  list(): Promise<Plugin[]> {
    return Promise.all([...this.moduleByClass.keys()].sort().map((name) => this.load(name)));
  }

  private async search(kind: PluginKind | 'plug-in', name: string): Promise<Plugin> {
    const isOfKind = (plugin: Plugin): boolean => kind === 'plug-in' || kindOf(plugin) === kind;
    const classNames = this.moduleByClass.has(name)
      ? [name]
      : [...this.moduleByClass.keys()].filter((className) => aliasesOf(className).includes(name));
    const found = (await Promise.all(classNames.map((it) => this.load(it)))).filter(isOfKind);
    if (found.length === 1) return found[0]!;
    if (found.length > 1) {
      const choices = found.map(({ className }) => className).join(', ');
      throw new UnknownPluginError(`The alias ${name} is ambiguous. Use one of: ${choices}`);
    }
    const known = (await this.list()).filter(isOfKind).map(({ className }) => className);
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
        "Odradek cannot load Java plug-ins. To run one, start Apache Kafka's worker against Odradek's broker: " +
        "bin/connect-distributed.sh worker.properties, with bootstrap.servers set to the broker's address, plugin.path " +
        "to the plug-in's directory, and a group.id and config, offset and status topics of its own. " +
        `Load a JavaScript plug-in with --plugin, or with --connect-plugin of odradek start. ` +
        `The available classes are: ${known.join(', ')}`,
    );
  }

  private async load(className: string): Promise<Plugin> {
    const { default: plugins } = await this.moduleByClass.get(className)!.load();
    return plugins.find((plugin) => plugin.className === className)!;
  }
}

function moduleOf(plugins: readonly Plugin[]): PluginModule {
  const classNames = plugins.map(({ className }) => className);
  return { classNames, load: async () => ({ default: plugins }) };
}

function kindOf({ kind }: Plugin): PluginKind {
  return kind === 'source' || kind === 'sink' ? 'connector' : kind;
}

function aliasesOf(className: string): string[] {
  const simpleName = className.slice(className.lastIndexOf('.') + 1);
  return [simpleName, simpleName.replace(KIND_SUFFIX, '')];
}

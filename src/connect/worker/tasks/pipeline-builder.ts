/** Creates the converters, transforms and predicates of a task from its connector's config. */
import type { RawConfig } from '../../data/config.ts';
import { delegationOf, JAVA_DELEGATE } from '../../data/converters/delegation.ts';
import { ConnectConfigError } from '../../data/errors.ts';
import type { BatchStage, HostedStagePlugin } from '../../data/hosted-plugin.ts';
import {
  type ConnectorPlugin,
  type Converter,
  type ConverterPlugin,
  type ConverterRole,
  createConverter,
  type Predicate,
} from '../../data/plugin.ts';
import { type PluginCatalog, requireVersion } from '../plugins/catalog.ts';
import { type Properties, propertiesWithPrefix } from '../settings/worker-settings.ts';
import { BatchPipeline } from './batch-pipeline.ts';
import {
  type ConverterStage,
  type Pipeline,
  RecordPipeline,
  type Stages,
  type TransformStage,
} from './pipeline.ts';

export class PipelineBuilder {
  private readonly plugins: PluginCatalog;
  private readonly label: string;
  private readonly warn: ((message: string) => void) | undefined;
  private readonly hosted: BatchStage[] = [];

  constructor(plugins: PluginCatalog, label: string, warn?: (message: string) => void) {
    this.plugins = plugins;
    this.label = label;
    this.warn = warn;
  }

  async open(
    config: Properties,
    workerConverters: Properties,
    connector?: ConnectorPlugin,
  ): Promise<Pipeline> {
    const open = (role: ConverterRole): Promise<ConverterStage<BatchStage>> => {
      const name = `${role}.converter`;
      if (config.get(name)?.trim()) return this.openConverter(config, role, connector);
      const [ignored] = propertiesWithPrefix(config, `${name}.`).keys();
      if (ignored !== undefined)
        this.warn?.(`${name}.${ignored} has no effect unless the connector also sets ${name}`);
      return this.openConverter(workerConverters, role);
    };
    const converters = {
      key: await open('key'),
      value: await open('value'),
      header: await open('header'),
    };
    const aliases = (config.get('transforms') ?? '').split(',').map((alias) => alias.trim());
    const transforms: TransformStage<BatchStage>[] = [];
    for (const alias of aliases.filter(Boolean))
      transforms.push(await this.openTransform(config, alias, connector));
    const stages = { converters, transforms };
    return this.hosted.length === 0
      ? new RecordPipeline(stages as Stages)
      : new BatchPipeline(stages, this.hosted);
  }

  /** Creates the converter that `config` names for a role. Throws if the class or its settings are invalid. */
  async openConverter(
    config: Properties,
    role: ConverterRole,
    connector?: ConnectorPlugin,
  ): Promise<ConverterStage<BatchStage>> {
    const name = `${role}.converter`;
    const version = config.get(`${name}.plugin.version`);
    const plugin = await this.find('converter', config.get(name)!, { version, connector });
    if (!(plugin.roles ?? ['key', 'value']).includes(role)) {
      throw new ConnectConfigError(`${plugin.className} cannot be used as ${name}`, name);
    }
    const settings = settingsOf(config, name);
    // Kafka tells a key or value converter its role only through the argument of `configure`.
    const type = role === 'header' && { 'converter.type': role };
    const converter: Converter | BatchStage =
      'javaHost' in plugin
        ? await this.openHosted(plugin, { ...settings, ...type }, name, role)
        : await this.openOwnConverter(plugin, config, name, role);
    return { name: `${role.toUpperCase()}_CONVERTER`, className: plugin.className, converter };
  }

  /** Closes the Java plug-ins that have been opened. */
  async close(): Promise<void> {
    await Promise.all(this.hosted.map((stage) => stage.close()));
  }

  private readonly find: PluginCatalog['find'] = async (kind, name, choice) =>
    requireVersion(await this.plugins.find(kind, name, choice), choice?.version);

  /** `name` is the setting that names the converter's class. */
  private async openOwnConverter(
    plugin: ConverterPlugin,
    config: Properties,
    name: string,
    role: ConverterRole,
  ): Promise<Converter> {
    const delegation = delegationOf(plugin, role);
    const delegateName = `${name}.${delegation?.key}`;
    const className = config.get(delegateName);
    if (delegation === undefined || className === undefined)
      return createConverter(plugin, settingsOf(config, name), role, this.warn);
    const delegate = await this.find('converter', className);
    if ('javaHost' in delegate) throw new ConnectConfigError(JAVA_DELEGATE, delegateName);
    return delegation.wrap(await this.openOwnConverter(delegate, config, delegateName, role));
  }

  private async openTransform(
    config: Properties,
    alias: string,
    connector?: ConnectorPlugin,
  ): Promise<TransformStage<BatchStage>> {
    const { type = '', predicate, negate, ...settings } = settingsOf(config, `transforms.${alias}`);
    const plugin = await this.find('transformation', type, {
      version: settings['plugin.version'],
      connector,
    });
    return {
      name: 'TRANSFORMATION',
      className: plugin.className,
      predicate: predicate?.trim()
        ? await this.openPredicate(config, predicate.trim(), connector)
        : null,
      isNegated: negate?.trim().toLowerCase() === 'true',
      transform:
        'javaHost' in plugin
          ? await this.openHosted(plugin, { type, ...settings }, alias, null)
          : plugin.create(plugin.config.parse(settings), this.warn),
    };
  }

  private async openPredicate(
    config: Properties,
    alias: string,
    connector?: ConnectorPlugin,
  ): Promise<Predicate | BatchStage> {
    const { type = '', ...settings } = settingsOf(config, `predicates.${alias}`);
    const plugin = await this.find('predicate', type, {
      version: settings['plugin.version'],
      connector,
    });
    return 'javaHost' in plugin
      ? this.openHosted(plugin, { type, ...settings }, alias, null)
      : plugin.create(plugin.config.parse(settings));
  }

  private async openHosted(
    { javaHost }: HostedStagePlugin,
    settings: RawConfig,
    name: string,
    role: ConverterRole | null,
  ): Promise<BatchStage> {
    const stage = await javaHost.open(settings, `${this.label}|${name}`, role);
    this.hosted.push(stage);
    return stage;
  }
}

function settingsOf(config: Properties, name: string): Record<string, string> {
  return Object.fromEntries(propertiesWithPrefix(config, `${name}.`));
}

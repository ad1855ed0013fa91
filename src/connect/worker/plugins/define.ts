/** Functions that declare plug-ins. They fill in the kind and version, and let TypeScript infer the config's type. */
import { type ConfigDefinition, defineConfig } from '../../data/config.ts';
import type {
  ConverterPlugin,
  Plugin,
  PredicatePlugin,
  SinkPlugin,
  SourcePlugin,
  TransformPlugin,
} from '../../data/plugin.ts';

/** A plug-in without its `kind`. `version` defaults to `1.0.0`, and `config` to no settings. */
export type PluginOptions<Whole, Config> = Omit<Whole, 'kind' | 'version' | 'config'> & {
  readonly version?: string;
  readonly config?: ConfigDefinition<Config>;
};

/**
 * Declares a source connector.
 *
 * @example
 * export default [defineSource({ className: 'Ticks', create: async () => ({ poll, close }) })];
 */
export function defineSource<Config>(
  options: PluginOptions<SourcePlugin<Config>, Config>,
): SourcePlugin<Config> {
  return complete('source', options);
}

/**
 * Declares a sink connector.
 *
 * @example
 * export default [defineSink({ className: 'Printer', create: async () => ({ put, close }) })];
 */
export function defineSink<Config>(
  options: PluginOptions<SinkPlugin<Config>, Config>,
): SinkPlugin<Config> {
  return complete('sink', options);
}

/**
 * Declares a single message transform.
 *
 * @example
 * defineTransform({ className: 'Lower', create: () => (record) => ({ ...record, topic: record.topic.toLowerCase() }) });
 */
export function defineTransform<Config>(
  options: PluginOptions<TransformPlugin<Config>, Config>,
): TransformPlugin<Config> {
  return complete('transformation', options);
}

/**
 * Declares a predicate, which selects the records that a transform applies to.
 *
 * @example
 * definePredicate({ className: 'HasKey', create: () => (record) => record.key.value !== null });
 */
export function definePredicate<Config>(
  options: PluginOptions<PredicatePlugin<Config>, Config>,
): PredicatePlugin<Config> {
  return complete('predicate', options);
}

/**
 * Declares a converter between Connect data and the bytes of keys, values or headers.
 *
 * @example
 * defineConverter({ className: 'CsvConverter', create: () => ({ encode, decode }) });
 */
export function defineConverter<Config>(
  options: PluginOptions<ConverterPlugin<Config>, Config>,
): ConverterPlugin<Config> {
  return complete('converter', options);
}

function complete<Whole extends Plugin>(kind: Whole['kind'], options: object): Whole {
  return { kind, version: '1.0.0', config: defineConfig({}), ...options } as unknown as Whole;
}

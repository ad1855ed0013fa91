/** Converts the public options of steps to those of the plan. */
import { isObject } from '../../base/json/is-object.ts';
import type { InternalCodec } from '../core/codec.ts';
import { TopologyError } from '../core/errors.ts';
import type { WindowSpec } from '../core/operators/time-windows.ts';
import type { AsyncStep, SourceTopic, StateOptions, StepOptions } from '../core/plan/graph.ts';
import type { StoreSettings, TopicConfig } from '../core/stores/store-plan.ts';
import { invalid, Options, requireCodec, requireName, toMs } from './check-options.ts';

export const STEP_OPTIONS: readonly string[] = ['name', 'onError'];
export const NAME_OPTIONS: readonly string[] = [
  ...STEP_OPTIONS,
  'stepName',
  'storeName',
  'materialized',
];
/** The options of a store that cannot have a record cache, and those of any other. */
export const BUFFER_OPTIONS: readonly string[] = ['storage', 'changelog'];
export const STORE_OPTIONS: readonly string[] = [...BUFFER_OPTIONS, 'cache'];
export const TABLE_OPTIONS: readonly string[] = [
  ...NAME_OPTIONS,
  ...STORE_OPTIONS,
  'key',
  'value',
  'history',
];
export const WINDOW_OPTIONS: readonly string[] = [
  ...NAME_OPTIONS,
  ...STORE_OPTIONS,
  'key',
  'value',
  'retention',
  'onLate',
];
export const ASYNC_OPTIONS: readonly string[] = [
  ...STEP_OPTIONS,
  'concurrency',
  'timeout',
  'retries',
  'backoff',
];

export function stepOptions(options: Options): StepOptions {
  return { name: options.name(), onError: options.onError() };
}

/**
 * Reads the options of a step that can have a store.
 *
 * @param named Whether the option `name` names the store, the step or both.
 */
export function stateOptions(options: Options, named: 'store' | 'step' | 'both'): StateOptions {
  const name = options.name();
  return {
    stepName: options.name('stepName') ?? (named === 'store' ? undefined : name),
    storeName: options.name('storeName') ?? (named === 'step' ? undefined : name),
    materialized: options.flag('materialized'),
    key: options.codec('key'),
    value: options.codec('value'),
    settings: storeSettings(options),
    historyMs: options.duration('history'),
    retentionMs: options.duration('retention'),
    onLate: options.onError('onLate'),
    onError: options.onError(),
  };
}

/** Reads the options of a store. Returns undefined if none is given. */
export function storeSettings(options: Options): StoreSettings | undefined {
  if (STORE_OPTIONS.every((name) => options.raw(name) === undefined)) return undefined;
  return {
    cache: options.flag('cache'),
    storage: options.oneOf('storage', ['memory', 'disk']),
    changelog: options.read('changelog', (what, value) =>
      typeof value === 'boolean' ? value && {} : topicConfig(what, value),
    ),
  };
}

/** Converts topic configs to strings. The broker validates their names and values. */
export function topicConfig(what: string, value: unknown): TopicConfig {
  if (!isObject(value)) throw invalid(what, 'an object of topic configs', value);
  const entries = Object.entries(value).map(([name, it]) => {
    if (['string', 'number', 'boolean'].includes(typeof it)) return [name, String(it)];
    throw invalid(`"${name}" in ${what}`, 'a string, a number or a boolean', it);
  });
  return Object.fromEntries(entries);
}

export function asyncStep(options: Options, callback: AsyncStep['callback']): AsyncStep {
  if (typeof callback !== 'function') {
    throw invalid(`the callback of ${options.subject}`, 'a function', callback);
  }
  return {
    callback,
    concurrency: options.integer('concurrency', 1, 100_000) ?? 16,
    timeoutMs: options.duration('timeout', 1) ?? 10_000,
    retries: options.integer('retries', 0, 100) ?? 0,
    backoffMs: options.duration('backoff') ?? 100,
  };
}

export function joinWindow(options: Options): {
  beforeMs: number;
  afterMs: number;
  graceMs: number;
  hasGrace: boolean;
} {
  const bounds = options.read('within', (what, value) => {
    if (typeof value !== 'object')
      return { beforeMs: toMs(what, value), afterMs: toMs(what, value) };
    const sides = new Options(what, value, ['before', 'after']);
    const side = (name: string): number => sides.required(name, sides.duration(name));
    return { beforeMs: side('before'), afterMs: side('after') };
  });
  const graceMs = options.duration('grace');
  return {
    ...options.required('within', bounds),
    graceMs: graceMs ?? 0,
    hasGrace: graceMs !== undefined,
  };
}

export function requireWindows(windows: unknown): WindowSpec {
  const { kind } = (windows ?? {}) as Partial<WindowSpec>;
  if (kind === 'time' || kind === 'sliding' || kind === 'session') return windows as WindowSpec;
  throw new TopologyError('windowedBy() expects tumbling(), hopping(), sliding() or session()');
}

export type TopicCodecs = {
  readonly topic: string;
  readonly keyCodec: InternalCodec;
  readonly valueCodec: InternalCodec;
};

export function requireTopic(subject: string, topic: unknown): TopicCodecs {
  if (typeof topic !== 'object' || topic === null) {
    throw invalid(`the topic of ${subject}`, 'the result of topic(name, { key, value })', topic);
  }
  const { name, key, value } = topic as Record<string, unknown>;
  return {
    topic: requireName(`the topic of ${subject}`, name),
    keyCodec: requireCodec(`the key codec of topic "${name}"`, key),
    valueCodec: requireCodec(`the value codec of topic "${name}"`, value),
  };
}

export function sourceTopic(options: Options, topic: unknown, isTable: boolean): SourceTopic {
  const { pattern } = (isTable || !isObject(topic) ? {} : topic) as { pattern?: RegExp };
  const codecs = requireTopic(
    options.subject,
    pattern ? { ...(topic as object), name: 'pattern' } : topic,
  );
  return {
    ...codecs,
    ...(pattern && { topic: String(pattern), pattern }),
    isTable,
    acceptsNullValues: isTable || codecs.valueCodec.isNullable === true,
    extractTimestamp: options.callback<SourceTopic['extractTimestamp']>('timestamp'),
    maxFutureMs: options.duration('maxFuture'),
    offsetReset: options.oneOf('offsetReset', ['earliest', 'latest']),
  };
}

/** The configs that shorten Apache Kafka's waits: a default of local brokers, and the effect of `--short-waits` on any broker. */
import { UserError } from '../base/user-error.ts';
import type { Environment } from '../platform/config/config-sources.ts';
import { differsIn, modeOf, SHORT_WAITS_CONFIG } from '../protocol/config/strict-mode.ts';

export const SHORT_WAITS_VARIABLE = 'ODRADEK_SHORT_WAITS';
export const DELAY_REMOVED_CONFIG = 'odradek.rebalance.delay.removed';

type Properties = ReadonlyMap<string, string>;
type Entry = readonly [string, string];

export type Wait = 'rebalanceDelay' | 'heartbeats' | 'earlyFetch';

export const ALL_WAITS: readonly Wait[] = ['rebalanceDelay', 'heartbeats', 'earlyFetch'];

const CLASSIC_DELAY = 'group.initial.rebalance.delay.ms';
const STREAMS_DELAY = 'group.streams.initial.rebalance.delay.ms';
const HEARTBEAT_INTERVAL_MS = '300';

const CONFIGS: Readonly<Record<Wait, (given: Properties, isDefault: boolean) => readonly Entry[]>> =
  {
    // The marker lets a failure report tell this default from a delay that the suite has removed itself.
    rebalanceDelay: (given) => [
      [CLASSIC_DELAY, '0'],
      [STREAMS_DELAY, '0'],
      ...(given.has(CLASSIC_DELAY) || given.has(STREAMS_DELAY)
        ? []
        : [[DELAY_REMOVED_CONFIG, 'true'] as const]),
    ],
    // Members learn of a rebalance only at the next heartbeat, so with Kafka's 5 s a second consumer would wait up to 10 s.
    // The minimum decides the response to a group's config, so only a local broker's default lowers it.
    heartbeats: (given, isDefault) =>
      ['consumer', 'share', 'streams'].flatMap((type): Entry[] => {
        const [interval, min, max] = ['', 'min.', 'max.'].map(
          (bound) => `group.${type}.${bound}heartbeat.interval.ms`,
        );
        if ([interval, min, max].some((key) => given.has(key!))) return [];
        return (isDefault ? [interval, min] : [interval]).map((key) => [
          key!,
          HEARTBEAT_INTERVAL_MS,
        ]);
      }),
    earlyFetch: () => [['odradek.fetch.early.response', 'auto']],
  };

/**
 * Returns the configs to add to `given`. `byDefault` has the waits that are short if neither `odradek.short.waits` nor its
 * variable is set, outside strict mode. A variable in `environment` takes precedence over that of this process.
 */
export function shortWaitConfigs(
  given: Properties,
  byDefault: readonly Wait[],
  environment: Environment = {},
): Entry[] {
  const variable = environment[SHORT_WAITS_VARIABLE] ?? process.env[SHORT_WAITS_VARIABLE];
  const chosen = parseShortWaits(variable);
  const fromVariable: Entry[] = chosen === undefined ? [] : [[SHORT_WAITS_CONFIG, String(chosen)]];
  const mode = modeOf(new Map([...fromVariable, ...given]));
  const waits = (mode.hasShortWaits === null ? byDefault : ALL_WAITS).filter((it) =>
    differsIn(mode, it),
  );
  const configs = waits.flatMap((it) =>
    CONFIGS[it](given, !mode.isStrict && byDefault.includes(it)),
  );
  return [...fromVariable, ...configs].filter(([key]) => !given.has(key));
}

/** Parses the value of `SHORT_WAITS_VARIABLE`. Returns undefined if it is not set, or empty. */
export function parseShortWaits(text: string | undefined): boolean | undefined {
  const word = text?.trim().toLowerCase() ?? '';
  if (word === '') return undefined;
  if (['true', '1', 'false', '0'].includes(word)) return word === 'true' || word === '1';
  throw new UserError(`${SHORT_WAITS_VARIABLE} must be true or false, but is "${text}"`);
}

/**
 * Returns whether early Fetch responses are a default. A deployment has Kafka's timing, and in a recording with a size
 * limit the additional fetches would displace older requests.
 */
export function wantsEarlyFetchResponse({
  configFile,
  isContainer,
  recordMegabytes = Infinity,
}: {
  readonly configFile?: string | undefined;
  readonly isContainer?: boolean | undefined;
  readonly recordMegabytes?: number | undefined;
}): boolean {
  return configFile === undefined && isContainer !== true && recordMegabytes === Infinity;
}

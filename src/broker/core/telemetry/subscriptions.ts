/**
 * Client metrics subscriptions (KIP-714). Each client-metrics config resource is a subscription
 * (`ClientMetricsConfigs`). The broker asks a client for the metrics of all subscriptions that match that client.
 */
import { crc32c } from '../../../base/crc32c.ts';
import { compileRe2, type Re2 } from '../../../base/text/patterns/re2.ts';
import type { Uuid } from '../../../base/uuid.ts';
import { configDefinitions } from '../../../protocol/config/config-definitions.ts';
import { type ConfigValue, parseConfigValue } from '../../../protocol/config/config-value.ts';
import { ConfigResourceType } from '../../../protocol/config/resource-type.ts';
import type { MetadataImageView } from '../metadata/image.ts';

/**
 * A client's attributes, by the names used in the `match` config. An attribute that the client did not send is null.
 */
export type ClientAttributes = {
  readonly client_instance_id: Uuid;
  readonly client_id: string | null;
  readonly client_software_name: string | null;
  readonly client_software_version: string | null;
  readonly client_source_address: string;
  readonly client_source_port: string;
};

export type Subscription = {
  /** Metric name prefixes. `*` selects all metrics, and an empty list selects none. */
  readonly metrics: readonly string[];
  readonly intervalMs: number;
  /**
   * The selectors of the `match` config. The subscription applies to a client only if every pattern matches the whole
   * value of the client's attribute.
   */
  readonly matches: readonly { readonly attribute: string; readonly pattern: Re2 }[];
};

/**
 * The metrics that one client must push, and how often: the union of all matching subscriptions, at their shortest
 * interval.
 */
export type EffectiveSubscription = {
  /** The subscription id, which changes when the metrics or the interval change. */
  readonly id: number;
  readonly metrics: readonly string[];
  readonly intervalMs: number;
};

const ALL_METRICS = '*';
/**
 * The default push interval, which is also the longest. A client without a matching subscription sends
 * GetTelemetrySubscriptions again after this time.
 */
const INTERVAL_MS_DEFAULT = 300_000;

export function readSubscriptions(image: MetadataImageView): Subscription[] {
  const subscriptions: Subscription[] = [];
  for (const { resourceType, values } of image.configs.values()) {
    if (resourceType === ConfigResourceType.CLIENT_METRICS && values.size > 0) {
      subscriptions.push(readSubscription(values));
    }
  }
  return subscriptions;
}

/**
 * Parses a subscription that the controller has validated. A pattern that does not compile here was accepted by a newer
 * controller, and matches no client.
 */
function readSubscription(values: ReadonlyMap<string, string>): Subscription {
  const matches = (configOf(values, 'match') as readonly string[]).map((text) => {
    const at = text.indexOf('=');
    const pattern = compileRe2(text.slice(at + 1).trim());
    const nobody: Re2 = { matches: () => false };
    return {
      attribute: text.slice(0, at).trim(),
      pattern: typeof pattern === 'string' ? nobody : pattern,
    };
  });
  return {
    metrics: configOf(values, 'metrics') as readonly string[],
    intervalMs: configOf(values, 'interval.ms') as number,
    matches,
  };
}

function configOf(values: ReadonlyMap<string, string>, name: string): ConfigValue {
  const definition = configDefinitions('client-metrics').get(name)!;
  return parseConfigValue(definition, values.get(name) ?? definition.defaultValue ?? '').value;
}

export function effectiveSubscriptionOf(
  subscriptions: readonly Subscription[],
  attributes: ClientAttributes,
): EffectiveSubscription {
  const matching = subscriptions.filter(({ matches }) => isMatch(matches, attributes));
  const all = [...new Set(matching.flatMap(({ metrics }) => metrics))].sort();
  const metrics = all.includes(ALL_METRICS) ? [ALL_METRICS] : all;
  const intervalMs = Math.min(INTERVAL_MS_DEFAULT, ...matching.map((it) => it.intervalMs));
  const id = checksum(`${metrics} ${intervalMs}`) ^ checksum(attributes.client_instance_id);
  return { id, metrics, intervalMs };
}

function isMatch(matches: Subscription['matches'], attributes: ClientAttributes): boolean {
  return matches.every(({ attribute, pattern }) => {
    const value = attributes[attribute as keyof ClientAttributes] ?? null;
    return value !== null && pattern.matches(value);
  });
}

function checksum(text: string): number {
  const bytes = Buffer.from(text);
  return crc32c(bytes, 0, bytes.length) | 0;
}

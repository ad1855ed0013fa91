/** Describes and alters the configs of topics, brokers, loggers, groups and client metrics subscriptions. */

import type { Api } from '../../protocol/api.ts';
import { ConfigResourceType } from '../../protocol/config/resource-type.ts';
import {
  type DescribeConfigsResponseDescribeConfigsResult,
  describeConfigs,
} from '../../protocol/generated/describe-configs.ts';
import { incrementalAlterConfigs } from '../../protocol/generated/incremental-alter-configs.ts';
import { listConfigResources } from '../../protocol/generated/list-config-resources.ts';
import type { Client } from '../client.ts';
import type { Result } from './result.ts';

/** The wire codes of Kafka's AlterConfigOp.OpType. */
const OPERATION_CODES = { set: 0, delete: 1, append: 2, subtract: 3 } as const;

/**
 * The names of config sources, indexed by `ConfigSource`: the name in Kafka's admin client, and a human-readable label.
 */
const SOURCES: readonly (readonly [name: string, label: string])[] = [
  ['UNKNOWN', 'unknown'],
  ['DYNAMIC_TOPIC_CONFIG', 'topic'],
  ['DYNAMIC_BROKER_CONFIG', 'broker (dynamic)'],
  ['DYNAMIC_DEFAULT_BROKER_CONFIG', 'all brokers (dynamic)'],
  ['STATIC_BROKER_CONFIG', 'broker (static)'],
  ['DEFAULT_CONFIG', 'default'],
  ['DYNAMIC_BROKER_LOGGER_CONFIG', 'broker logger'],
  ['DYNAMIC_CLIENT_METRICS_CONFIG', 'client metrics'],
  ['DYNAMIC_GROUP_CONFIG', 'group'],
];

export type ConfigResource = {
  /** A `ConfigResourceType`. */
  readonly type: number;
  /**
   * The name of the resource. For a broker it is the broker id, or the empty string for the defaults of all brokers.
   */
  readonly name: string;
};

export type ConfigChange = {
  readonly name: string;
  readonly operation: keyof typeof OPERATION_CODES;
  /** The value to set, append or subtract. It is omitted for `delete`. */
  readonly value?: string | null;
};

export type ConfigAlteration = ConfigResource & { readonly changes: readonly ConfigChange[] };
export type DescribedConfigs = DescribeConfigsResponseDescribeConfigsResult;
export type ConfigEntry = DescribedConfigs['configs'][number];

type DescribeOptions = {
  /** The names of the configs to describe. Default: all configs. */
  readonly keys?: string[] | null;
  readonly includeSynonyms?: boolean;
};

export class ConfigAdmin {
  private readonly client: Client;

  constructor(client: Client) {
    this.client = client;
  }

  /**
   * Returns the configs of each resource. The configs or loggers of a specific broker must be requested in a call of
   * their own, because the request goes to that broker.
   */
  async describe(
    resources: readonly ConfigResource[],
    { keys = null, includeSynonyms = false }: DescribeOptions = {},
  ): Promise<DescribedConfigs[]> {
    if (resources.length === 0) return [];
    const { results } = await this.send(resources, describeConfigs, {
      resources: resources.map(({ type, name }) => {
        return { resourceType: type, resourceName: name, configurationKeys: keys };
      }),
      includeSynonyms,
      includeDocumentation: false,
    });
    return results;
  }

  /** Like `describe`, for one resource. */
  async describeOne(
    resource: ConfigResource,
    options?: DescribeOptions,
  ): Promise<DescribedConfigs> {
    return (await this.describe([resource], options))[0]!;
  }

  /**
   * Alters configs incrementally, and returns a result for each resource. The configs or loggers of a specific broker
   * must be altered in a call of their own, because the request goes to that broker.
   */
  async alter(
    alterations: readonly ConfigAlteration[],
    { validateOnly = false }: { readonly validateOnly?: boolean } = {},
  ): Promise<(Result & { readonly resourceName: string })[]> {
    const { responses } = await this.send(alterations, incrementalAlterConfigs, {
      resources: alterations.map(({ type, name, changes }) => ({
        resourceType: type,
        resourceName: name,
        configs: changes.map(({ name, operation, value = null }) => {
          return { name, configOperation: OPERATION_CODES[operation], value };
        }),
      })),
      validateOnly,
    });
    return responses;
  }

  /** Like `alter`, for one resource. */
  async alterOne(
    { type, name }: ConfigResource,
    changes: readonly ConfigChange[],
    options?: { readonly validateOnly?: boolean },
  ): Promise<Result> {
    return (await this.alter([{ type, name, changes }], options))[0]!;
  }

  /** Returns the names of the resources of a type that have configs (KIP-1142). */
  async listResources(type: number): Promise<Result & { readonly names: string[] }> {
    const { errorCode, configResources } = await this.client.request(listConfigResources, {
      resourceTypes: [type],
    });
    const names = configResources.map(({ resourceName }) => resourceName);
    return { errorCode, errorMessage: null, names };
  }

  /**
   * Sends a config request to the broker that a resource names, because only that broker knows its own configs and
   * loggers. Requests for other resources go to any broker.
   */
  private send<Request, Response>(
    resources: readonly ConfigResource[],
    api: Api<Response, Request>,
    request: Request,
  ): Promise<Response> {
    const broker = resources.find(isOfSingleBroker);
    return broker === undefined
      ? this.client.request(api, request)
      : this.client.requestFrom(Number(broker.name), api, request);
  }
}

function isOfSingleBroker({ type, name }: ConfigResource): boolean {
  const { BROKER, BROKER_LOGGER } = ConfigResourceType;
  return (type === BROKER || type === BROKER_LOGGER) && name !== '';
}

export function topicResource(name: string): ConfigResource {
  return { type: ConfigResourceType.TOPIC, name };
}

/** Names a `ConfigSource` as Kafka's admin client does: `DYNAMIC_BROKER_CONFIG`. */
export function configSourceName(source: number): string {
  return (SOURCES[source] ?? SOURCES[0]!)[0];
}

/** Returns the human-readable label of a `ConfigSource`, such as `broker (dynamic)`. */
export function configSourceLabel(source: number): string {
  return (SOURCES[source] ?? SOURCES[0]!)[1];
}
